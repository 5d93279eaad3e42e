import type { Service } from "../../../api/gen/types.ts";
import { podEditsOf } from "../../engine/input/pod_edits.ts";
import { type Named, selectorOfService } from "../application.ts";
import { advice } from "../remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause } from "../weakness.ts";

export const labelNotInTemplate: Cause = {
  name: "label not in template",
  meaning: "A Service or a budget selects pods by a label that their replacements may not get.",
  checks: {},
  explains: {
    "deselected"({ by, workload }, scene) {
      // A drain that such a budget blocks is an error of its own. The cast follows a check of the kind.
      const isCertain = by.object.kind === "Service" && needsLabelFromKubectl(by as Named<Service>, scene);
      return {
        blamed: by,
        severity: isCertain ? "error" : "warning",
        explanation:
          `It selects the pods of ${workload.name} by a label that their template lacks, so it misses their ` +
          `replacements${isCertain ? "" : " unless a webhook or a program labels those too"}.`,
        remedy: advice(`Put that label into the template${isCertain ? "" : ", if it was set by hand"}.`),
      };
    },
  },
};

function needsLabelFromKubectl({ namespace, object }: Named<Service>, { podsAndTemplates }: Scene): boolean {
  return podsAndTemplates.select(namespace, selectorOfService(object))
    .some((pod) => podEditsOf(pod).labels.some((key) => object.spec?.selector?.[key] !== undefined));
}
