import { lossTolerationOf, unreachableKey } from "../../model/placement/hung_nodes.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { shortText } from "./_sentences.ts";

export const neverReplaced: Cause = {
  name: "never replaced",
  meaning: "A lost pod gets no replacement, as when it tolerates its lost node.",
  checks: { node: "workload" },
  explains: {
    "short"(damage) {
      const { workload, obstacle, after } = damage;
      const common = { severity: "warning", explanation: shortText(damage) } as const;
      switch (obstacle?.kind) {
        case "toleration": {
          const seconds = lossTolerationOf(workload.template)?.tolerationSeconds;
          return {
            ...common,
            explanation:
              `It stays at ${after} of ${workload.replicas} ready pods, because its pods tolerate ${unreachableKey}.`,
            remedy: advice(
              seconds === undefined
                ? "Narrow that toleration, or give it tolerationSeconds."
                : `Lower its tolerationSeconds of ${seconds}.`,
            ),
          };
        }
        case "job":
          return {
            ...common,
            remedy: advice("Give it a podFailurePolicy that ignores the condition DisruptionTarget."),
          };
        case "ordinal":
          return { ...common, remedy: advice("Mend that pod, or use the podManagementPolicy Parallel.") };
        case "revision":
          return { ...common, remedy: advice("Finish its rollout first, or undo it.") };
        case "claim": {
          // A StatefulSet makes its own claims again, although without their data.
          const remedy = advice("Save the data of that claim, and create it again.");
          if (workload.object.kind !== "StatefulSet") return { ...common, severity: "error", remedy };
          const explanation =
            "A claim of one of its pods is being deleted or is gone, so its data is lost when that pod ends. " +
            "The pod returns only if the claim comes from the volumeClaimTemplates, and then with an empty one.";
          return { ...common, explanation, remedy };
        }
        case "admission":
          return {
            ...common,
            severity: "error",
            remedy: advice("Change its template, or the rule that now refuses its pods."),
          };
        default:
          return undefined;
      }
    },
  },
};
