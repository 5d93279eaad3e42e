/** Recognizes and words the errors of the operating system. */
import { errorMessage } from "../../base/errors.ts";
import { DiskError } from "../../platform/mod.ts";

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
