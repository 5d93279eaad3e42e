/** Without values of its own, `helm upgrade` reuses those of the release, which no dump has. */
import { equalJson, getPath } from "../../../api/json_value.ts";
import { type Remark, remarkAbout } from "../remark.ts";
import { placementOf } from "../same_place.ts";
import type { ObjectUpdate } from "../writes/updated_objects.ts";
import type { Release } from "./releases.ts";

/** The answer for the chart's defaults stands only if they give the workloads the size and placement that they have. */
export function reusedValuesRemarks(release: Release, updates: readonly ObjectUpdate[]): Remark[] {
  const differs = ({ object, before }: ObjectUpdate) =>
    !equalJson(placementOf(before), placementOf(object)) ||
    ["replicas", "minReplicas"].some((field) =>
      ![undefined, getPath(before, "spec", field)].includes(getPath(object, "spec", field))
    );
  const facts = { release: release.name, namespace: release.namespace };
  const isAlike = release.deleted.size === 0 && !updates.some(differs);
  return isAlike ? [] : [{ ...remarkAbout("values-reused", [], facts), doubtsRefusal: true }];
}
