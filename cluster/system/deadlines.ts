import { CliError, exitCode } from "./errors.ts";

/** The default of `--wait`. All other deadlines assume a machine on which this is enough. */
export const defaultWaitMs = 60_000;
/** Timers overflow at 2^31 ms, and then fire at once. */
const maxDeadlineMs = 2 ** 31 - 1;

// deno-lint-ignore sauropod/no-module-state -- how slow the machine is holds for the whole process
let deadlineScale = 1;

/** Lengthens every deadline of this process in proportion to `--wait`. It never shortens one. */
export function scaleDeadlines(waitMs: number): void {
  deadlineScale = Math.max(deadlineScale, waitMs / defaultWaitMs);
}

// deno-lint-ignore sauropod/no-module-state -- a process of the CLI runs one command
let commandWaitMs = defaultWaitMs;

/** Applies a command's `--wait`, which lengthens every deadline, or shortens the wait for other commands. */
export function setCommandWait(waitMs: number): void {
  scaleDeadlines(waitMs);
  commandWaitMs = Math.min(waitMs, defaultWaitMs);
}

/** Returns how long to wait for another command on the same cluster, before scaling. */
export function otherCommandWaitMs(): number {
  return commandWaitMs;
}

export function scaledTimeout(ms: number): number {
  return Math.min(Math.round(ms * deadlineScale), maxDeadlineMs);
}

export class DeadlineError extends CliError {
  /** @param what completes the phrase "waiting for ..." */
  constructor(what: string, ms: number, hint = "--wait gives more time") {
    super(exitCode.notReady, `Timed out after ${Math.round(ms / 1000)} s waiting for ${what}`, { hint });
  }
}

/** `work` is not cancelled on timeout. @param ms the timeout before scaling by `--wait` @throws DeadlineError */
export async function withDeadline<T>(what: string, ms: number, work: Promise<T>): Promise<T> {
  const expired = Promise.withResolvers<never>();
  const timer = setTimeout(() => expired.reject(new DeadlineError(what, scaledTimeout(ms))), scaledTimeout(ms));
  try {
    return await Promise.race([work, expired.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** The timeout for a program that may have to download npm packages first. */
export const downloadTimeoutMs = 600_000;

/** Runs a program, killing it on timeout. @param ms the timeout before scaling by `--wait` @throws DeadlineError */
export async function runWithTimeout(
  what: string,
  ms: number,
  program: string,
  options: Deno.CommandOptions,
): Promise<Deno.CommandOutput> {
  const expiry = new AbortController();
  const output = new Deno.Command(program, { stdout: "piped", stderr: "piped", ...options, signal: expiry.signal })
    .spawn().output();
  return await withDeadline(what, ms, output).catch((error) => {
    expiry.abort();
    throw error;
  });
}
