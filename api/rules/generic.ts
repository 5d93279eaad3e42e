/** This module has the default rules for kinds that define none of their own for an operation. */
import { type FieldError, fieldErrorText } from "../field_errors.ts";
import { clone, equalJson } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { type MetaRule, validateMeta, validateMetaUpdate } from "./meta.ts";
import type { Rules } from "./types.ts";

type Fields = Record<string, unknown>;

// Casts a decoded object, which is always a plain record, for access to its fields by name.
export const fieldsOf = (object: KubeObject): Fields => object as Fields;

/** Returns rules that validate only metadata. Kinds override the functions that they extend. */
export function metadataRules(meta: MetaRule): Rules {
  return {
    hasGeneration: false,
    setDefaults: () => {},
    prepareForCreate: () => {},
    prepareForUpdate: (next, old) => restoreOldField(next, old, "status"),
    prepareForStatusUpdate: restoreAllButStatus,
    validate: (object) => validateMeta(object.metadata, meta),
    validateUpdate: (next, old) =>
      dedupeErrors([...validateMetaUpdate(next.metadata, old.metadata), ...validateMeta(next.metadata, meta)]),
    validateStatusUpdate: (next, old) => validateMetaUpdate(next.metadata, old.metadata),
  };
}

export function dedupeErrors(errors: readonly FieldError[]): FieldError[] {
  return [...new Map(errors.map((error) => [fieldErrorText(error), error])).values()];
}

export function restoreOldField(next: KubeObject, old: KubeObject, field: string): void {
  const value = fieldsOf(old)[field];
  if (value === undefined) delete fieldsOf(next)[field];
  else fieldsOf(next)[field] = clone(value);
}

/** Resets everything except status and metadata to its old value, for an update of `/status`. */
export function restoreAllButStatus(next: KubeObject, old: KubeObject): void {
  const names = new Set([...Object.keys(next), ...Object.keys(old)]);
  for (const name of names) {
    if (name !== "status" && name !== "metadata" && name !== "apiVersion" && name !== "kind") {
      restoreOldField(next, old, name);
    }
  }
}

export function bumpGeneration(next: KubeObject, old: KubeObject, ...fields: readonly string[]): void {
  const before = old.metadata?.generation ?? 0;
  const same = fields.every((field) => equalJson(fieldsOf(next)[field], fieldsOf(old)[field]));
  next.metadata = { ...next.metadata, generation: same ? before : before + 1 };
}

export function initGeneration(object: KubeObject): void {
  object.metadata = { ...object.metadata, generation: 1 };
}

/** Returns the object's spec, creating an empty one if absent. As in Go, that is then defaulted and validated. */
export function ensureSpec<T extends object>(object: { spec?: T }): Partial<T> {
  const spec: Partial<T> = object.spec ?? {};
  (object as { spec?: Partial<T> }).spec = spec;
  return spec;
}
