import { volumeCapability } from "../../api/csi.ts";
import type { PersistentVolume, PersistentVolumeClaim } from "../../api/gen/types.ts";
import { hasFinalizer, isBeingDeleted } from "../../api/meta.ts";
import { nodes as nodesInfo, persistentVolumeClaims as claimsInfo, persistentVolumes } from "../../api/resources.ts";
import {
  bindingAnnotations,
  localProvisioner,
  storageClassNameOf,
  waitsForConsumer,
} from "../../api/volume_binding.ts";
import { isNotFound, keyOf, type RestClient } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { fromPairs, hasGrpcCode, isFinalError, toPairs } from "../../platform/csi/mod.ts";
import { grpcCode, GrpcError } from "../../platform/grpc/mod.ts";
import { type Action, makeDecision, setFinalizer } from "../core/action.ts";
import { cloneContentSource, snapshotContentSource, type VolumeContentSource } from "../core/storage/data_source.ts";
import { storageIndexNames } from "../core/storage/indexes.ts";
import { placeLocalVolume } from "../core/storage/local_disks.ts";
import { machineParameter } from "../core/storage/machines.ts";
import { annotate, claimKeyOf, dataSourceOf, eventAction, finalizers, provisionerOf } from "../core/storage/objects.ts";
import {
  buildPersistentVolume,
  buildVolumeRequest,
  volumeNameFor,
  type VolumeRequest,
} from "../core/storage/provision.ts";
import { contentNameOf } from "../core/storage/snapshot.ts";
import { topologiesByNode } from "../core/storage/topology.ts";
import { getLiveObject } from "../look_up.ts";
import type { Controller } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";
import type { Driver } from "./drivers.ts";

type Claim = Readonly<PersistentVolumeClaim>;

/**
 * Provisions volumes for claims that the binder could not match. A finalizer holds the claim during the driver call,
 * which is completed even if the claim is deleted, so that no volume leaks.
 */
export function provisioner(storage: StorageContext): Controller {
  const { persistentVolumeClaims: claims, persistentVolumes: volumes, storageClasses, ...others } = storage.informers;
  const isOpen = (claim: Claim) =>
    hasFinalizer(claim, finalizers.provisioning) ||
    (provisionerOf(claim) !== "" && !claim.spec?.volumeName && !isBeingDeleted(claim));
  const keys = () => claims.list().filter(isOpen).map(keyOf);
  const filledFrom = (source: string) => claims.byIndex(storageIndexNames.source, source).map(keyOf);
  return {
    name: "volume-provisioner",
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(claims, (claim) => [...isOpen(claim) ? [keyOf(claim)] : [], ...filledFrom(`claim ${keyOf(claim)}`)]);
      enqueueOn(volumes, claimKeyOf);
      enqueueOn(storage.snapshots, (snapshot) => filledFrom(`snapshot ${keyOf(snapshot)}`));
      enqueueOn(storageClasses, keys);
      enqueueOn(others.csiDrivers, keys);
      enqueueOn(others.csiNodes, ({ spec }) => spec.drivers?.length ? keys() : []);
      enqueueOn(others.volumeAttributesClasses, keys);
      others.nodes.subscribe({ deleted: () => keys().forEach((key) => enqueue(key)) });
    },
    async sync(key, context) {
      const claim = claims.get(key);
      if (claim === undefined || !isOpen(claim)) return;
      const hasNode = claim.metadata?.annotations?.[bindingAnnotations.selectedNode] !== undefined;
      const waits = !hasNode && waitsForConsumer(storageClasses.get(storageClassNameOf(claim) ?? ""));
      if (waits || volumes.get(volumeNameFor(claim)) !== undefined || !storage.drivers.serves(provisionerOf(claim))) {
        return await context.execute(makeDecision(finalizerActions(claim, false)));
      }
      const rescheduling = isUnwanted(claim) ? [] : await reschedulingOf(storage, claim);
      if (rescheduling.length > 0) return await context.execute(makeDecision(rescheduling));
      if (dataSourceOf(claim)?.kind === "snapshot") storage.requireListed();
      await runDriverOperation(context, () => provision(storage, claim), (message, error) => {
        const text = `failed to provision volume with StorageClass "${storageClassNameOf(claim)}": ${message}`;
        const event = eventAction(claimsInfo, claim, "Warning", "ProvisioningFailed", text);
        // NotFound means that the Secret is gone, perhaps with the namespace, so the call can never be repeated.
        if ((isFinalError(error) || isNotFound(error)) && isUnwanted(claim)) return finalizerActions(claim, false);
        // Removing the selected node makes the scheduler pick another.
        const isFull = hasNode && hasGrpcCode(error, "resourceExhausted");
        return isFull ? [event, annotate(claimsInfo, claim, { [bindingAnnotations.selectedNode]: null })] : [event];
      });
    },
  };
}

/**
 * Returns the actions that make the scheduler pick another node, if the claim's selected Node is deleted. A live read
 * confirms that, since the cache may only lack a new Node.
 * @see kubernetes-sigs/sig-storage-lib-external-provisioner provisionClaimOperation
 */
async function reschedulingOf({ informers, client }: StorageContext, claim: Claim): Promise<Action[]> {
  const name = claim.metadata?.annotations?.[bindingAnnotations.selectedNode];
  if (!name || (informers.nodes.get(name) ?? await getLiveObject(client, nodesInfo, name)) !== undefined) return [];
  return [
    eventAction(claimsInfo, claim, "Warning", "ProvisioningFailed", `node "${name}" not found`),
    annotate(claimsInfo, claim, { [bindingAnnotations.selectedNode]: null }),
  ];
}

