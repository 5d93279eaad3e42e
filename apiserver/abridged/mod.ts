/** The shortcuts of the abridged simulation. Some skip validation, so tools/import_rules.ts keeps them from a live apiserver. */
export { type Caller, type ObjectAccess, openObjectAccess } from "./object_access.ts";
export type { ObjectChange } from "./object_watcher.ts";
