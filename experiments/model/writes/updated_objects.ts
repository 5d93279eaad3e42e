/** Says what an update does to the fields that others than the manifest's manager have set in the cluster's object. */
import { difference, type FieldSet, formatPaths, intersection, union } from "../../../api/apply/field_set.ts";
import { removePaths } from "../../../api/apply/merge.ts";
import type { ApplyType } from "../../../api/apply/mod.ts";
import { childType, fieldSetOf, isLeaf, itemsByKey } from "../../../api/apply/walk.ts";
import { asRecord, clone, getPath, setOwnProperty } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultRules } from "../../input/api_rules.ts";
import { compareKeys } from "../../input/atomic_maps.ts";
import { editsOf, followsManifest } from "../../input/field_origins.ts";
import type { Input, SourceObject } from "../../input/types.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { isBuiltIn, nameOf } from "../../objects/objects.ts";

export interface ObjectUpdate {
  readonly before: KubeObject;
  /** The manifest, with the fields of others if the update is to keep them. */
  readonly object: KubeObject;
  /** The manifest without the API's defaults, if that is known. */
  readonly written?: KubeObject | undefined;
  /** The paths of the fields that `object` has got from `before`. */
  readonly kept: readonly string[];
  /** The paths of the fields that may stay in a cluster, although `object` lacks them or has a default there. */
  readonly unsure: readonly string[];
  /** The paths of the fields that others have set, and to which `object` gives other values. */
  readonly overwritten: readonly string[];
}

export interface UpdateOptions {
  /** Whether the result has the fields that others have added. Otherwise they are only named, as `unsure`. */
  readonly keepsEdits: boolean;
  /** The manifest without the API's defaults, if that is known. */
  readonly written?: KubeObject | undefined;
}

interface MergeRules {
  /** Whether a map such as `nodeSelector` is replaced as a whole, as by server-side apply. */
  readonly replacesAtomicMaps: boolean;
}

/** These fields change neither where a pod fits, nor when it serves, nor how it is rolled out. */
const inertPaths =
  /^spec\.(progressDeadlineSeconds|revisionHistoryLimit|startingDeadlineSeconds|timeZone)$|\.imagePullSecrets\b|\]\.(env|command|args|image|imagePullPolicy|nodePort)\b/;
/** These may change when a pod serves, but not the room that it or its rollout needs. */
const servingPaths = /^spec\.(suspend|minReadySeconds)$|\]\.(envFrom|lifecycle|\w+Probe)\b/;

/** Returns the most that a field of an {@linkcode ObjectUpdate} can change. */
export function effectOf(path: string): "nothing" | "serving" | "placement" {
  return inertPaths.test(path) ? "nothing" : servingPaths.test(path) ? "serving" : "placement";
}

/** No tool removes a field that its manifests never had, so those of others outlast an update. */
export function updateOf(
  manifest: KubeObject,
  before: KubeObject,
  { keepsEdits, written }: UpdateOptions,
): ObjectUpdate {
  const fields = editedFieldsOf(before);
  if (fields === undefined) {
    return {
      before,
      object: manifest,
      written,
      kept: [],
      unsure: defaultedStrategyOf(manifest, before, written),
      overwritten: [],
    };
  }
  const isMerged = keepsEdits && followsManifest(manifest);
  const object = isMerged ? withEdits(manifest, before, fields, written) : manifest;
  const { modified, removed } = defaultRules().compare(before, object);
  const overwritten = intersection(fields, modified);
  const orphaned = intersection(fields, removed);
  const changes = compareKeys(manifest, object);
  const unsure = [
    ...getPath(before, "spec", "paused") && !getPath(object, "spec", "paused") ? ["spec.paused"] : [],
    ...defaultedStrategyOf(object, before, written),
    ...outermostPathsOf(
      isMerged && written === undefined ? union(defaultsAmong(overwritten, object), orphaned) : orphaned,
    ),
  ];
  return {
    before,
    object,
    written,
    kept: outermostPathsOf(union(changes.added, changes.modified)),
    unsure: [...new Set(unsure)],
    overwritten: pathsOf(intersection(editsOf(before)?.fields ?? fields, modified)),
  };
}

function withEdits(manifest: KubeObject, before: KubeObject, fields: FieldSet, written?: KubeObject): KubeObject {
  const rules = defaultRules();
  const type = rules.applyTypeOf(manifest);
  const object = clone(manifest);
  copyMissing(before, object, fields, type, { replacesAtomicMaps: editsOf(before)?.isApplied ?? false });
  if (written !== undefined) {
    const differing = intersection(fields, rules.compare(before, object).modified);
    overwrite(before, object, difference(differing, fieldSetOf(written, type)), type);
  }
  // The API refuses these parameters with any other strategy, and kubectl clears them.
  for (const name of ["strategy", "updateStrategy"]) {
    const strategy = asRecord(getPath(object, "spec", name));
    if (strategy["type"] !== "RollingUpdate") delete strategy["rollingUpdate"];
  }
  return object;
}

/** Returns those of the fields that have the API's default, which the manifest therefore may not state. */
function defaultsAmong(fields: FieldSet, object: KubeObject): FieldSet {
  const rules = defaultRules();
  const defaulted = rules.decode(asRecord(removePaths(object, fields, rules.applyTypeOf(object)))).object;
  const { modified, removed } = rules.compare(object, defaulted);
  return difference(fields, union(modified, removed));
}

