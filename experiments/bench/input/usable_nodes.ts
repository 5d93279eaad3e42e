/** Finds the nodes that a trace's job may use, and counts the jobs that taints keep off nodes. */
import type { Node, Taint, Toleration } from "../../../api/gen/types.ts";
import { findUntoleratedTaint } from "../../../api/pods.ts";
import { labelOf } from "../../../scheduler/core/node_info.ts";
import { gpuModelLabel, hostLabel } from "../../objects/shapes.ts";
import { counted } from "../../report/text.ts";
import { taintsCell } from "./taint_cells.ts";
import type { PodKind } from "./trace_rows.ts";
import { type Capacity, capacityOf } from "./trace_totals.ts";

const cordon: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
const maxTaintsNamed = 3;

/** Returns the taint that keeps a pod off a node, as a table writes it. A cordon counts as its taint. */
export function taintAgainst({ spec }: Readonly<Node>, tolerations?: readonly Toleration[]): string | undefined {
  const taints = spec?.unschedulable ? [cordon, ...spec.taints ?? []] : spec?.taints;
  const taint = findUntoleratedTaint(taints, tolerations, ["NoSchedule", "NoExecute"]);
  return taint && taintsCell([taint]);
}

interface Choice {
  readonly capacity: Capacity;
  readonly nodes: readonly Node[];
  /** The taints of the nodes that would otherwise do. */
  readonly taints: ReadonlySet<string>;
  rows: number;
}

export class UsableNodes {
  readonly #nodes: readonly Node[];
  readonly #byHost: ReadonlyMap<string | undefined, readonly Node[]>;
  readonly #byKind = new Map<PodKind, Choice>();
  /** Each gang is a kind of its own, so kinds with equal constraints share one search of the nodes. */
  readonly #byConstraints = new Map<string, Choice>();

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
    this.#byHost = Map.groupBy(nodes, (node) => labelOf(node, hostLabel));
  }

  #choiceFor(kind: PodKind): Choice {
    return this.#byKind.getOrInsertComputed(kind, ({ node: host, models = [], tolerations, others = {} }) => {
      const resources = Object.keys(others);
      return this.#byConstraints.getOrInsertComputed(JSON.stringify([host, models, tolerations, resources]), () => {
        const selected = (host ? this.#byHost.get(host) ?? [] : this.#nodes).filter((node) =>
          (models.length === 0 || models.includes(labelOf(node, gpuModelLabel) ?? "")) &&
          resources.every((name) => (node.status?.allocatable?.[name] ?? "0") !== "0")
        );
        const byTaint = Map.groupBy(selected, (node) => taintAgainst(node, tolerations));
        const nodes = byTaint.get(undefined) ?? [];
        const taints = new Set(byTaint.keys().filter((taint) => taint !== undefined));
        return { capacity: capacityOf(nodes), nodes, taints, rows: 0 };
      });
    });
  }

  capacityFor(kind: PodKind): Capacity {
    return this.#choiceFor(kind).capacity;
  }

  countRow(kind: PodKind): void {
    this.#choiceFor(kind).rows++;
  }

  /** Taints that only divide the nodes among the jobs get a note. Those that leave nodes or jobs idle get a warning. */
  remarks(): { notes: string[]; warnings: string[] } {
    const all = [...this.#byConstraints.values()].filter(({ rows }) => rows > 0);
    const rowsOf = (choices: readonly Choice[]) => counted(choices.reduce((sum, { rows }) => sum + rows, 0), "row");
    const barred = all.filter(({ taints }) => taints.size > 0);
    const taints = [...new Set(barred.flatMap(({ taints }) => [...taints]))];
    const named = taints.slice(0, maxTaintsNamed).join(", ") + (taints.length > maxTaintsNamed ? " and others" : "");
    const idle = this.#nodes.length - new Set(all.values().flatMap(({ nodes }) => nodes)).size;
    const nowhere = all.filter(({ nodes }) => nodes.length === 0);
    const text = [
      barred.length > 0 && `Taints keep the jobs of ${rowsOf(barred)} off nodes: ${named}.`,
      barred.length > 0 && "A column tolerations can admit them.",
      idle > 0 && `Nodes that no job may use, but that count in the load and the utilisation: ${idle}.`,
      nowhere.length > 0 &&
      `No node will do for ${rowsOf(nowhere)}, by its taints, name, GPU model or kinds of resources.`,
    ].filter(Boolean).join(" ");
    const lines = text === "" || this.#nodes.length === 0 ? [] : [text];
    return idle > 0 || nowhere.length > 0 ? { notes: [], warnings: lines } : { notes: lines, warnings: [] };
  }
}
