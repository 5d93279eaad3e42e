/** Implements RestartAllContainers (KEP-5532): a pod restarts from its init containers, keeping its sandbox. */
import type { Container, PodSpec } from "../../api/gen/types.ts";
import { hasRestartAllRule } from "../../api/pods.ts";
import { restartRuleAction } from "./containers.ts";
import type { ObservedContainer, ObservedPod, PodWorkerState } from "./types.ts";

const action = "RestartAllContainers";

/** Returns the init and regular containers. Ephemeral containers are not restarted. */
function inStartOrder(spec: Readonly<PodSpec>): Container[] {
  return [...spec.initContainers ?? [], ...spec.containers];
}

/**
 * Tracks RestartAllContainers, where each restart begins a new round, and marks earlier rounds' instances as superseded
 * in `memory`.
 * @return the running instances that must stop before the next round begins
 */
export function trackRestartAll(
  spec: Readonly<PodSpec>,
  observed: ObservedPod,
  memory: PodWorkerState,
): ObservedContainer[] {
  if (!hasRestartAllRule(spec)) return [];
  const order = inStartOrder(spec);
  const all = observed.containers.filter(({ name }) => order.some((each) => each.name === name));
  const triggers = all.filter(({ name, state, exitCode }) =>
    state === "exited" && order.some((each) => each.name === name && restartRuleAction(each, exitCode) === action)
  );
  const superseded = memory.superseded ??= new Set(
    triggers.flatMap((trigger) => supersededBy(trigger, all, order[0]?.name)),
  );
  if (!memory.isRestartingAll && triggers.every(({ id }) => superseded.has(id))) return [];
  memory.superseded = new Set(all.map(({ id }) => id));
  const running = all.filter(({ state }) => state === "running");
  memory.isRestartingAll = running.length > 0 || order.some(({ name }) => memory.inFlight.has(`start:${name}`));
  return running;
}

/**
 * Returns the instances that `trigger` superseded before a kubelet restart. The trigger was already handled if the
 * pod's first container was recreated after it exited.
 */
function supersededBy(
  trigger: ObservedContainer,
  all: readonly ObservedContainer[],
  first: string | undefined,
): string[] {
  const later = all.filter((each) =>
    each !== trigger && each.name === first && each.createdAtMs >= trigger.finishedAtMs
  );
  if (later.length === 0) return [];
  const begunMs = Math.min(...later.map(({ createdAtMs }) => createdAtMs));
  return all.filter((each) => each === trigger || each.createdAtMs < begunMs).map(({ id }) => id);
}

/** Returns the observed pod without the instances that RestartAllContainers superseded. */
export function withoutSuperseded(observed: ObservedPod, { superseded }: PodWorkerState): ObservedPod {
  return superseded === null
    ? observed
    : { ...observed, containers: observed.containers.filter(({ id }) => !superseded.has(id)) };
}
