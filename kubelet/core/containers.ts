import type { Container, ContainerRestartRule, Pod, PodSpec } from "../../api/gen/types.ts";
import { controllerOf, isSidecar } from "../../api/pods.ts";
import type { ObservedContainer, ObservedPod, ObservedSandbox } from "./types.ts";

/** The newest instance of the container by that name. */
export function latestOf(observed: ObservedPod, name: string): ObservedContainer | undefined {
  let latest: ObservedContainer | undefined;
  for (const each of observed.containers) {
    if (each.name === name && (latest === undefined || each.attempt > latest.attempt)) latest = each;
  }
  return latest;
}

/** The instance before the newest. */
export function previousOf(observed: ObservedPod, latest: ObservedContainer): ObservedContainer | undefined {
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

/** `name_namespace(uid)`, as the kubelet names pods in messages. */
export function podText(pod: Readonly<Pod>): string {
  return `${pod.metadata?.name}_${pod.metadata?.namespace}(${pod.metadata?.uid})`;
}

function restartPolicyOf(spec: Readonly<PodSpec>): "Always" | "OnFailure" | "Never" {
  const policy = spec.restartPolicy;
  return policy === "OnFailure" || policy === "Never" ? policy : "Always";
}

/**
 * Whether a container that ended with this code starts again: by its own rules, its own policy, or the pod's.
 * @see KEP-5307
 */
export function restartsAfter(spec: Readonly<PodSpec>, container: Readonly<Container>, exitCode: number): boolean {
  const own = container.restartPolicy !== undefined;
  if (own && actionAfter(container, exitCode) !== undefined) return true;
  const policy = own ? container.restartPolicy : restartPolicyOf(spec);
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}

/** Returns the action of the first rule that matches the exit code. Every existing action restarts the container. */
export function actionAfter({ restartPolicyRules }: Readonly<Container>, exitCode: number): string | undefined {
  return restartPolicyRules?.find((rule) => ruleMatches(rule, exitCode))?.action;
}

function ruleMatches({ exitCodes }: ContainerRestartRule, exitCode: number): boolean {
  if (exitCodes === undefined) return false;
  const listed = (exitCodes.values ?? []).includes(exitCode);
  return exitCodes.operator === "In" ? listed : exitCodes.operator === "NotIn" && !listed;
}

/** Whether the container is there to do something and end: before the others, or in a Job's pod. */
export function runsToItsEnd(pod: Readonly<Pod>, name: string): boolean {
  const init = pod.spec?.initContainers?.find((each) => each.name === name);
  if (init !== undefined) return !isSidecar(init);
  return controllerOf(pod.metadata)?.kind === "Job";
}

/** Whether any of the ordinary containers has ever been made: then the init containers are behind us. */
export function pastInit(spec: Readonly<PodSpec>, observed: ObservedPod): boolean {
  const names = new Set((spec.containers ?? []).map((container) => container.name));
  return observed.containers.some((each) => names.has(each.name));
}
