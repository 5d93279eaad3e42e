import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { customResourceDefinitions } from "../../api/resources.ts";
import { compareVersions } from "../discovery/versions.ts";
import type { DynamicResource } from "../catalog.ts";
import type { ReadDeps } from "../registry/context.ts";
import type { WriteDeps } from "../registry/writing.ts";
import type { WebhookCaller } from "../webhook_client.ts";
import type { ResourceCatalog } from "../catalog.ts";
import type { ExpressionCache } from "../../api/cel/expressions.ts";
import type { Log } from "../../platform/mod.ts";
import { waitForCache } from "../registry/list.ts";
import { type CachedObject, parseCached } from "../watchcache/cached.ts";
import type { ResourceCache, Subscriber } from "../watchcache/resource_cache.ts";
import { cleanUp } from "./clean_up.ts";
import { customStrategy } from "./custom_strategy.ts";
import type { IdleEvictingCache } from "../idle_cache.ts";
import { CoalescingRunner } from "../loop.ts";
import { isServable } from "./names.ts";
import { DefinitionSource } from "./source.ts";
import { publishStatus } from "./status.ts";
import { webhookConversion } from "./webhook_conversion.ts";

type Deps = WriteDeps & ReadDeps & WebhookCaller & {
  readonly catalog: ResourceCatalog;
  readonly expressions: ExpressionCache;
  readonly log: Log;
};

interface KnownDefinition {
  /** A digest of the CRD fields that affect serving. When it changes, the resources are rebuilt. */
  readonly fingerprint: string;
  readonly source: DefinitionSource;
}

/**
 * Serves the resources that CRDs define. A changed CRD gets new strategies and caches, which ends existing watches so
 * that clients relist. Every apiserver runs this from its own watch cache; the first status write wins.
 */
export class CrdController implements Subscriber {
  readonly trigger = null;
  readonly #registry: Deps;
  readonly #idleCache: IdleEvictingCache;
  readonly #cache: ResourceCache;
  readonly #serveLoop: CoalescingRunner;
  readonly #statusLoop: CoalescingRunner;
  readonly #cleanupLoop: CoalescingRunner;
  #knownDefinitions: ReadonlyMap<string, KnownDefinition> = new Map();
  #servedResources: ReadonlyMap<DefinitionSource, readonly DynamicResource[]> = new Map();
  /** Maps each API group to the state of its CRDs when their statuses were last reconciled. */
  #reportedStatuses: ReadonlyMap<string, string> = new Map();
  #stopped = false;

  /** @param idle caches the compiled schemas */
  constructor(registry: Deps, idle: IdleEvictingCache) {
    this.#registry = registry;
    this.#idleCache = idle;
    this.#cache = registry.strategy(customResourceDefinitions).cache;
    this.#serveLoop = new CoalescingRunner("serve custom resources", () => this.#serveAll(), registry);
    this.#statusLoop = new CoalescingRunner("report on definitions", () => this.#reportAll(), registry);
    this.#cleanupLoop = new CoalescingRunner("delete the instances of definitions", () => this.#cleanAll(), registry);
  }

