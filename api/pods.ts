/** Pure pod helpers shared by several packages. Quantities in their arguments must be valid. */
import { stringifyWithBigints } from "./codec/json.ts";
import { findCondition } from "./conditions.ts";
import type {
  Container,
  ContainerStatus,
  ObjectMeta,
  OwnerReference,
  Pod,
  PodAffinityTerm,
  PodCondition,
  PodSpec,
  PodTemplateSpec,
  Taint,
  Toleration,
} from "./gen/types.ts";
import { equalJson } from "./json_value.ts";
import { isFromTheFuture, parseTime } from "./time.ts";
import { addQuantities, compareQuantities, parseQuantity, type Quantity } from "./quantity.ts";

type ResourceMap = Map<string, Quantity>;

/**
 * Returns a pod's effective requests: the larger of its init phase and its containers, plus overhead. Sidecars are
 * added to the regular containers and to each later init container. Pod-level cpu, memory and huge pages replace the
 * sum.
 * @see KEP-753 and the scheduler's PodRequests
 */
export function podRequests(pod: Pod): Map<string, Quantity> {
  const spec = pod.spec;
  const total: ResourceMap = new Map();
  if (spec === undefined) return total;
  // Before validation a required list may still be missing.
  for (const container of spec.containers ?? []) addList(total, container.resources?.requests);
  const sidecars: ResourceMap = new Map();
  const initPeak: ResourceMap = new Map();
  for (const container of spec.initContainers ?? []) {
    const requests = container.resources?.requests;
    if (isSidecar(container)) {
      addList(total, requests);
      addList(sidecars, requests);
      maxInto(initPeak, sidecars);
    } else {
      const initRequests = new Map(sidecars);
      addList(initRequests, requests);
      maxInto(initPeak, initRequests);
    }
  }
  maxInto(total, initPeak);
  for (const [name, text] of Object.entries(spec.resources?.requests ?? {})) {
    if (isPodLevelResource(name)) total.set(name, parseQuantity(text));
  }
  addList(total, spec.overhead);
  return total;
}

/**
 * Returns the pod with the resources that its containers hold during a resize: the larger of the spec's and the
 * status's, or those of the status alone if the resize is infeasible. It returns the same object if they do not differ.
 * @see KEP-1287, and UseStatusResources in k8s.io/component-helpers/resource
 */
export function withStatusResources(pod: Readonly<Pod>): Readonly<Pod> {
  const { spec, status } = pod;
  if (spec === undefined || status?.containerStatuses === undefined) return pod;
  const isInfeasible = podCondition(pod, "PodResizePending")?.reason === "Infeasible";
  let differs = false;
  function held(container: Container, statuses: readonly ContainerStatus[] = []): Container {
    const { resources: actual, allocatedResources } = statuses.find(({ name }) => name === container.name) ?? {};
    if (actual === undefined) return container;
    const { requests = {}, limits = {} } = container.resources ?? {};
    const isSettled = equalJson(actual.requests ?? {}, requests) &&
      equalJson(allocatedResources ?? requests, requests) &&
      equalJson(actual.limits ?? {}, limits);
    if (isSettled) return container;
    differs = true;
    const resources = {
      ...container.resources,
      requests: largestOf(isInfeasible ? undefined : requests, actual.requests, allocatedResources),
      limits: largestOf(isInfeasible ? undefined : limits, actual.limits),
    };
    return { ...container, resources };
  }
  const containers = spec.containers.map((each) => held(each, status.containerStatuses));
  const initContainers = spec.initContainers?.map((each) =>
    isSidecar(each) ? held(each, status.initContainerStatuses) : each
  );
  return differs ? { ...pod, spec: { ...spec, containers, ...initContainers && { initContainers } } } : pod;
}

function largestOf(...lists: readonly (Readonly<Record<string, string>> | undefined)[]): Record<string, string> {
  const largest: Record<string, string> = {};
  for (const [name, text] of lists.flatMap((list) => Object.entries(list ?? {}))) {
    if (compareQuantities(parseQuantity(text), parseQuantity(largest[name] ?? "0")) >= 0) largest[name] = text;
  }
  return largest;
}

