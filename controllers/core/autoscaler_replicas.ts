/** Computes the replica count for one metric. @see kubernetes pkg/controller/podautoscaler/replica_calculator.go */
import type { Pod, V2MetricTarget, V2MetricValueStatus } from "../../api/gen/types.ts";
import { isPodReady, isSidecar, podCondition, podRequests } from "../../api/pods.ts";
import { formatQuantity, milliValue, parseMilli, type QuantityFormat, quantityFromMilli } from "../../api/quantity.ts";
import { parseTime } from "../../api/time.ts";

/** CPU usage is unreliable this soon after a pod starts (--horizontal-pod-autoscaler-cpu-initialization-period). */
const cpuInitializationMs = 300_000;
/**
 * A pod that became unready within this time of its start counts as never having been ready
 * (--horizontal-pod-autoscaler-initial-readiness-delay).
 */
const firstReadinessMs = 30_000;

export interface MetricSample {
  /** The name of the pod or object that the sample describes. */
  readonly name: string;
  readonly milli: number;
  /** The start of the measurement window, in ms since the epoch. */
  readonly since: number;
}

export interface Workload {
  /** The replica counts in the spec and the status of the workload's scale. */
  readonly replicas: number;
  readonly presentReplicas: number;
  readonly pods: readonly Readonly<Pod>[];
  /** The fraction by which usage may deviate from the target in each direction without scaling. */
  readonly tolerance: { readonly up: number; readonly down: number };
}

export interface Problem {
  readonly problem: string;
}

export type ReplicaEstimate = { readonly replicas: number; readonly current: V2MetricValueStatus } | Problem;

const noPods = "no pods returned by selector while calculating replica count";

/** `of.resource` is "" for a custom metric, and `of.container` is "" to measure the whole pod. */
export function estimateFromPodMetrics(
  workload: Workload,
  samples: readonly MetricSample[],
  of: { readonly target: V2MetricTarget; readonly resource: string; readonly container: string },
  now: number,
): ReplicaEstimate {
  const { replicas, pods } = workload;
  if (pods.length === 0) return { problem: noPods };
  const percent = of.target.averageValue === undefined ? of.target.averageUtilization : undefined;
  const target = percent ?? parseMilli(of.target.averageValue ?? "0");
  const byName = new Map(samples.map((sample) => [sample.name, sample]));
  const shares: (PodUsage & { readonly standing: SampleState })[] = [];
  for (const pod of pods) {
    const weight = percent === undefined ? 1 : requestOf(pod, of.resource, of.container);
    if (typeof weight !== "number") return weight;
    const sample = byName.get(pod.metadata?.name ?? "");
    shares.push({ weight, milli: sample?.milli ?? 0, standing: sampleStateOf(pod, sample, of.resource, now) });
  }
  const { measured = [], missing = [], unready = [] } = Object.groupBy(shares, ({ standing }) => standing);
  if (measured.length === 0) return { problem: "did not receive metrics for targeted pods (pods might be unready)" };
  if (sum(measured, "weight") === 0) return { problem: "no metrics returned matched known pods" };
  const usageOf = (all: readonly PodUsage[]) =>
    Math.trunc(sum(all, "milli") * (percent === undefined ? 1 : 100) / sum(all, "weight"));
  const usage = usageOf(measured);
  const current = {
    averageValue: milliText(
      sum(measured, "milli") / measured.length,
      of.resource === "memory" ? "BinarySI" : "DecimalSI",
    ),
    ...(percent === undefined ? {} : { averageUtilization: Math.min(usage, 2 ** 31 - 1) }),
  };
  // Damp the change: pods without metrics count as idle when scaling up and as busy when scaling down.
  const busy = (weight: number) => percent === undefined ? target : Math.trunc(weight * Math.max(100, percent) / 100);
  const assumed = usage > target
    ? [...missing, ...unready].map(({ weight }) => ({ weight, milli: 0 }))
    : missing.map(({ weight }) => ({ weight, milli: busy(weight) }));
  const ratio = usageOf([...measured, ...assumed]) / target;
  const desiredReplicas = Math.ceil(ratio * (measured.length + assumed.length));
  const direction = Math.sign(usage - target);
  const reversesDirection = assumed.length > 0 &&
    (Math.sign(ratio - 1) !== direction || Math.sign(desiredReplicas - replicas) !== direction);
  return { replicas: reversesDirection || isWithinTolerance(workload, ratio) ? replicas : desiredReplicas, current };
}

