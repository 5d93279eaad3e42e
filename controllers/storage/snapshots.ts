import type { PersistentVolumeClaim } from "../../api/gen/types.ts";
import { hasFinalizer, isBeingDeleted } from "../../api/meta.ts";
import { persistentVolumeClaims } from "../../api/resources.ts";
import { snapshotGroup, type VolumeSnapshot, type VolumeSnapshotContent } from "../../api/snapshots.ts";
import { keyOf } from "../../client/mod.ts";
import { makeDecision, setFinalizer } from "../core/action.ts";
import { storageIndexNames } from "../core/storage/indexes.ts";
import { claimKeyOf, dataSourceOf, finalizers, provisionerOf } from "../core/storage/objects.ts";
import { contentNameOf, needsSource, reconcileSnapshot } from "../core/storage/snapshot.ts";
import { waitForInformers } from "../look_up.ts";
import type { Controller } from "../runner.ts";
import { createChangeEnqueuer, type StorageContext } from "./context.ts";

function sourceKey(claim: Readonly<PersistentVolumeClaim>, kind: "claim" | "snapshot"): string[] {
  const source = dataSourceOf(claim);
  return source?.kind === kind ? [source.key] : [];
}

function claimOf({ metadata, spec }: Readonly<VolumeSnapshot>): string {
  return `${metadata?.namespace}/${spec.source.persistentVolumeClaimName ?? ""}`;
}

/** Implements upstream's snapshot-controller for all drivers. */
export function snapshotController(storage: StorageContext): Controller {
  const { informers, snapshots, contents, snapshotClasses, drivers } = storage;
  const { persistentVolumeClaims: claims, persistentVolumes: volumes } = informers;
  const keys = () => snapshots.list().map(keyOf);
  const madeFrom = (source: string) => snapshots.byIndex(storageIndexNames.source, source).map(keyOf);
  // An external provisioner does not signal when it starts, so assume that it has already started.
  const isBeingFilled = (claim: Readonly<PersistentVolumeClaim>) =>
    drivers.serves(provisionerOf(claim)) ? hasFinalizer(claim, finalizers.provisioning) : provisionerOf(claim) !== "";
  return {
    name: "volume-snapshot",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(snapshots, (snapshot) => [keyOf(snapshot)]);
      enqueueOn(contents, (content) => [ownerOf(content), ...madeFrom(`content ${keyOf(content)}`)]);
      // Requeue on every update, because a snapshot mirrors its content's latest error.
      contents.subscribe({ updated: (content) => enqueue(ownerOf(content)) });
      enqueueOn(claims, (claim) => [...madeFrom(`claim ${keyOf(claim)}`), ...sourceKey(claim, "snapshot")]);
      enqueueOn(volumes, (volume) => claimKeyOf(volume).flatMap((key) => madeFrom(`claim ${key}`)));
      enqueueOn(snapshotClasses, keys);
      enqueueOn(informers.customResourceDefinitions, ({ spec }) => spec.group === snapshotGroup ? keys() : []);
    },
    async sync(key, context) {
      const snapshot = snapshots.get(key);
      if (snapshot === undefined || !storage.ownsSnapshots()) return;
      storage.requireListed();
      const content = contents.get(contentNameOf(snapshot));
      // Catch up, because a restore may have just started.
      if (isBeingDeleted(snapshot) && claims.byIndex(storageIndexNames.source, `snapshot ${key}`).length > 0) {
        await waitForInformers(storage.client, [claims]);
      }
      const claim = claims.get(claimOf(snapshot));
      await context.execute(makeDecision(reconcileSnapshot({
        snapshot,
        content,
        claim,
        volume: volumes.get(claim?.spec?.volumeName ?? ""),
        classes: snapshotClasses.list(),
        isRead: claims.byIndex(storageIndexNames.source, `snapshot ${key}`).some(isBeingFilled),
        now: context.now,
      })));
    },
  };
}

function ownerOf({ spec: { volumeSnapshotRef } }: Readonly<VolumeSnapshotContent>): string {
  return `${volumeSnapshotRef.namespace}/${volumeSnapshotRef.name}`;
}

/** Adds a finalizer to a claim while it is being cloned or snapshotted. Both operations wait for that finalizer. */
export function sourceClaimProtection(storage: StorageContext): Controller {
  const { informers: { persistentVolumeClaims: claims }, snapshots, contents } = storage;
  const isBeingTaken = (snapshot: Readonly<VolumeSnapshot>) =>
    storage.ownsSnapshots() && needsSource(snapshot, contents.get(contentNameOf(snapshot)));
  return {
    name: "volume-source-protection",
    objects: claims,
    keys: () => claims.list().map(keyOf),
    subscribe(enqueue) {
      const wake = createChangeEnqueuer(enqueue);
      wake(claims, (claim) => [keyOf(claim), ...sourceKey(claim, "claim")]);
      wake(snapshots, (snapshot) => [claimOf(snapshot)]);
      wake(contents, (content) => {
        const snapshot = snapshots.get(ownerOf(content));
        return snapshot === undefined ? [] : [claimOf(snapshot)];
      });
    },
    async sync(key, context) {
      const claim = claims.get(key);
      if (claim === undefined) return;
      if (hasFinalizer(claim, finalizers.source)) storage.requireListed();
      const isRead =
        claims.byIndex(storageIndexNames.source, `claim ${key}`).some((clone) =>
          hasFinalizer(clone, finalizers.provisioning)
        ) ||
        snapshots.byIndex(storageIndexNames.source, `claim ${key}`).some(isBeingTaken);
      if (isRead && isBeingDeleted(claim)) return;
      await context.execute(makeDecision(setFinalizer(persistentVolumeClaims, claim, finalizers.source, isRead)));
    },
  };
}
