export { type BackupSummary, readBackup } from "./format.ts";
export { bumpRevision, readState, type RestoredState, seedMember } from "./restore.ts";
export { saveBackup } from "./save.ts";
export type { SeedState } from "./restore.ts";
export { inspectMember, type MemberHealth, readSurvivor, saveSurvivor } from "./survivor.ts";