/** Estimates replicas from a metric of the whole workload, such as its queue length. */
export function estimateFromTotalMetric(
  workload: Workload,
  samples: readonly MetricSample[],
  target: V2MetricTarget,
): ReplicaEstimate {
  const { replicas, presentReplicas, pods } = workload;
  const total = sum(samples, "milli");
  if (target.averageValue !== undefined && (target.type !== "Value" || target.value === undefined)) {
    const each = parseMilli(target.averageValue);
    return {
      replicas: isWithinTolerance(workload, total / (each * presentReplicas))
        ? presentReplicas
        : Math.ceil(total / each),
      current: { averageValue: milliText(Math.ceil(total / Math.max(1, presentReplicas))) },
    };
  }
  const ratio = total / parseMilli(target.value ?? "0");
  const current = { value: milliText(total) };
  if (replicas === 0) return { replicas: Math.ceil(ratio), current };
  if (isWithinTolerance(workload, ratio)) return { replicas, current };
  if (pods.length === 0) return { problem: `unable to calculate ready pods: ${noPods}` };
  const ready = pods.filter((pod) => pod.status?.phase === "Running" && isPodReady(pod));
  return { replicas: Math.ceil(ratio * ready.length), current };
}

/** A pod's contribution to an average. The weight is its request for utilization targets, and otherwise 1. */
interface PodUsage {
  readonly milli: number;
  readonly weight: number;
}

type SampleState = "measured" | "missing" | "unready" | "ignored";

function sampleStateOf(
  pod: Readonly<Pod>,
  sample: MetricSample | undefined,
  resource: string,
  now: number,
): SampleState {
  if (pod.metadata?.deletionTimestamp !== undefined || pod.status?.phase === "Failed") return "ignored";
  if (pod.status?.phase === "Pending") return "unready";
  if (sample === undefined) return "missing";
  if (resource !== "cpu") return "measured";
  const ready = podCondition(pod, "Ready");
  const started = parseTime(pod.status?.startTime ?? "");
  if (ready === undefined || started === undefined) return "unready";
  const changed = parseTime(ready.lastTransitionTime ?? "") ?? 0;
  const isWarmingUp = now < started + cpuInitializationMs
    ? ready.status === "False" || sample.since < changed
    : ready.status === "False" && changed < started + firstReadinessMs;
  return isWarmingUp ? "unready" : "measured";
}

function requestOf(pod: Readonly<Pod>, resource: string, container: string): number | Problem {
  const where = `Pod ${pod.metadata?.name}`;
  if (container === "" && pod.spec?.resources?.requests !== undefined) {
    const request = podRequests(pod).get(resource);
    return request === undefined
      ? { problem: `missing pod-level request for ${resource} in ${where}` }
      : milliValue(request);
  }
  const counted = [...pod.spec?.containers ?? [], ...pod.spec?.initContainers?.filter(isSidecar) ?? []].filter((
    { name },
  ) => container === "" || name === container);
  if (counted.length === 0) return { problem: `container ${container} not found in ${where}` };
  let milli = 0;
  for (const { name, resources } of counted) {
    const request = resources?.requests?.[resource];
    if (request === undefined) return { problem: `missing request for ${resource} in container ${name} of ${where}` };
    milli += parseMilli(request);
  }
  return milli;
}

function isWithinTolerance({ tolerance }: Workload, ratio: number): boolean {
  return 1 - tolerance.down <= ratio && ratio <= 1 + tolerance.up;
}

function sum<K extends string>(list: readonly Readonly<Record<K, number>>[], field: K): number {
  return list.reduce((total, each) => total + each[field], 0);
}

function milliText(milli: number, format: QuantityFormat = "DecimalSI"): string {
  return formatQuantity(quantityFromMilli(BigInt(Math.trunc(milli)), format));
}
