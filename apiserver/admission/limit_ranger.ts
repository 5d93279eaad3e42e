import type { Container, LimitRange, LimitRangeItem, PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { podLimits, podRequests } from "../../api/pods.ts";
import { compareQuantities, formatQuantity, parseQuantity, type Quantity } from "../../api/quantity.ts";
import { limitRanges, persistentVolumeClaims, pods, type ResourceInfo } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { type AdmissionPluginDefinition, displayName } from "./plugin.ts";
import { parseCached } from "../watchcache/cached.ts";

type Amounts = ReadonlyMap<string, Quantity>;

const annotation = "kubernetes.io/limit-ranger";

/**
 * This plug-in applies a namespace's LimitRanges to each pod and claim.
 * @see kubernetes plugin/pkg/admission/limitranger
 */
export const limitRanger: AdmissionPluginDefinition = {
  name: "LimitRanger",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, subresource, namespace, object, old }) {
      if (info !== pods || !setsResources(operation, subresource) || object === null) return;
      if (old?.metadata?.deletionTimestamp !== undefined) return;
      setDefaultLimits(limitRangesOf(objects, namespace), object);
    },
    validate({ operation, info, subresource, namespace, object, old }) {
      // An object that is being deleted must be able to lose its finalizers, whatever its size.
      if (old?.metadata?.deletionTimestamp !== undefined) return;
      const isChecked = info === pods
        ? setsResources(operation, subresource)
        : info === persistentVolumeClaims && subresource === "";
      if (isChecked && object !== null) checkLimits(limitRangesOf(objects, namespace), info, object);
    },
  }),
};

/** A pod's resources change only by a resize, while a claim may grow in any update. */
function setsResources(operation: string, subresource: string): boolean {
  return subresource === "resize" || (subresource === "" && operation === "CREATE");
}

function limitRangesOf(objects: ObjectDeps, namespace: string): LimitRange[] {
  return objects.strategy(limitRanges).cache.list(namespace).map((cached) => parseCached(cached) as LimitRange);
}

/** Applies the default requests and limits of the namespace's LimitRanges, and lists them in an annotation. */
export function setDefaultLimits(ranges: readonly LimitRange[], object: KubeObject): void {
  const pod = object as Pod;
  for (const range of ranges) {
    const texts: string[] = [];
    for (const item of range.spec?.limits ?? []) {
      if (item.type !== "Container") continue;
      for (const container of pod.spec?.containers ?? []) texts.push(...addDefaults(container, item, "container"));
      for (const container of pod.spec?.initContainers ?? []) {
        texts.push(...addDefaults(container, item, "init container"));
      }
    }
    if (texts.length === 0) continue;
    const annotations = { ...pod.metadata?.annotations, [annotation]: `LimitRanger plugin set: ${texts.join("; ")}` };
    pod.metadata = { ...pod.metadata, annotations };
  }
}

function addDefaults(container: Container, item: LimitRangeItem, what: string): string[] {
  const resources = container.resources ??= {};
  const requests = missingKeys(resources.requests, item.defaultRequest);
  const limits = missingKeys(resources.limits, item.default);
  if (requests.length > 0) resources.requests = { ...item.defaultRequest, ...resources.requests };
  if (limits.length > 0) resources.limits = { ...item.default, ...resources.limits };
  const text = (names: string[], kind: string) =>
    names.length === 0 ? [] : [`${names.sort().join(", ")} ${kind} for ${what} ${container.name}`];
  return [...text(requests, "request"), ...text(limits, "limit")];
}

function missingKeys(have: Record<string, string> | undefined, defaults: Record<string, string> | undefined): string[] {
  return Object.keys(defaults ?? {}).filter((name) => have?.[name] === undefined);
}

/** @throws ApiError 403 if a pod or a claim is outside the ranges */
export function checkLimits(ranges: readonly LimitRange[], info: ResourceInfo, object: KubeObject): void {
  const errors = ranges.flatMap((range) => range.spec?.limits ?? [])
    .flatMap((item) =>
      info === pods ? podErrors(object as Pod, item) : claimErrors(object as PersistentVolumeClaim, item)
    );
  if (errors.length === 0) return;
  const unique = [...new Set(errors)];
  const why = unique.length === 1 ? unique[0] as string : `[${unique.join(", ")}]`;
  throw forbidden(info, displayName(object), why);
}

