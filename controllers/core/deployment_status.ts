import { type NewCondition, transitionTime } from "../../api/conditions.ts";
import type { Deployment, DeploymentCondition, DeploymentStatus } from "../../api/gen/types.ts";
import { quote } from "../../api/go_text.ts";
import { type ClockJumpCorrection, formatTime, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { omitZeroFields } from "./action.ts";
import type { DeploymentReplicaSets } from "./deployment_sets.ts";
import { rolloutLimitsOf } from "./rolling.ts";

/** The maximum int32 means "no deadline", as upstream. */
const noDeadlineSeconds = 2_147_483_647;

const countFields = [
  "observedGeneration",
  "replicas",
  "updatedReplicas",
  "readyReplicas",
  "availableReplicas",
  "unavailableReplicas",
] as const;

export function hasProgressDeadline(deployment: Readonly<Deployment>): boolean {
  const seconds = deployment.spec?.progressDeadlineSeconds;
  return seconds !== undefined && seconds !== noDeadlineSeconds;
}

export function conditionOf(status: DeploymentStatus | undefined, type: string): DeploymentCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}

/**
 * Sets a condition, unless its status and reason are unchanged. An unchanged status keeps its lastTransitionTime.
 * @param fresh update it regardless, to advance lastUpdateTime
 */
export function withCondition(
  conditions: readonly DeploymentCondition[],
  condition: NewCondition,
  now: number,
  fresh = false,
): DeploymentCondition[] {
  const known = conditions.find((each) => each.type === condition.type);
  if (known?.status === condition.status && known.reason === condition.reason && !fresh) return [...conditions];
  const lastTransitionTime = transitionTime(known, condition.status, now);
  const others = conditions.filter((each) => each.type !== condition.type);
  return [...others, { ...condition, lastUpdateTime: formatTime(now), lastTransitionTime }];
}

/** Progressing is Unknown while paused, so that the time paused does not count as lack of progress. */
export function pausedConditions(deployment: Readonly<Deployment>, now: number): DeploymentCondition[] {
  const conditions = deployment.status?.conditions ?? [];
  const progressing = conditionOf(deployment.status, "Progressing");
  if (!hasProgressDeadline(deployment) || progressing?.reason === "ProgressDeadlineExceeded") return [...conditions];
  const wasPaused = progressing?.reason === "DeploymentPaused";
  const paused = deployment.spec?.paused === true;
  if (paused === wasPaused) return [...conditions];
  return withCondition(conditions, {
    type: "Progressing",
    status: "Unknown",
    reason: paused ? "DeploymentPaused" : "DeploymentResumed",
    message: paused ? "Deployment is paused" : "Deployment is resumed",
  }, now);
}

export function calculateStatus(
  deployment: Readonly<Deployment>,
  { current, olds, countTerminating }: DeploymentReplicaSets,
  conditions: readonly DeploymentCondition[],
  now: number,
): DeploymentStatus {
  const all = [...olds, ...(current === null ? [] : [current])].map((member) => member.replicaSet);
  const sum = (count: (replicaSet: typeof all[number]) => number | undefined) =>
    all.reduce((total, replicaSet) => total + (count(replicaSet) ?? 0), 0);
  const available = sum((each) => each.status?.availableReplicas);
  const minAvailable = (deployment.spec?.replicas ?? 1) - rolloutLimitsOf(deployment).unavailable;
  const hasMinimumAvailability = available >= minAvailable;
  const status: DeploymentStatus = {
    observedGeneration: deployment.metadata?.generation ?? 0,
    replicas: sum((each) => each.status?.replicas),
    updatedReplicas: current?.replicaSet.status?.replicas ?? 0,
    readyReplicas: sum((each) => each.status?.readyReplicas),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, sum((each) => each.spec?.replicas ?? 1) - available),
    ...countTerminating && { terminatingReplicas: sum((each) => each.status?.terminatingReplicas) },
    ...(deployment.status?.collisionCount === undefined ? {} : { collisionCount: deployment.status.collisionCount }),
    conditions: withCondition(conditions, {
      type: "Available",
      status: hasMinimumAvailability ? "True" : "False",
      reason: hasMinimumAvailability ? "MinimumReplicasAvailable" : "MinimumReplicasUnavailable",
      message: hasMinimumAvailability
        ? "Deployment has minimum availability."
        : "Deployment does not have minimum availability.",
    }, now),
  };
  return omitZeroFields(status, countFields);
}

