import { renewalDelayMs } from "../../base/aligned_delay.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../base/bytes.ts";
import type { KubeObject } from "../../api/meta.ts";
import { endpoints, endpointSlices, type ResourceInfo, services } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import type { Timer } from "../../platform/mod.ts";
import { type LeaseId, StoreError } from "../../store/types.ts";
import { equalJson, isRecord, numberOrZero, text } from "../../api/json_value.ts";
import type { ServerConfig } from "../config.ts";
import type { Log, Timers } from "../../platform/mod.ts";
import type { QuorumCheck } from "../quorum_check.ts";
import { create } from "../registry/create.ts";
import { modifyWithRetry, type WriteIntent } from "../registry/write.ts";
import { loopbackUser } from "../authn/user.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { StoreFeed } from "../watchcache/feed.ts";
import type { WriteDeps } from "../registry/writing.ts";
import { createKubernetesService } from "./objects.ts";

type Deps = WriteDeps & {
  readonly config: ServerConfig;
  readonly log: Log;
  readonly timers: Timers;
  readonly feed: StoreFeed;
  readonly quorum: QuorumCheck;
};

const prefix = "/registry/masterleases/";

/**
 * Keeps the `kubernetes` Service's EndpointSlice and Endpoints in sync with the running apiservers, like upstream's
 * lease reconciler. Each server holds a leased key and writes both objects from all such keys.
 */
export class EndpointReconciler {
  readonly #registry: Deps;
  readonly #periodMs: number;
  #lease: LeaseId | null = null;
  #timer: Timer | null = null;
  #stopped = false;
  /** The store's revision when the servers' keys were last read and published, and the two objects' revisions then. */
  #published: { readonly revision: number; readonly objects: readonly (number | undefined)[] } | null = null;

  constructor(registry: Deps) {
    this.#registry = registry;
    this.#periodMs = registry.config.timers.endpointReconcileMs ?? 10_000;
  }

  /** Resolves after the first reconciliation. */
  async start(): Promise<void> {
    await this.#reconcile();
  }

