import type { Container, ContainerRestartRule, Pod, PodSpec } from "../../api/gen/types.ts";
import { controllerOf, isSidecar } from "../../api/pods.ts";
import type { ObservedContainer, ObservedPod, ObservedSandbox } from "./types.ts";

export function latestInstance(observed: ObservedPod, name: string): ObservedContainer | undefined {
  let latest: ObservedContainer | undefined;
  for (const each of observed.containers) {
    if (each.name === name && (latest === undefined || each.attempt > latest.attempt)) latest = each;
  }
  return latest;
}

export function previousInstance(observed: ObservedPod, latest: ObservedContainer): ObservedContainer | undefined {
  let previous: ObservedContainer | undefined;
  for (const each of observed.containers) {
    if (each.name !== latest.name || each.attempt >= latest.attempt) continue;
    if (previous === undefined || each.attempt > previous.attempt) previous = each;
  }
  return previous;
}

export function currentSandbox(observed: ObservedPod): ObservedSandbox | undefined {
  return observed.sandboxes.find((sandbox) => sandbox.state === "ready");
}

/** Formats a pod as `name_namespace(uid)`, as in upstream's kubelet messages. */
export function formatPodRef(pod: Readonly<Pod>): string {
  return `${pod.metadata?.name}_${pod.metadata?.namespace}(${pod.metadata?.uid})`;
}

function restartPolicyOf(spec: Readonly<PodSpec>): "Always" | "OnFailure" | "Never" {
  const policy = spec.restartPolicy;
  return policy === "OnFailure" || policy === "Never" ? policy : "Always";
}

/**
 * Returns whether a container restarts after this exit code. Its restart rules are checked first, then its own policy,
 * then the pod's.
 * @see KEP-5307
 */
export function shouldRestart(spec: Readonly<PodSpec>, container: Readonly<Container>, exitCode: number): boolean {
  const own = container.restartPolicy !== undefined;
  if (own && restartRuleAction(container, exitCode) !== undefined) return true;
  const policy = own ? container.restartPolicy : restartPolicyOf(spec);
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}

/** Returns whether a container restarts after the kubelet has killed it for a failure. No rule on exit codes is asked. */
export function restartsAfterKill(spec: Readonly<PodSpec>, container: Readonly<Container> | undefined): boolean {
  return (container?.restartPolicy ?? restartPolicyOf(spec)) !== "Never";
}

/** Returns the action of the first rule that matches the exit code. Every existing action restarts the container. */
export function restartRuleAction({ restartPolicyRules }: Readonly<Container>, exitCode: number): string | undefined {
  return restartPolicyRules?.find((rule) => ruleMatches(rule, exitCode))?.action;
}

function ruleMatches({ exitCodes }: ContainerRestartRule, exitCode: number): boolean {
  if (exitCodes === undefined) return false;
  const listed = (exitCodes.values ?? []).includes(exitCode);
  return exitCodes.operator === "In" ? listed : exitCodes.operator === "NotIn" && !listed;
}

/** Returns whether the container runs to completion: it is a non-sidecar init container, or belongs to a Job. */
export function runsToCompletion(pod: Readonly<Pod>, name: string): boolean {
  const init = pod.spec?.initContainers?.find((each) => each.name === name);
  if (init !== undefined) return !isSidecar(init);
  return controllerOf(pod.metadata)?.kind === "Job";
}

/** Returns the observed pod without the instances of earlier sandboxes, whose initialization no longer counts. */
export function inCurrentSandbox(observed: ObservedPod): ObservedPod {
  const id = currentSandbox(observed)?.id;
  return { ...observed, containers: observed.containers.filter(({ sandboxId }) => sandboxId === id) };
}

/** Returns whether initialization is over, which is the case once any regular container has been created. */
export function isPastInit(spec: Readonly<PodSpec>, observed: ObservedPod): boolean {
  const names = new Set((spec.containers ?? []).map((container) => container.name));
  return observed.containers.some((each) => names.has(each.name));
}