/** Returns whether all replicas are updated and available, and no old ones remain. */
export function isRolloutComplete(deployment: Readonly<Deployment>, status: DeploymentStatus): boolean {
  const desired = deployment.spec?.replicas ?? 1;
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0 } = status;
  return updatedReplicas === desired && replicas === desired && availableReplicas === desired &&
    (status.observedGeneration ?? 0) >= (deployment.metadata?.generation ?? 0);
}

function hasProgressed(before: DeploymentStatus, after: DeploymentStatus): boolean {
  const number = (
    status: DeploymentStatus,
    field: "replicas" | "updatedReplicas" | "readyReplicas" | "availableReplicas",
  ) => status[field] ?? 0;
  const old = (status: DeploymentStatus) => number(status, "replicas") - number(status, "updatedReplicas");
  return number(after, "updatedReplicas") > number(before, "updatedReplicas") || old(after) < old(before) ||
    number(after, "readyReplicas") > number(before, "readyReplicas") ||
    number(after, "availableReplicas") > number(before, "availableReplicas");
}

/** Adds Progressing and ReplicaFailure to {@linkcode calculateStatus}, and requeues at the progress deadline. */
export function rolloutStatus(
  deployment: Readonly<Deployment>,
  sets: DeploymentReplicaSets,
  conditions: readonly DeploymentCondition[],
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): { status: DeploymentStatus; requeueAfterMs?: number } {
  const status = calculateStatus(deployment, sets, conditions, now);
  let next = status.conditions ?? [];
  let requeueAfterMs: number | undefined;
  const progressing = next.find((condition) => condition.type === "Progressing");
  const settled = (status.replicas ?? 0) === (status.updatedReplicas ?? 0) &&
    progressing?.reason === "NewReplicaSetAvailable";
  if (!hasProgressDeadline(deployment)) next = next.filter((condition) => condition.type !== "Progressing");
  else if (!settled) {
    const subject = sets.current === null
      ? `Deployment ${quote(deployment.metadata?.name ?? "")}`
      : `ReplicaSet ${quote(sets.current.share.name)}`;
    const deadlineMs = (deployment.spec?.progressDeadlineSeconds ?? 0) * 1000;
    const remainingMs = rebase(parseTime(progressing?.lastUpdateTime ?? "") ?? now) + deadlineMs - now;
    const progress = (state: string, reason: string, text: string, fresh = false) =>
      withCondition(next, { type: "Progressing", status: state, reason, message: `${subject} ${text}` }, now, fresh);
    if (isRolloutComplete(deployment, status)) {
      next = progress("True", "NewReplicaSetAvailable", "has successfully progressed.");
    } else if (hasProgressed(deployment.status ?? {}, status)) {
      next = progress("True", "ReplicaSetUpdated", "is progressing.", true);
      requeueAfterMs = deadlineMs + 1000;
    } else if (progressing?.reason === "ProgressDeadlineExceeded") {
      // The timeout has already been reported.
    } else if (progressing !== undefined && progressing.reason !== "NewReplicaSetAvailable" && remainingMs < 0) {
      next = progress("False", "ProgressDeadlineExceeded", "has timed out progressing.");
    } else if (progressing !== undefined && remainingMs >= 0) {
      requeueAfterMs = remainingMs + 1000;
    }
  }
  const members = [...(sets.current === null ? [] : [sets.current]), ...sets.olds];
  const failure = members.flatMap((member) => member.replicaSet.status?.conditions ?? [])
    .find((condition) => condition.type === "ReplicaFailure");
  next = failure === undefined ? next.filter((condition) => condition.type !== "ReplicaFailure") : withCondition(
    next,
    { type: failure.type, status: failure.status, reason: failure.reason ?? "", message: failure.message ?? "" },
    now,
  );
  return { status: { ...status, conditions: next }, ...(requeueAfterMs === undefined ? {} : { requeueAfterMs }) };
}
