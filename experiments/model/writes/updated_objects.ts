/** Gives a manifest the fields that others have added to the cluster's object, since an update keeps those. */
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
import { nameOf } from "../../objects/objects.ts";

export interface UpdatedObject {
  readonly object: KubeObject;
  /** The paths of the fields that it has got from the cluster's object. */
  readonly kept: readonly string[];
  /** The paths that others have set, and for which a defaulted manifest does not show whether it overwrites them. */
  readonly unsure: readonly string[];
}

/** @param written the manifest without the API's defaults, if that is known */
export function updatedObjectOf(manifest: KubeObject, before: KubeObject, written?: KubeObject): UpdatedObject {
  const fields = editedFieldsOf(before);
  if (fields === undefined) return { object: manifest, kept: [], unsure: [] };
  const rules = defaultRules();
  const type = rules.applyTypeOf(manifest);
  const object = clone(manifest);
  copyMissing(before, object, fields, type, editsOf(before)?.isApplied ?? false);
  if (written !== undefined) {
    const differing = intersection(fields, rules.compare(before, object).modified);
    overwrite(before, object, difference(differing, fieldSetOf(written, type)), type);
  }
  // The API refuses these parameters with any other strategy, and kubectl clears them.
  for (const name of ["strategy", "updateStrategy"]) {
    const strategy = asRecord(getPath(object, "spec", name));
    if (strategy["type"] !== "RollingUpdate") delete strategy["rollingUpdate"];
  }
  const { modified, removed } = rules.compare(before, object);
  const overwritten = intersection(fields, modified);
  const stated = rules.compare(object, rules.decode(asRecord(removePaths(object, overwritten, type))).object);
  const defaulted = difference(overwritten, union(stated.modified, stated.removed));
  const changes = compareKeys(manifest, object);
  const orphaned = intersection(fields, removed);
  return {
    object,
    kept: outermostPathsOf(union(changes.added, changes.modified)),
    unsure: outermostPathsOf(written === undefined ? union(defaulted, orphaned) : orphaned),
  };
}

/** Returns the manifests as the cluster would store them, and lists each field that an update keeps or loses. */
export function withKeptFields(input: Input, cluster: readonly KubeObject[]): Input {
  const present = new Map(cluster.filter(followsManifest).map((each) => [nameOf(each), each]));
  const assumptions: Assumption[] = [...input.assumptions];
  const objects = input.objects.map((each: SourceObject) => {
    const before = present.get(nameOf(each.object));
    if (before === undefined || !followsManifest(each.object)) return each;
    const { object, kept } = updatedObjectOf(each.object, before, each.written);
    const lost = outermostPathsOf(compareKeys(before, object).removed)
      .filter((path) => /^spec\.(?!replicas|ipFamil)/.test(path));
    assumptions.push(
      ...kept.map((path) => assumption(object, path, "The update keeps it, because no manifest has set it.")),
      ...lost.map((path) => assumption(object, path, "The update removes it, as if the earlier manifest had set it.")),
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

/** A field whose parent the manifest removes is not copied, because only server-side apply would keep it. */
function copyMissing(from: unknown, to: unknown, fields: FieldSet, type: ApplyType, isApplied: boolean): void {
  if (type.kind === "map" && type.atomic && !isApplied) return copyMissingKeys(from, to, fields);
  if (isLeaf(type, from) || isLeaf(type, to)) return;
  if (type.kind === "list") {
    const present = itemsByKey(type, to);
    for (const [key, item] of itemsByKey(type, from)) {
      const inner = fields.children.get(key);
      if (inner !== undefined && present.has(key)) copyMissing(item, present.get(key), inner, type.of, isApplied);
      else if (inner?.member && Array.isArray(to)) to.push(clone(item));
    }
    return;
  }
  for (const [name, value] of Object.entries(asRecord(from))) {
    const inner = fields.children.get(`f:${name}`);
    const innerType = childType(type, name);
    if (inner === undefined || innerType === undefined) continue;
    if (getPath(to, name) !== undefined) copyMissing(value, getPath(to, name), inner, innerType, isApplied);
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

function outermostPathsOf(set: FieldSet): string[] {
  const pruned = ({ member, children }: FieldSet): FieldSet => ({
    member,
    children: new Map(member ? [] : [...children].map(([key, child]) => [key, pruned(child)])),
  });
  return formatPaths(pruned(set)).map((path) => path.slice(1));
}
