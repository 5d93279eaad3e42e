import type { Pod, PodCondition } from "../../api/gen/types.ts";
import { isPodActive, podCondition } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { type ClockJumpCorrection, formatTime, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { staleDisruptionTimeoutMs } from "../limits.ts";
import { type Action, type Decision, makeDecision, type PendingEvent } from "./action.ts";

const type = "DisruptionTarget";

type Cause = Readonly<Pick<PodCondition, "reason" | "message" | "observedGeneration">>;

/**
 * Returns the pod's conditions plus DisruptionTarget, which Job failure policies read, or null if the pod already has
 * it with the same reason.
 * @param now ms since the epoch
 */
export function conditionsWithDisruption(
  pod: Readonly<Pod>,
  why: Cause,
  now: number,
): PodCondition[] | null {
  const before = pod.status?.conditions ?? [];
  const known = before.find((each) => each.type === type);
  if (known?.status === "True" && known.reason === why.reason) return null;
  return [...before.filter((each) => each !== known), {
    type,
    status: "True",
    ...why,
    lastTransitionTime: formatTime(now),
  }];
}

export function markAndDeletePod(
  pod: Readonly<Pod>,
  why: Cause,
  done: PendingEvent,
  now: number,
): Action[] {
  const conditions = conditionsWithDisruption(pod, why, now);
  const deletion: Action = { kind: "delete", info: pods, objects: [pod], done };
  if (conditions === null) return [deletion];
  return [
    { kind: "patch", info: pods, object: pod, patch: { status: { conditions } }, subresource: "status" },
    deletion,
  ];
}

/** Returns an active pod's DisruptionTarget condition, unless the kubelet set it, as no deletion follows then. */
export function pendingDisruption(pod: Readonly<Pod>): PodCondition | undefined {
  const condition = podCondition(pod, type);
  return condition?.status === "True" && condition.reason !== "TerminationByKubelet" && isPodActive(pod)
    ? condition
    : undefined;
}

/** Resets the DisruptionTarget condition of a pod that was never deleted, or a Job would ignore its next failure. */
export function expireDisruption(
  pod: Readonly<Pod>,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): Decision {
  const pending = pendingDisruption(pod);
  if (pending === undefined) return makeDecision([]);
  const remainingMs = rebase(parseTime(pending.lastTransitionTime ?? "") ?? 0) + staleDisruptionTimeoutMs - now;
  if (remainingMs > 0) return makeDecision([], remainingMs);
  const clearedCondition = {
    type,
    status: "False",
    observedGeneration: pod.metadata?.generation,
    lastTransitionTime: formatTime(now),
  };
  const conditions = pod.status?.conditions?.map((each) => each === pending ? clearedCondition : each);
  return makeDecision([{
    kind: "patch",
    info: pods,
    object: pod,
    patch: { status: { conditions } },
    subresource: "status",
  }]);
}
