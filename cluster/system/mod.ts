/** The errors, deadlines, files, locks and processes that all commands use. */
export { type Command, runCommand } from "./command.ts";
export {
  DeadlineError,
  defaultWaitMs,
  downloadMs,
  outputWithin,
  scaleDeadlines,
  scaledTimeout,
  withDeadline,
} from "./deadlines.ts";
export {
  CliError,
  type ExitCode,
  exitCode,
  failedError,
  isSystemError,
  notReadyError,
  systemFailure,
  usageError,
} from "./errors.ts";
export {
  entriesOf,
  exists,
  isSameFile,
  mayExist,
  procLink,
  readTextIfPresent,
  tryRead,
  withoutLinks,
  writeAll,
  writeTextAtomic,
} from "./files.ts";
export { findOnPath } from "./find_program.ts";
export {
  currentUid,
  hasAddress,
  hostBuild,
  hostEnvironment,
  hostFacts,
  hostPlatform,
  sourceAddressFor,
} from "./host.ts";
export { fieldsOf } from "./json.ts";
export { controllersOf, delegationProblems, probeCgroup } from "./limits.ts";
export { type FileLock, lockFile, withLock } from "./locks.ts";
export {
  asProcess,
  endProcesses,
  identify,
  isAlive,
  killProcessOnly,
  onSignals,
  parseProcess,
  recordProcess,
  residentBytes,
  runningPids,
  runningProcess,
  signalProcess,
  spawnDetached,
  waitForExit,
} from "./processes.ts";
export { type Account, accountOf, giveToCaller, makeCallersDirectory, sudoCaller } from "./sudo.ts";
export {
  absolute,
  readBounded,
  readUserBytes,
  readUserFile,
  readUserFileIfPresent,
  requireWritableFile,
  userText,
  writeUserFile,
} from "./user_file.ts";
