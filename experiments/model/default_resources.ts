/** A replacement does not inherit the requests and limits that a LimitRange has given to the running pod. */
import type { LimitRange, Pod } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import { allContainers } from "../../api/pods.ts";
import { compareQuantities, parseQuantity } from "../../api/quantity.ts";
import { pods } from "../../api/resources.ts";
import { setDefaultLimits } from "../../apiserver/admission/limit_ranger.ts";
import { namespaceOf, ofKind, podPartOf } from "../objects/objects.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import { Quotas } from "./placement/quotas.ts";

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

function isLarger(amount: string | undefined, other: string): boolean {
  return amount !== undefined && compareQuantities(parseQuantity(amount), parseQuantity(other)) > 0;
}

/** Returns a copy of `pod` with the larger of each request and limit in it and in `other`. */
export function withLargerResources(pod: Readonly<Pod>, other: Readonly<Pod>): Pod {
  const others = new Map(allContainers(other.spec).map(({ name, resources }) => [name, resources]));
  const copy: Pod = clone(pod);
  for (const container of allContainers(copy.spec)) {
    for (const kind of ["requests", "limits"] as const) {
      for (const [name, amount] of Object.entries(others.get(container.name)?.[kind] ?? {})) {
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
    return unusedQuotas.refusalOf(pods, pod) !== undefined;
  }
  return defaulted.filter(({ pod, owner }) =>
    isRefused(withoutDefaultResources(pod, podPartOf(owner.object ?? {})?.pod)) &&
    !isRefused(listedKinds.has("LimitRange") ? withoutDefaultResources(pod) : pod)
  );
}
