/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { CliError, type ExitCode, exitCode, failedError, notReadyError, usageError } from "./errors.ts";
export { parseObjectOrEmpty } from "./json.ts";