function finalizerActions(claim: Claim, wanted: boolean): Action[] {
  return setFinalizer(claimsInfo, claim, finalizers.provisioning, wanted);
}

function isUnwanted(claim: Claim): boolean {
  return isBeingDeleted(claim) || (claim.spec?.volumeName ?? "") !== "";
}

async function provision(storage: StorageContext, claim: Claim): Promise<Action[]> {
  const { storageClasses, volumeAttributesClasses, csiNodes, nodes, persistentVolumeClaims } = storage.informers;
  const source = dataSourceOf(claim);
  if (source?.kind === "populator") {
    return [
      eventAction(
        claimsInfo,
        claim,
        "Normal",
        "Provisioning",
        "Assuming an external populator will provision the volume",
      ),
    ];
  }
  const driver = await storage.drivers.open(provisionerOf(claim));
  const request = buildVolumeRequest({
    claim,
    storageClass: storageClasses.get(storageClassNameOf(claim) ?? ""),
    attributesClass: volumeAttributesClasses.get(claim.spec?.volumeAttributesClassName ?? ""),
    origin: originOf(storage, claim),
    places: driver.hasTopology
      ? topologiesByNode(provisionerOf(claim), csiNodes.list(), (name) => nodes.get(name))
      : undefined,
    can: driver.can,
  });
  if (typeof request === "string") {
    if (isUnwanted(claim)) return finalizerActions(claim, false);
    throw new Error(request);
  }
  // Skip the finalizer for an empty local directory, which is not worth two extra writes.
  const isCheap = request.driver === localProvisioner && source === undefined;
  if (!isCheap && !hasFinalizer(claim, finalizers.provisioning)) return finalizerActions(claim, true);
  if (source?.kind === "claim" && !hasFinalizer(persistentVolumeClaims.get(source.key) ?? {}, finalizers.source)) {
    return [];
  }
  return [
    {
      kind: "create",
      info: persistentVolumes,
      object: await create(storage.client, driver, placed(storage, claim, request)),
    },
    eventAction(
      claimsInfo,
      claim,
      "Normal",
      "ProvisioningSucceeded",
      `Successfully provisioned volume ${request.name}`,
    ),
  ];
}

function placed({ informers, runsOnFirst }: StorageContext, claim: Claim, order: VolumeRequest): VolumeRequest {
  if (order.driver !== localProvisioner) return order;
  const storageClass = informers.storageClasses.get(storageClassNameOf(claim) ?? "");
  const placement = placeLocalVolume(claim, storageClass, { nodes: informers.nodes.list(), runsOnFirst });
  if (typeof placement === "string") throw new Error(`error generating accessibility requirements: ${placement}`);
  const { machine, places } = placement;
  return { ...order, places, parameters: { ...order.parameters, [machineParameter]: machine } };
}

function originOf(
  { informers, snapshots, contents }: StorageContext,
  claim: Claim,
): VolumeContentSource | string | undefined {
  const source = dataSourceOf(claim);
  if (source === undefined) return undefined;
  if (source.kind === "snapshot") {
    const snapshot = snapshots.get(source.key);
    return snapshotContentSource(claim, snapshot, snapshot && contents.get(contentNameOf(snapshot)));
  }
  const original = informers.persistentVolumeClaims.get(source.key);
  return cloneContentSource(claim, original, informers.persistentVolumes.get(original?.spec?.volumeName ?? ""));
}

async function create(client: RestClient, driver: Driver, order: VolumeRequest): Promise<PersistentVolume> {
  const secrets = await readSecret(client, order.secrets.provisioner);
  const topologies = order.places.map((place) => ({ segments: toPairs(place) }));
  const countsWriters = driver.can("countsWriters");
  const { volume } = await driver.call("CreateVolume", {
    name: order.name,
    capacity_range: { required_bytes: order.bytes },
    volume_capabilities: order.spec.accessModes?.map((mode) =>
      volumeCapability({ ...order.spec, accessModes: [mode] }, { countsWriters })
    ),
    parameters: toPairs(order.parameters),
    mutable_parameters: toPairs(order.mutableParameters),
    secrets,
    volume_content_source: order.origin,
    accessibility_requirements: topologies.length === 0 ? undefined : { requisite: topologies, preferred: topologies },
  });
  if (!volume?.volume_id) throw new GrpcError(grpcCode.internal, "the driver's answer names no volume");
  const isTooSmall = volume.capacity_bytes !== 0 && volume.capacity_bytes < order.bytes;
  // Reject a volume that is too small, or that ignored its source and would look like lost data.
  if (isTooSmall || (order.origin !== undefined && volume.content_source === undefined)) {
    await driver.call("DeleteVolume", { volume_id: volume.volume_id, secrets });
    const tooSmallMessage =
      `created volume capacity ${volume.capacity_bytes} less than requested capacity ${order.bytes}`;
    throw new GrpcError(grpcCode.internal, isTooSmall ? tooSmallMessage : "volume content source missing");
  }
  return buildPersistentVolume(order, {
    handle: volume.volume_id,
    bytes: volume.capacity_bytes,
    attributes: fromPairs(volume.volume_context),
    places: volume.accessible_topology.map(({ segments }) => fromPairs(segments)),
  });
}
