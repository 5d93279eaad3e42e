/** Graceful node shutdown (KEP-2000), and the stop of a whole cluster, after which the pods start again in place. */
import type { Pod } from "../api/gen/types.ts";
import { isStaticPod, systemCriticalPriority } from "../api/pods.ts";
import { poll } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { Rejection } from "./core/admission.ts";
import { defaultGraceSeconds, minimumGraceSeconds } from "./core/lifecycle.ts";
import type { PodFailure } from "./core/types.ts";
import * as limits from "./limits.ts";
import type { PodWorker } from "./pod_worker.ts";

/** The time that each group of pods has to end. The regular pods go first. */
export interface ShutdownPeriods {
  readonly regularMs: number;
  readonly criticalMs: number;
}

/** Asks all kubelets to stop a group's containers, without ending the pods. The critical group includes all others. */
export interface PodStop {
  readonly group: "regular" | "critical";
  readonly periodMs: number;
}

/** Stands for systemd-logind, from which upstream's kubelet learns of a shutdown. */
export interface ShutdownRequests {
  /** Calls `follower` now and after each change. It resolves once `podStop` is done. @returns a function that unsubscribes */
  follow(
    follower: (nodes: ReadonlyMap<string, ShutdownPeriods>, podStop?: PodStop) => void | Promise<void>,
  ): () => void;
  /** Says that a node's pods have ended, so that it may be switched off. */
  reportShutDown(node: string): void;
}

const terminatedMessage = "Pod was terminated in response to imminent node shutdown.";
const terminated: PodFailure = {
  reason: "Terminated",
  message: terminatedMessage,
  disruption: terminatedMessage,
  maySucceed: true,
};
const rejected: Rejection = { reason: "NodeShutdown", message: "Pod was rejected as the node is shutting down." };

interface NodeShutdownDeps extends Pick<Platform, "clock" | "timers"> {
  readonly workers: () => Iterable<PodWorker>;
  /** Is called when a shutdown begins, and when it is cancelled. */
  readonly onChange: (isShuttingDown: boolean) => void;
}

export class NodeShutdown {
  readonly #deps: NodeShutdownDeps;
  #shutdown: AbortController | null = null;
  #podStop: PodStop | undefined;

  constructor(deps: NodeShutdownDeps) {
    this.#deps = deps;
  }

  /** The reason for which new pods are refused, or null if they are not. */
  get rejection(): Rejection | null {
    return this.#shutdown === null ? null : rejected;
  }

  /** Keeps a pod that has just come to the node from starting, if the node's other pods are being stopped. */
  added(worker: PodWorker): void {
    if (this.#podStop !== undefined || this.#shutdown !== null && isStaticPod(worker.pod)) {
      worker.suspend(minimumGraceSeconds);
    }
  }

  /** Begins a shutdown unless one is under way. With undefined, it cancels that, but the pods that have been told to end do. */
  set(periods: ShutdownPeriods | undefined, onShutDown: () => void): void {
    if ((periods === undefined) === (this.#shutdown === null)) return;
    this.#shutdown?.abort();
    const shutdown = this.#shutdown = periods === undefined ? null : new AbortController();
    this.#deps.onChange(shutdown !== null);
    if (periods === undefined || shutdown === null) return this.#resumeAll();
    this.#shutDown(periods, shutdown.signal).then(onShutDown, (error) => {
      if (!shutdown.signal.aborted) throw error;
    });
  }

  /** Resolves once the group's containers have stopped, or their time is over. With undefined, they start again. */
  async stopPods(podStop: PodStop | undefined): Promise<void> {
    const before = this.#podStop;
    this.#podStop = podStop;
    if (podStop === undefined) return before && this.#resumeAll();
    const workers = [...this.#deps.workers()].filter(({ pod }) => podStop.group === "critical" || !isCritical(pod));
    for (const worker of workers) worker.suspend(graceSecondsOf(worker.pod, podStop.periodMs));
    await this.#until(() => workers.every(({ isAtRest }) => isAtRest), podStop.periodMs + minimumGraceSeconds * 1000);
  }

  stop(): void {
    this.#shutdown?.abort();
  }

  async #shutDown({ regularMs, criticalMs }: ShutdownPeriods, signal: AbortSignal): Promise<void> {
    const workers = [...this.#deps.workers()];
    const groups = [
      { members: workers.filter(({ pod }) => !isCritical(pod)), periodMs: regularMs },
      { members: workers.filter(({ pod }) => isCritical(pod)), periodMs: criticalMs },
    ];
    for (const { members, periodMs } of groups) {
      for (const worker of members) {
        const graceSeconds = graceSecondsOf(worker.pod, periodMs);
        // No controller replaces a static pod, which the kubelet starts again after the boot.
        if (isStaticPod(worker.pod)) worker.suspend(graceSeconds);
        else worker.fail({ ...terminated, graceSeconds });
      }
      // A CSI driver is usually among the critical pods, and has to unmount the volumes of the others before it ends.
      const isDone = (worker: PodWorker) => mayUseDriver(worker.pod) ? worker.hasEnded : worker.isAtRest;
      await this.#until(() => members.every(isDone), periodMs, signal);
    }
    // Controllers replace a pod only once the API has its last status, and a volume moves only once it is released.
    await this.#until(() => workers.every(({ hasEnded }) => hasEnded), limits.shutdownReportMs, signal);
  }

  async #until(isDone: () => boolean, timeoutMs: number, signal = new AbortController().signal): Promise<void> {
    await poll(this.#deps, { timeoutMs, intervalMs: limits.shutdownPollMs, signal }, isDone);
    signal.throwIfAborted();
  }

  #resumeAll(): void {
    for (const worker of this.#deps.workers()) worker.resume();
  }
}

/** Unlike in preemption and eviction, only the priority counts, also for a static pod. */
function isCritical({ spec }: Readonly<Pod>): boolean {
  return (spec?.priority ?? 0) >= systemCriticalPriority;
}

function mayUseDriver({ spec }: Readonly<Pod>): boolean {
  return spec?.volumes?.some(({ persistentVolumeClaim, ephemeral, csi }) =>
    persistentVolumeClaim ?? ephemeral ?? csi
  ) ??
    false;
}

function graceSecondsOf({ spec }: Readonly<Pod>, periodMs: number): number {
  return Math.min(spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds, Math.floor(periodMs / 1000));
}
