/**
 * Controllers roll their workloads out at the same time, so one that grows may take for good the room that another
 * needs for its next step. A simulation shows only one order and one placement, whereas these bounds hold for all.
 */
import type { Node, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { parseQuantity } from "../../../api/quantity.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { namespaceOf } from "../../objects/objects.ts";
import { requestsOf, resourcesOf, sumOf } from "../amounts.ts";
import type { ResourceAmounts } from "../answer_types.ts";
import { needsMore } from "../new_pods.ts";
import { isKeptOff } from "../same_place.ts";
import { type Quotas, usageIn } from "./quotas.ts";

/** The pods that a workload has when its rollout begins, and those that it is going to create. */
export interface Exchange {
  readonly name: string;
  /** A daemon's pods stay on their nodes, and a task's pods end by themselves, so only replicas can fill any gap. */
  readonly role: "daemon" | "task" | "replicas";
  readonly old: readonly Pod[];
  readonly oldNodes: readonly string[];
  readonly next: readonly Pod[];
  /** How many old pods may end before a new one exists. */
  readonly unavailable: number;
}

/** Returns the names of the workloads that lack quota for a step if the others have grown first. */
export function losersOfQuota(exchanges: readonly Exchange[], quotas: Quotas): string[] {
  const byNamespace = Map.groupBy(exchanges, ({ next }) => namespaceOf(next[0] ?? {}));
  return [...byNamespace].filter(([, own]) => own.length > 1)
    .flatMap(([namespace, own]) => quotas.of(namespace).flatMap((quota) => losersOf(quota, own)));
}

function losersOf(quota: ResourceQuota, exchanges: readonly Exchange[]): string[] {
  const { hard = {}, used = {} } = quota.status ?? {};
  const usages = exchanges.map((each) => ({ each, old: usageIn(quota, each.old), next: usageIn(quota, each.next) }));
  return Object.entries(hard).flatMap(([resource, limit]) => {
    const amounts = usages.map(({ each, old, next }) => {
      const [before = 0n, after = 0n] = [old, next].map((usage) => usage.get(resource)?.nanos);
      return { each, before, after, growth: after > before ? after - before : 0n };
    });
    const allGrowth = amounts.reduce((sum, { growth }) => sum + growth, 0n);
    const spare = parseQuantity(limit).nanos - parseQuantity(used[resource] ?? "0").nanos - allGrowth;
    return amounts.filter(({ each, before, after, growth }) =>
      each.old.length > 0 && after > 0n && allGrowth > growth && neededForStep(each, before, after) > spare
    ).map(({ each }) => each.name);
  });
}

/** Returns what a step needs beyond the larger of the workload's totals. It is negative if the step frees more. */
function neededForStep({ role, old, next, unavailable }: Exchange, before: bigint, after: bigint): bigint {
  const newPod = after / BigInt(next.length);
  if (old.length === 0) return role === "task" ? newPod : 0n;
  const oldPod = before / BigInt(old.length);
  if (unavailable === 0) return oldPod < newPod ? oldPod : newPod;
  return newPod < oldPod ? (newPod - oldPod) * BigInt(Math.min(unavailable, old.length)) : 0n;
}

/**
 * Returns the names of the workloads whose next pod may find no node, because the others have grown first and the
 * scheduler has left too small a gap on each.
 * @param staying the pods on each node that no rollout replaces
 */
export function losersOfNodes(
  exchanges: readonly Exchange[],
  nodes: readonly Node[],
  staying: ReadonlyMap<string | null, readonly Pod[]>,
): string[] {
  const { daemons = [], movable = [] } = Object.groupBy(
    exchanges.filter(({ next }) => next.length > 0),
    ({ role }) => role === "daemon" ? "daemons" : "movable",
  );
  if (daemons.length + movable.length < 2) return [];
  const daemonPods = Map.groupBy(daemons.flatMap((each) => growsOnNodes(each) ? each.next : each.old), targetNode);
  const rooms = new Map(nodes.map((node) => {
    const name = keyOf(node);
    const used = sumOf([...staying.get(name) ?? [], ...daemonPods.get(name) ?? []].map(requestsOf));
    const allocatable = resourcesOf(node);
    return [node, (resource: string) => (allocatable[resource] ?? 0) - (used[resource] ?? 0)];
  }));
  const pools = [...Map.groupBy(movable, ({ next: [pod] }) => constraintsKeyOf(pod)).values()].map((members) => {
    const pod = members[0]?.next[0] ?? {};
    const allowed = nodes.filter((node) =>
      pod.spec?.nodeName ? pod.spec.nodeName === keyOf(node) : !isKeptOff(pod, node)
    );
    const reached = new Set([...allowed.map(keyOf), ...members.flatMap(({ oldNodes }) => oldNodes)]);
    return { members, allowed, reached };
  });

  /** Whether the new pods of the rollouts could together take the room into which a daemon's pod grows. */
  function mayLoseRoom(daemon: Exchange): boolean {
    const targets = new Set(daemon.next.map(targetNode));
    // On a further node, the daemon gains its whole request.
    const old = targets.isSubsetOf(new Set(daemon.old.map(targetNode))) ? daemon.old : [];
    const [before = {}, after = {}] = [old, daemon.next].map(([pod]) => pod && requestsOf(pod));
    const arriving = new Map<Node, Exchange[]>();
    for (const { members, allowed } of pools) {
      const rolling = members.filter(({ old }) => old.length > 0);
      for (const node of allowed) if (targets.has(keyOf(node))) arriving.getOrInsert(node, []).push(...rolling);
    }
    return Object.entries(after).some(([resource, amount]) => {
      return amount > (before[resource] ?? 0) && arriving.entries().some(([node, rollouts]) => {
        const room = rooms.get(node)?.(resource) ?? 0;
        // The old pods of the daemons end first, so a pod can arrive while the node has none of them.
        const largestGap = room + (sumOf(daemonPods.get(keyOf(node))?.map(requestsOf) ?? [])[resource] ?? 0);
        const taken = rollouts.reduce((sum, { next }) => {
          const size = requestsOf(next[0] ?? {})[resource] ?? 0;
          return size > largestGap ? sum : sum + size * next.length;
        }, 0);
        return taken > Math.max(0, room);
      });
    });
  }

  const losers = pools.flatMap(({ members, allowed }) => {
    const rivals = pools.filter(({ reached }) => allowed.some((node) => reached.has(keyOf(node))))
      .flatMap((pool) => pool.members).filter(({ role }) => role !== "task");
    const hasRollout = rivals.some(({ old }) => old.length > 0);
    // The simulation covers a single rollout, and new pods beside which nothing rolls out.
    const competes = (each: Exchange) => each.old.length > 0 ? rivals.length + daemons.length > 1 : hasRollout;
    const during = loadOf(rivals);
    // A pod that replaces none can wait until the old pods are gone.
    const afterwards = loadOf(rivals.map((each) => ({ ...each, old: [] })));

    /** The other pods must take more than the slack of each node that could hold this one. */
    function mayFindNoGap(exchange: Exchange, resource: string, size: number): boolean {
      const { all, podCount, peak } = exchange.old.length > 0 ? during : afterwards;
      const slacks = allowed.map((node) => (rooms.get(node)?.(resource) ?? 0) - size).filter((slack) => slack >= 0);
      const needed = slacks.reduce((sum, slack) => sum + slack + 1, 0);
      const ended = Number(exchange.old.length > 0 ? exchange.unavailable > 0 : exchange.role !== "task");
      const [before = 0, after = 0] = [exchange.old, exchange.next].map((all) => sumOf(all.map(requestsOf))[resource]);
      const others = (peak[resource] ?? 0) + Number(neededForStep(exchange, BigInt(before), BigInt(after))) - size;
      if (podCount - ended < slacks.length || others < needed) return false;
      // However large a pod is, it closes the gap of only one node.
      const cap = slacks.reduce((most, slack) => Math.max(most, slack + 1), 0);
      const cappedOf = (each: Exchange) =>
        (countOf(each) - (each.name === exchange.name ? ended : 0)) * Math.min(cap, largestRequestOf(each, resource));
      return all.reduce((sum, each) => sum + cappedOf(each), 0) >= needed;
    }

    return members.filter((each) =>
      competes(each) &&
      Object.entries(requestsOf(each.next[0] ?? {})).some(([name, size]) => size > 0 && mayFindNoGap(each, name, size))
    );
  });
  return [...daemons.filter(mayLoseRoom), ...losers].map(({ name }) => name);
}

function loadOf(all: readonly Exchange[]) {
  return { all, podCount: all.reduce((sum, each) => sum + countOf(each), 0), peak: sumOf(all.map(peakRequestsOf)) };
}

function countOf({ old, next }: Exchange): number {
  return Math.max(old.length, next.length);
}

function largestRequestOf({ old, next }: Exchange, resource: string): number {
  return [...old, ...next].reduce((most, pod) => Math.max(most, requestsOf(pod)[resource] ?? 0), 0);
}

/** Pods with the same key may use the same nodes. */
function constraintsKeyOf({ spec }: Readonly<Pod> = {}): string {
  return JSON.stringify([spec?.nodeName, spec?.nodeSelector, spec?.affinity?.nodeAffinity, spec?.tolerations]);
}

/** Returns the larger of the workload's old and new totals, for each resource. */
function peakRequestsOf({ old, next }: Exchange): ResourceAmounts {
  const [before = {}, after = {}] = [old, next].map((all) => sumOf(all.map(requestsOf)));
  return Object.fromEntries(
    Object.keys({ ...before, ...after }).map((name) => [name, Math.max(before[name] ?? 0, after[name] ?? 0)]),
  );
}

function growsOnNodes({ old: [before], next: [after] }: Exchange): boolean {
  return before === undefined || after !== undefined && needsMore(after, before);
}
