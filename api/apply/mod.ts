/** Server-side apply and field ownership (KEP-555): pure functions over plain values and their types. */
export { type ApplyType, applyTypeOf, type ListKey, untyped } from "./types.ts";
export {
  conflictReport,
  decodeManagers,
  encodeManagers,
  type FieldConflict,
  type FieldManager,
  isManagedFieldsReset,
} from "./managers.ts";
export * from "./track.ts";
export { atomicPaths, mergeValues } from "./merge.ts";
export { compareValues, fieldSetOf } from "./walk.ts";
export { difference, type FieldSet, formatPaths, isEmpty, union } from "./field_set.ts";
export { configProblems, restoreEmptyValues } from "./config.ts";
