/**
 * Says which claims of an upgrade only seem to stay. Helm deletes by its own record of the release, which a dump lacks,
 * and people remove a claim's annotations in the belief that this saves it.
 */
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { claimsGoingWith } from "./deletions.ts";
import { isHook } from "./hooks.ts";
import { namesUsedBy } from "./prerequisites.ts";
import { hasLabelsOf, isKept, isOfReleaseIn, isOwnedBy, type Release } from "./releases.ts";

/** Considers the claims that the application states or mounts, and that the upgrade is not known to delete. */
export function stayingClaimRemarks(release: Release, cluster: readonly KubeObject[]): Remark[] {
  // Helm's output may be the upgrade of a release that its labels do not name.
  const mayBeInstalled = release.isInstalled ||
    !release.isRendered && cluster.some((each) => isOfReleaseIn(release.namespace, each));
  if (!mayBeInstalled || release.objects.size === 0) return [];
  const deleted = new Set(claimsGoingWith(release.deleted, cluster));
  const inRelease = new Map([...release.objects].map((each) => [nameOf(each), each]));
  const mounted = new Set([...release.objects].flatMap(namesUsedBy));

  function fateOf(claim: KubeObject): "no remark" | "assumed" | "outside the chart" | "may lose its policy" {
    const name = nameOf(claim);
    if (deleted.has(claim)) return "no remark";
    const inFile = release.claimsOutsideChart.get(name);
    if (isKept(claim)) return inFile === undefined || isKept(inFile) ? "no remark" : "may lose its policy";
    if (inFile !== undefined) return "outside the chart";
    const manifest = inRelease.get(name);
    // Somebody may have added a claim to Helm's output.
    if (manifest !== undefined) return release.isRendered || isHook(manifest) ? "no remark" : "assumed";
    if (!mounted.has(name)) return "no remark";
    return hasLabelsOf(release, claim) && !isOwnedBy(release, claim) ? "outside the chart" : "assumed";
  }

  const byFate = Object.groupBy(ofKind(cluster, "PersistentVolumeClaim"), fateOf);
  return [
    ...remarkOn("unknown", "claim-outside-chart", byFate["outside the chart"]?.map(nameOf) ?? []),
    ...remarkOn("unknown", "claim-may-lose-policy", byFate["may lose its policy"]?.map(nameOf) ?? []),
    ...remarkOn("fits", "claim-taken-to-stay", byFate.assumed?.map(nameOf) ?? []),
  ];
}
