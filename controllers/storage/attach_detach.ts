import { uniqueVolumePrefix } from "../../api/csi.ts";
import type { PersistentVolume, Pod, VolumeAttachment } from "../../api/gen/types.ts";
import { isBeingDeleted } from "../../api/meta.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { persistentVolumes, volumeAttachments } from "../../api/resources.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/mod.ts";
import { attachmentName } from "../../platform/csi/mod.ts";
import { makeDecision } from "../core/action.ts";
import { isAttachManaged, reconcileAttachments, type VolumeOnNode } from "../core/storage/attach_detach.ts";
import { attachedVolumeNames, storageIndexNames, uniqueVolumeNames } from "../core/storage/indexes.ts";
import { areBound } from "../core/storage/objects.ts";
import { attachSimulatedDisk, isSimulatedDisk } from "../core/storage/simulated_disk.ts";
import { index } from "../informers.ts";
import { getLiveObject } from "../look_up.ts";
import { onAnyChange } from "../owned.ts";
import type { Controller, ReconcileContext } from "../runner.ts";
import { createChangeEnqueuer, type StorageContext } from "./context.ts";

/**
 * Maintains a VolumeAttachment for each CSI volume and node on which a pod needs it. A key is a volume's unique name,
 * which PersistentVolumes may share, or the name of a PersistentVolume that is a simulated disk, or that is deleted and
 * still has attachments.
 */
export function attachDetachController({ informers, client }: StorageContext): Controller {
  const { persistentVolumes: volumes, persistentVolumeClaims: claims, volumeAttachments: attachments } = informers;
  const { nodes, pods, csiDrivers } = informers;
  /** When each volume stopped being needed, by key and node. A new leader restarts the wait. */
  const unwantedSince = new Map<string, Map<string, number>>();
  const keysOfVolume = (volume: Readonly<PersistentVolume>) => [
    ...uniqueVolumeNames(volume),
    ...isSimulatedDisk(volume) ? [keyOf(volume)] : [],
  ];
  const keysOfClaim = (key: string) => volumes.byIndex(index.claimed, key).flatMap(keysOfVolume);
  const keysOfPod = (pod: Readonly<Pod>) => claimKeysOf(pod).flatMap(keysOfClaim);
  const keysOfAttachment = ({ spec }: Readonly<VolumeAttachment>) => {
    const name = spec?.source?.persistentVolumeName ?? "";
    return volumes.get(name) === undefined ? [name] : uniqueVolumeNames(volumes.get(name));
  };
  const keys = () => [
    ...volumes.list().flatMap(keysOfVolume),
    ...nodes.list().flatMap(attachedVolumeNames),
    ...attachments.list().flatMap(keysOfAttachment),
  ];

  function usersOf(volume: Readonly<PersistentVolume>): Readonly<Pod>[] {
    const { claimRef, csi } = volume.spec ?? {};
    const claim = claims.get(`${claimRef?.namespace}/${claimRef?.name}`);
    if (claim?.spec?.volumeName !== keyOf(volume) || !areBound(claim, volume)) return [];
    if (csiDrivers.get(csi?.driver ?? "")?.spec?.attachRequired === false) return [];
    return pods.byIndex(index.claim, keyOf(claim)).filter((pod) =>
      !isPodTerminal(pod) && isAttachManaged(nodes.get(pod.spec?.nodeName ?? ""))
    );
  }

  function sitesOf(key: string, sharing: readonly Readonly<PersistentVolume>[], now: number): VolumeOnNode[] {
    const csi = sharing[0]?.spec?.csi;
    const users = Map.groupBy(sharing.flatMap(usersOf), (pod) => pod.spec?.nodeName ?? "");
    const names = new Set([
      ...users.keys(),
      ...sharing.flatMap((each) => attachments.byIndex(storageIndexNames.volume, keyOf(each))).map(({ spec }) =>
        spec.nodeName
      ),
      ...nodes.byIndex(storageIndexNames.unique, key).map(keyOf),
    ]);
    const since = new Map(
      [...names].filter((name) => !users.has(name)).map((name) => [name, unwantedSince.get(key)?.get(name) ?? now]),
    );
    if (since.size === 0) unwantedSince.delete(key);
    else unwantedSince.set(key, since);
    return [...names].map((nodeName) => {
      const name = csi === undefined ? "" : attachmentName(csi, nodeName);
      return {
        nodeName,
        node: nodes.get(nodeName),
        attachmentName: name,
        attachment: attachments.get(name),
        pods: users.get(nodeName) ?? [],
        unwantedMs: now - (since.get(nodeName) ?? now),
      };
    });
  }

  /** Deletes the unattached VolumeAttachments of a deleted volume. Those not named in our format belong to others. */
  async function removeStrays(volumeName: string, context: ReconcileContext): Promise<void> {
    const objects = attachments.byIndex(storageIndexNames.volume, volumeName)
      .filter((each) =>
        /^csi-[0-9a-f]{64}$/.test(keyOf(each)) && !isBeingDeleted(each) && each.status?.attached !== true
      );
    if (objects.length === 0 || await getLiveObject(client, persistentVolumes, volumeName) !== undefined) return;
    await context.execute(makeDecision([{ kind: "delete", info: volumeAttachments, objects }]));
  }

  return {
    name: "attachdetach",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(pods, keysOfPod);
      enqueueOn(claims, (claim) => keysOfClaim(keyOf(claim)));
      enqueueOn(
        volumes,
        (volume) =>
          volume.spec?.csi === undefined ? keysOfVolume(volume) : [keyOf(volume), ...uniqueVolumeNames(volume)],
      );
      enqueueOn(
        nodes,
        (node) =>
          isAttachManaged(node)
            ? [
              ...attachedVolumeNames(node),
              ...node.status?.volumesInUse ?? [],
              ...pods.byIndex(index.node, keyOf(node)).flatMap(keysOfPod),
            ]
            : [],
      );
      enqueueOn(csiDrivers, keys);
      onAnyChange(attachments, (attachment) => keysOfAttachment(attachment).forEach((key) => enqueue(key)));
    },
    async sync(key, context) {
      const disk = volumes.get(key);
      if (disk !== undefined && isSimulatedDisk(disk)) {
        const { namespace, name } = disk.spec?.claimRef ?? {};
        const users = pods.byIndex(index.claim, `${namespace}/${name}`);
        return await context.execute(makeDecision(attachSimulatedDisk(disk, users)));
      }
      if (!key.startsWith(uniqueVolumePrefix)) return await removeStrays(key, context);
      const sharing = volumes.byIndex(storageIndexNames.unique, key);
      const volume = sharing.find((each) => usersOf(each).length > 0);
      await context.execute(
        reconcileAttachments({
          uniqueName: key,
          volume,
          sites: sitesOf(key, sharing, context.now - context.steppedMs),
        }),
      );
    },
  };
}
