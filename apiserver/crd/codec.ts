import { isInt64, stringifyWithBigints } from "../../api/codec/json.ts";
import {
  type Decoded,
  decodeTyped,
  type FieldValidation,
  parseUntypedBody,
  TypeMismatchError,
} from "../../api/codec/mod.ts";
import { codecLimits } from "../../api/codec/limits.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import { normalizeZeros } from "../../api/zero_values.ts";
import { fieldErrorText, invalid } from "../../api/field_errors.ts";
import { badRequest, invalid as invalidObject } from "../../api/status.ts";
import { clone, getPath, isRecord, type Json, sortKeys, text } from "../../api/json_value.ts";
import { formatUnquotedValue, quote } from "../../api/go_text.ts";
import type { ObjectCodec } from "../registry/strategy.ts";
import { dropNulls, setDefaults } from "./default.ts";
import { prune } from "./prune.ts";
import type { Schema } from "./schema.ts";
import { objectMetaTypeName, walkValue } from "./validate_extensions.ts";

/** Creates a codec that defaults and prunes custom resources. Pruned fields are reported as unknown. */
export function customCodec(info: ResourceInfo, schema: () => Schema): ObjectCodec {
  return {
    decode: (body, contentType, validation) => {
      const { value, strictErrors } = parseUntypedBody(body, contentType, info.kind);
      return read(value, strictErrors, info, schema(), validation);
    },
    // Clone the value, because a patch result may share subtrees with the original object.
    decodeValue: (value, validation) => {
      checkBounds(value);
      return read(clone(value), [], info, schema(), validation);
    },
    decodeApplied: (given, stage) => {
      checkBounds(given);
      const value = clone(given);
      readMetadata(value, info, "");
      if (stage === "config") return value;
      prune(value, schema());
      forEmbedded(value, schema(), (inner, path) => readMetadata(inner, info, path));
      return value;
    },
  };
}

function read(
  value: unknown,
  syntax: readonly string[],
  info: ResourceInfo,
  schema: Schema,
  validation: FieldValidation,
): Decoded<KubeObject> {
  if (!isRecord(value)) throw badRequest(`the object provided is unrecognized (must be of type ${info.kind})`);
  checkBounds(value);
  checkTypeMeta(value, info);
  dropNulls(value, schema);
  setDefaults(value, schema);
  const unknown: string[] = [];
  const report = (path: string) => void (unknown.length < 100 && unknown.push(`unknown field ${quote(path)}`));
  prune(value, schema, report);
  const inMetadata = readMetadata(value, info, "");
  const inEmbedded = forEmbedded(value, schema, (inner, path) => readEmbedded(inner, info, path));
  const strictErrors = [...syntax, ...inMetadata, ...unknown.sort(), ...inEmbedded.sort()];
  if (strictErrors.length > 0 && validation === "Strict") {
    throw cannotHandleError(info, `strict decoding error: ${strictErrors.join(", ")}`);
  }
  value["apiVersion"] = apiVersionOf(info);
  value["kind"] = info.kind;
  // The cast is safe: the metadata was decoded by its schema, and the other fields are untyped.
  return { object: value as KubeObject, warnings: validation === "Warn" ? strictErrors : [] };
}

function checkTypeMeta(value: Json, info: ResourceInfo): void {
  const { apiVersion = "", kind = "" } = value;
  const expectedApiVersion = apiVersionOf(info);
  if (kind === "") {
    const why = `Object 'Kind' is missing in '${stringifyWithBigints(value)}'`;
    throw badRequest(`the object provided is unrecognized (must be of type ${info.kind}): ${why}`);
  }
  if (apiVersion !== expectedApiVersion) {
    throw badRequest(
      `the API version in the data (${
        formatUnquotedValue(apiVersion)
      }) does not match the expected API version (${expectedApiVersion})`,
    );
  }
  if (kind !== info.kind) {
    throw invalidObject(
      { group: info.group, kind: formatUnquotedValue(kind) },
      text(getPath(value, "metadata", "name")),
      [
        invalid("kind", kind, `must be ${info.kind}`),
      ],
    );
  }
}

export function cannotHandleError(info: ResourceInfo, why: string): Error {
  return badRequest(`${info.kind} in version ${quote(info.version)} cannot be handled as a ${info.kind}: ${why}`);
}

/** Decodes `metadata` in place and returns its unknown fields. `path` is "" for the root object. */
function readMetadata(value: Json, info: ResourceInfo, path: string): string[] {
  const { metadata } = value;
  if (metadata === undefined) return [];
  const at = path === "" ? "metadata" : `${path}.metadata`;
  try {
    const { object, unknownFields } = decodeTyped(metadata ?? {}, objectMetaTypeName);
    normalizeZeros(object, objectMetaTypeName);
    value["metadata"] = object;
    return unknownFields.map((it) => it.replace('"', () => `"${at}.`));
  } catch (error) {
    if (!(error instanceof TypeMismatchError)) throw error;
    throw cannotHandleError(
      info,
      path === "" ? error.message : fieldErrorText(invalid(at, sortKeys(metadata), error.message)),
    );
  }
}

/** Calls `read` on each embedded resource and collects the unknown fields that it returns. */
function forEmbedded(root: Json, schema: Schema, read: (value: Json, path: string) => string[]): string[] {
  const unknown: string[] = [];
  walkValue(root, schema, "", (value, { embedded }, path) => {
    if (embedded && value !== root && isRecord(value)) unknown.push(...read(value, path));
  });
  return unknown.slice(0, codecLimits.strictErrorsMax);
}

function readEmbedded(value: Json, info: ResourceInfo, path: string): string[] {
  for (const name of ["apiVersion", "kind"]) {
    if (value[name] === undefined || typeof value[name] === "string") continue;
    throw cannotHandleError(
      info,
      fieldErrorText(invalid(`${path}.${name}`, sortKeys(value[name]), "must be a string")),
    );
  }
  return readMetadata(value, info, path);
}

/** Turns integers beyond 64 bits into floats, as Go does, and rejects nesting too deep for later recursion. */
function checkBounds(value: unknown, depth = 0): void {
  if (typeof value !== "object" || value === null) return;
  if (depth > codecLimits.depthMax) throw badRequest("json: exceeded max depth");
  for (const [key, inner] of Object.entries(value)) {
    const number = typeof inner === "bigint" && !isInt64(inner) ? Number(inner) : inner;
    if (typeof number === "number" && !Number.isFinite(number)) {
      throw badRequest(`json: cannot unmarshal number ${inner} into Go value of type float64`);
    }
    if (number !== inner) Reflect.set(value, key, number);
    checkBounds(inner, depth + 1);
  }
}
