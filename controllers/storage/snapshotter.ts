import { isBeingDeleted } from "../../api/meta.ts";
import { type VolumeSnapshotContent, volumeSnapshotContents as contentsInfo } from "../../api/snapshots.ts";
import { formatTime } from "../../api/time.ts";
import { isNotFound, keyOf } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { type CsiResponse, isFinalError, toPairs } from "../../platform/csi/mod.ts";
import { type Action, makeDecision, setFinalizer } from "../core/action.ts";
import { annotate, eventAction, finalizers, patchStatus } from "../core/storage/objects.ts";
import {
  driverParameters,
  reservedPrefix,
  resolveSecretReference,
  secretAnnotationPrefixes,
  secretFromAnnotations,
} from "../core/storage/parameters.ts";
import { contentAnnotations, nextContentStep, snapshotTemplateValues } from "../core/storage/snapshot.ts";
import * as limits from "../limits.ts";
import type { Controller } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";
import type { Driver } from "./drivers.ts";

type Content = Readonly<VolumeSnapshotContent>;

/** Calls drivers to create, look up and delete the snapshots behind VolumeSnapshotContents. */
export function snapshotter(storage: StorageContext): Controller {
  const { contents, drivers } = storage;
  const keys = () => contents.list().map(keyOf);
  return {
    name: "volume-snapshotter",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(contents, (content) => [keyOf(content)]);
      enqueueOn(storage.informers.csiDrivers, keys);
    },
    async sync(key, context) {
      const content = contents.get(key);
      if (content === undefined || !drivers.serves(content.spec.driver)) return;
      storage.requireListed();
      const next = nextContentStep(content);
      if (Array.isArray(next)) return await context.execute(makeDecision(next));
      const work = { create, look: lookUpSnapshot, delete: remove }[next];
      await runDriverOperation(
        context,
        async () => work(storage, await drivers.open(content.spec.driver), content, context.now),
        (message, error) => {
          if (next === "delete") return [eventAction(contentsInfo, content, "Warning", "SnapshotDeleteError", message)];
          if (isBeingDeleted(content) && (isFinalError(error) || isNotFound(error))) {
            return [
              annotate(contentsInfo, content, { [contentAnnotations.asked]: null }),
            ];
          }
          if (content.status?.error?.message === message) return [];
          return [
            patchStatus(contentsInfo, content, {
              readyToUse: false,
              error: { message, time: formatTime(context.now) },
            }),
            eventAction(contentsInfo, content, "Warning", "SnapshotCreationFailed", message),
          ];
        },
      );
      // Poll, because drivers do not notify when a snapshot becomes ready.
      await context.execute(makeDecision([], limits.snapshotPollMs));
    },
  };
}

async function create(
  { client, snapshotClasses }: StorageContext,
  driver: Driver,
  content: Content,
  now: number,
): Promise<Action[]> {
  const { source, volumeSnapshotClassName = "", volumeSnapshotRef: { name = "", namespace = "", uid } } = content.spec;
  const { snapshot } = await driver.call("CreateSnapshot", {
    name: `snapshot-${uid || content.metadata?.uid}`,
    source_volume_id: source.volumeHandle,
    secrets: await readSecret(client, secretFromAnnotations(secretAnnotationPrefixes.snapshot, content)),
    parameters: toPairs({
      ...driverParameters(snapshotClasses.get(volumeSnapshotClassName)?.parameters),
      [`${reservedPrefix}volumesnapshot/name`]: name,
      [`${reservedPrefix}volumesnapshot/namespace`]: namespace,
      [`${reservedPrefix}volumesnapshotcontent/name`]: keyOf(content),
    }),
  });
  if (!snapshot?.snapshot_id) throw new Error("the driver's answer names no snapshot");
  return record(content, snapshot, now);
}

async function lookUpSnapshot(
  { client, snapshotClasses }: StorageContext,
  driver: Driver,
  content: Content,
  now: number,
): Promise<Action[]> {
  const { source: { snapshotHandle: snapshot_id = "" }, volumeSnapshotClassName = "", volumeSnapshotRef } =
    content.spec;
  // The driver cannot list snapshots, so trust the administrator's handle.
  if (!driver.can("listSnapshots")) return record(content, { snapshot_id, ready_to_use: true }, now);
  const parameters = snapshotClasses.get(volumeSnapshotClassName)?.parameters ?? {};
  const secret = resolveSecretReference(
    parameters,
    "snapshotter-list",
    snapshotTemplateValues(keyOf(content), volumeSnapshotRef),
  );
  if (typeof secret === "string") throw new Error(secret);
  const { entries } = await driver.call("ListSnapshots", { snapshot_id, secrets: await readSecret(client, secret) });
  const found = entries.find(({ snapshot }) => snapshot?.snapshot_id === snapshot_id)?.snapshot;
  if (found === undefined) throw new Error(`can not find snapshot for snapshotID ${snapshot_id}`);
  return record(content, found, now);
}

async function remove({ client }: StorageContext, driver: Driver, content: Content): Promise<Action[]> {
  await driver.call("DeleteSnapshot", {
    snapshot_id: content.status?.snapshotHandle ?? content.spec.source.snapshotHandle,
    secrets: await readSecret(client, secretFromAnnotations(secretAnnotationPrefixes.snapshot, content)),
  });
  return setFinalizer(contentsInfo, content, finalizers.content, false);
}

function record(
  content: Content,
  found: Partial<NonNullable<CsiResponse<"CreateSnapshot">["snapshot"]>>,
  now: number,
): Action[] {
  return [patchStatus(contentsInfo, content, {
    snapshotHandle: found.snapshot_id,
    readyToUse: found.ready_to_use,
    restoreSize: found.size_bytes,
    // Use whole seconds, which a double represents exactly in nanoseconds.
    creationTime: content.status?.creationTime ?? (found.creation_time?.seconds || Math.floor(now / 1000)) * 1e9,
    error: null,
  })];
}
