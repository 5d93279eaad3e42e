/** Drops the fields whose feature gate is off from a write, unless the stored object uses a field of that gate. */
import type { Container, PodSpec } from "../gen/types.ts";
import { asRecord, type Json } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { absentFields } from "../versions/fields.ts";
import type { GateName } from "../versions/gates.ts";
import { type Features, gateState } from "../versions/mod.ts";
import { TypeWalk } from "./type_walk.ts";

/** The fields of each gate, as `Type.field` without `io.k8s.api.`. The source is each kind's strategy.go upstream. */
export const gatedFields: Readonly<Partial<Record<GateName, readonly string[]>>> = {
  AtomicWriteVolumeUserFields: [
    "core.v1.ClusterTrustBundleProjection.user",
    "core.v1.ConfigMapVolumeSource.defaultUser",
    "core.v1.DownwardAPIVolumeFile.user",
    "core.v1.DownwardAPIVolumeSource.defaultUser",
    "core.v1.KeyToPath.user",
    "core.v1.PodCertificateProjection.user",
    "core.v1.ProjectedVolumeSource.defaultUser",
    "core.v1.SecretVolumeSource.defaultUser",
    "core.v1.ServiceAccountTokenProjection.user",
  ],
  CSIServiceAccountTokenSecrets: ["storage.v1.CSIDriverSpec.serviceAccountTokenInSecrets"],
  CSIVolumeHealth: ["core.v1.PersistentVolumeClaimStatus.healthStatus", "core.v1.PodStatus.volumeHealth"],
  ClusterTrustBundleProjection: ["core.v1.VolumeProjection.clusterTrustBundle"],
  ContainerRestartRules: ["core.v1.PodSpec.containers"],
  ContainerStopSignals: ["core.v1.Lifecycle.stopSignal"],
  CoordinatedLeaderElection: ["coordination.v1.LeaseSpec.preferredHolder", "coordination.v1.LeaseSpec.strategy"],
  DRAConsumableCapacity: [
    "resource.v1.AllocatedDeviceStatus.shareID",
    "resource.v1.Device.allowMultipleAllocations",
    "resource.v1.DeviceCapacity.requestPolicy",
    "resource.v1.DeviceConstraint.distinctAttribute",
    "resource.v1.DeviceRequestAllocationResult.consumedCapacity",
    "resource.v1.DeviceRequestAllocationResult.shareID",
    "resource.v1.DeviceSubRequest.capacity",
    "resource.v1.ExactDeviceRequest.capacity",
  ],
  DRADerivedAttributes: [
    "resource.v1.DeviceSubRequest.derivedAttributes",
    "resource.v1.ExactDeviceRequest.derivedAttributes",
  ],
  DRADeviceBindingConditions: [
    "resource.v1.AllocationResult.allocationTimestamp",
    "resource.v1.Device.bindingConditions",
    "resource.v1.Device.bindingFailureConditions",
    "resource.v1.Device.bindsToNode",
    "resource.v1.DeviceRequestAllocationResult.bindingConditions",
    "resource.v1.DeviceRequestAllocationResult.bindingFailureConditions",
  ],
  DRADeviceCompatibilityGroups: ["resource.v1.DeviceCounterConsumption.compatibilityGroups"],
  DRADeviceTaints: ["resource.v1.Device.taints"],
  DRAExtendedResource: [
    "core.v1.PodStatus.extendedResourceClaimStatus",
    "resource.v1.DeviceClassSpec.extendedResourceName",
  ],
  DRAListTypeAttributes: [
    "resource.v1.DeviceAttribute.bools",
    "resource.v1.DeviceAttribute.ints",
    "resource.v1.DeviceAttribute.strings",
    "resource.v1.DeviceAttribute.versions",
  ],
  DRANodeAllocatableResources: [
    "core.v1.PodStatus.nodeAllocatableResourceClaimStatuses",
    "resource.v1.Device.nodeAllocatableResourceMappings",
    "resource.v1.Device.nodeAllocatableResources",
  ],
  DRAOptionalNodeOperations: [
    "resource.v1.DeviceRequestAllocationResult.skipNodeOperations",
    "resource.v1.ResourceSliceSpec.skipNodeOperations",
  ],
  DRAPartitionableDevices: [
    "resource.v1.Device.allNodes",
    "resource.v1.Device.consumesCounters",
    "resource.v1.Device.nodeName",
    "resource.v1.Device.nodeSelector",
    "resource.v1.ResourceSliceSpec.perDeviceNodeSelection",
    "resource.v1.ResourceSliceSpec.sharedCounters",
  ],
  DRAPartitionableDevicesType: ["resource.v1.ResourceSliceSpec.partitionTypeAttribute"],
  DeploymentReplicaSetTerminatingReplicas: [
    "apps.v1.DeploymentStatus.terminatingReplicas",
    "apps.v1.ReplicaSetStatus.terminatingReplicas",
  ],
  DynamicResourceAllocation: [
    "core.v1.PodSpec.resourceClaims",
    "core.v1.PodStatus.resourceClaimStatuses",
    "core.v1.ResourceRequirements.claims",
  ],
  EmptyDirVolumeMode: ["core.v1.EmptyDirVolumeSource.mode"],
  EnvFiles: ["core.v1.EnvVarSource.fileKeyRef"],
  EvictionRequestAPI: ["core.v1.PodSpec.evictionResponders"],
  GRPCContainerProbeTLS: ["core.v1.GRPCAction.mode"],
  GenericWorkload: ["core.v1.PodSpec.schedulingGroup"],
  H2CContainerProbe: ["core.v1.HTTPGetAction.protocol"],
  HPAConfigurableTolerance: ["autoscaling.v2.HPAScalingRules.tolerance"],
  HostnameOverride: ["core.v1.PodSpec.hostnameOverride"],
  ImageVolume: ["core.v1.PodSpec.volumes"],
  ImageVolumeWithDigest: ["core.v1.VolumeMountStatus.volumeStatus"],
  InPlacePodLevelResourcesVerticalScaling: ["core.v1.PodStatus.allocatedResources", "core.v1.PodStatus.resources"],
  InPlacePodVerticalScalingSchedulerPreemption: ["core.v1.NodeSpec.podPreemptionPolicy"],
  MaxUnavailableStatefulSet: ["apps.v1.RollingUpdateStatefulSetStrategy.maxUnavailable"],
  MutableCSINodeAllocatableCount: [
    "storage.v1.CSIDriverSpec.nodeAllocatableUpdatePeriodSeconds",
    "storage.v1.VolumeError.errorCode",
  ],
  NodeDeclaredFeatures: ["core.v1.NodeStatus.declaredFeatures"],
  PodCertificateRequest: ["core.v1.VolumeProjection.podCertificate"],
  PodLevelResources: ["core.v1.PodSpec.resources"],
  PodObservedGenerationTracking: ["core.v1.PodCondition.observedGeneration", "core.v1.PodStatus.observedGeneration"],
  PreferSameTrafficDistribution: ["discovery.v1.EndpointHints.forNodes"],
  ResourceHealthStatus: ["core.v1.ContainerStatus.allocatedResourcesStatus"],
  VolumeAttributesClass: [
    "core.v1.PersistentVolumeClaimSpec.volumeAttributesClassName",
    "core.v1.PersistentVolumeClaimStatus.currentVolumeAttributesClassName",
    "core.v1.PersistentVolumeClaimStatus.modifyVolumeStatus",
    "core.v1.PersistentVolumeSpec.volumeAttributesClassName",
  ],
  VolumeBindMountOptions: ["core.v1.VolumeMount.bindMountOptions"],
  VolumeLimitScaling: ["storage.v1.CSIDriverSpec.preventPodSchedulingIfMissing"],
  WorkloadWithJob: ["batch.v1.JobSpec.scheduling"],
};

