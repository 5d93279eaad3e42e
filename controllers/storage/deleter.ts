import type { PersistentVolume } from "../../api/gen/types.ts";
import { isBeingDeleted } from "../../api/meta.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../api/resources.ts";
import { bindingAnnotations } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { makeDecision, setFinalizer } from "../core/action.ts";
import { storageIndexNames } from "../core/storage/indexes.ts";
import { csiSourceOf, eventAction, finalizers } from "../core/storage/objects.ts";
import { secretAnnotationPrefixes, secretFromAnnotations } from "../core/storage/parameters.ts";
import { getLiveObject } from "../look_up.ts";
import type { Controller } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";

/** Deletes the data of released volumes with the Delete policy, whether the volume or the claim was deleted first. */
export function volumeDeleter({ informers, client, drivers }: StorageContext): Controller {
  const { persistentVolumes: volumes, volumeAttachments: attachments } = informers;
  const keys = () => volumes.list().map(keyOf);

  /** Checks against the live API, because the policy may just have changed or the volume been rebound. */
  async function isStillReleased({ metadata, spec }: Readonly<PersistentVolume>): Promise<boolean> {
    const { name = "", namespace, uid } = spec?.claimRef ?? {};
    if ((await getLiveObject(client, persistentVolumeClaims, name, namespace))?.metadata?.uid === uid) {
      const taken = informers.persistentVolumeClaims.get(`${namespace}/${name}`)?.spec?.volumeName;
      if (!taken || taken === metadata?.name) return false;
    }
    const current = await getLiveObject(client, persistentVolumes, metadata?.name ?? "");
    return current?.metadata?.resourceVersion === metadata?.resourceVersion;
  }

  return {
    name: "volume-deleter",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      volumes.subscribe({ added: (volume) => enqueue(keyOf(volume)), updated: (volume) => enqueue(keyOf(volume)) });
      enqueueOn(attachments, ({ spec }) => [spec.source.persistentVolumeName ?? ""]);
      enqueueOn(informers.csiDrivers, keys);
    },
    async sync(key, context) {
      const volume = volumes.get(key);
      const source = csiSourceOf(volume);
      if (volume === undefined || source === undefined || !drivers.serves(source.driver)) return;
      if (volume.metadata?.annotations?.[bindingAnnotations.provisionedBy] !== source.driver) return;
      const finalizerActions = (wanted: boolean) => setFinalizer(persistentVolumes, volume, finalizers.reclaim, wanted);
      if (volume.spec?.persistentVolumeReclaimPolicy !== "Delete" || !volume.spec.claimRef?.uid) {
        return await context.execute(makeDecision(finalizerActions(false)));
      }
      if (volume.status?.phase !== "Released") {
        return await context.execute(makeDecision(isBeingDeleted(volume) ? [] : finalizerActions(true)));
      }
      if (attachments.byIndex(storageIndexNames.volume, key).length > 0 || !await isStillReleased(volume)) return;
      await runDriverOperation(context, async () => {
        const driver = await drivers.open(source.driver);
        const secrets = await readSecret(client, secretFromAnnotations(secretAnnotationPrefixes.volume, volume));
        await driver.call("DeleteVolume", { volume_id: source.volumeHandle, secrets });
        return [...finalizerActions(false), { kind: "delete", info: persistentVolumes, objects: [volume] }];
      }, (message) => [eventAction(persistentVolumes, volume, "Warning", "VolumeFailedDelete", message)]);
    },
  };
}
