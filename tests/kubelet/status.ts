/** Reads a pod's status: whether its kubelet has anything left to do, and the facts that are compared. */
import type { Container, ContainerState, ContainerStatus, Pod } from "../../api/gen/types.ts";

export function isTerminal({ status }: Pod): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

export function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...status?.initContainerStatuses ?? [], ...status?.containerStatuses ?? []];
}

export function runningIn(pod: Pod): ContainerStatus[] {
  return statusesOf(pod).filter(({ state }) => state?.running !== undefined);
}

/** Returns whether the pod's spec asks for another instance of a container after this exit code. */
export function restartsAfter({ spec }: Pod, container: Container, exitCode: number): boolean {
  if (container.restartPolicyRules?.some(({ exitCodes }) => exitCodes?.values?.includes(exitCode))) return true;
  const policy = container.restartPolicy ?? spec?.restartPolicy;
  const hasCompleted = exitCode === 0 && spec?.initContainers?.includes(container) && !container.restartPolicy;
  return !hasCompleted && (policy === "Always" || (policy === "OnFailure" && exitCode !== 0));
}

/** Such a container goes through several states at each attempt, so their number and its present state are not compared. */
function failsToStart({ state, lastState }: ContainerStatus): boolean {
  // If its pod is ended during a back-off, Kubernetes keeps the exit only as the last state
  // (tests/differential/DIFFERENCES.md).
  const exit = state?.terminated?.reason === "ContainerStatusUnknown" ? undefined : state?.terminated;
  return state?.running === undefined && (exit ?? lastState?.terminated)?.reason === "StartError";
}

function failsToBeCreated({ state }: ContainerStatus): boolean {
  return /^CreateContainer(Config)?Error$/.test(state?.waiting?.reason ?? "");
}

/** Returns whether nothing more happens to the pod until one of its programs ends. */
export function isAtRest(pod: Pod): boolean {
  // Kubernetes reports a container that was never created as terminated only after it has unmounted the volumes.
  if (isTerminal(pod)) return runningIn(pod).length === 0 && !pod.status?.containerStatuses?.some(failsToBeCreated);
  const stateOf = (container: Container) => {
    const status = statusesOf(pod).find(({ name }) => name === container.name);
    const { running, terminated } = status?.state ?? {};
    if (status === undefined) return "changing";
    if (running !== undefined) return status.started ? "running" : "changing";
    if (failsToBeCreated(status)) return "stuck";
    if (failsToStart(status)) return restartsAfter(pod, container, 128) ? "stuck" : "failed";
    if (terminated === undefined || restartsAfter(pod, container, terminated.exitCode)) return "changing";
    return terminated.exitCode === 0 ? "completed" : "failed";
  };
  for (const container of pod.spec?.initContainers ?? []) {
    const state = stateOf(container);
    if (state === "changing" || state === "failed") return false;
    if (state === "stuck" || (state === "running" && container.restartPolicy !== "Always")) return true;
  }
  const states = (pod.spec?.containers ?? []).map(stateOf);
  return !states.includes("changing") && (states.includes("running") || states.includes("stuck"));
}

function describeState({ running, terminated, waiting }: ContainerState = {}): string {
  if (terminated === undefined) return running === undefined ? waiting?.reason ?? "none" : "running";
  const message = terminated.reason === "Error" || terminated.reason === "Completed" ? terminated.message : undefined;
  return [terminated.reason, terminated.exitCode, ...message === undefined ? [] : [message]].join(" ");
}

export function describeStatus(pod: Pod): string[] {
  const { phase, reason, conditions = [] } = pod.status ?? {};
  const holding = ["Ready", "DisruptionTarget"].filter((type) =>
    conditions.some((each) => each.type === type && each.status === "True")
  );
  const containers = statusesOf(pod).map((status) => {
    const { name, state, lastState, restartCount } = status;
    if (failsToStart(status)) return `${name} fails to start`;
    // Kubernetes soon removes all but one exited instance, and with them the last state of a container that has ended.
    // It also forgets a sidecar's instances from before a reboot.
    const isForgotten = lastState?.terminated?.reason === "Unknown" &&
      pod.status?.initContainerStatuses?.includes(status);
    const last = state?.running === undefined ? "" : `, and was ${describeState(isForgotten ? {} : lastState)}`;
    return `${name} is ${describeState(state)} after ${restartCount} restarts${last}`;
  });
  return [["the pod is", phase, ...reason === undefined ? [] : [reason], ...holding].join(" "), ...containers];
}
