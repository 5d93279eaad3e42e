import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  Volume,
  VolumeAttachment,
} from "../../api/gen/types.ts";
import { matchesLabelSelector, validateLabelSelector } from "../../api/labels.ts";
import { controllerOf } from "../../api/pods.ts";
import { parseQuantity } from "../../api/quantity.ts";
import {
  bestVolume,
  bindingAnnotations,
  diskLabel,
  isAccessibleFromNode,
  localProvisioner,
  otherMachineLabel,
  requestedSize,
  storageClassNameOf,
  waitsForConsumer,
} from "../../api/volume_binding.ts";
import { labelOf, type PodInfo } from "./node_info.ts";
import { emptyLister, type Lister } from "./lister.ts";
import { claimRejections, rejections } from "./reasons.ts";
import type { UnboundClaim, VolumeNeeds } from "./volume_needs.ts";

export interface VolumeSources {
  readonly claims: Lister<PersistentVolumeClaim>;
  /** The `free` index lists unbound volumes by storage class. */
  readonly volumes: Lister<PersistentVolume>;
  readonly classes: Lister<StorageClass>;
  readonly drivers: Lister<CSIDriver>;
  readonly csiNodes: Lister<CSINode>;
  /** Has a `class` index. */
  readonly capacities: Lister<CSIStorageCapacity>;
  /** Has a `node` index. */
  readonly attachments: Lister<VolumeAttachment>;
  /** For each claim whose pod is being bound, the chosen node and the existing volume reserved for it, if any. */
  readonly promised: Map<string, { readonly node: string; readonly volume: string | undefined }>;
}

export function emptyVolumeSources(): VolumeSources {
  const none = emptyLister;
  return {
    claims: none,
    volumes: none,
    classes: none,
    drivers: none,
    csiNodes: none,
    capacities: none,
    attachments: none,
    promised: new Map(),
  };
}

const noNeeds = { reason: null, bound: [], unbound: [], exclusive: [] } satisfies VolumeNeeds;

export function withVolumeNeeds(pod: PodInfo, sources: VolumeSources): PodInfo {
  return pod.claims.length === 0 ? pod : { ...pod, volumes: volumeNeeds(pod, sources) };
}

/** @see kubernetes pkg/scheduler/framework/plugins/volumebinding */
export function volumeNeeds(pod: PodInfo, sources: VolumeSources): VolumeNeeds {
  const { claims, volumes, classes } = sources;
  const bound: Readonly<PersistentVolume>[] = [];
  const unbound: UnboundClaim[] = [];
  let hasImmediate = false;
  for (const key of new Set(pod.claims)) {
    const name = key.slice(pod.namespace.length + 1);
    const claim = claims.get(key);
    const isEphemeral = pod.pod.spec?.volumes?.some((each) => `${pod.name}-${each.name}` === name && each.ephemeral);
    if (claim === undefined) {
      const reason = isEphemeral ? `${rejections.ephemeralClaimAwaited} "${name}"` : claimRejections.missing(name);
      return { ...noNeeds, reason };
    }
    if (claim.metadata?.deletionTimestamp !== undefined) {
      return { ...noNeeds, reason: claimRejections.deleted(name) };
    }
    if (claim.status?.phase === "Lost") {
      return { ...noNeeds, reason: claimRejections.lost(name) };
    }
    if (isEphemeral && controllerOf(claim.metadata)?.uid !== pod.uid) {
      return {
        ...noNeeds,
        reason: `PVC ${key} was not created for pod ${pod.key} ${rejections.ephemeralClaimOfOther}`,
      };
    }
    const volume = volumes.get(claim.spec?.volumeName ?? "");
    // Require the Bound phase, since the kubelet does not mount a claim before that.
    if (volume !== undefined && claim.status?.phase === "Bound") {
      bound.push(volume);
      continue;
    }
    const storageClass = classes.get(storageClassNameOf(claim) ?? "");
    // A claim that names its volume is bound by the volume controller, whatever its class says.
    if (storageClass === undefined || !waitsForConsumer(storageClass) || claim.spec?.volumeName) {
      hasImmediate = true;
    } else unbound.push(unboundClaim(key, claim, storageClass, sources));
  }
  if (hasImmediate) return { ...noNeeds, reason: rejections.unboundClaims };
  unbound.sort((a, b) => Number(requestedSize(a.claim) - requestedSize(b.claim)));
  const exclusive = pod.claims.filter((key) => claims.get(key)?.spec?.accessModes?.includes("ReadWriteOncePod"));
  return { reason: null, bound, unbound, exclusive };
}

