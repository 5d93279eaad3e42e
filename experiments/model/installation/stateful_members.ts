/** Finds the pods that a StatefulSet takes for its own by their names, and the claims that go when it shrinks. */
import type { Pod, StatefulSet } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isPodTerminal } from "../../../api/pods.ts";
import { isJobFinished } from "../../../controllers/core/job_observation.ts";
import { claimNames } from "../../../controllers/core/stateful_claims.ts";
import { isOrdinalInRange, ordinalOfPodName, replicasOf } from "../../../controllers/core/stateful_pods.ts";
import { hasStatedReplicas } from "../../input/field_origins.ts";
import { nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import { namesUsedBy } from "../helm/prerequisites.ts";
import { type Remark, remarkOn } from "../remark.ts";

/** A member is a pod of the cluster that has the name of a StatefulSet's replica, or that the StatefulSet would delete. */
export interface Member {
  readonly set: StatefulSet;
  readonly pod: Pod;
  readonly ordinal: number;
  readonly isInRange: boolean;
  /** Whether the StatefulSet is its controller already. */
  readonly isOwn: boolean;
}

export function membersOf(sets: readonly StatefulSet[], cluster: readonly KubeObject[]): Member[] {
  const byName = new Map(sets.map((each) => [nameOf(each), each]));
  return ofKind<Pod>(cluster, "Pod").flatMap((pod): Member[] => {
    const { name = "" } = pod.metadata ?? {};
    const setName = name.slice(0, name.lastIndexOf("-"));
    const set = byName.get(objectText("statefulset", { namespace: namespaceOf(pod), name: setName }));
    const ordinal = set && ordinalOfPodName(set, name);
    if (set === undefined || ordinal === undefined) return [];
    const owner = controllerOf(pod.metadata);
    const isOwn = owner?.kind === "StatefulSet" && owner.name === setName;
    const isInRange = isOrdinalInRange(set, ordinal);
    const isAdopted = owner === undefined && matchesLabelSelector(set.spec?.selector, pod.metadata?.labels);
    return isInRange || isOwn || isAdopted ? [{ set, pod, ordinal, isInRange, isOwn }] : [];
  });
}

export interface ScaledManifests {
  /** The manifests, with the replicas that their workloads have in the end. */
  readonly applied: readonly KubeObject[];
  /** The manifests without the API's defaults, by name. */
  readonly written: ReadonlyMap<string, KubeObject>;
  /** The names of the objects that the same update deletes. */
  readonly deleted: ReadonlySet<string>;
}

/** Names the claims of the pods that a StatefulSet with `whenScaled: Delete` removes. */
export function scaleDownRemarks(
  { applied, written, deleted }: ScaledManifests,
  cluster: readonly KubeObject[],
): Remark[] {
  const present = new Map(ofKind(cluster, "StatefulSet").map((each) => [nameOf(each), each]));
  const sets = ofKind<StatefulSet>(applied, "StatefulSet").flatMap((set): StatefulSet[] => {
    const manifest = written.get(nameOf(set)) ?? set;
    const before = present.get(nameOf(set)) ?? {};
    // A policy that the manifest leaves out stays if somebody has set it with a patch.
    if ((whenScaledOf(manifest) ?? whenScaledOf(before)) !== "Delete") return [];
    // A set shrinks to the stated replicas before its autoscaler enlarges it, and to one if they are no longer stated.
    const lowest = Number(getPath(manifest, "spec", "replicas") ?? (hasStatedReplicas(before) ? 1 : Infinity));
    return set.spec ? [{ ...set, spec: { ...set.spec, replicas: Math.min(replicasOf(set), lowest) } }] : [];
  });
  if (sets.length === 0) return [];
  const removed = membersOf(sets, cluster).filter(({ isInRange }) => !isInRange);
  const claims = new Set(
    removed.flatMap(({ set, ordinal }) =>
      claimNames(set, ordinal).map((name) => objectText("persistentvolumeclaim", { namespace: namespaceOf(set), name }))
    ),
  );
  const replaced = new Set([...applied, ...removed.map(({ pod }) => pod)].map(nameOf)).union(deleted);
  const others = cluster.filter((each) =>
    !replaced.has(nameOf(each)) && controllerOf(each.metadata) === undefined && !hasFinished(each)
  );
  const users = claims.size === 0
    ? []
    : [...applied, ...others].filter((each) => getPath(each, "spec", "replicas") !== 0);
  const needs = users.flatMap((each) =>
    namesUsedBy(each).filter((name) => claims.has(name)).map((object) => ({ object, workload: nameOf(each) }))
  );
  return [...remarkOn("fits", "claim-scaled-away", claims), ...remarkOn("unknown", "needed-claim-scaled-away", needs)];
}

function hasFinished(object: KubeObject): boolean {
  return object.kind === "Job" ? isJobFinished(object) : object.kind === "Pod" && isPodTerminal(object);
}

function whenScaledOf(set: KubeObject): unknown {
  return getPath(set, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled");
}
