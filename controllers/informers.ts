import type {
  CertificateSigningRequest,
  ClusterRole,
  ConfigMap,
  ControllerRevision,
  CronJob,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  CustomResourceDefinition,
  DaemonSet,
  Deployment,
  DeviceTaintRule,
  Endpoints,
  EndpointSlice,
  IPAddress,
  Job,
  Lease,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  ResourceClaimTemplate,
  ResourceQuota,
  ResourceSlice,
  ResourceV1ResourceClaim,
  Secret,
  Service,
  ServiceAccount,
  ServiceCIDR,
  StatefulSet,
  StorageClass,
  V1beta1ClusterTrustBundle,
  V1beta1PodCertificateRequest,
  V1beta1StorageVersionMigration,
  V2HorizontalPodAutoscaler,
  VolumeAttachment,
  VolumeAttributesClass,
} from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { controllerOf } from "../api/pods.ts";
import * as resources from "../api/resources.ts";
import type { ResourceInfo } from "../api/resources.ts";
import { allocatedClusterIps } from "../api/service_addresses.ts";
import { verticalAutoscalers } from "../api/vertical_autoscalers.ts";
import { snapshotGroup } from "../api/snapshots.ts";
import { claimKeysOf, storageClassNameOf } from "../api/volume_binding.ts";
import type { Features } from "../api/versions/mod.ts";
import { servedResource, storedResources } from "../api/versions/apis.ts";
import {
  createInformer,
  type Informer,
  type InformerDeps,
  type InformerOptions,
  keyOf,
  type RestClient,
} from "../client/mod.ts";
import { accountNameOf } from "./core/account_token.ts";
import { ingressAddresses, wantsLoadBalancer } from "./core/load_balancer.ts";
import { podsReferencedBy } from "./core/resource_claim.ts";
import { watchCustomResources } from "./custom_resources.ts";
import { clusterInfoKey, isTokenSecret } from "./core/bootstrap_token.ts";
import { serviceNameLabel } from "./core/endpoint_slice.ts";
import { rootCaName } from "./core/service_account.ts";
import { storageIndexers } from "./core/storage/indexes.ts";
import type { WatchedResource } from "./look_up.ts";
import * as limits from "./limits.ts";

export { index };

export interface Informers extends Readonly<ReturnType<typeof openInformers>> {
  /** All current informers. Those for custom resources are added and removed with their CRDs. */
  readonly all: readonly WatchedResource[];
  /** The features of the cluster, which decide what is watched. */
  readonly features: Features;
  onWatched(listener: (watched: WatchedResource) => void): void;
  /** Calls `listener` when a kind is deleted. Its objects may be gone without any deletion event. */
  onUndefined(listener: (watched: WatchedResource) => void): void;
  start(): void;
  stop(): void;
  readonly synced: Promise<void>;
}

/** Index names. Every informer has `owner` and `namespace`. */
const index = {
  owner: "owner",
  namespace: "namespace",
  controller: "controller",
  /** The namespace of an object that has no controller. */
  orphan: "orphan",
  node: "node",
  /** `namespace/key=value` for each label of a pod, and for the first one that a Service selects. */
  label: "label",
  /** `namespace/name` of the Service that a slice belongs to. */
  service: "service",
  /** `namespace/name` of the claims that a pod needs. */
  claim: "claim",
  /** `namespace/name` of the claim that a volume is reserved for. */
  claimed: "claimed",
  /** The storage class of an unclaimed volume. */
  freeClass: "freeClass",
  /** Storage class of a claim that has no volume yet. */
  pendingClass: "pendingClass",
  namedVolume: "namedVolume",
  clusterAddress: "clusterAddress",
  ingressAddress: "ingressAddress",
  /** The `loadBalancerIP` of a Service that is waiting for an address, or "" if it accepts any. */
  awaitedAddress: "awaitedAddress",
  /** `namespace/name` of the ResourceClaims and templates that a pod names. */
  devices: "devices",
  /** Uids of a ResourceClaim's pods. */
  user: "user",
  /** `driver/pool` of a ResourceSlice, and of a ResourceClaim's devices. */
  pool: "pool",
} as const;

