import type { Budget } from "../input/application.ts";
import { advice, patchOf } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Suspicion } from "../weakness.ts";
import { mayGetPods, meantBy } from "./_selectors.ts";

export const budgetSelectsNothing: Cause = {
  name: "budget selects nothing",
  meaning: "A PodDisruptionBudget selects no pod.",
  checks: { installation: "budget" },
  doubts: (scene) =>
    scene.subject.application.budgets
      .filter(({ namespace, object }) => scene.podsAndTemplates.select(namespace, object.spec?.selector).length === 0)
      .map((budget) => doubtAbout(budget, scene)),
};

function doubtAbout(budget: Budget, scene: Scene): Suspicion {
  const { application, isRunning } = scene.subject;
  const { matchLabels = {} } = budget.object.spec?.selector ?? {};
  const uncovered = isRunning
    ? []
    : application.index.select(budget.namespace, {}).filter(({ budgets, replicas }) =>
      budgets.length === 0 && replicas
    );
  const closest = meantBy(budget, matchLabels, uncovered);
  const meant = closest && !mayGetPods(budget, matchLabels, uncovered, scene) ? closest : undefined;
  return {
    blamed: budget,
    workload: meant,
    // The mistake is certain only if a workload lacks this budget, and no operator may create the selected pods.
    severity: meant === undefined ? "warning" : "error",
    explanation: `No pod matches its selector${meant ? `, and ${meant.name} has no budget` : ""}.`,
    remedy: meant === undefined ? advice("Correct its selector, or delete it.") : {
      advice: `Select the pods of ${meant.name}.`,
      patches: [patchOf(budget, { spec: { selector: meant.object.spec?.selector } })],
    },
  };
}
