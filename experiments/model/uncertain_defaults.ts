/** Finds the new pods of which the input does not show what a LimitRange gives them. */
import type { LimitRange, Pod, ResourceQuota } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { parseQuantity } from "../../api/quantity.ts";
import { pods } from "../../api/resources.ts";
import { setPodDefaults } from "../../api/rules/pod_defaults.ts";
import { setDefaultLimits } from "../../apiserver/admission/limit_ranger.ts";
import { revisionOf } from "../../controllers/core/stateful_pods.ts";
import { nameOf, namespaceOf, ofKind, ownerNameOf, podPartOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { messageOf } from "./api_errors.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import {
  checkResources,
  limitRangerAnnotation,
  withoutDefaultResources,
  withoutKnownDefaults,
} from "./default_resources.ts";
import { Quotas } from "./placement/quotas.ts";
import { type Remark, remarkOn } from "./remark.ts";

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
    pod.metadata?.annotations?.[limitRangerAnnotation] !== undefined && quotaNamespaces.has(namespaceOf(pod))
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
 * applies them in no fixed order, so each pod may get another value. A limit matters only if it can get the
 * pod refused.
 */
export function conflictingDefaultsTestOf(
  objects: readonly KubeObject[],
): (namespace: string, pod: Readonly<Pod>, template?: Readonly<Pod>) => boolean {
  // A manifest's LimitRange replaces the cluster's of the same name.
  const latest = new Map(ofKind<LimitRange>(objects, "LimitRange").map((each) => [nameOf(each), each]));
  const ranges = Map.groupBy(latest.values(), namespaceOf);
  const countingLimits = new Set(
    ofKind<ResourceQuota>(objects, "ResourceQuota")
      .filter(({ spec }) => Object.keys(spec?.hard ?? {}).some((name) => name.startsWith("limits."))).map(namespaceOf),
  );
  return (namespace, pod, template) => {
    const own = ranges.get(namespace) ?? [];
    if (own.length < 2) return false;
    const bare: Pod = clone(withoutDefaultResources(pod, template));
    setPodDefaults(bare);
    const outcomes = own.map((first) => {
      const copy: Pod = clone(bare);
      setDefaultLimits([first, ...own], copy);
      if (messageOf(() => checkResources(own, copy)) !== undefined) return "refused";
      return allContainers(copy.spec).map(({ resources: { requests, limits } = {} }) =>
        [requests, countingLimits.has(namespace) ? limits : {}].map((amounts = {}) =>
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
  // The pods of one controller and revision take the same defaults.
  const samples = new Map(
    created.map((each) => [`${ownerText(each.owner)} ${ownerNameOf(each.pod)} ${revisionOf(each.pod)}`, each]),
  );
  const atRandom = [...samples.values()].filter(({ pod, owner }) =>
    hasConflict(owner.namespace, pod, podPartOf(owner.object ?? {})?.pod)
  );
  return [
    ...remarkOn("unknown", "defaults-in-doubt", ownersOf(podsWithDefaultsInDoubt(contents, replacements))),
    ...remarkOn("unknown", "defaults-conflict", ownersOf(atRandom)),
  ];
}
