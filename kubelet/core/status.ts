import { addressesPerFamily } from "../../api/simulated.ts";
import { findCondition, transitionTime } from "../../api/conditions.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type {
  Container,
  ContainerState,
  ContainerStatus,
  Pod,
  PodCondition,
  PodSpec,
  PodStatus,
} from "../../api/gen/types.ts";
import { podQosClass } from "../../api/qos.ts";
import { allContainers, hasRestartAllRule, isSidecar, mayLeaveTerminated } from "../../api/pods.ts";
import { formatTime } from "../../api/time.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { formatGoDuration } from "./backoff.ts";
import {
  currentSandbox,
  formatPodRef,
  inCurrentSandbox,
  isPastInit,
  latestInstance,
  previousInstance,
  shouldRestart,
} from "./containers.ts";
import { isProbed } from "./probes.ts";
import { resizeConditions, resourceStatus } from "./resize.ts";
import { crashRetryAt, finishedAt, isReplaced } from "./restarts.ts";
import type { ObservedContainer, PodWorkerState, StepInput } from "./types.ts";

/** How long the status shows a pull or start error before it changes to the back-off reason. */
const errorShownMs = 2000;

/** The limit on the termination messages of all of a pod's containers together. */
const maxMessageBytes = 12 * 1024;

/** Returns a container's termination message, truncated to its share of the pod's limit. */
function messageOf(input: StepInput, { message }: ObservedContainer): string {
  const maxBytes = Math.floor(maxMessageBytes / Math.max(1, allContainers(input.pod.spec).length));
  return message.length <= maxBytes / 3 ? message : fromUtf8(utf8(message).subarray(0, maxBytes));
}

function terminatedState(input: StepInput, container: ObservedContainer): ContainerState {
  const reason = container.reason !== "" ? container.reason : container.exitCode === 0 ? "Completed" : "Error";
  return {
    terminated: {
      exitCode: container.exitCode,
      reason,
      ...(container.message === "" ? {} : { message: messageOf(input, container) }),
      ...(container.startedAtMs > 0 ? { startedAt: formatTime(container.startedAtMs) } : {}),
      finishedAt: formatTime(container.finishedAtMs),
      containerID: `${input.node.runtimeName}://${container.id}`,
    },
  };
}

function waiting(reason: string, message = ""): ContainerState {
  return { waiting: message === "" ? { reason } : { reason, message } };
}

/** Returns the waiting state of a container that has no running instance. */
function waitingState(input: StepInput, memory: PodWorkerState, spec: Readonly<Container>): ContainerState {
  const failure = memory.startFailures.get(spec.name);
  if (failure !== undefined && !memory.inFlight.has(`start:${spec.name}`)) {
    if (failure.reason === "ErrImagePull") {
      const shownMs = Math.min(errorShownMs, (failure.retryAtMs - failure.atMs) / 2);
      if (input.now >= failure.atMs + shownMs) {
        const image = failure.image ?? spec.image;
        return waiting("ImagePullBackOff", `Back-off pulling image "${image}": ErrImagePull: ${failure.message}`);
      }
    }
    return waiting(failure.reason, failure.message);
  }
  return waiting((input.pod.spec?.initContainers ?? []).length === 0 ? "ContainerCreating" : "PodInitializing");
}

/** Returns the time until which the status shows a StartError instead of CrashLoopBackOff. */
export function startErrorShownUntil(input: StepInput, container: ObservedContainer): number {
  return container.reason === "StartError" ? finishedAt(input, container) + errorShownMs : 0;
}

/**
 * Returns whether the crash back-off delays an exited container's restart. Starting a container advances its back-off,
 * so a restart under way counts only if it was refused before.
 */
function isBackingOff(input: StepInput, memory: PodWorkerState, container: ObservedContainer): boolean {
  const wasRefused = (memory.backoffReported.get(container.name) ?? 0) > finishedAt(input, container);
  if (memory.inFlight.has(`start:${container.name}`) && !wasRefused) return false;
  return crashRetryAt(input, memory, container) > input.now;
}

function crashLoop(input: StepInput, memory: PodWorkerState, spec: Readonly<Container>): ContainerState {
  const delay = formatGoDuration(memory.crashBackoff.get(spec.name)?.delayMs ?? 0);
  return waiting(
    "CrashLoopBackOff",
    `back-off ${delay} restarting failed container=${spec.name} pod=${formatPodRef(input.pod)}`,
  );
}

