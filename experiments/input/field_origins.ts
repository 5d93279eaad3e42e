/** Keeps some facts of an object's managed fields and last applied manifest, both of which the reader removes. */
import {
  difference,
  type FieldSet,
  type FieldsV1,
  fromFieldsV1,
  intersection,
  toFieldsV1,
  union,
} from "../../api/apply/field_set.ts";
import { fieldSetOf } from "../../api/apply/mod.ts";
import { asRecord, getPath, items } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { tryParseJson } from "../../base/json.ts";
import { ValueError } from "../../base/values/mod.ts";
import { isBuiltIn } from "../objects/objects.ts";
import { defaultRules } from "./api_rules.ts";
import { compareKeys, withEnclosingMaps } from "./atomic_maps.ts";
import { markPodEdits } from "./pod_edits.ts";

const classAnnotation = "sauropod.dev/class-origin";
const replicasAnnotation = "sauropod.dev/replicas-origin";
const pinAnnotation = "sauropod.dev/pinned-by-creator";
const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";
export const editsAnnotation = "sauropod.dev/edited-fields";
/** The API assigns these fields or `kubectl rollout restart` sets them, so they are no sign of an edit. */
const unstatedFields: ReadonlySet<string> = new Set([
  "annotations",
  "clusterIP",
  "clusterIPs",
  "healthCheckNodePort",
  "ipFamilies",
  "ipFamilyPolicy",
  "nodePort",
]);

/** Returns whether a claim's manifest named its class or the cluster gave it one, if the dump shows that. */
export function classOriginOf({ metadata }: KubeObject): "manifest" | "default" | undefined {
  const origin = metadata?.annotations?.[classAnnotation];
  return origin === "manifest" || origin === "default" ? origin : undefined;
}

