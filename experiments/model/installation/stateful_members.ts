/** Finds the pods that a StatefulSet takes for its own by their names, and the claims that go when it shrinks. */
import type { Pod, StatefulSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf } from "../../../api/pods.ts";
import { isOrdinalInRange, ordinalOfPodName, replicasOf } from "../../../controllers/core/stateful_pods.ts";
import { nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import { type Remark, remarkOn } from "../remark.ts";

/** A member is a pod of the cluster whose name is that of a StatefulSet with an ordinal. */
export interface Member {
  readonly set: StatefulSet;
  readonly pod: Pod;
  readonly isInRange: boolean;
  readonly controller: "this set" | "another" | "none";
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
    const controller = owner === undefined ? "none" : isOwn ? "this set" : "another";
    return [{ set, pod, isInRange: isOrdinalInRange(set, ordinal), controller }];
  });
}

/**
 * Names the claims of the pods that a StatefulSet with `whenScaled: Delete` removes.
 * @param statedReplicas a StatefulSet shrinks to these before its autoscaler enlarges it again
 */
export function scaleDownRemarks(
  applied: readonly KubeObject[],
  statedReplicas: ReadonlyMap<string, number>,
  cluster: readonly KubeObject[],
): Remark[] {
  const sets = ofKind<StatefulSet>(applied, "StatefulSet").flatMap((set): StatefulSet[] => {
    if (set.spec?.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete") return [];
    const replicas = Math.min(replicasOf(set), statedReplicas.get(nameOf(set)) ?? Infinity);
    return [{ ...set, spec: { ...set.spec, replicas } }];
  });
  const claims = membersOf(sets, cluster).filter(({ isInRange, controller }) => !isInRange && controller !== "another")
    .flatMap(({ set, pod }) =>
      (set.spec?.volumeClaimTemplates ?? []).map(({ metadata }) =>
        objectText("persistentvolumeclaim", {
          namespace: namespaceOf(pod),
          name: `${metadata?.name}-${pod.metadata?.name}`,
        })
      )
    );
  return remarkOn("fits", "claim-scaled-away", claims);
}
