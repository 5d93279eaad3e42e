/**
 * Decodes plain values into schema types, as Go's decoder does: removes nulls and empty optional collections,
 * canonicalizes quantities and times, drops and reports unknown fields, and rejects wrong types. An int64 that a double
 * cannot hold stays a bigint, although the generated types say `number`: convert it with Number() before arithmetic.
 */
import { canonicalQuantity, QuantityError } from "../quantity.ts";
import { type FieldType, findSchema, schemaOf, type SchemaVersion, type TypeSchema } from "../schema.ts";
import { formatMicroTime, formatTime, isPlainTime, parseTimeExact } from "../time.ts";
import { quote } from "../go_text.ts";
import { isRecord, setOwnProperty } from "../json_value.ts";
import { isInt64 } from "./json.ts";
import { codecLimits } from "./limits.ts";
import { noteEmptyField, noteObjectWithEmptyFields } from "../empty_fields.ts";

/** Thrown for a value of the wrong type. The message matches Go's encoding/json. */
export class TypeMismatchError extends Error {
  override readonly name = "TypeMismatchError";
}

export interface TypedObject {
  readonly object: Record<string, unknown>;
  /** `unknown field "spec.foo"`, in the order of the document. */
  readonly unknownFields: readonly string[];
}

/** This type keeps an empty `policies` list: an absent one is defaulted, but an empty one is rejected. */
const scalingRules = "io.k8s.api.autoscaling.v2.HPAScalingRules";

interface DecodeState {
  readonly at: SchemaVersion | undefined;
  readonly unknownFields: string[];
  /** The current path without indexes and map keys, as shown in Go's type errors. */
  readonly fields: string[];
  /** The current path with indexes and map keys, as shown in strict decoding errors. */
  readonly places: (string | number)[];
  /** The full name of the struct that contains the current value. */
  struct: string;
  depth: number;
  hasEmptyFields: boolean;
}

/** @param type full type name @param at makes the fields of other versions unknown @throws TypeMismatchError */
export function decodeTyped(value: unknown, type: string, at?: SchemaVersion): TypedObject {
  const schema = schemaOf(type, at);
  const walk: DecodeState = {
    at,
    unknownFields: [],
    fields: [],
    places: [],
    struct: "",
    depth: 0,
    hasEmptyFields: false,
  };
  if (!isRecord(value)) throw mismatch(walk, value, { kind: "ref", type });
  const object = decodeStruct(value, schema, walk);
  if (walk.hasEmptyFields) noteObjectWithEmptyFields(object);
  return { object, unknownFields: walk.unknownFields };
}

function decodeStruct(value: Record<string, unknown>, schema: TypeSchema, walk: DecodeState): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  const outer = walk.struct;
  walk.struct = schema.name;
  for (const key of Object.keys(value)) {
    const field = schema.fields.get(key);
    if (field === undefined) {
      if (walk.unknownFields.length < codecLimits.strictErrorsMax) {
        walk.unknownFields.push(`unknown field ${quote(pathText(walk.places, key))}`);
      }
      continue;
    }
    const given = value[key];
    if (given === null || given === undefined) continue;
    walk.fields.push(key);
    walk.places.push(key);
    const decoded = decodeValue(given, field.type, walk);
    walk.fields.pop();
    walk.places.pop();
    if (!field.required && isEmptyCollection(decoded, field.type) && schema.name !== scalingRules) {
      noteEmptyField(object, key);
      walk.hasEmptyFields = true;
      continue;
    }
    object[key] = decoded;
  }
  walk.struct = outer;
  return object;
}

function pathText(places: DecodeState["places"], last: string): string {
  let text = "";
  for (const place of [...places, last]) {
    text += typeof place === "number" ? `[${place}]` : place.startsWith("[") || text === "" ? place : `.${place}`;
  }
  return text;
}

/** Go's omitempty drops an empty map or list; the server never stores one. */
function isEmptyCollection(value: unknown, type: FieldType): boolean {
  if (type.kind === "list") return Array.isArray(value) && value.length === 0;
  return type.kind === "map" && isRecord(value) && Object.keys(value).length === 0;
}

