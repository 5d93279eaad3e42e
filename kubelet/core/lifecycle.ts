import type { Container, PodSpec } from "../../api/gen/types.ts";
import { isSidecar, isStaticPod } from "../../api/pods.ts";
import { parseTime } from "../../api/time.ts";
import { nextBackoff, retryAt } from "./backoff.ts";
import {
  currentSandbox,
  formatPodRef,
  inCurrentSandbox,
  isPastInit,
  latestInstance,
  restartsAfterKill,
  shouldRestart,
} from "./containers.ts";
import { trackImageChanges } from "./image_change.ts";
import type { ProbeKind } from "./probes.ts";
import { planResize, recoverAllocated } from "./resize.ts";
import { trackRestartAll, withoutSuperseded } from "./restart_all.ts";
import { backOffBasis, crashRetryAt, finishedAt, isReplaced, recoverReplacements } from "./restarts.ts";
import { startErrorShownUntil, statusOf } from "./status.ts";
import type {
  Effect,
  ObservedContainer,
  ObservedPod,
  PodWorkerState,
  StartFailure,
  StepInput,
  StepResult,
} from "./types.ts";

export const defaultGraceSeconds = 30;
/** Every container gets this long between SIGTERM and SIGKILL, even when the pod is deleted by force. */
export const minimumGraceSeconds = 2;

/** The working state of one call to `step`. */
interface StepState {
  readonly input: StepInput;
  readonly memory: PodWorkerState;
  readonly spec: Readonly<PodSpec>;
  readonly effects: Effect[];
  wakeAtMs: number;
}

/**
 * Computes a pod's status and the next effects that move it towards its spec. It is synchronous and mutates only
 * `memory`. Effects that are already in flight are not requested again.
 * @see the kubelet's pod lifecycle: kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle
 */
export function step(input: StepInput, memory: PodWorkerState): StepResult {
  const stepState: StepState = {
    input,
    memory,
    spec: input.pod.spec ?? { containers: [] },
    effects: [],
    wakeAtMs: Infinity,
  };
  checkDeadline(stepState);
  forgetDeadKills(stepState);
  recoverAllocated(input.pod, memory);
  recoverReplacements(input, memory);
  const phase = input.pod.status?.phase;
  const deleted = isDeleted(input);
  const isFinished = memory.failure !== null || phase === "Failed" || phase === "Succeeded";
  if (memory.suspensionGraceSeconds !== null && !deleted && !isFinished) {
    // The status stays as it is, so that no controller replaces the pod. The exits are reported after the boot.
    endContainers(stepState);
    return { status: null, effects: stepState.effects, wakeAtMs: stepState.wakeAtMs };
  }
  const isActive = !deleted && !isFinished && memory.terminatingSinceMs < 0;
  if (isActive) trackImageChanges(input, memory);
  const outdated = isActive ? trackRestartAll(stepState.spec, input.observed, memory) : [];
  if (deleted || isFinished) {
    beginTermination(stepState);
    endPod(stepState, deleted);
  } else if (memory.isRestartingAll) {
    for (const each of outdated) kill(stepState, each, minimumGraceSeconds, null);
  } else if (memory.terminatingSinceMs >= 0 || isComplete(stepState)) {
    // Nothing is left to run, so stop the sidecars.
    beginTermination(stepState);
    endContainers(stepState);
  } else {
    runPod(stepState);
  }
  if (!deleted) reportFailureCauses(stepState);
  removeOldContainers(stepState);
  const status = input.gone ? null : statusOf(input, memory);
  // A pod in a terminal phase releases its sandbox, although its API object remains.
  if (!deleted && !isFinished && (status?.phase === "Succeeded" || status?.phase === "Failed")) {
    stopSandboxes(stepState);
  }
  return { status, effects: stepState.effects, wakeAtMs: stepState.wakeAtMs };
}

/**
 * Returns the probes that no longer run. Those that could kill a container stop when the pod begins to end. Readiness
 * probes go on during a deletion, but Kubernetes's probe workers exit once the kubelet has decided that the pod fails.
 * @see doProbe of kubernetes/pkg/kubelet/prober
 */
export function haltedProbes(input: StepInput, memory: PodWorkerState): readonly ProbeKind[] {
  if (memory.terminatingSinceMs < 0) return [];
  return isFailing(input, memory) ? ["startup", "liveness", "readiness"] : ["startup", "liveness"];
}