function unboundClaim(
  key: string,
  claim: Readonly<PersistentVolumeClaim>,
  storageClass: Readonly<StorageClass>,
  { volumes, drivers, capacities, promised }: VolumeSources,
): UnboundClaim {
  const name = storageClassNameOf(claim) ?? "";
  const taken = new Set(promised.entries().filter(([other]) => other !== key).map(([, { volume }]) => volume));
  const hasRoomForClaim = ({ capacity = "0", maximumVolumeSize = capacity }: Readonly<CSIStorageCapacity>) =>
    parseQuantity(maximumVolumeSize).nanos >= requestedSize(claim);
  const publishesCapacity = drivers.get(storageClass.provisioner)?.spec?.storageCapacity === true;
  // Without a provisioner, ignore the selected node: it may have run out of volumes and would pin the claim forever.
  const selectedNode = canProvision(storageClass)
    ? claim.metadata?.annotations?.[bindingAnnotations.selectedNode]
    : undefined;
  return {
    key,
    claim,
    storageClass,
    selected: promised.get(key)?.node ?? selectedNode,
    free: volumes.byIndex("free", name).filter(({ metadata }) => !taken.has(metadata?.name)),
    capacities: publishesCapacity
      ? capacities.byIndex("class", name).filter((each) =>
        hasRoomForClaim(each) && validateLabelSelector(each.nodeTopology, "").length === 0
      )
      : null,
  };
}

function canProvision({ provisioner }: Readonly<StorageClass>): boolean {
  return provisioner !== "kubernetes.io/no-provisioner";
}

function canProvisionOn(storageClass: Readonly<StorageClass>, node: Readonly<Node>): boolean {
  const { provisioner, allowedTopologies = [] } = storageClass;
  // A joined machine whose kubelet is from an earlier release cannot provision local volumes.
  const lacksDisk = labelOf(node, otherMachineLabel) !== undefined && labelOf(node, diskLabel) === undefined;
  if (!canProvision(storageClass) || (provisioner === localProvisioner && lacksDisk)) return false;
  return allowedTopologies.length === 0 ||
    allowedTopologies.some(({ matchLabelExpressions: all = [] }) =>
      all.length > 0 && all.every(({ key, values = [] }) => values.some((value) => value === labelOf(node, key)))
    );
}

/** Matches each unbound claim to a distinct available volume on this node, if there is one. */
export function matchVolumes({ unbound }: VolumeNeeds, node: Readonly<Node>) {
  const matches = new Map<UnboundClaim, Readonly<PersistentVolume> | undefined>();
  for (const each of unbound) {
    const taken = new Set(matches.values());
    const best = bestVolume(each.claim, each.free.filter((volume) => !taken.has(volume)), node);
    // The claim will get its pre-bound volume, so no other can serve it on a node that this one excludes.
    matches.set(each, best !== undefined && isAccessibleFromNode(best, node) ? best : undefined);
  }
  return matches;
}

export function volumeConflicts(needs: VolumeNeeds, node: Readonly<Node>): string[] {
  const conflicts = unboundConflicts(needs, node);
  return needs.bound.every((volume) => isAccessibleFromNode(volume, node))
    ? conflicts
    : [rejections.volumeAffinity, ...conflicts];
}

function unboundConflicts(needs: VolumeNeeds, node: Readonly<Node>): string[] {
  const { name, labels } = node.metadata ?? {};
  for (const [{ storageClass, selected = name, capacities }, volume] of matchVolumes(needs, node)) {
    if (selected !== name || (volume === undefined && !canProvisionOn(storageClass, node))) {
      return [rejections.noVolume];
    }
    const hasCapacity = capacities?.some(({ nodeTopology }) =>
      nodeTopology !== undefined && matchesLabelSelector(nodeTopology, labels)
    );
    if (volume === undefined && hasCapacity === false) return [rejections.storageCapacity];
  }
  return [];
}

/** Returns the disks that a pod volume refers to directly, without a claim. */
export function inlineDisksOf(volume: Readonly<Volume>): { id: string; readOnly: boolean | undefined }[] {
  const { gcePersistentDisk: gce, awsElasticBlockStore: aws, iscsi, rbd } = volume;
  if (gce) return [{ id: `gce ${gce.pdName}`, readOnly: gce.readOnly }];
  if (aws) return [{ id: `aws ${aws.volumeID}`, readOnly: false }];
  if (iscsi) return [{ id: `iscsi ${iscsi.iqn}`, readOnly: iscsi.readOnly }];
  return rbd?.monitors?.map((monitor) => ({ id: `rbd ${monitor} ${rbd.pool} ${rbd.image}`, readOnly: rbd.readOnly })) ??
    [];
}
