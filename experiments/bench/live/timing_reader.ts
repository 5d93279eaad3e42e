import { queryComponent } from "../../../cluster/host/supervisor/mod.ts";
import type { ClusterSpec } from "../../../cluster/model/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { SchedulingTiming } from "../../../scheduler/mod.ts";
import type { LiveRecording } from "./workload_run.ts";

/** The schedulers keep their last 16,384 timings, so they are fetched this often. */
const timingsMs = 2_000;

interface TimingsResponse {
  readonly next: number;
  readonly timings: readonly SchedulingTiming[];
  readonly pluginFailures: readonly string[];
}

/** Collects the stages of each pod from the built-in schedulers. */
export class TimingReader implements Disposable {
  /** Why user plug-ins are disabled. The scheduler goes on without them, and so is not the one that was to be measured. */
  readonly pluginFailures: Set<string> = new Set();
  readonly #timings = new Map<string, SchedulingTiming>();
  readonly #cursors: number[];
  readonly #cluster: string;
  readonly #platform: Platform;
  readonly #stop = new AbortController();

  constructor({ name, controlPlanes }: ClusterSpec, platform: Platform) {
    this.#cluster = name;
    this.#platform = platform;
    this.#cursors = new Array(controlPlanes).fill(0);
    const always = { timeoutMs: Infinity, intervalMs: timingsMs, signal: this.#stop.signal };
    poll(platform, always, () => this.#read()).catch(() => {});
  }

  async #read(): Promise<undefined> {
    for (const [i, after] of this.#cursors.entries()) {
      const text = await queryComponent(this.#cluster, `scheduler-${i}`, `/timings?after=${after}`);
      if (text === null) continue;
      const { next, timings, pluginFailures }: TimingsResponse = JSON.parse(text);
      for (const failure of pluginFailures) this.pluginFailures.add(failure);
      this.#cursors[i] = next;
      for (const each of timings) this.#timings.set(each.pod, each);
    }
  }

  async addTo({ log, rows }: LiveRecording): Promise<void> {
    // The watch may show a binding before the scheduler has its response.
    await poll(this.#platform, { timeoutMs: timingsMs, intervalMs: 200 }, async () => {
      await this.#read();
      return rows.entries().every(([key, row]) => log.nodes[row] === "" || this.#timings.has(key));
    });
    const { queue, filter, score, bind, extender } = log.stagesMs;
    for (const [key, row] of rows) {
      const timing = this.#timings.get(key);
      if (timing === undefined) continue;
      log.attempts[row] = timing.attempts;
      queue[row] = timing.queuedMs;
      filter[row] = timing.filterMs;
      score[row] = timing.scoreMs;
      bind[row] = timing.bindMs;
      if (timing.extenderMs !== undefined) extender[row] = timing.extenderMs;
      log.decisionsMs[row] = timing.decisionMs;
    }
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }
}
