/** Applies patches to plain JSON values. Results must pass through the codec's `decodeValue` before being stored. */
export { PatchError, patchErrorToApiError, type PatchFault } from "./errors.ts";
export { applyJsonPatch, readJsonPatch } from "./json_patch.ts";
export { patchLimits } from "./limits.ts";
export { applyMergePatch, createMergePatch } from "./merge_patch.ts";
export { applyStrategicMergePatch } from "./strategic.ts";
export { clone, equalJson } from "../json_value.ts";
