/** Finds the signs that a revision of a release has failed, which no dump states, and after which Helm acts otherwise. */
import { formatPaths } from "../../../api/apply/field_set.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultRules } from "../../input/api_rules.ts";
import { nameOf, podPartOf } from "../../objects/objects.ts";
import { stepsOf } from "../helm/hooks.ts";
import { ownerOf, type Release } from "../helm/releases.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { effectOf, type ObjectUpdate } from "../writes/updated_objects.ts";

export function failedRevisionRemarks(
  release: Release,
  cluster: readonly KubeObject[],
  updates: readonly ObjectUpdate[],
): Remark[] {
  if (release.objects.size === 0) return [];
  const staying = updates.filter(({ object, before }) =>
    release.objects.has(object) && ownerOf(before) !== undefined && isUnfinished(before)
  )
    .flatMap((update) => removedFieldsOf(update).slice(0, 1).map((item) => ({ object: nameOf(update.object), item })));
  return [
    ...remarkOn("unknown", "installation-may-have-failed", hooksLeftBehind(release, cluster))
      .map((each) => ({ ...each, doubtsRefusal: true })),
    ...remarkOn("unknown", "failed-field-may-stay", staying),
  ];
}

/**
 * An installation that fails in a hook leaves no other object, and the next attempt is an upgrade.
 * The hooks of that upgrade cannot be compared with these, because the chart was read for an installation.
 */
function hooksLeftBehind({ isUpgrade, objects }: Release, cluster: readonly KubeObject[]): string[] {
  if (isUpgrade) return [];
  const present = new Set(cluster.map(nameOf));
  return stepsOf([...objects], false).pre.map(nameOf).filter((name) => present.has(name));
}

/** A workload without a status was written by hand. */
function isUnfinished(workload: KubeObject): boolean {
  if (podPartOf(workload) === undefined || !Object.values(getPath(workload, "status") ?? {}).some(Boolean)) {
    return false;
  }
  const count = (field: string) => Number(getPath(workload, "status", field) ?? 0);
  if (workload.kind === "DaemonSet") {
    return Math.min(count("updatedNumberScheduled"), count("numberReady")) < count("desiredNumberScheduled");
  }
  if (workload.kind !== "Deployment" && workload.kind !== "StatefulSet") return false;
  const wanted = Math.max(Number(getPath(workload, "spec", "replicas") ?? 1), count("replicas"));
  return Math.min(count("updatedReplicas"), count("readyReplicas")) < wanted;
}

/** Returns the template's fields that the manifest leaves out. A merge on the client keeps those of a failed revision. */
function removedFieldsOf({ before, object }: ObjectUpdate): string[] {
  // The comparison takes a node selector as a whole, but a merge on the client takes each key.
  const keysOf = (workload: KubeObject) => new Set(Object.keys(podPartOf(workload)?.pod.spec?.nodeSelector ?? {}));
  const keys = [...keysOf(before).difference(keysOf(object))].map((key) => `.spec.template.spec.nodeSelector.${key}`);
  return [...keys, ...formatPaths(defaultRules().compare(before, object).removed)].map((path) => path.slice(1))
    .filter((path) => /^spec\.template\.(spec|metadata\.labels)\b/.test(path) && effectOf(path) === "placement");
}
