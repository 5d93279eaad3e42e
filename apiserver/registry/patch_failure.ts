import { stringifyWithBigints } from "../../api/codec/json.ts";
import { invalid as invalidField } from "../../api/field_errors.ts";
import { ApiError, invalid } from "../../api/status.ts";
import { formatGoValue } from "../../api/go_text.ts";

export interface PatchAttempt {
  readonly strategic: boolean;
  readonly patch: unknown;
  readonly result: unknown;
}

/**
 * Converts a 400 from decoding a patched object into upstream's 422 on the field `patch`, which kubectl prints
 * differently. The error quotes the patch for a strategic merge, and otherwise the whole result.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/endpoints/handlers/patch.go
 */
export function patchDecodeFailure(error: unknown, { strategic, patch, result }: PatchAttempt): unknown {
  if (!(error instanceof ApiError) || error.status.reason !== "BadRequest") return error;
  const why = error.message.replace(/^\S+ in version "\S*" cannot be handled as a \S+: /, "");
  const value = strategic ? formatGoValue(patch) : stringifyWithBigints(result);
  const detail = strategic ? converterText(why) : why;
  return invalid({ group: "", kind: "" }, "", [invalidField("patch", value, detail)]);
}

const mismatch = /^json: cannot unmarshal (\S+) into .* of type (\S+)$/;
const goKinds: Readonly<Record<string, string>> = {
  string: "string",
  number: "int64",
  bool: "bool",
  object: "map",
  array: "slice",
};

/** Rewords a JSON decoder type error as Go's unstructured converter reports it. */
function converterText(why: string): string {
  const match = mismatch.exec(why);
  if (match === null) return why;
  const [, given = "", type = ""] = match;
  const kind = goKinds[given] ?? given;
  if (type.startsWith("map[")) return `cannot restore map from ${kind}`;
  if (type.startsWith("[]")) return `cannot restore slice from ${kind}`;
  if (type.includes(".")) return `cannot restore struct from: ${kind}`;
  // Go can convert an integer to a one-character string, so this case fails later with another message.
  if (kind === "int64" && type === "string") return "cannot convert int64 to string";
  return `unrecognized type: ${type}`;
}
