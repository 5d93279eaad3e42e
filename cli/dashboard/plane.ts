import type { ControlPlaneComponent, ControlPlaneView, Fault, Plane } from "../../addons/dashboard/mod.ts";
import { badRequest } from "../../api/status.ts";
import type { RestClient } from "../../client/types.ts";
import { isStoreScenario, type Scenario, scenarios } from "../../experiments/chaos/scenarios.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { adminClient, adminTls, readElectionLease } from "../../cluster/host/access/mod.ts";
import { type ComponentStatus, isPaused } from "../../cluster/host/supervisor/mod.ts";
import {
  describeFaults,
  type FaultRequest,
  type FaultTable,
  lostNodesOf,
  namesIn,
} from "../../cluster/host/faults/mod.ts";
import {
  type ClusterSpec,
  definitionOf,
  electedKinds,
  instancesOf,
  isRootless,
  parseMemberDetail,
  zoneAt,
} from "../../cluster/model/mod.ts";
import {
  healFaults,
  injectFaults,
  liveFaultableCluster,
  requestFaultChange,
  requireRunning,
} from "../../cluster/operations/control/mod.ts";
import { dataDirectory, requireSpec } from "../../cluster/directory/mod.ts";
import { CliError } from "../../cluster/system/mod.ts";
import { chaosHeal } from "../chaos.ts";
import { printNote } from "../output.ts";
import type { Demo } from "../../experiments/demo/demo.ts";
import { Story } from "../../experiments/demo/story.ts";
import { liveSubject } from "../../experiments/engine/subjects/live.ts";
import type { RunningTrial } from "./trial.ts";

/** How often the API is polled for leaders and watch counts while the page is open. */
const pollIntervalMs = 2_000;

/** The account needs a copy of every pod, so a cluster with more nodes than this has none. */
const maxNodesOfStory = 100;
const storyIdleMs = 120_000;

/** Reads a local cluster's state from its supervisor, which responds even while the API is down. */
export class LocalControlPlane implements Plane, AsyncDisposable {
  readonly #spec: ClusterSpec;
  readonly #platform: Platform;
  readonly #client: RestClient;
  readonly #http: HttpClient;
  readonly #watches = new Map<string, number>();
  /** The holder of the leader Lease, by kind of component. */
  readonly #leaseHolders = new Map<string, string | undefined>();
  #nextPollAt = 0;
  #failoverTest: RunningTrial | null = null;

  readonly #demo: Demo | undefined;
  readonly #owner: string;
  #own: { readonly story: Story; readonly cleanUp: AsyncDisposableStack } | undefined;
  #idleTimer: { cancel(): void } | undefined;
  #hasFaultsOfNodes = false;
  #hasFaultsOfComponents = false;

  constructor(spec: ClusterSpec, platform: Platform, demo?: Demo) {
    this.#demo = demo;
    this.#owner = `dashboard-${platform.random.uuid().slice(0, 8)}`;
    this.#spec = spec;
    this.#platform = platform;
    this.#client = adminClient(spec, platform);
    this.#http = platform.network.http.client({ tls: adminTls(spec), direct: true });
  }

