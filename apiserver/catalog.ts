import { type ResourceInfo, withReviews } from "../api/resources.ts";
import { isServed } from "../api/versions/apis.ts";
import type { Features } from "../api/versions/mod.ts";
import type { RemoteVersion } from "./aggregation/remote.ts";
import type { Json } from "../api/json_value.ts";
import type { Strategy } from "./registry/strategy.ts";
import { bindings, componentStatuses } from "./unstored_resources.ts";

/** A resource registered at runtime by a CRD, with the metadata that built-in kinds have in static tables. */
export interface DynamicResource {
  readonly info: ResourceInfo;
  readonly strategy: Strategy;
  /** Builds a fresh copy of the resource's complete OpenAPI v3 schema. */
  readonly openApi: () => Json;
  /** Returns a hash of the schema that is identical on every server. */
  readonly openApiHash: () => string;
}

/** Returns the lookup key `group/version/resource`. */
export function resourceName(group: string, version: string, resource: string): string {
  return `${group}/${version}/${resource}`;
}

/** The currently served resources, both built-in and custom. Derived data is cached per `generation`. */
export class ResourceCatalog {
  readonly features: Features;
  readonly stored: readonly ResourceInfo[];
  /** All built-in resources, including virtual ones that have no storage. */
  readonly builtin: readonly ResourceInfo[];
  readonly #builtinByName: ReadonlyMap<string, ResourceInfo>;
  readonly #builtinVersions: ReadonlySet<string>;
  #all: readonly ResourceInfo[];
  #dynamic: ReadonlyMap<string, DynamicResource> = new Map();
  #byType: ReadonlyMap<string, DynamicResource> = new Map();
  #dynamicVersions: ReadonlySet<string> = new Set();
  #remotes: ReadonlyMap<string, RemoteVersion> = new Map();
  readonly #listeners = new Set<() => void>();
  /** Also covers removed resources, because requests for them may still be in flight. */
  readonly #strategies = new WeakMap<ResourceInfo, Strategy>();
  #generation = 0;

  /** @param known the stored resources, of which only those of this version of Kubernetes are served */
  constructor(known: readonly Strategy[], features: Features) {
    this.features = features;
    this.stored = known.map(({ info }) => info).filter((info) => isServed(features, info));
    for (const strategy of known) this.#strategies.set(strategy.info, strategy);
    this.builtin = this.#all = [...withReviews(this.stored), bindings, componentStatuses];
    this.#builtinByName = new Map(this.builtin.map((it) => [resourceName(it.group, it.version, it.resource), it]));
    this.#builtinVersions = new Set(this.builtin.map((info) => `${info.group}/${info.version}`));
  }

  /** A counter that increases whenever the served resources change. */
  get generation(): number {
    return this.#generation;
  }

  /** Every served resource, in discovery order: the built-in ones first. */
  get resources(): readonly ResourceInfo[] {
    return this.#all;
  }

  find(group: string, version: string, resource: string): ResourceInfo | undefined {
    const name = resourceName(group, version, resource);
    return this.#builtinByName.get(name) ?? this.#dynamic.get(name)?.info;
  }

  get remotes(): readonly RemoteVersion[] {
    return [...this.#remotes.values()];
  }

  remote(group: string, version: string): RemoteVersion | undefined {
    return this.#remotes.size === 0 ? undefined : this.#remotes.get(`${group}/${version}`);
  }

  setRemotes(all: readonly RemoteVersion[]): void {
    this.#remotes = new Map(all.map((it) => [`${it.group}/${it.version}`, it]));
    this.#generation++;
  }

  /** Returns whether this server itself serves any resource of the group version. */
  hasLocal(group: string, version: string): boolean {
    return this.#builtinVersions.has(`${group}/${version}`) || this.isDynamic(group, version);
  }

  /** Calls `listener` whenever the custom resources are replaced. Returns an unsubscribe function. */
  onReplace(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Looks up a custom resource by `ResourceInfo.type`. Returns undefined for built-in types. */
  dynamic(type: string): DynamicResource | undefined {
    return this.#byType.get(type);
  }

  strategy(info: ResourceInfo): Strategy | undefined {
    return this.#strategies.get(info);
  }

  isDynamic(group: string, version: string): boolean {
    return this.#dynamicVersions.has(`${group}/${version}`);
  }

  /** Replaces all custom resources. `all` must be in discovery order, with preferred versions first. */
  replace(all: readonly DynamicResource[]): void {
    this.#dynamic = new Map(
      all.map((it) => [resourceName(it.info.group, it.info.version, it.info.resource), it]),
    );
    this.#byType = new Map(all.map((it) => [it.info.type, it]));
    this.#dynamicVersions = new Set(all.map(({ info }) => `${info.group}/${info.version}`));
    this.#all = [...this.builtin, ...all.map(({ info }) => info)];
    for (const { info, strategy } of all) this.#strategies.set(info, strategy);
    this.#generation++;
    for (const listener of this.#listeners) listener();
  }
}
