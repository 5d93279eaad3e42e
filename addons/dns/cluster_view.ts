import type { EndpointSlice, Namespace, Pod, Service } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { importNameLabel } from "../../api/multicluster.ts";
import { endpointSlices, namespaces, pods, type ResourceInfo, services } from "../../api/resources.ts";
import { createInformer, type Informer, type InformerDeps, keysByLabel, type RestClient } from "../../client/mod.ts";
import { addressKey } from "./core/addresses.ts";
import { clusterIpsOf } from "./core/cluster.ts";
import type { ClusterView } from "./types.ts";

export interface WatchedCluster extends ClusterView {
  readonly synced: Promise<void>;
  readonly hasSynced: boolean;
  /** Counts the changes to all watched objects so far. */
  readonly changes: number;
  /** Starts watching all pods on the first call. This is opt-in because the watch is expensive. */
  watchPods(): Promise<void>;
  stop(): void;
}

const serviceLabel = "kubernetes.io/service-name";

/** Drops managedFields and annotations, which DNS never reads, to save memory. */
function stripMetadata<T extends KubeObject>(object: T): T {
  const { managedFields: _managed, annotations: _annotations, ...metadata } = object.metadata ?? {};
  return { ...object, metadata };
}

/** Watches the objects that have DNS names, so that responses reflect changes immediately. */
export function watchCluster(deps: InformerDeps & { readonly client: RestClient }): WatchedCluster {
  const { client, clock } = deps;
  let serial = Math.floor(clock.now() / 1000);
  let changes = 0;
  const changed = () => {
    changes++;
    serial = Math.max(serial, Math.floor(clock.now() / 1000));
  };
  function watch<T extends KubeObject>(
    info: ResourceInfo,
    transform: (object: T) => T,
    indexers: Readonly<Record<string, (object: Readonly<T>) => readonly string[]>>,
  ): Informer<T> {
    const informer = createInformer<T>(client, info, { transform, indexers }, deps);
    informer.subscribe({ added: changed, updated: changed, deleted: changed });
    informer.start();
    return informer;
  }
  const informersByKind = {
    namespaces: watch<Namespace & KubeObject>(namespaces, stripMetadata, {}),
    services: watch<Service & KubeObject>(services, stripMetadata, {
      address: (service) => clusterIpsOf(service).map(addressKey),
      import: (service) => keysByLabel(service, importNameLabel),
    }),
    slices: watch<EndpointSlice & KubeObject>(endpointSlices, stripMetadata, {
      service: (slice) => keysByLabel(slice, serviceLabel),
      import: (slice) => keysByLabel(slice, importNameLabel),
      address: ({ endpoints }) => (endpoints ?? []).flatMap((each) => (each.addresses ?? []).map(addressKey)),
    }),
  };
  let imports = 0;
  const count = (service: Readonly<Service>) => keysByLabel(service, importNameLabel).length;
  informersByKind.services.subscribe({
    added: (service) => imports += count(service),
    updated: (old, service) => imports += count(service) - count(old),
    deleted: (service) => imports -= count(service),
  });
  let podInformer: Informer<Pod & KubeObject> | null = null;
  const informers = Object.values(informersByKind);

  return {
    synced: Promise.all(informers.map((each) => each.synced)).then(() => {}),
    get hasSynced() {
      return informers.every((each) => each.hasSynced);
    },
    get changes() {
      return changes;
    },
    get serial() {
      return serial;
    },
    hasNamespace: (name) => informersByKind.namespaces.get(name) !== undefined,
    service: (key) => informersByKind.services.get(key),
    slices: (key) => informersByKind.slices.byIndex("service", key),
    importedService: (key) => informersByKind.services.byIndex("import", key)[0],
    importedSlices: (key) => informersByKind.slices.byIndex("import", key),
    get hasImports() {
      return imports > 0;
    },
    servicesAt: (address) => informersByKind.services.byIndex("address", address),
    slicesAt: (address) => informersByKind.slices.byIndex("address", address),
    hasPod: (namespace, address) =>
      (podInformer?.byIndex("address", `${namespace}/${addressKey(address)}`) ?? []).length > 0,
    watchPods() {
      podInformer ??= watch<Pod & KubeObject>(pods, ({ spec: _, ...pod }) => stripMetadata(pod), {
        address: ({ metadata, status }) =>
          (status?.podIPs ?? []).map(({ ip }) => `${metadata?.namespace}/${addressKey(ip)}`),
      });
      return podInformer.synced;
    },
    stop() {
      for (const informer of [...informers, ...(podInformer === null ? [] : [podInformer])]) informer.stop();
    },
  };
}