/** Returns the values of `index.label` for these labels. */
export function labelKeysOf(namespace = "", labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.keys(labels).map((key) => `${namespace}/${key}=${labels[key]}`);
}

const commonIndexers = {
  [index.owner]: (object: Readonly<KubeObject>) =>
    (object.metadata?.ownerReferences ?? []).map((reference) => reference.uid),
  [index.namespace]: (object: Readonly<KubeObject>) => [object.metadata?.namespace ?? ""],
};
const controllerIndexers = {
  [index.controller]: (object: Readonly<KubeObject>) => {
    const uid = controllerOf(object.metadata)?.uid;
    return uid === undefined ? [] : [uid];
  },
  [index.orphan]: (object: Readonly<KubeObject>) =>
    controllerOf(object.metadata) === undefined ? [object.metadata?.namespace ?? ""] : [],
};

/** Kinds that no controller reads get metadata-only informers for the garbage collector, except for Events. */
export function createInformers(client: RestClient, deps: InformerDeps, features: Features): Informers {
  const all: WatchedResource[] = [];
  function addInformer<T extends KubeObject>(info: ResourceInfo, options: InformerOptions<T> = {}): Informer<T> {
    const served = servedResource(features, info);
    const informer = createInformer<T>(client, served ?? info, {
      transform: withoutManagedFields,
      gatherMs: limits.watchBatchMs,
      ...options,
      indexers: { ...commonIndexers, ...options.indexers },
    }, deps);
    // The informer of a resource that this version lacks is never started, and so stays empty.
    if (served === null) return informer;
    // The cast is safe because these informers are read only through fields common to all objects.
    all.push({ info: served, informer: informer as unknown as Informer<KubeObject> });
    return informer;
  }
  const informers = openInformers(addInformer, features);
  // A new leader waits only for these. The metadata-only informers may sync while it runs.
  const synced = Promise.all(all.map(({ informer }) => informer.synced)).then(() => {});
  const onlyMetadata = { transform: ({ metadata }: KubeObject) => metadataOnlyObject(metadata) };
  const read = new Set(all.map(({ info }) => info));
  for (const info of storedResources(features)) {
    // Skip Events, which are numerous and take no part in ownership (upstream's DefaultIgnoredResources).
    if (info.kind === "Event" || read.has(info)) continue;
    // The quota controller reads DeviceClasses, and waits for them itself.
    addInformer<KubeObject>(info, info === resources.deviceClasses ? {} : onlyMetadata);
  }
  const snapshotOptions = {
    transform: withoutManagedFields,
    indexers: { ...commonIndexers, ...storageIndexers.snapshots },
  };
  const custom = watchCustomResources(
    informers.customResourceDefinitions,
    (info) =>
      createInformer<KubeObject>(
        client,
        info,
        {
          ...(info.group === verticalAutoscalers.group ? { transform: withoutManagedFields } : onlyMetadata),
          indexers: commonIndexers,
          ...(info.group === snapshotGroup ? snapshotOptions : {}),
          gatherMs: limits.watchBatchMs,
        },
        deps,
      ),
  );
  return {
    ...informers,
    features,
    get all() {
      return [...all, ...custom.watched()];
    },
    onWatched(listener) {
      for (const watched of all) listener(watched);
      custom.onWatched(listener);
    },
    onUndefined: custom.onUndefined,
    start: () => all.forEach(({ informer }) => informer.start()),
    stop() {
      for (const { informer } of all) informer.stop();
      custom.stop();
    },
    synced,
  };
}

type Inform = <T extends KubeObject>(info: ResourceInfo, options?: InformerOptions<T>) => Informer<T>;

