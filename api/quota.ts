/**
 * Computes what objects count toward a ResourceQuota. Admission and the quota controller must agree, so both use this
 * module. Quantities in the arguments must be valid.
 * @see kubernetes pkg/quota/v1/evaluator/core
 */
import { type ClaimLookups, extendedResourcesOf, podServedBy } from "./extended_resources.ts";
import type {
  PersistentVolumeClaim,
  Pod,
  PodAffinityTerm,
  ResourceQuota,
  ResourceV1ResourceClaim as ResourceClaim,
  ScopedResourceSelectorRequirement,
  Service,
} from "./gen/types.ts";
import type { KubeObject } from "./meta.ts";
import { podLimits, podRequests, withStatusResources } from "./pods.ts";
import { podQosClass } from "./qos.ts";
import {
  addQuantities,
  bigintValue,
  compareQuantities,
  parseQuantity,
  type Quantity,
  quantityFromInteger,
  subtractQuantities,
} from "./quantity.ts";
import { persistentVolumeClaims, pods, resourceClaims, type ResourceInfo, services } from "./resources.ts";
import { parseTime } from "./time.ts";
import { storageClassNameOf } from "./volume_binding.ts";

export type Amounts = ReadonlyMap<string, Quantity>;

/**
 * Returns the usage of one object, under the names that quotas use.
 * @param now ms since the epoch
 * @param lookups is given if ResourceClaims count toward extended resources
 */
export function usageOf(
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  now: number,
  lookups?: ClaimLookups,
): Amounts {
  const used = new Map<string, Quantity>([[countName(info), one]]);
  switch (info) {
    case pods:
      if (isCharged(object as Pod, now)) addPod(used, withStatusResources(object as Pod));
      break;
    case services:
      addService(used, object as Service);
      break;
    case persistentVolumeClaims:
      addClaim(used, object as PersistentVolumeClaim);
      break;
    case resourceClaims:
      addDevices(used, object as ResourceClaim);
      if (lookups !== undefined) addExtendedResources(used, object, now, lookups);
      break;
    default:
      if (bareNames.has(info.resource) && info.group === "") used.set(info.resource, one);
  }
  return used;
}

const one = quantityFromInteger(1);

/** Returns a resource's object count name, such as `count/pods` or `count/deployments.apps`. */
function countName({ group, resource }: ResourceInfo): string {
  return `count/${group === "" ? resource : `${resource}.${group}`}`;
}

/** Kinds of the core group that are also counted by their bare names. */
const bareNames: ReadonlySet<string> = new Set(["configmaps", "replicationcontrollers", "resourcequotas", "secrets"]);

/** Returns false for pods that are terminal or past their grace period. Those count only toward `count/pods`. */
function isCharged(pod: Pod, now: number): boolean {
  const phase = pod.status?.phase;
  if (phase === "Failed" || phase === "Succeeded") return false;
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata ?? {};
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return true;
  const end = parseTime(deletionTimestamp);
  return end === undefined || now <= end + Number(deletionGracePeriodSeconds) * 1000;
}

function addPod(used: Map<string, Quantity>, pod: Pod): void {
  used.set("pods", one);
  for (const [name, amount] of podRequests(pod)) {
    if (isCompute(name)) used.set(name, amount);
    else if (name.startsWith("hugepages-")) used.set(name, amount);
    used.set(`requests.${name}`, amount);
  }
  for (const [name, amount] of podLimits(pod)) if (isCompute(name)) used.set(`limits.${name}`, amount);
}

function isCompute(name: string): boolean {
  return name === "cpu" || name === "memory" || name === "ephemeral-storage";
}

function addService(used: Map<string, Quantity>, { spec }: Service): void {
  const ports = spec?.ports ?? [];
  const type = spec?.type;
  const nodePortCount = type === "LoadBalancer" && spec?.allocateLoadBalancerNodePorts === false
    ? ports.filter((port) => (port.nodePort ?? 0) !== 0).length
    : type === "LoadBalancer" || type === "NodePort"
    ? ports.length
    : 0;
  used.set("services", one);
  used.set("services.nodeports", quantityFromInteger(nodePortCount));
  used.set("services.loadbalancers", quantityFromInteger(type === "LoadBalancer" ? 1 : 0));
}