function beginTermination({ input, memory }: StepState): void {
  if (memory.terminatingSinceMs >= 0) return;
  memory.terminatingSinceMs = input.now;
  memory.runningAtTermination = input.observed.containers
    .filter(({ id, name, state }) =>
      state === "running" && !memory.kills.has(id) && !memory.inFlight.has(`start:${name}`)
    )
    .map(({ id }) => id);
}

function isDeleted({ gone, pod }: StepInput): boolean {
  return gone || pod.metadata?.deletionTimestamp !== undefined;
}

/** Returns whether the node has failed the pod, or the pod ends by itself before its initialization is over. */
function isFailing(input: StepInput, { failure, terminatingSinceMs }: PodWorkerState): boolean {
  const { pod: { spec = { containers: [] } }, observed } = input;
  return failure !== null || (terminatingSinceMs >= 0 && !isDeleted(input) && !isPastInit(spec, observed));
}

function wakeAt(draft: StepState, timeMs: number): void {
  if (timeMs > draft.input.now) draft.wakeAtMs = Math.min(draft.wakeAtMs, timeMs);
}

/** Enforces activeDeadlineSeconds, which is measured from the pod's start time. */
function checkDeadline(draft: StepState): void {
  const { input, memory, spec } = draft;
  const seconds = spec.activeDeadlineSeconds;
  const phase = input.pod.status?.phase;
  if (seconds === undefined || memory.failure !== null || phase === "Failed" || phase === "Succeeded") return;
  const start = parseTime(input.pod.status?.startTime ?? "") ?? memory.startTimeMs;
  const deadline = (input.rebase?.(start) ?? start) + seconds * 1000;
  if (input.now < deadline) return wakeAt(draft, deadline);
  const message = "Pod was active on the node longer than the specified deadline";
  memory.failure = { reason: "DeadlineExceeded", message, isUnreadyAtOnce: true };
  draft.effects.push({ kind: "event", type: "Normal", reason: "DeadlineExceeded", message });
}

function forgetDeadKills(draft: StepState): void {
  for (const id of draft.memory.kills.keys()) {
    const container = draft.input.observed.containers.find((each) => each.id === id);
    if (container === undefined || container.state === "exited") draft.memory.kills.delete(id);
  }
  const { prepared, withOldImage, stoppedToRestart, resize } = draft.memory;
  for (const byId of [prepared, withOldImage, stoppedToRestart, resize.outdated]) {
    for (const id of byId.keys()) {
      if (!draft.input.observed.containers.some((each) => each.id === id)) byId.delete(id);
    }
  }
}

/** Returns whether no regular container will run on or start again, or an init container has failed for good. */
function isComplete(draft: StepState): boolean {
  const { input, spec, memory } = draft;
  const finalExitCode = (container: Container) => {
    const latest = latestInstance(withoutSuperseded(input.observed, memory), container.name);
    return latest?.state === "exited" && !needsStart(draft, container) ? latest.exitCode : undefined;
  };
  const isKilledForGood = (container: Container) => {
    const latest = latestInstance(input.observed, container.name);
    if (latest?.state !== "running" || isReplaced(memory, latest.id)) return false;
    const isKilled = input.probes.unhealthy.has(latest.id) || latest.sandboxId !== currentSandbox(input.observed)?.id;
    return isKilled && !restartsAfterKill(spec, container) && container.restartPolicyRules === undefined;
  };
  const isOver = (container: Container) => finalExitCode(container) !== undefined || isKilledForGood(container);
  return (spec.initContainers ?? []).some((each) => (finalExitCode(each) ?? 0) !== 0) ||
    (spec.containers.length > 0 && spec.containers.every(isOver));
}

/** Returns the seconds that the pod's containers have for their preStop hooks and for SIGTERM. */
function gracePeriodOf({ input, memory, spec }: StepState): number {
  // A pod that left the API while it runs was deleted by force, and its successor may be starting already.
  if (input.gone && !isStaticPod(input.pod)) return minimumGraceSeconds;
  const asked = [input.pod.metadata?.deletionGracePeriodSeconds, memory.failure?.graceSeconds]
    .filter((seconds) => seconds !== undefined);
  const seconds = asked.length > 0 ? Math.min(...asked) : spec.terminationGracePeriodSeconds ?? defaultGraceSeconds;
  // A pod that is terminated gets a second at least, so that its hooks begin (calculateEffectiveGracePeriod).
  const isTerminated = isDeleted(input) || isFailing(input, memory) || memory.suspensionGraceSeconds !== null;
  return Math.max(isTerminated ? 1 : 0, Math.min(seconds, memory.suspensionGraceSeconds ?? Infinity));
}

