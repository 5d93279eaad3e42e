import { alignedDelayMs } from "../../base/aligned_delay.ts";
import type { Clock, Timer, Timers } from "../time.ts";

/** Starts reporting changes, and returns the handle that ends this. Returns nothing, or throws, if it cannot. */
export type WatchChanges = (changed: () => void) => Watch | undefined | Promise<Watch | undefined>;

export interface Watch {
  close(): void;
}

export interface WatchedCheckOptions {
  /** The longest delay between a change and its check, and the polling interval if nothing can be watched. */
  readonly periodMs: number;
  readonly watch: WatchChanges | undefined;
  /** Returns true to run again after a period, even without a change. It must handle its own errors. */
  readonly check: () => Promise<boolean> | boolean;
}

/** Changes come in groups, such as a socket's `bind` and `listen`, so a check waits this long after the first. */
const settleMs = 50;
/** A watch can miss changes, for example when its directory is replaced, so a check runs this often regardless. */
export const unpromptedCheckMs = 10_000;

/**
 * Runs a check at once and after changes, at most once a period, and sleeps otherwise. It notices a change no later than
 * polling would. One more check follows a period after each change, for inputs that are cached for that long.
 */
export class WatchedCheck {
  readonly #options: WatchedCheckOptions;
  readonly #deps: { readonly clock: Clock; readonly timers: Timers };
  #watch: Watch | undefined;
  #timer: Timer | undefined;
  #dueAtMs = Infinity;
  #checkedAtMs = -Infinity;
  #hasChanged = false;
  #state: "checking" | "waiting" | "stopped" = "checking";

  constructor(options: WatchedCheckOptions, deps: { readonly clock: Clock; readonly timers: Timers }) {
    this.#options = options;
    this.#deps = deps;
    void this.#start();
  }

  /** Reports a change that the watch does not see. */
  wake(): void {
    this.#hasChanged = true;
    if (this.#state !== "waiting") return;
    const nowMs = this.#deps.clock.monotonic();
    const delayMs = Math.max(settleMs, this.#checkedAtMs + this.#options.periodMs - nowMs);
    if (nowMs + delayMs < this.#dueAtMs) this.#schedule(delayMs);
  }

  stop(): void {
    this.#state = "stopped";
    this.#timer?.cancel();
    this.#watch?.close();
    this.#watch = undefined;
  }

  async #start(): Promise<void> {
    try {
      this.#watch = await this.#options.watch?.(() => this.wake());
    } catch {
      // The check is polled instead.
    }
    if (this.#state === "stopped") this.stop();
    else await this.#check();
  }

  async #check(): Promise<void> {
    const { clock } = this.#deps;
    const hadChanged = this.#hasChanged;
    this.#hasChanged = false;
    this.#state = "checking";
    this.#checkedAtMs = clock.monotonic();
    const isUnfinished = await this.#options.check();
    if (this.#state !== "checking") return;
    this.#state = "waiting";
    const { periodMs } = this.#options;
    const idleMs = isUnfinished || this.#watch === undefined ? periodMs : unpromptedCheckMs;
    this.#schedule(hadChanged ? periodMs : alignedDelayMs(clock.now(), idleMs));
    if (this.#hasChanged) this.wake();
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    this.#dueAtMs = this.#deps.clock.monotonic() + delayMs;
    this.#timer = this.#deps.timers.schedule(delayMs, () => void this.#check());
  }
}
