import type { CSIStorageCapacity, StorageClass } from "../../api/gen/types.ts";
import { csiStorageCapacities as info, storageClasses as classesInfo } from "../../api/resources.ts";
import { waitsForConsumer } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/mod.ts";
import { sha256Hex, toPairs } from "../../platform/csi/mod.ts";
import { type Action, makeDecision } from "../core/action.ts";
import { eventAction, formatSize } from "../core/storage/objects.ts";
import { driverParameters } from "../core/storage/parameters.ts";
import { distinctTopologies, topologiesByNode } from "../core/storage/topology.ts";
import { index } from "../informers.ts";
import * as limits from "../limits.ts";
import type { Controller } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";

const managedBy = "csi.storage.k8s.io/managed-by";

/** Publishes a class's CSIStorageCapacity per topology segment for the scheduler. The class owns those objects. */
export function capacityPublisher(storage: StorageContext): Controller {
  const { storageClasses, csiStorageCapacities, csiDrivers, csiNodes, persistentVolumes } = storage.informers;
  const keys = () => storageClasses.list().map(keyOf);
  return {
    name: "storage-capacity",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(storageClasses, (each) => [keyOf(each)]);
      enqueueOn(csiDrivers, keys);
      enqueueOn(csiNodes, keys);
      enqueueOn(persistentVolumes, ({ spec }) => spec?.csi === undefined ? [] : [spec.storageClassName ?? ""]);
    },
    async sync(key, context) {
      const storageClass = storageClasses.get(key);
      if (storageClass === undefined) return;
      const { provisioner, metadata } = storageClass;
      const present = csiStorageCapacities.byIndex(index.owner, metadata?.uid ?? "").filter((each) =>
        each.metadata?.labels?.[managedBy] === "sauropod"
      );
      const isWanted = storage.drivers.serves(provisioner) && waitsForConsumer(storageClass) &&
        csiDrivers.get(provisioner)?.spec.storageCapacity === true;
      if (!isWanted) return await context.execute(makeDecision(changes(present, [])));
      let measured: CSIStorageCapacity[] = [];
      await runDriverOperation(context, async () => {
        const outcomes = await measure(storage, storageClass);
        measured = outcomes.flatMap((each) => each.status === "fulfilled" ? [each.value] : []);
        for (const each of outcomes) if (each.status === "rejected") throw each.reason;
        return changes(present, measured);
      }, (message) => [
        // A place whose call has failed keeps its last capacity.
        ...changes(present, measured).filter(({ kind }) => kind !== "delete"),
        eventAction(classesInfo, storageClass, "Warning", "GetCapacityFailed", message),
      ]);
      await context.execute(makeDecision([], limits.capacityPollMs));
    },
  };
}

async function measure(
  { informers, drivers }: StorageContext,
  storageClass: Readonly<StorageClass>,
): Promise<PromiseSettledResult<CSIStorageCapacity>[]> {
  const { provisioner, parameters, metadata: { name = "", uid = "" } = {} } = storageClass;
  const driver = await drivers.open(provisioner);
  const topologies = topologiesByNode(provisioner, informers.csiNodes.list(), (node) => informers.nodes.get(node));
  const places = driver.hasTopology ? distinctTopologies(topologies.values()) : [{}];
  return await Promise.allSettled(places.map(async (place): Promise<CSIStorageCapacity> => {
    const { available_capacity, maximum_volume_size } = await driver.call("GetCapacity", {
      parameters: toPairs(driverParameters(parameters)),
      accessible_topology: driver.hasTopology ? { segments: toPairs(place) } : undefined,
    });
    return {
      metadata: {
        name: `csisc-${sha256Hex(uid + JSON.stringify(place)).slice(0, 16)}`,
        namespace: "kube-system",
        labels: { [managedBy]: "sauropod", "csi.storage.k8s.io/drivername": provisioner },
        ownerReferences: [{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", name, uid }],
      },
      storageClassName: name,
      nodeTopology: { matchLabels: place },
      capacity: formatSize(available_capacity),
      ...(maximum_volume_size === undefined ? {} : { maximumVolumeSize: formatSize(maximum_volume_size.value) }),
    };
  }));
}

function changes(present: readonly Readonly<CSIStorageCapacity>[], wanted: readonly CSIStorageCapacity[]): Action[] {
  const obsolete = new Map(present.map((each) => [keyOf(each), each]));
  const actions = wanted.flatMap((object): Action[] => {
    const old = obsolete.get(keyOf(object));
    obsolete.delete(keyOf(object));
    if (old === undefined) return [{ kind: "create", info, object }];
    const { capacity, maximumVolumeSize } = object;
    if (old.capacity === capacity && old.maximumVolumeSize === maximumVolumeSize) return [];
    return [{ kind: "patch", info, object: old, patch: { capacity, maximumVolumeSize: maximumVolumeSize ?? null } }];
  });
  return [...actions, { kind: "delete", info, objects: [...obsolete.values()] }];
}
