import { asRecord } from "../../api/json_value.ts";
import { fromUtf8 } from "../../base/bytes.ts";

/** Parses a JSON object. Returns `{}` for null, invalid JSON or any other JSON value. */
export function parseObjectOrEmpty(json: string | Uint8Array | null): Readonly<Record<string, unknown>> {
  try {
    return asRecord(JSON.parse(json instanceof Uint8Array ? fromUtf8(json) : json ?? "null"));
  } catch {
    return {};
  }
}