  /** Resolves when all existing CRDs are served. The feed must have started. */
  async start(): Promise<void> {
    this.#cache.subscribe(this);
    this.#triggerLoops();
    await this.#serveLoop.idle();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cache.unsubscribe(this);
    await Promise.all([this.#serveLoop.stop(), this.#statusLoop.stop(), this.#cleanupLoop.stop()]);
  }

  caches(): ResourceCache[] {
    return [...this.#servedResources.values()].flat().map(({ strategy }) => strategy.cache);
  }

  /** Waits until all CRDs at the store's current revision are served. Never rejects. */
  async caughtUp(): Promise<void> {
    try {
      await waitForCache(this.#registry.feed, await this.#registry.gate.revision());
      await this.#serveLoop.idle();
    } catch {
      // The store is unreachable, so use the cache as it is.
    }
  }

  offer(): void {
    this.#triggerLoops();
  }

  bookmark(): void {}

  end(): void {
    if (this.#stopped) return;
    this.#cache.subscribe(this);
    this.#triggerLoops();
  }

  #triggerLoops(): void {
    if (this.#cache.size === 0 && this.#servedResources.size === 0) return;
    this.#serveLoop.kick();
    this.#statusLoop.kick();
    this.#cleanupLoop.kick();
  }

  /** Returns the cached CRDs. Only changed ones are parsed, since together they may take 100 MB. */
  #sources(): DefinitionSource[] {
    const next = new Map<string, KnownDefinition>();
    for (const cached of this.#cache.list("")) {
      const known = this.#knownDefinitions.get(cached.name);
      next.set(cached.name, known?.source.cached === cached ? known : this.#read(cached, known));
    }
    this.#knownDefinitions = next;
    return [...next.values()].map(({ source }) => source);
  }

  #read(cached: CachedObject, known: KnownDefinition | undefined): KnownDefinition {
    const definition = parseCached<CustomResourceDefinition>(cached);
    const { metadata, status } = definition;
    const { expressions } = this.#registry;
    // Deletion also increments the generation. Discount it, so that watches survive to see the objects deleted.
    const changes = (metadata?.generation ?? cached.revision) - (metadata?.deletionTimestamp === undefined ? 0 : 1);
    const fingerprint = JSON.stringify([metadata?.uid, changes, status?.acceptedNames]);
    if (known?.fingerprint !== fingerprint) {
      return { fingerprint, source: new DefinitionSource(cached, definition, { idle: this.#idleCache, expressions }) };
    }
    known.source.renew(cached, definition);
    return known;
  }

  async #serveAll(): Promise<void> {
    const next = new Map<DefinitionSource, readonly DynamicResource[]>();
    const addedResources: DynamicResource[] = [];
    for (const source of this.#sources()) {
      if (!isServable(source.outline)) continue;
      let resources = this.#servedResources.get(source);
      if (resources === undefined) addedResources.push(...resources = this.#buildResources(source));
      next.set(source, resources);
    }
    await Promise.all(addedResources.map(({ strategy }) => this.#registry.feed.add(strategy.cache)));
    const removedSources = [...this.#servedResources].filter(([source]) => !next.has(source));
    this.#servedResources = next;
    if (addedResources.length > 0 || removedSources.length > 0) {
      this.#registry.catalog.replace([...next.values()].flat().sort(inDiscoveryOrder));
    }
    for (const [source, resources] of removedSources) {
      for (const { strategy } of resources) this.#registry.feed.remove(strategy.cache);
      source.drop();
    }
  }

  #buildResources(source: DefinitionSource): DynamicResource[] {
    const convert = webhookConversion(this.#registry, source.outline);
    return source.outline.spec.versions.filter(({ served }) => served).map((version) => {
      const strategy = customStrategy({ source, version, convert });
      const { info } = strategy;
      return {
        info,
        strategy,
        openApi: () => source.openApi(info),
        openApiHash: () => source.openApiHash(info.version),
      };
    });
  }

  /** Updates CRD statuses. Names conflict only within a group, so unchanged groups are skipped. */
  async #reportAll(): Promise<void> {
    const groups = new Map<string, DefinitionSource[]>();
    for (const source of this.#sources()) {
      const { group } = source.outline.spec;
      groups.getOrInsert(group, []).push(source);
    }
    const reported = new Map<string, string>();
    for (const [group, sources] of groups) {
      const state = `${sources.length} ${Math.max(...sources.map(({ cached }) => cached.revision))}`;
      if (this.#reportedStatuses.get(group) !== state) {
        const all = sources.map(({ outline }) => outline);
        for (const definition of all) await publishStatus(this.#registry, definition, all);
      }
      reported.set(group, state);
    }
    this.#reportedStatuses = reported;
  }

  async #cleanAll(): Promise<void> {
    for (const source of this.#sources()) {
      if (source.outline.metadata?.deletionTimestamp === undefined) continue;
      await this.#serveLoop.idle();
      const done = await cleanUp(
        this.#registry,
        source.outline,
        (version) => this.#servedResources.get(source)?.find(({ info }) => info.version === version)?.strategy,
      );
      if (!done) this.#cleanupLoop.kickLater(1000);
    }
  }
}

function inDiscoveryOrder(a: DynamicResource, b: DynamicResource): number {
  if (a.info.group !== b.info.group) return a.info.group < b.info.group ? -1 : 1;
  return compareVersions(a.info.version, b.info.version) || (a.info.resource < b.info.resource ? -1 : 1);
}
