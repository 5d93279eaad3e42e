import type { Pod, PodCondition } from "../../api/gen/types.ts";
import { isPodActive, podCondition } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { formatTime, parseTime } from "../../api/time.ts";
import { staleDisruptionMs } from "../limits.ts";
import { type Action, decide, type Decision, type PendingEvent } from "./action.ts";

const type = "DisruptionTarget";

type Cause = Readonly<Pick<PodCondition, "reason" | "message" | "observedGeneration">>;

/**
 * The pod's conditions, with the one that says that it goes for no fault of its own: Jobs' failure policies and people read
 * it. Null when it says so already. @param now ms since the epoch
 */
export function disruptedConditions(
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

/** Gives the pod that condition, then deletes it. */
export function disrupt(
  pod: Readonly<Pod>,
  why: Cause,
  done: PendingEvent,
  now: number,
): Action[] {
  const conditions = disruptedConditions(pod, why, now);
  const deletion: Action = { kind: "delete", info: pods, objects: [pod], done };
  if (conditions === null) return [deletion];
  return [
    { kind: "patch", info: pods, object: pod, patch: { status: { conditions } }, subresource: "status" },
    deletion,
  ];
}

/** The condition of a pod that was to be deleted and is not. A kubelet that ends a pod does not delete it. */
export function pendingDisruption(pod: Readonly<Pod>): PodCondition | undefined {
  const condition = podCondition(pod, type);
  return condition?.status === "True" && condition.reason !== "TerminationByKubelet" && isPodActive(pod)
    ? condition
    : undefined;
}

/** Takes back the condition when whoever set it has not gone on to delete the pod: a Job would excuse its next failure. */
export function expireDisruption(pod: Readonly<Pod>, now: number): Decision {
  const pending = pendingDisruption(pod);
  if (pending === undefined) return decide([]);
  const leftMs = (parseTime(pending.lastTransitionTime ?? "") ?? 0) + staleDisruptionMs - now;
  if (leftMs > 0) return decide([], leftMs);
  const withdrawn = {
    type,
    status: "False",
    observedGeneration: pod.metadata?.generation,
    lastTransitionTime: formatTime(now),
  };
  const conditions = pod.status?.conditions?.map((each) => each === pending ? withdrawn : each);
  return decide([{ kind: "patch", info: pods, object: pod, patch: { status: { conditions } }, subresource: "status" }]);
}
