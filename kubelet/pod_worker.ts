import type { KubeObject } from "../api/meta.ts";
import type { Pod, PodStatus } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { allContainers, isPodTerminal, isStaticPod } from "../api/pods.ts";
import { pods } from "../api/resources.ts";
import { nextDelayMs } from "../base/backoff.ts";
import { errorMessage } from "../base/errors.ts";
import { atLeast, isConflict, isNotFound, referenceTo } from "../client/mod.ts";
import { describeFailure } from "../platform/csi/mod.ts";
import type { Timer } from "../platform/mod.ts";
import { readEnvSources } from "./container_env.ts";
import {
  defaultGraceSeconds,
  haltedProbes,
  minimumGraceSeconds,
  recordStartFailure,
  recordStartSuccess,
  step,
} from "./core/lifecycle.ts";
import { currentSandbox, latestInstance } from "./core/containers.ts";
import { isProbed } from "./core/probes.ts";
import { recordResizeResult, recoverAllocated, resizeMessage, withAllocatedResources } from "./core/resize.ts";
import {
  createPodWorkerState,
  type Effect,
  type ObservedPod,
  type PodFailure,
  type PodWorkerState,
  type ResizedContainer,
  shiftPodDeadlines,
  type StepInput,
} from "./core/types.ts";
import * as limits from "./limits.ts";
import type { SyncType } from "./metrics.ts";
import type { NodeContext, StartRequest } from "./node_context.ts";
import { PreStopHooks, type StopRequest } from "./pre_stop.ts";
import { Prober } from "./prober.ts";
import { removePod } from "./remove_pod.ts";
import { resizeContainers } from "./resize.ts";
import { retry } from "./retry.ts";
import { runPodSandbox } from "./run_sandbox.ts";
import { containerFieldPath, startContainer } from "./start_container.ts";
import { StatusWriter } from "./status_writer.ts";
import { TerminationMessages } from "./termination_messages.ts";

type PodObject = Pod & KubeObject;

const probeNames = { startup: "Startup", liveness: "Liveness", readiness: "Readiness" } as const;

/**
 * Reconciles one pod. Sync steps run one at a time; slow work (starts, kills, status writes) runs in the background and
 * triggers another step when it finishes. The pod keeps running without the API server: only the final deletion waits
 * for a status write.
 */
export class PodWorker {
  readonly uid: string;
  readonly #node: NodeContext;
  readonly #onDone: (uid: string) => void;
  readonly #state: PodWorkerState;
  /** The total of the clock steps that have already been applied to `#state`. */
  #steppedMs: number;
  readonly #prober: Prober;
  readonly #preStop: PreStopHooks;
  /** The newest version of the pod, from the informer or from the response to our own write. */
  #pod: Readonly<PodObject>;
  /** The UID of the API object, which is the mirror pod for a static pod, or null if there is none. */
  #apiUid: string | null;
  #isDeleted = false;
  /** Whether admission has refused the pod, or given its resources to another. */
  #isRejected = false;
  #preemption: PromiseWithResolvers<void> | null = null;
  #awaitedPreemptions: readonly Promise<void>[] = [];
  #stepping = false;
  #needsAnotherStep = false;
  #stopped = false;
  #wakeTimer: Timer | null = null;
  #failure = { atMs: -Infinity, pauseMs: 0 };
  #retry: Timer | null = null;
  readonly #status: StatusWriter;
  #finished = false;
  #hasDeletedObject = false;
  #released: Promise<void> | null = null;
  #isReleased = false;
  #observed: ObservedPod = { sandboxes: [], containers: [] };
  /** The reason for the next sync. */
  #syncType: SyncType = "create";
  /** The monotonic time at which the pod was first seen, or null once it has run. */
  #startingSince: number | null;
  readonly #abort = new AbortController();
  readonly #terminationMessages: TerminationMessages;
  readonly #envSources: StartRequest["envSources"] = new Map();
  /** Containers being started, by name. */
  readonly #starting = new Map<string, { readonly attempt: number; readonly abort: AbortController }>();