interface ContainerRole {
  readonly kind: "init" | "ordinary" | "ephemeral";
  /** Whether the pod is terminating, so that nothing restarts. */
  readonly ending: boolean;
}

/** Returns whether a container without an instance could have been started. Others stay waiting when the pod ends. */
function wasDue({ pod, observed }: StepInput, { name }: Readonly<Container>, { kind }: ContainerRole): boolean {
  const spec = pod.spec ?? { containers: [] };
  const init = spec.initContainers ?? [];
  const last = init.at(-1);
  if (last === undefined || name === init[0]?.name || isPastInit(spec, observed)) return true;
  const latest = latestInstance(observed, last.name);
  return kind !== "init" && !isSidecar(last) && latest?.state === "exited" && latest.exitCode === 0;
}

/** Returns whether an exited instance is from a lost sandbox, and its successor waits for initialization in a new one. */
function awaitsInit(
  { pod, observed }: StepInput,
  spec: Readonly<Container>,
  role: ContainerRole,
  latest: ObservedContainer,
): boolean {
  if (role.kind === "ephemeral" || latest.sandboxId === currentSandbox(observed)?.id) return false;
  if (!pod.spec?.initContainers?.length || isPastInit(pod.spec, inCurrentSandbox(observed))) return false;
  return (role.kind === "init" && latest.exitCode === 0) || shouldRestart(pod.spec, spec, latest.exitCode);
}

function containerStatus(
  input: StepInput,
  memory: PodWorkerState,
  spec: Readonly<Container>,
  role: ContainerRole,
): ContainerStatus {
  const latest = latestInstance(input.observed, spec.name);
  const isInit = role.kind === "init" && !isSidecar(spec);
  const status: ContainerStatus = {
    name: spec.name,
    image: latest?.image ?? spec.image ?? "",
    imageID: latest?.imageId ?? "",
    ready: false,
    restartCount: latest?.attempt ?? 0,
    started: false,
    state: {},
    lastState: {},
  };
  // The status is a restarted kubelet's only record of what was granted, also to a container that has yet to start.
  const wasTried = latest !== undefined || input.observed.sandboxes.length > 0 || memory.startFailures.size > 0;
  if (role.kind !== "ephemeral" && !isInit && wasTried) {
    Object.assign(status, resourceStatus(memory, latest ?? { id: "", name: spec.name }));
    // The apiserver refuses to resize a pod whose first running container reports no resources, not even empty ones.
    if ((input.pod.status?.qosClass ?? "BestEffort") !== "BestEffort" && memory.allocated.has(spec.name)) {
      status.resources ??= {};
    }
  }
  if (latest === undefined) {
    status.state = role.ending && wasDue(input, spec, role)
      ? {
        terminated: {
          exitCode: 137,
          reason: "ContainerStatusUnknown",
          message: "The container could not be located when the pod was terminated",
        },
      }
      : waitingState(input, memory, spec);
    return status;
  }
  status.containerID = `${input.node.runtimeName}://${latest.id}`;
  const previous = previousInstance(input.observed, latest);
  if (previous !== undefined && previous.state === "exited") status.lastState = terminatedState(input, previous);
  const started = input.probes.started.get(latest.id) ?? true;
  const passesProbes = role.kind !== "ephemeral" && !isInit && started && (input.probes.ready.get(latest.id) ?? true);
  if (latest.state === "running" && memory.inFlight.has(`start:${spec.name}`)) {
    // The container counts as waiting until its postStart hook has ended.
    status.state = waitingState(input, memory, spec);
  } else if (latest.state === "running") {
    status.state = { running: { startedAt: formatTime(latest.startedAtMs) } };
    status.started = started;
    status.ready = passesProbes;
  } else if (!isInit && isProbed(latest, input.observed, memory)) {
    // Unlike in Kubernetes, the state shows the exit at once, because experiments read from it whether a container serves.
    status.state = terminatedState(input, latest);
    status.ready = passesProbes;
  } else if (latest.state === "created") {
    status.state = waitingState(input, memory, spec);
  } else if (!role.ending && memory.superseded?.has(latest.id)) {
    status.lastState = terminatedState(input, latest);
    status.state = memory.startFailures.has(spec.name)
      ? waitingState(input, memory, spec)
      : waiting("RestartingAllContainers", "The container is removed because RestartAllContainers in place");
  } else if (!role.ending && awaitsInit(input, spec, role, latest)) {
    status.lastState = terminatedState(input, latest);
    status.state = waitingState(input, memory, spec);
  } else if (!role.ending && isReplaced(memory, latest.id)) {
    // The API does not let a container leave the state `terminated` unless its exit code calls for a restart.
    status.lastState = terminatedState(input, latest);
    const isWaiting = memory.startFailures.has(spec.name) || !isBackingOff(input, memory, latest);
    status.state = isWaiting ? waitingState(input, memory, spec) : crashLoop(input, memory, spec);
  } else {
    status.state = terminatedState(input, latest);
    if (isInit) status.ready = latest.exitCode === 0;
    const restarts = !role.ending && role.kind !== "ephemeral" && !(isInit && latest.exitCode === 0) &&
      shouldRestart(input.pod.spec ?? { containers: [] }, spec, latest.exitCode);
    const failure = memory.startFailures.get(spec.name);
    if (restarts && failure !== undefined && failure.atMs >= latest.finishedAtMs) {
      status.lastState = status.state;
      status.state = waitingState(input, memory, spec);
    } else if (restarts && input.now < startErrorShownUntil(input, latest)) {
      status.lastState = status.state;
      status.state = waiting("RunContainerError", messageOf(input, latest));
    } else if (restarts && isBackingOff(input, memory, latest)) {
      status.lastState = status.state;
      status.state = crashLoop(input, memory, spec);
    }
  }
  return status;
}

