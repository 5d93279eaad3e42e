import type { Pod, PodCondition } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import type { Action, Announcement } from "./action.ts";

const type = "DisruptionTarget";

/**
 * The pod's conditions, with the one that says that it goes for no fault of its own: Jobs' failure policies and people read
 * it. Null when it says so already. @param now ms since the epoch
 */
export function disruptedConditions(
  pod: Readonly<Pod>,
  why: { readonly reason: string; readonly message: string },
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
  why: { readonly reason: string; readonly message: string },
  done: Announcement,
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
