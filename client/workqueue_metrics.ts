import type { Clock, Counter, Histogram, Metrics } from "../platform/mod.ts";
import { exponentialBuckets } from "../platform/metrics.ts";

/** Upstream's histogram buckets, from a microsecond to about 17 minutes. */
const buckets = exponentialBuckets(1e-6, 10, 10);

export interface QueueState {
  readonly length: number;
  /** Returns the monotonic start times, in milliseconds, of the keys being processed. */
  startedAt(): Iterable<number>;
}

/** The workqueue_* series for one name. They are reused when a queue is replaced after a leader change. */
export interface WorkQueueMetrics {
  readonly adds: Pick<Counter, "add">;
  readonly retries: Pick<Counter, "add">;
  /** The time that keys wait in the queue, in seconds. */
  readonly queued: Pick<Histogram, "observe">;
  /** The time spent processing keys, in seconds. */
  readonly worked: Pick<Histogram, "observe">;
  /** Sets the queue whose state the gauges report. */
  show(state: QueueState): void;
}

/**
 * Registers the `workqueue_*` metrics of one queue.
 * @param name the queue's `name` label, as in client-go; call this only once per name and process
 * @example
 * ```ts
 * import { createWorkQueue } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * const platform = createNodePlatform({ component: "mine" });
 * const queue = createWorkQueue<string>(platform, { metrics: createWorkQueueMetrics("widgets", platform) });
 * ```
 */
export function createWorkQueueMetrics(name: string, deps: { metrics: Metrics; clock: Clock }): WorkQueueMetrics {
  const { metrics, clock } = deps;
  const labels = { name };
  const gauge = (metric: string, help: string) => metrics.gauge(`workqueue_${metric}`, help).with(labels);
  const counter = (metric: string, help: string) => metrics.counter(`workqueue_${metric}`, help).with(labels);
  const histogram = (metric: string, help: string) =>
    metrics.histogram(`workqueue_${metric}`, help, buckets).with(labels);
  const depth = gauge("depth", "Keys that wait to be taken.");
  const unfinished = gauge("unfinished_work_seconds", "Seconds of work under way that work_duration has not seen yet.");
  const longest = gauge("longest_running_processor_seconds", "Seconds that the longest work under way has taken.");
  let queueState: QueueState | null = null;
  metrics.onCollect(() => {
    const now = clock.monotonic();
    let sum = 0;
    let max = 0;
    for (const startedAt of queueState?.startedAt() ?? []) {
      sum += now - startedAt;
      max = Math.max(max, now - startedAt);
    }
    depth.set(queueState?.length ?? 0);
    unfinished.set(sum / 1000);
    longest.set(max / 1000);
  });
  return {
    adds: counter("adds_total", "Keys that were added."),
    retries: counter("retries_total", "Keys that were added again after a failure."),
    queued: histogram("queue_duration_seconds", "Seconds that keys waited to be taken."),
    worked: histogram("work_duration_seconds", "Seconds that the work on keys took."),
    show: (state) => void (queueState = state),
  };
}