function kill(draft: StepState, container: ObservedContainer, graceSeconds: number, message: string | null): void {
  const { input, memory } = draft;
  const killAt = input.now + graceSeconds * 1000;
  const known = memory.kills.get(container.id);
  // A second deletion can shorten the grace period, but never extend it. Grace periods are whole seconds.
  if (known !== undefined && known < killAt + 1000) return;
  memory.kills.set(container.id, killAt);
  draft.effects.push({ kind: "killContainer", id: container.id, name: container.name, graceSeconds, message });
}

/** Kills the pod's running containers, and then releases its resources. */
function endPod(draft: StepState, deleted: boolean): void {
  const { input, memory } = draft;
  if (endContainers(draft)) return;
  // Wait for starts in flight, which would otherwise leak a container or sandbox.
  if (memory.inFlight.size > 0) return;
  if (deleted) draft.effects.push({ kind: "finish", deleteObject: !input.gone });
  else stopSandboxes(draft);
}

/**
 * Stops all regular containers at once. Sidecars run their preStop hooks immediately too, but each is stopped only when
 * all containers started after it have exited, or the pod's grace period is over.
 * @return whether any container is still running @see KEP-753
 */
function endContainers(draft: StepState): boolean {
  const { input, memory, spec } = draft;
  const order = (spec.initContainers ?? []).filter(isSidecar).map((each) => each.name);
  const live = input.observed.containers.filter((each) => each.state === "running");
  const regularContainers = live.filter((each) => !order.includes(each.name));
  const graceEndMs = memory.graceEndMs = Math.min(memory.graceEndMs, input.now + gracePeriodOf(draft) * 1000);
  const remainingSeconds = Math.max(0, Math.ceil((graceEndMs - input.now) / 1000));
  for (const each of regularContainers) kill(draft, each, remainingSeconds, `Stopping container ${each.name}`);
  const sidecars = live.filter((each) => order.includes(each.name))
    .toSorted((a, b) => order.indexOf(b.name) - order.indexOf(a.name));
  if (sidecars.length > 0) wakeAt(draft, graceEndMs);
  for (const { id, name } of sidecars) {
    if (memory.prepared.has(id)) continue;
    memory.prepared.set(id, false);
    draft.effects.push({
      kind: "prepareStop",
      id,
      name,
      graceSeconds: remainingSeconds,
      message: `Stopping container ${name}`,
    });
  }
  // A sidecar waits for neither an init container nor an ephemeral one.
  const isAwaiting = live.some(({ name }) => spec.containers.some((each) => each.name === name));
  const next = isAwaiting ? [] : sidecars.slice(0, 1).filter(({ id }) => memory.prepared.get(id));
  for (const each of input.now >= graceEndMs ? sidecars : next) kill(draft, each, remainingSeconds, null);
  return live.length > 0;
}

function stopSandboxes(draft: StepState): void {
  if (draft.input.observed.containers.some((each) => each.state === "running")) return;
  for (const sandbox of draft.input.observed.sandboxes) {
    if (sandbox.state === "ready") draft.effects.push({ kind: "stopSandbox", id: sandbox.id });
  }
}

/** Removes old instances, keeping the newest two. The second provides lastState and `logs --previous`. */
function removeOldContainers(draft: StepState): void {
  const newest = new Map<string, number>();
  for (const { name, attempt } of draft.input.observed.containers) {
    newest.set(name, Math.max(newest.get(name) ?? 0, attempt));
  }
  for (const each of draft.input.observed.containers) {
    if (each.state === "exited" && each.attempt < (newest.get(each.name) ?? 0) - 1) {
      draft.effects.push({ kind: "removeContainer", id: each.id });
    }
  }
}

