/** Makes the pods and claims that a running workload lacks at its autoscaler's maximum. */
import type { Pod, StatefulSet } from "../../../api/gen/types.ts";
import { claimName, newClaim } from "../../../controllers/core/stateful_claims.ts";
import { firstOrdinal } from "../../../controllers/core/stateful_pods.ts";
import type { NewReplica, PodState } from "../../model/placement/simulation.ts";
import type { Workload } from "../input/application.ts";
import { maximumOf } from "../losses.ts";

/** @param sample a ready pod, whose copies keep what webhooks have added @param present the pods that the workload has */
export function newReplicasOf(workload: Workload, sample: PodState, present: readonly PodState[]): NewReplica[] {
  // The cast is safe, because the other kinds lack the ordinals and the claim templates.
  const set = workload.object as StatefulSet;
  const templates = set.spec?.volumeClaimTemplates ?? [];
  const nameAt = (ordinal: number) => `${set.metadata?.name}-${ordinal}`;
  const taken = new Set(present.map(({ pod }) => pod.metadata?.name));
  const ordinals = Array.from({ length: maximumOf(workload) }, (_, i) => firstOrdinal(set) + i)
    .filter((ordinal) => !taken.has(nameAt(ordinal)));
  return ordinals.slice(0, Math.max(0, maximumOf(workload) - present.length)).map((ordinal) => {
    const volumes = sample.pod.spec?.volumes?.map((volume) => {
      const template = templates.find(({ metadata }) => metadata?.name === volume.name);
      return template ? { ...volume, persistentVolumeClaim: { claimName: claimName(set, template, ordinal) } } : volume;
    }) ?? [];
    const pod: Pod = {
      ...sample.pod,
      metadata: { ...sample.pod.metadata, name: nameAt(ordinal) },
      spec: { containers: [], ...sample.pod.spec, volumes },
    };
    if (!workload.template.spec?.nodeName) delete pod.spec?.nodeName;
    return {
      source: { ...sample.source, pod, from: null, isNew: true },
      claims: templates.map((each) => ({
        ...newClaim(set, each, ordinal),
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
      })),
    };
  });
}
