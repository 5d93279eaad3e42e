import type { Service } from "../../../api/gen/types.ts";
import { podEditsOf } from "../../engine/input/pod_edits.ts";
import { type Named, selectorOfService } from "../application.ts";
import type { Scene } from "../scene.ts";

/** Whether a Service selects its pods by a label that somebody has set by hand, and that no new pod gets. */
export function needsLabelFromKubectl({ namespace, object }: Named<Service>, { podsAndTemplates }: Scene): boolean {
  return podsAndTemplates.select(namespace, selectorOfService(object))
    .some((pod) => podEditsOf(pod).labels.some((key) => object.spec?.selector?.[key] !== undefined));
}
