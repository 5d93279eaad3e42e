import type { Log, Platform, Timer, Timers } from "../platform/mod.ts";
import { limits } from "./limits.ts";

/** Runs `work` on each `kick`, never concurrently. A kick during a run causes one more run. */
export class CoalescingRunner {
  readonly #work: () => Promise<void>;
  readonly #name: string;
  readonly #timers: Timers;
  readonly #log: Log;
  #running: Promise<void> | null = null;
  #rerunRequested = false;
  #stopped = false;
  #delayTimer: Timer | null = null;

  constructor(name: string, work: () => Promise<void>, deps: Pick<Platform, "timers" | "log">) {
    this.#name = name;
    this.#work = work;
    this.#timers = deps.timers;
    this.#log = deps.log;
  }

  kick(): void {
    if (this.#stopped) return;
    if (this.#running === null) this.#running = this.#run();
    else this.#rerunRequested = true;
  }

  kickLater(delayMs: number): void {
    if (this.#stopped || this.#delayTimer !== null) return;
    this.#delayTimer = this.#timers.schedule(delayMs, () => {
      this.#delayTimer = null;
      this.kick();
    });
  }

  /** Resolves when all runs requested so far have finished. */
  idle(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#delayTimer?.cancel();
    await this.idle();
  }

  async #run(): Promise<void> {
    // Yield first, so that the caller of `kick` finishes its synchronous work.
    await Promise.resolve();
    do {
      this.#rerunRequested = false;
      try {
        await this.#work();
      } catch (error) {
        this.#log.warn(`Cannot ${this.#name}: trying again`, { error: String(error) });
        this.kickLater(limits.definitionRetryMs);
      }
    } while (this.#rerunRequested && !this.#stopped);
    this.#running = null;
  }
}
