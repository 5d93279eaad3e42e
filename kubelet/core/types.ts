import type { Pod, PodCondition, PodStatus, ResourceRequirements } from "../../api/gen/types.ts";
import type { CrashBackoff } from "./backoff.ts";
import { type ClockJumpCorrection } from "../../api/time.ts";
import type { Features } from "../../api/versions/mod.ts";

/** A sandbox as the runtime reports it, in the terms of CRI. Times are milliseconds since the epoch. */
export interface ObservedSandbox {
  readonly id: string;
  readonly attempt: number;
  readonly state: "ready" | "notReady";
  readonly createdAtMs: number;
  readonly ip: string;
}

export interface ObservedContainer {
  readonly id: string;
  readonly sandboxId: string;
  /** The container's name in the pod's spec. */
  readonly name: string;
  /** The instance number, starting at 0. It is reported as `restartCount`. */
  readonly attempt: number;
  readonly state: "created" | "running" | "exited";
  readonly createdAtMs: number;
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  readonly exitCode: number;
  /** A reason such as `Completed`, `Error` or `StartError`. If empty, it is derived from the exit code. */
  readonly reason: string;
  readonly message: string;
  /** The host problem that made the container fail, if known. It is reported in an event. */
  readonly cause?: string;
  /** The runtime's name for the image, which may be normalized, or another tag of the same image. */
  readonly image: string;
  /** The spec's `image` when the instance was created. Instances of commit 7c1ec835 and earlier have none. */
  readonly specImage?: string;
  readonly imageId: string;
}

export interface ObservedPod {
  /** Newest first. */
  readonly sandboxes: readonly ObservedSandbox[];
  /** Newest first. */
  readonly containers: readonly ObservedContainer[];
}

/** A failed attempt to start a container. The runtime has no record of it, so the status is built from this. */
export interface StartFailure {
  readonly kind: "image" | "config" | "create";
  /** `ErrImagePull`, `ErrImageNeverPull`, `InvalidImageName`, `CreateContainerConfigError`, `CreateContainerError`. */
  readonly reason: string;
  readonly message: string;
  /** The image that failed to pull, if it is not the container's own. */
  readonly image?: string;
  readonly atMs: number;
  readonly retryAtMs: number;
}

/** The results of the containers' probes, by container ID. An entry is absent if the container has no such probe. */
export interface ProbeResults {
  readonly ready: ReadonlyMap<string, boolean>;
  /** True once the startup probe has succeeded. */
  readonly started: ReadonlyMap<string, boolean>;
  /** The containers to kill. */
  readonly unhealthy: ReadonlyMap<string, ProbeFailure>;
}

export interface ProbeFailure {
  readonly kind: "liveness" | "startup";
  /** The probe's `terminationGracePeriodSeconds`, if set. */
  readonly graceSeconds?: number;
}

export interface PodFailure {
  readonly reason: string;
  readonly message: string;
  /** Defaults to the pod's grace period. */
  readonly graceSeconds?: number;
  /** The DisruptionTarget message, set if the node is at fault. Controllers need not count that as a pod failure. */
  readonly disruption?: string;
  /** Lets the pod end as Succeeded if all its containers exit with 0. */
  readonly maySucceed?: boolean;
  /** Makes the pod unready at once. Otherwise it stays as ready as it was until its containers have ended. */
  readonly isUnreadyAtOnce?: boolean;
  /** Set if admission has refused the pod. */
  readonly isRejection?: boolean;
}

/** The kubelet's per-pod state between steps. `step` mutates it, and the pod worker records effect results in it. */
export interface PodWorkerState {
  /** The effects in progress: `sandbox`, `start:NAME` or `resize`. */
  readonly inFlight: Set<string>;
  /** The SIGKILL deadline of each container that is being stopped, in milliseconds since the epoch. */
  readonly kills: Map<string, number>;
  /** The sidecars whose preStop hook has been started, and whether it has finished. */
  readonly prepared: Map<string, boolean>;
  readonly crashBackoff: Map<string, CrashBackoff>;
  readonly imageBackoff: Map<string, CrashBackoff>;
  readonly startFailures: Map<string, StartFailure>;
  /** The retry time for which a BackOff event was last emitted, by container name. It prevents duplicates. */
  readonly backoffReported: Map<string, number>;
  /** The names of the containers whose `cause` has been reported in an event. */
  readonly causesSaid: Set<string>;
  /** Set when the node fails the pod, for example at admission or its deadline. The pod then ends as Failed. */
  failure: PodFailure | null;
  /** The grace period while the containers are stopped until the next boot, without an end of the pod. Otherwise null. */
  suspensionGraceSeconds: number | null;
  /** When the kubelet first saw the pod. A `startTime` in the API takes precedence. */
  startTimeMs: number;
  /** The conditions that the kubelet last reported, by type. The API object may lag behind them. */
  readonly conditions: Map<string, Pick<PodCondition, "status" | "lastTransitionTime">>;
  /** When the kubelet first saw that the pod must terminate, or -1 until then. */
  terminatingSinceMs: number;
  /** The IDs of the instances that ran when the termination began, and were neither starting nor being killed. */
  runningAtTermination: readonly string[];
  /** When the grace period of a terminating pod ends. It only ever moves earlier. */
  graceEndMs: number;
  /** The IDs of instances superseded by RestartAllContainers. Null until computed, or if no rule uses it. */
  superseded: ReadonlySet<string> | null;
  /** Whether a RestartAllContainers is still waiting for superseded instances to stop. */
  isRestartingAll: boolean;
  /** Each container's `image` at the last step, by name. */
  readonly specImages: Map<string, string>;
  /** The IDs of the instances that are replaced because their container's image changed. */
  readonly withOldImage: Set<string>;
  /** The IDs of the instances that are replaced because they failed a probe, or lost their sandbox. */
  readonly stoppedToRestart: Set<string>;
  /** The resources allocated to each container, which differ from the spec during a resize. */
  readonly allocated: Map<string, ResourceRequirements>;
  readonly resize: {
    pending: ResizeRejection | null;
    /** The error of the last attempt, or null if that succeeded. */
    error: string | null;
    retryAtMs: number;
    /** The instances that a resize restarts, by ID, with the resources that they were started with. */
    readonly outdated: Map<string, ResourceRequirements>;
    /** Whether the sandbox's limits have yet to follow a resize that was not done in place. */
    isSandboxOutdated: boolean;
  };
}