function decodeValue(value: unknown, type: FieldType, walk: DecodeState): unknown {
  switch (type.kind) {
    case "string":
      if (typeof value !== "string") throw mismatch(walk, value, type);
      return value;
    case "bool":
      if (typeof value !== "boolean") throw mismatch(walk, value, type);
      return value;
    case "int32":
      return integer(value, 0x7fffffff, type, walk);
    case "int64":
      return isInt64(value) ? value : integer(value, Number.MAX_SAFE_INTEGER, type, walk);
    case "double":
      if (typeof value === "bigint") return finiteDouble(value, walk);
      if (typeof value !== "number") throw mismatch(walk, value, type);
      return value;
    case "bytes":
      return base64(value, type, walk);
    case "time":
    case "microtime":
      return time(value, type.kind, walk);
    case "quantity":
      return quantity(value, walk);
    case "int-or-string":
      return typeof value === "string" ? value : integer(value, 0x7fffffff, { kind: "int32" }, walk);
    case "any":
      return opaque(value, walk);
    case "list":
      return decodeList(value, type, walk);
    case "map":
      return decodeMap(value, type, walk);
    case "ref": {
      const schema = findSchema(type.type, walk.at);
      if (schema === undefined || schema.opaque) return opaque(value, walk);
      if (!isRecord(value)) throw mismatch(walk, value, type);
      if (++walk.depth > codecLimits.depthMax) throw new TypeMismatchError("json: exceeded max depth");
      const object = decodeStruct(value, schema, walk);
      walk.depth--;
      return object;
    }
  }
}

function decodeList(value: unknown, type: FieldType & { kind: "list" }, walk: DecodeState): unknown[] {
  if (!Array.isArray(value)) throw mismatch(walk, value, type);
  const list: unknown[] = [];
  for (const item of value) {
    walk.places.push(list.length);
    list.push(item === null || item === undefined ? zeroValue(type.of) : decodeValue(item, type.of, walk));
    walk.places.pop();
  }
  return list;
}

function decodeMap(value: unknown, type: FieldType & { kind: "map" }, walk: DecodeState): Record<string, unknown> {
  if (!isRecord(value)) throw mismatch(walk, value, type);
  const object: Record<string, unknown> = {};
  for (const key of Object.keys(value)) {
    const item = value[key];
    walk.places.push(key);
    setOwnProperty(
      object,
      key,
      item === null || item === undefined ? zeroValue(type.of) : decodeValue(item, type.of, walk),
    );
    walk.places.pop();
  }
  return object;
}

/** Returns Go's zero value of a type, which is the meaning of null inside a list or map. */
function zeroValue(type: FieldType): unknown {
  switch (type.kind) {
    case "string":
    case "bytes":
      return "";
    case "bool":
      return false;
    case "int32":
    case "int64":
    case "double":
    case "int-or-string":
      return 0;
    case "quantity":
      return "0";
    case "list":
      return [];
    case "map":
    case "ref":
      return {};
    default:
      return null;
  }
}

function integer(value: unknown, max: number, type: FieldType, walk: DecodeState): number {
  if (typeof value !== "number" && typeof value !== "bigint") throw mismatch(walk, value, type);
  if (typeof value === "bigint" || !Number.isInteger(value) || value > max || value < -max - 1) {
    throw mismatch(walk, value, type, `number ${value}`);
  }
  return value === 0 ? 0 : value;
}

function finiteDouble(value: bigint, walk: DecodeState): number {
  if (!Number.isFinite(Number(value))) throw mismatch(walk, value, { kind: "double" }, `number ${value}`);
  return Number(value);
}

function base64(value: unknown, type: FieldType, walk: DecodeState): string {
  if (typeof value !== "string") throw mismatch(walk, value, type);
  const text = value.replace(/[\r\n]/g, "");
  const bad = /[^A-Za-z0-9+/=]/.exec(text)?.index ?? -1;
  if (bad >= 0 || text.length % 4 !== 0 || !/^[^=]*={0,2}$/.test(text)) {
    throw new TypeMismatchError(`illegal base64 data at input byte ${bad >= 0 ? bad : Math.max(0, text.length - 1)}`);
  }
  return text;
}

