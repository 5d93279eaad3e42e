import { record } from "../../api/json_value.ts";
import { fromUtf8 } from "../../base/bytes.ts";

/** The fields of a JSON object. Whatever else the text or frame holds, also nothing or no JSON, has none. */
export function fieldsOf(json: string | Uint8Array | null): Readonly<Record<string, unknown>> {
  try {
    return record(JSON.parse(json instanceof Uint8Array ? fromUtf8(json) : json ?? "null"));
  } catch {
    return {};
  }
}
