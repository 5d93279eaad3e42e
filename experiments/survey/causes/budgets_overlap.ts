import type { Budget } from "../input/application.ts";
import { patchOf } from "../remedies/remedies.ts";
import type { Cause, Suggestion } from "../weakness.ts";

export const budgetsOverlap: Cause = {
  name: "budgets overlap",
  meaning: "A pod has several PodDisruptionBudgets, so the API refuses every eviction.",
  checks: { drain: "budget" },
  explains: {
    "not evicted"({ workload, refusal: { reason, budgets } }) {
      const names = workload.budgets.map(({ name }) => name);
      // The budget that covers the fewest other workloads can be deleted with the least loss.
      const narrowest = budgets.toSorted((a, b) =>
        b.workloads.length - a.workloads.length || names.indexOf(a.name) - names.indexOf(b.name)
      ).at(-1);
      if (reason !== "several budgets" || narrowest === undefined) return undefined;
      return {
        blamed: narrowest,
        severity: "error",
        explanation: `The pods of ${workload.name} have ${budgets.map(({ name }) => name).join(" and ")}, ` +
          "and the API refuses to evict a pod with several budgets.",
        remedy: deleteBudget(narrowest),
      };
    },
  },
};

function deleteBudget(budget: Budget): Suggestion {
  return {
    advice: "Delete it, or narrow the selectors until each pod has one budget.",
    patches: [patchOf(budget, { $patch: "delete" })],
  };
}
