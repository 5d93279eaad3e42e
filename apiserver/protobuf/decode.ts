import { numberOrBigint, parseWithBigints } from "../../api/codec/json.ts";
import { type FieldType, schemaOf, type TypeSchema } from "../../api/schema.ts";
import { formatMicroTime, formatTime } from "../../api/time.ts";
import type { Json } from "../../api/json_value.ts";
import { tryParseJson } from "../../base/json.ts";
import { ProtobufError } from "../../base/protobuf.ts";
import { limits } from "../limits.ts";
import { isUnionField, isZeroSignificant, jsonSchemaProps } from "../../api/go_shape.ts";
import { type Embedded, embeddedMessagesByType } from "./embedded.ts";
import { readFields } from "./wire.ts";

/** The prefix `k8s\0` of every Kubernetes protobuf body. */
const magic = [0x6b, 0x38, 0x73, 0x00] as const;

/** Decodes the magic prefix and a runtime.Unknown envelope to JSON. @param type a full name @throws ProtobufError */
export function decodeProtobuf(body: Uint8Array, type: string): Json {
  if (magic.some((byte, index) => body[index] !== byte)) {
    throw new ProtobufError("provided data does not appear to be a protobuf message, expected prefix 6b 38 73 00");
  }
  let apiVersion = "";
  let kind = "";
  let raw = body.subarray(0, 0);
  for (const { number, value } of readFields(body.subarray(magic.length))) {
    if (number === 1 && value instanceof Uint8Array) {
      for (const field of readFields(value)) {
        if (field.number === 1) apiVersion = textOf(field.value);
        if (field.number === 2) kind = textOf(field.value);
      }
    } else if (number === 2 && value instanceof Uint8Array) {
      raw = value;
    }
  }
  const object = decodeMessage(raw, schemaOf(type), 0);
  return { ...(kind === "" ? {} : { kind }), ...(apiVersion === "" ? {} : { apiVersion }), ...object };
}

interface NumberedField {
  readonly name: string;
  readonly type: FieldType;
  readonly required: boolean;
  /** The full name of the struct that has this field. */
  readonly owner: string;
}

/** Indexes a type's fields by protobuf number, using `numbers` instead for an embedded message. */
function numbered(schema: TypeSchema, numbers: Readonly<Record<string, number>> | null): Map<number, NumberedField> {
  const fields = new Map<number, NumberedField>();
  for (const { name, type, required, pb } of schema.fields.values()) {
    const number = numbers === null ? pb : numbers[name];
    if (number !== undefined) fields.set(number, { name, type, required, owner: schema.name });
  }
  return fields;
}

function decodeMessage(bytes: Uint8Array, schema: TypeSchema, depth: number): Json {
  if (depth > limits.depth) throw new ProtobufError("exceeded max depth");
  const object: Json = {};
  decodeParts(object, bytes, schema, null, embeddedMessagesByType[schema.name], depth);
  return object;
}

/** Decodes a message's fields, and those of any Go-embedded message, into one object. */
function decodeParts(
  object: Json,
  bytes: Uint8Array,
  schema: TypeSchema,
  numbers: Readonly<Record<string, number>> | null,
  embedded: Embedded | undefined,
  depth: number,
): void {
  decodeInto(object, bytes, numbered(schema, numbers), depth, (number, value) => {
    if (embedded === undefined || number !== embedded.number) return;
    decodeParts(object, value, schema, embedded.fields, embedded.within, depth);
  });
}

function decodeInto(
  object: Json,
  bytes: Uint8Array,
  fields: ReadonlyMap<number, NumberedField>,
  depth: number,
  other: (number: number, value: Uint8Array) => void,
): void {
  for (const { number, value } of readFields(bytes)) {
    const field = fields.get(number);
    if (field === undefined) {
      if (value instanceof Uint8Array) other(number, value);
      continue;
    }
    const { name, type } = field;
    if (type.kind === "list") {
      const list = object[name] ??= [];
      if (Array.isArray(list)) list.push(decodeValue(value, type.of, depth));
    } else if (type.kind === "map") {
      addEntry(object, name, value, type.of, depth);
    } else {
      const decoded = isUnionField(field.owner, name)
        ? decodeUnion(name, bytesOf(value), depth)
        : decodeValue(value, type, depth);
      if (decoded !== undefined && (field.required || !isUnset(field.owner, name, decoded))) object[name] = decoded;
    }
  }
}

/** Returns whether a value is a scalar zero that means unset. Go always encodes non-pointer fields. */
function isUnset(owner: string, name: string, value: unknown): boolean {
  return (value === "" || value === 0 || value === false) && !isZeroSignificant(owner, name);
}

function addEntry(object: Json, name: string, value: bigint | Uint8Array, of: FieldType, depth: number): void {
  let key = "";
  let item: unknown;
  for (const field of readFields(bytesOf(value))) {
    if (field.number === 1) key = textOf(field.value);
    if (field.number !== 2) continue;
    if (name === "dependencies") item = decodeUnion(name, bytesOf(field.value), depth);
    else item = of.kind === "list" ? itemsOf(field.value, of.of, depth) : decodeValue(field.value, of, depth);
  }
  const map = object[name] ??= {};
  // The key is set with defineProperty below, so that `__proto__` is treated as an ordinary key.
  const itemOrZero = item ?? (of.kind === "string" || of.kind === "bytes" ? "" : {});
  Object.defineProperty(map, key, { value: itemOrZero, enumerable: true, writable: true, configurable: true });
}