/** Returns whether the dump shows that the last manifest of a workload with several replicas stated their number. */
export function hasStatedReplicas({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.[replicasAnnotation] === "manifest";
}

/** Returns the fields that others than the manager of its manifest have set, and whether that uses server-side apply. */
export function editsOf({ metadata }: KubeObject): { readonly fields: FieldSet; readonly isApplied: boolean } | null {
  const edits = tryParseJson(metadata?.annotations?.[editsAnnotation] ?? "");
  const fields = items(getPath(edits, "fields")).flatMap((each) => fromFieldsV1(each) ?? []);
  return fields.length === 0 ? null : { fields: fields.reduce(union), isApplied: getPath(edits, "isApplied") === true };
}

/** Returns whether the dump shows that a pod's creator has set its `nodeName`, which no binding records as a field. */
export function isPinnedByCreator({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.[pinAnnotation] === "true";
}

/** Annotates an object of a cluster for the functions above, in place. */
export function markFieldOrigins(object: KubeObject): void {
  if (object.kind === "PersistentVolumeClaim") markClassOrigin(object);
  if (object.kind === "Deployment" || object.kind === "StatefulSet") markReplicasOrigin(object);
  if (object.kind === "Pod") markPodEdits(object);
  const { metadata = {} } = object;
  const setsNode = (entry: unknown) =>
    !getPath(entry, "subresource") && getPath(entry, "fieldsV1", "f:spec", "f:nodeName") !== undefined;
  if (
    object.kind === "Pod" &&
    (items(metadata.managedFields).some(setsNode) || getPath(lastAppliedSpecOf(object), "nodeName") !== undefined)
  ) {
    metadata.annotations = { ...metadata.annotations, [pinAnnotation]: "true" };
  }
  markEdits(object);
}

/** Whether an update loses the fields that it leaves out. Other kinds keep theirs, as a claim must keep its volume. */
export function followsManifest(object: KubeObject): boolean {
  return /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|Service|PodDisruptionBudget|ResourceQuota)$/.test(
    object.kind ?? "",
  ) && isBuiltIn(object);
}

/** Whether only manifests, edits and defaults make the spec, whereas controllers fill in that of a claim or a Job. */
export function hasSpecOfManifest(object: KubeObject): boolean {
  return followsManifest(object) ||
    /^(CronJob|HorizontalPodAutoscaler|Ingress|LimitRange|NetworkPolicy|ReplicationController)$/.test(
        object.kind ?? "",
      ) &&
      isBuiltIn(object);
}

function markEdits(object: KubeObject): void {
  const { metadata = {} } = object;
  const managers = items(metadata.managedFields);
  const helm = managers.filter((each) => getPath(each, "manager") === "helm");
  if (helm.length === 0 && !hasSpecOfManifest(object)) return;
  const isApply = (entry: unknown) => getPath(entry, "operation") === "Apply";
  // A manifest has one of these required fields, whereas a controller applies single fields.
  const isWhole = (entry: unknown) =>
    ["f:selector", "f:hard", "f:jobTemplate", "f:scaleTargetRef"].some((name) =>
      getPath(entry, "fieldsV1", "f:spec", name)
    );
  const own = helm.length > 0 ? helm : managers.filter((each) => isApply(each) && isWhole(each));
  const sets = own.length > 0
    ? managers.filter((each) => !own.includes(each)).map((each) => getPath(each, "fieldsV1"))
    : [editsSinceLastApply(object)];
  const fields = sets.flatMap((each) => {
    const { "f:metadata": _metadata, "f:status": _status, ...contents } = asRecord(each);
    return Object.keys(contents).length === 0 ? [] : contents;
  });
  if (fields.length === 0) return;
  const isApplied = own.some(isApply);
  metadata.annotations = { ...metadata.annotations, [editsAnnotation]: publishableText({ isApplied, fields }) };
}

/** A published dump must not show the names of the annotations that it leaves out. */
function publishableText(fields: object): string {
  return JSON.stringify(fields, (key, value) => key === "f:annotations" ? undefined : value);
}

function lastAppliedSpecOf({ metadata }: KubeObject): unknown {
  const text = metadata?.annotations?.[lastAppliedAnnotation];
  return typeof text === "string" ? getPath(tryParseJson(text), "spec") : undefined;
}

/** Returns the fields that come neither from the manifest of the last `kubectl apply` nor from the API. */
function editsSinceLastApply(object: KubeObject): FieldsV1 | undefined {
  const spec = lastAppliedSpecOf(object);
  if (spec === undefined) return undefined;
  const rules = defaultRules();
  const comparable = (given: unknown) => {
    const plain = JSON.stringify(
      { apiVersion: object.apiVersion, kind: object.kind, spec: given },
      (key, value) => unstatedFields.has(key) || typeof value === "bigint" ? undefined : value,
    );
    return rules.decode(JSON.parse(plain)).object;
  };
  try {
    const applied = comparable(spec);
    const live = comparable(getPath(object, "spec"));
    const { modified } = rules.compare(applied, live);
    const stated = fieldSetOf({ spec }, rules.applyTypeOf(object));
    const { added } = compareKeys(applied, live);
    // Decoding drops an empty value, but kubectl still removes that field when a later manifest leaves it out.
    const unstated = difference(added, intersection(leavesOf(added), stated));
    return toFieldsV1(union(withEnclosingMaps(unstated, modified), difference(modified, stated)));
  } catch (error) {
    if (error instanceof ValueError) return undefined;
    throw error;
  }
}

function leavesOf({ member, children }: FieldSet): FieldSet {
  return {
    member: member && children.size === 0,
    children: new Map([...children].map(([key, child]) => [key, leavesOf(child)])),
  };
}

function markClassOrigin({ metadata = {} }: KubeObject): void {
  const applied = metadata.annotations?.[lastAppliedAnnotation];
  // Every manifest of a claim has access modes, whereas a controller that assigns a class later does not own them.
  const manifests = items(metadata.managedFields).map((each) => getPath(each, "fieldsV1", "f:spec"))
    .filter((spec) => getPath(spec, "f:accessModes") !== undefined);
  if (typeof applied !== "string" && manifests.length === 0) return;
  const isStated = typeof applied === "string"
    ? /"storageClassName":\s*"/.test(applied)
    : manifests.some((spec) => getPath(spec, "f:storageClassName") !== undefined);
  metadata.annotations = { ...metadata.annotations, [classAnnotation]: isStated ? "manifest" : "default" };
}

function markReplicasOrigin(workload: KubeObject): void {
  if (!(Number(getPath(workload, "spec", "replicas")) > 1)) return;
  const { metadata = {} } = workload;
  // Every manifest of a workload has a selector, whereas a manager that has only scaled it does not own that.
  const ownsBoth = (entry: unknown) =>
    ["f:selector", "f:replicas"].every((name) => getPath(entry, "fieldsV1", "f:spec", name) !== undefined);
  if (items(metadata.managedFields).some(ownsBoth) || getPath(lastAppliedSpecOf(workload), "replicas") !== undefined) {
    metadata.annotations = { ...metadata.annotations, [replicasAnnotation]: "manifest" };
  }
}
