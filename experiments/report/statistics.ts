/** Percentiles in milliseconds, to a microsecond. They are null if there are no samples. */
export interface Percentiles {
  readonly count: number;
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

/**
 * Defines a percentile for every report, by the nearest-rank method: it is the smallest sample that `percent` of the
 * samples do not exceed. Returns the position of that sample in ascending order, counted from 1.
 */
export function nearestRank(count: number, percent: number): number {
  // A rounding error must not lift a whole number to the next rank.
  return Math.max(1, Math.ceil(count * percent / 100 - 1e-9));
}

/** Returns a percentile of samples that are in ascending order, or NaN if there is none. */
export function quantile(sorted: ArrayLike<number>, percent: number): number {
  return sorted[nearestRank(sorted.length, percent) - 1] ?? NaN;
}

/** Returns a percentile of samples in any order, or null if there is none. */
export function percentile(samples: readonly number[], percent: number): number | null {
  return samples.length === 0 ? null : quantile(Float64Array.from(samples).sort(), percent);
}

export function percentiles(valuesMs: Iterable<number | null>): Percentiles {
  const sorted = valuesMs instanceof Float64Array
    ? valuesMs.toSorted()
    : Float64Array.from(Iterator.from(valuesMs).filter((value) => value !== null)).sort();
  const count = sorted.length;
  const at = (percent: number) => count === 0 ? null : Math.round(quantile(sorted, percent) * 1_000) / 1_000;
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

/** Returns the probability that Student's t lies within ±t. @see Abramowitz and Stegun, 26.7.3 and 26.7.4 */
function tCoverage(t: number, freedom: number): number {
  const angle = Math.atan(t / Math.sqrt(freedom));
  const isOdd = freedom % 2 === 1;
  let term = isOdd ? Math.cos(angle) : 1;
  let sum = 0;
  for (let power = isOdd ? 1 : 0; power <= freedom - 2; power += 2) {
    sum += term;
    term *= Math.cos(angle) ** 2 * (power + 1) / (power + 2);
  }
  return isOdd ? 2 / Math.PI * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
}

function tQuantile(coverage: number, freedom: number): number {
  let low = 0;
  let high = 10_000;
  while (high - low > 1e-6) {
    if (tCoverage((low + high) / 2, freedom) < coverage) low = (low + high) / 2;
    else high = (low + high) / 2;
  }
  return high;
}

/**
 * Returns by how much the second value of each pair exceeds the first, or null without pairs.
 * @param family the number of figures that are compared, whose intervals then hold together (Bonferroni's correction)
 */
export function pairedDifference(pairs: readonly (readonly [number, number])[], family = 1): Difference | null {
  if (pairs.length === 0) return null;
  const differences = pairs.map(([first, second]) => second - first);
  const center = mean(differences);
  const freedom = pairs.length - 1;
  if (freedom === 0) return { pairs: 1, mean: center, interval: null, isShown: false };
  const variance = differences.reduce((sum, each) => sum + (each - center) ** 2, 0) / freedom;
  const margin = tQuantile(1 - 0.05 / family, freedom) * Math.sqrt(variance / pairs.length);
  return {
    pairs: pairs.length,
    mean: center,
    interval: [center - margin, center + margin],
    isShown: Math.abs(center) > margin,
  };
}
