/** JSON merge patch, RFC 7386. */
import { patchDecodeError, PatchError } from "./errors.ts";
import { clone, equalJson, isRecord, type Json, setOwnProperty } from "../json_value.ts";

/**
 * Modifies neither argument. The result shares with the document the parts that the patch does not name.
 * @throws PatchError if the patch is not an object
 */
export function applyMergePatch(document: unknown, patch: unknown): Json {
  if (patch === null) throw new PatchError("malformed", "Invalid JSON Patch");
  if (!isRecord(patch)) throw patchDecodeError(patch, "value of type map[string]interface {}");
  return merge(document, patch);
}

function merge(target: unknown, patch: Json): Json {
  const result: Json = isRecord(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else if (isRecord(value)) {
      setOwnProperty(result, key, merge(Object.hasOwn(result, key) ? result[key] : undefined, value));
    } else setOwnProperty(result, key, clone(value));
  }
  return result;
}

/** The merge patch that turns `from` into `to`; undefined when nothing differs. Lists are replaced as a whole. */
export function createMergePatch(from: Json, to: Json): Json | undefined {
  const patch: Json = {};
  for (const key of Object.keys(from)) {
    if (!Object.hasOwn(to, key) || to[key] === undefined) setOwnProperty(patch, key, null);
  }
  for (const [key, value] of Object.entries(to)) {
    if (value === undefined) continue;
    const before = Object.hasOwn(from, key) ? from[key] : undefined;
    if (isRecord(before) && isRecord(value)) {
      const inner = createMergePatch(before, value);
      if (inner !== undefined) setOwnProperty(patch, key, inner);
    } else if (!equalJson(before, value)) {
      setOwnProperty(patch, key, clone(value));
    }
  }
  return Object.keys(patch).length === 0 ? undefined : patch;
}
