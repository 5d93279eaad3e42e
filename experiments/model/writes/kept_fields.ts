/** Finds the fields that a manifest leaves out, although the cluster's object has them. */
import { difference, type FieldSet, formatPaths, intersection } from "../../../api/apply/field_set.ts";
import type { HorizontalPodAutoscaler, PersistentVolumeClaim, Service } from "../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import type { ApiRules } from "../../input/api_rules.ts";
import { classOriginOf, editsOf } from "../../input/field_origins.ts";
import type { ValueHashes } from "../../input/types.ts";
import { isBuiltIn, nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import type { Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { changedValueOf } from "./template_changes.ts";

/** These fields of a workload change neither its rollout nor where its pods fit, or have a remark of their own. */
const harmlessPaths =
  /^\.spec\.(replicas|suspend|minReadySeconds|progressDeadlineSeconds|revisionHistoryLimit)$|\.spec\.imagePullSecrets\b|\.(initC|c)ontainers\[[^\]]*\]\.(env|envFrom|command|args|image|imagePullPolicy|lifecycle|\w+Probe)\b/;

export interface ObjectUpdate {
  readonly object: KubeObject;
  readonly before: KubeObject;
  /** The hashes of the values that the reader has removed from `before`. */
  readonly hashes?: ValueHashes | undefined;
}

/** An update clears a field if the earlier manifest set it, and few dumps show whether that or admission did. */
export function droppedFieldRemarks(updates: readonly ObjectUpdate[]): Remark[] {
  const dropped = updates.flatMap((update) => droppedFieldsOf(update).map((field) => ({ field, ...update })));
  const hasClassOfUnknownOrigin = dropped.some(({ field, before }) =>
    field === "storageClassName" && classOriginOf(before) === undefined
  );
  // An update of Helm 3 that states the present class changes nothing, and so leaves no trace in the managed fields.
  const defaulted = updates.filter(({ object, before }) =>
    classOriginOf(before) === "default" && getPath(object, "spec", "storageClassName") === undefined
  );
  return [
    ...remarkOn(
      "unknown",
      "immutable-field-omitted",
      dropped.map(({ field, object }) => ({ object: nameOf(object), item: `spec.${field}` })),
      { hasClassOfUnknownOrigin },
    ),
    ...remarkOn(
      "fits",
      "default-class-kept",
      defaulted.map(({ object }) => nameOf(object)),
    ),
  ];
}

/**
 * A workload without `replicas` is taken to keep its number, but falls to one if the earlier manifest stated any.
 * That does not matter under an autoscaler of the cluster, which would return to the number that it has chosen.
 */
export function keptReplicasRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const replicas = new Map(cluster.map((each) => [nameOf(each), getPath(each, "spec", "replicas")]));
  const autoscaled = minimumsIn(cluster);
  const minimums = minimumsIn(given);
  const names = given.filter((each) => isBuiltIn(each) && getPath(each, "spec", "replicas") === undefined).map(nameOf);

  const larger = names.filter((name) =>
    Number(replicas.get(name)) > (minimums.get(name) ?? 1) && !autoscaled.has(name)
  );
  return [
    ...remarkOn("unknown", "replicas-kept", names.filter((name) => replicas.get(name) === 0)),
    ...remarkOn("fits", "replicas-kept", larger).map((each) => ({ ...each, mayShrink: new Set(larger) })),
  ];
}

