/** Derives default rules from a kind's schema, for kinds with few rules of their own. */
import { type FieldError, required } from "../field_errors.ts";
import { asRecord } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import type { ResourceInfo } from "../resources.ts";
import { type FieldSchema, type FieldType, schemaOf, type TypeSchema } from "../schema.ts";
import type { Feature, Features } from "../versions/mod.ts";
import { each } from "./common.ts";
import { bumpGeneration, dedupeErrors, fieldsOf, initGeneration, metadataRules, restoreOldField } from "./generic.ts";
import {
  type NameRule,
  nameRules,
  validateImmutable,
  validateMeta,
  validateMetaUpdate,
  withoutGenerateName,
} from "./meta.ts";
import type { RuleContext, Rules } from "./types.ts";

export interface SchemaRuleOptions<T extends KubeObject = KubeObject> {
  /** The rule for the object's name; the default is a DNS subdomain. */
  readonly name?: NameRule;
  /** The fields whose changes increment metadata.generation. If there are none, the kind has no generation. */
  readonly generationOf?: readonly string[];
  /** See {@linkcode MetaRule}. */
  readonly anyFinalizer?: boolean;
  /** Skips validation of `generateName` on updates: always, or in the versions that have this feature. */
  readonly anyGenerateName?: true | Feature;
  /** Immutable top-level fields. */
  readonly fixed?: readonly string[];
  setDefaults?(object: T, features: Features): void;
  /** Sets server-controlled fields other than the status and generation. */
  prepareForCreate?(object: T, context: RuleContext): void;
  prepareForUpdate?(next: T, old: T, context: RuleContext): void;
  prepareForStatusUpdate?(next: T, old: T, context: RuleContext): void;
  /** Kind-specific validation. By default only required fields are checked. @param old undefined for a create */
  check?(object: T, old: T | undefined, context: RuleContext): FieldError[];
  checkUpdate?(next: T, old: T, context: RuleContext): FieldError[];
  checkStatus?(next: T, old: T, context: RuleContext): FieldError[];
}

/**
 * Builds rules that cover ObjectMeta, required fields, the status subresource and generations. An absent required field
 * is treated as Go's zero value: an empty string or list is rejected, zero is accepted, and an empty struct is rejected
 * if it has required fields.
 */
export function schemaRules(info: ResourceInfo, options: SchemaRuleOptions = {}): Rules {
  const metaRule = {
    namespaced: info.namespaced,
    name: options.name ?? nameRules.subdomain,
    anyFinalizer: options.anyFinalizer ?? false,
  };
  const base = metadataRules(metaRule);
  const hasStatus = info.subresources.includes("status");
  const generationFields = options.generationOf ?? [];
  const { anyGenerateName } = options;
  const skipsGenerateName = ({ features }: RuleContext) =>
    anyGenerateName === true || anyGenerateName !== undefined && features.has(anyGenerateName);
  const validate = (object: KubeObject, old: KubeObject | undefined, context: RuleContext) => [
    ...validateMeta(
      old !== undefined && skipsGenerateName(context) ? withoutGenerateName(object.metadata) : object.metadata,
      metaRule,
    ),
    ...options.check?.(object, old, context) ?? missingFieldErrors(info, object),
  ];
  return {
    ...base,
    setDefaults: (object, features) => options.setDefaults?.(object, features),
    hasGeneration: generationFields.length > 0,
    prepareForCreate(object, context) {
      if (hasStatus) fieldsOf(object)["status"] = {};
      if (generationFields.length > 0) initGeneration(object);
      options.prepareForCreate?.(object, context);
    },
    prepareForUpdate(next, old, context) {
      if (hasStatus) restoreOldField(next, old, "status");
      if (generationFields.length > 0) bumpGeneration(next, old, ...generationFields);
      options.prepareForUpdate?.(next, old, context);
    },
    prepareForStatusUpdate(next, old, context) {
      base.prepareForStatusUpdate(next, old, context);
      options.prepareForStatusUpdate?.(next, old, context);
    },
    validate: (object, context) => dedupeErrors(validate(object, undefined, context)),
    validateStatusUpdate: (next, old, context) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...options.checkStatus?.(next, old, context) ?? [],
    ],
    validateUpdate: (next, old, context) =>
      dedupeErrors([
        ...validateMetaUpdate(next.metadata, old.metadata),
        ...validate(next, old, context),
        ...(options.fixed ?? []).flatMap((name) => validateImmutable(fieldsOf(next)[name], fieldsOf(old)[name], name)),
        ...options.checkUpdate?.(next, old, context) ?? [],
      ]),
  };
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === "" || (Array.isArray(value) && value.length === 0);
}

/** Reports missing required fields outside metadata and status. */
export function missingFieldErrors(info: Pick<ResourceInfo, "type">, object: KubeObject): FieldError[] {
  const errors: FieldError[] = [];
  for (const field of schemaOf(info.type).fields.values()) {
    if (["apiVersion", "kind", "metadata", "status"].includes(field.name)) continue;
    checkField(field, fieldsOf(object)[field.name], field.name, errors);
  }
  return errors;
}

function checkField(field: FieldSchema, value: unknown, path: string, errors: FieldError[]): void {
  if (value === undefined || value === null) {
    if (field.required) checkAbsent(field.type, path, errors);
    return;
  }
  if (field.required && isEmpty(value)) errors.push(required(path));
  checkValue(field.type, value, path, errors);
}

function checkAbsent(type: FieldType, path: string, errors: FieldError[]): void {
  if (type.kind === "string" || type.kind === "list") {
    errors.push(required(path));
    return;
  }
  if (type.kind !== "ref") return;
  const before = errors.length;
  checkStructure(schemaOf(type.type), {}, path, errors);
  // A struct that lacks all its fields is reported as missing once, and not once for each field.
  if (errors.length > before) errors.splice(before, errors.length - before, required(path));
}

function checkValue(type: FieldType, value: unknown, path: string, errors: FieldError[]): void {
  switch (type.kind) {
    case "list":
      if (!Array.isArray(value)) return;
      value.forEach((item, index) => checkValue(type.of, item, `${path}[${index}]`, errors));
      return;
    case "map":
      for (const [key, item] of Object.entries(asRecord(value))) checkValue(type.of, item, `${path}[${key}]`, errors);
      return;
    case "ref":
      checkStructure(schemaOf(type.type), asRecord(value), path, errors);
  }
}

function checkStructure(schema: TypeSchema, value: Record<string, unknown>, path: string, errors: FieldError[]): void {
  if (schema.opaque || schema.name.endsWith(".ObjectMeta")) return;
  for (const field of schema.fields.values()) checkField(field, value[field.name], `${path}.${field.name}`, errors);
}

/** Validates a name that only has to be a valid URL path segment, as for RBAC objects and APIServices. */
export function pathSegmentNameProblems(name: string): string[] {
  if (name === "." || name === "..") return [`may not be '${name}'`];
  return ["/", "%"].filter((mark) => name.includes(mark)).map((mark) => `may not contain '${mark}'`);
}

export function validatePathSegment(name: string, path: string): FieldError[] {
  return each(pathSegmentNameProblems(name), path, name);
}
