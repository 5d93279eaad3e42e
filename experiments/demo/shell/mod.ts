/**
 * Runs shell scripts and their utilities in memory, on a platform's clock and with no way to the network. The shell is
 * just-bash, which is large, so a page imports this module only when it is needed.
 */
export { MountableFs } from "just-bash";
export { newFileSystem } from "./files.ts";
export { hasProgram, runProcess, Shell } from "./processes.ts";
export { interruptedCode } from "./types.ts";
export type { Dialect, FileSystem, Host, Process, ShellProgram, ShellStreams } from "./types.ts";
