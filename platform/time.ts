export type Millis = number;

export interface Clock {
  /** Wall clock, milliseconds since the epoch. May step; for timestamps that people and other programs read. */
  now(): Millis;
  /** Milliseconds since an arbitrary start, fractional, never steps back. For every duration and deadline. */
  monotonic(): Millis;
}

export interface Timer {
  /** Idempotent; a cancelled timer never fires. */
  cancel(): void;
}

export interface Timers {
  /** Runs `fn` once, `delayMs` from now at the earliest. */
  schedule(delayMs: Millis, fn: () => void): Timer;
  /** Resolves after `delayMs`; rejects with the signal's reason when it aborts first. */
  sleep(delayMs: Millis, signal?: AbortSignal): Promise<void>;
}
