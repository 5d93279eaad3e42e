/** Leaves out the hooks that are gone once Helm has finished, since no rollout, drain or loss can meet them. */
import { assumption } from "../../objects/assumption.ts";
import { isDeletedOnSuccess } from "../../input/hook_policies.ts";
import type { Input } from "../../input/types.ts";
import { podPartOf } from "../../objects/objects.ts";

/** Objects of other kinds stay, because a pod that needs one would otherwise get a stand-in for it. */
const judgedKinds =
  /^(Service|PodDisruptionBudget|HorizontalPodAutoscaler|ScaledObject|ResourceQuota|LimitRange|Ingress|\w+Route|\w+WebhookConfiguration)$/;

export function withoutDeletedHooks({ objects, assumptions }: Input): Input {
  const { gone = [], lasting = [] } = Object.groupBy(objects, ({ object }) => {
    const isJudged = podPartOf(object) !== undefined || judgedKinds.test(object.kind ?? "");
    return isJudged && isDeletedOnSuccess(object) ? "gone" : "lasting";
  });
  const assumed = "It is left out, because Helm deletes this hook once it has succeeded.";
  return {
    objects: lasting,
    assumptions: [...assumptions, ...gone.map(({ object }) => assumption("input-as-read", object, "", assumed))],
  };
}