const storageClassSuffix = ".storageclass.storage.k8s.io/";

function addClaim(used: Map<string, Quantity>, claim: PersistentVolumeClaim): void {
  const className = storageClassNameOf(claim) ?? "";
  // A volume that has grown keeps its size when the request is lowered again.
  const [largest] = [claim.spec?.resources?.requests, claim.status?.allocatedResources]
    .flatMap((amounts) => amounts?.["storage"] ?? []).map((text) => parseQuantity(text))
    .sort((a, b) => compareQuantities(b, a));
  // Round up to whole bytes, the unit of storage quotas.
  const storage = largest && quantityFromInteger(bigintValue(largest), largest.format);
  for (const prefix of className === "" ? [""] : ["", `${className}${storageClassSuffix}`]) {
    used.set(`${prefix}persistentvolumeclaims`, one);
    if (storage !== undefined) used.set(`${prefix}requests.storage`, storage);
  }
}

const deviceClassSuffix = ".deviceclass.resource.k8s.io/devices";
/** A request for all matching devices counts as the most that one claim can be allocated. */
const devicesPerClaimMax = 32;

/** Counts the devices of each class. Among a request's alternatives, the largest of each class counts. */
function addDevices(used: Map<string, Quantity>, { spec }: ResourceClaim): void {
  for (const { exactly, firstAvailable = [] } of spec.devices?.requests ?? []) {
    const largest = new Map<string, Quantity>();
    for (const { deviceClassName, allocationMode, count = 1 } of exactly ? [exactly] : firstAvailable) {
      const name = deviceClassName + deviceClassSuffix;
      const amount = quantityFromInteger(allocationMode === "All" ? devicesPerClaimMax : count);
      if (amount.nanos > (largest.get(name)?.nanos ?? 0n)) largest.set(name, amount);
    }
    addAmounts(used, largest);
  }
}

/** Counts the devices in `used` as extended resources too, less those for which the claim's pod is charged. */
function addExtendedResources(
  used: Map<string, Quantity>,
  claim: Readonly<KubeObject>,
  now: number,
  lookups: ClaimLookups,
): void {
  const pod = podServedBy(claim, lookups);
  const podUsage = pod && usageOf(pods, pod, now);
  for (const [name, devices] of [...used].filter(([name]) => name.endsWith(deviceClassSuffix))) {
    for (const resource of extendedResourcesOf(name.slice(0, -deviceClassSuffix.length), lookups)) {
      const rest = subtractQuantities(devices, podUsage?.get(`requests.${resource}`) ?? quantityFromInteger(0));
      if (rest.nanos > 0n) used.set(`requests.${resource}`, rest);
    }
  }
}

function isExtendedRequest(name: string): boolean {
  return name.startsWith("requests.") && name.includes("/");
}

/**
 * Returns whether objects of this resource count toward the quota resource `name`.
 * @param hasExtendedClaims says whether ResourceClaims count toward extended resources
 */
export function countsTowardQuota(info: ResourceInfo, name: string, hasExtendedClaims = false): boolean {
  if (name === countName(info)) return true;
  if (name.startsWith("count/")) return false;
  switch (info) {
    case pods:
      return name === "pods" || /^(requests\.|limits\.)?(cpu|memory|ephemeral-storage)$/.test(name) ||
        /^(requests\.)?hugepages-/.test(name) || isExtendedRequest(name);
    case services:
      return name === "services" || name === "services.nodeports" || name === "services.loadbalancers";
    case persistentVolumeClaims:
      return /(^|\.storageclass\.storage\.k8s\.io\/)(persistentvolumeclaims|requests\.storage)$/.test(name);
    case resourceClaims:
      return name.endsWith(deviceClassSuffix) || (hasExtendedClaims && isExtendedRequest(name));
    default:
      return info.group === "" && name === info.resource && bareNames.has(name);
  }
}

