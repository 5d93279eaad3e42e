import type { EndpointSlice, Service } from "../../api/gen/types.ts";
import { isBeingDeleted, type KubeObject } from "../../api/meta.ts";
import { importNameLabel, type ServiceExport, type ServiceImport } from "../../api/multicluster.ts";
import { endpointSlices, namespaces, type ResourceInfo, services } from "../../api/resources.ts";
import {
  createInformer,
  type Informer,
  type InformerDeps,
  keyOf,
  keysByLabel,
  type RestClient,
  splitKey,
} from "../../client/mod.ts";
import { onChange } from "../context.ts";
import { derivedServiceName, type ImportTarget } from "./core/imports.ts";
import { manager, serviceNameLabel, sliceManagedByLabel, type SourceObjects } from "./core/types.ts";
import type { ServedResources } from "./install.ts";

/** Keys are the `namespace/name` of an exported Service. */
export interface CacheEvents {
  exportChanged(key: string): void;
  /** Called when a Service or its endpoints change, whether or not it is exported. */
  serviceChanged(key: string): void;
  importChanged(key: string): void;
  namespaceAdded(name: string): void;
}

function isCopy(slice: Readonly<KubeObject>): boolean {
  return slice.metadata?.labels?.[sliceManagedByLabel] === manager;
}

/** The informers of one member. Their caches remain readable after `stop`. */
export class MemberCache {
  readonly resources: ServedResources;
  readonly #namespaces: Informer<KubeObject>;
  readonly #services: Informer<Service>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #exports: Informer<ServiceExport>;
  readonly #imports: Informer<ServiceImport>;
  readonly #all: Pick<Informer<KubeObject>, "start" | "stop" | "synced">[] = [];

  constructor(rest: RestClient, resources: ServedResources, deps: InformerDeps) {
    this.resources = resources;
    const watch = <T extends KubeObject>(info: ResourceInfo, indexers = {}) => {
      const informer = createInformer<T>(rest, info, { indexers }, deps);
      this.#all.push(informer);
      return informer;
    };
    this.#namespaces = watch(namespaces);
    this.#services = watch(services);
    this.#slices = watch(endpointSlices, { source: sourceKeys, copy: copyKeys });
    this.#exports = watch(resources.exports);
    this.#imports = watch(resources.imports);
  }

  /** Starts the informers and resolves when all have synced. Never resolves if stopped first. */
  async start(): Promise<void> {
    for (const informer of this.#all) informer.start();
    await Promise.all(this.#all.map(({ synced }) => synced));
  }

  stop(): void {
    for (const informer of this.#all) informer.stop();
  }

  /** Reports every object that is cached, and then each change. */
  subscribe(events: CacheEvents): void {
    this.#namespaces.subscribe({ added: (namespace) => events.namespaceAdded(keyOf(namespace)) });
    onChange(this.#services, (service) => {
      events.serviceChanged(keyOf(service));
      keysByLabel(service, importNameLabel).forEach(events.importChanged);
      // A user's Service may occupy the name that a derived Service needs.
      const taken = keyOf(service).replace("/derived-", "/");
      if (taken !== keyOf(service)) events.importChanged(taken);
    });
    onChange(this.#slices, (slice) => {
      sourceKeys(slice).forEach(events.serviceChanged);
      copyKeys(slice).forEach(events.importChanged);
    });
    onChange(this.#exports, (object) => events.exportChanged(keyOf(object)));
    onChange(this.#imports, (object) => events.importChanged(keyOf(object)));
  }

  isExported(key: string): boolean {
    return this.#exports.get(key) !== undefined;
  }

  exportedKeys(): string[] {
    return this.#exports.list().map(keyOf);
  }

  importedKeys(): string[] {
    return [
      ...this.#imports.list().map(keyOf),
      ...this.#services.list().flatMap((service) => keysByLabel(service, importNameLabel)),
      ...this.#slices.list().flatMap(copyKeys),
    ];
  }

  source(key: string): SourceObjects {
    const slices = this.#slices.byIndex("source", key);
    return { service: this.#services.get(key), serviceExport: this.#exports.get(key), slices };
  }

  importer(cluster: string, key: string): Omit<ImportTarget, "hubId"> {
    const { namespace = "", name } = splitKey(key);
    const found = this.#namespaces.get(namespace);
    return {
      cluster,
      namespace,
      name,
      hasNamespace: found !== undefined && !isBeingDeleted(found),
      isOnLoopback: this.#services.get("default/kubernetes")?.spec?.clusterIP?.startsWith("127.") === true,
      serviceImport: this.#imports.get(key),
      derived: this.#services.get(`${namespace}/${derivedServiceName(name)}`),
      slices: this.#slices.byIndex("copy", key),
    };
  }
}

/** Excludes imported slices, so that they are never exported again. */
function sourceKeys(slice: Readonly<KubeObject>): string[] {
  return isCopy(slice) ? [] : keysByLabel(slice, serviceNameLabel);
}

function copyKeys(slice: Readonly<KubeObject>): string[] {
  return isCopy(slice) ? keysByLabel(slice, importNameLabel) : [];
}