function runPod(draft: StepState): void {
  const { input, memory } = draft;
  const sandbox = currentSandbox(input.observed);
  // Containers that outlived their sandbox stop before the pod starts over in a new one.
  const stranded = input.observed.containers.filter((each) =>
    each.state === "running" && each.sandboxId !== sandbox?.id
  );
  for (const each of stranded) markForRestart(draft, each);
  if (stranded.length > 0) return void endContainers(draft);
  memory.graceEndMs = Infinity;
  draft.effects.push(...planResize(input, memory, (timeMs) => wakeAt(draft, timeMs)));
  for (const each of input.observed.containers) if (each.state === "running") killIfNeeded(draft, each);
  if (sandbox === undefined) {
    if (memory.inFlight.size > 0) return;
    const failure = memory.startFailures.get("");
    if (failure !== undefined && failure.retryAtMs > input.now) return wakeAt(draft, failure.retryAtMs);
    const attempt = input.observed.sandboxes.reduce((most, each) => Math.max(most, each.attempt + 1), 0);
    memory.inFlight.add("sandbox");
    draft.effects.push({ kind: "runSandbox", attempt });
    return;
  }
  const container = containerToStart(draft);
  if (container === undefined) return;
  const attempt = (latestInstance(input.observed, container.name)?.attempt ?? -1) + 1;
  memory.inFlight.add(`start:${container.name}`);
  draft.effects.push({ kind: "startContainer", name: container.name, attempt, sandboxId: sandbox.id });
}

/** Kills a running container whose image or resources have changed, or that has failed its liveness or startup probe. */
function killIfNeeded(draft: StepState, container: ObservedContainer): void {
  const { input, memory } = draft;
  const { id, name } = container;
  if (memory.kills.has(id)) return;
  const stop = (why: string, graceSeconds = gracePeriodOf(draft)) =>
    kill(draft, container, graceSeconds, `Container ${name} ${why}`);
  const failure = input.probes.unhealthy.get(id);
  if (memory.withOldImage.has(id)) stop("definition changed, will be restarted");
  else if (failure !== undefined) {
    markForRestart(draft, container);
    stop(`failed ${failure.kind} probe${isReplaced(memory, id) ? ", will be restarted" : ""}`, failure.graceSeconds);
  } else if (memory.resize.outdated.has(id)) stop("resize requires restart");
}

/** Notes that an instance is killed for a failure, after which only the restart policy `Never` keeps it from restarting. */
function markForRestart({ spec, memory }: StepState, { id, name }: ObservedContainer): void {
  const container = [...spec.initContainers ?? [], ...spec.containers].find((each) => each.name === name);
  if (container !== undefined && restartsAfterKill(spec, container)) memory.stoppedToRestart.add(id);
}

/**
 * Returns the next container to start. Containers start one at a time in spec order, each after the previous one's
 * postStart hook. Init containers must complete, sidecars only start, and ephemeral containers wait for neither.
 */
function containerToStart(draft: StepState): Container | undefined {
  const { input, spec, memory } = draft;
  for (const name of memory.inFlight) if (name.startsWith("start:")) return undefined;
  const startable = (container: Container) =>
    mayStart(draft, container, latestInstance(input.observed, container.name));
  const ephemeralContainers = (spec.ephemeralContainers ?? []).filter(({ name }) =>
    latestInstance(input.observed, name) === undefined
  );
  const init = spec.initContainers ?? [];
  const initialized = countInitialized(draft);
  const sidecars = init.slice(0, initialized).filter((each) => isSidecar(each) && needsStart(draft, each));
  const next = init[initialized];
  const due = next === undefined
    ? spec.containers.filter((each) => needsStart(draft, each))
    : [next].filter((each) => latestInstance(currentRound(draft), each.name) === undefined || needsStart(draft, each));
  return [...ephemeralContainers, ...sidecars, ...due].find(startable);
}

/** Returns whether a container has not been created yet, or has exited and should restart. */
function needsStart({ input, spec, memory }: StepState, container: Readonly<Container>): boolean {
  const latest = latestInstance(withoutSuperseded(input.observed, memory), container.name);
  if (latest?.state !== "exited") return latest === undefined;
  return isReplaced(memory, latest.id) || shouldRestart(spec, container, latest.exitCode);
}

/** Returns the instances that count towards initialization, which starts over in a new sandbox or a restart of all. */
function currentRound({ input, memory }: StepState): ObservedPod {
  return inCurrentSandbox(withoutSuperseded(input.observed, memory));
}

/**
 * Returns the number of init containers that are done. Only the last that has an instance is asked, so a sidecar that
 * fails later holds up nothing. @see computeInitContainerActions of kubernetes/pkg/kubelet/kuberuntime
 */