function time(value: unknown, kind: "time" | "microtime", walk: DecodeState): string {
  if (typeof value !== "string") throw mismatch(walk, value, { kind: "string" });
  if (kind === "time" && isPlainTime(value)) return value;
  const parsed = parseTimeExact(value);
  const layout = kind === "time" ? "2006-01-02T15:04:05Z07:00" : "2006-01-02T15:04:05.000000Z07:00";
  const failure = (rest: string, part: string) =>
    new TypeMismatchError(`parsing time ${quote(value)} as ${quote(layout)}: cannot parse ${quote(rest)} as "${part}"`);
  if (parsed === undefined) throw failure(value, "2006");
  if (kind === "time") return formatTime(parsed.unixMs);
  // A MicroTime has exactly six decimals.
  if (!/^[.,]\d{6}/.test(value.slice(19))) throw failure(value.slice(19), ".000000");
  if (/\d/.test(value[26] ?? "")) throw failure(value.slice(26), "Z07:00");
  return formatMicroTime(parsed.unixMs, parsed.micros);
}

function quantity(value: unknown, walk: DecodeState): string {
  if (typeof value !== "string" && typeof value !== "number" && typeof value !== "bigint") {
    // Upstream passes the raw text to the quantity parser, so the error is a quantity format error.
    if (typeof value === "boolean") throw new TypeMismatchError(quantityText("true"));
    throw mismatch(walk, value, { kind: "quantity" });
  }
  try {
    // Upstream trims the raw JSON, in which a control character is an escape and so no white space.
    const text = String(value);
    return canonicalQuantity(/[\t-\r\ufeff]/.test(text) ? text : text.trim());
  } catch (error) {
    if (error instanceof QuantityError) throw new TypeMismatchError(error.message, { cause: error });
    throw error;
  }
}

function quantityText(text: string): string {
  try {
    return canonicalQuantity(text);
  } catch (error) {
    return error instanceof Error ? error.message : "";
  }
}

/** Deep-copies arbitrary JSON, so that changes to the decoded object do not affect the caller's input. */
function opaque(value: unknown, walk: DecodeState): unknown {
  if (typeof value === "bigint") return isInt64(value) ? value : finiteDouble(value, walk);
  if (typeof value !== "object" || value === null) return value;
  if (++walk.depth > codecLimits.depthMax) throw new TypeMismatchError("json: exceeded max depth");
  let copy: unknown;
  if (Array.isArray(value)) {
    copy = value.map((item) => opaque(item, walk));
  } else {
    const object: Record<string, unknown> = {};
    for (const [key, item] of Object.entries(value)) setOwnProperty(object, key, opaque(item, walk));
    copy = object;
  }
  walk.depth--;
  return copy;
}

export function goJsonTypeName(value: unknown): string {
  if (Array.isArray(value)) return "array";
  switch (typeof value) {
    case "number":
    case "bigint":
      return "number";
    case "boolean":
      return "bool";
    case "string":
      return "string";
    default:
      return value === null ? "null" : "object";
  }
}

function mismatch(
  walk: DecodeState,
  value: unknown,
  type: FieldType,
  shown = goJsonTypeName(value),
): TypeMismatchError {
  const struct = walk.struct.split(".").at(-1);
  const where = walk.fields.length === 0 ? "Go value" : `Go struct field ${struct}.${walk.fields.join(".")}`;
  return new TypeMismatchError(`json: cannot unmarshal ${shown} into ${where} of type ${goType(type)}`);
}

function goType(type: FieldType): string {
  switch (type.kind) {
    case "list":
      return `[]${goType(type.of)}`;
    case "map":
      return type.of.kind === "quantity" ? "v1.ResourceList" : `map[string]${goType(type.of)}`;
    case "ref":
      return type.type.split(".").slice(-2).join(".");
    case "double":
      return "float64";
    case "bytes":
      return "[]uint8";
    case "time":
      return "v1.Time";
    case "microtime":
      return "v1.MicroTime";
    case "quantity":
      return "resource.Quantity";
    case "int-or-string":
      return "intstr.IntOrString";
    case "any":
      return "interface {}";
    default:
      return type.kind;
  }
}
