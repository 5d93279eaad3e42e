import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { OperationOf } from "../input/workload.ts";
import type { ObjectFactory } from "./object_factory.ts";

const boundAnnotation = "pv.kubernetes.io/bind-completed";

/**
 * Creates the claim `pvc-INDEX` and its volume. It binds them itself, because a bare apiserver has no controller, and
 * marks the claim last, because a controller would call a marked claim without its volume Lost.
 */
export async function createVolume(
  step: OperationOf<"createVolumes">,
  index: number,
  client: RestClient,
  factory: ObjectFactory,
): Promise<void> {
  const { namespace, isBound } = step;
  const name = `pvc-${index}`;
  const volumeName = `${namespace}-vol-${index}`;
  const { spec = {}, ...volume } = step.volume(index);
  const claim = step.claim(index);
  const { [boundAnnotation]: _mark, ...annotations } = claim.metadata?.annotations ?? {};
  const ownVolume: PersistentVolume = {
    ...volume,
    metadata: { ...volume.metadata, name: volumeName },
    spec: {
      ...spec,
      ...spec.csi && { csi: { ...spec.csi, volumeHandle: volumeName } },
      ...spec.awsElasticBlockStore && { awsElasticBlockStore: { ...spec.awsElasticBlockStore, volumeID: volumeName } },
      ...isBound && { claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name } },
    },
  };
  // The empty class keeps the cluster's default class from provisioning another volume.
  const ownClaim: PersistentVolumeClaim = {
    ...claim,
    metadata: { ...claim.metadata, name, annotations },
    spec: { storageClassName: "", ...claim.spec, ...isBound && { volumeName } },
  };
  await factory.create(ownVolume, namespace);
  const [, { metadata: { uid } = {} }] = await factory.create(ownClaim, namespace);
  if (!isBound) return;
  await client.patch(persistentVolumes, { name: volumeName }, "merge", { spec: { claimRef: { uid } } });
  const marked = { metadata: { annotations: { [boundAnnotation]: "yes" } } };
  await client.patch(persistentVolumeClaims, { name, namespace }, "merge", marked);
}
