import type { Damage } from "../damage.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause, Diagnosis } from "../weakness.ts";
import { shortText, stuckText } from "./_sentences.ts";

export const unexplained: Cause = {
  name: "unexplained",
  meaning: "A loss did damage that no other cause explains.",
  checks: {},
};

export function unexplainedDiagnosis(damage: Damage): Diagnosis {
  return {
    severity: "error",
    explanation: `${factOf(damage)} The survey knows no cause for that.`,
    remedy: advice("Run its experiment, whose timeline shows what happens."),
  };
}

function factOf(damage: Damage): string {
  switch (damage.kind) {
    case "down":
    case "too few":
    case "several evicted":
    case "fills zone":
      return `It has ${damage.evidence.lowest} of ${damage.evidence.before} ready pods at the worst moment.`;
    case "short":
      return shortText(damage);
    case "stuck":
      return stuckText(damage.evidence);
    case "not evicted":
      return `A drain does not evict ${damage.refusal.pod} from ${damage.refusal.node}.`;
    case "failed requests":
      return `Requests to ${damage.service.name} fail (${damage.failure}).`;
    default:
      return `It has damage of the kind "${damage.kind}".`;
  }
}
