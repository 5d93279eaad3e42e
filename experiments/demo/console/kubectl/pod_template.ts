import type { PodTemplateSpec } from "../../../../api/gen/types.ts";
import { getPath } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";

/** The places of the template in a pod, a workload and a CronJob. */
const paths = [[], ["spec", "template"], ["spec", "jobTemplate", "spec", "template"]];

/** Returns a pod itself, or a workload's template. The server must have validated the object. */
export function podTemplateOf(object: KubeObject): PodTemplateSpec | undefined {
  if (!["v1", "apps/v1", "batch/v1"].includes(object.apiVersion ?? "")) return undefined;
  return paths.map((path) => getPath(object, ...path)).find((each): each is PodTemplateSpec =>
    Array.isArray(getPath(each, "spec", "containers"))
  );
}