/** Computes the pod's phase from its container states, as the pod lifecycle documentation defines it. */
export function phaseOf(
  spec: Readonly<PodSpec>,
  init: readonly ContainerStatus[],
  containers: readonly ContainerStatus[],
  ending: boolean,
  initialized: boolean,
): string {
  let pendingInit = 0;
  let failedInit = 0;
  let running = 0;
  (spec.initContainers ?? []).forEach((container, i) => {
    const status = init[i];
    const state = status?.state;
    if (isSidecar(container)) {
      if (status?.started !== true && !initialized && state?.terminated === undefined) pendingInit++;
      // A running sidecar keeps the pod in the Running phase.
      if (state?.running !== undefined) running++;
      return;
    }
    if (state?.terminated !== undefined) {
      if (state.terminated.exitCode === 0) return;
      shouldRestart(spec, container, state.terminated.exitCode) && !ending ? pendingInit++ : failedInit++;
    } else pendingInit++;
  });
  let waitingCount = 0;
  let stopped = 0;
  let succeeded = 0;
  let restarting = 0;
  containers.forEach(({ state, lastState }, i) => {
    if (state?.running !== undefined) running++;
    else if (state?.terminated !== undefined) {
      stopped++;
      if (state.terminated.exitCode === 0) succeeded++;
      const container = spec.containers[i];
      if (container !== undefined && shouldRestart(spec, container, state.terminated.exitCode)) restarting++;
    } else if (lastState?.terminated !== undefined) {
      stopped++;
      restarting++;
    } else waitingCount++;
  });
  if (failedInit > 0) return "Failed";
  if (pendingInit > 0 && !initialized && !ending) return "Pending";
  if (waitingCount > 0) return ending ? "Failed" : "Pending";
  if (running > 0) return "Running";
  if (stopped === 0) return "Pending";
  if (ending) return stopped === succeeded ? "Succeeded" : "Failed";
  if (restarting > 0) return "Running";
  return stopped === succeeded ? "Succeeded" : "Failed";
}

type Condition = Pick<PodCondition, "type" | "status"> & { reason?: string; message?: string };

function list(names: readonly string[]): string {
  return `[${names.join(" ")}]`;
}

function containersReady(spec: Readonly<PodSpec>, status: PodStatus, { failure }: PodWorkerState): Condition {
  const type = "ContainersReady";
  const unready: string[] = [];
  (spec.initContainers ?? []).forEach((container, i) => {
    if (isSidecar(container) && status.initContainerStatuses?.[i]?.ready !== true) unready.push(container.name);
  });
  for (const each of status.containerStatuses ?? []) if (!each.ready) unready.push(each.name);
  if (status.phase === "Succeeded") return { type, status: "False", reason: "PodCompleted" };
  if (status.phase === "Failed" || failure?.isUnreadyAtOnce) return { type, status: "False", reason: "PodFailed" };
  if (unready.length === 0) return { type, status: "True" };
  return {
    type,
    status: "False",
    reason: "ContainersNotReady",
    message: `containers with unready status: ${list(unready)}`,
  };
}

