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
  shouldRestart,
} from "./containers.ts";
import { isReplaced, trackImageChanges } from "./image_change.ts";
import { planResize, recoverAllocated } from "./resize.ts";
import { trackRestartAll, withoutSuperseded } from "./restart_all.ts";
import { crashRetryAt, finishedAt, startErrorShownUntil, statusOf } from "./status.ts";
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
  const phase = input.pod.status?.phase;
  const deleted = input.gone || input.pod.metadata?.deletionTimestamp !== undefined;
  const isFinished = memory.failure !== null || phase === "Failed" || phase === "Succeeded";
  if (memory.suspensionGraceSeconds !== null && !deleted && !isFinished) {
    // The status stays as it is, so that no controller replaces the pod. The exits are reported after the boot.
    endContainers(stepState);
    return { status: null, effects: stepState.effects, wakeAtMs: stepState.wakeAtMs };
  }
  const isActive = !deleted && !isFinished && memory.terminatingSinceMs < 0;
  if (isActive) trackImageChanges(stepState.spec, input.observed, memory);
  const outdated = isActive ? trackRestartAll(stepState.spec, input.observed, memory) : [];
  if (deleted || isFinished) {
    if (memory.terminatingSinceMs < 0) memory.terminatingSinceMs = input.now;
    endPod(stepState, deleted);
  } else if (memory.isRestartingAll) {
    for (const each of outdated) kill(stepState, each, minimumGraceSeconds, null);
  } else if (isComplete(stepState)) {
    // Nothing is left to run, so stop the sidecars.
    if (memory.terminatingSinceMs < 0) memory.terminatingSinceMs = input.now;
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
  memory.failure = { reason: "DeadlineExceeded", message };
  draft.effects.push({ kind: "event", type: "Normal", reason: "DeadlineExceeded", message });
}

function forgetDeadKills(draft: StepState): void {
  for (const id of draft.memory.kills.keys()) {
    const container = draft.input.observed.containers.find((each) => each.id === id);
    if (container === undefined || container.state === "exited") draft.memory.kills.delete(id);
  }
  for (const byId of [draft.memory.prepared, draft.memory.withOldImage, draft.memory.resize.outdated]) {
    for (const id of byId.keys()) {
      if (!draft.input.observed.containers.some((each) => each.id === id)) byId.delete(id);
    }
  }
}

/** Returns whether all regular containers have exited and will not restart, or an init container has failed for good. */
function isComplete(draft: StepState): boolean {
  const { input, spec, memory } = draft;
  const finalExitCode = (container: Container) => {
    const latest = latestInstance(withoutSuperseded(input.observed, memory), container.name);
    return latest?.state === "exited" && !needsStart(draft, container) ? latest.exitCode : undefined;
  };
  return (spec.initContainers ?? []).some((each) => (finalExitCode(each) ?? 0) !== 0) ||
    (spec.containers.length > 0 && spec.containers.every((each) => finalExitCode(each) !== undefined));
}

