/**
 * The scheduler may put the pods of one rollout into the gaps that another needs, and a simulation shows only one
 * placement. These bounds assume the worst one, for one resource at a time. Of a pod's constraints they know only its
 * node selector, node affinity and tolerations.
 */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { requestsOf, resourcesOf, sumOf } from "../amounts.ts";
import type { ResourceAmounts } from "../answer_types.ts";
import { needsMore } from "../new_pods.ts";
import { isKeptOff } from "../same_place.ts";
import { neededForStep, type RolloutPods } from "./rollout_pods.ts";

interface NodeRoom {
  readonly node: Node;
  /** Returns what the staying pods and the daemons leave free. */
  readonly free: (resource: string) => number;
  /** The requests of the daemons that the release adds or updates. */
  readonly daemons: ResourceAmounts;
}

/** The workloads whose new pods may use the same nodes. */
interface Pool {
  readonly members: readonly RolloutPods[];
  readonly allowed: readonly NodeRoom[];
  /** The names of the allowed nodes, and of those that have the members' old pods. */
  readonly reached: ReadonlySet<string>;
}

/** The most that some workloads can take together. */
interface Load {
  readonly workloads: readonly {
    readonly name: string;
    readonly podCount: number;
    readonly largest: ResourceAmounts;
  }[];
  readonly podCount: number;
  readonly peak: ResourceAmounts;
}

/**
 * Returns the names of the workloads whose next pod may find no node, because the others have grown first and the
 * scheduler has left too small a gap on each.
 * @param staying the pods on each node that no rollout replaces
 */
export function workloadsThatMayLackNode(
  changes: readonly RolloutPods[],
  nodes: readonly Node[],
  staying: ReadonlyMap<string | null, readonly Pod[]>,
): string[] {
  const { daemons = [], movable = [] } = Object.groupBy(
    changes.filter(({ next }) => next.length > 0),
    ({ role }) => role === "daemon" ? "daemons" : "movable",
  );
  if (daemons.length + movable.length < 2) return [];
  const pools = poolsOf(movable, roomsOf(nodes, staying, daemons));
  return [
    ...daemons.filter((each) => mayLoseRoom(each, pools)),
    ...pools.flatMap((pool) => membersWithoutGap(pool, pools, daemons.length)),
  ].map(({ name }) => name);
}

function roomsOf(
  nodes: readonly Node[],
  staying: ReadonlyMap<string | null, readonly Pod[]>,
  daemons: readonly RolloutPods[],
): NodeRoom[] {
  const daemonPods = Map.groupBy(daemons.flatMap(largerPodsOf), targetNode);
  return nodes.map((node) => {
    const own = totalOf(daemonPods.get(keyOf(node)) ?? []);
    const used = sumOf([totalOf(staying.get(keyOf(node)) ?? []), own]);
    const allocatable = resourcesOf(node);
    return { node, daemons: own, free: (resource) => (allocatable[resource] ?? 0) - (used[resource] ?? 0) };
  });
}

/** Returns a daemon's old pods, but its new pod on each node that has no old one or where the new one needs more. */
function largerPodsOf({ old, next }: RolloutPods): Pod[] {
  const byNode = Map.groupBy(old, targetNode);
  for (const pod of next) {
    const earlier = byNode.get(targetNode(pod))?.[0];
    if (earlier === undefined || needsMore(pod, earlier)) byNode.set(targetNode(pod), [pod]);
  }
  return [...byNode.values()].flat();
}

function poolsOf(changes: readonly RolloutPods[], rooms: readonly NodeRoom[]): Pool[] {
  return [...Map.groupBy(changes, ({ next: [pod] }) => constraintsKeyOf(pod)).values()].map((members) => {
    const pod = members[0]?.next[0] ?? {};
    const allowed = rooms.filter(({ node }) =>
      pod.spec?.nodeName ? pod.spec.nodeName === keyOf(node) : !isKeptOff(pod, node)
    );
    const reached = new Set([...allowed.map(({ node }) => keyOf(node)), ...members.flatMap((each) => each.oldNodes)]);
    return { members, allowed, reached };
  });
}

/** Pods with the same key may use the same nodes. */
function constraintsKeyOf({ spec }: Readonly<Pod> = {}): string {
  return JSON.stringify([spec?.nodeName, spec?.nodeSelector, spec?.affinity?.nodeAffinity, spec?.tolerations]);
}

/** Whether a workload's pods may come before or between the release's other pods, in an order that is not simulated. */
function arrivesAtAnyTime({ old }: RolloutPods): boolean {
  return old.length > 0;
}

