import { findCondition } from "../../api/conditions.ts";
import type { Pod, Probe } from "../../api/gen/types.ts";
import type { ObservedContainer, ObservedPod, PodWorkerState } from "./types.ts";

export type ProbeKind = "startup" | "liveness" | "readiness";

/** One probe of one container instance. Times are milliseconds on the clock of its caller. */
export interface ProbeState {
  readonly kind: ProbeKind;
  readonly spec: Readonly<Probe>;
  readonly periodMs: number;
  readonly timeoutMs: number;
  readonly successThreshold: number;
  readonly failureThreshold: number;
  /** The probe does not run before this time, which is the end of its initial delay. */
  readonly notBeforeMs: number;
  /** The time of the next run. Later runs begin whole periods after it, however long each takes. */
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
    notBeforeMs: startedAtMs + Math.max(0, spec.initialDelaySeconds ?? 0) * secondMs,
    nextAtMs: startedAtMs,
    run: 0,
    lastOutcome: null,
    result: kind === "liveness",
    done: false,
  };
}

/**
 * Sets the first run of a probe that may run from `fromMs` on, to a tick of the ticker of Kubernetes's probe worker.
 * That ticker begins shortly before the container, so a liveness or startup probe comes a period after the start at the
 * earliest. The ticker of a readiness probe begins anew, with a run, when the container counts as started.
 */
export function scheduleFirstRun(probe: ProbeState, fromMs: number): void {
  const { kind, notBeforeMs, periodMs } = probe;
  if (kind !== "readiness") scheduleRunAfter(probe, Math.max(fromMs, notBeforeMs));
  else probe.nextAtMs = fromMs + Math.ceil(Math.max(0, notBeforeMs - fromMs) / periodMs) * periodMs;
}

/** Sets the next run to the first tick after this time. If that passes during a run, the next begins when it ends. */
export function scheduleRunAfter(probe: ProbeState, ms: number): void {
  probe.nextAtMs += (Math.floor(Math.max(0, ms - probe.nextAtMs) / probe.periodMs) + 1) * probe.periodMs;
}

/**
 * Returns whether an instance's probes decide its readiness. Kubernetes does not notice the exits in a terminating pod
 * until the last, so an instance that has ended stays ready unless its readiness probe fails.
 * @see SyncTerminatingPod of kubernetes/pkg/kubelet, and kubernetes#106896
 */
export function isProbed({ id, state }: ObservedContainer, observed: ObservedPod, memory: PodWorkerState): boolean {
  if (state === "running") return true;
  return memory.runningAtTermination.includes(id) && observed.containers.some((each) => each.state === "running");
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
export function recordProbeResult(probe: ProbeState, outcome: boolean): boolean {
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
  if (probe.kind === "readiness" || (probe.kind === "liveness" && outcome)) return before !== outcome;
  // Either outcome ends a startup probe. After a failure, the restarted container gets a new one.
  probe.done = true;
  probe.run = 0;
  return true;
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
