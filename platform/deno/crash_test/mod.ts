/** A FUSE file system over a directory, whose unsynced writes can be taken back (docs/adr/0063). Only Linux has it. */
export { type CrashTestMount, mountCrashTestVolume } from "./session.ts";
export type { FileLoss } from "./file_system.ts";
