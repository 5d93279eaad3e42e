import type { Pod, PodCondition, PodStatus, ResourceRequirements } from "../../api/gen/types.ts";
import type { CrashBackoff } from "./backoff.ts";
import { type Rebase } from "../../api/time.ts";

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
  /** The container's name in the pod's spec. */
  readonly name: string;
  /** 0 for the first start; the API's restartCount. */
  readonly attempt: number;
  readonly state: "created" | "running" | "exited";
  readonly createdAtMs: number;
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  readonly exitCode: number;
  /** `Completed`, `Error`, `StartError`, ...; "" lets the status derive it from the exit code. */
  readonly reason: string;
  readonly message: string;
  /** The host's problem that made the container fail, if it is known. It is reported in an event. */
  readonly cause?: string;
  readonly image: string;
  readonly imageId: string;
}

export interface ObservedPod {
  /** Newest first. */
  readonly sandboxes: readonly ObservedSandbox[];
  /** Newest first. */
  readonly containers: readonly ObservedContainer[];
}

/** A failed try to start a container: it has no runtime record, so the status speaks of this instead. */
export interface StartFailure {
  readonly kind: "image" | "config" | "create";
  /** `ErrImagePull`, `ErrImageNeverPull`, `InvalidImageName`, `CreateContainerConfigError`, `CreateContainerError`. */
  readonly reason: string;
  readonly message: string;
  /** That was not to be had, where it is not the container's own. */
  readonly image?: string;
  readonly atMs: number;
  readonly retryAtMs: number;
}

/** The results of the containers' probes, by container ID. An entry is absent if the container has no such probe. */
export interface ProbeResults {
  readonly ready: ReadonlyMap<string, boolean>;
  /** True once the startup probe has succeeded. */
  readonly started: ReadonlyMap<string, boolean>;
  /** Containers to be killed: why. `terminationGracePeriodSeconds` is the probe's own, when it has one. */
  readonly unhealthy: ReadonlyMap<string, { readonly kind: "liveness" | "startup"; readonly graceSeconds?: number }>;
}

export interface PodFailure {
  readonly reason: string;
  readonly message: string;
  /** Absent: the pod's own. */
  readonly graceSeconds?: number;
  /** Why the node is at fault, not the pod: controllers may make another one without counting this. */
  readonly disruption?: string;
}

/**
 * The kubelet's memory of a pod between steps. `step` changes it, and the shell records the results of effects in it.
 */
export interface PodMemory {
  /** Effects under way: `sandbox`, `start:NAME`, `resize`. */
  readonly inFlight: Set<string>;
  /** Containers being killed: when SIGKILL comes, milliseconds since the epoch. */
  readonly kills: Map<string, number>;
  /** Sidecars that were told that their end comes: whether their preStop hook has ended. */
  readonly prepared: Map<string, boolean>;
  readonly crashBackoff: Map<string, CrashBackoff>;
  readonly imageBackoff: Map<string, CrashBackoff>;
  readonly startFailures: Map<string, StartFailure>;
  /** Back-off events already said: container name to the time of the wait it was said for. */
  readonly backoffReported: Map<string, number>;
  /** Names of the containers whose `cause` an event has told. */
  readonly causesSaid: Set<string>;
  /** Set when the node gives the pod up: admission, deadline. The pod ends, becomes Failed and stays so. */
  failure: PodFailure | null;
  /** Set at first sight; the API's startTime wins. */
  startTimeMs: number;
  /** Conditions as the kubelet said them last, by type. The API may be behind them. */
  readonly conditions: Map<string, Pick<PodCondition, "status" | "lastTransitionTime">>;
  /** When the kubelet first saw that the pod has to end; -1 before. */
  terminatingSinceMs: number;
  /** Ids of the instances that RestartAllContainers has put behind; null: not looked at, or the pod has no such rule. */
  superseded: ReadonlySet<string> | null;
  /** Some of them still run. */
  isRestartingAll: boolean;
  /** Resources that containers have, or will be started with: the spec may want others. */
  readonly allocated: Map<string, ResourceRequirements>;
  readonly resize: {
    pending: ResizeRefusal | null;
    /** The error of the last attempt, or null if that succeeded. */
    error: string | null;
    retryAtMs: number;
  };
}

export interface ResizedContainer {
  readonly id: string;
  readonly name: string;
  readonly resources: ResourceRequirements;
}

/** The durations a step needs, milliseconds. */
export interface LifecycleTimings {
  readonly restartBackoffMs: number;
  readonly restartBackoffMaxMs: number;
  /** Between tries of a container whose ConfigMap or Secret is missing. */
  readonly configRetryMs: number;
}

export interface StepInput {
  readonly pod: Readonly<Pod>;
  /** The API no longer has the pod (or another one by its name). */
  readonly gone: boolean;
  readonly observed: ObservedPod;
  readonly probes: ProbeResults;
  readonly node: { readonly hostIP: string; readonly runtimeName: string };
  readonly timings: LifecycleTimings;
  /** Why the node cannot give the pod the resources of its spec; asked only when they changed. */
  readonly refuseResize: () => ResizeRefusal | null;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** For the times of the pod's status and of its containers; absent: the clock has not stepped. */
  readonly rebase?: Rebase;
}

/** An action for the shell to perform. Each is idempotent, and is not requested again while it is in flight. */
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
  /** Runs the preStop hook of a container whose turn to end has not come. */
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
  /** Removes every container, sandbox and volume; afterwards, unless the API has lost it, the object itself. */
  | { readonly kind: "finish"; readonly deleteObject: boolean }
  | { readonly kind: "event"; readonly type: "Normal" | "Warning"; readonly reason: string; readonly message: string };

export interface StepResult {
  /** The whole status the kubelet stands for; null when the pod is gone. */
  readonly status: PodStatus | null;
  /** In the order in which they are to be begun. */
  readonly effects: Effect[];
  /** When to step again without being told; Infinity: never. Milliseconds since the epoch. */
  readonly wakeAtMs: number;
}

export function createPodMemory(nowMs: number): PodMemory {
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
    startTimeMs: nowMs,
    conditions: new Map(),
    terminatingSinceMs: -1,
    superseded: null,
    isRestartingAll: false,
    allocated: new Map(),
    resize: { pending: null, error: null, retryAtMs: 0 },
  };
}

/** The reason why a resize is not carried out. */
export interface ResizeRefusal {
  readonly reason: "Infeasible" | "Deferred";
  readonly message: string;
}

/** Moves the times that the kubelet has noted along with a step of the clock. `startTimeMs` is a timestamp, and stays. */
export function shiftPodMemory(memory: PodMemory, byMs: number): void {
  for (const times of [memory.kills, memory.backoffReported]) for (const [key, ms] of times) times.set(key, ms + byMs);
  for (const entry of [...memory.crashBackoff.values(), ...memory.imageBackoff.values()]) entry.lastUpdateMs += byMs;
  for (const [name, failure] of memory.startFailures) {
    memory.startFailures.set(name, { ...failure, atMs: failure.atMs + byMs, retryAtMs: failure.retryAtMs + byMs });
  }
  if (memory.terminatingSinceMs >= 0) memory.terminatingSinceMs += byMs;
  memory.resize.retryAtMs += byMs;
}
