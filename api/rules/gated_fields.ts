/** Drops fields whose feature gate is off from writes, unless the stored object uses them. */
import { asRecord } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { absentFields } from "../versions/fields.ts";
import type { GateName } from "../versions/gates.ts";
import type { Features } from "../versions/mod.ts";
import { TypeWalk } from "./type_walk.ts";

/** Maps each type's gated fields to their gate, or to null if we do not implement it and it is never on by default. */
const gatedFields: Readonly<Record<string, Readonly<Record<string, GateName | null>>>> = {
  "apps.v1.RollingUpdateStatefulSetStrategy": { maxUnavailable: "MaxUnavailableStatefulSet" },
  "batch.v1.JobSpec": { scheduling: null },
  "coordination.v1.LeaseSpec": { strategy: null, preferredHolder: null },
  "core.v1.ClusterTrustBundleProjection": { user: null },
  "core.v1.ConfigMapVolumeSource": { defaultUser: null },
  "core.v1.DownwardAPIVolumeFile": { user: null },
  "core.v1.DownwardAPIVolumeSource": { defaultUser: null },
  "core.v1.EmptyDirVolumeSource": { mode: null },
  "core.v1.GRPCAction": { mode: null },
  "core.v1.HTTPGetAction": { protocol: null },
  "core.v1.KeyToPath": { user: null },
  "core.v1.Lifecycle": { stopSignal: null },
  "core.v1.NodeSpec": { configSource: null, podPreemptionPolicy: null },
  "core.v1.NodeStatus": { config: null },
  "core.v1.PersistentVolumeClaimStatus": { healthStatus: null },
  "core.v1.PodCertificateProjection": { user: null },
  "core.v1.PodSpec": { evictionResponders: null, schedulingGroup: "GenericWorkload", workloadRef: null },
  "core.v1.PodStatus": { nodeAllocatableResourceClaimStatuses: null, volumeHealth: null },
  "core.v1.ProjectedVolumeSource": { defaultUser: null },
  "core.v1.SecretVolumeSource": { defaultUser: null },
  "core.v1.ServiceAccountTokenProjection": { user: null },
  "core.v1.VolumeMount": { bindMountOptions: null },
  "core.v1.VolumeProjection": {
    clusterTrustBundle: "ClusterTrustBundleProjection",
    podCertificate: "PodCertificateRequest",
  },
  "resource.v1.Device": { nodeAllocatableResourceMappings: null, nodeAllocatableResources: null },
  "resource.v1.DeviceAttribute": { bools: null, ints: null, strings: null, versions: null },
  "resource.v1.DeviceCounterConsumption": { compatibilityGroups: null },
  "resource.v1.DeviceRequestAllocationResult": { skipNodeOperations: null },
  "resource.v1.DeviceSubRequest": { derivedAttributes: null },
  "resource.v1.ExactDeviceRequest": { derivedAttributes: null },
  "resource.v1.ResourceSliceSpec": { partitionTypeAttribute: null, skipNodeOperations: null },
  "storage.v1.CSIDriverSpec": { preventPodSchedulingIfMissing: "VolumeLimitScaling" },
};

/** The fields that one cluster drops, by full type name. */
interface DroppedFields {
  readonly byType: ReadonlyMap<string, readonly string[]>;
  readonly walk: TypeWalk;
}

const droppedFieldsCache = new WeakMap<Features, DroppedFields>();

function droppedFieldsOf(features: Features): DroppedFields {
  const byType = new Map<string, string[]>();
  for (const [shortName, fields] of Object.entries(gatedFields)) {
    const type = `io.k8s.api.${shortName}`;
    // The codec has removed the fields of other versions, so the walk need not search for them.
    const absent = absentFields(type, features.version);
    const names = Object.entries(fields)
      .filter(([name, gate]) => !absent.includes(name) && (gate === null || !features.has(gate))).map(([name]) => name);
    if (names.length > 0) byType.set(type, names);
  }
  return { byType, walk: new TypeWalk(byType.keys()) };
}

export function dropGatedFields(type: string, object: KubeObject, old: KubeObject | null, features: Features): void {
  const dropped = droppedFieldsCache.getOrInsertComputed(features, droppedFieldsOf);
  const uses = usesIn(dropped, type, object);
  if (uses.length === 0) return;
  const existingUses = new Set(old === null ? [] : usesIn(dropped, type, old).map(({ name }) => name));
  for (const { holder, name } of uses) if (!existingUses.has(name)) delete holder[name];
}

function usesIn({ byType, walk }: DroppedFields, rootType: string, object: KubeObject) {
  const uses = [];
  for (const { type, value } of walk.find(object, rootType)) {
    const holder = asRecord(value);
    for (const name of byType.get(type) ?? []) if (holder[name] !== undefined) uses.push({ holder, name });
  }
  return uses;
}
