/** Encodes msgpack using JSON's data model: the same field names, with times and quantities as strings. */
import { Decoder, Encoder } from "@msgpack/msgpack";
import { codecLimits } from "./limits.ts";

/** Thrown for invalid msgpack, or for a value that JSON cannot represent. */
export class MsgpackError extends Error {
  override readonly name = "MsgpackError";
}

/** Undefined fields are left out, as JSON.stringify leaves them out. */
export function encodeMsgpack(value: unknown): Uint8Array<ArrayBuffer> {
  const options = { ignoreUndefined: true, maxDepth: codecLimits.depthMax };
  try {
    return new Encoder(options).encode(value);
  } catch {
    // Use bigint mode only as a fallback, because it writes every number beyond 32 bits as a float.
    return new Encoder({ ...options, useBigInt64: true }).encode(value);
  }
}

/** @throws MsgpackError for broken bytes, trailing bytes, and for binary or extension values */
export function decodeMsgpack(bytes: Uint8Array): unknown {
  let value: unknown;
  try {
    value = new Decoder().decode(bytes);
  } catch (cause) {
    throw new MsgpackError(`Cannot decode msgpack: ${cause instanceof Error ? cause.message : "unknown fault"}`, {
      cause,
    });
  }
  checkJsonModel(value, 0);
  return value;
}

function checkJsonModel(value: unknown, depth: number): void {
  if (typeof value !== "object" || value === null) return;
  if (depth > codecLimits.depthMax) throw new MsgpackError("exceeded max depth");
  if (Array.isArray(value)) {
    for (const item of value) checkJsonModel(item, depth + 1);
    return;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    throw new MsgpackError("Cannot decode msgpack: binary and extension values have no place in an object");
  }
  for (const item of Object.values(value)) checkJsonModel(item, depth + 1);
}
