export { type BackupSummary, readBackup } from "./format.ts";
export { bumpRevision, readBackupState, type RestoredState, seedMember } from "./restore.ts";
export { saveBackup } from "./save.ts";
export type { SeedState } from "./restore.ts";
export { inspectMember, type MemberHealth, readLogContent, readStateFromLog, saveBackupFromLog } from "./survivor.ts";
