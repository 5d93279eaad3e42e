import { majorityOf } from "../input/workloads.ts";
import { allowOneEviction } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { limitText, upgradeOutcomeOf } from "./_sentences.ts";

export const budgetAllowsTooMuch: Cause = {
  name: "budget allows too much",
  meaning: "A PodDisruptionBudget lets an upgrade evict all replicas, or a majority.",
  checks: { upgrade: "budget" },
  explains: {
    "several evicted"({ workload: { budgets: [budget], replicas }, evidence }) {
      if (budget === undefined) return undefined;
      const { severity, explanation } = upgradeOutcomeOf(evidence);
      const { lowest } = evidence;
      const majority = lowest > 0 && lowest < majorityOf(replicas ?? 0)
        ? ", which is no majority if it is a quorum"
        : "";
      return {
        blamed: budget,
        severity,
        explanation: `${explanation} Its ${limitText(budget)} allows that${majority}.`,
        remedy: allowOneEviction(budget),
      };
    },
  },
};