/** Nothing validates or honours the fields of these gates, so they are dropped even if the gate is switched on. */
const unimplemented: ReadonlySet<GateName> = new Set<GateName>([
  "AtomicWriteVolumeUserFields",
  "CSIVolumeHealth",
  "ContainerStopSignals",
  "CoordinatedLeaderElection",
  "DRADerivedAttributes",
  "DRADeviceCompatibilityGroups",
  "DRAListTypeAttributes",
  "DRANodeAllocatableResources",
  "DRAOptionalNodeOperations",
  "DRAPartitionableDevicesType",
  "EmptyDirVolumeMode",
  "EvictionRequestAPI",
  "GRPCContainerProbeTLS",
  "H2CContainerProbe",
  "ImageVolumeWithDigest",
  "InPlacePodVerticalScalingSchedulerPreemption",
  "VolumeBindMountOptions",
  "WorkloadWithJob",
]);

/** These fields are dropped in every version: the first two are retired, and 1.35's workload API is not served. */
const ungatedFields = ["core.v1.NodeSpec.configSource", "core.v1.NodeStatus.config", "core.v1.PodSpec.workloadRef"];

/** Upstream drops nothing from the claims and volumes that other objects embed. */
const embeddedVolume = /\.(volumeClaimTemplate|inlineVolumeSpec)/;

