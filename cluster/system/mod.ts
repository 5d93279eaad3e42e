/** The errors, deadlines, files, locks and processes that all commands use. */
export { type Command, runCommand } from "./command.ts";
export * from "./deadlines.ts";
export { isDiskFull, isSystemError, systemFailure } from "./system_errors.ts";
export * from "./files.ts";
export { findOnPath } from "./find_program.ts";
export * from "./host.ts";
export { controllersOf, delegationProblems, probeCgroup } from "./limits.ts";
export { type FileLock, lockFile, withLock } from "./locks.ts";
export { forInstalledUser, productDirectory } from "./manual.ts";
export { cliInvocation, commandEnvVar, programName, withOwnCommand } from "./own_name.ts";
export * from "./processes.ts";
export { linuxHint, requireLinux, requireUnix, whyPortable } from "./requirements.ts";
export { type Account, accountOf, chownToSudoCaller, makeCallersDirectory, sudoCaller } from "./sudo.ts";
export {
  decodeUserText,
  isStream,
  readBounded,
  readStandardInput,
  readStandardInputBytes,
  readUserBytes,
  readUserFile,
  readUserFileIfPresent,
  requireWritableFile,
  toAbsolutePath,
  writeUserFile,
} from "./user_file.ts";
export * from "./portable.ts";
export { parentPidVariable } from "./launcher.ts";
