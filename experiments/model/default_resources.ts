/** A replacement does not inherit the requests and limits that a LimitRange has given to the running pod. */
import type { LimitRange, Pod } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import { allContainers } from "../../api/pods.ts";
import { compareQuantities, parseQuantity } from "../../api/quantity.ts";
import { pods } from "../../api/resources.ts";
import { containersWithPaths } from "../../api/rules/pod_containers.ts";
import { validatePodResources } from "../../api/rules/pod_spec.ts";
import { validateRequirements } from "../../api/rules/resource_lists.ts";
import { invalid } from "../../api/status.ts";
import { checkLimits } from "../../apiserver/admission/limit_ranger.ts";
import { displayName } from "../../apiserver/admission/plugin.ts";
import { podPartOf } from "../objects/objects.ts";
import type { PodOwner } from "../objects/owners.ts";
import { hasUnfinishedRollout } from "../objects/workloads.ts";

export const limitRangerAnnotation = "kubernetes.io/limit-ranger";

/** One request or limit of a container. */
export interface ResourceField {
  readonly container: string;
  readonly kind: "requests" | "limits";
  readonly name: string;
}

/** Returns what LimitRanger's annotation lists. Each LimitRange that sets something overwrites that annotation. */
export function annotatedDefaultsOf(pod: Readonly<Pod>): ResourceField[] {
  return (pod.metadata?.annotations?.[limitRangerAnnotation] ?? "").split(/[:;] /).flatMap((entry) => {
    const [, names, kind, container = ""] = /^(.+) (request|limit) for (?:init )?container (\S+)$/.exec(entry) ?? [];
    return names?.split(", ")
      .map((name): ResourceField => ({ container, kind: kind === "request" ? "requests" : "limits", name })) ?? [];
  });
}

export function withoutFields(pod: Readonly<Pod>, fields: readonly ResourceField[]): Pod {
  const copy: Pod = clone(pod);
  const resourcesOf = new Map(allContainers(copy.spec).map(({ name, resources }) => [name, resources]));
  for (const { container, kind, name } of fields) delete resourcesOf.get(container)?.[kind]?.[name];
  return copy;
}

/**
 * Returns the pod without the requests and limits that LimitRanger's annotation lists, or itself if it has none.
 * @param template removes also those that it does not state, because the annotation covers only one LimitRange
 */
export function withoutDefaultResources(pod: Readonly<Pod>, template?: Readonly<Pod>): Readonly<Pod> {
  if (pod.metadata?.annotations?.[limitRangerAnnotation] === undefined) return pod;
  const copy = withoutFields(pod, annotatedDefaultsOf(pod));
  const resourcesOf = new Map(allContainers(copy.spec).map(({ name, resources }) => [name, resources]));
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

/** Returns the template of a pod's owner, unless the pod may be of an earlier one. */
export function settledTemplateOf({ object = {} }: PodOwner): Pod | undefined {
  return hasUnfinishedRollout(object) ? undefined : podPartOf(object)?.pod;
}

/**
 * Checks a pod that has its defaults. Those can make it invalid, as when a default limit is below the stated request.
 * @throws ApiError
 */
export function checkResources(ranges: readonly LimitRange[], pod: Pod): void {
  if (ranges.length === 0) return;
  const { spec = { containers: [] } } = pod;
  const claims = new Set(spec.resourceClaims?.map(({ name }) => name));
  const errors = [
    ...containersWithPaths(spec, "spec")
      .flatMap(({ container, path }) => validateRequirements(container.resources, claims, `${path}.resources`)),
    ...validatePodResources(spec, "spec"),
  ];
  if (errors.length > 0) throw invalid(pods, displayName(pod), errors);
  checkLimits(ranges, pods, pod);
}

/** Whether the Vertical Pod Autoscaler's webhook has set the pod's requests. */
export function isSizedByAutoscaler(pod: Readonly<Pod>): boolean {
  return pod.metadata?.annotations?.vpaUpdates !== undefined;
}

/** Returns the pod without its annotated defaults, if the input shows which of them a replacement would get again. */
export function withoutKnownDefaults(pod: Readonly<Pod>, listedKinds: ReadonlySet<string>): Readonly<Pod> {
  return listedKinds.has("LimitRange") && !isSizedByAutoscaler(pod) ? withoutDefaultResources(pod) : pod;
}

export function isLarger(amount: string | undefined, other: string): boolean {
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
