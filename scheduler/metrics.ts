import type { Metrics } from "../platform/mod.ts";
import { exponentialBuckets } from "../platform/metrics.ts";
import type { PointStatus, TimedPoint } from "./core/extension_points.ts";
import type { IncomingCounts, QueueName } from "./core/queue.ts";

export type AttemptResult = "scheduled" | "unschedulable" | "error";

export interface SchedulerMetrics {
  /** @param seconds the duration of the decision, plus that of the bind if there was one */
  attempt(result: AttemptResult, seconds: number): void;
  preemption(victims: number): void;
  algorithm(seconds: number): void;
  point(point: TimedPoint, status: PointStatus, seconds: number): void;
  /** Records how long a pod waited for a permit. */
  permitted(status: PointStatus, seconds: number): void;
  /** Records a scheduled pod. @param seconds the time since it first entered the active queue */
  scheduled(attempts: number, seconds: number): void;
}

export interface SchedulerState {
  readonly pending: Readonly<Record<QueueName, number>>;
  readonly incoming: IncomingCounts;
  /** The number of waiting pods that each plug-in has rejected, by profile. */
  readonly rejected: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly cache: { readonly nodes: number; readonly pods: number; readonly assumed: number };
}

const queueNames = ["active", "backoff", "unschedulable", "gated"] as const;
/** Upstream's buckets from 1 ms, plus finer ones below, since a decision takes microseconds here. */
const algorithmBuckets = exponentialBuckets(0.001 / 64, 2, 15 + 6);
/** Upstream groups this many attempts or more under one label. */
const manyAttempts = 15;

/** Uses kube-scheduler's names, labels and buckets. Labels are bound once, so observations allocate nothing. */
export function schedulerMetrics(metrics: Metrics, profile: string): SchedulerMetrics {
  const name = (rest: string) => `scheduler_${rest}`;
  const attempts = metrics.counter(
    name("schedule_attempts_total"),
    "Attempts to schedule pods, by result: 'unschedulable' for pods that fit nowhere, 'error' for failures of the scheduler.",
  );
  const attemptSeconds = metrics.histogram(
    name("scheduling_attempt_duration_seconds"),
    "Latency of an attempt, decision and binding.",
    exponentialBuckets(0.001, 2, 15),
  );
  const results = Object.fromEntries(
    (["scheduled", "unschedulable", "error"] as const).map((result) => {
      const labels = { result, profile };
      return [result, { total: attempts.with(labels), seconds: attemptSeconds.with(labels) }];
    }),
  );
  const algorithm = metrics.histogram(
    name("scheduling_algorithm_duration_seconds"),
    "Latency of a decision.",
    algorithmBuckets,
  ).with({});
  const pointSeconds = metrics.histogram(
    name("framework_extension_point_duration_seconds"),
    "Latency of all plugins of an extension point.",
    exponentialBuckets(0.0001, 2, 12),
  );
  const points: { [Status in PointStatus]?: { [Point in TimedPoint]?: ReturnType<typeof pointSeconds.with> } } = {};
  const permitSeconds = metrics.histogram(
    name("permit_wait_duration_seconds"),
    "Time that pods waited for a permit.",
    exponentialBuckets(0.001, 2, 15),
  );
  const sli = metrics.histogram(
    name("pod_scheduling_sli_duration_seconds"),
    "Time from a pod's first entry into the active queue to its binding.",
    exponentialBuckets(0.01, 2, 20),
  );
  const sliByAttempts = Array.from(
    { length: manyAttempts },
    (_, i) => sli.with({ attempts: i + 1 < manyAttempts ? `${i + 1}` : `${manyAttempts}+` }),
  );
  const podAttempts = metrics.histogram(
    name("pod_scheduling_attempts"),
    "Attempts that a pod needed to get its node.",
    exponentialBuckets(1, 2, 5),
  ).with({});
  const preemptions = metrics.counter(name("preemption_attempts_total"), "Searches for victims.").with({});
  const victims = metrics.histogram(name("preemption_victims"), "Victims of a preemption.", exponentialBuckets(1, 2, 7))
    .with({});
  return {
    preemption(count) {
      preemptions.add();
      if (count > 0) victims.observe(count);
    },
    attempt(result, took) {
      results[result]?.total.add();
      results[result]?.seconds.observe(took);
    },
    algorithm: (took) => algorithm.observe(took),
    point(point, status, took) {
      ((points[status] ??= {})[point] ??= pointSeconds.with({ extension_point: point, status, profile })).observe(took);
    },
    permitted: (result, took) => permitSeconds.with({ result }).observe(took),
    scheduled(count, took) {
      sliByAttempts[Math.min(count, manyAttempts) - 1]?.observe(took);
      podAttempts.observe(count);
    },
  };
}

export function registerStateMetrics(metrics: Metrics, state: () => SchedulerState): void {
  const pending = metrics.gauge("scheduler_pending_pods", "Waiting pods, by queue.");
  const incoming = metrics.counterView(
    "scheduler_queue_incoming_pods_total",
    "Pods added to queues, by event and queue.",
  );
  const cache = metrics.gauge("scheduler_cache_size", "Nodes, pods and assumed pods in the scheduler's cache.");
  const unschedulable = metrics.gauge("scheduler_unschedulable_pods", "Waiting pods, by a plugin that rejected them.");
  const reported = new Map<string, { plugin: string; profile: string }>();
  metrics.onCollect(() => {
    const now = state();
    for (const queue of queueNames) pending.set(now.pending[queue], { queue });
    for (const [event, counts] of now.incoming) {
      for (const queue of queueNames) if (counts[queue] > 0) incoming.set(counts[queue], { event, queue });
    }
    for (const labels of reported.values()) unschedulable.set(0, labels);
    for (const [profile, counts] of now.rejected) {
      for (const [plugin, count] of counts) {
        unschedulable.set(count, reported.getOrInsert(`${profile} ${plugin}`, { plugin, profile }));
      }
    }
    cache.set(now.cache.nodes, { type: "nodes" });
    cache.set(now.cache.pods, { type: "pods" });
    cache.set(now.cache.assumed, { type: "assumed_pods" });
  });
}
