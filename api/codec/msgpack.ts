/** Encodes msgpack using JSON's data model: the same field names, with times and quantities as strings. */
import { Decoder, Encoder } from "@msgpack/msgpack";
import { numberOrBigint } from "./json.ts";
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

/** Decodes a request body. As in JSON, an integer beyond 2^53 - 1 becomes a bigint. @throws MsgpackError */
export function decodeMsgpackExact(bytes: Uint8Array): unknown {
  return withExactIntegers(decodeMsgpack(bytes, { useBigInt64: true }));
}

/** Makes large integers exact, in place. Our client sends them as doubles, which round int64's maximum to 2^63. */
function withExactIntegers(value: unknown): unknown {
  if (typeof value === "bigint") return numberOrBigint(value);
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) <= 2 ** 63) {
    return BigInt(value) - (value === 2 ** 63 ? 1n : 0n);
  }
  if (typeof value !== "object" || value === null) return value;
  for (const [key, item] of Object.entries(value)) {
    const exact = withExactIntegers(item);
    if (exact !== item) Reflect.set(value, key, exact);
  }
  return value;
}

/** @throws MsgpackError for broken bytes, trailing bytes, and for binary or extension values */
export function decodeMsgpack(bytes: Uint8Array, options?: { readonly useBigInt64: boolean }): unknown {
  let value: unknown;
  try {
    value = new Decoder(options).decode(bytes);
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
