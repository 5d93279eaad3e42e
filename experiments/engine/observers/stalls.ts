/** Notices when the process that sends a live run's requests does not run, as on a busy machine or after Ctrl-Z. */
import type { Platform, Timer } from "../../../platform/mod.ts";
import * as limits from "../limits.ts";
import type { Span } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";

const tickMs = 20;
/** A timer that is less late than this was only waiting for its turn. */
const shortestStallMs = 30;

export class StallMonitor implements Disposable {
  readonly #platform: Pick<Platform, "clock" | "timers">;
  /** The times are those of the monotonic clock. */
  readonly stalls: Span[] = [];
  #dueAtMs = Infinity;
  #timer: Timer | undefined;

  constructor(platform: Pick<Platform, "clock" | "timers">) {
    this.#platform = platform;
    this.#tick();
  }

  #tick(): void {
    const nowMs = this.#platform.clock.monotonic();
    if (nowMs - this.#dueAtMs >= shortestStallMs) this.stalls.push({ fromMs: this.#dueAtMs, toMs: nowMs });
    this.#dueAtMs = nowMs + tickMs;
    this.#timer = this.#platform.timers.schedule(tickMs, () => this.#tick());
  }

  /** Returns a caveat if the process stalled for long between these monotonic times. */
  caveats(originMs: number, endMs: number): RunDoubt[] {
    const lengthsMs = this.stalls.filter(({ fromMs, toMs }) => toMs - fromMs >= limits.reportedStallMs).map((
      { fromMs, toMs },
    ) => Math.min(toMs, endMs) - Math.max(fromMs, originMs))
      .filter((ms) => ms > shortestStallMs);
    if (lengthsMs.length === 0) return [];
    const often = lengthsMs.length === 1 ? "for" : `${lengthsMs.length} times, for up to`;
    const longestMs = lengthsMs.reduce((a, b) => Math.max(a, b));
    const seconds = (longestMs / 1_000).toFixed(1);
    return [{
      code: longestMs < limits.doubtedStallMs ? "generator-late" : "generator-stalled",
      unmeasuredMs: longestMs,
      text:
        `The load generator itself stalled ${often} ${seconds} s. Gaps, latencies and timeouts of that time may not be ` +
        "the application's, and an outage may have been missed. Repeat the run on a quieter machine.",
    }];
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
  }
}
