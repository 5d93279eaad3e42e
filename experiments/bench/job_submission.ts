/** A job as a live run submits it, and as the templates of a scheduler file see it. */
import type { Pod } from "../../api/gen/types.ts";

/** These labels tell to which submission an object belongs, and to which of its tasks a controller's pod does. */
export const jobLabel = "sauropod.dev/bench-job";
export const taskLabel = "sauropod.dev/bench-task";

/** A job, or under another name what is left of it after some of its pods have finished. */
export interface Submission {
  readonly name: string;
  readonly job: { readonly name: string; readonly user: string; readonly namespace: string };
  readonly pods: readonly Pod[];
  readonly minimum: number;
}

export function withoutPodGroup(pod: Pod): Pod & Required<Pick<Pod, "spec">> {
  const { schedulingGroup: _group, ...spec } = pod.spec ?? { containers: [] };
  return { ...pod, spec };
}