/** Sums limits like {@linkcode podRequests}. Quota and LimitRange use the sum even if a container has no limit. */
export function podLimits(pod: Pod): Map<string, Quantity> {
  const limitsAsRequests = (containers: readonly Container[] | undefined) =>
    (containers ?? []).map((it) => ({ ...it, resources: { requests: it.resources?.limits ?? {} } }));
  const { spec } = pod;
  if (spec === undefined) return new Map();
  const { resources, overhead, ...rest } = spec;
  const total = podRequests({
    ...pod,
    spec: {
      ...rest,
      containers: limitsAsRequests(spec.containers),
      initContainers: limitsAsRequests(spec.initContainers),
      ...(resources?.limits === undefined ? {} : { resources: { requests: resources.limits } }),
    },
  });
  // Add overhead only to resources that have a limit other than zero.
  for (const [name, text] of Object.entries(overhead ?? {})) {
    const before = total.get(name);
    if (before !== undefined && before.nanos !== 0n) total.set(name, addQuantities(before, parseQuantity(text)));
  }
  return total;
}

function addList(sum: ResourceMap, list: Record<string, string> | undefined): void {
  for (const [name, text] of Object.entries(list ?? {})) {
    const amount = parseQuantity(text);
    const before = sum.get(name);
    sum.set(name, before === undefined ? amount : addQuantities(before, amount));
  }
}

function maxInto(sum: ResourceMap, to: ResourceMap): void {
  for (const [name, amount] of to) {
    const before = sum.get(name);
    if (before === undefined || compareQuantities(before, amount) < 0) sum.set(name, amount);
  }
}

function isPodLevelResource(name: string): boolean {
  return name === "cpu" || name === "memory" || name.startsWith("hugepages-");
}

export function isSidecar(container: Container): boolean {
  return container.restartPolicy === "Always";
}

export function podCondition(pod: Pod, type: string): PodCondition | undefined {
  return findCondition(pod, type);
}

export function isPodReady(pod: Pod): boolean {
  return podCondition(pod, "Ready")?.status === "True";
}

/** Ready for at least `minReadySeconds`. @param nowMs Unix time in milliseconds */
export function isPodAvailable(pod: Pod, minReadySeconds: number, nowMs: number): boolean {
  const ready = podCondition(pod, "Ready");
  if (ready?.status !== "True") return false;
  if (minReadySeconds === 0) return true;
  const since = ready.lastTransitionTime === undefined ? undefined : parseTime(ready.lastTransitionTime);
  // A pod that was ready before the clock was set back must not become unavailable.
  return since !== undefined && (since + minReadySeconds * 1000 <= nowMs || isFromTheFuture(since, nowMs));
}

/** Succeeded or Failed: none of its containers will run again. */
export function isPodTerminal(pod: Pod): boolean {
  return pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
}

/** Neither finished nor being deleted. */
export function isPodActive(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata?.deletionTimestamp === undefined;
}

export function controllerOf(metadata: ObjectMeta | undefined): OwnerReference | undefined {
  return metadata?.ownerReferences?.find((reference) => reference.controller === true);
}

/** Whether a drain leaves the pod where it is. */
export function staysWithNode(pod: Pod): boolean {
  return controllerOf(pod.metadata)?.kind === "DaemonSet" || isMirrorPod(pod);
}

export function isControlledBy(metadata: ObjectMeta | undefined, ownerUid: string | undefined): boolean {
  return ownerUid !== undefined && controllerOf(metadata)?.uid === ownerUid;
}

export function tolerates(toleration: Toleration, taint: Taint): boolean {
  const effect = toleration.effect ?? "";
  if (effect !== "" && effect !== taint.effect) return false;
  const key = toleration.key ?? "";
  if (key !== "" && key !== taint.key) return false;
  switch (toleration.operator ?? "") {
    case "":
    case "Equal":
      return (toleration.value ?? "") === (taint.value ?? "");
    case "Exists":
      return true;
    default:
      return false;
  }
}

/** The first taint, among those with one of these effects, that nothing tolerates. */
export function findUntoleratedTaint(
  taints: readonly Taint[] | undefined,
  tolerations: readonly Toleration[] | undefined,
  effects: readonly string[],
): Taint | undefined {
  return taints?.find((taint) =>
    effects.includes(taint.effect) && !(tolerations ?? []).some((toleration) => tolerates(toleration, taint))
  );
}

/** Omits vowels and ambiguous characters, like the alphabet of generated names. */
const safeAlphabet = "bcdfghjklmnpqrstvwxz2456789";

/** Returns the `pod-template-hash` label. It differs from upstream's, which hashes Go's printout of the struct. */
export function podTemplateHash(template: PodTemplateSpec, collisionCount = 0): string {
  return nameHash(template, collisionCount);
}