/** Returns the seconds between SIGTERM and SIGKILL for the pod's containers. */
function gracePeriodOf({ input, memory, spec }: StepState): number {
  // A pod that left the API while it runs was deleted by force, and its successor may be starting already.
  if (input.gone && !isStaticPod(input.pod)) return minimumGraceSeconds;
  const asked = [input.pod.metadata?.deletionGracePeriodSeconds, memory.failure?.graceSeconds]
    .filter((seconds) => seconds !== undefined);
  const seconds = asked.length > 0 ? Math.min(...asked) : spec.terminationGracePeriodSeconds ?? defaultGraceSeconds;
  return Math.max(minimumGraceSeconds, Math.min(seconds, memory.suspensionGraceSeconds ?? Infinity));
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
  const remainingSeconds = Math.max(minimumGraceSeconds, Math.ceil((graceEndMs - input.now) / 1000));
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
  const next = regularContainers.length === 0 ? sidecars.slice(0, 1).filter(({ id }) => memory.prepared.get(id)) : [];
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
  for (const each of stranded) kill(draft, each, gracePeriodOf(draft), null);
  if (stranded.length > 0) return;
  killUnhealthy(draft);
  draft.effects.push(...planResize(input, memory, (timeMs) => wakeAt(draft, timeMs)));
  for (const each of input.observed.containers) {
    if (each.state !== "running" || !isReplaced(memory, each.id)) continue;
    const why = memory.withOldImage.has(each.id) ? "definition changed, will be restarted" : "resize requires restart";
    kill(draft, each, gracePeriodOf(draft), `Container ${each.name} ${why}`);
  }
  const container = containerToStart(draft);
  if (container === undefined) return;
  if (sandbox === undefined) {
    if (memory.inFlight.has("sandbox")) return;
    const failure = memory.startFailures.get("");
    if (failure !== undefined && failure.retryAtMs > input.now) return wakeAt(draft, failure.retryAtMs);
    const attempt = input.observed.sandboxes.reduce((most, each) => Math.max(most, each.attempt + 1), 0);
    memory.inFlight.add("sandbox");
    draft.effects.push({ kind: "runSandbox", attempt });
    return;
  }
  const attempt = (latestInstance(input.observed, container.name)?.attempt ?? -1) + 1;
  memory.inFlight.add(`start:${container.name}`);
  draft.effects.push({ kind: "startContainer", name: container.name, attempt, sandboxId: sandbox.id });
}

/** Kills containers that failed their liveness or startup probe. The restart policy then applies. */
function killUnhealthy(draft: StepState): void {
  const { input, spec } = draft;
  for (const container of input.observed.containers) {
    const probeFailure = container.state === "running" ? input.probes.unhealthy.get(container.id) : undefined;
    if (probeFailure === undefined) continue;
    const grace = probeFailure.graceSeconds ?? spec.terminationGracePeriodSeconds ?? defaultGraceSeconds;
    const message = `Container ${container.name} failed ${probeFailure.kind} probe, will be restarted`;
    kill(draft, container, Math.max(minimumGraceSeconds, grace), message);
  }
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
  const isInitialized = isPastInit(spec, currentRound(draft));
  if (isInitialized || ephemeralContainers.length > 0) {
    const sidecars = isInitialized
      ? (spec.initContainers ?? []).filter((each) => isSidecar(each) && needsStart(draft, each))
      : [];
    const found = [...ephemeralContainers, ...sidecars].find(startable);
    if (found !== undefined) return found;
  }
  if (!isInitialized) {
    const next = nextToInitialize(draft);
    if (next !== null) return next.start && startable(next.container) ? next.container : undefined;
  }
  return spec.containers.find((container) => needsStart(draft, container) && startable(container));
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

/** Returns the first init container that is not done yet, or null if initialization is complete. */
function nextToInitialize(draft: StepState): { readonly container: Container; readonly start: boolean } | null {
  const { input, spec } = draft;
  for (const container of spec.initContainers ?? []) {
    const latest = latestInstance(currentRound(draft), container.name);
    const isDone = isSidecar(container)
      ? latest?.state === "running" && input.probes.started.get(latest.id) !== false
      : latest?.state === "exited" && latest.exitCode === 0;
    if (!isDone) return { container, start: latest === undefined || needsStart(draft, container) };
  }
  return null;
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
  if (latest === undefined || isReplaced(memory, latest.id)) return true;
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
  // Advance the back-off only if a sandbox exists, because only then does this step start the container.
  if (currentSandbox(input.observed) !== undefined) {
    const { restartBackoffMs: initialMs, restartBackoffMaxMs: maxMs } = input.timings;
    const entry = memory.crashBackoff.get(container.name);
    memory.crashBackoff.set(
      container.name,
      nextBackoff(entry, finishedAt(input, latest), input.now, { initialMs, maxMs }),
    );
  }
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