/** Returns the first field in which the cluster's strategy differs from a default that the manifest leaves unstated. */
function defaultedStrategyOf(object: KubeObject, before: KubeObject, written: KubeObject | undefined): string[] {
  const { strategy, updateStrategy, ...spec } = asRecord(getPath(object, "spec"));
  if (!isBuiltIn(object) || (strategy ?? updateStrategy) === undefined) return [];
  const rules = defaultRules();
  const withoutStrategy = { ...object, spec };
  const defaults = rules.decode(withoutStrategy).object;
  const stated = rules.compare(defaults, object).modified;
  const { modified, removed } = rules.compare(before, object);
  // A StatefulSet that states its type gets no default parameters, and another type removes the present ones.
  const isRolling = getPath(strategy ?? updateStrategy, "type") === "RollingUpdate";
  const omitted = isRolling ? pathsOf(intersection(removed, rules.compare(defaults, before).modified)) : [];
  return [...pathsOf(difference(modified, stated)), ...omitted]
    .filter((path) => /^spec\.(strategy|updateStrategy)\./.test(path))
    .filter((path) => (getPath(written, ...path.split(".")) ?? null) === null).slice(0, 1);
}

/** Returns the manifests as the cluster would store them, and lists each field that an update keeps or loses. */
export function withKeptFields(input: Input, cluster: readonly KubeObject[]): Input {
  const present = new Map(cluster.filter(followsManifest).map((each) => [nameOf(each), each]));
  const assumptions: Assumption[] = [...input.assumptions];
  const objects = input.objects.map((each: SourceObject) => {
    const before = present.get(nameOf(each.object));
    if (before === undefined || !followsManifest(each.object)) return each;
    const { object, kept } = updateOf(each.object, before, { keepsEdits: true, written: each.written });
    const lost = outermostPathsOf(compareKeys(before, object).removed)
      .filter((path) => /^spec\.(?!replicas|ipFamil)/.test(path));
    assumptions.push(
      ...kept.map((path) =>
        assumption("dump-adapted", object, path, "The update keeps it, because no manifest has set it.")
      ),
      ...lost.map((path) =>
        assumption("dump-adapted", object, path, "The update removes it, as if the earlier manifest had set it.")
      ),
    );
    return { ...each, object };
  });
  return { objects, assumptions };
}

function editedFieldsOf(before: KubeObject): FieldSet | undefined {
  const fieldsOf = (spec: object) => fieldSetOf({ spec }, defaultRules().applyTypeOf(before));
  // A pause comes from `kubectl rollout pause` rather than a manifest, so it counts without managed fields too.
  const sets = [editsOf(before)?.fields ?? [], getPath(before, "spec", "paused") ? fieldsOf({ paused: true }) : []]
    .flat();
  // The number of replicas is kept when the manifests are completed, within the limits of an autoscaler.
  return sets.length === 0 ? undefined : difference(sets.reduce(union), fieldsOf({ replicas: 1 }));
}

/** Copies those of the fields that `to` lacks. */
function copyMissing(from: unknown, to: unknown, fields: FieldSet, type: ApplyType, rules: MergeRules): void {
  if (type.kind === "map" && type.atomic && !rules.replacesAtomicMaps) return copyMissingKeys(from, to, fields);
  if (isLeaf(type, from) || isLeaf(type, to)) return;
  if (type.kind === "list") {
    const present = itemsByKey(type, to);
    for (const [key, item] of itemsByKey(type, from)) {
      const inner = fields.children.get(key);
      if (inner !== undefined && present.has(key)) copyMissing(item, present.get(key), inner, type.of, rules);
      else if (inner?.member && Array.isArray(to)) to.push(clone(item));
    }
    return;
  }
  for (const [name, value] of Object.entries(asRecord(from))) {
    const inner = fields.children.get(`f:${name}`);
    const innerType = childType(type, name);
    if (inner === undefined || innerType === undefined) continue;
    if (getPath(to, name) !== undefined) copyMissing(value, getPath(to, name), inner, innerType, rules);
    else if (inner.member) setOwnProperty(asRecord(to), name, clone(value));
  }
}

/** Copies the values of fields that both objects have. */
function overwrite(from: unknown, to: unknown, fields: FieldSet, type: ApplyType): void {
  for (const [key, inner] of fields.children) {
    if (type.kind === "list") {
      overwrite(itemsByKey(type, from).get(key), itemsByKey(type, to).get(key), inner, type.of);
      continue;
    }
    const name = key.slice("f:".length);
    const innerType = childType(type, name);
    if (inner.member) setOwnProperty(asRecord(to), name, clone(getPath(from, name)));
    else if (innerType !== undefined) overwrite(getPath(from, name), getPath(to, name), inner, innerType);
  }
}

/** Managed fields do not show which keys of an atomic map were added, so without the last apply all are kept. */
function copyMissingKeys(from: unknown, to: unknown, { children }: FieldSet): void {
  for (const [key, value] of Object.entries(asRecord(from))) {
    const isAdded = children.size === 0 || children.has(`f:${key}`);
    if (isAdded && getPath(to, key) === undefined) setOwnProperty(asRecord(to), key, value);
  }
}

export function outermostPathsOf(set: FieldSet): string[] {
  const pruned = ({ member, children }: FieldSet): FieldSet => ({
    member,
    children: new Map(member ? [] : [...children].map(([key, child]) => [key, pruned(child)])),
  });
  return pathsOf(pruned(set));
}

function pathsOf(set: FieldSet): string[] {
  return formatPaths(set).map((path) => path.slice(1));
}
