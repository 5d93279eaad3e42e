import { historyLimits as limits } from "../limits.ts";
import { type NodeMeters, sumContainerUsage, type Usage } from "./usage.ts";

/** Ring buffers with one slot per step of the last hour. */
interface UsageSeries {
  /** The last step written, counted from the epoch. */
  step: number;
  readonly readings: Uint16Array;
  /** The sum of a step's CPU readings. `memoryBytes` holds the step's peak. */
  readonly cores: Float32Array;
  readonly memoryBytes: Float32Array;
}

/** The past usage of nodes and pods, also of deleted ones. Keys are a node's name, or a pod's `namespace/name`. */
export class UsageHistory {
  /** The usage series by key, least recently written first. */
  readonly #series = new Map<string, UsageSeries>();

  record(node: string, meters: NodeMeters, nowMs: number): void {
    const step = Math.floor(nowMs / limits.stepMs);
    this.#add(node, meters.node.usage, step);
    for (const [pod, containers] of meters.pods) this.#add(pod, sumContainerUsage(containers), step);
  }

  /** Returns the mean CPU and peak memory per step, oldest first. Steps without a reading are omitted. */
  of(key: string, nowMs: number): Usage[] {
    const track = this.#series.get(key);
    if (track === undefined) return [];
    const points: Usage[] = [];
    const last = Math.max(track.step, Math.floor(nowMs / limits.stepMs));
    for (let step = last - limits.steps + 1; step <= track.step; step++) {
      const [readings, cores = 0, memoryBytes = 0] = ringsOf(track).map((ring) => ring[step % limits.steps]);
      const atMs = Math.min(nowMs, (step + 1) * limits.stepMs);
      if (readings) points.push({ atMs, windowMs: limits.stepMs, cores: cores / readings, memoryBytes });
    }
    return points;
  }

  #add(key: string, usage: Usage | undefined, step: number): void {
    const track = usage && (this.#series.get(key) ?? this.#newSeries(step));
    // The clock may have been set back.
    if (usage === undefined || track === undefined || step < track.step) return;
    for (let skippedStep = Math.max(track.step, step - limits.steps) + 1; skippedStep <= step; skippedStep++) {
      for (const ring of ringsOf(track)) ring[skippedStep % limits.steps] = 0;
    }
    const at = (track.step = step) % limits.steps;
    track.readings[at] = (track.readings[at] ?? 0) + 1;
    track.cores[at] = (track.cores[at] ?? 0) + usage.cores;
    track.memoryBytes[at] = Math.max(track.memoryBytes[at] ?? 0, usage.memoryBytes);
    this.#series.delete(key);
    this.#series.set(key, track);
  }

  /** Creates a series. Only inactive series are evicted, or active ones would keep displacing each other. */
  #newSeries(step: number): UsageSeries | undefined {
    const [oldest] = this.#series;
    if (oldest !== undefined && this.#series.size >= limits.tracksMax) {
      if (step - oldest[1].step < limits.endedSteps) return undefined;
      this.#series.delete(oldest[0]);
    }
    const { steps } = limits;
    return {
      step,
      readings: new Uint16Array(steps),
      cores: new Float32Array(steps),
      memoryBytes: new Float32Array(steps),
    };
  }
}

function ringsOf({ readings, cores, memoryBytes }: UsageSeries) {
  return [readings, cores, memoryBytes];
}
