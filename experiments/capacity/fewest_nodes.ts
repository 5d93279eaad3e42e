/**
 * Searches for few nodes on which the scheduler places all pods anew. Every set of nodes that it accepts was tried with
 * the scheduler's core. The problem is NP-hard, so a smaller set may exist: the lower bound says how much smaller.
 */
import type { Node } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { prng } from "../../base/prng.ts";
import { keyOf } from "../../client/cache.ts";
import { maxNodes } from "../input/limits.ts";
import { requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
import type { FewestNodes, LowerBound, ResourceAmounts } from "../model/answer_types.ts";
import { belongsToNode, type ClusterPod } from "../model/contents.ts";
import { ephemeralClaimsOf } from "../model/new_pods.ts";
import { shuffled } from "../model/placement/arrival_orders.ts";
import { type CapacityScenario, pendingTestOf, type ScenarioResult } from "../model/placement/scenario.ts";
import { type PodState, reasonUnchecked, Simulation, type SimulationDeps } from "../model/placement/simulation.ts";
import { createClaims } from "../model/volumes.ts";
import { zoneOf } from "../objects/nodes.ts";
import type { Amounts } from "../objects/shapes.ts";
import { lowerBoundOf } from "./lower_bound.ts";
import { type GroupNode, type NodeGroup, nodeGroupsOf } from "./node_groups.ts";

export interface FewestNodesResult extends ScenarioResult {
  readonly fewestNodes: FewestNodes;
  /** One node of each kind that the search could choose from. */
  readonly candidates: readonly Node[];
  readonly boundsByPool: ReadonlyMap<string, LowerBound>;
  /** The pool of each node. A new shape would change a name that is derived from the node's size. */
  readonly poolsByNode: ReadonlyMap<string, string>;
}

/** The number of nodes that each group has. */
type Counts = ReadonlyMap<NodeGroup, number>;

/** The orders in which the pods must fit. Each is tried with other choices among equal nodes. */
type Orders = readonly (readonly ClusterPod[])[];

/** Luck evens out over many pods, so a trial is repeated only until it has placed about this many. */
const podsForTieBreaks = 2_000;
const maxTieBreaks = 20;
const minRandomOrders = 2;

export async function findFewestNodes(
  scenario: CapacityScenario,
  shape: Partial<Amounts> | undefined,
  deps: SimulationDeps,
): Promise<FewestNodesResult> {
  const { contents, removedNodes } = scenario;
  const nodes = contents.nodes.filter((node) => !removedNodes.has(keyOf(node)));
  const names = new Set(nodes.map(keyOf));
  const probe = await Simulation.create({ objects: [], listedKinds: new Set() }, deps);
  const staysPut = (each: ClusterPod) =>
    belongsToNode(each) || names.has(each.from ?? "") && (
        reasonUnchecked(each.pod, (name) => probe.hasProfile(name)) !== null ||
        Boolean(getPath(each.owner.object, "spec", "template", "spec", "nodeName"))
      );
  const pods = contents.pods.filter(({ pod, owner }) =>
    pod.metadata?.deletionTimestamp === undefined || owner.kind === "StatefulSet"
  );
  const residents = pods.filter(staysPut);
  const movable = pods.filter((each) => !staysPut(each));
  const ephemeral = createClaims(movable.flatMap(({ pod }) => ephemeralClaimsOf(pod)), contents);
  const objects = [...contents.objects, ...ephemeral.objects];
  const groups = nodeGroupsOf({ nodes, residents, movable, objects, shape });
  const tieBreaks = Math.max(1, Math.min(maxTieBreaks, Math.floor(podsForTieBreaks / movable.length)));
  const newSimulation = (tieBreak: number) =>
    Simulation.create({ ...contents, objects }, { ...deps, seed: deps.seed * maxTieBreaks + tieBreak });
  const search = new Search(groups, largestFirst(movable, groups), newSimulation);

  const enough = await search.grow();
  // A count that one lucky choice among equal nodes has reached would not hold in a cluster.
  const inOrder = Array.from({ length: tieBreaks }, () => search.pods);
  const counts = await search.shrink(enough, inOrder);
  const simulation = await search.finalPlacement(counts);
  const random = prng(deps.seed);
  const atRandom = Array.from({ length: Math.max(minRandomOrders, tieBreaks) }, () => shuffled(search.pods, random));
  const anyOrder = await search.growFor(atRandom, counts, enough);
  const nodesInRandomOrder = anyOrder && membersOf(groups, anyOrder).length;
  const boundFor = (some: readonly NodeGroup[]) => boundOf(some, counts, enough, simulation.pods);
  const byPool = Map.groupBy(groups, ({ pool }) => pool);
  // The room on tainted nodes is of no use to most pods, so each set of taints has a bound of its own.
  const bounds = [...Map.groupBy(groups, ({ taints }) => taints).values()].map(boundFor).sort((a, b) =>
    b.nodes - a.nodes
  );
  const lowerBound = {
    nodes: bounds.reduce((sum, { nodes }) => sum + nodes, 0),
    resource: bounds[0]?.resource ?? null,
  };
  return {
    simulation,
    excused: new Set(movable.filter(({ from }) => from === null).filter(pendingTestOf(scenario))),
    nodeBefore: ({ from }) => from,
    fewestNodes: { nodes: simulation.nodes.size, nodesBefore: contents.nodes.length, lowerBound, nodesInRandomOrder },
    candidates: groups.flatMap((group) => group.take(1)).map(({ node }) => node),
    boundsByPool: new Map([...byPool].map(([pool, own]) => [pool, boundFor(own)])),
    poolsByNode: new Map(
      groups.flatMap((group) => membersOf([group], counts).map(({ node }) => [keyOf(node), group.pool])),
    ),
  };
}

function membersOf(groups: Iterable<NodeGroup>, counts: Counts): GroupNode[] {
  return [...groups].flatMap((group) => group.take(counts.get(group) ?? 0));
}

/** Returns the bound for the pods that are placed in some groups, out of the nodes that the search could choose from. */
function boundOf(
  groups: readonly NodeGroup[],
  counts: Counts,
  available: Counts,
  pods: readonly PodState[],
): LowerBound {
  const members = membersOf(groups, counts);
  const names = new Set(members.map(({ node }) => keyOf(node)));
  const residents = new Set(members.flatMap(({ residents }) => residents));
  const own = pods.filter(({ source, node }) => names.has(node ?? "") && !residents.has(source));
  const rooms = (from: (group: NodeGroup) => number, to: (group: NodeGroup) => number) =>
    groups.flatMap((group) => group.take(to(group)).slice(from(group)).map(({ room }) => room));
  const kept = rooms(() => 0, ({ minimum }) => minimum);
  const others = rooms(({ minimum }) => minimum, (group) => available.get(group) ?? 0);
  return lowerBoundOf(sumOf(own.map(({ source }) => requestsOf(source.pod))), kept, others);
}

/** Orders the pods as autoscalers do: those that few nodes can take come first, and then the large ones. */
function largestFirst(pods: readonly ClusterPod[], groups: readonly NodeGroup[]): ClusterPod[] {
  const total = sumOf(groups.flatMap((group) => group.take(group.present)).map(({ node }) => resourcesOf(node)));
  const sizeOf = (requests: ResourceAmounts) =>
    Math.max(
      ...Object.entries(requests).map(([name, amount]) => name === "pods" ? 0 : amount / (total[name] || Infinity)),
    );
  const keyed = pods.map((each) => {
    const { nodeSelector = {}, affinity } = each.pod.spec ?? {};
    const isConstrained = claimKeysOf(each.pod).length > 0 ||
      Object.keys(nodeSelector).some((key) => !key.endsWith("kubernetes.io/os")) ||
      affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined;
    return { each, rank: Number(isConstrained), size: sizeOf(requestsOf(each.pod)) };
  });
  // The queue puts higher priorities first in any case, and pods.csv should show the order that was used.
  const priorityOf = ({ pod }: ClusterPod) => pod.spec?.priority ?? 0;
  return keyed.sort((a, b) => priorityOf(b.each) - priorityOf(a.each) || b.rank - a.rank || b.size - a.size)
    .map(({ each }) => each);
}

/** Returns the number of zones in which each workload that must spread over zones has pods. */
function zonesOfSpreadWorkloads({ pods, nodes }: Simulation): Map<ClusterPod["owner"], number> {
  const spread = pods.filter(({ source, node }) =>
    node !== null &&
    source.pod.spec?.topologySpreadConstraints?.some(({ topologyKey, whenUnsatisfiable }) =>
      topologyKey.endsWith("/zone") && whenUnsatisfiable === "DoNotSchedule"
    )
  );
  const zonesOf = (own: readonly PodState[]) =>
    new Set(own.map(({ node }) => zoneOf(nodes.get(node ?? "") ?? {}))).size;
  return new Map([...Map.groupBy(spread, ({ source }) => source.owner)].map(([owner, own]) => [owner, zonesOf(own)]));
}

class Search {
  /** The pods that must get a node, in the order in which they arrive. */
  pods: readonly ClusterPod[];
  readonly #groups: readonly NodeGroup[];
  readonly #newSimulation: (tieBreak: number) => Promise<Simulation>;
  /** The pods for which more nodes do not help, each with the reason. */
  readonly #hopeless = new Map<ClusterPod, PodState>();
  /** A spread constraint is met most easily by giving up a zone, so the zones of such workloads must not get fewer. */
  #zonesNeeded: ReadonlyMap<ClusterPod["owner"], number> = new Map();

  constructor(
    groups: readonly NodeGroup[],
    pods: readonly ClusterPod[],
    newSimulation: (tieBreak: number) => Promise<Simulation>,
  ) {
    this.#groups = groups;
    this.pods = pods;
    this.#newSimulation = newSimulation;
  }

  /** Returns the present nodes, and as many more as it takes to place every pod that more nodes can help. */
  async grow(): Promise<Counts> {
    const counts = new Map(this.#groups.map((group) => [group, group.present]));
    // Each round either adds a node or gives up a pod, and the pods are finite.
    while (true) {
      const { simulation, states } = await this.#place(counts, this.pods);
      if (states.every(({ state }) => state === "bound")) {
        this.#zonesNeeded = zonesOfSpreadWorkloads(simulation);
        return counts;
      }
      const offered = await this.#offerNodes(simulation, states, counts);
      const used = new Set(states.map(({ node }) => node));
      const hopeless = states.filter(({ state }) => state !== "bound");
      for (const [group, count] of offered) {
        const before = counts.get(group) ?? 0;
        const taken = group.take(count).slice(before).filter(({ node }) => used.has(keyOf(node))).length;
        counts.set(group, before + taken);
      }
      for (const each of hopeless) this.#hopeless.set(each.source, { ...each, reason: simulation.explain(each) });
      this.pods = this.pods.filter((each) => !this.#hopeless.has(each));
    }
  }

  /** Adds empty nodes of every kind, twice as many each time, for as long as waiting pods take some. */
  async #offerNodes(simulation: Simulation, states: readonly PodState[], counts: Counts): Promise<Counts> {
    const offered = new Map(counts);
    const growable = this.#groups.filter(({ isControlPlane }) => !isControlPlane);
    const countWaiting = () => states.filter(({ state }) => state === "waiting").length;
    for (let batch = 1, waiting = countWaiting(); waiting > 0; batch = Math.min(2 * batch, waiting)) {
      if (simulation.nodes.size + batch * growable.length > maxNodes) break;
      for (const group of growable) {
        const before = offered.get(group) ?? 0;
        for (const member of group.take(before + batch).slice(before)) addMember(simulation, member);
        offered.set(group, before + batch);
      }
      await simulation.settle({ keepsOrdinals: false });
      if (countWaiting() >= waiting) break;
      waiting = countWaiting();
    }
    return offered;
  }

  /** Takes back the added nodes, largest first, and then removes others, smallest first, which leaves the fewest. */
  async shrink(enough: Counts, orders: Orders): Promise<Counts> {
    const cpuOf = (groups: readonly NodeGroup[]) => groups[0]?.take(1)[0]?.room["cpu"] ?? 0;
    const pools = [...Map.groupBy(this.#groups, ({ pool }) => pool).values()].sort((a, b) => cpuOf(a) - cpuOf(b));
    let counts = enough;
    for (const pool of pools.toReversed()) {
      counts = await this.#shrinkGroups(counts, pool, ({ present }) => present, orders);
    }
    for (const pool of pools) {
      counts = await this.#shrinkGroups(counts, pool, ({ minimum }) => minimum, orders);
      // Volumes may hold the nodes of one zone while another has too many.
      for (const group of pool.length > 1 ? pool : []) {
        counts = await this.#shrinkGroups(counts, [group], ({ minimum }) => minimum, orders);
      }
    }
    return counts;
  }

  /** Returns the fewest nodes between two counts that suffice for other orders, or null if even the most do not. */
  async growFor(orders: Orders, least: Counts, most: Counts): Promise<Counts | null> {
    if (await this.#suffices(least, orders)) return least;
    if (!await this.#suffices(most, orders)) return null;
    let counts = most;
    for (const pool of Map.groupBy(this.#groups, ({ pool }) => pool).values()) {
      counts = await this.#shrinkGroups(counts, pool, (group) => least.get(group) ?? 0, orders);
    }
    return counts;
  }

  /** Removes as many nodes of some groups as a binary search finds possible. */
  async #shrinkGroups(
    counts: Counts,
    groups: readonly NodeGroup[],
    floorOf: (group: NodeGroup) => number,
    orders: Orders,
  ): Promise<Counts> {
    const removals = this.#removalsOf(counts, groups, floorOf);
    const after = (count: number) => {
      const left = new Map(counts);
      for (const group of removals.slice(0, count)) left.set(group, (left.get(group) ?? 0) - 1);
      return left;
    };
    if (removals.length === 0 || !await this.#suffices(after(1), orders)) return counts;
    let possible = 1;
    for (let most = removals.length; possible < most;) {
      const middle = Math.ceil((possible + most) / 2);
      if (await this.#suffices(after(middle), orders)) possible = middle;
      else most = middle - 1;
    }
    return after(possible);
  }

  /** Returns the order in which groups give up nodes: always the largest, and never a zone's last untainted node. */
  #removalsOf(counts: Counts, groups: readonly NodeGroup[], floorOf: (group: NodeGroup) => number): NodeGroup[] {
    const left = new Map(counts);
    const countOf = (group: NodeGroup) => left.get(group) ?? 0;
    const isLastOfZone = (group: NodeGroup) =>
      group.isOpen && group.zone !== "" && countOf(group) === 1 &&
      !this.#groups.some((other) => other !== group && other.isOpen && other.zone === group.zone && countOf(other) > 0);
    const removals: NodeGroup[] = [];
    while (true) {
      const [next] = groups.filter((group) => countOf(group) > floorOf(group) && !isLastOfZone(group))
        .sort((a, b) => countOf(b) - countOf(a));
      if (next === undefined) return removals;
      left.set(next, countOf(next) - 1);
      removals.push(next);
    }
  }

  async #suffices(counts: Counts, orders: Orders): Promise<boolean> {
    const room = sumOf(membersOf(this.#groups, counts).map(({ room }) => room));
    const requested = sumOf(this.pods.map(({ pod }) => requestsOf(pod)));
    if (["cpu", "memory", "pods"].some((name) => (requested[name] ?? 0) > (room[name] ?? 0))) return false;
    for (const [tieBreak, pods] of orders.entries()) {
      const { simulation, states } = await this.#place(counts, pods, tieBreak);
      if (simulation.victims.length > 0 || states.some(({ state }) => state !== "bound")) return false;
      const zones = zonesOfSpreadWorkloads(simulation);
      if ([...this.#zonesNeeded].some(([owner, needed]) => (zones.get(owner) ?? 0) < needed)) return false;
    }
    return true;
  }

  async finalPlacement(counts: Counts): Promise<Simulation> {
    const { simulation } = await this.#place(counts, this.pods);
    for (const [source, state] of this.#hopeless) simulation.pods.push({ ...state, source });
    return simulation;
  }

  async #place(
    counts: Counts,
    pods: readonly ClusterPod[],
    tieBreak = 0,
  ): Promise<{ simulation: Simulation; states: PodState[] }> {
    const simulation = await this.#newSimulation(tieBreak);
    for (const member of membersOf(this.#groups, counts)) addMember(simulation, member);
    const states = pods.map((pod) => simulation.addWaiting(pod));
    await simulation.settle({ keepsOrdinals: false });
    return { simulation, states };
  }
}

/** The residents are there before any other pod. One that the node is too small for is reported as having no node. */
function addMember(simulation: Simulation, { node, model, residents }: GroupNode): void {
  simulation.addNode(node, model);
  const left: Record<string, number> = { ...resourcesOf(node) };
  for (const resident of residents) {
    const requests = Object.entries(requestsOf(resident.pod));
    const [lacking] = requests.find(([name, amount]) => amount > (left[name] ?? 0)) ?? [];
    if (lacking !== undefined || resident.refusal !== undefined) {
      simulation.addWaiting({ refusal: `its node ${keyOf(node)} has too little ${lacking} for it`, ...resident });
      continue;
    }
    for (const [name, amount] of requests) left[name] = (left[name] ?? 0) - amount;
    simulation.addBound(resident, keyOf(node));
  }
}
