import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  DeviceClass,
  DeviceTaintRule,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  ResourceSlice,
  Service,
  StatefulSet,
  StorageClass,
  V1alpha2PodGroup,
  VolumeAttachment,
} from "../api/gen/types.ts";
import { matchesSelector, type Selector, selectorFromLabels, trySelectorFromObject } from "../api/labels.ts";
import type { KubeObject } from "../api/meta.ts";
import * as resources from "../api/resources.ts";
import { storageClassNameOf } from "../api/volume_binding.ts";
import type { Features } from "../api/versions/mod.ts";
import { servedResource } from "../api/versions/apis.ts";
import { type InformerHandlers, type InformerOptions, keyOf } from "../client/mod.ts";
import { type Claim, Inventory } from "./core/devices/inventory.ts";
import type { SelectorEvaluator } from "./core/devices/requests.ts";
import type { Lister } from "./core/lister.ts";
import type { PodInfo } from "./core/node_info.ts";
import type { Listers } from "./core/listers.ts";
import * as limits from "./limits.ts";
import { selectorOnly, slimNode, slimPod } from "./slim.ts";

export interface SubscribableLister<T extends KubeObject> extends Lister<T> {
  subscribe(handlers: InformerHandlers<T>): void;
}

/** Opens the source for one kind: an informer, or recorded history during a replay. */
export type OpenLister = <T extends KubeObject>(
  info: resources.ResourceInfo,
  options?: InformerOptions<T>,
) => SubscribableLister<T>;

export interface LookupOptions {
  /** Keeps pods and nodes untrimmed, since user plugins and extenders may read any field. */
  readonly whole?: boolean;
  readonly features: Features;
}

export interface Lookups {
  readonly nodes: SubscribableLister<Node>;
  /** The `claim` index lists unscheduled pods by ResourceClaim. */
  readonly pods: SubscribableLister<Pod>;
  readonly namespaces: SubscribableLister<Namespace>;
  readonly storage: readonly SubscribableLister<KubeObject>[];
  readonly devices: Pick<ReturnType<typeof openDevices>, "claims" | "classes" | "slices" | "taintRules">;
  readonly groups: SubscribableLister<V1alpha2PodGroup> | null;
  /** Resolves when CEL is loaded, which starts when the first ResourceClaim is seen. */
  readonly selectorsLoaded: Promise<void>;
  readonly listers: Listers;
}

const batchDelayMs = limits.standbyBatchMs;

export function openLookups(inform: OpenLister, { whole, features }: LookupOptions): Lookups {
  const nodes = inform<Node>(resources.nodes, { ...!whole && { transform: slimNode }, gatherMs: batchDelayMs });
  const pods = inform<Pod>(resources.pods, {
    ...!whole && { transform: slimPod },
    gatherMs: batchDelayMs,
    indexers: { claim: awaitedClaims },
  });
  const hasGangs = (features.has("GangScheduling") || features.has("genericWorkloadSchedulesGangs")) &&
    servedResource(features, resources.podGroups) !== null;
  const groups = hasGangs ? inform<V1alpha2PodGroup>(resources.podGroups) : null;
  const storage = openStorage(inform);
  const devices = openDevices(inform);
  const replicaSets = inform<ReplicaSet>(resources.replicaSets, { transform: selectorOnly, gatherMs: batchDelayMs });
  const statefulSets = inform<StatefulSet>(resources.statefulSets, { transform: selectorOnly });
  const replicationControllers = inform<ReplicationController>(resources.replicationControllers, {
    transform: selectorOnly,
  });
  const namespaces = inform<Namespace>(resources.namespaces);
  const services = inform<Service>(resources.services, {
    transform: selectorOnly,
    // A Service is indexed by any one label of its selector, since a pod that it selects has them all.
    indexers: { label: ({ metadata, spec }) => labelKeys(metadata?.namespace, spec?.selector).slice(0, 1) },
  });
  const budgets = inform<PodDisruptionBudget>(resources.podDisruptionBudgets, {
    indexers: { namespace: ({ metadata }) => [metadata?.namespace ?? ""] },
  });

  function controllerSelector({ namespace, pod }: PodInfo): Selector {
    const owner = pod.metadata?.ownerReferences?.find(({ controller }) => controller === true);
    if (owner === undefined) return [];
    const key = `${namespace}/${owner.name}`;
    if (owner.kind === "ReplicationController") {
      return selectorFromLabels(replicationControllers.get(key)?.spec?.selector);
    }
    const owners = owner.kind === "ReplicaSet" ? replicaSets : owner.kind === "StatefulSet" ? statefulSets : null;
    return trySelectorFromObject(owners?.get(key)?.spec?.selector) ?? [];
  }

  function serviceSelector({ namespace, pod: { metadata } }: PodInfo): Selector {
    return labelKeys(namespace, metadata?.labels).flatMap((key) => services.byIndex("label", key))
      .map(({ spec }) => selectorFromLabels(spec?.selector))
      .filter((selector) => matchesSelector(selector, metadata?.labels)).flat();
  }

  return {
    nodes,
    pods,
    namespaces,
    storage: Object.values(storage),
    devices,
    groups,
    selectorsLoaded: devices.loaded,
    listers: {
      namespaceLabels: (name) => namespaces.get(name)?.metadata?.labels,
      peersOf: (pod) => [...serviceSelector(pod), ...controllerSelector(pod)],
      budgets: (namespace) => budgets.byIndex("namespace", namespace),
      storage: { ...storage, promised: new Map() },
      devices,
      quorumOf(key) {
        const group = groups?.get(key);
        return groups !== null && group === undefined ? undefined : group?.spec.schedulingPolicy.gang?.minCount ?? 0;
      },
    },
  };
}

