import type { ManagedFieldsEntry } from "../gen/types.ts";
import { equalJson } from "../json_value.ts";
import { compareStrings, quote } from "../go_text.ts";
import { type FieldSet, formatPaths, fromFieldsV1, intersection, isEmpty, toFieldsV1, union } from "./field_set.ts";

/** A decoded entry of metadata.managedFields: a manager and the fields that it owns. */
export interface FieldManager {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly subresource: string;
  readonly time: string | undefined;
  readonly fields: FieldSet;
}

/** The limit on Update managers; older ones are merged. Matches upstream's DefaultMaxUpdateManagers. */
const maxUpdateManagers = 10;
const mergedManagerName = "ancient-changes";

/** Decodes managedFields. Returns null if any entry is malformed, so that the client's list is ignored. */
export function decodeManagers(entries: readonly ManagedFieldsEntry[] | undefined): FieldManager[] | null {
  const managers: FieldManager[] = [];
  for (const entry of entries ?? []) {
    const { manager = "", operation, apiVersion = "", subresource = "", time, fieldsType, fieldsV1 } = entry;
    if ((operation !== "Apply" && operation !== "Update") || fieldsType !== "FieldsV1" || apiVersion === "") {
      return null;
    }
    const fields = fromFieldsV1(fieldsV1 ?? {});
    if (fields === null) return null;
    managers.push({ manager, operation, apiVersion, subresource, time, fields });
  }
  return managers;
}

/** Encodes managedFields in upstream's order: Apply before Update, then oldest first, then by name. */
export function encodeManagers(managers: readonly FieldManager[]): ManagedFieldsEntry[] {
  return capUpdateManagers(managers.filter((it) => !isEmpty(it.fields))).sort(compareManagers).map((it) => ({
    manager: it.manager,
    operation: it.operation,
    apiVersion: it.apiVersion,
    ...(it.time === undefined ? {} : { time: it.time }),
    fieldsType: "FieldsV1",
    fieldsV1: toFieldsV1(it.fields),
    ...(it.subresource === "" ? {} : { subresource: it.subresource }),
  }));
}

function compareManagers(a: FieldManager, b: FieldManager): number {
  return compareStrings(a.operation, b.operation) || compareStrings(a.time ?? "", b.time ?? "") ||
    compareStrings(a.manager, b.manager) || compareStrings(a.apiVersion, b.apiVersion) ||
    compareStrings(a.subresource, b.subresource);
}

/** Merges the oldest Update managers, per API version, to stay within `maxUpdateManagers`. */
function capUpdateManagers(managers: readonly FieldManager[]): FieldManager[] {
  const updaters = managers.filter((it) => it.operation === "Update").sort(compareManagers);
  const excess = updaters.length - maxUpdateManagers;
  if (excess <= 0) return [...managers];
  const retainedManagers = managers.filter((it) => !updaters.slice(0, excess + 1).includes(it));
  const merged = new Map<string, FieldManager>();
  for (const old of updaters.slice(0, excess + 1)) {
    const before = merged.get(old.apiVersion);
    const fields = before === undefined ? old.fields : union(before.fields, old.fields);
    merged.set(old.apiVersion, { ...old, manager: mergedManagerName, subresource: "", fields });
  }
  return [...retainedManagers, ...merged.values()];
}

/** Returns whether two entries identify the same manager. The API version is ignored for Apply managers. */
export function isSameManager(a: FieldManager, b: Omit<FieldManager, "fields" | "time">): boolean {
  return a.manager === b.manager && a.operation === b.operation && a.subresource === b.subresource &&
    (a.operation === "Apply" || a.apiVersion === b.apiVersion);
}

/** Returns whether the entries are `[{}]`, which is how a client clears managedFields. */
export function isManagedFieldsReset(entries: readonly ManagedFieldsEntry[] | undefined): boolean {
  return entries?.length === 1 && equalJson(entries[0], {});
}

export interface FieldConflict {
  readonly manager: FieldManager;
  readonly fields: FieldSet;
}

/** The managers besides `self` that own any of the fields that `fieldsFor` returns for them. */
export function conflictsOf(
  managers: readonly FieldManager[],
  self: Omit<FieldManager, "fields" | "time">,
  fieldsFor: (manager: FieldManager) => FieldSet,
): FieldConflict[] {
  const conflicts: FieldConflict[] = [];
  for (const manager of managers) {
    if (isSameManager(manager, self)) continue;
    const shared = intersection(manager.fields, fieldsFor(manager));
    if (!isEmpty(shared)) conflicts.push({ manager, fields: shared });
  }
  return conflicts.sort((a, b) => compareStrings(identifier(a.manager), identifier(b.manager)));
}

/** Returns the entry as JSON, which is the key that upstream sorts by. */
function identifier(it: FieldManager): string {
  return JSON.stringify({ manager: it.manager, operation: it.operation, apiVersion: it.apiVersion });
}

export function conflictReport(conflicts: readonly FieldConflict[]): {
  readonly message: string;
  readonly causes: { reason: string; message: string; field: string }[];
} {
  const each = conflicts.map(({ manager, fields }) => ({ name: printManager(manager), paths: formatPaths(fields) }));
  const causes = each.flatMap(({ name, paths }) =>
    paths.map((field) => ({ reason: "FieldManagerConflict", message: `conflict with ${name}`, field }))
  );
  if (causes.length === 1) {
    const [{ name, paths }] = each as [{ name: string; paths: string[] }];
    return { message: `Apply failed with 1 conflict: conflict with ${name}: ${paths[0]}`, causes };
  }
  const lines = each.flatMap(({ name, paths }) => [`conflicts with ${name}:`, ...paths.map((path) => `- ${path}`)]);
  return { message: `Apply failed with ${causes.length} conflicts: ${lines.join("\n")}`, causes };
}

function printManager(it: FieldManager): string {
  const name = quote(it.manager) + (it.subresource === "" ? "" : ` with subresource ${quote(it.subresource)}`);
  return it.operation === "Update" ? `${name} using ${it.apiVersion}` : name;
}
