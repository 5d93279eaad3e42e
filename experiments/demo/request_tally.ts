/** Counts the requests of one traffic by the second, for its plot and its rates. Times count from the story's start. */
import type { TrafficView } from "../../addons/dashboard/types.ts";
import type { RequestRow } from "../engine/recording/rows.ts";
import { addCounts, type Interval, noRequests, type RequestCounts } from "./incident.ts";

/** A plot spans at least the first of these times, and at most the second. */
const plotSeconds = { min: 60, max: 1_800 };
const maxBars = 90;
/** A rate is that of the requests which have ended in this many last seconds. */
const rateSeconds = 2;

export class RequestTally {
  readonly #total = { ok: 0, failed: 0 };
  readonly #bySecond = new Map<number, { ok: number; failed: number; readonly okAtMs: number[] }>();
  #forgottenUntilMs = -Infinity;
  #recent: { readonly endedAtMs: number; readonly row: RequestRow }[] = [];

  /** Takes the requests that have just ended. @returns their counts */
  add(nowMs: number, rows: readonly RequestRow[]): RequestCounts {
    let counts = noRequests;
    this.#recent = this.#recent.filter(({ endedAtMs }) => nowMs - endedAtMs < 1_000 * rateSeconds);
    for (const row of rows) {
      const outcome = row.error === "" ? "ok" : "failed";
      this.#total[outcome]++;
      const second = this.#bySecond.getOrInsert(Math.floor(row.dueMs / 1_000), { ok: 0, failed: 0, okAtMs: [] });
      second[outcome]++;
      if (outcome === "ok") second.okAtMs.push(row.dueMs);
      this.#recent.push({ endedAtMs: nowMs, row });
      const times = outcome === "ok" ? {} : { failedFromMs: row.dueMs, failedUntilMs: row.dueMs };
      counts = addCounts(counts, { ...noRequests, ...times, [outcome]: 1 });
    }
    for (const second of this.#bySecond.keys()) {
      if (second >= nowMs / 1_000 - plotSeconds.max - 1) break;
      this.#bySecond.delete(second);
      this.#forgottenUntilMs = 1_000 * (second + 1);
    }
    return counts;
  }

  /** The error of the latest of the recent requests that failed, or "". */
  get lastError(): string {
    return this.#recent.findLast(({ row }) => row.error !== "")?.row.error ?? "";
  }

  succeededWithin({ fromMs, untilMs }: Interval): number | undefined {
    if (fromMs < this.#forgottenUntilMs) return undefined;
    return this.#bySecond.values().flatMap(({ okAtMs }) => okAtMs)
      .reduce((count, atMs) => count + Number(atMs >= fromMs && atMs <= untilMs), 0);
  }

  /** Drops the recent requests to these pods from the rates. */
  forget(pods: ReadonlySet<string>): void {
    this.#recent = this.#recent.filter(({ row }) => !pods.has(row.pod));
  }

  /** Returns the recent requests a second with that outcome, by their pod. The name is "" where it is not known. */
  rates(outcome: "ok" | "failed"): Map<string, number> {
    const rates = new Map<string, number>();
    for (const { row: { pod, error } } of this.#recent) {
      if ((error === "") === (outcome === "ok")) rates.set(pod, (rates.get(pod) ?? 0) + 1 / rateSeconds);
    }
    return rates;
  }

  /** @param sinceMs the time at which the plot begins, unless that is too long ago */
  view(name: string, nowMs: number, sinceMs: number): TrafficView {
    const nowSeconds = Math.floor(nowMs / 1_000);
    const fromSeconds = Math.max(Math.floor(sinceMs / 1_000), nowSeconds - plotSeconds.max);
    const span = Math.max(plotSeconds.min, nowSeconds + 1 - fromSeconds);
    const secondsPerBar = Math.ceil(span / maxBars);
    return {
      name,
      ...this.#total,
      seconds: Array.from({ length: plotSeconds.min }, (_, i) => this.#sum(nowSeconds - plotSeconds.min + i, 1)),
      plot: {
        fromSeconds,
        secondsPerBar,
        bars: Array.from(
          { length: Math.ceil(span / secondsPerBar) },
          (_, i) => this.#sum(fromSeconds + i * secondsPerBar, secondsPerBar),
        ),
      },
    };
  }

  #sum(fromSecond: number, seconds: number): [ok: number, failed: number] {
    const sum: [number, number] = [0, 0];
    for (let second = fromSecond; second < fromSecond + seconds; second++) {
      sum[0] += this.#bySecond.get(second)?.ok ?? 0;
      sum[1] += this.#bySecond.get(second)?.failed ?? 0;
    }
    return sum;
  }
}