function podReady(pod: Readonly<Pod>, ready: Condition): Condition {
  if (ready.status !== "True") return { ...ready, type: "Ready" };
  const missing: string[] = [];
  for (const { conditionType } of pod.spec?.readinessGates ?? []) {
    const condition = findCondition(pod, conditionType);
    if (condition === undefined) {
      missing.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
    } else if (condition.status !== "True") {
      missing.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`);
    }
  }
  if (missing.length === 0) return { type: "Ready", status: "True" };
  return { type: "Ready", status: "False", reason: "ReadinessGatesNotReady", message: missing.join(", ") };
}

function initializedCondition(spec: Readonly<PodSpec>, status: PodStatus, isInitialized: boolean): Condition {
  const type = "Initialized";
  if (status.phase === "Succeeded") return { type, status: "True", reason: "PodCompleted" };
  if (isInitialized) return { type, status: "True" };
  const incomplete: string[] = [];
  (spec.initContainers ?? []).forEach((container, i) => {
    const each = status.initContainerStatuses?.[i];
    const done = isSidecar(container) ? each?.started === true : each?.ready === true;
    if (!done) incomplete.push(container.name);
  });
  if (incomplete.length === 0) return { type, status: "True" };
  return {
    type,
    status: "False",
    reason: "ContainersNotInitialized",
    message: `containers with incomplete status: ${list(incomplete)}`,
  };
}

/**
 * Adds each condition's transition time, which changes only with its status. The baseline is what this kubelet last
 * reported, and the API object only at first: the API lags during a write, so using it would cause an endless update
 * loop.
 */
function withTransitionTimes(
  input: StepInput,
  memory: PodWorkerState,
  conditions: readonly Condition[],
): PodCondition[] {
  const before = input.pod.status?.conditions ?? [];
  const generation = observedGenerationOf(input);
  for (const type of memory.conditions.keys()) {
    if (!conditions.some((each) => each.type === type)) memory.conditions.delete(type);
  }
  return conditions.map((condition) => {
    const old = memory.conditions.get(condition.type) ?? before.find((each) => each.type === condition.type);
    const lastTransitionTime = transitionTime(old, condition.status, input.now);
    memory.conditions.set(condition.type, { status: condition.status, lastTransitionTime });
    return {
      ...condition,
      lastTransitionTime,
      ...(generation === undefined ? {} : { observedGeneration: generation }),
    };
  });
}

/** Without the gate the apiserver drops the field, so the status would never match and be written for ever. */
function observedGenerationOf({ pod, features = defaultFeatures }: StepInput): number | undefined {
  return features.has("PodObservedGenerationTracking") ? pod.metadata?.generation : undefined;
}

/** Computes the pod's full status, except for conditions that other components own. */
export function statusOf(input: StepInput, memory: PodWorkerState): PodStatus {
  const { pod, observed } = input;
  const spec: Readonly<PodSpec> = pod.spec ?? { containers: [] };
  const isInitialized = isPastInit(spec, observed);
  // A start in flight may still produce a running container, and a terminal phase cannot be taken back.
  const isStarting = memory.inFlight.values().some((name) => name.startsWith("start:"));
  const isNothingRunning = !isStarting && !observed.containers.some((each) => each.state === "running");
  const terminal = pod.status?.phase === "Failed" || pod.status?.phase === "Succeeded";
  // The pod's containers were removed to free disk space, so the reported status is all that is known.
  if (terminal && pod.status !== undefined && observed.containers.length === 0) return pod.status;
  const ending = isNothingRunning && (memory.terminatingSinceMs >= 0 || memory.failure !== null || terminal);
  const init = (spec.initContainers ?? []).map((each) =>
    containerStatus(input, memory, each, { kind: "init", ending })
  );
  const containers = spec.containers.map((each) => containerStatus(input, memory, each, { kind: "ordinary", ending }));
  const ephemeral = (spec.ephemeralContainers ?? [])
    .map((each) => containerStatus(input, memory, each, { kind: "ephemeral", ending }));
  const sandbox = currentSandbox(observed);
  // Report Failed only once nothing runs, because other components assume that a failed pod holds no resources.
  const ownPhase = phaseOf(spec, init, containers, ending, isInitialized);
  const maySucceed = isNothingRunning && memory.failure?.maySucceed === true;
  const hasSucceeded = pod.status?.phase === "Succeeded" || maySucceed && ownPhase === "Succeeded";
  const failure = isNothingRunning && !hasSucceeded ? memory.failure : null;
  const disruption = (maySucceed ? memory.failure : failure)?.disruption;
  let phase = failure !== null ? "Failed" : ownPhase;
  if (!isNothingRunning && (phase === "Failed" || phase === "Succeeded")) phase = isInitialized ? "Running" : "Pending";
  // A phase never goes back, whatever is observed afterwards.
  if (terminal || (phase === "Pending" && pod.status?.phase === "Running")) phase = pod.status?.phase ?? phase;
  // A pod may end, and its sandbox stop, before any status with its address has been written.
  const lastIp = phase === "Failed" || phase === "Succeeded" ? observed.sandboxes.at(-1)?.ip : undefined;
  const ip = sandbox?.ip ?? pod.status?.podIP ?? lastIp ?? "";
  const generation = observedGenerationOf(input);
  const status: PodStatus = {
    phase,
    ...(generation === undefined ? {} : { observedGeneration: generation }),
    ...(failure === null ? preservedReason(pod) : { reason: failure.reason, message: failure.message }),
    hostIP: input.node.hostIP,
    hostIPs: addressesPerFamily(input.node.hostIP, input.node).map((ip) => ({ ip })),
    ...(ip === "" ? {} : { podIP: ip, podIPs: addressesPerFamily(ip, input.node).map((ip) => ({ ip })) }),
    startTime: pod.status?.startTime ?? formatTime(memory.startTimeMs),
    qosClass: pod.status?.qosClass ?? podQosClass(pod),
  };
  if (init.length > 0) status.initContainerStatuses = init;
  if (ephemeral.length > 0) status.ephemeralContainerStatuses = ephemeral;
  // A pod that was never admitted has no container statuses.
  if (memory.failure?.isRejection !== true || observed.containers.length > 0) status.containerStatuses = containers;
  const ready = containersReady(spec, status, memory);
  status.conditions = withTransitionTimes(input, memory, [
    { type: "PodReadyToStartContainers", status: sandbox === undefined ? "False" : "True" },
    initializedCondition(spec, status, isInitialized),
    podReady(pod, ready),
    ready,
    { type: "PodScheduled", status: "True" },
    ...resizeConditions(observed, memory),
    ...(hasRestartAllRule(spec) ? [allRestarting(status, memory)] : []),
    ...(disruption === undefined ? [] : [disrupted(disruption)]),
  ]);
  if (init.length > 0) status.initContainerStatuses = init.map((each) => acceptableInitStatus(pod, spec, each));
  return status;
}

/**
 * Keeps an init container's reported exit until its run in a new sandbox ends, if the API forbids it to leave the state
 * `terminated`. The API would refuse the whole status, and the pod would stay ready at its old address.
 */
function acceptableInitStatus(pod: Readonly<Pod>, spec: Readonly<PodSpec>, next: ContainerStatus): ContainerStatus {
  const reported = pod.status?.initContainerStatuses?.find(({ name }) => name === next.name);
  if (reported?.state?.terminated === undefined || next.state?.terminated !== undefined) return next;
  const container = spec.initContainers?.find(({ name }) => name === next.name);
  return mayLeaveTerminated(spec, container, reported.state.terminated.exitCode) ? next : reported;
}

function allRestarting({ phase }: PodStatus, { isRestartingAll }: PodWorkerState): Condition {
  const type = "AllContainersRestarting";
  if (phase === "Succeeded") return { type, status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { type, status: "False", reason: "PodFailed" };
  if (!isRestartingAll) return { type, status: "False" };
  return {
    type,
    status: "True",
    reason: "RestartAllContainersStarted",
    message: "container exited with restart policy rule",
  };
}

/** Returns the DisruptionTarget condition, which tells controllers that the workload itself did not fail. */
function disrupted(message: string): Condition {
  return { type: "DisruptionTarget", status: "True", reason: "TerminationByKubelet", message };
}

function preservedReason(pod: Readonly<Pod>): Pick<PodStatus, "reason" | "message"> {
  const { phase, reason, message } = pod.status ?? {};
  if (phase !== "Failed") return {};
  return { ...(reason === undefined ? {} : { reason }), ...(message === undefined ? {} : { message }) };
}
