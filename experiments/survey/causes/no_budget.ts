import { addBudget, advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { upgradeOutcomeOf } from "./_sentences.ts";

export const noBudget: Cause = {
  name: "no budget",
  meaning: "No PodDisruptionBudget keeps an upgrade from evicting several replicas at once.",
  checks: { upgrade: "workload" },
  explains: {
    "several evicted"({ workload, evidence }, scene) {
      if (workload.budgets.length > 0) return undefined;
      const outcome = upgradeOutcomeOf(evidence);
      return scene.subject.knowsBudgets ? { ...outcome, remedy: addBudget(workload, scene) } : {
        severity: "warning",
        explanation: `${outcome.explanation} The input has no budgets at all, so it may have left out this one.`,
        remedy: advice("Include the budgets in the input."),
      };
    },
  },
};