function openInformers(inform: Inform, features: Features) {
  const isServed = (info: ResourceInfo) => servedResource(features, info) !== null;
  return {
    certificateSigningRequests: inform<CertificateSigningRequest>(resources.certificateSigningRequests),
    clusterRoles: inform<ClusterRole>(resources.clusterRoles),
    configMaps: inform<ConfigMap>(resources.configMaps, { transform: withoutUnreadData }),
    controllerRevisions: inform<ControllerRevision>(resources.controllerRevisions, { indexers: controllerIndexers }),
    cronJobs: inform<CronJob>(resources.cronJobs),
    csiDrivers: inform<CSIDriver>(resources.csiDrivers),
    csiNodes: inform<CSINode>(resources.csiNodes),
    csiStorageCapacities: inform<CSIStorageCapacity>(resources.csiStorageCapacities),
    customResourceDefinitions: inform<CustomResourceDefinition>(resources.customResourceDefinitions, {
      transform: withoutSchemas,
    }),
    daemonSets: inform<DaemonSet>(resources.daemonSets),
    deployments: inform<Deployment>(resources.deployments),
    deviceTaintRules: inform<DeviceTaintRule>(resources.deviceTaintRules),
    endpoints: inform<Endpoints>(resources.endpoints),
    endpointSlices: inform<EndpointSlice>(resources.endpointSlices, {
      indexers: {
        [index.service]: ({ metadata }) => {
          const name = metadata?.labels?.[serviceNameLabel];
          return name === undefined ? [] : [`${metadata?.namespace ?? ""}/${name}`];
        },
      },
    }),
    horizontalPodAutoscalers: inform<V2HorizontalPodAutoscaler>(resources.horizontalPodAutoscalers),
    ipAddresses: inform<IPAddress>(resources.ipAddresses),
    jobs: inform<Job>(resources.jobs, { indexers: controllerIndexers }),
    leases: inform<Lease>(resources.leases, { gatherMs: limits.leaseWatchBatchMs }),
    namespaces: inform<Namespace>(resources.namespaces),
    nodes: inform<Node>(resources.nodes, { indexers: storageIndexers.nodes }),
    persistentVolumeClaims: inform<PersistentVolumeClaim>(resources.persistentVolumeClaims, {
      indexers: {
        ...storageIndexers.claims,
        [index.namedVolume]: ({ spec }) => spec?.volumeName ? [spec.volumeName] : [],
        [index.pendingClass]: (claim) => claim.status?.phase === "Bound" ? [] : [storageClassNameOf(claim) ?? ""],
      },
    }),
    persistentVolumes: inform<PersistentVolume>(resources.persistentVolumes, {
      indexers: {
        ...storageIndexers.volumes,
        [index.claimed]: ({ spec }) =>
          spec?.claimRef === undefined ? [] : [`${spec.claimRef.namespace}/${spec.claimRef.name}`],
        [index.freeClass]: (volume) => volume.spec?.claimRef === undefined ? [storageClassNameOf(volume) ?? ""] : [],
      },
    }),
    podDisruptionBudgets: inform<PodDisruptionBudget>(resources.podDisruptionBudgets),
    pods: inform<Pod>(resources.pods, {
      busyGatherMs: limits.busyPodsWatchBatchMs,
      indexers: {
        ...controllerIndexers,
        [index.node]: (pod) => pod.spec?.nodeName ? [pod.spec.nodeName] : [],
        [index.label]: ({ metadata }) => labelKeysOf(metadata?.namespace, metadata?.labels),
        [index.claim]: claimKeysOf,
        [index.devices]: ({ metadata, spec }) =>
          (spec?.resourceClaims ?? []).map((it) =>
            `${metadata?.namespace}/${it.resourceClaimName ?? it.resourceClaimTemplateName}`
          ),
      },
    }),
    replicaSets: inform<ReplicaSet>(resources.replicaSets, { indexers: controllerIndexers }),
    replicationControllers: inform<ReplicationController>(resources.replicationControllers, {
      indexers: controllerIndexers,
    }),
    resourceClaims: inform<ResourceV1ResourceClaim>(resources.resourceClaims, {
      indexers: {
        [index.user]: (claim) => podsReferencedBy(claim).map(({ uid }) => uid),
        [index.pool]: ({ status }) =>
          (status?.allocation?.devices?.results ?? []).map(({ driver, pool }) => `${driver}/${pool}`),
      },
    }),
    resourceClaimTemplates: inform<ResourceClaimTemplate>(resources.resourceClaimTemplates),
    resourceSlices: inform<ResourceSlice>(resources.resourceSlices, {
      indexers: { [index.pool]: ({ spec }) => [`${spec.driver}/${spec.pool?.name}`] },
    }),
    resourceQuotas: inform<ResourceQuota>(resources.resourceQuotas),
    secrets: inform<Secret>(resources.secrets, { transform: onlyTokens }),
    services: inform<Service>(resources.services, {
      indexers: {
        [index.label]: ({ metadata, spec }) => labelKeysOf(metadata?.namespace, spec?.selector).slice(0, 1),
        [index.clusterAddress]: allocatedClusterIps,
        [index.ingressAddress]: ingressAddresses,
        [index.awaitedAddress]: (service) =>
          wantsLoadBalancer(service) && ingressAddresses(service).length === 0
            ? [service.spec?.loadBalancerIP ?? ""]
            : [],
      },
    }),
    serviceAccounts: inform<ServiceAccount>(resources.serviceAccounts),
    serviceCidrs: inform<ServiceCIDR>(resources.serviceCidrs),
    statefulSets: inform<StatefulSet>(resources.statefulSets),
    storageClasses: inform<StorageClass>(resources.storageClasses),
    trustBundles: isServed(resources.clusterTrustBundles)
      ? inform<V1beta1ClusterTrustBundle>(resources.clusterTrustBundles)
      : undefined,
    podCertificateRequests: isServed(resources.podCertificateRequests)
      ? inform<V1beta1PodCertificateRequest>(resources.podCertificateRequests)
      : undefined,
    storageMigrations: isServed(resources.storageVersionMigrations)
      ? inform<V1beta1StorageVersionMigration>(resources.storageVersionMigrations)
      : undefined,
    volumeAttachments: inform<VolumeAttachment>(resources.volumeAttachments, { indexers: storageIndexers.attachments }),
    volumeAttributesClasses: inform<VolumeAttributesClass>(resources.volumeAttributesClasses),
  };
}

