import type { ContainerStatus, PodCondition, PodStatus } from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";

/** The state of a process that the kubelet shows as a pod, but does not run. */
export interface ComponentState {
  /** The current process, or null while the component is restarting. Each process has a different `id`. */
  readonly process: { readonly id: string; readonly startedAtMs: number } | null;
  /** Why the component is not ready, or null if it is. */
  readonly problem: string | null;
  /** The number of unexpected exits since its supervisor started. */
  readonly restarts: number;
  /** The latest of those exits. The code is 128 plus the number of a fatal signal, and absent if it is unknown. */
  readonly lastExit?: { readonly atMs: number; readonly code?: number | undefined } | undefined;
}

export interface ComponentFacts {
  readonly container: string;
  readonly image: string;
  readonly podIP: string;
  readonly hostIP: string;
  readonly now: number;
  /** The value of `restarts` at the previous status, or null if an earlier kubelet wrote that status. */
  readonly restartsBefore: number | null;
}

/** The exit code that the kubelet reports for a container whose end nobody saw. */
const unknownExitCode = 137;

/** Returns a component's pod status. `before` carries the restart count and the times across restarts of the cluster. */
export function componentStatus(before: Readonly<PodStatus>, state: ComponentState, facts: ComponentFacts): PodStatus {
  const { podIP, hostIP } = facts;
  const container = containerStatus(before.containerStatuses?.[0], state, facts);
  const now = formatTime(facts.now);
  const condition = (type: string, problem: string | null): PodCondition => {
    const status = problem === null ? "True" : "False";
    const old = before.conditions?.find((each) => each.type === type && each.status === status);
    const why = problem === null ? {} : { reason: "ContainersNotReady", message: problem };
    return { type, status, lastTransitionTime: old?.lastTransitionTime ?? now, ...why };
  };
  return {
    phase: container.containerID === undefined ? "Pending" : "Running",
    conditions: [
      ...["PodReadyToStartContainers", "Initialized", "PodScheduled"].map((type) => condition(type, null)),
      ...["Ready", "ContainersReady"].map((type) => condition(type, state.problem)),
    ],
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: before.startTime ?? now,
    qosClass: "BestEffort",
    containerStatuses: [container],
  };
}

function containerStatus(
  old: Readonly<ContainerStatus> | undefined,
  { process, problem, restarts, lastExit }: ComponentState,
  { container: name, image, now, restartsBefore }: ComponentFacts,
): ContainerStatus {
  const containerID = process === null ? old?.containerID : `sauropod://${process.id}`;
  const isReplaced = old?.containerID !== undefined && old.containerID !== containerID;
  const wasRunning = old?.state?.running;
  let lastState = old?.lastState ?? {};
  if (wasRunning !== undefined && (isReplaced || process === null)) {
    const startedAt = wasRunning.startedAt ?? formatTime(now);
    const exit = lastExit !== undefined && formatTime(lastExit.atMs) >= startedAt ? lastExit : undefined;
    const reason = exit?.code === undefined ? "Unknown" : exit.code === 0 ? "Completed" : "Error";
    const finishedAt = formatTime(exit?.atMs ?? process?.startedAtMs ?? now);
    lastState = { terminated: { exitCode: exit?.code ?? unknownExitCode, reason, startedAt, finishedAt } };
  }
  // The component may have restarted several times since the last poll.
  const added = isReplaced ? Math.max(1, restarts - (restartsBefore ?? restarts)) : 0;
  const running = (startedAtMs: number) =>
    isReplaced || !wasRunning ? { startedAt: formatTime(startedAtMs) } : wasRunning;
  return {
    name,
    image,
    imageID: "",
    ...containerID !== undefined && { containerID },
    ready: problem === null,
    started: process !== null,
    restartCount: Math.max((old?.restartCount ?? 0) + added, process === null ? 0 : restarts),
    state: process === null
      ? { waiting: { reason: restarts > 0 ? "CrashLoopBackOff" : "ContainerCreating" } }
      : { running: running(process.startedAtMs) },
    lastState,
  };
}
