/** The traits of a workload that decide what it needs, and what it can bear. */
import type { Container, ServicePort } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { equalJson } from "../../../api/json_value.ts";
import { type Labels, matchesLabelSelector } from "../../../api/labels.ts";
import { allContainers } from "../../../api/pods.ts";
import { portOwner, simulatedStopMs, unlessInvalid } from "../../../kubelet/portable.ts";
import { isUpdatedByHand } from "../../model/placement/rollouts.ts";
import { type Budget, isMetricsPort, type Named, selectorOfService, type Workload } from "./application.ts";

export const quorumAnnotation = "sauropod.dev/quorum";
/** Each pod of a StatefulSet has its own value of these labels. */
export const podNameLabels: readonly string[] = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

/** Returns how many of a workload's replicas a budget keeps. */
export function keptBy({ object: { spec } }: Budget, replicas: number): number {
  if (spec?.minAvailable !== undefined) return scaledValue(spec.minAvailable, replicas, "up") ?? 0;
  return Math.max(0, replicas - (scaledValue(spec?.maxUnavailable ?? replicas, replicas, "up") ?? 0));
}

export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}

export function declaredQuorumOf({ object, template }: Workload): string | undefined {
  return { ...template.metadata?.annotations, ...object.metadata?.annotations }[quorumAnnotation]?.trim().toLowerCase();
}

/** Returns why a workload is taken to need a majority of its replicas, or undefined if it does not. */
export function whyQuorum(workload: Workload): string | undefined {
  const { object, replicas, budgets } = workload;
  const declared = declaredQuorumOf(workload);
  if (replicas === null || replicas < 2) return undefined;
  if (declared !== undefined) return declared === "true" ? `its annotation ${quorumAnnotation}` : undefined;
  // A majority of an even number tolerates no more than that of one replica fewer, so quorums are odd.
  if (object.kind !== "StatefulSet" || replicas % 2 === 0) return undefined;
  const budget = budgets.find((each) => keptBy(each, replicas) >= majorityOf(replicas));
  return budget && `${budget.name}, which keeps a majority`;
}

/** A workload that is paused, partitioned or updated by hand does not finish a rollout by itself. */
export function hasRollout({ object }: Workload): boolean {
  return /^(Deployment|StatefulSet|DaemonSet)$/.test(object.kind ?? "") && !isUpdatedByHand(object);
}

/** The pod of a Job, or one that an operator runs once, is meant to end. */
export function isJob(workload: Workload): boolean {
  const { object, template } = workload;
  return object.kind === "Job" || object.kind === "CronJob" ||
    !isBarePod(workload) && (template.spec?.restartPolicy ?? "Always") !== "Always" && !takesRequests(workload);
}

export function isBarePod({ object, replicas }: Workload): boolean {
  return object.kind === "Pod" && replicas !== null;
}

export function takesRequests({ services }: Workload): boolean {
  return services.some(({ port }) => !isMetricsPort(port));
}

/** Whether a workload ranks below every ordinary pod, and no client calls it. */
export function isExpendable(workload: Workload): boolean {
  return workload.priority < 0 && !takesRequests(workload);
}

export function isPlaceholder(workload: Workload): boolean {
  const { containers = [] } = workload.template.spec ?? {};
  return isExpendable(workload) && containers.every(({ image = "" }) => /(^|\/)pause(-\w+)?([:@]|$)/.test(image));
}

/** Returns the container that a Service's requests reach. */
export function servingContainer(workload: Workload, port: ServicePort): Container | undefined {
  return portOwner(workload.template, port.targetPort || port.port, port.protocol)?.container;
}

export function hasPreStop(workload: Workload, port: ServicePort): boolean {
  return servingContainer(workload, port)?.lifecycle?.preStop !== undefined;
}

export function hasProbe({ template }: Workload): boolean {
  return template.spec?.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe) ?? false;
}

export function stopMsOf({ template }: Workload, { name }: Container): number {
  const annotations = { "sauropod.dev/stop-time": "0s", ...template.metadata?.annotations };
  return unlessInvalid(() => simulatedStopMs({ ...template, metadata: { annotations } }, name), 0);
}

/** Returns a container whose preStop hook and shutdown do not end within the grace period. */
export function cutContainerOf(workload: Workload): Container | undefined {
  const { terminationGracePeriodSeconds: grace = 30 } = workload.template.spec ?? {};
  // The kubelet gives a container two more seconds after SIGTERM, so a hook may use up the period exactly.
  return allContainers(workload.template.spec).find((each) => stopMsOf(workload, each) > Math.max(1, grace) * 1_000);
}

/** The controllers add these labels to their pods. */
const controllerLabels =
  /^(pod-template-(hash|generation)|controller-revision-hash|(statefulset|apps)\.kubernetes\.io\/.*)$/;

/** Returns the labels that a pod with these has from its template and its controller. */
export function statedLabelsOf({ template }: Pick<Workload, "template">, labels: Labels = {}): Labels {
  const ofController = Object.entries(labels).filter(([key]) => controllerLabels.test(key));
  return { ...template.metadata?.labels, ...Object.fromEntries(ofController) };
}

/** Returns the Services and budgets that select a workload's present pods only by labels that its template lacks. */
export function selectorsMissingTemplateOf({ labels, template, services, budgets }: Workload): Named[] {
  const stated = statedLabelsOf({ template }, labels);
  if (equalJson(stated, labels)) return [];
  return [
    ...services.filter(({ object }) => !matchesLabelSelector(selectorOfService(object), stated)),
    ...budgets.filter(({ object }) => !matchesLabelSelector(object.spec?.selector, stated)),
  ];
}
