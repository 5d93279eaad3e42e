import { decode, type Decoded, type DecodeOptions, decodeValue } from "../api/codec/mod.ts";
import type { KubeObject } from "../api/meta.ts";
import { badRequest } from "../api/status.ts";
import { ProtobufError } from "../base/protobuf.ts";
import { decodeProtobuf } from "./protobuf/decode.ts";

/** Decodes a JSON, YAML, msgpack or protobuf request body as `type`. @throws ApiError 400, 415 */
export function decodeRequest<T extends KubeObject>(
  body: Uint8Array,
  contentType: string,
  type: string,
  options: DecodeOptions,
): Decoded<T> {
  if (!/^application\/vnd\.kubernetes\.protobuf/i.test(contentType)) return decode<T>(body, contentType, type, options);
  try {
    // Protobuf skips the fields of other versions silently.
    return decodeValue<T>(decodeProtobuf(body, type), type, { ...options, fieldValidation: "Ignore" });
  } catch (error) {
    if (error instanceof ProtobufError) throw badRequest(error.message);
    throw error;
  }
}