function metadataOnlyObject(metadata: KubeObject["metadata"]): KubeObject {
  return withoutManagedFields(metadata === undefined ? {} : { metadata });
}

/** Drops a CRD's schemas, which are large and never read. It copies, because the abridged simulation shares objects. */
function withoutSchemas(definition: CustomResourceDefinition): CustomResourceDefinition {
  const versions = definition.spec.versions.map(({ schema: _, ...version }) => version);
  return withoutManagedFields({ ...definition, spec: { ...definition.spec, versions } });
}

/** Removes managedFields in place, which is safe because an object that has them is freshly parsed and not shared. */
export function withoutManagedFields<T extends KubeObject>(object: T): T {
  if (object.metadata !== undefined) delete object.metadata.managedFields;
  return object;
}

/** Drops the content of every Secret except for the tokens that the controllers manage. */
function onlyTokens(secret: Secret): Secret {
  return isTokenSecret(secret) || accountNameOf(secret) !== undefined
    ? withoutManagedFields(secret)
    : metadataOnlyObject(secret.metadata);
}

function withoutUnreadData(configMap: ConfigMap): ConfigMap {
  return configMap.metadata?.name === rootCaName || keyOf(configMap) === clusterInfoKey
    ? withoutManagedFields(configMap)
    : metadataOnlyObject(configMap.metadata) as ConfigMap;
}
