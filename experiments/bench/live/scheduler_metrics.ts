/** Reads the steps of kube-scheduler, or of a scheduler that is built on its framework, from its metrics. */
import type { Transport } from "../../../client/mod.ts";
import type { SchedulerSteps } from "../report/latency_types.ts";

/** The sums are in seconds, since the scheduler's start. */
export interface SchedulerTotals {
  readonly boundPods: number;
  /** From a pod's first entry into the active queue until its binding has a response. */
  readonly podSeconds: number;
  /** From the start of a pod's successful attempt until that response. */
  readonly attemptSeconds: number;
  readonly filterSeconds: number;
  readonly scoreSeconds: number;
}

/** Adds up the samples of a metric in Prometheus's text format whose labels match. */
export function sumOf(text: string, name: string, labels = /(?:)/): number {
  const samples = text.matchAll(new RegExp(`^${name}(\\{.*\\})? (\\S+)(?: -?\\d+)?$`, "gm"));
  return samples.reduce((sum, [, own = "", value]) => sum + (labels.test(own) ? Number(value) : 0), 0);
}

export function totalsIn(text: string): SchedulerTotals {
  const points = "scheduler_framework_extension_point_duration_seconds_sum";
  return {
    boundPods: sumOf(text, "scheduler_pod_scheduling_sli_duration_seconds_count"),
    podSeconds: sumOf(text, "scheduler_pod_scheduling_sli_duration_seconds_sum"),
    attemptSeconds: sumOf(text, "scheduler_scheduling_attempt_duration_seconds_sum", /[{,]result="scheduled"/),
    filterSeconds: sumOf(text, points, /[{,]extension_point="(Pre)?Filter"/),
    scoreSeconds: sumOf(text, points, /[{,]extension_point="(Pre)?Score"/),
  };
}

/** Returns null if the scheduler does not respond with its metrics. */
export function readTotals(transport: Transport): Promise<SchedulerTotals | null> {
  return transport("/metrics", { method: "GET", headers: { accept: "text/plain" } }).then(async (response) => {
    const text = await response.text();
    return response.ok ? totalsIn(text) : null;
  }).catch(() => null);
}

/**
 * Returns the means for a pod that was bound between two readings, or null if those are not the measured pods. The
 * metrics do not tell a failed attempt's filtering from the successful one's, so `filter` may overlap `queue`.
 */
export function stepsBetween(
  before: SchedulerTotals,
  after: SchedulerTotals,
  measuredPods: number,
): SchedulerSteps | null {
  const pods = after.boundPods - before.boundPods;
  const meanMs = (name: keyof SchedulerTotals) => 1_000 * (after[name] - before[name]) / pods;
  const steps = {
    queue: meanMs("podSeconds") - meanMs("attemptSeconds"),
    filter: meanMs("filterSeconds"),
    score: meanMs("scoreSeconds"),
    extender: 0,
  };
  // The watch may show the last bindings before the scheduler has their responses.
  const areMeasured = pods > 0 && Math.abs(pods - measuredPods) <= 1 + measuredPods / 50;
  return areMeasured && Object.values(steps).every(Number.isFinite) ? steps : null;
}