/** Finds the uses of a gate in one structure, and returns a function for each that removes it. */
type FindUses = (holder: Json) => (() => void)[];

/** These gates own only some of a field's content. */
const partialFields: Readonly<Record<string, (spec: PodSpec) => (() => void)[]>> = {
  "core.v1.PodSpec.containers": restartPolicyUses,
  "core.v1.PodSpec.volumes": imageVolumeUses,
};

function allContainers(spec: PodSpec): Pick<Container, "restartPolicy" | "restartPolicyRules" | "volumeMounts">[] {
  return [...spec.containers ?? [], ...spec.initContainers ?? [], ...spec.ephemeralContainers ?? []];
}

function restartPolicyUses(spec: PodSpec): (() => void)[] {
  const sidecars = new Set<object>(spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always"));
  return allContainers(spec).flatMap((container) => [
    ...container.restartPolicyRules === undefined ? [] : [() => delete container.restartPolicyRules],
    ...container.restartPolicy === undefined || sidecars.has(container) ? [] : [() => delete container.restartPolicy],
  ]);
}

/** An image volume is removed as a whole, with its mounts. */
function imageVolumeUses(spec: PodSpec): (() => void)[] {
  const names = new Set(spec.volumes?.filter(({ image }) => image !== undefined).map(({ name }) => name));
  if (names.size === 0) return [];
  return [() => {
    const volumes = spec.volumes?.filter(({ image }) => image === undefined) ?? [];
    if (volumes.length > 0) spec.volumes = volumes;
    else delete spec.volumes;
    for (const container of allContainers(spec)) {
      const mounts = container.volumeMounts?.filter(({ name }) => !names.has(name)) ?? [];
      if (mounts.length > 0) container.volumeMounts = mounts;
      else delete container.volumeMounts;
    }
  }];
}

function usesOf(field: string, name: string): FindUses {
  // Upstream counts this field as a use of its gate, but never removes it.
  if (name === "distinctAttribute") return (holder) => holder[name] === undefined ? [] : [() => {}];
  const partial = partialFields[field];
  // The codec has checked that a structure has its schema's type.
  if (partial !== undefined) return (holder) => partial(holder as unknown as PodSpec);
  return (holder) => holder[name] === undefined ? [] : [() => delete holder[name]];
}

/** The fields that one version and its gates drop. Only their types are searched for, as every write pays for it. */
class DisabledFields {
  readonly #byType = new Map<string, { readonly gate: string; readonly findUses: FindUses }[]>();
  readonly #walk: TypeWalk;

  constructor(features: Features) {
    const disabled = (Object.keys(gatedFields) as GateName[])
      .filter((gate) => (!features.has(gate) || unimplemented.has(gate)) && gateState(gate, features.version) !== null)
      .flatMap((gate) => gatedFields[gate]?.map((field) => ({ gate: String(gate), field })) ?? []);
    for (const { gate, field } of [...disabled, ...ungatedFields.map((field) => ({ gate: field, field }))]) {
      const dot = field.lastIndexOf(".");
      const type = `io.k8s.api.${field.slice(0, dot)}`;
      const name = field.slice(dot + 1);
      // The codec has already removed the fields that the version does not have.
      if (absentFields(type, features.version).includes(name)) continue;
      this.#byType.set(type, [...this.#byType.get(type) ?? [], { gate, findUses: usesOf(field, name) }]);
    }
    this.#walk = new TypeWalk(this.#byType.keys());
  }

  drop(type: string, object: KubeObject, old: KubeObject | null): void {
    const uses = this.#usesIn(type, object);
    if (uses.length === 0) return;
    const gatesInUse = new Set(old === null ? [] : this.#usesIn(type, old).map(({ gate }) => gate));
    for (const { gate, remove } of uses) if (!gatesInUse.has(gate)) remove();
  }

  #usesIn(rootType: string, object: KubeObject): { gate: string; remove(): void }[] {
    const uses = [];
    for (const { type, path, value } of this.#walk.find(object, rootType)) {
      if (embeddedVolume.test(path)) continue;
      for (const { gate, findUses } of this.#byType.get(type) ?? []) {
        for (const remove of findUses(asRecord(value))) uses.push({ gate, remove });
      }
    }
    return uses;
  }
}

const disabledFieldsCache = new WeakMap<Features, DisabledFields>();

/** @param old null for a create */
export function dropGatedFields(type: string, object: KubeObject, old: KubeObject | null, features: Features): void {
  disabledFieldsCache.getOrInsertComputed(features, () => new DisabledFields(features)).drop(type, object, old);
}
