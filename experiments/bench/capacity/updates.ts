/** Plans the rollouts of the workloads that a cluster has already, and says what playing them cannot show. */
import type { Deployment, StatefulSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { firstOrdinal, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { type Input, nameOf } from "../../engine/input/mod.ts";
import { podPartOf } from "../../engine/input/objects.ts";
import { replicasOf } from "../input/manifests.ts";
import { ownerText } from "../input/owners.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "./contents.ts";
import { type Remark, remarkOn } from "./remark.ts";
import { canRollOut, isUpdatedByHand } from "./rollouts.ts";
import { reasonUnchecked } from "./simulation.ts";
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
  const remarks = [
    ...remarkOn(
      "unknown",
      "Pending pods and unready ones that the update replaces only if you delete them",
      stuck.map(({ pod }) => nameOf(pod)),
    ),
    ...remarkOn(
      "unknown",
      "A partition or a pause gives these further pods of an earlier template, which are not checked",
      changed.filter((each) => growsWithEarlierTemplate(each, podsByOwner.get(nameOf(each)) ?? [])).map(nameOf),
    ),
    ...remarkOn(
      "unknown",
      "Rollouts whose new pods have claims of devices, a PodGroup or a gate, and so are not checked",
      withPods(changed.filter((each) => reasonUnchecked(podPartOf(each)?.pod ?? {}, () => true) !== null)),
    ),
    ...remarkOn(
      "fits",
      "Whether a rollout has room for its extra pods is not checked",
      withPods(changed).filter((name) => !rollouts.has(name)),
    ),
    ...remarkOn(
      "fits",
      "Counted with their new pods, although they keep old ones until you delete those or resume the update",
      withPods(changed.filter(isUpdatedByHand)),
    ),
    ...remarkOn(
      "fits",
      "Taken to roll out, because the dump is redacted and may hide that nothing changes",
      withPods(upgraded).filter((name) => earlier.has(name) && cluster.valueHashes?.has(name) === false),
    ),
  ];
  return { rollouts, remarks };
}

/** A dump lacks the ControllerRevision from which such pods come. The casts follow a check of the kind. */
function growsWithEarlierTemplate(workload: KubeObject, pods: readonly ClusterPod[]): boolean {
  if (workload.kind === "Deployment") {
    return Boolean((workload as Deployment).spec?.paused) &&
      replicasOf(workload) > pods.filter((each) => !isEnding(each)).length;
  }
  if (workload.kind !== "StatefulSet") return false;
  const set = workload as StatefulSet;
  const held = Math.min(replicasOf(set), set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  const indexes = pods.map(({ pod }) => (ordinalOfPodName(set, pod.metadata?.name ?? "") ?? -1) - firstOrdinal(set));
  return indexes.filter((index) => index >= 0 && index < held).length < held;
}
