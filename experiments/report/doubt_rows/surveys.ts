/** The doubts about a survey, beside those about its input. */
import type { DoubtRows } from "./row.ts";

export const ofSurveys = {
  "workload-not-judged": { meaning: "A selected workload or custom resource was not judged, or only in part." },
  "update-uncertain": { meaning: "The manifests may not apply as given, or the update may lose data." },
  "budgets-unknown": { meaning: "Nodes were drained, and the dump may have left out the PodDisruptionBudgets." },
  "admission-unchecked": { meaning: "An admission policy or an injecting webhook may refuse or change a new pod." },
} as const satisfies DoubtRows;
