import { keptBy } from "../input/workloads.ts";
import { spread } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { leftText } from "./_placement.ts";

export const belowBudget: Cause = {
  name: "below budget",
  meaning: "One loss leaves fewer ready pods than the budget's minAvailable.",
  checks: { node: "workload" },
  explains: {
    "too few"({ workload, evidence, budget, needs }, scene) {
      if (budget === undefined || evidence.preemptedBy !== undefined && evidence.spared >= needs) return undefined;
      return {
        severity: "error",
        explanation: `${leftText(evidence)}, whereas ${budget.name} asks for ${
          keptBy(budget, workload.replicas ?? 0)
        }.`,
        remedy: spread(workload, scene),
      };
    },
  },
};
