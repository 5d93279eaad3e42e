import { invariant } from "../base/assert.ts";
import { schemaTable } from "./gen/schemas.ts";
import { absentFields } from "./versions/fields.ts";
import type { KubernetesVersion } from "./versions/releases.ts";

/** `bytes` is base64 text, `time` RFC 3339 in seconds, `microtime` has six digits, and `any` is opaque JSON. */
export type ScalarKind =
  | "string"
  | "bool"
  | "int32"
  | "int64"
  | "double"
  | "bytes"
  | "time"
  | "microtime"
  | "quantity"
  | "int-or-string"
  | "any";

export type FieldType =
  | { readonly kind: ScalarKind }
  | { readonly kind: "list"; readonly of: FieldType }
  | { readonly kind: "map"; readonly of: FieldType }
  /** `type` is a full type name, for {@linkcode schemaOf}. */
  | { readonly kind: "ref"; readonly type: string };

export interface FieldSchema {
  readonly name: string;
  readonly type: FieldType;
  readonly required: boolean;
  /** The protobuf field number, where the type has a protobuf form. */
  readonly pb?: number;
  readonly listType?: "atomic" | "set" | "map";
  /** For `listType` map: the key fields that identify an item. */
  readonly listKeys?: readonly string[];
  readonly mapType?: "atomic" | "granular";
  /** Strategic merge: `merge`, `replace`, `retainKeys`. */
  readonly patchStrategies: readonly string[];
  readonly mergeKey?: string;
}

export interface GroupVersionKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

export interface TypeSchema {
  /** E.g. `io.k8s.api.core.v1.Pod`. */
  readonly name: string;
  /** True for types without declared fields, which accept any JSON value. */
  readonly opaque: boolean;
  readonly gvks: readonly GroupVersionKind[];
  /** The class in the types package that the type was read from. */
  readonly className: string | undefined;
  /** Whether server-side apply treats the value as atomic. */
  readonly atomic: boolean;
  readonly fields: ReadonlyMap<string, FieldSchema>;
}

const scalarKinds: ReadonlySet<string> = new Set<ScalarKind>([
  "string",
  "bool",
  "int32",
  "int64",
  "double",
  "bytes",
  "time",
  "microtime",
  "quantity",
  "int-or-string",
  "any",
]);

/** Caches schemas, which are parsed from the generated table on first use. */
const schemaCache = new Map<string, TypeSchema>();

/** Caches each version's view of the schemas. */
const versionCaches = new Map<KubernetesVersion, Map<string, TypeSchema>>();

/** Selects the fields of one version of Kubernetes. A cluster's `Features` are one. */
export interface SchemaVersion {
  readonly version: KubernetesVersion;
}

/** Returns a type with the fields that it has in one version, or else with those of all versions. */
export function findSchema(type: string, at?: SchemaVersion): TypeSchema | undefined {
  if (at === undefined) return findUnionSchema(type);
  const cache = versionCaches.get(at.version) ?? versionCaches.getOrInsert(at.version, new Map());
  const cachedSchema = cache.get(type);
  if (cachedSchema !== undefined) return cachedSchema;
  const union = findUnionSchema(type);
  if (union === undefined) return undefined;
  const absent = absentFields(type, at.version);
  const schema = absent.length === 0
    ? union
    : { ...union, fields: new Map([...union.fields].filter(([name]) => !absent.includes(name))) };
  cache.set(type, schema);
  return schema;
}

function findUnionSchema(type: string): TypeSchema | undefined {
  const cachedSchema = schemaCache.get(type);
  if (cachedSchema !== undefined) return cachedSchema;
  const text = Object.hasOwn(schemaTable, type) ? schemaTable[type] : undefined;
  if (text === undefined) return undefined;
  const schema = parseSchema(type, text);
  schemaCache.set(type, schema);
  return schema;
}

export function schemaOf(type: string, at?: SchemaVersion): TypeSchema {
  const schema = findSchema(type, at);
  invariant(schema !== undefined, `no schema for type ${type}`);
  return schema;
}

/** Every full type name, sorted. */
export function typeNames(): string[] {
  return Object.keys(schemaTable);
}

/** Looks through lists and maps: `typeAt(pod, "spec", "containers")` is Container. Unknown paths give undefined. */
export function typeAt(type: string, ...path: readonly string[]): TypeSchema | undefined {
  let schema = findSchema(type);
  for (const name of path) {
    const field = schema?.fields.get(name);
    if (field === undefined) return undefined;
    const ref = elementType(field.type);
    schema = ref.kind === "ref" ? findSchema(ref.type) : undefined;
  }
  return schema;
}

export function elementType(type: FieldType): FieldType {
  let inner = type;
  while (inner.kind === "list" || inner.kind === "map") inner = inner.of;
  return inner;
}

/**
 * Parses a table entry. Line 1 has space-separated group/version/kind entries, `class=NAME` and `map=atomic`. Each
 * further line is a field, `name[!] TYPE attribute=value...`, where `!` means required and TYPE is a scalar, `[]TYPE`,
 * `map:TYPE`, or `@` and a full type name without `io.k8s.`. The entry `any` is an opaque type.
 */
function parseSchema(name: string, text: string): TypeSchema {
  if (text === "any") return { name, opaque: true, gvks: [], className: undefined, atomic: false, fields: new Map() };
  const lines = text.split("\n");
  const gvks: GroupVersionKind[] = [];
  const heads = (lines[0] as string).split(" ");
  for (const entry of heads) {
    const [group, version, kind] = entry.split("/");
    if (group !== undefined && version !== undefined && kind !== undefined) gvks.push({ group, version, kind });
  }
  const fields = new Map<string, FieldSchema>();
  for (let i = 1; i < lines.length; i++) {
    const field = parseField(lines[i] as string);
    fields.set(field.name, field);
  }
  const className = heads.find((head) => head.startsWith("class="))?.slice("class=".length);
  return { name, opaque: fields.size === 0, gvks, className, atomic: heads.includes("map=atomic"), fields };
}

function parseField(line: string): FieldSchema {
  const [head = "", type = "any", ...attributes] = line.split(" ");
  const required = head.endsWith("!");
  const field: { -readonly [K in keyof FieldSchema]: FieldSchema[K] } = {
    name: required ? head.slice(0, -1) : head,
    type: parseType(type),
    required,
    patchStrategies: [],
  };
  for (const attribute of attributes) {
    const at = attribute.indexOf("=");
    const value = attribute.slice(at + 1);
    switch (attribute.slice(0, at)) {
      case "pb":
        field.pb = Number(value);
        break;
      case "list":
        field.listType = value as "atomic" | "set" | "map";
        break;
      case "keys":
        field.listKeys = value.split(",");
        break;
      case "map":
        field.mapType = value as "atomic" | "granular";
        break;
      case "patch":
        field.patchStrategies = value.split(",");
        break;
      case "mergeKey":
        field.mergeKey = value;
        break;
    }
  }
  return field;
}

function parseType(text: string): FieldType {
  if (text.startsWith("[]")) return { kind: "list", of: parseType(text.slice(2)) };
  if (text.startsWith("map:")) return { kind: "map", of: parseType(text.slice(4)) };
  if (text.startsWith("@")) return { kind: "ref", type: `io.k8s.${text.slice(1)}` };
  invariant(scalarKinds.has(text), `unknown scalar ${text}`);
  return { kind: text as ScalarKind };
}
