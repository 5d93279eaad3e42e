/** Keeps some facts of an object's managed fields and last applied manifest, both of which the reader removes. */
import { type FieldSet, fromFieldsV1, union } from "../../../api/apply/field_set.ts";
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { tryParseJson } from "../../../base/json.ts";

const classAnnotation = "sauropod.dev/class-origin";
const pinAnnotation = "sauropod.dev/pinned-by-creator";
const restartAnnotation = "sauropod.dev/restart-in-manifest";
export const editsAnnotation = "sauropod.dev/edited-fields";

/** Returns whether a claim's manifest named its class or the cluster gave it one, if the dump shows that. */
export function classOriginOf({ metadata }: KubeObject): "manifest" | "default" | undefined {
  const origin = metadata?.annotations?.[classAnnotation];
  return origin === "manifest" || origin === "default" ? origin : undefined;
}

/** Returns the fields that others have set in an object of Helm's, and whether Helm uses server-side apply. */
export function editsOf({ metadata }: KubeObject): { readonly fields: FieldSet; readonly isApplied: boolean } | null {
  const edits = tryParseJson(metadata?.annotations?.[editsAnnotation] ?? "");
  const fields = items(getPath(edits, "fields")).flatMap((each) => fromFieldsV1(each) ?? []);
  return fields.length === 0 ? null : { fields: fields.reduce(union), isApplied: getPath(edits, "isApplied") === true };
}

/** Returns whether the dump shows that a pod's creator has set its `nodeName`, which no binding records as a field. */
export function isPinnedByCreator({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.[pinAnnotation] === "true";
}

/** Returns whether a workload's last manifest stated its `restartedAt`, which otherwise comes from `kubectl rollout`. */
export function statedRestart({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.[restartAnnotation] === "true";
}

/** Annotates an object of a cluster for the functions above, in place. */
export function markFieldOrigins(object: KubeObject): void {
  if (object.kind === "PersistentVolumeClaim") markClassOrigin(object);
  markRestartOrigin(object);
  const { metadata = {} } = object;
  const setsNode = (entry: unknown) =>
    !getPath(entry, "subresource") && getPath(entry, "fieldsV1", "f:spec", "f:nodeName") !== undefined;
  if (object.kind === "Pod" && metadata.ownerReferences?.length && items(metadata.managedFields).some(setsNode)) {
    metadata.annotations = { ...metadata.annotations, [pinAnnotation]: "true" };
  }
  const { helm, others = [] } = Object.groupBy(
    items(metadata.managedFields),
    (each) => getPath(each, "manager") === "helm" ? "helm" : "others",
  );
  if (helm === undefined) return;
  const fields = others.flatMap((each) => {
    const { "f:metadata": _metadata, "f:status": _status, ...contents } = asRecord(getPath(each, "fieldsV1"));
    return Object.keys(contents).length === 0 ? [] : contents;
  });
  if (fields.length === 0) return;
  const isApplied = helm.some((each) => getPath(each, "operation") === "Apply");
  // A published dump must not show the names of the annotations that it leaves out.
  const text = JSON.stringify({ isApplied, fields }, (key, value) => key === "f:annotations" ? undefined : value);
  metadata.annotations = { ...metadata.annotations, [editsAnnotation]: text };
}

function markClassOrigin({ metadata = {} }: KubeObject): void {
  const applied = metadata.annotations?.["kubectl.kubernetes.io/last-applied-configuration"];
  // Every manifest of a claim has access modes, whereas a controller that assigns a class later does not own them.
  const manifests = items(metadata.managedFields).map((each) => getPath(each, "fieldsV1", "f:spec"))
    .filter((spec) => getPath(spec, "f:accessModes") !== undefined);
  if (typeof applied !== "string" && manifests.length === 0) return;
  const isStated = typeof applied === "string"
    ? /"storageClassName":\s*"/.test(applied)
    : manifests.some((spec) => getPath(spec, "f:storageClassName") !== undefined);
  metadata.annotations = { ...metadata.annotations, [classAnnotation]: isStated ? "manifest" : "default" };
}

function markRestartOrigin(object: KubeObject): void {
  const name = "kubectl.kubernetes.io/restartedAt";
  if (getPath(object, "spec", "template", "metadata", "annotations", name) === undefined) return;
  const { metadata = {} } = object;
  // Every manifest of a workload has a selector, whereas a restart patches only the annotation.
  const isInManifest = (spec: unknown) =>
    getPath(spec, "f:selector") !== undefined &&
    getPath(spec, "f:template", "f:metadata", "f:annotations", `f:${name}`) !== undefined;
  const isStated = metadata.annotations?.["kubectl.kubernetes.io/last-applied-configuration"]?.includes(name) ||
    items(metadata.managedFields).some((each) => isInManifest(getPath(each, "fieldsV1", "f:spec")));
  if (isStated) metadata.annotations = { ...metadata.annotations, [restartAnnotation]: "true" };
}