function countInitialized(draft: StepState): number {
  const { input, spec } = draft;
  const init = spec.initContainers ?? [];
  if (init.length === 0) return 0;
  const round = currentRound(draft);
  if (isPastInit(spec, round)) return init.length;
  const index = init.findLastIndex(({ name }) => latestInstance(round, name) !== undefined);
  const container = init[index];
  if (container === undefined) return 0;
  const latest = latestInstance(round, container.name);
  const isDone = isSidecar(container)
    ? latest?.state === "running" && input.probes.started.get(latest.id) !== false
    : latest?.state === "exited" && latest.exitCode === 0;
  return isDone ? index + 1 : index;
}

/** Returns whether crash and start-failure back-off allow a start now. If so, it advances the back-off. */
function mayStart(draft: StepState, container: Readonly<Container>, latest: ObservedContainer | undefined): boolean {
  const { input, memory } = draft;
  const failure = memory.startFailures.get(container.name);
  if (failure !== undefined && failure.retryAtMs > input.now) {
    reportImageBackoff(draft, container, failure);
    wakeAt(draft, failure.retryAtMs);
    return false;
  }
  if (latest === undefined) return true;
  const retryMs = crashRetryAt(input, memory, latest);
  if (retryMs > input.now) {
    reportOnce(
      draft,
      container.name,
      retryMs,
      "Warning",
      `Back-off restarting failed container ${container.name} in pod ${formatPodRef(input.pod)}` +
        (latest.cause === undefined ? "" : `: ${latest.cause}`),
    );
    wakeAt(draft, retryMs);
    wakeAt(draft, startErrorShownUntil(input, latest));
    return false;
  }
  const basis = backOffBasis(input, memory, latest);
  if (basis === undefined) return true;
  const { restartBackoffMs: initialMs, restartBackoffMaxMs: maxMs } = input.timings;
  const entry = memory.crashBackoff.get(container.name);
  memory.crashBackoff.set(
    container.name,
    nextBackoff(entry, finishedAt(input, basis), input.now, { initialMs, maxMs }),
  );
  return true;
}

/** Reports ErrImagePull briefly and then ImagePullBackOff, scheduling a wake-up for the change. */
function reportImageBackoff(draft: StepState, container: Readonly<Container>, failure: StartFailure): void {
  if (failure.reason !== "ErrImagePull") return;
  const shownUntil = failure.atMs + Math.min(2000, (failure.retryAtMs - failure.atMs) / 2);
  if (draft.input.now < shownUntil) return wakeAt(draft, shownUntil);
  const wasReported = draft.memory.backoffReported.get(container.name) === failure.retryAtMs;
  reportOnce(
    draft,
    container.name,
    failure.retryAtMs,
    "Normal",
    `Back-off pulling image "${failure.image ?? container.image}"`,
  );
  if (!wasReported) {
    draft.effects.push({ kind: "event", type: "Warning", reason: "Failed", message: "Error: ImagePullBackOff" });
  }
}

/** Emits an event for a host problem that made a container fail, even if the container will not be restarted. */
function reportFailureCauses({ input, memory, effects }: StepState): void {
  for (const { name, cause } of input.observed.containers) {
    if (cause === undefined || memory.causesSaid.has(name)) continue;
    memory.causesSaid.add(name);
    effects.push({ kind: "event", type: "Warning", reason: "Failed", message: `Container ${name} failed: ${cause}` });
  }
}

function reportOnce(draft: StepState, name: string, waitMs: number, type: "Normal" | "Warning", message: string): void {
  if (draft.memory.backoffReported.get(name) === waitMs) return;
  draft.memory.backoffReported.set(name, waitMs);
  draft.effects.push({ kind: "event", type, reason: "BackOff", message });
}

/** Records that a container (or the sandbox, if `name` is "") failed to start, and schedules the retry. */
export function recordStartFailure(
  input: Pick<StepInput, "timings" | "now">,
  memory: PodWorkerState,
  name: string,
  failure: Omit<StartFailure, "atMs" | "retryAtMs">,
): void {
  const { restartBackoffMs: initialMs, restartBackoffMaxMs: maxMs, configRetryMs } = input.timings;
  const atMs = input.now;
  let retryAtMs = atMs + configRetryMs;
  if (failure.kind !== "config") {
    const entry = nextBackoff(memory.imageBackoff.get(name), atMs, atMs, { initialMs, maxMs });
    memory.imageBackoff.set(name, entry);
    retryAtMs = retryAt(entry, atMs, { initialMs, maxMs });
  }
  memory.startFailures.set(name, { ...failure, atMs, retryAtMs });
}

export function recordStartSuccess(memory: PodWorkerState, name: string): void {
  memory.startFailures.delete(name);
  memory.imageBackoff.delete(name);
}
