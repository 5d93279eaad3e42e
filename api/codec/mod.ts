/** Decodes request bodies and encodes objects, by media type and schema. */
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { quote } from "../go_text.ts";
import type { KubeObject } from "../meta.ts";
import { findSchema, type GroupVersionKind, schemaOf, type SchemaVersion } from "../schema.ts";
import { badRequest, unsupportedMediaType } from "../status.ts";
import { encodeJson, JsonSyntaxError, parseJson } from "./json.ts";
import { decodeMsgpackExact, encodeMsgpack, MsgpackError } from "./msgpack.ts";
import { decodeTyped, type TypedObject, TypeMismatchError } from "./typed.ts";
import { encodeYaml, parseYaml, YamlSyntaxError } from "./yaml.ts";

export { encodeJson, parseJson } from "./json.ts";
export { decodeMsgpack, encodeMsgpack } from "./msgpack.ts";
export { decodeTyped, TypeMismatchError } from "./typed.ts";
export { encodeYaml, parseYaml } from "./yaml.ts";

export type FieldValidation = "Ignore" | "Warn" | "Strict";

export const mediaTypes = {
  json: "application/json",
  yaml: "application/yaml",
  msgpack: "application/vnd.msgpack",
} as const;

/** A 415 response lists these media types, in upstream's order. */
const supportedMediaTypes = [mediaTypes.json, mediaTypes.yaml, "application/vnd.kubernetes.protobuf"];

export interface DecodeOptions {
  readonly fieldValidation: FieldValidation;
  /** The expected kind, by default the type's own. A missing apiVersion or kind is filled in from it. */
  readonly expect?: GroupVersionKind;
  /** Makes the fields of other versions of Kubernetes unknown. */
  readonly at?: SchemaVersion | undefined;
}

export interface Decoded<T> {
  readonly object: T;
  /** For `Warning: 299` headers, with fieldValidation Warn; else empty. */
  readonly warnings: readonly string[];
}

/** A parsed body that has not been checked against a schema yet. */
export interface ParsedBody {
  readonly value: unknown;
  readonly strictErrors: readonly string[];
}

/**
 * Decodes a body. @param type full type name, e.g. `io.k8s.api.core.v1.Pod`
 * @throws ApiError 400 if it is malformed or, with Strict, has unknown or duplicate fields; 415 for other media types
 */
export function decode<T = KubeObject>(
  body: Uint8Array,
  contentType: string,
  type: string,
  options: DecodeOptions,
): Decoded<T> {
  const expect = options.expect ?? schemaOf(type).gvks[0];
  const parsedBody = parseBody(body, contentType, expect?.kind ?? type);
  return toTypedObject<T>(parsedBody, type, expect, options);
}

/** Like {@linkcode decode}, for an already parsed value such as a patch result. @throws ApiError 400 */
export function decodeValue<T = KubeObject>(value: unknown, type: string, options: DecodeOptions): Decoded<T> {
  const expect = options.expect ?? schemaOf(type).gvks[0];
  return toTypedObject<T>({ value, strictErrors: [] }, type, expect, options);
}

/** Parses a body without a schema, for custom resources. @param kind used in errors @throws ApiError 400, 415 */
export function parseUntypedBody(body: Uint8Array, contentType: string, kind: string): ParsedBody {
  return parseBody(body, contentType, kind);
}

export function encode(value: unknown, mediaType: string): Uint8Array {
  switch (mediaType) {
    case mediaTypes.yaml:
      return utf8(encodeYaml(value));
    case mediaTypes.msgpack:
      return encodeMsgpack(value);
    default:
      return encodeJson(value);
  }
}

