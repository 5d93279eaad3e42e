import type { ContainerStatus, Pod } from "../../api/gen/types.ts";
import { isPodReady, isSidecar, podCondition } from "../../api/pods.ts";
import { parseTime } from "../../api/time.ts";

const deletionCostAnnotation = "controller.kubernetes.io/pod-deletion-cost";
const phaseRank: Readonly<Record<string, number>> = { Pending: 0, Unknown: 1, Running: 2 };

/**
 * Returns the `count` replicas to delete first, in upstream's order: unscheduled, pending, not ready, lower deletion cost,
 * more replicas on the node, ready for less time (on a log scale), more restarts, newer.
 * @param neighbours the workload's active pod count by node
 * @param now ms since the epoch
 */
export function podsToDelete(
  pods: readonly Readonly<Pod>[],
  count: number,
  neighbours: ReadonlyMap<string, number>,
  now: number,
): Readonly<Pod>[] {
  return lowestRanked(pods, count, (pod) => [
    ...progressOf(pod),
    Number.parseInt(pod.metadata?.annotations?.[deletionCostAnnotation] ?? "0", 10) || 0,
    -(neighbours.get(pod.spec?.nodeName ?? "") ?? 0),
    ...seniorityOf(pod, (since) => magnitude(now, since)),
  ]);
}

/** Like {@linkcode podsToDelete} for a Job, which ignores costs and nodes, and compares exact times (upstream's ActivePods). */
export function jobPodsToDelete(pods: readonly Readonly<Pod>[], count: number): Readonly<Pod>[] {
  const ageOf = (since = "") => -(parseTime(since) ?? Number.MAX_SAFE_INTEGER);
  return lowestRanked(pods, count, (pod) => [...progressOf(pod), ...seniorityOf(pod, ageOf)]);
}

/** @param rankOf returns a sort key that is compared element by element */
function lowestRanked(
  pods: readonly Readonly<Pod>[],
  count: number,
  rankOf: (pod: Readonly<Pod>) => number[],
): Readonly<Pod>[] {
  const ranked = pods.map((pod) => ({ pod, rank: rankOf(pod) }));
  ranked.sort((a, b) => {
    for (const [i, value] of a.rank.entries()) {
      const difference = value - (b.rank[i] ?? 0);
      if (difference !== 0) return difference;
    }
    const x = a.pod.metadata?.name ?? "";
    const y = b.pod.metadata?.name ?? "";
    return x < y ? -1 : x > y ? 1 : 0;
  });
  return ranked.slice(0, Math.max(0, count)).map(({ pod }) => pod);
}

function progressOf(pod: Readonly<Pod>): number[] {
  return [pod.spec?.nodeName ? 1 : 0, phaseRank[pod.status?.phase ?? "Unknown"] ?? 1, isPodReady(pod) ? 1 : 0];
}

/** @param ageOf returns a number that is greater for an earlier timestamp */
function seniorityOf(pod: Readonly<Pod>, ageOf: (since: string | undefined) => number): number[] {
  const mostRestarts = (statuses: readonly ContainerStatus[]) => Math.max(0, ...statuses.map((it) => it.restartCount));
  return [
    isPodReady(pod) ? ageOf(podCondition(pod, "Ready")?.lastTransitionTime) : 0,
    -mostRestarts(pod.status?.containerStatuses ?? []),
    -mostRestarts(sidecarStatuses(pod)),
    ageOf(pod.metadata?.creationTimestamp),
  ];
}

export function sidecarStatuses({ spec, status }: Readonly<Pod>): ContainerStatus[] {
  const sidecars = (spec?.initContainers ?? []).filter(isSidecar);
  return (status?.initContainerStatuses ?? []).filter(({ name }) => sidecars.some((each) => each.name === name));
}

/** Returns the base-2 logarithm of an age in seconds, so that small differences in age are ignored. */
function magnitude(now: number, since: string | undefined): number {
  const time = since === undefined ? undefined : parseTime(since);
  if (time === undefined) return -1;
  const seconds = Math.floor((now - time) / 1000);
  return seconds <= 0 ? 0 : 1 + Math.floor(Math.log2(seconds));
}
