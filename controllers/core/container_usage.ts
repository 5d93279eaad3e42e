/** Tracks the usage of same-named containers across a workload's pods, with the upstream VPA recommender's defaults. */
import { formatTime, parseTime } from "../../api/time.ts";
import type { UsageCheckpoint } from "../../api/vertical_autoscalers.ts";
import { dayMs, UsageHistogram } from "./usage_histogram.ts";

const mebibyte = 2 ** 20;
const checkpointVersion = "v3";
const margin = 0.15;
const cpuWeight = 0.1;
/** A day of history has full confidence only if it has one sample per minute. */
const samplesPerDay = 1_440;
/** The upper bound while there is no history. */
const unbounded = 1e14;

/** CPU in millicores, memory in bytes. */
export type Resource = "cpu" | "memory";
/** The minimum recommendation per pod, divided among its containers. */
const podMinimum: Readonly<Record<Resource, number>> = { cpu: 25, memory: 250 * mebibyte };

export interface UsageSample extends Readonly<Record<Resource, number>> {
  readonly pod: string;
  readonly container: string;
  /** Used only to detect a repeated sample, because the metrics server's clock may differ from ours. */
  readonly timestamp: string;
}

export type UsageEstimate = Readonly<Record<"lowerBound" | "target" | "upperBound", number>>;

/** One pod's peak memory usage in the current day. Only this peak is added to the histogram. */
interface DailyPeak {
  readonly endsAt: number;
  timestamp: string;
  used: number;
  /** The peak currently in the histogram: the observed usage, or the estimate after an OOM kill. */
  counted: number | undefined;
}

export class ContainerUsage {
  readonly #histograms: Readonly<Record<Resource, UsageHistogram>>;
  readonly #days = new Map<string, DailyPeak>();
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

  get lastAt(): number {
    return this.#lastAt;
  }

  add({ pod, timestamp, cpu, memory }: UsageSample, now: number): void {
    const day = this.#dayOf(pod, now);
    if (day.counted !== undefined && day.timestamp === timestamp) return;
    day.timestamp = timestamp;
    day.used = Math.max(day.used, memory);
    this.#raisePeak(day, memory);
    this.#histograms.cpu.add(cpu, cpuWeight, now);
    this.#firstAt = Math.min(this.#firstAt, now);
    this.#lastAt = now;
    this.#samples++;
  }

  /** Records an OOM kill by raising the memory peak above the observed usage. Repeated calls have no effect. */
  killed(pod: string, requestedBytes: number, now: number): void {
    const day = this.#dayOf(pod, now);
    const had = Math.max(requestedBytes, day.used);
    this.#raisePeak(day, Math.max(1.2 * had, had + 100 * mebibyte));
  }

  /** Drops the per-pod state of all other pods. Their samples stay in the histograms. */
  forgetPodsBut(pods: ReadonlySet<string>): void {
    for (const pod of this.#days.keys()) if (!pods.has(pod)) this.#days.delete(pod);
  }

  /** Returns a recommendation, with wider bounds for a shorter history. @param containers the pod's container count */
  estimate(resource: Resource, containers: number): UsageEstimate {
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

  #dayOf(pod: string, now: number): DailyPeak {
    const known = this.#days.get(pod);
    if (known !== undefined && now < known.endsAt) return known;
    const day = { endsAt: now + dayMs, timestamp: "", used: 0, counted: undefined };
    this.#days.set(pod, day);
    return day;
  }

  #raisePeak(day: DailyPeak, bytes: number): void {
    if (day.counted !== undefined) {
      if (bytes <= day.counted) return;
      this.#histograms.memory.add(day.counted, -1, day.endsAt);
    }
    this.#histograms.memory.add(bytes, 1, day.endsAt);
    day.counted = bytes;
  }
}
