/** The rule RestartAllContainers (KEP-5532): a pod starts over, init containers first, in the sandbox that it has. */
import type { Container, PodSpec } from "../../api/gen/types.ts";
import { actionAfter } from "./containers.ts";
import type { ObservedContainer, ObservedPod, PodMemory } from "./types.ts";

const action = "RestartAllContainers";

/** Containers for debugging take no part. */
function inStartOrder(spec: Readonly<PodSpec>): Container[] {
  return [...spec.initContainers ?? [], ...spec.containers];
}

export function mayRestartAll(spec: Readonly<PodSpec>): boolean {
  return inStartOrder(spec).some(({ restartPolicyRules }) =>
    restartPolicyRules?.some((rule) => rule.action === action)
  );
}

/**
 * Notes in `memory` which instances belong to an earlier round, and whether one is ending.
 * @return those that must end before the next round begins
 */
export function followRounds(spec: Readonly<PodSpec>, observed: ObservedPod, memory: PodMemory): ObservedContainer[] {
  if (!mayRestartAll(spec)) return [];
  const order = inStartOrder(spec);
  const all = observed.containers.filter(({ name }) => order.some((each) => each.name === name));
  const triggers = all.filter(({ name, state, exitCode }) =>
    state === "exited" && order.some((each) => each.name === name && actionAfter(each, exitCode) === action)
  );
  const superseded = memory.superseded ??= new Set(
    triggers.flatMap((trigger) => endedWith(trigger, all, order[0]?.name)),
  );
  if (!memory.isRestartingAll && triggers.every(({ id }) => superseded.has(id))) return [];
  memory.superseded = new Set(all.map(({ id }) => id));
  const running = all.filter(({ state }) => state === "running");
  memory.isRestartingAll = running.length > 0 || order.some(({ name }) => memory.inFlight.has(`start:${name}`));
  return running;
}

/** For a new kubelet: an earlier one has acted on `trigger` if the pod's first container was made again after it. */
function endedWith(trigger: ObservedContainer, all: readonly ObservedContainer[], first: string | undefined): string[] {
  const later = all.filter((each) =>
    each !== trigger && each.name === first && each.createdAtMs >= trigger.finishedAtMs
  );
  if (later.length === 0) return [];
  const begunMs = Math.min(...later.map(({ createdAtMs }) => createdAtMs));
  return all.filter((each) => each === trigger || each.createdAtMs < begunMs).map(({ id }) => id);
}

/** The pod without the instances of earlier rounds. */
export function thisRound(observed: ObservedPod, { superseded }: PodMemory): ObservedPod {
  return superseded === null
    ? observed
    : { ...observed, containers: observed.containers.filter(({ id }) => !superseded.has(id)) };
}
