/** Keeps one fact of a claim's managed fields and last applied manifest, both of which the reader removes. */
import { getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";

const annotation = "sauropod.dev/class-origin";

/** Returns whether a claim's manifest named its class or the cluster gave it one, if the dump shows that. */
export function classOriginOf({ metadata }: KubeObject): "manifest" | "default" | undefined {
  const origin = metadata?.annotations?.[annotation];
  return origin === "manifest" || origin === "default" ? origin : undefined;
}

/** Annotates a cluster's claim for {@linkcode classOriginOf}, in place. */
export function markClassOrigin({ metadata = {} }: KubeObject): void {
  const applied = metadata.annotations?.["kubectl.kubernetes.io/last-applied-configuration"];
  // Every manifest of a claim has access modes, whereas a controller that assigns a class later does not own them.
  const manifests = items(metadata.managedFields).map((each) => getPath(each, "fieldsV1", "f:spec"))
    .filter((spec) => getPath(spec, "f:accessModes") !== undefined);
  if (typeof applied !== "string" && manifests.length === 0) return;
  const isStated = typeof applied === "string"
    ? /"storageClassName":\s*"/.test(applied)
    : manifests.some((spec) => getPath(spec, "f:storageClassName") !== undefined);
  metadata.annotations = { ...metadata.annotations, [annotation]: isStated ? "manifest" : "default" };
}