/** Returns a name-safe FNV-1a hash of JSON, whatever its key order. Each name collision changes the hash. */
export function nameHash(value: unknown, collisionCount = 0): string {
  let hash = fnv1a(0x811c9dc5, sortedJson(value));
  if (collisionCount > 0) hash = fnv1a(hash, `#${collisionCount}`);
  return [...String(hash)].map((digit) => safeAlphabet[digit.charCodeAt(0) % safeAlphabet.length]).join("");
}

function fnv1a(seed: number, text: string): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    hash = Math.imul(hash ^ (unit & 0xff), 0x01000193);
    if (unit > 0xff) hash = Math.imul(hash ^ (unit >>> 8), 0x01000193);
  }
  return hash >>> 0;
}

/** JSON with sorted keys: equal values have equal texts. */
export function sortedJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(sortedJson).join(",")}]`;
  if (typeof value !== "object" || value === null) return stringifyWithBigints(value) ?? "null";
  const parts: string[] = [];
  for (const [key, inner] of Object.entries(value).sort(([a], [b]) => a < b ? -1 : a > b ? 1 : 0)) {
    if (inner !== undefined) parts.push(`${JSON.stringify(key)}:${sortedJson(inner)}`);
  }
  return `{${parts.join(",")}}`;
}

/** Static pod annotations: the pod that a mirror pod represents, its config source and hash, and when it was read. */
export const mirrorAnnotation = "kubernetes.io/config.mirror";
export const configSourceAnnotation = "kubernetes.io/config.source";
export const configHashAnnotation = "kubernetes.io/config.hash";
export const configSeenAnnotation = "kubernetes.io/config.seen";

export function isMirrorPod(pod: Readonly<Pod>): boolean {
  return pod.metadata?.annotations?.[mirrorAnnotation] !== undefined;
}

/** Returns whether the kubelet got the pod from a source other than the apiserver. */
export function isStaticPod(pod: Readonly<Pod>): boolean {
  const source = pod.metadata?.annotations?.[configSourceAnnotation];
  return source !== undefined && source !== "api";
}

export const systemCriticalPriority = 2_000_000_000;

/** Returns whether the pod is critical, so that a node keeps it even under resource pressure. */
export function isCriticalPod(pod: Readonly<Pod>): boolean {
  return isStaticPod(pod) || isMirrorPod(pod) || (pod.spec?.priority ?? 0) >= systemCriticalPriority;
}

/** Returns the init containers, the containers and the ephemeral containers, in this order. */
export function allContainers(spec: Readonly<PodSpec> | undefined): Container[] {
  return [...spec?.initContainers ?? [], ...spec?.containers ?? [], ...spec?.ephemeralContainers ?? []];
}

/** Returns the required and preferred terms of a pod's affinity and anti-affinity. */
export function podAffinityTerms(spec: Readonly<PodSpec> | undefined): PodAffinityTerm[] {
  return [spec?.affinity?.podAffinity, spec?.affinity?.podAntiAffinity].flatMap((each) => [
    ...each?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
    ...each?.preferredDuringSchedulingIgnoredDuringExecution?.map(({ podAffinityTerm }) => podAffinityTerm) ?? [],
  ]);
}

export function hasRestartAllRule({ initContainers = [], containers }: Readonly<PodSpec>): boolean {
  return [...initContainers, ...containers].some(({ restartPolicyRules }) =>
    restartPolicyRules?.some(({ action }) => action === "RestartAllContainers")
  );
}

/** Returns whether the API lets the status of an init or regular container leave the state `terminated`. */
export function mayLeaveTerminated(
  spec: Readonly<PodSpec>,
  container: Readonly<Container> | undefined,
  exitCode: number,
): boolean {
  const { restartPolicy = spec.restartPolicy ?? "Always", restartPolicyRules } = container ?? {};
  return restartPolicy === "Always" || restartPolicyRules !== undefined ||
    (restartPolicy === "OnFailure" && exitCode !== 0) || hasRestartAllRule(spec);
}

export function findNamedPort(pod: Readonly<Pod>, name: string, protocol: string): number | undefined {
  const sidecars = (pod.spec?.initContainers ?? []).filter((container) => container.restartPolicy === "Always");
  for (const container of [...pod.spec?.containers ?? [], ...sidecars]) {
    const port = container.ports?.find((each) => each.name === name && (each.protocol ?? "TCP") === protocol);
    if (port !== undefined) return port.containerPort;
  }
  return undefined;
}