/** Decodes a list-valued map entry, which is wrapped in its own message (ExtraValue). */
function itemsOf(value: bigint | Uint8Array, of: FieldType, depth: number): unknown[] {
  const found: unknown[] = [];
  for (const field of readFields(bytesOf(value))) {
    if (field.number === 1) found.push(decodeValue(field.value, of, depth));
  }
  return found;
}

/** See {@linkcode isUnionField}. */
function decodeUnion(name: string, bytes: Uint8Array, depth: number): unknown {
  if (name === "status") return {};
  const schemas: Json[] = [];
  const texts: string[] = [];
  let single: unknown;
  let allows = false;
  const message = (value: bigint | Uint8Array) => decodeMessage(bytesOf(value), schemaOf(jsonSchemaProps), depth + 1);
  for (const { number, value } of readFields(bytes)) {
    if (name === "additionalProperties" || name === "additionalItems") {
      if (number === 1) allows = numberOf(value) !== 0n;
      if (number === 2) single = message(value);
    } else if (number === 1) {
      single = message(value);
    } else if (number === 2 && name === "items") {
      schemas.push(message(value));
    } else if (number === 2) {
      texts.push(textOf(value));
    }
  }
  if (single !== undefined) return single;
  if (name === "items") return schemas;
  return name === "dependencies" ? texts : allows;
}

function decodeValue(value: bigint | Uint8Array, type: FieldType, depth: number): unknown {
  switch (type.kind) {
    case "string":
      return textOf(value);
    case "bool":
      return numberOf(value) !== 0n;
    case "int32":
      return Number(BigInt.asIntN(32, numberOf(value)));
    case "int64":
      return numberOrBigint(BigInt.asIntN(64, numberOf(value)));
    case "double":
      return doubleOf(bytesOf(value));
    case "bytes":
      return bytesOf(value).toBase64();
    case "time":
    case "microtime":
      return timeOf(bytesOf(value), type.kind);
    case "quantity":
      return textAt(bytesOf(value), 1);
    case "int-or-string":
      return intOrString(bytesOf(value));
    case "any":
      return anyOf(bytesOf(value));
    case "ref": {
      const schema = schemaOf(type.type);
      return schema.opaque ? anyOf(bytesOf(value)) : decodeMessage(bytesOf(value), schema, depth + 1);
    }
    case "list":
    case "map":
      throw new ProtobufError("proto: a list of lists has no wire form");
  }
}

function numberOf(value: bigint | Uint8Array): bigint {
  if (typeof value !== "bigint") throw new ProtobufError("proto: wrong wireType for a number");
  return value;
}

function bytesOf(value: bigint | Uint8Array): Uint8Array {
  if (typeof value === "bigint") throw new ProtobufError("proto: wrong wireType for a message");
  return value;
}

/** A file in a ConfigMap may begin with a byte order mark, which is a part of its value. */
const stringDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

function textOf(value: bigint | Uint8Array): string {
  return stringDecoder.decode(bytesOf(value));
}

function textAt(bytes: Uint8Array, number: number): string {
  for (const field of readFields(bytes)) if (field.number === number) return textOf(field.value);
  return "";
}

function doubleOf(bytes: Uint8Array): number {
  if (bytes.length !== 8) throw new ProtobufError("unexpected EOF");
  return new DataView(bytes.buffer, bytes.byteOffset, 8).getFloat64(0, true);
}

/** Decodes a timestamp. Returns undefined for an empty message or Go's zero time. */
function timeOf(bytes: Uint8Array, kind: "time" | "microtime"): string | undefined {
  let seconds = 0n;
  let nanos = 0n;
  let hasFields = false;
  for (const { number, value } of readFields(bytes)) {
    hasFields = true;
    if (number === 1) seconds = BigInt.asIntN(64, numberOf(value));
    if (number === 2) nanos = numberOf(value);
  }
  // -62135596800 is Go's zero time (year 1) in Unix seconds.
  if (!hasFields || seconds <= -62135596800n) return undefined;
  const unixMs = Number(seconds) * 1000;
  if (Math.abs(unixMs) > 8.64e15) throw new ProtobufError("time out of range");
  if (kind === "time") return formatTime(unixMs);
  const micros = Number(nanos / 1000n);
  return formatMicroTime(unixMs + Math.floor(micros / 1000), micros % 1000);
}

function intOrString(bytes: Uint8Array): number | string {
  let isText = false;
  let number = 0;
  let text = "";
  for (const field of readFields(bytes)) {
    if (field.number === 1) isText = numberOf(field.value) === 1n;
    if (field.number === 2) number = Number(BigInt.asIntN(32, numberOf(field.value)));
    if (field.number === 3) text = textOf(field.value);
  }
  return isText ? text : number;
}

/** Decodes a FieldsV1 or RawExtension, which holds JSON text in field 1. */
function anyOf(bytes: Uint8Array): unknown {
  const text = textAt(bytes, 1);
  return text === "" || tryParseJson(text) === undefined ? undefined : parseWithBigints(text);
}
