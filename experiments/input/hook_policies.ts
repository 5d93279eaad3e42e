/** Reads when Helm deletes a hook. @see helm pkg/action/hooks.go, and manifest_sorter.go for the spelling */
import { getPath, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

/** Helm ignores the annotation on an object that is no hook. */
export function deletePoliciesOf(object: KubeObject): string[] {
  const annotation = (key: string) => text(getPath(object, "metadata", "annotations", key));
  if (annotation("helm.sh/hook").trim() === "") return [];
  return annotation("helm.sh/hook-delete-policy").toLowerCase().split(",").flatMap((each) => each.trim() || []);
}

/** Helm deletes such a hook when all hooks of its phase have succeeded. It never deletes a CRD. */
export function isDeletedOnSuccess(object: KubeObject): boolean {
  return object.kind !== "CustomResourceDefinition" && deletePoliciesOf(object).includes("hook-succeeded");
}