export interface ResizedContainer {
  readonly id: string;
  readonly name: string;
  readonly resources: ResourceRequirements;
}

export interface LifecycleTimings {
  readonly restartBackoffMs: number;
  readonly restartBackoffMaxMs: number;
  /** The retry interval for a container whose ConfigMap or Secret is missing. */
  readonly configRetryMs: number;
}

export interface StepInput {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly pod: Readonly<Pod>;
  /** Whether the pod was deleted from the API, or replaced by another with the same name. */
  readonly gone: boolean;
  readonly observed: ObservedPod;
  readonly probes: ProbeResults;
  readonly node: { readonly hostIP: string; readonly runtimeName: string; readonly isDualStack?: boolean | undefined };
  readonly timings: LifecycleTimings;
  /** Returns why the node cannot grant the spec's resources, or null. It is called only when they have changed. */
  readonly refuseResize: () => ResizeRejection | null;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Adjusts pod and container timestamps for clock steps. Absent if the clock has not stepped. */
  readonly rebase?: ClockJumpCorrection;
}

/** An action for the pod worker to perform. Each is idempotent, and is not requested again while in flight. */
export type Effect =
  | { readonly kind: "runSandbox"; readonly attempt: number }
  | {
    readonly kind: "startContainer";
    readonly name: string;
    readonly attempt: number;
    readonly sandboxId: string;
  }
  | {
    readonly kind: "killContainer";
    readonly id: string;
    readonly name: string;
    readonly graceSeconds: number;
    /** The message of the Killing event. Null means no event and no preStop hook, as after `prepareStop`. */
    readonly message: string | null;
  }
  /** Runs the preStop hook of a sidecar that is not yet due to be stopped. */
  | {
    readonly kind: "prepareStop";
    readonly id: string;
    readonly name: string;
    readonly graceSeconds: number;
    readonly message: string;
  }
  | { readonly kind: "resize"; readonly containers: readonly ResizedContainer[] }
  | { readonly kind: "removeContainer"; readonly id: string }
  | { readonly kind: "stopSandbox"; readonly id: string }
  /** Removes the pod's containers, sandboxes and volumes, and then its API object if that still exists. */
  | { readonly kind: "finish"; readonly deleteObject: boolean }
  | { readonly kind: "event"; readonly type: "Normal" | "Warning"; readonly reason: string; readonly message: string };

export interface StepResult {
  /** The full status to report, or null if the pod is gone. */
  readonly status: PodStatus | null;
  /** The effects, in the order in which to start them. */
  readonly effects: Effect[];
  /** When to run the next step even without an event, in milliseconds since the epoch. Infinity means never. */
  readonly wakeAtMs: number;
}

export function createPodWorkerState(nowMs: number): PodWorkerState {
  return {
    inFlight: new Set(),
    kills: new Map(),
    prepared: new Map(),
    crashBackoff: new Map(),
    imageBackoff: new Map(),
    startFailures: new Map(),
    backoffReported: new Map(),
    causesSaid: new Set(),
    failure: null,
    suspensionGraceSeconds: null,
    startTimeMs: nowMs,
    conditions: new Map(),
    terminatingSinceMs: -1,
    runningAtTermination: [],
    graceEndMs: Infinity,
    superseded: null,
    isRestartingAll: false,
    specImages: new Map(),
    withOldImage: new Set(),
    stoppedToRestart: new Set(),
    allocated: new Map(),
    resize: { pending: null, error: null, retryAtMs: 0, outdated: new Map(), isSandboxOutdated: false },
  };
}

export interface ResizeRejection {
  readonly reason: "Infeasible" | "Deferred";
  readonly message: string;
}

/** Shifts the stored deadlines after a clock step. `startTimeMs` is a reported timestamp and is left unchanged. */
export function shiftPodDeadlines(memory: PodWorkerState, byMs: number): void {
  for (const times of [memory.kills, memory.backoffReported]) for (const [key, ms] of times) times.set(key, ms + byMs);
  for (const entry of [...memory.crashBackoff.values(), ...memory.imageBackoff.values()]) entry.lastUpdateMs += byMs;
  for (const [name, failure] of memory.startFailures) {
    memory.startFailures.set(name, { ...failure, atMs: failure.atMs + byMs, retryAtMs: failure.retryAtMs + byMs });
  }
  if (memory.terminatingSinceMs >= 0) memory.terminatingSinceMs += byMs;
  memory.graceEndMs += byMs;
  memory.resize.retryAtMs += byMs;
}