  constructor(node: NodeContext, pod: Readonly<PodObject>, onDone: (uid: string) => void) {
    this.#node = node;
    this.#pod = pod;
    this.#onDone = onDone;
    this.uid = pod.metadata?.uid ?? "";
    this.#apiUid = isStaticPod(pod) ? null : this.uid;
    this.#steppedMs = node.steps.totalMs();
    this.#state = createPodWorkerState(node.clock.now());
    this.#terminationMessages = new TerminationMessages(node);
    this.#status = new StatusWriter(node, this);
    this.#preStop = new PreStopHooks(node, (name, ...event) => this.#recordEvent(name, ...event));
    const isNew = (pod.status?.phase ?? "Pending") === "Pending";
    this.#startingSince = isNew ? node.clock.monotonic() : null;
    this.#prober = new Prober(node.prober, () => this.poke(), (container, kind, { isError, output }) => {
      const what = isError ? "errored and resulted in unknown state" : "failed";
      this.#recordEvent(container, "Warning", "Unhealthy", `${probeNames[kind]} probe ${what}: ${output}`);
    });
  }

  get probeCounts(): Prober["counts"] {
    return this.#prober.counts;
  }

  get apiUid(): string | null {
    return this.#isDeleted ? null : this.#apiUid;
  }

  get pod(): Readonly<PodObject> {
    return this.#pod;
  }

  get observed(): Readonly<ObservedPod> {
    return this.#observed;
  }

  /**
   * The pod with the resources that it holds on the node, or null if it holds none. They are free as soon as the API
   * says so, since the scheduler then gives them to another pod.
   */
  get admitted(): Readonly<Pod> | null {
    if (this.#isRejected || isPodTerminal(this.#pod) || (this.#isDeleted && !isStaticPod(this.#pod))) return null;
    if (this.#state.resize.pending !== null) return withAllocatedResources(this.#pod, this.#state);
    if (this.#state.allocated.size > 0 || this.#pod.status?.containerStatuses === undefined) return this.#pod;
    // Before its first step, a restarted kubelet knows only from the status which resources were granted.
    const recovered = createPodWorkerState(0);
    recoverAllocated(this.#pod, recovered);
    return withAllocatedResources(this.#pod, recovered);
  }

  /** Rejects the pod at admission, which makes it Failed. If it ran before this kubelet started, it is killed. */
  reject(reason: string, message: string): void {
    this.#isRejected = true;
    this.#state.failure = {
      reason,
      message: `Pod was rejected: ${message}`,
      graceSeconds: 1,
      isUnreadyAtOnce: true,
      isRejection: true,
    };
    this.#node.events.event(referenceTo(pods, this.#pod), "Warning", reason, message);
  }

  /**
   * Evicts a running pod. One that has failed for another reason keeps that, but gets this grace period.
   * @return false if the pod is already ending at least as quickly
   */
  evict(failure: PodFailure): boolean {
    if (!this.fail(failure)) return false;
    this.#node.events.event(referenceTo(pods, this.#pod), "Warning", failure.reason, failure.message);
    return true;
  }

  /** Evicts a pod whose resources have been given to another. */
  preempt(failure: PodFailure): void {
    this.#isRejected = true;
    if (this.#preemption === null) {
      const { resolve, promise } = this.#preemption = Promise.withResolvers<void>();
      const graceMs = 1000 * (this.#pod.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds);
      const { minMs, graceFactor } = limits.preemptionWait;
      const timer = this.#node.timers.schedule(Math.max(minMs, graceFactor * graceMs), resolve);
      void promise.then(() => timer.cancel());
    }
    this.evict(failure);
    this.poke();
  }

  /** Resolves once the containers of a preempted pod have ended, or have taken too long. It is null for any other pod. */
  get preemption(): Promise<void> | null {
    return this.#preemption?.promise ?? null;
  }

  /** Keeps the pod from starting until these pods have ended, as Kubernetes admits no pod during a preemption. */
  startAfter(preemptions: readonly Promise<void>[]): void {
    this.#awaitedPreemptions = preemptions;
  }

  /** Like {@linkcode evict}, without an Event. A pod that has ended keeps its status. */
  fail(failure: PodFailure): boolean {
    if (isPodTerminal(this.#pod) && failure.maySucceed) return false;
    const before = this.#state.failure;
    const { graceSeconds = Infinity } = failure;
    if (before !== null && (before.graceSeconds ?? Infinity) <= graceSeconds) return false;
    this.#state.failure = before === null ? failure : { ...before, graceSeconds };
    this.poke();
    return true;
  }

  /** Stops the containers as a deletion would, and starts none. The pod lives on, and runs again after the next boot. */
  suspend(graceSeconds: number): void {
    this.#state.suspensionGraceSeconds = graceSeconds;
    this.poke();
  }

  resume(): void {
    if (this.#state.suspensionGraceSeconds === null) return;
    this.#state.suspensionGraceSeconds = null;
    if (this.#state.terminatingSinceMs < 0) this.#state.graceEndMs = Infinity;
    this.poke();
  }

  /** Whether the kubelet has decided that the pod ends. */
  get isEnding(): boolean {
    return this.#state.failure !== null || this.#state.terminatingSinceMs >= 0;
  }

  /** Whether no container runs or is being started. */
  get isAtRest(): boolean {
    if (this.#stopped || this.#finished) return true;
    const isStarting = this.#starting.size > 0;
    return !this.#stepping && !isStarting && !this.#observed.containers.some(({ state }) => state === "running");
  }

  /** Whether nothing is left to do for a pod that was told to end: the API knows, and its volumes are released. */
  get hasEnded(): boolean {
    return this.isAtRest && (this.#stopped || this.#isReleased || this.#state.suspensionGraceSeconds !== null);
  }

  /** Frees the disk space of a terminated pod, including its logs. */
  async clear(): Promise<void> {
    const { sandboxes, containers } = this.#observed;
    if (!isPodTerminal(this.#pod) || containers.some(({ state }) => state === "running")) return;
    if (sandboxes.length + containers.length > 0) await removePod(this.uid, this.#node);
    this.poke();
  }

  /** Sets the mirror pod to which a static pod's status is written, or null if there is none. */
  mirrored(mirror: Readonly<PodObject> | null): void {
    if (mirror === null) this.#apiUid = null;
    else this.update(mirror);
  }

  /** @param seen the store's revision at which `pod` was current. After a restore it is far above the pod's own. */
  update(pod: Readonly<PodObject>, seen = pod.metadata?.resourceVersion ?? ""): void {
    const known = this.#pod.metadata?.resourceVersion ?? "";
    // The response to a write and its watch event are equal, and need only one sync. An ending pod needs both,
    // because its removal waits for the response.
    const isKnown = pod === this.#pod || !this.isEnding && seen === known && equalJson(pod, this.#pod);
    if (isKnown && this.#syncType !== "create") return;
    // The informer may lag behind the response to our own write.
    if (known !== "" && seen !== "" && !atLeast(seen, known)) return;
    this.#apiUid = pod.metadata?.uid ?? null;
    this.#pod = isStaticPod(this.#pod) ? withMirrorStatus(this.#pod, pod) : pod;
    if (this.#syncType === "sync") this.#syncType = pod.metadata?.deletionTimestamp === undefined ? "update" : "kill";
    this.poke();
  }

  /** Whether the pod has left the API. This worker then removes it, whatever happens later. */
  get isDeleted(): boolean {
    return this.#isDeleted;
  }

  /** Handles the pod as a list has returned it. Returns false, and ends, if this worker had deleted it before. */
  relisted(pod: Readonly<PodObject>, listVersion: string): boolean {
    if (this.#hasDeletedObject) this.remove();
    else this.update(pod, listVersion);
    return !this.#hasDeletedObject;
  }

  /** Handles the pod's deletion from the API server. */
  remove(): void {
    this.#isDeleted = true;
    this.#syncType = "kill";
    if (this.#finished) return this.#end();
    this.poke();
  }

  /** Schedules a sync. */
  poke(): void {
    if (this.#stopped) return;
    if (this.#stepping) {
      this.#needsAnotherStep = true;
      return;
    }
    this.#stepping = true;
    void this.#run();
  }

  stop(): void {
    this.#stopped = true;
    this.#preemption?.resolve();
    this.#wakeTimer?.cancel();
    this.#retry?.cancel();
    this.#status.stop();
    this.#prober.stop();
    this.#preStop.keepOnly([]);
    // A postStart hook that ends with the kubelet must not count as failed, which would kill its container.
    this.#abortStarts("the kubelet is stopping");
    this.#abort.abort(new Error("the kubelet is stopping"));
  }

  get #isStopping(): boolean {
    return this.#state.terminatingSinceMs >= 0 || this.#state.suspensionGraceSeconds !== null;
  }

  #abortStarts(why: string): void {
    for (const { abort } of this.#starting.values()) abort.abort(new Error(why));
  }

  #end(): void {
    this.stop();
    this.#onDone(this.uid);
  }

  async #run(): Promise<void> {
    try {
      do {
        this.#needsAnotherStep = false;
        await this.#stepOnce();
      } while (this.#needsAnotherStep && !this.#stopped);
    } catch (error) {
      this.#onError(error);
      // A pod that cannot be synced must still be deletable.
      if (!this.#finished && (this.#isDeleted || this.#pod.metadata?.deletionTimestamp !== undefined)) {
        this.#finished = true;
        this.#task(() => this.#finish(!this.#isDeleted), false);
      }
    } finally {
      this.#stepping = false;
    }
  }

  #input(): StepInput {
    const { runtime, hostIP, isDualStack, timings, clock, steps } = this.#node;
    const steppedMs = steps.totalMs();
    if (steppedMs !== this.#steppedMs) shiftPodDeadlines(this.#state, steppedMs - this.#steppedMs);
    this.#steppedMs = steppedMs;
    return {
      pod: this.#pod,
      gone: this.#isDeleted,
      observed: this.#observed,
      probes: this.#prober.results(),
      features: this.#node.features,
      node: { hostIP, isDualStack, runtimeName: runtime.name },
      timings,
      refuseResize: () => this.#node.refuseResize(this.#pod),
      now: clock.now(),
      rebase: (timeMs) => steps.rebase(this.uid, timeMs),
    };
  }

  async #stepOnce(): Promise<void> {
    if (this.#finished) return;
    const { runtime, clock, metrics } = this.#node;
    const startedAt = clock.monotonic();
    const type = this.#syncType;
    this.#syncType = "sync";
    const inFlightBefore = this.#state.inFlight.size;
    const [sandboxes, containers] = await Promise.all([
      runtime.listPodSandboxes(this.uid),
      runtime.listContainers(this.uid),
    ]);
    if (this.#stopped) return;
    this.#observed = { sandboxes, containers: await this.#terminationMessages.addTo(this.#pod, containers) };
    if (type === "create") this.#readEnvSourcesAhead();
    // A sandbox or container whose start ended during the listing may be missing from it, and would be started twice.
    if (this.#state.inFlight.size < inFlightBefore) {
      this.#syncType = type;
      this.#needsAnotherStep = true;
      return;
    }
    for (const [name, start] of this.#starting) {
      const latest = latestInstance(this.#observed, name);
      if (latest?.attempt === start.attempt && latest.state === "exited") start.abort.abort(new Error("it ended"));
    }
    // Probes are set up before the step, so that a container is not ready merely for lack of them. Containers whose
    // postStart hook is still running are not probed.
    const probed = containers.filter((each) =>
      !this.#starting.has(each.name) && isProbed(each, this.#observed, this.#state)
    );
    this.#prober.sync(this.#pod, probed, currentSandbox(this.#observed)?.ip ?? "");
    const input = this.#input();
    const { status, effects, wakeAtMs } = step(input, this.#state);
    this.#prober.halt(haltedProbes(input, this.#state));
    this.#preStop.keepOnly(containers.filter(({ state }) => state === "running"));
    if (this.#isStopping) this.#abortStarts("the pod is terminating");
    if (status !== null) {
      this.#recordStartDuration(status);
      const isStarting = status.phase === "Pending" && this.#state.inFlight.size > 0;
      const isEnding = isPodTerminal({ status }) && effects.some(({ kind }) => kind === "stopSandbox");
      this.#status.report(status, isStarting || isEnding);
    }
    for (const effect of effects) this.#begin(effect);
    // A terminated pod releases its volumes for other pods, although its object remains.
    const isAtRest = this.#state.inFlight.size === 0 && !containers.some(({ state }) => state === "running");
    if (isAtRest) this.#preemption?.resolve();
    if (isAtRest && isPodTerminal(this.#pod)) void this.#release();
    if (wakeAtMs !== Infinity) this.#wakeAfter(wakeAtMs - clock.now());
    metrics.synced(type, (clock.monotonic() - startedAt) / 1000);
    if (isAtRest) await this.#removeIfEvicted();
  }

  /** A new pod without init containers starts all its containers at once, and so reads these objects anyway. */
  #readEnvSourcesAhead(): void {
    const pod = this.#pod;
    const startsLater = this.#observed.containers.length > 0 || (pod.spec?.initContainers?.length ?? 0) > 0;
    if (!startsLater || isPodTerminal(pod)) return;
    this.#task(() => readEnvSources(this.#node, { pod, envSources: this.#envSources }), false);
  }

  /**
   * Removes an evicted or preempted pod's files, as Kubernetes does, so that repeated evictions cannot fill the disk. It runs within
   * a sync step, so that no status is computed while only some of the containers are removed.
   */
  async #removeIfEvicted(): Promise<void> {
    // The status of an evicted pod that has succeeded has no reason.
    const reason = this.#pod.status?.reason ?? this.#state.failure?.reason;
    const isEvicted = isPodTerminal(this.#pod) && (reason === "Evicted" || reason === "Preempting");
    const isStopped = this.#observed.sandboxes.length > 0 && currentSandbox(this.#observed) === undefined;
    if (!isEvicted || !isStopped || this.#finished || !this.#status.isWritten) return;
    await this.#release();
    if (!this.#stopped) await this.clear();
  }

  #release(): Promise<void> {
    return this.#released ??= this.retry(() =>
      this.#node.volumes.release(this.uid).catch((error) => {
        const message = `UnmountVolume.TearDown failed: ${describeFailure(error)}`;
        if (!this.#stopped) this.#node.events.event(referenceTo(pods, this.#pod), "Warning", "FailedUnmount", message);
        throw error;
      })
    ).then(() => void (this.#isReleased = true));
  }

  #recordStartDuration({ phase }: PodStatus): void {
    if (this.#startingSince === null || phase === "Pending") return;
    const { clock, metrics } = this.#node;
    if (phase === "Running") metrics.podRuns((clock.monotonic() - this.#startingSince) / 1000);
    this.#startingSince = null;
  }

  #wakeAfter(ms: number): void {
    this.#wakeTimer?.cancel();
    if (!this.#stopped) this.#wakeTimer = this.#node.timers.schedule(Math.max(1, ms), () => this.poke());
  }

  #begin(effect: Effect): void {
    switch (effect.kind) {
      case "event":
        return this.#node.events.event(referenceTo(pods, this.#pod), effect.type, effect.reason, effect.message);
      case "runSandbox":
        return this.#task(() => this.#runSandbox(effect.attempt));
      case "startContainer":
        return this.#task(() => this.#startContainer(effect));
      case "killContainer":
        return this.#task(() => this.#killContainer(effect));
      case "prepareStop":
        return this.#task(() => this.#prepareStop(effect));
      case "resize":
        return this.#task(() => this.#resize(effect.containers));
      case "removeContainer":
        return this.#task(() => this.#node.runtime.removeContainer(effect.id), false);
      case "stopSandbox":
        return this.#task(() => this.#node.runtime.stopPodSandbox(effect.id));
      case "finish":
        // The final status must be written before the object is deleted.
        if (effect.deleteObject && !this.#isDeleted && !this.#status.isWritten) return;
        this.#finished = true;
        return this.#task(() => this.#finish(effect.deleteObject), false);
    }
  }

  /**
   * Runs `work` in the background.
   * @param poke whether to sync again afterwards
   */
  #task(work: () => Promise<void>, poke = true): void {
    work().then(() => {
      if (poke) this.poke();
    }, (error) => this.#onError(error));
  }

  /** Handles an unexpected exception. It affects only this pod, which is synced again after a back-off. */
  #onError(error: unknown): void {
    if (this.#stopped) return;
    const { log, events, clock, timers } = this.#node;
    const now = clock.monotonic();
    const isRepeated = now - this.#failure.atMs < 2 * limits.syncBackoff.maxMs;
    const pauseMs = nextDelayMs(limits.syncBackoff, isRepeated ? this.#failure.pauseMs : undefined);
    this.#failure = { atMs: now, pauseMs };
    log.error("cannot sync a pod", { pod: this.uid, retryInMs: pauseMs, error: String(error) });
    events.event(referenceTo(pods, this.#pod), "Warning", "FailedSync", `error syncing pod: ${error}`);
    this.#retry?.cancel();
    this.#retry = timers.schedule(pauseMs, () => this.poke());
  }

  #recordEvent(container: string, type: "Normal" | "Warning", reason: string, message: string): void {
    const reference = referenceTo(pods, this.#pod, containerFieldPath(this.#pod, container));
    this.#node.events.event(reference, type, reason, message);
  }

  async #runSandbox(attempt: number): Promise<void> {
    try {
      if (this.#awaitedPreemptions.length > 0) {
        await Promise.all(this.#awaitedPreemptions);
        if (this.#stopped || this.#isStopping) return;
      }
      const failure = await runPodSandbox(this.#node, withAllocatedResources(this.#pod, this.#state), attempt);
      if (failure === null) recordStartSuccess(this.#state, "");
      else recordStartFailure(this.#input(), this.#state, "", failure);
    } finally {
      this.#state.inFlight.delete("sandbox");
    }
  }

  async #startContainer(effect: Extract<Effect, { kind: "startContainer" }>): Promise<void> {
    const { name, attempt, sandboxId } = effect;
    const abort = new AbortController();
    this.#starting.set(name, { attempt, abort });
    try {
      const pod = withAllocatedResources(this.#pod, this.#state);
      const container = allContainers(pod.spec).find((each) => each.name === name);
      const podIP = this.#observed.sandboxes.find((each) => each.id === sandboxId)?.ip ?? "";
      if (container === undefined) return;
      await this.#node.beforeContainerStart?.({ ...pod, status: { ...pod.status, podIP } });
      // The eviction manager must see the container during its hook, or it would evict another pod in its place.
      const onPostStart = () => this.poke();
      const kill = (id: string, graceSeconds: number, message: string) =>
        this.#killContainer({ kind: "killContainer", id, name, graceSeconds, message });
      const envSources = this.#envSources;
      const request = {
        pod,
        container,
        attempt,
        sandboxId,
        podIP,
        envSources,
        signal: abort.signal,
        onPostStart,
        kill,
      };
      const result = await startContainer(this.#node, request);
      if (!result.ok && this.#isStopping) return;
      const init = (pod.spec?.initContainers ?? []).includes(container);
      const code = result.ok ? null : result.failure?.reason ?? "RunContainerError";
      this.#node.metrics.containerStart(init ? "init_container" : "container", code);
      if (result.ok || result.failure === null) recordStartSuccess(this.#state, name);
      else recordStartFailure(this.#input(), this.#state, name, result.failure);
    } finally {
      this.#state.inFlight.delete(`start:${name}`);
      this.#starting.delete(name);
    }
  }

  async #resize(containers: readonly ResizedContainer[]): Promise<void> {
    const after = this.#pod;
    const sandboxId = currentSandbox(this.#observed)?.id ?? "";
    const recordEvent = (type: "Normal" | "Warning", reason: string, message: string) =>
      this.#node.events.event(referenceTo(pods, after), type, reason, message);
    try {
      await resizeContainers(
        this.#node,
        { before: withAllocatedResources(after, this.#state), after },
        sandboxId,
        containers,
      );
      recordResizeResult(this.#input(), this.#state, containers, null);
      recordEvent("Normal", "ResizeCompleted", resizeMessage("Pod resize completed", after));
    } catch (error) {
      const message = errorMessage(error);
      recordResizeResult(this.#input(), this.#state, containers, message);
      recordEvent("Warning", "ResizeError", resizeMessage("Pod resize error", after, message));
    }
  }

  async #killContainer(effect: Extract<Effect, { kind: "killContainer" }>): Promise<void> {
    const { id, graceSeconds, message } = effect;
    const { clock, runtime } = this.#node;
    const deadline = clock.monotonic() + graceSeconds * 1000;
    try {
      if (message !== null) await this.#runPreStop({ ...effect, message });
      if (this.#stopped) return;
      // Allow the minimum grace after SIGTERM, even if the preStop hook used up the whole period.
      await runtime.stopContainer(id, Math.max(minimumGraceSeconds * 1000, deadline - clock.monotonic()));
    } catch (error) {
      this.#state.kills.delete(id); // Lets the next step retry the kill.
      throw error;
    }
  }

  async #prepareStop(effect: Extract<Effect, { kind: "prepareStop" }>): Promise<void> {
    await this.#runPreStop(effect);
    this.#state.prepared.set(effect.id, true);
  }

  /** Aborts a start in progress and runs the preStop hook. */
  #runPreStop(stop: StopRequest): Promise<void> {
    this.#starting.get(stop.name)?.abort.abort(new Error("the container is being stopped"));
    return this.#preStop.run(this.#pod, currentSandbox(this.#observed)?.ip ?? "", stop);
  }

  async #finish(deleteObject: boolean): Promise<void> {
    const { client, unreadLogs } = this.#node;
    const { name = "", namespace } = this.#pod.metadata ?? {};
    this.#prober.stop();
    await this.retry(() => removePod(this.uid, this.#node, unreadLogs && (() => unreadLogs.keep(this.#pod))));
    await this.#release();
    // The release has waited for any refresh of the volumes that was under way, which may have written files again.
    await this.retry(() => this.#node.volumes.tearDown(this.uid));
    if (deleteObject && !this.#isDeleted) {
      await this.retry(async () => {
        try {
          await client.delete(pods, name, namespace, { gracePeriodSeconds: 0, preconditions: { uid: this.uid } });
        } catch (error) {
          // The pod is already gone, or its name has been reused.
          if (!isNotFound(error) && !isConflict(error)) throw error;
        }
      });
      this.#hasDeletedObject = true;
    }
    if (this.#isDeleted) this.#end();
  }

  /** Retries `work` with back-off until it succeeds or the kubelet stops. */
  retry(work: () => Promise<void>): Promise<void> {
    return retry(this.#node, this.#abort.signal, { message: "pod operation failed, will retry", pod: this.uid }, work);
  }
}

/** Combines a static pod's manifest with the status of its mirror pod. */
function withMirrorStatus(pod: Readonly<PodObject>, { metadata = {}, status }: Readonly<PodObject>): PodObject {
  const { resourceVersion, generation } = metadata;
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
      ...(generation === undefined ? {} : { generation }),
    },
    status: status ?? {},
  };
}
