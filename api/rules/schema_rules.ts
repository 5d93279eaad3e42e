/** Rules that follow from a kind's schema alone, for the kinds without more of their own. */
import { type FieldError, required } from "../field_errors.ts";
import { record } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import type { ResourceInfo } from "../resources.ts";
import { type FieldSchema, type FieldType, schemaOf, type TypeSchema } from "../schema.ts";
import { each } from "./common.ts";
import { countGeneration, distinct, fieldsOf, firstGeneration, keepField, metadataRules } from "./generic.ts";
import { immutable, type NameRule, nameRules, validateMeta, validateMetaUpdate, withoutGenerateName } from "./meta.ts";
import type { RuleContext, Rules } from "./types.ts";

export interface SchemaRuleOptions<T extends KubeObject = KubeObject> {
  /** The rule for the object's name; the default is a DNS subdomain. */
  readonly name?: NameRule;
  /** The kind counts generations of these fields; none: metadata.generation is not used. */
  readonly generationOf?: readonly string[];
  /** See {@linkcode MetaRule}. */
  readonly anyFinalizer?: boolean;
  /** An update may set any generateName. */
  readonly anyGenerateName?: boolean;
  /** Top-level fields that stay as they were created. */
  readonly fixed?: readonly string[];
  setDefaults?(object: T): void;
  /** Sets the fields that only the server decides, beside the status and the generation. */
  prepareForCreate?(object: T, context: RuleContext): void;
  prepareForUpdate?(next: T, old: T, context: RuleContext): void;
  prepareForStatusUpdate?(next: T, old: T, context: RuleContext): void;
  /** The kind's own rules. Without them, fields that the schema requires must be there. @param old of an update */
  check?(object: T, old: T | undefined, context: RuleContext): FieldError[];
  checkUpdate?(next: T, old: T): FieldError[];
  /** For a write to `/status`. */
  checkStatus?(next: T, old: T): FieldError[];
}

/**
 * ObjectMeta, required fields, status apart from the rest, generations. A required field that is absent is Go's zero
 * value upstream: an empty string or list is refused, a zero number is not, an empty structure is refused for what it lacks.
 */
export function schemaRules(info: ResourceInfo, options: SchemaRuleOptions = {}): Rules {
  const metaRule = {
    namespaced: info.namespaced,
    name: options.name ?? nameRules.subdomain,
    anyFinalizer: options.anyFinalizer ?? false,
  };
  const base = metadataRules(metaRule);
  const hasStatus = info.subresources.includes("status");
  const counted = options.generationOf ?? [];
  const validate = (object: KubeObject, old: KubeObject | undefined, context: RuleContext) => [
    ...validateMeta(
      old !== undefined && options.anyGenerateName ? withoutGenerateName(object.metadata) : object.metadata,
      metaRule,
    ),
    ...options.check?.(object, old, context) ?? missingFields(info, object),
  ];
  return {
    ...base,
    setDefaults: (object) => options.setDefaults?.(object),
    hasGeneration: counted.length > 0,
    prepareForCreate(object, context) {
      if (hasStatus) fieldsOf(object)["status"] = {};
      if (counted.length > 0) firstGeneration(object);
      options.prepareForCreate?.(object, context);
    },
    prepareForUpdate(next, old, context) {
      if (hasStatus) keepField(next, old, "status");
      if (counted.length > 0) countGeneration(next, old, ...counted);
      options.prepareForUpdate?.(next, old, context);
    },
    prepareForStatusUpdate(next, old, context) {
      base.prepareForStatusUpdate(next, old, context);
      options.prepareForStatusUpdate?.(next, old, context);
    },
    validate: (object, context) => distinct(validate(object, undefined, context)),
    validateStatusUpdate: (next, old) => [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...options.checkStatus?.(next, old) ?? [],
    ],
    validateUpdate: (next, old, context) =>
      distinct([
        ...validateMetaUpdate(next.metadata, old.metadata),
        ...validate(next, old, context),
        ...(options.fixed ?? []).flatMap((name) => immutable(fieldsOf(next)[name], fieldsOf(old)[name], name)),
        ...options.checkUpdate?.(next, old) ?? [],
      ]),
  };
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === "" || (Array.isArray(value) && value.length === 0);
}

/** Required fields that are not there, outside metadata and status. */
export function missingFields(info: Pick<ResourceInfo, "type">, object: KubeObject): FieldError[] {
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
      for (const [key, item] of Object.entries(record(value))) checkValue(type.of, item, `${path}[${key}]`, errors);
      return;
    case "ref":
      checkStructure(schemaOf(type.type), record(value), path, errors);
  }
}

function checkStructure(schema: TypeSchema, value: Record<string, unknown>, path: string, errors: FieldError[]): void {
  if (schema.opaque || schema.name.endsWith(".ObjectMeta")) return;
  for (const field of schema.fields.values()) checkField(field, value[field.name], `${path}.${field.name}`, errors);
}

/** Any name that can be one segment of a path: what RBAC's objects and APIServices may be called. */
export function pathSegmentName(name: string): string[] {
  if (name === "." || name === "..") return [`may not be '${name}'`];
  return ["/", "%"].filter((mark) => name.includes(mark)).map((mark) => `may not contain '${mark}'`);
}

export function pathSegmentAt(name: string, path: string): FieldError[] {
  return each(pathSegmentName(name), path, name);
}
