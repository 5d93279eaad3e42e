import type { Service } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { revisionOf } from "../../../controllers/core/stateful_pods.ts";
import { podEditsOf } from "../../input/pod_edits.ts";
import { type Named, selectorOfService, type Workload } from "../input/application.ts";
import { advice } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause } from "../weakness.ts";

export const labelNotInTemplate: Cause = {
  name: "label not in template",
  meaning: "A Service or a budget selects pods by a label that their replacements may not get.",
  checks: {},
  explains: {
    "deselected"({ by, workload }, scene) {
      // A drain that such a budget blocks is an error of its own. The cast follows a check of the kind.
      const service = by.object.kind === "Service" ? by as Named<Service> : undefined;
      const isCertain = service !== undefined &&
        (needsLabelFromKubectl(service, scene) || selectsOldRevision(service, workload, scene));
      return {
        blamed: by,
        severity: isCertain ? "error" : "warning",
        explanation: `It selects pods of ${workload.name} by a label that their template lacks, so it misses their ` +
          `replacements${isCertain ? "" : " unless a webhook or a program labels those too"}.`,
        remedy: advice(`Put that label into the template${isCertain ? "" : ", if it was set by hand"}.`),
      };
    },
  },
};

/** Whether a Service selects only pods that come from an earlier template of their StatefulSet. */
function selectsOldRevision({ namespace, object }: Named<Service>, workload: Workload, scene: Scene): boolean {
  const revision = getPath(workload.object, "status", "updateRevision");
  return revision !== undefined &&
    scene.podsAndTemplates.select(namespace, selectorOfService(object)).every((pod) => revisionOf(pod) !== revision);
}

/** Whether a Service selects its pods by a label that somebody has set by hand, and that no new pod gets. */
function needsLabelFromKubectl({ namespace, object }: Named<Service>, { podsAndTemplates }: Scene): boolean {
  return podsAndTemplates.select(namespace, selectorOfService(object))
    .some((pod) => podEditsOf(pod).labels.some((key) => object.spec?.selector?.[key] !== undefined));
}
