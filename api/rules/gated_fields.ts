/** Drops fields whose feature gate is off in Kubernetes 1.36 from writes, unless the stored object uses them. */
import { asRecord } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { clusterTrustBundles, podCertificateRequests, podGroups, type ResourceInfo } from "../resources.ts";
import { TypeWalk } from "./type_walk.ts";

/** Maps each type's gated fields to the resource, if any, whose gate in `up --feature-gates` also enables them. */
const gatedFields: ReadonlyMap<string, Readonly<Record<string, ResourceInfo | null>>> = new Map(
  Object.entries({
    "apps.v1.RollingUpdateStatefulSetStrategy": { maxUnavailable: null },
    "coordination.v1.LeaseSpec": { strategy: null, preferredHolder: null },
    "core.v1.Lifecycle": { stopSignal: null },
    "core.v1.NodeSpec": { configSource: null },
    "core.v1.NodeStatus": { config: null },
    "core.v1.PodSpec": { schedulingGroup: podGroups },
    "core.v1.PodStatus": { nodeAllocatableResourceClaimStatuses: null },
    "core.v1.VolumeProjection": { clusterTrustBundle: clusterTrustBundles, podCertificate: podCertificateRequests },
    "resource.v1.Device": { nodeAllocatableResourceMappings: null },
    "resource.v1.DeviceAttribute": { bools: null, ints: null, strings: null, versions: null },
    "storage.v1.CSIDriverSpec": { preventPodSchedulingIfMissing: null },
  }).map(([type, fields]) => [`io.k8s.api.${type}`, fields]),
);

const walk = new TypeWalk(gatedFields.keys());

export function dropGatedFields(
  type: string,
  object: KubeObject,
  old: KubeObject | null,
  isServed: (info: ResourceInfo) => boolean,
): void {
  const uses = usesIn(type, object).filter(({ gate }) => gate === null || !isServed(gate));
  if (uses.length === 0) return;
  const existingUses = new Set(old === null ? [] : usesIn(type, old).map(({ name }) => name));
  for (const { holder, name } of uses) if (!existingUses.has(name)) delete holder[name];
}

function usesIn(rootType: string, object: KubeObject) {
  const uses = [];
  for (const { type, value } of walk.find(object, rootType)) {
    const [holder, fields] = [asRecord(value), gatedFields.get(type)];
    for (const name in fields) if (holder[name] !== undefined) uses.push({ holder, name, gate: fields[name] ?? null });
  }
  return uses;
}
