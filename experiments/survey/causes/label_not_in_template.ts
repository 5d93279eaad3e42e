import { advice } from "../remedies.ts";
import type { Cause } from "../weakness.ts";

export const labelNotInTemplate: Cause = {
  name: "label not in template",
  meaning: "A Service or a budget selects pods by a label that their replacements may not get.",
  checks: {},
  explains: {
    "deselected": ({ by, workload }) => ({
      blamed: by,
      // A dump does not show whether a person, a webhook or the application has set the label.
      severity: "warning",
      explanation: `It selects the pods of ${workload.name} by a label that their template lacks, so it misses their ` +
        "replacements unless a webhook or a program labels those too.",
      remedy: advice("Put that label into the template, if it was set by hand."),
    }),
  },
};
