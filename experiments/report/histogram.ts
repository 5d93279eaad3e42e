import * as hdr from "hdr-histogram-js";
import { nearestRank } from "./statistics.ts";

/** Percentiles of one latency. The unit is the suffix of the report field that holds the summary. */
export interface LatencySummary {
  readonly count: number;
  readonly mean: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

const highestMicroseconds = 3_600e6;

/**
 * An HDR histogram of durations, for runs that are too long to keep every sample. Its percentiles are those of
 * `statistics.ts`, in whole microseconds and to three significant digits.
 */
export class LatencyHistogram {
  readonly #histogram = hdr.build({
    bitBucketSize: 32,
    numberOfSignificantValueDigits: 3,
    lowestDiscernibleValue: 1,
    highestTrackableValue: highestMicroseconds,
  });

  get count(): number {
    return this.#histogram.totalCount;
  }

  record(milliseconds: number): void {
    this.#histogram.recordValue(Math.min(highestMicroseconds, Math.max(1, Math.round(milliseconds * 1_000))));
  }

  #microsecondsAt(percent: number): number {
    // The library is asked for the middle of the rank, so that its own rounding cannot choose a neighbouring sample.
    const middleOfRank = 100 * (nearestRank(this.count, percent) - 0.5) / this.count;
    // The library answers with the upper edge of a bucket, which may lie beyond the largest value seen.
    return Math.min(this.#histogram.getValueAtPercentile(middleOfRank), this.#histogram.maxValue);
  }

  summary(unit: "ms" | "us"): LatencySummary {
    const scale = unit === "ms" ? 1_000 : 1;
    const value = (microseconds: number) => this.count === 0 ? 0 : Math.round(microseconds / scale * 1_000) / 1_000;
    const at = (percent: number) => value(this.#microsecondsAt(percent));
    return {
      count: this.count,
      mean: value(this.#histogram.mean),
      p50: at(50),
      p90: at(90),
      p99: at(99),
      p999: at(99.9),
      max: value(this.#histogram.maxValue),
    };
  }

  /** The percentile table that HdrHistogram's plotters read; values in milliseconds. */
  hgrm(): string {
    return this.#histogram.outputPercentileDistribution(5, 1_000);
  }

  /** Returns the points to plot: latencies in milliseconds at percentiles that are evenly spaced on a log scale. */
  curve(): { readonly percentile: number; readonly ms: number }[] {
    const points: { percentile: number; ms: number }[] = [];
    if (this.count === 0) return points;
    const decades = Math.max(1, Math.log10(this.count));
    const steps = 120;
    for (let i = 0; i <= steps; i++) {
      const percentile = 100 * (1 - 10 ** (-decades * i / steps));
      points.push({ percentile, ms: this.#microsecondsAt(percentile) / 1_000 });
    }
    return points;
  }
}
