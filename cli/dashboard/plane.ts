import type { ControlPlaneComponent, ControlPlaneView, Fault, Plane } from "../../addons/dashboard/mod.ts";
import { badRequest } from "../../api/status.ts";
import type { RestClient } from "../../client/types.ts";
import { FaultInjector } from "../../experiments/consistency/fault_injector.ts";
import { isStoreScenario, type Scenario, scenarios } from "../../experiments/consistency/scenarios.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { adminClient, adminTls, readElectionLease } from "../../cluster/host/access/mod.ts";
import { type ComponentStatus, isPaused } from "../../cluster/host/supervisor/mod.ts";
import { describeFaults, type FaultTable } from "../../cluster/host/faults/mod.ts";
import { type ClusterSpec, definitionOf, electedKinds, isRootless } from "../../cluster/model/mod.ts";
import { requestFaultChange } from "../../cluster/operations/control/mod.ts";
import { dataDirectory, requireSpec } from "../../cluster/directory/mod.ts";
import { chaosHeal } from "../chaos.ts";
import { printNote } from "../output.ts";
import type { RunningTrial } from "./trial.ts";

/** How often the API is polled for leaders and watch counts while the page is open. */
const pollIntervalMs = 2_000;

/** Reads a local cluster's state from its supervisor, which responds even while the API is down. */
export class LocalControlPlane implements Plane, AsyncDisposable {
  readonly #spec: ClusterSpec;
  readonly #platform: Platform;
  readonly #client: RestClient;
  readonly #http: HttpClient;
  /** Each fault has its own FaultInjector, because the membership can change between faults. */
  readonly #faultInjectors: FaultInjector[] = [];
  readonly #watches = new Map<string, number>();
  /** The holder of the leader Lease, by kind of component. */
  readonly #leaseHolders = new Map<string, string | undefined>();
  #nextPollAt = 0;
  #failoverTest: RunningTrial | null = null;

  constructor(spec: ClusterSpec, platform: Platform) {
    this.#spec = spec;
    this.#platform = platform;
    this.#client = adminClient(spec, platform);
    this.#http = platform.network.http.client({ tls: adminTls(spec), direct: true });
  }

  async view(): Promise<ControlPlaneView> {
    const all = await new FaultInjector(this.#spec, this.#platform).components();
    const { table } = await requestFaultChange(this.#spec.name, null, this.#platform);
    void this.#pollApi(all);
    // Members report once a second, so the highest commit index of any member is shown as the leader's.
    const committed = Math.max(0, ...all.map((each) => raftOf(each)?.commit ?? 0));
    const components = all.map((each): ControlPlaneComponent => {
      const { name, kind, role, restarts } = each;
      const raft = raftOf(each);
      const state = stateOf(each, all, table, dataDirectory(this.#spec.name));
      const isLeader = state === "ready" &&
        (definitionOf(each).isRaftMember ? role === "leader" : this.#leaseHolders.get(kind) === name);
      return {
        name,
        kind,
        state,
        restarts,
        leads: isLeader,
        raft: raft !== null && isLeader ? { ...raft, commit: committed } : raft,
        watches: this.#watches.get(name) ?? null,
      };
    });
    const failoverTest = this.#failoverTest?.view() ?? null;
    return { components, faults: describeFaults(table), scenarios: scenariosOf(all), trial: failoverTest };
  }

  async inject({ action, target }: Fault, user: string): Promise<void> {
    const spec = await requireSpec(this.#spec.name);
    const faultInjector = new FaultInjector(spec, this.#platform);
    const all = await faultInjector.components();
    if (action === "heal") {
      await chaosHeal(spec);
      this.#faultInjectors.length = 0;
    } else if (action === "trial") {
      const scenario = scenariosOf(all).find((each) => each === target);
      if (scenario === undefined) throw badRequest(`This cluster has no scenario "${target}"`);
      const { startChaosRun } = await import("./trial.ts");
      if (this.#failoverTest?.view().outcome === null) throw badRequest("A failover test is under way");
      this.#failoverTest = startChaosRun(spec, scenario, this.#platform);
    } else {
      const component = all.find(({ name }) => name === target);
      if (!component?.pid) throw badRequest(`No component "${target}" is running`);
      if (action !== "isolate") await faultInjector[action]({ ...component, pid: component.pid });
      else if (definitionOf(component).isRaftMember) await faultInjector.isolate([target], { oneWay: false });
      else throw badRequest("Only members of the store can be isolated");
      if (action !== "kill") this.#faultInjectors.push(faultInjector);
    }
    printNote(`${JSON.stringify(user)}: ${action} ${action === "heal" ? "all" : target}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const injector of this.#faultInjectors) await injector.healAll();
    await this.#failoverTest?.stop();
    this.#http.close();
  }

  async #pollApi(all: readonly ComponentStatus[]): Promise<void> {
    const { clock } = this.#platform;
    if (clock.monotonic() < this.#nextPollAt) return;
    this.#nextPollAt = Infinity;
    // A rootless cluster's addresses are inside its network namespace and cannot be dialed from the host.
    const servers = isRootless(this.#spec) ? [] : all.filter(({ kind }) => kind === "apiserver");
    await Promise.allSettled([
      ...electedKinds.map(async (kind) => {
        const lease = await readElectionLease(kind, this.#client);
        if (lease !== null) this.#leaseHolders.set(kind, lease?.holderIdentity);
      }),
      ...servers.map(async ({ name, address }) => {
        const response = await this.#http.fetch(`${address}/metrics`, { signal: AbortSignal.timeout(pollIntervalMs) });
        const count = /^apiserver_longrunning_requests (\d+)/m.exec(await response.text())?.[1];
        if (count !== undefined) this.#watches.set(name, Number(count));
      }),
    ]);
    this.#nextPollAt = clock.monotonic() + pollIntervalMs;
  }
}

function raftOf({ detail }: ComponentStatus): ControlPlaneComponent["raft"] {
  const [, term, commit] = /term (\d+), commit (\d+)/.exec(detail) ?? [];
  return term === undefined ? null : { term: Number(term), commit: Number(commit) };
}

function stateOf(
  { name, kind, pid, ready }: ComponentStatus,
  all: readonly ComponentStatus[],
  { links }: FaultTable,
  directory: string,
): ControlPlaneComponent["state"] {
  if (pid === null) return "down";
  if (isPaused({ directory, name, pid })) return "paused";
  const peers = all.filter((each) => each.kind === kind && each.name !== name);
  const isPartitioned = (peer: ComponentStatus) =>
    links.some(({ from, to, cut }) => cut && from === name && to === peer.name);
  if (peers.length > 0 && peers.every(isPartitioned)) return "isolated";
  return ready ? "ready" : "starting";
}

function scenariosOf(all: readonly ComponentStatus[]): Scenario[] {
  if (!all.some(({ kind }) => kind === "apiserver")) return [];
  const members = all.filter((each) => definitionOf(each).isRaftMember).length;
  // Power loss is left out, because it needs a cluster that was created for it.
  return scenarios.filter((each) =>
    each !== "power-loss" && (!isStoreScenario(each) || members >= (each === "leader-kill" ? 1 : 3))
  );
}