/** Whether the new pods of the rollouts could together take the room into which a daemon's pod grows. */
function mayLoseRoom(daemon: RolloutPods, pools: readonly Pool[]): boolean {
  const targets = new Set(daemon.next.map(targetNode));
  // On a further node, the daemon gains its whole request.
  const old = targets.isSubsetOf(new Set(daemon.old.map(targetNode))) ? daemon.old : [];
  const [before = {}, after = {}] = [old, daemon.next].map(([pod]) => pod && requestsOf(pod));
  const arriving = new Map<NodeRoom, RolloutPods[]>();
  for (const { members, allowed } of pools) {
    const rolling = members.filter(arrivesAtAnyTime);
    for (const room of allowed) if (targets.has(keyOf(room.node))) arriving.getOrInsert(room, []).push(...rolling);
  }
  return Object.entries(after).some(([resource, amount]) => {
    return amount > (before[resource] ?? 0) && arriving.entries().some(([{ free, daemons }, rollouts]) => {
      // The old pods of the daemons end first, so a pod can arrive while the node has none of them.
      const largestGap = free(resource) + (daemons[resource] ?? 0);
      const taken = rollouts.reduce((sum, { next }) => {
        const size = requestsOf(next[0] ?? {})[resource] ?? 0;
        return size > largestGap ? sum : sum + size * next.length;
      }, 0);
      return taken > Math.max(0, free(resource));
    });
  });
}

function membersWithoutGap({ members, allowed }: Pool, pools: readonly Pool[], daemonCount: number): RolloutPods[] {
  const rivals = pools.filter(({ reached }) => allowed.some(({ node }) => reached.has(keyOf(node))))
    .flatMap((pool) => pool.members).filter(({ role }) => role !== "task");
  const hasRollout = rivals.some(arrivesAtAnyTime);
  const during = loadOf(rivals);
  // A pod that replaces none can wait until the old pods are gone.
  const afterwards = loadOf(rivals.map((each) => ({ ...each, old: [] })));
  return members.filter((each) => {
    const rollsOut = each.old.length > 0;
    // The simulation covers a single rollout, and new pods beside which nothing rolls out.
    if (rollsOut ? rivals.length + daemonCount <= 1 : !hasRollout) return false;
    return Object.keys(requestsOf(each.next[0] ?? {}))
      .some((resource) => mayFindNoGap(each, resource, allowed, rollsOut ? during : afterwards));
  });
}

/** The other pods must take more than the slack of each node that could hold this one. */
function mayFindNoGap(change: RolloutPods, resource: string, allowed: readonly NodeRoom[], load: Load): boolean {
  const size = requestsOf(change.next[0] ?? {})[resource] ?? 0;
  if (size <= 0) return false;
  const slacks = allowed.map(({ free }) => free(resource) - size).filter((slack) => slack >= 0);
  const needed = slacks.reduce((sum, slack) => sum + slack + 1, 0);
  const ended = Number(change.old.length > 0 ? change.unavailable > 0 : change.role !== "task");
  const [before = 0, after = 0] = [change.old, change.next].map((all) => totalOf(all)[resource]);
  const others = (load.peak[resource] ?? 0) + Number(neededForStep(change, BigInt(before), BigInt(after))) - size;
  if (load.podCount - ended < slacks.length || others < needed) return false;
  // However large a pod is, it closes the gap of only one node.
  const cap = slacks.reduce((most, slack) => Math.max(most, slack + 1), 0);
  const capped = load.workloads.reduce(
    (sum, { name, podCount, largest }) =>
      sum + (podCount - (name === change.name ? ended : 0)) * Math.min(cap, largest[resource] ?? 0),
    0,
  );
  return capped >= needed;
}

function loadOf(changes: readonly RolloutPods[]): Load {
  const workloads = changes.map(({ name, old, next }) => ({
    name,
    podCount: Math.max(old.length, next.length),
    largest: maximumOf([...old, ...next].map(requestsOf)),
  }));
  return {
    workloads,
    podCount: workloads.reduce((sum, { podCount }) => sum + podCount, 0),
    peak: sumOf(changes.map(({ old, next }) => maximumOf([totalOf(old), totalOf(next)]))),
  };
}

function totalOf(pods: readonly Pod[]): ResourceAmounts {
  return sumOf(pods.map(requestsOf));
}

function maximumOf(all: readonly ResourceAmounts[]): ResourceAmounts {
  const most: Record<string, number> = {};
  for (const [name, amount] of all.flatMap((each) => Object.entries(each))) {
    most[name] = Math.max(most[name] ?? 0, amount);
  }
  return most;
}
