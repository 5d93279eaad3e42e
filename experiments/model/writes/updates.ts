/** Plans the rollouts of the workloads that a cluster has already, and says what playing them cannot show. */
import type { Deployment, ResourceQuota, StatefulSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { firstOrdinal, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { type Input, nameOf } from "../../input/mod.ts";
import { namespaceOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import { canRollOut, isUpdatedByHand } from "../placement/rollouts.ts";
import { reasonUnchecked } from "../placement/simulation.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { keepsBarePod, keepsPendingPod, keepsPods } from "./template_changes.ts";

interface Update {
  readonly cluster: Input;
  readonly before: ClusterContents;
  readonly after: ClusterContents;
  /** The names of the workloads whose pods stay as they are. */
  readonly unchanged: ReadonlySet<string>;
  readonly playsRollouts: boolean;
}

export function unchangedWorkloadsOf(given: readonly KubeObject[], { objects, valueHashes }: Input): Set<string> {
  const present = new Map(objects.map(({ object }) => [nameOf(object), object]));
  const isUnchanged = (object: KubeObject) => {
    const before = present.get(nameOf(object));
    const keeps = object.kind === "Pod" ? keepsBarePod : keepsPods;
    return before !== undefined && keeps(object, before, valueHashes?.get(nameOf(object)));
  };
  return new Set(given.filter(isUnchanged).map(nameOf));
}

/** Returns the new versions of the workloads whose rollouts are played, by name, and remarks on all updates. */
export function updatesOf(
  applied: readonly KubeObject[],
  { cluster, before, after, unchanged, playsRollouts }: Update,
): { readonly rollouts: ReadonlyMap<string, KubeObject>; readonly remarks: readonly Remark[] } {
  const byName = new Map(applied.map((each) => [nameOf(each), each]));
  const earlier = new Map(cluster.objects.map(({ object }) => [nameOf(object), object]));
  const podsByOwner = Map.groupBy(before.pods, ({ owner }) => ownerText(owner));
  const upgraded = [...byName.values()].filter((each) =>
    /^(Deployment|StatefulSet|DaemonSet)$/.test(each.kind ?? "") &&
    (podsByOwner.has(nameOf(each)) || earlier.has(nameOf(each)) && replicasOf(each) > 0)
  );
  const changed = upgraded.filter((each) => !unchanged.has(nameOf(each)));
  const played = changed.filter((each) => playsRollouts && canRollOut(each, earlier.get(nameOf(each))));
  const rollouts = new Map(played.map((each) => [nameOf(each), each]));
  const unready = before.pods.filter(({ pod, owner }) =>
    owner.kind === "StatefulSet" && pod.metadata?.deletionTimestamp === undefined && rollouts.has(ownerText(owner)) &&
    podCondition(pod, "Ready")?.status === "False"
  );
  const stuck = [...after.replaced.filter(({ from, isNew }) => from === null && !isNew), ...unready]
    .filter(({ pod, owner }) => keepsPendingPod(byName.get(ownerText(owner)) ?? {}, pod));
  const withPods = (workloads: readonly KubeObject[]) => workloads.map(nameOf).filter((name) => podsByOwner.has(name));
  const unplayed = changed.filter((each) => !rollouts.has(nameOf(each)));
  const quotas = ofKind<ResourceQuota>(after.objects, "ResourceQuota");
  const limited = new Set(quotas.filter(countsRevisions).map(namespaceOf));
  const withClaimQuota = new Set(quotas.filter(countsClaims).map(namespaceOf));
  const withReplacedPods = new Set(after.replaced.map(({ owner }) => ownerText(owner)));
  const byHand = changed.filter(isUpdatedByHand);
  const shrinking = ofKind<StatefulSet>(upgraded, "StatefulSet")
    .filter((each) =>
      withClaimQuota.has(namespaceOf(each)) && deletesClaims(each, podsByOwner.get(nameOf(each)) ?? [])
    );
  const remarks = [
    ...remarkOn(
      "unknown",
      "pod-not-replaced",
      stuck.map(({ pod, owner }) => ({ object: nameOf(pod), workload: ownerText(owner) })),
    ),
    ...remarkOn(
      "unknown",
      "grows-below-partition",
      ofKind<StatefulSet>(changed, "StatefulSet")
        .filter((each) => growsBelowPartition(each, podsByOwner.get(nameOf(each)) ?? [])).map(nameOf),
    ),
    ...remarkOn(
      "unknown",
      "ordinals-exchanged",
      withPods(
        ofKind<StatefulSet>(upgraded, "StatefulSet").filter((each) =>
          exchangesOrdinals(each, podsByOwner.get(nameOf(each)) ?? [])
        ),
      ),
    ),
    ...remarkOn(
      "unknown",
      "paused",
      ofKind<Deployment>(applied, "Deployment").filter((each) => each.spec?.paused && replicasOf(each) > 0)
        .map(nameOf).filter((name) => !unchanged.has(name)),
    ),
    ...remarkOn(
      "unknown",
      "rollout-unchecked",
      withPods(changed.filter((each) => reasonUnchecked(podPartOf(each)?.pod ?? {}, () => true) !== null)),
    ),
    ...remarkOn(
      "unknown",
      "revision-quota-unchecked",
      unplayed.filter((each) => limited.has(namespaceOf(each))).map(nameOf),
    ),
    // A simulation leaves a new pod the ephemeral volumes of the old one.
    ...remarkOn(
      "unknown",
      "claim-renewal-unchecked",
      withPods(
        changed.filter((each) => replicasOf(each) > 0 && ephemeralClaimsOf(podPartOf(each)?.pod ?? {}).length > 0),
      ),
    ),
    ...remarkOn("fits", "surge-unchecked", withPods(unplayed)),
    ...remarkOn(
      "fits",
      "updated-by-hand",
      withPods(byHand),
    ).map((each) => ({ ...each, overcount: { workloads: byHand.filter((one) => withReplacedPods.has(nameOf(one))) } })),
    ...remarkOn("fits", "claim-quota-kept", shrinking.map(nameOf))
      .map((each) => ({ ...each, overcount: { workloads: shrinking } })),
    ...remarkOn(
      "fits",
      "rollout-assumed",
      withPods(upgraded).filter((name) => earlier.has(name) && cluster.valueHashes?.has(name) === false),
    ),
  ];
  return { rollouts, remarks };
}

function countsRevisions({ spec: { hard = {} } = {} }: ResourceQuota): boolean {
  return "count/replicasets.apps" in hard || "count/controllerrevisions.apps" in hard;
}

function countsClaims({ spec: { hard = {} } = {} }: ResourceQuota): boolean {
  return Object.keys(hard).some((name) => /(persistentvolumeclaims|requests\.storage)$/.test(name));
}

/** Returns whether a StatefulSet shrinks, and deletes the claims of the pods that it removes. */
function deletesClaims(set: StatefulSet, pods: readonly ClusterPod[]): boolean {
  return set.spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete" && pods.length > replicasOf(set);
}

/** A dump lacks the ControllerRevision from which such pods come. */
function growsBelowPartition(set: StatefulSet, pods: readonly ClusterPod[]): boolean {
  const held = Math.min(replicasOf(set), set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  return countBelow(held, set, pods) < held;
}

/** A StatefulSet deletes the pods outside its range of ordinals only when it has created all inside it. */
function exchangesOrdinals(set: StatefulSet, pods: readonly ClusterPod[]): boolean {
  const running = pods.filter(({ from }) => from !== null);
  const inside = countBelow(replicasOf(set), set, running);
  return inside < replicasOf(set) && inside < running.length;
}

/** Counts the pods that have one of the StatefulSet's first ordinals. */
function countBelow(count: number, set: StatefulSet, pods: readonly ClusterPod[]): number {
  const indexes = pods.map(({ pod }) => (ordinalOfPodName(set, pod.metadata?.name ?? "") ?? -1) - firstOrdinal(set));
  return indexes.filter((index) => index >= 0 && index < count).length;
}