function openStorage(inform: OpenLister) {
  return {
    claims: inform<PersistentVolumeClaim>(resources.persistentVolumeClaims),
    volumes: inform<PersistentVolume>(resources.persistentVolumes, {
      indexers: { free: (volume) => volume.status?.phase === "Bound" ? [] : [storageClassNameOf(volume) ?? ""] },
    }),
    classes: inform<StorageClass>(resources.storageClasses),
    drivers: inform<CSIDriver>(resources.csiDrivers),
    csiNodes: inform<CSINode>(resources.csiNodes),
    capacities: inform<CSIStorageCapacity>(resources.csiStorageCapacities, {
      indexers: { class: ({ storageClassName }) => [storageClassName] },
    }),
    attachments: inform<VolumeAttachment>(resources.volumeAttachments, {
      indexers: { node: ({ spec }) => [spec.nodeName] },
    }),
  };
}

function openDevices(inform: OpenLister) {
  const inventory = new Inventory();
  const claims = inform<Claim>(resources.resourceClaims, { gatherMs: batchDelayMs });
  const slices = inform<ResourceSlice>(resources.resourceSlices);
  const taintRules = inform<DeviceTaintRule>(resources.deviceTaintRules);
  trackObjects(taintRules, (rule, sign) => inventory.recordTaintRule(rule, sign));
  trackObjects(claims, (claim, sign) => inventory.recordClaim(claim, sign));
  trackObjects(slices, (slice, sign) => inventory.recordSlice(slice, sign));
  let selects: SelectorEvaluator | null = null;
  const loaded = new Promise((added) => claims.subscribe({ added })).then(async () => {
    selects = await (await import("./device_selectors.ts")).loadSelectorEvaluator();
  });
  return {
    claims,
    slices,
    taintRules,
    classes: inform<DeviceClass>(resources.deviceClasses),
    inventory,
    loaded,
    get selects() {
      return selects;
    },
  };
}

function trackObjects<T extends KubeObject>(
  source: SubscribableLister<T>,
  record: (object: Readonly<T>, sign: 1 | -1) => void,
): void {
  // A delete event may carry a different version of the object, so remember the one that was recorded.
  const recorded = new Map<string, Readonly<T>>();
  const deleted = (object: T) => {
    const before = recorded.get(keyOf(object));
    if (before !== undefined) record(before, -1);
    recorded.delete(keyOf(object));
  };
  const added = (object: T) => {
    deleted(object);
    recorded.set(keyOf(object), object);
    record(object, 1);
  };
  source.subscribe({ added, updated: (_old, object) => added(object), deleted });
}

function awaitedClaims({ metadata, spec, status }: Readonly<Pod>): string[] {
  if (spec?.resourceClaims === undefined || spec.nodeName) return [];
  return [...spec.resourceClaims, ...status?.resourceClaimStatuses ?? []]
    .flatMap(({ resourceClaimName: name }) => name === undefined ? [] : `${metadata?.namespace}/${name}`);
}

function labelKeys(namespace = "", labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${namespace} ${key}=${value}`);
}
