/**
 * This module records the usage of the containers of one name, over all pods of a workload. The constants are the
 * defaults of upstream's recommender.
 */
import { formatTime, parseTime } from "../../api/time.ts";
import type { UsageCheckpoint } from "../../api/vertical_autoscalers.ts";
import { dayMs, UsageHistogram } from "./usage_histogram.ts";

const mebibyte = 2 ** 20;
const checkpointVersion = "v3";
const margin = 0.15;
const cpuWeight = 0.1;
/** A day of history counts fully with a sample a minute. */
const samplesPerDay = 1_440;
/** The upper bound while there is no history. */
const unbounded = 1e14;

/** CPU in millicores, memory in bytes. */
export type Resource = "cpu" | "memory";
/** Shared among a pod's containers. */
const podMinimum: Readonly<Record<Resource, number>> = { cpu: 25, memory: 250 * mebibyte };

export interface UsageSample extends Readonly<Record<Resource, number>> {
  readonly pod: string;
  readonly container: string;
  /** Only tells it from the one before: the metrics server's clock is not ours. */
  readonly timestamp: string;
}

export type Estimate = Readonly<Record<"lowerBound" | "target" | "upperBound", number>>;

/** Memory counts once a day for each pod, with its peak. */
interface PodDay {
  readonly endsAt: number;
  timestamp: string;
  used: number;
  /** The peak that has been counted: the memory used, or the need that an OOM kill has shown. */
  counted: number | undefined;
}

export class ContainerUsage {
  readonly #histograms: Readonly<Record<Resource, UsageHistogram>>;
  readonly #days = new Map<string, PodDay>();
  #firstAt: number;
  #lastAt: number;
  #samples: number;

  constructor(checkpoint: Readonly<UsageCheckpoint["status"]>, now: number) {
    const saved = checkpoint?.version === checkpointVersion ? checkpoint : {};
    this.#histograms = {
      cpu: new UsageHistogram(10, saved.cpuHistogram),
      memory: new UsageHistogram(1e7, saved.memoryHistogram),
    };
    this.#firstAt = parseTime(saved.firstSampleStart ?? "") ?? now;
    this.#lastAt = parseTime(saved.lastSampleStart ?? "") ?? now;
    this.#samples = saved.totalSamplesCount ?? 0;
  }

  /** When it was last measured. */
  get lastAt(): number {
    return this.#lastAt;
  }

  add({ pod, timestamp, cpu, memory }: UsageSample, now: number): void {
    const day = this.#dayOf(pod, now);
    if (day.counted !== undefined && day.timestamp === timestamp) return;
    day.timestamp = timestamp;
    day.used = Math.max(day.used, memory);
    this.#raise(day, memory);
    this.#histograms.cpu.add(cpu, cpuWeight, now);
    this.#firstAt = Math.min(this.#firstAt, now);
    this.#lastAt = now;
    this.#samples++;
  }

  /** It ran out of memory, so it needs more than it was seen to use. Telling of one kill twice changes nothing. */
  killed(pod: string, requestedBytes: number, now: number): void {
    const day = this.#dayOf(pod, now);
    const had = Math.max(requestedBytes, day.used);
    this.#raise(day, Math.max(1.2 * had, had + 100 * mebibyte));
  }

  /** Forgets all other pods, but keeps their samples. */
  forgetPodsBut(pods: ReadonlySet<string>): void {
    for (const pod of this.#days.keys()) if (!pods.has(pod)) this.#days.delete(pod);
  }

  /** The shorter the history, the wider the bounds. @param containers of a pod */
  estimate(resource: Resource, containers: number): Estimate {
    const days = Math.max(0, Math.min((this.#lastAt - this.#firstAt) / dayMs, this.#samples / samplesPerDay));
    const at = (share: number, factor: number) => {
      const used = Math.floor(this.#histograms[resource].percentile(share));
      const amount = used === 0 ? 0 : (used + Math.floor(used * margin)) * factor;
      return Math.floor(Math.max(podMinimum[resource] / containers, Math.min(amount, unbounded)));
    };
    return { lowerBound: at(0.5, (1 + 0.001 / days) ** -2), target: at(0.9, 1), upperBound: at(0.95, 1 + 1 / days) };
  }

  save(): NonNullable<UsageCheckpoint["status"]> {
    return {
      version: checkpointVersion,
      cpuHistogram: this.#histograms.cpu.save(),
      memoryHistogram: this.#histograms.memory.save(),
      firstSampleStart: formatTime(this.#firstAt),
      lastSampleStart: formatTime(this.#lastAt),
      totalSamplesCount: this.#samples,
    };
  }

  #dayOf(pod: string, now: number): PodDay {
    const known = this.#days.get(pod);
    if (known !== undefined && now < known.endsAt) return known;
    const day = { endsAt: now + dayMs, timestamp: "", used: 0, counted: undefined };
    this.#days.set(pod, day);
    return day;
  }

  #raise(day: PodDay, bytes: number): void {
    if (day.counted !== undefined) {
      if (bytes <= day.counted) return;
      this.#histograms.memory.add(day.counted, -1, day.endsAt);
    }
    this.#histograms.memory.add(bytes, 1, day.endsAt);
    day.counted = bytes;
  }
}
