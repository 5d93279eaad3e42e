import { build, type Histogram } from "hdr-histogram-js";

/** Percentiles in milliseconds with three significant digits. They are null if there are no samples. */
export interface Percentiles {
  readonly count: number;
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

/** Creates a histogram of up to ten minutes in microseconds. Timing from the due time avoids coordinated omission. */
function histogram(): Histogram {
  return build({ lowestDiscernibleValue: 1, highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: 3 });
}

export function percentiles(valuesMs: Iterable<number | null>): Percentiles {
  const all = histogram();
  for (const value of valuesMs) {
    if (value !== null) all.recordValue(Math.max(1, Math.round(Math.min(value, 600_000) * 1_000)));
  }
  const count = all.totalCount;
  const at = (percentile: number) => count === 0 ? null : all.getValueAtPercentile(percentile) / 1_000;
  return { count, p50: at(50), p90: at(90), p99: at(99), max: at(100) };
}

/** A percentile needs this many samples beyond it. */
const samplesBeyond = 10;

/** Replaces the percentiles that too few samples support with null. The maximum stays. */
export function supportedOnly({ count, p50, p90, p99, max }: Percentiles): Percentiles {
  const ifSupported = (value: number | null, percentBeyond: number) =>
    count * percentBeyond >= 100 * samplesBeyond ? value : null;
  return { count, p50: ifSupported(p50, 50), p90: ifSupported(p90, 10), p99: ifSupported(p99, 1), max };
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, each) => sum + each, 0) / values.length;
}

export interface Difference {
  readonly pairs: number;
  readonly mean: number;
  /** The 95 % confidence interval of the mean, or null for a single pair. */
  readonly interval: readonly [low: number, high: number] | null;
  /** Whether the interval excludes zero. */
  readonly isShown: boolean;
}

/** The two-sided 95 % quantiles of Student's t for 1 to 10 degrees of freedom. */
const tQuantiles = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228];

/** Returns by how much the second value of each pair exceeds the first, or null without pairs. */
export function pairedDifference(pairs: readonly (readonly [number, number])[]): Difference | null {
  if (pairs.length === 0) return null;
  const differences = pairs.map(([first, second]) => second - first);
  const [center, freedom] = [mean(differences), pairs.length - 1];
  if (freedom === 0) return { pairs: 1, mean: center, interval: null, isShown: false };
  const variance = differences.reduce((sum, each) => sum + (each - center) ** 2, 0) / freedom;
  // Beyond the table, two terms of the Cornish-Fisher expansion are within 0.002.
  const t = tQuantiles[freedom - 1] ?? 1.96 + 2.372 / freedom + 2.82 / freedom ** 2;
  const margin = t * Math.sqrt(variance / pairs.length);
  return {
    pairs: pairs.length,
    mean: center,
    interval: [center - margin, center + margin],
    isShown: Math.abs(center) > margin,
  };
}