  /** Revokes this server's lease. The other servers remove its endpoint when they next reconcile. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    const lease = this.#lease;
    this.#lease = null;
    if (lease === null) return;
    try {
      await this.#registry.store.store.leaseRevoke(lease);
    } catch (error) {
      // The lease will expire anyway.
      this.#registry.log.debug("Cannot revoke the endpoint lease", { error: String(error) });
    }
  }

  async #reconcile(): Promise<void> {
    try {
      await this.#renew();
      if (!this.#isPublished()) await this.#publish();
      if (this.#lacksService()) await createKubernetesService(this.#registry);
    } catch (error) {
      this.#registry.log.warn("Cannot reconcile the kubernetes endpoints", { error: String(error) });
      // An apiserver that nobody probes learns of a lost quorum only here.
      if (!this.#stopped) void this.#registry.quorum.refresh();
    }
    if (this.#stopped) return;
    const { clock, timers } = this.#registry;
    this.#timer = timers.schedule(renewalDelayMs(clock.now(), this.#periodMs), () => void this.#reconcile());
  }

  /** `kubectl delete services --all` deletes this Service too, and upstream then creates it again. */
  #lacksService(): boolean {
    const registry = this.#registry;
    return registry.feed.synced && registry.strategy(services).cache.get("default", "kubernetes") === undefined;
  }

  async #renew(): Promise<void> {
    const { store, config } = this.#registry;
    if (this.#lease !== null) {
      try {
        await store.store.leaseKeepAlive(this.#lease);
        return;
      } catch (error) {
        if (!(error instanceof StoreError) || error.code !== "LeaseNotFound") throw error;
        this.#lease = null;
      }
    }
    this.#published = null;
    const lease = await store.leaseGrant(Math.max(1, Math.ceil((this.#periodMs * 1.5) / 1000)));
    const key = utf8(`${prefix}${config.name}`);
    const value = utf8(JSON.stringify(config.advertise));
    await store.store.txn({ compare: [], success: [{ kind: "put", key, value, lease }], failure: [] });
    if (this.#stopped) return;
    this.#lease = lease;
  }

  /** Whether the watch has shown no change since the last publication. A read would wake every member of the store. */
  #isPublished(): boolean {
    const { feed } = this.#registry;
    const published = this.#published;
    return published !== null && feed.synced && feed.uncachedRevision <= published.revision &&
      this.#objectRevisions().every((revision, i) => revision !== undefined && revision === published.objects[i]);
  }

  #objectRevisions(): (number | undefined)[] {
    return [endpointSlices, endpoints].map((info) =>
      this.#registry.strategy(info).cache.get("default", "kubernetes")?.revision
    );
  }

  /** Returns the sorted addresses of the running apiservers that advertise this server's port. */
  async #liveAddresses(): Promise<{ addresses: string[]; revision: number }> {
    const key = utf8(prefix);
    const found = await this.#registry.store.range({ key, rangeEnd: prefixEnd(key) });
    const addresses = new Set<string>();
    for (const kv of found.kvs) {
      const value: unknown = JSON.parse(fromUtf8(kv.value));
      if (isRecord(value) && numberOrZero(value["port"]) === this.#registry.config.advertise.port) {
        addresses.add(text(value["address"]));
      }
    }
    return { addresses: [...addresses].sort(), revision: found.revision };
  }

  async #publish(): Promise<void> {
    this.#published = null;
    const objects = this.#objectRevisions();
    const { addresses, revision } = await this.#liveAddresses();
    const { port } = this.#registry.config.advertise;
    await this.#write(endpointSlices, sliceOf(addresses, port), ["endpoints", "ports"]);
    await this.#write(endpoints, endpointsOf(addresses, port), ["subsets"]);
    this.#published = { revision, objects };
  }

  /** Creates the object, or updates the top-level fields named in `content`. */
  async #write(info: ResourceInfo, wanted: KubeObject, content: readonly string[]): Promise<void> {
    const registry = this.#registry;
    const strategy = registry.strategy(info);
    const context = { user: loopbackUser, dryRun: false, warnings: [] };
    const target = { strategy, namespace: "default", name: "kubernetes" };
    const changed = Object.fromEntries(content.map((field) => [field, fields(wanted)[field]]));
    const isCurrent = (object: KubeObject) =>
      content.every((field) => equalJson(fields(object)[field], changed[field]));
    const cached = strategy.cache.get("default", "kubernetes");
    // If a stale cache hides a difference, the next reconciliation repairs it.
    if (cached !== undefined && isCurrent(parseCached(cached))) return;
    if (cached === undefined) {
      try {
        await create(registry, context, strategy, "default", wanted);
        return;
      } catch (error) {
        if (!(error instanceof ApiError) || error.reason !== "AlreadyExists") throw error;
      }
    }
    await modifyWithRetry(registry, context, {
      ...target,
      next: ({ object }): WriteIntent => {
        if (object === null) return { kind: "put", object: wanted };
        if (isCurrent(object)) return { kind: "keep" };
        const next = Object.assign(structuredClone(object), changed);
        if (info === endpointSlices) {
          next.metadata = { ...next.metadata, generation: (object.metadata?.generation ?? 0) + 1 };
        }
        return { kind: "put", object: next };
      },
    });
  }
}

function fields(object: KubeObject): Readonly<Record<string, unknown>> {
  return { ...object };
}

function sliceOf(addresses: readonly string[], port: number): KubeObject {
  const slice = {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      name: "kubernetes",
      namespace: "default",
      labels: { "kubernetes.io/service-name": "kubernetes" },
    },
    addressType: "IPv4",
    endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
    ports: [{ name: "https", port, protocol: "TCP" }],
  };
  return slice;
}

function endpointsOf(addresses: readonly string[], port: number): KubeObject {
  const object = {
    apiVersion: "v1",
    kind: "Endpoints",
    // The EndpointSlice is written directly, so disable mirroring.
    metadata: {
      name: "kubernetes",
      namespace: "default",
      labels: { "endpointslice.kubernetes.io/skip-mirror": "true" },
    },
    subsets: [{ addresses: addresses.map((ip) => ({ ip })), ports: [{ name: "https", port, protocol: "TCP" }] }],
  };
  return object;
}
