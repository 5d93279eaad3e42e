import type { PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { isControlledBy } from "../../api/pods.ts";
import { persistentVolumeClaims, pods } from "../../api/resources.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import { type Action, type Decision, eventsFor, makeDecision } from "./action.ts";
import { controllerReference } from "./claim.ts";

/** Creates the pod-owned claims for a pod's generic ephemeral volumes. @param existing looks up a claim by name */
export function reconcileEphemeralVolumes(
  pod: Readonly<Pod>,
  existing: (name: string) => Readonly<PersistentVolumeClaim> | undefined,
): Decision {
  if (pod.metadata?.deletionTimestamp !== undefined) return makeDecision([]);
  const makeEvent = eventsFor(pods, pod);
  const actions = (pod.spec?.volumes ?? []).flatMap((volume): Action[] => {
    const template = volume.ephemeral?.volumeClaimTemplate;
    const name = claimNameOf(pod, volume);
    if (template === undefined || name === undefined) return [];
    const claim = existing(name);
    if (claim !== undefined) {
      if (isControlledBy(claim.metadata, pod.metadata?.uid)) return [];
      const namespace = pod.metadata?.namespace;
      const message = `ephemeral volume ${volume.name}: PVC ${namespace}/${name} was not created for pod ` +
        `${namespace}/${pod.metadata?.name} (pod is not owner)`;
      return [{ kind: "announce", event: makeEvent("Warning", "FailedBinding", message) }];
    }
    const { namespace } = pod.metadata ?? {};
    const object: PersistentVolumeClaim = {
      metadata: {
        ...template.metadata,
        name,
        ...(namespace === undefined ? {} : { namespace }),
        ownerReferences: [controllerReference(pods, pod)],
      },
      spec: template.spec,
    };
    const failed = makeEvent(
      "Warning",
      "FailedBinding",
      `ephemeral volume ${volume.name}: create PVC ${name}: {error}`,
    );
    return [{ kind: "create", info: persistentVolumeClaims, object, failed }];
  });
  return makeDecision(actions);
}