  /** The faults of components end with the dashboard even in a demo, so they have an owner of their own. */
  get #componentOwner(): string {
    return `${this.#owner}-components`;
  }

  async view(): Promise<ControlPlaneView> {
    const all = (await requireRunning(this.#spec.name, this.#platform)).components;
    const { table } = await requestFaultChange(this.#spec.name, null, this.#platform);
    void this.#pollApi(all);
    const instances = instancesOf(this.#spec);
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
        zone: kind === "store"
          ? zoneAt(this.#spec, instances.find((each) => each.name === name)?.number ?? 0)
          : undefined,
        raft: raft !== null && isLeader ? { ...raft, commit: committed } : raft,
        watches: this.#watches.get(name) ?? null,
      };
    });
    const failoverTest = this.#failoverTest?.view() ?? null;
    return {
      components,
      faults: describeFaults(table),
      scenarios: scenariosOf(all),
      trial: failoverTest,
      lostNodes: Object.fromEntries(lostNodesOf(table, instances)),
      story: this.#demo?.view() ?? this.#ownStory()?.snapshot(),
    };
  }

  /** Starts the account when a page asks for it, and ends it when none has for a while. */
  #ownStory(): Story | undefined {
    if (this.#spec.workers + this.#spec.hollowNodes > maxNodesOfStory) return undefined;
    if (this.#own === undefined) {
      const cleanUp = new AsyncDisposableStack();
      this.#own = { cleanUp, story: cleanUp.use(new Story(cleanUp.use(liveSubject(this.#spec, this.#platform)))) };
      this.#own.story.start().catch(() => {});
    }
    this.#idleTimer?.cancel();
    this.#idleTimer = this.#platform.timers.schedule(storyIdleMs, () => void this.#endStory().catch(() => {}));
    return this.#own.story;
  }

  async #endStory(): Promise<void> {
    const own = this.#own;
    this.#own = undefined;
    this.#idleTimer?.cancel();
    await own?.cleanUp.disposeAsync();
  }

  /** Kills, cuts off or heals a node or a zone. */
  async #changePlace(spec: ClusterSpec, action: Fault["action"], target: string): Promise<void> {
    try {
      if (action === "heal") return void await healFaults(spec, { target }, this.#platform);
      if (action !== "kill" && action !== "isolate") throw badRequest("A node or a zone is killed, isolated or healed");
      this.#hasFaultsOfNodes = true;
      const request = { verb: action === "kill" ? "kill" : "partition", targets: [target], options: {} } as const;
      await injectFaults(request, this.#owner, liveFaultableCluster(spec, this.#platform), this.#platform);
    } catch (error) {
      throw error instanceof CliError ? badRequest(error.message) : error;
    }
  }

  async inject({ action, target }: Fault, user: string): Promise<void> {
    const spec = await requireSpec(this.#spec.name);
    const all = (await requireRunning(spec.name, this.#platform)).components;
    const isPlace = /^(node\/|zone=)[\w.-]+$/.test(target);
    if (isPlace) await this.#changePlace(spec, action, target);
    else if (action === "tour") {
      if (!/^\d+$/.test(target) || !this.#demo?.tour.play(Number(target))) {
        throw badRequest(`There is no step "${target}"`);
      }
    } else if (action === "heal") {
      await chaosHeal(spec);
    } else if (action === "trial") {
      const scenario = scenariosOf(all).find((each) => each === target);
      if (scenario === undefined) throw badRequest(`This cluster has no scenario "${target}"`);
      const { startChaosRun } = await import("./trial.ts");
      if (this.#failoverTest?.view().outcome === null) throw badRequest("A failover test is under way");
      this.#failoverTest = startChaosRun(spec, scenario, this.#platform);
    } else {
      const component = all.find(({ name }) => name === target);
      if (!component?.pid) throw badRequest(`No component "${target}" is running`);
      if (action === "isolate" && !definitionOf(component).isRaftMember) {
        throw badRequest("Only members of the store can be isolated");
      }
      const request: FaultRequest = action === "isolate"
        ? { verb: "partition", targets: [target, "store"], options: {} }
        : { verb: action, targets: [target], options: {} };
      this.#hasFaultsOfComponents ||= action !== "kill";
      await injectFaults(request, this.#componentOwner, liveFaultableCluster(spec, this.#platform), this.#platform);
    }
    printNote(`${JSON.stringify(user)}: ${action} ${action === "heal" && !isPlace ? "all" : target}`);
    if (action !== "heal" || !target.startsWith("node/")) return;
    const { table } = await requestFaultChange(spec.name, null, this.#platform);
    const loss = lostNodesOf(table, instancesOf(spec)).get(target.slice("node/".length));
    if (loss !== undefined) throw badRequest(`${target} is still ${loss} through another fault, such as its zone's`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(() => this.#http.close());
    cleanUp.defer(() => this.#endStory());
    cleanUp.defer(async () => await this.#failoverTest?.stop());
    if (this.#hasFaultsOfComponents) {
      // The cluster may be gone by now.
      const ofComponents = { kind: "heal", owner: this.#componentOwner } as const;
      await requestFaultChange(this.#spec.name, ofComponents, this.#platform).catch(() => {});
    }
    const heal = { kind: "heal", owner: this.#owner } as const;
    if (this.#hasFaultsOfNodes && this.#demo === undefined) {
      await requestFaultChange(this.#spec.name, heal, this.#platform);
    }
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
  const progress = parseMemberDetail(detail);
  return progress && { term: progress.term, commit: progress.commit };
}

function stateOf(
  { name, kind, pid, ready, isFrozen }: ComponentStatus,
  all: readonly ComponentStatus[],
  table: FaultTable,
  directory: string,
): ControlPlaneComponent["state"] {
  if (pid === null || namesIn(table, "component", "off").has(name)) return "down";
  if (isFrozen || isPaused({ directory, name, pid })) return "paused";
  const peers = all.filter((each) => each.kind === kind && each.name !== name);
  const isPartitioned = (peer: ComponentStatus) =>
    table.links.some(({ from, to, cut }) => cut && from === name && to === peer.name);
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
