import { formatTime, parseTime } from "../../api/time.ts";
import type { HistogramCheckpoint } from "../../api/vertical_autoscalers.ts";

export const dayMs = 86_400_000;
/** The ratio between adjacent bucket widths. The last bucket starts above 100,000 times the first one's width. */
const bucketRatio = 1.05;
const lastBucket = 175;
const maxCheckpointWeight = 10_000;
/** A weight that subtraction and decay leave below this counts as zero. */
const epsilon = 1e-4;

/** A decaying histogram with a half-life of one day and upstream's bucket layout. Times are ms since the epoch. */
export class UsageHistogram {
  readonly #firstWidth: number;
  readonly #weights = new Float64Array(lastBucket + 1);
  /** The time at which a sample has its nominal weight. Later samples weigh more, so older ones need no rescaling. */
  #reference: number;

  constructor(firstWidth: number, saved: Readonly<HistogramCheckpoint> = {}) {
    this.#firstWidth = firstWidth;
    this.#reference = parseTime(saved.referenceTimestamp ?? "") ?? 0;
    for (const [bucket, weight] of Object.entries(saved.bucketWeights ?? {})) {
      if (typeof weight === "number" && weight > 0) {
        this.#weights[Number(bucket)] = Math.min(weight, maxCheckpointWeight);
      }
    }
    this.#scale(Math.max(0, saved.totalWeight ?? 0) / Math.max(1, this.#total()));
  }

  /** Adds a sample. A negative weight removes an earlier sample with the same value and time. */
  add(value: number, weight: number, time: number): void {
    // Move the reference time in either direction, because a checkpoint may be dated in the future.
    if (Math.abs(time - this.#reference) > 2 * dayMs) {
      const reference = Math.floor(time / dayMs) * dayMs;
      this.#scale(Math.min(1, 2 ** ((this.#reference - reference) / dayMs)));
      this.#reference = reference;
    }
    const exact = Math.log1p(Math.max(0, value) * (bucketRatio - 1) / this.#firstWidth) / Math.log(bucketRatio);
    const bucket = Math.min(Math.floor(exact), lastBucket);
    this.#set(bucket, (this.#weights[bucket] ?? 0) + weight * 2 ** ((time - this.#reference) / dayMs));
  }

  /** Returns the upper bound of the bucket that contains the `share` quantile, or 0 without samples. */
  percentile(share: number): number {
    let left = share * this.#total();
    const bucket = this.#weights.findIndex((weight) => weight > 0 && (left -= weight) <= 0);
    return this.#firstWidth * (bucketRatio ** Math.min(bucket + 1, lastBucket) - 1) / (bucketRatio - 1);
  }

  save(): HistogramCheckpoint {
    const maxWeight = Math.max(...this.#weights);
    const scaled = [...this.#weights].map((weight, i) =>
      [i, Math.round(maxCheckpointWeight * weight / maxWeight)] as const
    );
    return {
      referenceTimestamp: formatTime(this.#reference),
      bucketWeights: Object.fromEntries(scaled.filter(([, weight]) => weight > 0)),
      totalWeight: this.#total(),
    };
  }

  #total(): number {
    return this.#weights.reduce((sum, weight) => sum + weight);
  }

  #scale(factor: number): void {
    this.#weights.forEach((weight, bucket) => this.#set(bucket, weight * factor));
  }

  #set(bucket: number, weight: number): void {
    this.#weights[bucket] = weight < epsilon ? 0 : weight;
  }
}
