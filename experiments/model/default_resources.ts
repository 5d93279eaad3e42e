/** A replacement does not inherit the requests and limits that a LimitRange has given to the running pod. */
import type { LimitRange, Pod } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { compareQuantities, parseQuantity } from "../../api/quantity.ts";
import { pods } from "../../api/resources.ts";
import { setPodDefaults } from "../../api/rules/pod_defaults.ts";
import { setDefaultLimits } from "../../apiserver/admission/limit_ranger.ts";
import { nameOf, namespaceOf, ofKind, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import { Quotas } from "./placement/quotas.ts";
import { type Remark, remarkOn } from "./remark.ts";

const annotation = "kubernetes.io/limit-ranger";

/**
 * Returns the pod without the requests and limits that LimitRanger's annotation lists, or itself if it has none.
 * @param template removes also those that it does not state, because the annotation covers only one LimitRange
 */
export function withoutDefaultResources(pod: Readonly<Pod>, template?: Readonly<Pod>): Readonly<Pod> {
  const text = pod.metadata?.annotations?.[annotation];
  if (text === undefined) return pod;
  const copy: Pod = clone(pod);
  const resourcesOf = new Map(allContainers(copy.spec).map(({ name, resources }) => [name, resources]));
  for (const entry of text.split(/[:;] /)) {
    const [, names = "", kind, container = ""] = /^(.+) (request|limit) for (?:init )?container (\S+)$/.exec(entry) ??
      [];
    const { requests, limits } = resourcesOf.get(container) ?? {};
    for (const name of names.split(", ")) delete (kind === "request" ? requests : limits)?.[name];
  }
  for (const { name: container, resources: stated } of allContainers(template?.spec)) {
    const { requests = {}, limits = {} } = resourcesOf.get(container) ?? {};
    for (const name of Object.keys({ ...requests, ...limits })) {
      if (stated?.limits?.[name] !== undefined) continue;
      delete limits[name];
      const request = stated?.requests?.[name];
      if (request === undefined) delete requests[name];
      // A webhook that raises a request raises its limit too, so only the stated request must be within the default.
      else if (isLarger(requests[name], request)) requests[name] = request;
    }
  }
  return copy;
}

/** Whether the Vertical Pod Autoscaler's webhook has set the pod's requests. */
export function isSizedByAutoscaler(pod: Readonly<Pod>): boolean {
  return pod.metadata?.annotations?.vpaUpdates !== undefined;
}

/** Returns the pod without its annotated defaults, if the input shows which of them a replacement would get again. */
export function withoutKnownDefaults(pod: Readonly<Pod>, listedKinds: ReadonlySet<string>): Readonly<Pod> {
  return listedKinds.has("LimitRange") && !isSizedByAutoscaler(pod) ? withoutDefaultResources(pod) : pod;
}

function isLarger(amount: string | undefined, other: string): boolean {
  return amount !== undefined && compareQuantities(parseQuantity(amount), parseQuantity(other)) > 0;
}

/** Returns a copy of `pod` with the larger of each request and limit in it and in `other`. */
export function withLargerResources(pod: Readonly<Pod>, other: Readonly<Pod>, { addsMissing = true } = {}): Pod {
  const others = new Map(allContainers(other.spec).map(({ name, resources }) => [name, resources]));
  const copy: Pod = clone(pod);
  for (const container of allContainers(copy.spec)) {
    for (const kind of ["requests", "limits"] as const) {
      for (const [name, amount] of Object.entries(others.get(container.name)?.[kind] ?? {})) {
        if (!addsMissing && container.resources?.[kind]?.[name] === undefined) continue;
        const amounts = (container.resources ??= {})[kind] ??= {};
        if (!isLarger(amounts[name], amount)) amounts[name] = amount;
      }
    }
  }
  return copy;
}

/**
 * Returns the pods of which a quota demands a request or limit that neither their template nor a LimitRange of the
 * input gives. The LimitRange may have been deleted, but it may also be missing from the input, or a webhook may set
 * the value. If the input shows that it was deleted, the replacement is refused, and its pod is not among these.
 */
export function podsWithDefaultsInDoubt(
  { objects, listedKinds }: Pick<ClusterContents, "objects" | "listedKinds">,
  candidates: readonly ClusterPod[],
): ClusterPod[] {
  const ranges = Map.groupBy(ofKind<LimitRange>(objects, "LimitRange"), namespaceOf);
  const quotaNamespaces = new Set(ofKind(objects, "ResourceQuota").map(namespaceOf));
  const defaulted = candidates.filter(({ pod }) =>
    pod.metadata?.annotations?.[annotation] !== undefined && quotaNamespaces.has(namespaceOf(pod))
  );
  if (defaulted.length === 0) return [];
  const unusedQuotas = new Quotas(objects, { present: [], reported: [], ended: [] });
  function isRefused(given: Readonly<Pod>): boolean {
    const pod: Pod = clone(given);
    setDefaultLimits(ranges.get(namespaceOf(pod)) ?? [], pod);
    const restore = unusedQuotas.save(namespaceOf(pod));
    const refusal = unusedQuotas.charge(pods, pod);
    restore();
    return refusal !== undefined;
  }
  return defaulted.filter(({ pod, owner }) =>
    isRefused(withoutDefaultResources(pod, podPartOf(owner.object ?? {})?.pod)) &&
    !isRefused(withoutKnownDefaults(pod, listedKinds))
  );
}

/**
 * Returns a test of whether a new pod takes a default on which the LimitRanges of its namespace disagree. Kubernetes
 * applies them in no fixed order, so each pod may get another value.
 */
export function conflictingDefaultsTestOf(
  objects: readonly KubeObject[],
): (namespace: string, pod: Readonly<Pod>, template?: Readonly<Pod>) => boolean {
  // A manifest's LimitRange replaces the cluster's of the same name.
  const latest = new Map(ofKind<LimitRange>(objects, "LimitRange").map((each) => [nameOf(each), each]));
  const ranges = Map.groupBy(latest.values(), namespaceOf);
  return (namespace, pod, template) => {
    const own = ranges.get(namespace) ?? [];
    if (own.length < 2) return false;
    const bare: Pod = clone(withoutDefaultResources(pod, template));
    setPodDefaults(bare);
    const outcomes = own.map((first) => {
      const copy: Pod = clone(bare);
      setDefaultLimits([first, ...own], copy);
      return allContainers(copy.spec).map(({ resources: { requests = {}, limits = {} } = {} }) =>
        [requests, limits].map((amounts) =>
          Object.entries(amounts).map(([name, amount]) => `${name}=${parseQuantity(amount).nanos}`).sort()
        )
      ).join(";");
    });
    return new Set(outcomes).size > 1;
  };
}

/** @param replacements the evicted pods that have got a node @param created those and all other pods that are new */
export function defaultsRemarks(
  contents: ClusterContents,
  replacements: readonly ClusterPod[],
  created: readonly ClusterPod[],
): Remark[] {
  const ownersOf = (all: readonly ClusterPod[]) => new Set(all.map(({ owner }) => ownerText(owner)));
  const hasConflict = conflictingDefaultsTestOf(contents.objects);
  const atRandom = created.filter(({ pod, owner }) =>
    hasConflict(owner.namespace, pod, podPartOf(owner.object ?? {})?.pod)
  );
  return [
    ...remarkOn("unknown", "defaults-in-doubt", ownersOf(podsWithDefaultsInDoubt(contents, replacements))),
    ...remarkOn("unknown", "defaults-conflict", ownersOf(atRandom)),
  ];
}
