/** Moves replicas without losing availability: a member keeps its replicas until their replacements are healthy. */
import { formatTime, parseTime } from "../../api/time.ts";
import { omitUndefined } from "../../base/objects.ts";
import { gracePeriodSeconds } from "../limits.ts";
import type { Assignment, EvictionTask, PurgeMode, TargetCluster } from "../types.ts";
import { affinityTermsOf } from "./choose.ts";
import { managerName } from "./names.ts";
import { matchesAffinity } from "./select.ts";
import { assignedMembers, effectiveReplicas, type PlacementContext } from "./situation.ts";

export type MoveReason = EvictionTask["reason"];

/** Returns a member's replica count, or -1 if it is not listed, which distinguishes it from a listed member with 0. */
function shareOf(clusters: readonly TargetCluster[] | undefined, member: string): number {
  const found = clusters?.find(({ name }) => name === member);
  return found === undefined ? -1 : found.replicas ?? 0;
}

/** Returns whether a Ready member with purge mode Directly has yet to confirm that it scaled down. */
export function isPurging({ previous, members }: PlacementContext): boolean {
  return (previous.gracefulEvictionTasks ?? []).some(({ fromCluster, purgeMode }) => {
    const member = members.find(({ name }) => name === fromCluster);
    return purgeMode === "Directly" && member?.isReady === true &&
      member.healthyAt !== effectiveReplicas(previous, fromCluster);
  });
}

/** Returns the next assignment on the way to `clusters`. @param reasonOf why a member loses replicas */
export function nextAssignment(
  situation: PlacementContext,
  clusters: TargetCluster[],
  reasonOf: (member: string) => MoveReason,
): Assignment {
  const { previous, members, replicas } = situation;
  const before = previous.clusters ?? [];
  const hasGrowingMember = clusters.some(({ name }) => shareOf(clusters, name) > shareOf(before, name));
  const shrinkingMembers = !hasGrowingMember
    ? []
    : members.filter(({ name }) => shareOf(clusters, name) < shareOf(before, name));
  const added = shrinkingMembers.map(({ name }) => newTask(situation, name, reasonOf(name)));

  const purged = added.filter(({ purgeMode, fromCluster }) =>
    purgeMode === "Directly" && replicas !== undefined &&
    shrinkingMembers.some(({ name, isReady }) => name === fromCluster && isReady)
  );
  if (purged.length > 0) {
    // Step one of two: scale these members down. The next decision assigns the replicas to other members.
    const reduced = before.flatMap((each) =>
      purged.some(({ fromCluster }) => fromCluster === each.name)
        ? clusters.filter(({ name }) => name === each.name)
        : each
    );
    return assignment(situation, reduced, purged);
  }

  const keptTasks = (previous.gracefulEvictionTasks ?? []).filter((task) =>
    members.some(({ name }) => name === task.fromCluster) && !shrinkingMembers.some(({ name }) =>
      name === task.fromCluster
    ) &&
    !isTaskFinished(task, situation, clusters)
  );
  const tasks = [...keptTasks, ...added].filter(({ purgeMode }) => purgeMode !== "Directly")
    // If the workload was scaled down meanwhile, cap each task at the new total.
    .map((task) => task.replicas === undefined ? task : { ...task, replicas: Math.min(task.replicas, replicas ?? 0) })
    .filter((task) => (task.replicas ?? 0) > shareOf(clusters, task.fromCluster));
  return assignment(situation, clusters, tasks);
}

function newTask(
  { settings, previous, replicas, now }: PlacementContext,
  member: string,
  reason: MoveReason,
): EvictionTask {
  const { application, cluster } = settings.failover ?? {};
  const { purgeMode: asked = "Gracefully" } = (reason === "ApplicationFailure" ? application : cluster) ?? {};
  const purgeMode: PurgeMode = asked === "Immediately" ? "Directly" : asked === "Graciously" ? "Gracefully" : asked;
  const seconds = reason === "ApplicationFailure" ? application?.gracePeriodSeconds : undefined;
  return omitUndefined({
    fromCluster: member,
    replicas: replicas === undefined || purgeMode === "Directly" ? undefined : effectiveReplicas(previous, member),
    reason,
    producer: managerName,
    purgeMode,
    creationTimestamp: formatTime(now),
    // A failback has no deadline: it is optional, so it must never remove working replicas early.
    gracePeriodSeconds: purgeMode === "Gracefully" && reason !== "Failback" ? seconds ?? gracePeriodSeconds : undefined,
    suppressDeletion: purgeMode === "Never" ? true : undefined,
  });
}

/** When the task's grace period ends, in milliseconds since the epoch. */
export function deadlineOf({ creationTimestamp, gracePeriodSeconds = Infinity }: EvictionTask): number {
  return (parseTime(creationTimestamp) ?? 0) + gracePeriodSeconds * 1000;
}

function isTaskFinished(
  task: EvictionTask,
  { members, hasQuorum, now }: PlacementContext,
  clusters: readonly TargetCluster[],
): boolean {
  if (task.suppressDeletion !== undefined) return !task.suppressDeletion;
  if (clusters.length === 0) return false;
  if (hasQuorum && now >= deadlineOf(task)) return true;
  return clusters.every(({ name, replicas = 0 }) => {
    const member = members.find((each) => each.name === name);
    return member?.isReady === true && (member.healthyAt ?? -1) >= replicas;
  });
}

function assignment(situation: PlacementContext, clusters: TargetCluster[], tasks: EvictionTask[]): Assignment {
  const { previous, members, settings, mobility, replicas } = situation;
  const active = assignedMembers({ clusters, gracefulEvictionTasks: tasks });
  // Retain an object without replicas or state only if a failback may need it.
  const retains = replicas !== undefined || mobility === "stateful" ||
    (mobility === "free" && settings.failover?.cluster !== undefined);
  const holders = assignedMembers(previous);
  // An object whose deletion would delete data stays even in a member that the policy no longer names.
  const holdsData = (situation.isStorage || situation.claims?.areOwned || previous.claims?.areOwned) &&
    settings.preserveResourcesOnDeletion !== true;
  const retained = members.filter(({ name, cluster }) =>
    retains && holders.includes(name) && !active.includes(name) &&
    (holdsData || affinityTermsOf(settings.placement ?? {}).some((term) => matchesAffinity(term, cluster)))
  ).map(({ name }) => name);
  return {
    clusters,
    ...(tasks.length > 0 && { gracefulEvictionTasks: tasks }),
    ...(retained.length > 0 && { retainedClusters: retained }),
  };
}