export function matchesQuotaScopes(
  quota: Readonly<ResourceQuota>,
  info: ResourceInfo,
  object: Readonly<KubeObject>,
): boolean {
  return scopesOf(quota).every((scope) =>
    info === pods
      ? podMatches(scope, object as Pod)
      : info === persistentVolumeClaims && claimMatches(scope, object as PersistentVolumeClaim)
  );
}

/** While its volume is being modified, a claim is in the scope of the old class and of the new. */
function claimMatches(
  { scopeName, operator, values = [] }: ScopedResourceSelectorRequirement,
  { spec, status }: PersistentVolumeClaim,
): boolean {
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ].flatMap((name) => name || []);
  return scopeName === "VolumeAttributesClass" &&
    (names.length === 0 ? [""] : names).some((name) => selects(operator, values, name));
}

function scopesOf({ spec }: Readonly<ResourceQuota>): ScopedResourceSelectorRequirement[] {
  const named = (spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" }));
  return [...named, ...spec?.scopeSelector?.matchExpressions ?? []];
}

function podMatches({ scopeName, operator, values = [] }: ScopedResourceSelectorRequirement, pod: Pod): boolean {
  switch (scopeName) {
    case "Terminating":
      return isTerminating(pod);
    case "NotTerminating":
      return !isTerminating(pod);
    case "BestEffort":
      return podQosClass(pod) === "BestEffort";
    case "NotBestEffort":
      return podQosClass(pod) !== "BestEffort";
    case "CrossNamespacePodAffinity":
      return crossesNamespaces(pod);
    case "PriorityClass":
      return selects(operator, values, pod.spec?.priorityClassName ?? "");
    default:
      return false;
  }
}

function selects(operator: string, values: readonly string[], name: string): boolean {
  switch (operator) {
    case "Exists":
      return name !== "";
    case "DoesNotExist":
      return name === "";
    case "In":
      return name !== "" && values.includes(name);
    case "NotIn":
      return !values.includes(name);
    default:
      return false;
  }
}

export function isTerminating(pod: Pod): boolean {
  const seconds = pod.spec?.activeDeadlineSeconds;
  return seconds !== undefined && seconds >= 0;
}

function crossesNamespaces({ spec }: Pod): boolean {
  const terms: PodAffinityTerm[] = [spec?.affinity?.podAffinity, spec?.affinity?.podAntiAffinity].flatMap((it) => [
    ...it?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
    ...(it?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((weighted) => weighted.podAffinityTerm),
  ]);
  return terms.some((term) => (term.namespaces ?? []).length > 0 || term.namespaceSelector !== undefined);
}

/** If a quota limits one of these, every container must specify it. */
const requiredResources: ReadonlySet<string> = new Set([
  "cpu",
  "limits.cpu",
  "limits.memory",
  "memory",
  "requests.cpu",
  "requests.memory",
]);

/** Returns upstream's message on unset requests and limits, or "". @param names the resources that the quota limits */
export function missingResourcesText(pod: Readonly<Pod>, names: readonly string[]): string {
  const { requests, limits } = pod.spec?.resources ?? {};
  // The containers of a pod with resources of its own need none.
  if (Object.keys({ ...requests, ...limits }).length > 0) return "";
  const containers = [...pod.spec?.containers ?? [], ...pod.spec?.initContainers ?? []];
  const parts = names.filter((name) => requiredResources.has(name)).sort().flatMap((name) => {
    const [kind, resource] = name.startsWith("limits.")
      ? ["limits", name.slice("limits.".length)] as const
      : ["requests", name.replace(/^requests\./, "")] as const;
    const containersMissing = containers.filter(({ resources }) => resources?.[kind]?.[resource] === undefined)
      .map((container) => container.name).sort();
    return containersMissing.length === 0 ? [] : [`${name} for: ${containersMissing.join(",")}`];
  });
  return parts.length === 0 ? "" : `must specify ${parts.join("; ")}`;
}

export function addAmounts(sum: Map<string, Quantity>, more: Amounts): void {
  for (const [name, amount] of more) {
    const before = sum.get(name);
    sum.set(name, before === undefined ? amount : addQuantities(before, amount));
  }
}
