import { errorMessage } from "../../base/errors.ts";
import { DiskError } from "../../platform/mod.ts";
import { forInstalledUser } from "./manual.ts";

/** Exit codes of every `cluster` verb; scripts rely on them. */
export const exitCode = {
  ok: 0,
  failed: 1,
  usage: 2,
  /** Not found, or not ready in time. */
  notReady: 3,
  /** An invariant or the linearizability check was violated. */
  violated: 4,
  interrupted: 130,
} as const;

export type ExitCode = typeof exitCode[keyof typeof exitCode];

interface CliErrorOptions {
  readonly hint?: string | undefined;
  readonly cause?: unknown;
}

/** An expected failure: printed as one sentence (and a hint), never with a stack. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly code: ExitCode;
  readonly hint: string | undefined;
  constructor(code: ExitCode, message: string, options: CliErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.hint = options.hint === undefined ? undefined : forInstalledUser(options.hint);
  }
}

/** The command was used wrongly, or its input is invalid. */
export const usageError = errorWith(exitCode.usage);
export const failedError = errorWith(exitCode.failed);
export const notReadyError = errorWith(exitCode.notReady);

function errorWith(code: ExitCode): (message: string, options?: CliErrorOptions) => CliError {
  return (message, options) => new CliError(code, message, options);
}

export interface SystemFailure {
  /** The reason, without Deno's error numbers and names of calls. */
  readonly reason: string;
  /** The affected path, or "". */
  readonly path: string;
  readonly way: string;
}

export function isDiskFull(error: unknown): boolean {
  return /No space left|[Qq]uota exceeded/.test(errorMessage(error));
}

export function systemFailure(cause: unknown): SystemFailure {
  const text = errorMessage(cause instanceof DiskError && isSystemError(cause.cause) ? cause.cause : cause);
  const [, reason = text, path = ""] = /^(.*?)(?: \(os error \d+\))?(?:: \w+ '(.*?)'.*)?$/s.exec(text) ?? [];
  if (isDiskFull(reason)) return { reason, path, way: "make room on the disk" };
  if (/Too many open files/.test(reason)) return { reason, path, way: "raise the limit: ulimit -n 65536" };
  if (/Not a directory/.test(reason)) return { reason, path, way: "move the file that is in the way" };
  return {
    reason,
    path,
    way: /Permission denied/.test(reason) ? "check the owner and mode of it and its directory" : "make it writable",
  };
}

/** Returns whether the error came from the operating system, rather than from a bug in this program. */
export function isSystemError(error: unknown): boolean {
  return error instanceof Error && (/\(os error \d+\)/.test(error.message) || error.name in Deno.errors);
}
