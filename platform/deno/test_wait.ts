import { pollUntil } from "../async/mod.ts";
import { createClock, createTimers } from "./clock.ts";
import { EventDescriptor } from "./event_descriptor.ts";

export interface UntilOptions {
  /** Completes "Timed out waiting for ...". Default: the source of the check. */
  readonly description?: string | (() => string);
  /** Default 30 s. */
  readonly timeoutMs?: number;
  /** Default 2 ms. */
  readonly intervalMs?: number;
}

/** {@linkcode pollUntil} on the real clock, with defaults for tests. */
export function until<T>(
  check: () => T | false | null | undefined | Promise<T | false | null | undefined>,
  { description = String(check), timeoutMs = 30_000, intervalMs = 2 }: UntilOptions = {},
): Promise<T> {
  return pollUntil({ clock: createClock(), timers: createTimers() }, { description, timeoutMs, intervalMs }, check);
}

/** Waits for the threads of closed watches of files and networks, which a busy machine may run late. */
export async function untilWatchesAreReleased(): Promise<void> {
  await until(() => EventDescriptor.closing.size === 0);
}
