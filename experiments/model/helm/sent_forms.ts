/** Gives objects what Helm adds when it creates them, which the cluster's policies may read. */
import type { KubeObject } from "../../../api/meta.ts";
import { isBuiltIn, nameOf } from "../../objects/objects.ts";
import { isHook } from "./hooks.ts";
import type { Release } from "./releases.ts";

/**
 * Returns a function that leaves all objects as they are except the release's. Helm's output may go to kubectl, so only
 * those of its objects are marked that `manifest_refusals.ts` can also send without the marks.
 * @see helm pkg/action/validate.go
 */
export function sentFormsOf(release: Release): (object: KubeObject) => KubeObject {
  const { name = "release", namespace, isRendered } = release;
  const marked = release.objects.difference(release.skippedIfPresent).values()
    .filter((each) => !isHook(each) && (isRendered || isBuiltIn(each) && each.kind !== "Pod"));
  const names = new Set(marked.map(nameOf));
  return (object) => {
    if (!names.has(nameOf(object))) return object;
    const labels = { ...object.metadata?.labels, "app.kubernetes.io/managed-by": "Helm" };
    const owner = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
    const annotations = { ...object.metadata?.annotations, ...owner };
    return { ...object, metadata: { ...object.metadata, labels, annotations } };
  };
}
