import { volumeCapability } from "../../api/csi.ts";
import type { PersistentVolume, VolumeAttachment } from "../../api/gen/types.ts";
import { hasFinalizer, isBeingDeleted } from "../../api/meta.ts";
import { persistentVolumes, volumeAttachments } from "../../api/resources.ts";
import { volumeErrorBytesMax } from "../../api/rules/storage.ts";
import { formatTime } from "../../api/time.ts";
import { truncateUtf8 } from "../../base/bytes.ts";
import { keyOf } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { fromPairs, toPairs } from "../../platform/csi/mod.ts";
import { type Action, makeDecision, setFinalizer } from "../core/action.ts";
import { storageIndexNames } from "../core/storage/indexes.ts";
import { patchStatus } from "../core/storage/objects.ts";
import type { Controller, ReconcileContext } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";

/** The node ID is stored on the attachment, because the node may be deleted before the detach. */
const nodeIdMark = "csi.alpha.kubernetes.io/node-id";

/** Returns the finalizer, named as by external-attacher, for attachments sent to the driver and for their volumes. */
function finalizerOf(driver: string): string {
  return `external-attacher/${driver.replace(/[^a-zA-Z0-9-]/g, "-")}`;
}

/** No PersistentVolume's name has a slash, so the two kinds of keys cannot collide. */
const attachmentPrefix = "attachment/";

/**
 * Calls drivers to attach and detach volumes. Each attachment is a key of its own, as in external-attacher, so that a
 * node that does not respond delays no other. A PersistentVolume's key only maintains its finalizer.
 */
export function attacher(storage: StorageContext): Controller {
  const { persistentVolumes: volumes, volumeAttachments: attachments, csiDrivers, csiNodes } = storage.informers;
  const attachmentsOf = (volume: Readonly<PersistentVolume>) =>
    attachments.byIndex(storageIndexNames.volume, keyOf(volume))
      .filter(({ spec }) => spec.attacher === volume.spec?.csi?.driver);
  const keysOfVolume = (volume: Readonly<PersistentVolume>) =>
    volume.spec?.csi === undefined
      ? []
      : [keyOf(volume), ...attachmentsOf(volume).map((each) => attachmentPrefix + keyOf(each))];
  const keys = () => volumes.list().flatMap(keysOfVolume);

  async function syncVolume(key: string, context: ReconcileContext): Promise<void> {
    const volume = volumes.get(key);
    const driver = volume?.spec?.csi?.driver ?? "";
    if (volume === undefined || !storage.drivers.serves(driver)) return;
    const isAttached = attachmentsOf(volume).length > 0;
    if (isAttached && isBeingDeleted(volume)) return;
    await context.execute(makeDecision(setFinalizer(persistentVolumes, volume, finalizerOf(driver), isAttached)));
  }

  async function syncAttachment(name: string, context: ReconcileContext): Promise<void> {
    const attachment = attachments.get(name);
    const volume = volumes.get(attachment?.spec.source.persistentVolumeName ?? "");
    const driver = volume?.spec?.csi?.driver;
    if (attachment === undefined || volume === undefined || attachment.spec.attacher !== driver) return;
    // The volume must outlive the attachment, because the detach needs its handle. The finalizer's arrival wakes this key.
    if (!storage.drivers.serves(driver) || !(hasFinalizer(volume, finalizerOf(driver)) || isBeingDeleted(volume))) {
      return;
    }
    const [work, field] = isBeingDeleted(attachment) ? [detach, "detachError"] : [attach, "attachError"];
    await runDriverOperation(context, () => work(storage, volume, attachment), (message) => [
      patchStatus(volumeAttachments, attachment, {
        attached: attachment.status?.attached ?? false,
        [field]: { message: truncateUtf8(message, volumeErrorBytesMax), time: formatTime(context.now) },
      }),
    ]);
  }

  return {
    name: "volume-attacher",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(attachments, (each) => [each.spec.source.persistentVolumeName ?? "", attachmentPrefix + keyOf(each)]);
      enqueueOn(volumes, keysOfVolume);
      enqueueOn(csiDrivers, keys);
      enqueueOn(csiNodes, ({ spec }) => spec.drivers?.length ? keys() : []);
    },
    sync: (key, context) =>
      key.startsWith(attachmentPrefix)
        ? syncAttachment(key.slice(attachmentPrefix.length), context)
        : syncVolume(key, context),
  };
}

async function attach(
  { informers, client, drivers }: StorageContext,
  volume: Readonly<PersistentVolume>,
  attachment: Readonly<VolumeAttachment>,
): Promise<Action[]> {
  if (attachment.status?.attached === true) return [];
  const { attacher: name, nodeName } = attachment.spec;
  const driver = await drivers.open(name);
  const done = { attached: true, attachError: null };
  if (!driver.can("publish")) return [patchStatus(volumeAttachments, attachment, done)];
  if (isBeingDeleted(volume)) throw new Error(`PersistentVolume "${keyOf(volume)}" is marked for deletion`);
  if (!hasFinalizer(attachment, finalizerOf(name))) {
    const id = informers.csiNodes.get(nodeName)?.spec?.drivers?.find((each) => each.name === name)?.nodeID;
    if (id === undefined) throw new Error(`CSINode ${nodeName} does not contain driver ${name}`);
    const metadata = {
      finalizers: [...attachment.metadata?.finalizers ?? [], finalizerOf(name)],
      annotations: { [nodeIdMark]: id },
    };
    return [{ kind: "patch", info: volumeAttachments, object: attachment, patch: { metadata } }];
  }
  const { spec = {} } = volume;
  const { publish_context } = await driver.call("ControllerPublishVolume", {
    volume_id: spec.csi?.volumeHandle,
    node_id: attachment.metadata?.annotations?.[nodeIdMark],
    volume_capability: volumeCapability(spec, { countsWriters: driver.can("countsWriters") }),
    readonly: spec.csi?.readOnly === true && driver.can("publishReadOnly"),
    secrets: await readSecret(client, spec.csi?.controllerPublishSecretRef),
    volume_context: toPairs(spec.csi?.volumeAttributes),
  });
  return [patchStatus(volumeAttachments, attachment, { ...done, attachmentMetadata: fromPairs(publish_context) })];
}

async function detach(
  { client, drivers }: StorageContext,
  { spec }: Readonly<PersistentVolume>,
  attachment: Readonly<VolumeAttachment>,
): Promise<Action[]> {
  const finalizer = finalizerOf(attachment.spec.attacher);
  if (!hasFinalizer(attachment, finalizer)) return [];
  const node_id = attachment.metadata?.annotations?.[nodeIdMark];
  // A driver would treat an empty node ID as all nodes.
  if (!node_id) throw new Error(`the annotation ${nodeIdMark} is missing`);
  const driver = await drivers.open(attachment.spec.attacher);
  const secrets = await readSecret(client, spec?.csi?.controllerPublishSecretRef);
  await driver.call("ControllerUnpublishVolume", { volume_id: spec?.csi?.volumeHandle, node_id, secrets });
  return setFinalizer(volumeAttachments, attachment, finalizer, false);
}
