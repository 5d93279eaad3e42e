/** Without values of its own, `helm upgrade` reuses those of the release, which no dump has. */
import { equalJson, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { claimsOf, nameOf, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents } from "../contents.ts";
import type { Remark } from "../remark.ts";
import { placementOf } from "../same_place.ts";
import { isHook } from "./hooks.ts";
import type { Release } from "./releases.ts";

/**
 * The answer for the chart's defaults stands only if it is that the chart fits, and the workloads that run have the
 * size and placement that those defaults give.
 */
export function reusedValuesRemarks(
  release: Release,
  cluster: readonly KubeObject[],
  { pods }: ClusterContents,
): Remark[] {
  const present = new Map(cluster.map((each) => [nameOf(each), each]));
  const running = new Set(pods.map(({ owner }) => ownerText(owner)));
  const differs = (object: KubeObject) => {
    const before = present.get(nameOf(object));
    if (before === undefined) return running.has(nameOf(object));
    const replicas = getPath(object, "spec", "replicas");
    return replicas !== undefined && replicas !== getPath(before, "spec", "replicas") ||
      !equalJson(demandsOf(object), demandsOf(before));
  };
  const isAlike = release.deleted.size === 0 &&
    !release.objects.values().some((each) => !isHook(each) && differs(each));
  const facts = { release: release.name, namespace: release.namespace };
  return [{ code: "values-reused", verdict: isAlike ? "fits" : "unknown", about: [], facts, doubtsRefusal: true }];
}

function demandsOf(object: KubeObject): unknown[] {
  const sizes = claimsOf(object).map(({ spec }) => spec?.resources?.requests ?? {});
  if (podPartOf(object) === undefined) return [sizes, getPath(object, "spec", "minReplicas") ?? null];
  return [
    sizes,
    placementOf(object),
    getPath(object, "spec", "strategy") ?? null,
    getPath(object, "spec", "parallelism") ?? null,
  ];
}
