/** Decides which VolumeAttachments of a dump a simulation keeps. */
import type { PersistentVolumeClaim, Pod, VolumeAttachment } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { ofKind } from "../objects/objects.ts";
import { byKey } from "./volumes.ts";

/**
 * The scheduler counts a pod's disks by itself. No simulation detaches a disk, so its attachment would still take a
 * place on the node after the pod has gone.
 */
export function withoutAttachmentsOf(pods: readonly Pod[], objects: readonly KubeObject[]): readonly KubeObject[] {
  const attachments = ofKind<VolumeAttachment>(objects, "VolumeAttachment");
  if (attachments.length === 0) return objects;
  const claims = byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim"));
  const mounted = new Set(
    pods.flatMap((pod) => claimKeysOf(pod).map((key) => `${pod.spec?.nodeName} ${claims.get(key)?.spec?.volumeName}`)),
  );
  const used = new Set<KubeObject>(
    attachments.filter(({ spec }) => mounted.has(`${spec?.nodeName} ${spec?.source?.persistentVolumeName ?? ""}`)),
  );
  return objects.filter((each) => !used.has(each));
}
