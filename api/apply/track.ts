import type { ManagedFieldsEntry } from "../gen/types.ts";
import { asRecord, isRecord, type Json, setOwnProperty } from "../json_value.ts";
import { difference, emptySet, type FieldSet, insert, isEmpty, union, withParentFields } from "./field_set.ts";
import { conflictsOf, type FieldConflict, type FieldManager, isSameManager } from "./managers.ts";
import { mergeValues, removePaths } from "./merge.ts";
import type { ApplyType } from "./types.ts";
import { compareValues, type Comparison, fieldSetOf, fieldsOwnedOnCreate } from "./walk.ts";

/** Metadata fields that no manager owns, because they identify the object or are set by the server. */
const unownedFields: ReadonlySet<string> = new Set([
  "clusterName",
  "creationTimestamp",
  "generation",
  "managedFields",
  "name",
  "namespace",
  "resourceVersion",
  "selfLink",
  "uid",
]);

/** Returns a shallow copy of `object` without the fields that no manager can own. */
export function ownableFields(object: unknown): Json {
  if (!isRecord(object)) return {};
  const { apiVersion: _apiVersion, kind: _kind, metadata, ...rest } = object;
  const meta: Json = {};
  for (const [name, value] of Object.entries(asRecord(metadata))) {
    if (!unownedFields.has(name)) setOwnProperty(meta, name, value);
  }
  return Object.keys(meta).length === 0 ? rest : { ...rest, metadata: meta };
}

export interface WriterIdentity {
  readonly manager: string;
  readonly apiVersion: string;
  readonly subresource: string;
  /** An RFC 3339 timestamp with second precision. */
  readonly time: string;
}

/** The changes of a write in the other API versions that managers have used, where fields may have other names. */
export type ChangesByVersion = ReadonlyMap<string, Comparison>;

function touchedFieldsOf({ added, modified, removed }: Comparison): FieldSet {
  return union(union(added, modified), removed);
}

/** The writer of a non-apply write takes ownership of the fields it changed. @param before null for a create */
export function managersAfterUpdate(
  managers: readonly FieldManager[],
  writer: WriterIdentity,
  before: unknown,
  after: unknown,
  type: ApplyType,
  elsewhere?: ChangesByVersion,
): readonly FieldManager[] {
  const { added, modified, removed } = compareValues(ownableFields(before), ownableFields(after), type);
  const changedFields = union(added, modified);
  const touchedFields = union(changedFields, removed);
  if (isEmpty(touchedFields)) return managers;
  const self = { ...writer, operation: "Update" as const };
  const ownEntry = managers.find((it) => isSameManager(it, self));
  const next: FieldManager[] = [];
  for (const it of managers) {
    const changes = elsewhere?.get(it.apiVersion);
    const fields = difference(it.fields, changes === undefined ? touchedFields : touchedFieldsOf(changes));
    if (it !== ownEntry) { if (!isEmpty(fields)) next.push({ ...it, fields }); }
    else if (isEmpty(changedFields) && !isEmpty(fields)) next.push({ ...it, fields });
  }
  if (isEmpty(changedFields)) return next;
  const retainedFields = ownEntry === undefined ? emptySet() : difference(ownEntry.fields, removed);
  return [...next, { ...self, fields: union(retainedFields, changedFields) }];
}

/** Returns the managedFields of a newly created object. @param blank an empty object of the same kind */
export function initialManagedFields(
  writer: WriterIdentity,
  object: unknown,
  type: ApplyType,
  blank: Json,
): ManagedFieldsEntry[] {
  const fieldsV1 = fieldsOwnedOnCreate(ownableFields(object), type, blank);
  if (Object.keys(fieldsV1).length === 0) return [];
  const { manager, apiVersion, time } = writer;
  return [{ manager, operation: "Update", apiVersion, time, fieldsType: "FieldsV1", fieldsV1 }];
}

export type ApplyResult =
  | { readonly kind: "applied"; readonly object: Json; readonly managers: readonly FieldManager[] }
  | { readonly kind: "conflict"; readonly conflicts: readonly FieldConflict[] };

export interface ApplyOptions {
  readonly writer: WriterIdentity;
  readonly force: boolean;
  readonly elsewhere?: ChangesByVersion | undefined;
  /** Selects the top-level fields that this endpoint does not write. They are dropped from the configuration. */
  readonly ignored: (field: string) => boolean;
}

/**
 * Performs server-side apply. Merges `config` into `live` and removes fields that the applier no longer sets, unless
 * another manager owns them. Changing another manager's field is a conflict, unless forced.
 * @param live {} for an object that does not exist yet
 */
export function applyConfig(
  managers: readonly FieldManager[],
  live: Json,
  config: Json,
  type: ApplyType,
  options: ApplyOptions,
): ApplyResult {
  const self = { ...options.writer, operation: "Apply" as const };
  const applied: Json = {};
  for (const [name, value] of Object.entries(ownableFields(config))) if (!options.ignored(name)) applied[name] = value;
  const appliedFields = fieldSetOf(applied, type);
  const before = managers.find((it) => isSameManager(it, self));
  const others = managers.filter((it) => it !== before);
  const merged = mergeValues(live, applied, type) as Json;
  const object = before === undefined ? merged : pruneFields(merged, before.fields, appliedFields, others, type);
  const changes = compareValues(ownableFields(live), ownableFields(object), type);
  const changesFor = ({ apiVersion }: FieldManager) => options.elsewhere?.get(apiVersion) ?? changes;
  const conflicts = conflictsOf(others, self, (it) => union(changesFor(it).added, changesFor(it).modified));
  if (conflicts.length > 0 && !options.force) return { kind: "conflict", conflicts };
  return { kind: "applied", object, managers: [...withoutChangedFields(others, changesFor), owner()] };

  function owner(): FieldManager {
    return { ...self, time: isUnchanged(changes) ? before?.time : options.writer.time, fields: appliedFields };
  }
}

function pruneFields(
  merged: Json,
  last: FieldSet,
  claimed: FieldSet,
  others: readonly FieldManager[],
  type: ApplyType,
): Json {
  // Every configuration has a name, so its metadata stays even if no manager owns a field of that.
  const named = emptySet();
  insert(named, ["f:metadata", "f:name"]);
  const owned = others.reduce((all, it) => union(all, it.fields), union(claimed, named));
  const dropped = difference(withParentFields(last), withParentFields(owned));
  const remaining = removePaths(merged, dropped, type);
  return isRecord(remaining) ? remaining : {};
}

function withoutChangedFields(
  managers: readonly FieldManager[],
  changesFor: (manager: FieldManager) => Comparison,
): FieldManager[] {
  return managers
    .map((it) => ({ ...it, fields: difference(it.fields, touchedFieldsOf(changesFor(it))) }))
    .filter(({ fields }) => !isEmpty(fields));
}

function isUnchanged(changes: Comparison): boolean {
  return isEmpty(changes.added) && isEmpty(changes.modified) && isEmpty(changes.removed);
}