/** Helm 4 refuses to overwrite what another has set, and no tool removes a field that its manifests never had. */
export function editedFieldRemarks(updates: readonly ObjectUpdate[], rules: ApiRules, { objects }: Release): Remark[] {
  const conflicts: Mention[] = [];
  const kept: Mention[] = [];
  for (const { object, before, hashes } of updates) {
    // A pause comes from `kubectl rollout pause` rather than a manifest, so it counts without managed fields too.
    if (getPath(before, "spec", "paused") && !getPath(object, "spec", "paused")) {
      kept.push({ object: nameOf(object), item: "spec.paused" });
    }
    const mentionOf = (path: string) => ({ object: nameOf(object), item: path.slice(1) });
    kept.push(...defaultedStrategyOf({ object, before }, rules).slice(0, 1).map(mentionOf));
    const edits = editsOf(before);
    if (edits === null) continue;
    const { modified, removed } = rules.compare(before, object);
    const editedOf = (set: FieldSet) => formatPaths(intersection(edits.fields, set));
    // A placeholder differs from every value.
    const keepsValues = hashes !== undefined && changedValueOf(object, before, hashes) === undefined;
    const changed = editedOf(modified).filter((path) => !keepsValues || !/\.(value|command|args)$/.test(path));
    if (edits.isApplied && objects.has(object)) conflicts.push(...changed.map(mentionOf));
    // A client's merge keeps the keys that others have added to this map, although a manager owns it as a whole.
    else kept.push(...changed.filter((path) => path.endsWith(".nodeSelector")).map(mentionOf));
    if (podPartOf(object) === undefined) continue;
    kept.push(...editedOf(removed).filter((path) => !harmlessPaths.test(path)).slice(0, 1).map(mentionOf));
  }
  return [
    ...remarkOn(
      "unknown",
      "fields-changed-by-others",
      conflicts,
    ),
    ...remarkOn(
      "unknown",
      "fields-added-by-others",
      kept,
    ),
  ];
}

/** Returns where the cluster's strategy differs from a default in the manifest, which may not state that field. */
function defaultedStrategyOf({ object, before }: ObjectUpdate, rules: ApiRules): string[] {
  const { strategy, updateStrategy, ...spec } = asRecord(getPath(object, "spec"));
  if (!isBuiltIn(object) || (strategy ?? updateStrategy) === undefined) return [];
  const withoutStrategy = { ...object, spec };
  const defaults = rules.decode(withoutStrategy).object;
  const stated = rules.compare(defaults, object).modified;
  const { modified, removed } = rules.compare(before, object);
  // A StatefulSet that states its type gets no default parameters, and another type removes the present ones.
  const isRolling = getPath(strategy ?? updateStrategy, "type") === "RollingUpdate";
  const omitted = isRolling ? formatPaths(intersection(removed, rules.compare(defaults, before).modified)) : [];
  return [...formatPaths(difference(modified, stated)), ...omitted]
    .filter((path) => /^\.spec\.(strategy|updateStrategy)\./.test(path));
}

/** Returns the minimum of each autoscaler, by the name of its workload. */
function minimumsIn(objects: readonly KubeObject[]): Map<string, number> {
  return new Map(
    ofKind<HorizontalPodAutoscaler>(objects, "HorizontalPodAutoscaler").map(({ metadata, spec }) => {
      const { kind = "", name = "" } = spec?.scaleTargetRef ?? {};
      return [nameOf({ kind, metadata: { ...metadata, name } }), spec?.minReplicas ?? 1];
    }),
  );
}

/** The casts follow a check of the kind. */
function droppedFieldsOf({ object, before }: ObjectUpdate): string[] {
  if (object.kind === "Service") {
    const { spec } = object as Service;
    const isDropped = spec?.type === "LoadBalancer" && spec.loadBalancerClass === undefined;
    return isDropped && (before as Service).spec?.loadBalancerClass !== undefined ? ["loadBalancerClass"] : [];
  }
  if (object.kind !== "PersistentVolumeClaim") return [];
  const { spec = {} } = object as PersistentVolumeClaim;
  const { spec: present = {} } = before as PersistentVolumeClaim;
  const fields = (["storageClassName", "selector"] as const)
    .filter((field) => spec[field] === undefined && present[field] !== undefined)
    .filter((field) => field !== "storageClassName" || classOriginOf(before) !== "default");
  // The API copies either form of the source into the other.
  const losesSource = (spec.dataSource ?? spec.dataSourceRef) === undefined &&
    (present.dataSource ?? present.dataSourceRef) !== undefined;
  // The volume controller marks a claim whose volume it has chosen itself.
  const marks = before.metadata?.annotations ?? {};
  const losesVolume = !spec.volumeName && bindingAnnotations.completed in marks &&
    !(bindingAnnotations.byController in marks);
  return [...fields, ...losesSource ? ["dataSource"] : [], ...losesVolume ? ["volumeName"] : []];
}
