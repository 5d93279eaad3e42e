/** Follows the instances that the kubelet stops in order to start another, and computes the back-off of a restart. */
import { retryAt } from "./backoff.ts";
import { currentSandbox, previousInstance, shouldRestart } from "./containers.ts";
import type { ObservedContainer, PodWorkerState, StepInput } from "./types.ts";

/**
 * Returns whether the kubelet stops an instance to replace it. That is decided before the kill, so the exit code does
 * not matter. @see computePodActions of kubernetes/pkg/kubelet/kuberuntime
 */
export function isReplaced(memory: PodWorkerState, id: string): boolean {
  return memory.withOldImage.has(id) || memory.resize.outdated.has(id) || memory.stoppedToRestart.has(id);
}

/** Takes over the replacements that an earlier kubelet reported, and that the exit code alone would not call for. */
export function recoverReplacements({ pod: { spec, status }, observed }: StepInput, memory: PodWorkerState): void {
  for (const { name, state, lastState: { terminated } = {} } of status?.containerStatuses ?? []) {
    if (state?.waiting === undefined || terminated === undefined) continue;
    const container = spec?.containers.find((each) => each.name === name);
    if (spec === undefined || container === undefined || shouldRestart(spec, container, terminated.exitCode)) continue;
    const instance = observed.containers.find(({ id }) => terminated.containerID?.endsWith(`://${id}`));
    if (instance !== undefined) memory.stoppedToRestart.add(instance.id);
  }
}

/** Returns a container's exit time, adjusted for any clock step since then. */
export function finishedAt({ rebase }: StepInput, { finishedAtMs }: ObservedContainer): number {
  return rebase?.(finishedAtMs) ?? finishedAtMs;
}

/**
 * Returns the instance from whose end the back-off of the next start counts, if there is one. Kubernetes kills and starts
 * a container in one sync, whose latest exited instance is still the one before. Only if the back-off refuses that start
 * does a later sync count from the instance that was killed. @see doBackOff of kubernetes/pkg/kubelet/kuberuntime
 */
export function backOffBasis(
  input: StepInput,
  memory: PodWorkerState,
  latest: ObservedContainer,
): ObservedContainer | undefined {
  const { pod, observed } = input;
  const awaitsInit = latest.sandboxId !== currentSandbox(observed)?.id && (pod.spec?.initContainers?.length ?? 0) > 0;
  if (!isReplaced(memory, latest.id) || awaitsInit) return latest;
  const previous = previousInstance(observed, latest);
  return previous === undefined || retryAfter(input, memory, previous) <= finishedAt(input, latest) ? previous : latest;
}

/** Returns the earliest time at which a container whose latest instance has exited may restart. */
export function crashRetryAt(input: StepInput, memory: PodWorkerState, latest: ObservedContainer): number {
  return retryAfter(input, memory, backOffBasis(input, memory, latest) ?? latest);
}

function retryAfter(input: StepInput, memory: PodWorkerState, container: ObservedContainer): number {
  const { restartBackoffMs: initialMs, restartBackoffMaxMs: maxMs } = input.timings;
  return retryAt(memory.crashBackoff.get(container.name), finishedAt(input, container), { initialMs, maxMs });
}
