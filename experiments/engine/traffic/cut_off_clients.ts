/** Times how long a partition keeps the pods of working nodes from a Service that requests from outside still reach. */
import {
  connectionConditionOf,
  type FaultTable,
  lostNodesOf,
  packetFaultsOf,
} from "../../../cluster/host/faults/mod.ts";
import type { Instance } from "../../../cluster/model/mod.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { TrafficRecording } from "../recording/rows.ts";
import type { Backend } from "./service_model.ts";

export class CutOffClients {
  readonly #view: ClusterView;
  readonly #instances: readonly Instance[];
  /** For each node, the number of requests that were due while it could reach no ready endpoint. */
  readonly #samples = new Map<string, number>();
  #last: { readonly table: FaultTable; readonly backends: readonly Backend[]; readonly nodes: string[] } | undefined;
  /** The requests since `#last` was computed. */
  #pending = 0;

  constructor(view: ClusterView, instances: readonly Instance[]) {
    this.#view = view;
    this.#instances = instances;
  }

  /** Is called for each request, with the Service's ready endpoints at that moment. */
  sample(backends: readonly Backend[]): void {
    const table = this.#view.faults;
    if (this.#last?.table !== table || this.#last.backends !== backends) {
      this.#settle();
      this.#last = { table, backends, nodes: this.#nodesCutOff(table, backends) };
    }
    this.#pending++;
  }

  /** Returns the nodes that were cut off for longest. @param rate the requests a second */
  result(rate: number): TrafficRecording["cutOff"] {
    this.#settle();
    const most = this.#samples.values().reduce((a, b) => Math.max(a, b), 0);
    if (most === 0) return undefined;
    const nodes = [...this.#samples].filter(([, count]) => count === most).map(([name]) => name);
    return { nodes: nodes.sort(), durationMs: Math.round(most * 1_000 / rate) };
  }

  #settle(): void {
    for (const name of this.#last?.nodes ?? []) this.#samples.set(name, (this.#samples.get(name) ?? 0) + this.#pending);
    this.#pending = 0;
  }

  #nodesCutOff(table: FaultTable, backends: readonly Backend[]): string[] {
    const conditionOf = connectionConditionOf(table);
    const reachesAny = (client: string | null) => backends.some(({ ip }) => !conditionOf(client, ip)?.cut);
    const hasSides = packetFaultsOf(table).some(({ from, to }) => from !== null && to !== null);
    // When the outside reaches no endpoint either, the requests themselves fail and are in the figures.
    if (!hasSides || !reachesAny(null)) return [];
    // The pods of a node that the cluster has lost are not expected to work.
    const lost = lostNodesOf(table, this.#instances);
    return this.#view.nodes.list().flatMap(({ metadata: { name = "" } = {}, spec }) => {
      const address = spec?.podCIDR?.split("/")[0];
      return address === undefined || lost.has(name) || reachesAny(address) ? [] : [name];
    });
  }
}