function podErrors(pod: Pod, item: LimitRangeItem): string[] {
  switch (item.type) {
    case "Container":
      return [...pod.spec?.containers ?? [], ...pod.spec?.initContainers ?? []].flatMap(({ resources }) =>
        itemErrors(item, amounts(resources?.requests), amounts(resources?.limits))
      );
    case "Pod": {
      // A RuntimeClass's overhead counts toward quotas, but not toward a LimitRange.
      const own = { spec: { containers: [], ...pod.spec, overhead: {} } };
      return itemErrors(item, podRequests(own), podLimits(own));
    }
    default:
      return [];
  }
}

function claimErrors(claim: PersistentVolumeClaim, item: LimitRangeItem): string[] {
  if (item.type !== "PersistentVolumeClaim") return [];
  const requests = amounts(claim.spec?.resources?.requests);
  return [
    ...eachOf(item.min, (name, enforced) => minimum(item, name, enforced, requests, new Map())),
    ...eachOf(item.max, (name, enforced) => maximumRequest(item, name, enforced, requests)),
  ];
}

function amounts(list: Readonly<Record<string, string>> | undefined): Amounts {
  return new Map(Object.entries(list ?? {}).map(([name, text]) => [name, parseQuantity(text)]));
}

function itemErrors(item: LimitRangeItem, requests: Amounts, limits: Amounts): string[] {
  return [
    ...eachOf(item.min, (name, enforced) => minimum(item, name, enforced, requests, limits)),
    ...eachOf(item.max, (name, enforced) => maximum(item, name, enforced, requests, limits)),
    ...eachOf(item.maxLimitRequestRatio, (name, enforced) => ratio(item, name, enforced, requests, limits)),
  ];
}

function eachOf(
  list: Readonly<Record<string, string>> | undefined,
  check: (name: string, enforced: Quantity) => string | null,
): string[] {
  return Object.entries(list ?? {}).flatMap(([name, text]) => check(name, parseQuantity(text)) ?? []);
}

function minimum(item: LimitRangeItem, name: string, enforced: Quantity, requests: Amounts, limits: Amounts) {
  const head = `minimum ${name} usage per ${item.type} is ${formatQuantity(enforced)}`;
  const request = requests.get(name);
  const limit = limits.get(name);
  if (request === undefined) return `${head}.  No request is specified`;
  if (compareQuantities(request, enforced) < 0) return `${head}, but request is ${formatQuantity(request)}`;
  if (limit !== undefined && compareQuantities(limit, enforced) < 0) {
    return `${head}, but limit is ${formatQuantity(limit)}`;
  }
  return null;
}

function maximum(item: LimitRangeItem, name: string, enforced: Quantity, requests: Amounts, limits: Amounts) {
  const head = `maximum ${name} usage per ${item.type} is ${formatQuantity(enforced)}`;
  const request = requests.get(name);
  const limit = limits.get(name);
  if (limit === undefined) return `${head}.  No limit is specified`;
  if (compareQuantities(limit, enforced) > 0) return `${head}, but limit is ${formatQuantity(limit)}`;
  if (request !== undefined && compareQuantities(request, enforced) > 0) {
    return `${head}, but request is ${formatQuantity(request)}`;
  }
  return null;
}

function maximumRequest(item: LimitRangeItem, name: string, enforced: Quantity, requests: Amounts) {
  const head = `maximum ${name} usage per ${item.type} is ${formatQuantity(enforced)}`;
  const request = requests.get(name);
  if (request === undefined) return `${head}.  No request is specified`;
  return compareQuantities(request, enforced) > 0 ? `${head}, but request is ${formatQuantity(request)}` : null;
}

function ratio(item: LimitRangeItem, name: string, enforced: Quantity, requests: Amounts, limits: Amounts) {
  const head = `${name} max limit to request ratio per ${item.type} is ${formatQuantity(enforced)}`;
  const request = requests.get(name)?.nanos ?? 0n;
  const limit = limits.get(name)?.nanos ?? 0n;
  if (request === 0n) return `${head}, but no request is specified or request is 0`;
  if (limit === 0n) return `${head}, but no limit is specified or limit is 0`;
  // Compares limit / request with the enforced ratio using integer arithmetic.
  if (limit * 1_000_000_000n <= enforced.nanos * request) return null;
  return `${head}, but provided ratio is ${(Number(limit) / Number(request)).toFixed(6)}`;
}
