/** Rules that follow from a kind's schema alone, for the kinds without more of their own. */
import { type FieldError, required } from "../field_errors.ts";
import { dig, record } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import type { ResourceInfo } from "../resources.ts";
import { type FieldSchema, type FieldType, schemaOf, typeAt, type TypeSchema } from "../schema.ts";
import { each } from "./common.ts";
import { countGeneration, distinct, fieldsOf, firstGeneration, keepField, metadataRules } from "./generic.ts";
import { immutable, type NameRule, nameRules, validateMeta, validateMetaUpdate } from "./meta.ts";
import type { RuleContext, Rules } from "./types.ts";

export interface SchemaRuleOptions<T extends KubeObject = KubeObject> {
  /** By default a DNS subdomain. */
  readonly name?: NameRule;
  /** The kind counts generations of these fields; none: metadata.generation is not used. */
  readonly generationOf?: readonly string[];
  /** Paths that must hold something, where the schema does not say so: `spec.controller`. */
  readonly needs?: readonly string[];
  /** Top-level fields that stay as they were created. */
  readonly fixed?: readonly string[];
  setDefaults?(object: T): void;
  /** What only the server decides, beside a status and a generation. */
  prepareForCreate?(object: T, context: RuleContext): void;
  prepareForUpdate?(next: T, old: T, context: RuleContext): void;
  /** `check` also says which required fields are missing, in words of its own. */
  readonly checksMissing?: boolean;
  /** What the schema cannot say. @param old of an update */
  check?(object: T, old?: T): FieldError[];
  checkUpdate?(next: T, old: T): FieldError[];
  /** For a write to `/status`. */
  checkStatus?(next: T, old: T): FieldError[];
}

/**
 * ObjectMeta, required fields, status apart from the rest, generations. A required field that is absent is Go's zero
 * value upstream: an empty string or list is refused, a zero number is not, an empty structure is refused for what it lacks.
 */
export function schemaRules(info: ResourceInfo, options: SchemaRuleOptions = {}): Rules {
  const metaRule = { namespaced: info.namespaced, name: options.name ?? nameRules.subdomain } as const;
  const base = metadataRules(metaRule);
  const hasStatus = info.subresources.includes("status");
  const counted = options.generationOf ?? [];
  const validate = (object: KubeObject, old?: KubeObject) =>
    [
      ...validateMeta(object.metadata, metaRule),
      ...(options.checksMissing === true ? [] : missingFields(info, object)),
      ...(options.needs ?? []).flatMap((path) => isEmpty(dig(object, ...path.split("."))) ? [required(path)] : []),
      ...options.check?.(object, old) ?? [],
    ].filter(distinct);
  return {
    ...base,
    setDefaults: (object) => options.setDefaults?.(object),
    hasGeneration: counted.length > 0,
    prepareForCreate(object, context) {
      if (hasStatus) fieldsOf(object)["status"] = zeroStatus(info);
      if (counted.length > 0) firstGeneration(object);
      options.prepareForCreate?.(object, context);
    },
    prepareForUpdate(next, old, context) {
      if (hasStatus) keepField(next, old, "status");
      if (counted.length > 0) countGeneration(next, old, ...counted);
      options.prepareForUpdate?.(next, old, context);
    },
    validate: (object) => validate(object),
    validateStatusUpdate: (
      next,
      old,
    ) => [...validateMetaUpdate(next.metadata, old.metadata), ...options.checkStatus?.(next, old) ?? []],
    validateUpdate: (next, old) =>
      [
        ...validateMetaUpdate(next.metadata, old.metadata),
        ...validate(next, old),
        ...(options.fixed ?? []).flatMap((name) => immutable(fieldsOf(next)[name], fieldsOf(old)[name], name)),
        ...options.checkUpdate?.(next, old) ?? [],
      ].filter(distinct),
  };
}

/** The status of a new object: Go writes the counts that are required as 0, and nothing else. */
function zeroStatus(info: Pick<ResourceInfo, "type">): Record<string, unknown> {
  const status: Record<string, unknown> = {};
  for (const field of typeAt(info.type, "status")?.fields.values() ?? []) {
    if (field.required && (field.type.kind === "int32" || field.type.kind === "int64")) status[field.name] = 0;
  }
  return status;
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

/** Required lists of which Kubernetes takes an empty or absent one: a LimitRange's, a CSINode's, a Job's. */
const mayBeEmpty = /^spec\.(limits|drivers)$|\.podFailurePolicy\.rules$/;

function checkField(field: FieldSchema, value: unknown, path: string, errors: FieldError[]): void {
  if (value === undefined || value === null) {
    if (field.required && !mayBeEmpty.test(path)) checkAbsent(field.type, path, errors);
    return;
  }
  if (field.required && isEmpty(value) && !mayBeEmpty.test(path)) errors.push(required(path));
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
  // What lacks everything is itself missing: one sentence instead of one for each of its fields.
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

/** Pod templates have rules of their own, ObjectMeta needs no name where it is embedded, an audience may be empty. */
const checkedElsewhere: ReadonlySet<string> = new Set([
  "io.k8s.api.core.v1.PodSpec",
  "io.k8s.api.storage.v1.TokenRequest",
  "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta",
]);

function checkStructure(schema: TypeSchema, value: Record<string, unknown>, path: string, errors: FieldError[]): void {
  if (schema.opaque || checkedElsewhere.has(schema.name)) return;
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