function parseBody(body: Uint8Array, contentType: string, kind: string): ParsedBody {
  // Without a Content-Type the body is taken for JSON, as upstream does.
  const media = (contentType.split(";")[0] as string).trim().toLowerCase() || mediaTypes.json;
  try {
    switch (media) {
      case mediaTypes.json: {
        const parsed = parseJson(fromUtf8(body));
        return {
          value: parsed.value,
          strictErrors: parsed.duplicates.map((path) => `duplicate field ${quote(path)}`),
        };
      }
      case mediaTypes.yaml: {
        const parsed = parseYaml(fromUtf8(body));
        const strictErrors = parsed.duplicates.length === 0
          ? []
          : [`yaml: unmarshal errors:\n${parsed.duplicates.map((text) => `  ${text}`).join("\n")}`];
        return { value: parsed.value, strictErrors };
      }
      case mediaTypes.msgpack:
        return { value: decodeMsgpackExact(body), strictErrors: [] };
    }
  } catch (error) {
    const head = `the object provided is unrecognized (must be of type ${kind})`;
    if (error instanceof JsonSyntaxError) {
      throw badRequest(
        `${head}: couldn't get version/kind; json parse error: ${error.message} (${summarize(body)})`,
      );
    }
    if (error instanceof YamlSyntaxError || error instanceof MsgpackError) {
      throw badRequest(`${head}: ${error.message} (${summarize(body)})`);
    }
    throw error;
  }
  throw unsupportedMediaType(supportedMediaTypes);
}

/** Returns the start of an undecodable body: as text if it looks like JSON, otherwise in hexadecimal. */
function summarize(body: Uint8Array): string {
  if (body.length === 0) return "<empty>";
  const start = body.subarray(0, 30);
  const more = body.length > 30 ? " ..." : "";
  if (body[0] === 0x7b) return fromUtf8(start) + more;
  return [...start].map((byte) => byte.toString(16).padStart(2, "0")).join("") + more;
}

function toTypedObject<T>(
  plain: ParsedBody,
  type: string,
  expect: GroupVersionKind | undefined,
  { fieldValidation, at }: DecodeOptions,
): Decoded<T> {
  const value = plain.value ?? {};
  const given = typeMetaOf(value);
  if (expect !== undefined) checkTypeMeta(given, expect);
  let result: TypedObject;
  try {
    result = decodeTyped(value, type, at);
  } catch (error) {
    if (error instanceof TypeMismatchError) throw cannotHandle(given, expect, error.message);
    throw error;
  }
  const object = result.object;
  if (expect !== undefined && (findSchema(type)?.fields.has("kind") ?? false)) {
    // Always set both fields, as upstream does, so that an object is never stored with the wrong kind.
    object.apiVersion = expect.group === "" ? expect.version : `${expect.group}/${expect.version}`;
    object.kind = expect.kind;
  }
  const strictErrors = [...result.unknownFields, ...plain.strictErrors];
  if (strictErrors.length > 0 && fieldValidation === "Strict") {
    throw cannotHandle(given, expect, `strict decoding error: ${strictErrors.join(", ")}`);
  }
  // decodeTyped has checked every field against the schema that T was generated from.
  return { object: object as T, warnings: fieldValidation === "Warn" ? strictErrors.flatMap(warningsOf) : [] };
}

/** Splits YAML's multi-line duplicate key error into one warning per key, since a header is a single line. */
function warningsOf(strictError: string): string[] {
  return strictError.startsWith("yaml: unmarshal errors:") ? strictError.split("\n  ").slice(1) : [strictError];
}

interface TypeMeta {
  readonly apiVersion: string;
  readonly kind: string;
}

function typeMetaOf(value: unknown): TypeMeta {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return { apiVersion: "", kind: "" };
  const { apiVersion, kind } = value as { apiVersion?: unknown; kind?: unknown };
  return {
    apiVersion: typeof apiVersion === "string" ? apiVersion : "",
    kind: typeof kind === "string" ? kind : "",
  };
}

function checkTypeMeta(given: TypeMeta, expect: GroupVersionKind): void {
  const apiVersion = expect.group === "" ? expect.version : `${expect.group}/${expect.version}`;
  if (given.apiVersion !== "" && given.apiVersion !== apiVersion) {
    throw badRequest(
      `the API version in the data (${given.apiVersion}) does not match the expected API version (${apiVersion})`,
    );
  }
  if (given.kind !== "" && given.kind !== expect.kind) {
    throw cannotHandle(given, expect, `the kind in the data (${given.kind}) does not match the expected kind`);
  }
}

function cannotHandle(given: TypeMeta, expect: GroupVersionKind | undefined, why: string): Error {
  const kind = expect?.kind ?? (given.kind || "object");
  const version = expect?.version ?? given.apiVersion;
  return badRequest(`${given.kind || kind} in version ${quote(version)} cannot be handled as a ${kind}: ${why}`);
}
