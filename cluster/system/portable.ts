/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export {
  CliError,
  type ExitCode,
  exitCode,
  failedError,
  notReadyError,
  NotRunningError,
  usageError,
} from "./errors.ts";
export { parseObjectOrEmpty } from "./json.ts";
