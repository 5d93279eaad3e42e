import { findCondition } from "../../api/conditions.ts";
import type { Pod, Probe } from "../../api/gen/types.ts";

export type ProbeKind = "startup" | "liveness" | "readiness";

/** One probe of one container instance. Times are milliseconds since the epoch. */
export interface ProbeState {
  readonly kind: ProbeKind;
  readonly spec: Readonly<Probe>;
  readonly periodMs: number;
  readonly timeoutMs: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  /** The earliest time of the next run. */
  nextAtMs: number;
  /** The number of consecutive runs that ended with `lastOutcome`. */
  run: number;
  lastOutcome: boolean | null;
  /** The probe's current result. It starts as true for liveness, and as false for readiness and startup. */
  result: boolean;
  /** Whether the probe has finished: a startup probe succeeded, or a failure is killing the container. */
  done: boolean;
}

const secondMs = 1000;

export function createProbe(kind: ProbeKind, spec: Readonly<Probe>, startedAtMs: number): ProbeState {
  return {
    kind,
    spec,
    periodMs: Math.max(1, spec.periodSeconds ?? 10) * secondMs,
    timeoutMs: Math.max(1, spec.timeoutSeconds ?? 1) * secondMs,
    successThreshold: Math.max(1, spec.successThreshold ?? 1),
    failureThreshold: Math.max(1, spec.failureThreshold ?? 3),
    nextAtMs: startedAtMs + Math.max(0, spec.initialDelaySeconds ?? 0) * secondMs,
    run: 0,
    lastOutcome: null,
    result: kind === "liveness",
    done: false,
  };
}

/** Returns the probe results that a pod's status shows for a running instance, or null if it does not show it. */
export function reportedResults(pod: Readonly<Pod>, id: string): { started: boolean; ready: boolean } | null {
  const status = [...pod.status?.initContainerStatuses ?? [], ...pod.status?.containerStatuses ?? []]
    .find(({ containerID, state }) => state?.running !== undefined && containerID?.endsWith(`://${id}`));
  if (status === undefined) return null;
  // The node controller turns only Ready to False when a node is lost. The readiness from before that is too old.
  const ready = findCondition(pod, "Ready");
  const wasLost = ready?.status === "False" && ready.reason !== "ReadinessGatesNotReady" &&
    findCondition(pod, "ContainersReady")?.status === "True";
  return { started: status.started === true, ready: status.ready && !wasLost };
}

/** Records one run's outcome. @returns whether `result` changed, or a startup or liveness probe finished */
export function recordProbeResult(probe: ProbeState, outcome: boolean, nowMs: number): boolean {
  probe.nextAtMs = nowMs + probe.periodMs;
  if (probe.lastOutcome === outcome) {
    probe.run++;
  } else {
    probe.lastOutcome = outcome;
    probe.run = 1;
  }
  const threshold = outcome ? probe.successThreshold : probe.failureThreshold;
  if (probe.run < threshold) return false;
  const before = probe.result;
  probe.result = outcome;
  if (probe.kind === "startup") {
    // Either outcome ends a startup probe. After a failure, the restarted container gets a new one.
    probe.done = true;
    return true;
  }
  if (probe.kind === "liveness" && !outcome) {
    probe.done = true;
    return true;
  }
  return before !== outcome;
}

/** Returns whether the next failure should emit an Event. @param isQuiet the pod has `quietStartupAnnotation` */
export function shouldEmitFailureEvent(probe: ProbeState, isQuiet: boolean): boolean {
  return !isQuiet || probe.kind !== "startup" || probe.run + 1 >= probe.failureThreshold / 2;
}

/** For this long after its container's start, a quiet pod's failed startup probe is retried early and not counted. */
const earlyRetriesMs = 3_000;

/** Returns the delay before an uncounted retry of a failed run, or null if the failure counts. */
export function earlyRetryDelayMs({ kind }: ProbeState, isQuiet: boolean, containerAgeMs: number): number | null {
  return isQuiet && kind === "startup" && containerAgeMs < earlyRetriesMs ? Math.max(50, containerAgeMs / 10) : null;
}

/** Returns whether a probe may run. Liveness and readiness probes wait for the startup probe to succeed. */
export function mayRun(probe: ProbeState, started: boolean): boolean {
  return !probe.done && (probe.kind === "startup" ? !started : started);
}
