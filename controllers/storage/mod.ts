/** The controllers that connect claims to storage drivers (docs/adr/0049-storage-drivers.md). */
import type { RestClient } from "../../client/mod.ts";
import { csiInProcess } from "../../platform/csi/mod.ts";
import type { Informers } from "../informers.ts";
import type { Controller } from "../runner.ts";
import { attachDetachController } from "./attach_detach.ts";
import { attacher } from "./attacher.ts";
import { capacityPublisher } from "./capacity.ts";
import { volumeDeleter } from "./deleter.ts";
import { type ConnectCsi, Drivers } from "./drivers.ts";
import { type LocalDisks, localDriver } from "./local_driver.ts";
import { provisioner } from "./provisioner.ts";
import { volumeAttributesModifier, volumeResizer } from "./resizer.ts";
import { watchSnapshotKinds } from "./snapshot_kinds.ts";
import { snapshotController, sourceClaimProtection } from "./snapshots.ts";
import { snapshotter } from "./snapshotter.ts";

/** If no disks are configured, claims for the built-in provisioner wait for an external one. */
export interface StorageConfig extends LocalDisks {
  /** Connects to the socket that a CSIDriver names. If it is unset, every driver needs its sidecars. */
  readonly connectCsi?: ConnectCsi;
}

export function storageControllers(
  informers: Informers,
  client: RestClient,
  { localVolumes, volumesOf, connectCsi }: StorageConfig,
): { readonly controllers: readonly Controller[]; readonly attachDetach: Controller; readonly drivers: Drivers } {
  const drivers = new Drivers(
    informers.csiDrivers,
    (localVolumes ?? volumesOf) && csiInProcess(localDriver({ localVolumes, volumesOf }, () => informers.nodes.list())),
    connectCsi,
  );
  const storage = {
    informers,
    client,
    drivers,
    runsOnFirst: localVolumes !== undefined,
    ...watchSnapshotKinds(informers),
  };
  const all = [
    provisioner,
    volumeDeleter,
    attacher,
    volumeResizer,
    volumeAttributesModifier,
    snapshotController,
    snapshotter,
    sourceClaimProtection,
    capacityPublisher,
  ];
  const controllers = all.map((make) => ({ ...make(storage), callsDrivers: true }));
  return { controllers, attachDetach: attachDetachController(storage), drivers };
}
