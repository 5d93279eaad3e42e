import { transitionTime } from "../../api/conditions.ts";
import type { APIService } from "../../api/gen/types.ts";
import { apiServices, endpointSlices, type ResourceInfo, services } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { loopbackUser } from "../authn/user.ts";
import { groupVersions } from "../discovery/resources.ts";
import { limits } from "../limits.ts";
import { CoalescingRunner } from "../loop.ts";
import type { ReadDeps } from "../registry/context.ts";
import type { WriteDeps } from "../registry/writing.ts";
import type { RemoteCallDeps } from "./call.ts";
import type { ResourceCatalog } from "../catalog.ts";
import type { Counter, Log, Metrics } from "../../platform/mod.ts";
import { create } from "../registry/create.ts";
import { remove } from "../registry/delete.ts";
import { waitForCache } from "../registry/list.ts";
import { updateManagedFields } from "../registry/managed_fields.ts";
import { modifyWithRetry } from "../registry/write.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { ResourceCache, Subscriber } from "../watchcache/resource_cache.ts";
import { type AvailableCondition, checkAvailability } from "./availability.ts";
import { fetchDiscoveryDocuments } from "./documents.ts";
import { apiServiceName, isApiServiceUpToDate, localApiService, type LocalVersion, managedLabel } from "./local.ts";
import { type RemoteDocuments, remoteSpec, unknownDocuments } from "./remote.ts";

type Deps = RemoteCallDeps & WriteDeps & ReadDeps & { readonly catalog: ResourceCatalog; readonly log: Log };

/**
 * Registers an APIService for each CRD group version, and periodically checks remote APIServices and adds them to
 * discovery. Every apiserver runs this from its own watch cache; the first status write wins.
 */
export class ApiServiceController implements Subscriber {
  readonly trigger = null;
  readonly #registry: Deps;
  readonly #cache: ResourceCache;
  readonly #registerLoop: CoalescingRunner;
  readonly #checkLoop: CoalescingRunner;
  readonly #documents = new Map<string, RemoteDocuments>();
  readonly #backingWatch: BackingWatch;
  readonly #outages: Counter;
  #unsubscribe = () => {};
  readonly #shutdown = new AbortController();

  constructor(registry: Deps, metrics: Metrics) {
    this.#registry = registry;
    this.#cache = registry.strategy(apiServices).cache;
    this.#registerLoop = new CoalescingRunner("register APIServices", () => this.#registerAll(), registry);
    this.#checkLoop = new CoalescingRunner("check APIServices", () => this.#checkAll(), registry);
    this.#backingWatch = new BackingWatch(registry, () => this.#checkLoop.kick());
    const name = "aggregator_unavailable_apiservice";
    this.#outages = metrics.counter(`${name}_total`, "Times that an APIService became unavailable, by reason.");
    const unavailable = metrics.gauge(name, "1 while an APIService is unavailable.");
    metrics.onCollect(() => {
      unavailable.clear();
      for (const each of this.#all()) unavailable.set(isAvailable(each) ? 0 : 1, { name: each.metadata?.name ?? "" });
    });
  }

  /** Requires that the feed is running and that the default APIServices and CRDs are loaded. */
  start(): void {
    this.#cache.subscribe(this);
    this.#unsubscribe = this.#registry.catalog.onReplace(() => {
      this.#registerLoop.kick();
      this.#onChange();
    });
    this.#registerLoop.kick();
    this.#onChange();
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    this.#unsubscribe();
    this.#cache.unsubscribe(this);
    this.#backingWatch.watch([]);
    await Promise.all([this.#registerLoop.stop(), this.#checkLoop.stop()]);
  }

  /** Waits until the cache reaches the store's current revision. Never rejects. */
  async caughtUp(): Promise<void> {
    try {
      await waitForCache(this.#registry.feed, await this.#registry.gate.revision());
    } catch {
      // The store is unreachable, so use the cache as it is.
    }
  }

  offer(): void {
    this.#onChange();
    this.#registerLoop.kick();
  }

  bookmark(): void {}

  end(): void {
    if (this.#shutdown.signal.aborted) return;
    this.#cache.subscribe(this);
    this.#onChange();
  }

  #all(): APIService[] {
    return this.#cache.list("").map((cached) => parseCached<APIService>(cached));
  }

  /** Updates routing immediately, and schedules a refresh of the remote discovery documents. */
  #onChange(): void {
    const remotes = this.#remotes();
    if (remotes.length === 0 && this.#registry.catalog.remotes.length === 0) return;
    this.#publish();
    this.#backingWatch.watch(remotes.map(({ spec }) => spec.service));
    this.#checkLoop.kick();
  }

  /** Returns the remote APIServices, except those whose group version is served locally. */
  #remotes() {
    const { catalog } = this.#registry;
    return this.#all().flatMap((service) => {
      const spec = remoteSpec(service);
      if (spec === null || catalog.hasLocal(spec.group ?? "", spec.version ?? "")) return [];
      return [{ service, spec, name: service.metadata?.name ?? "" }];
    });
  }

  #publish(): void {
    const remotes = this.#remotes();
    for (const name of this.#documents.keys()) {
      if (!remotes.some((it) => it.name === name)) this.#documents.delete(name);
    }
    this.#registry.catalog.setRemotes(remotes.map(({ spec, name }) => ({
      group: spec.group ?? "",
      version: spec.version ?? "",
      groupPriority: spec.groupPriorityMinimum,
      versionPriority: spec.versionPriority,
      ...this.#documents.get(name) ?? unknownDocuments,
    })));
  }

  async #checkAll(): Promise<void> {
    const remotes = this.#remotes();
    let failing = false;
    await Promise.all(remotes.map(async ({ service, spec, name }) => {
      const verdict = await checkAvailability(this.#registry, spec, this.#shutdown.signal);
      if (this.#shutdown.signal.aborted) return;
      const cachedDocuments = this.#documents.get(name) ?? unknownDocuments;
      failing ||= verdict.status !== "True";
      this.#documents.set(
        name,
        verdict.status === "True" ? await this.#fetch(spec, cachedDocuments) : { ...cachedDocuments, fresh: false },
      );
      await this.#report(service, verdict);
    }));
    if (this.#shutdown.signal.aborted || remotes.length === 0) return;
    this.#publish();
    this.#checkLoop.kickLater(failing ? limits.availabilityRetryMs : limits.availabilityMs);
  }

  async #fetch(spec: Parameters<typeof fetchDiscoveryDocuments>[1], known: RemoteDocuments): Promise<RemoteDocuments> {
    try {
      return await fetchDiscoveryDocuments(this.#registry, spec, known, this.#shutdown.signal);
    } catch (error) {
      this.#registry.log.warn("Cannot read what an APIService serves", {
        group: spec.group ?? "",
        error: String(error),
      });
      return { ...known, fresh: false };
    }
  }

  async #report(service: APIService, verdict: AvailableCondition): Promise<void> {
    if (hasAvailability(service, verdict)) return;
    const { metadata } = service;
    if (isAvailable(service) && verdict.status !== "True") {
      this.#outages.add(1, { name: metadata?.name ?? "", reason: verdict.reason });
    }
    const strategy = this.#registry.strategy(apiServices);
    await modifyWithRetry(this.#registry, context, {
      strategy,
      namespace: "",
      name: metadata?.name ?? "",
      next: ({ object }) => {
        const current = object as APIService | null;
        if (current === null || current.metadata?.uid !== metadata?.uid || hasAvailability(current, verdict)) {
          return { kind: "keep" };
        }
        const next = {
          ...withAvailability(current, verdict, this.#registry.clock.now()),
          metadata: { ...current.metadata },
        };
        updateManagedFields(
          this.#registry,
          { ...context, manager: "kube-apiserver" },
          strategy,
          "status",
          next,
          current,
        );
        return { kind: "put", object: next };
      },
    });
  }

  async #registerAll(): Promise<void> {
    const { catalog, clock } = this.#registry;
    const custom: LocalVersion[] = groupVersions(catalog.resources)
      .filter((it) => catalog.isDynamic(it.group, it.version))
      .map(({ group, version }) => ({ group, version, dynamic: true }));
    const desired = new Map(custom.map((it) => [apiServiceName(it), localApiService(it, clock.now())]));
    const existing = new Map(this.#all().map((it) => [it.metadata?.name ?? "", it]));
    for (const [name, object] of desired) {
      const existingService = existing.get(name);
      if (existingService === undefined) await this.#create(object);
      else if (
        existingService.metadata?.labels?.[managedLabel] === "true" && !isApiServiceUpToDate(existingService, object)
      ) {
        await this.#restore(name, object);
      }
    }
    for (const [name, object] of existing) {
      if (object.metadata?.labels?.[managedLabel] === "true" && !desired.has(name)) await this.#remove(name);
    }
  }

  async #create(object: APIService): Promise<void> {
    try {
      await create(this.#registry, context, this.#registry.strategy(apiServices), "", structuredClone(object));
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== "AlreadyExists") throw error;
    }
  }

  async #restore(name: string, wanted: APIService): Promise<void> {
    const next = ({ object }: { object: APIService | null }) =>
      object === null || isApiServiceUpToDate(object, wanted)
        ? { kind: "keep" } as const
        : { kind: "put", object: { ...object, spec: wanted.spec, status: wanted.status } as APIService } as const;
    const strategy = this.#registry.strategy(apiServices);
    await modifyWithRetry(this.#registry, context, {
      strategy,
      namespace: "",
      name,
      next: ({ object }) => next({ object: object as APIService | null }),
    });
  }

  async #remove(name: string): Promise<void> {
    const options = {
      gracePeriodSeconds: undefined,
      propagationPolicy: undefined,
      uid: undefined,
      resourceVersion: undefined,
      dryRun: false,
    };
    try {
      await remove(this.#registry, context, this.#registry.strategy(apiServices), "", name, options);
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== "NotFound") throw error;
    }
  }
}

const context = { user: loopbackUser, dryRun: false, warnings: [] };

function isAvailable({ status }: APIService): boolean {
  return status?.conditions?.some((it) => it.type === "Available" && it.status === "True") === true;
}

function hasAvailability({ status }: APIService, { status: wanted, reason, message }: AvailableCondition): boolean {
  const known = status?.conditions?.find((it) => it.type === "Available");
  return known?.status === wanted && known.reason === reason && known.message === message;
}

function withAvailability(service: APIService, verdict: AvailableCondition, now: number): APIService {
  const conditions = service.status?.conditions ?? [];
  const before = conditions.find((it) => it.type === "Available");
  const condition = { type: "Available", lastTransitionTime: transitionTime(before, verdict.status, now), ...verdict };
  const others = conditions.filter((it) => it.type !== "Available");
  return { ...service, status: { ...service.status, conditions: [...others, condition] } };
}

/** Watches the Services and EndpointSlices behind remote APIServices, and calls `changed` on any change. */
class BackingWatch {
  readonly #registry: Deps;
  readonly #changed: () => void;
  #unsubscribes: (() => void)[] = [];
  #watchedKey = "";

  constructor(registry: Deps, changed: () => void) {
    this.#registry = registry;
    this.#changed = changed;
  }

  watch(backing: readonly { readonly name?: string; readonly namespace?: string }[]): void {
    const names = backing.map(({ name = "", namespace = "" }) => `${namespace}/${name}`).sort();
    if (names.join(" ") === this.#watchedKey) return;
    this.#watchedKey = names.join(" ");
    for (const stop of this.#unsubscribes) stop();
    const namespaces = new Set(backing.map(({ namespace = "" }) => namespace));
    this.#unsubscribes = [
      ...new Set(names).values().map((name) => this.#subscribe(services, `name=${name}`)),
      ...namespaces.values().map((namespace) => this.#subscribe(endpointSlices, `namespace=${namespace}`)),
    ];
  }

  #subscribe(info: ResourceInfo, trigger: string): () => void {
    const { cache } = this.#registry.strategy(info);
    const subscriber: Subscriber = { trigger, offer: this.#changed, bookmark() {}, end: this.#changed };
    cache.subscribe(subscriber);
    return () => cache.unsubscribe(subscriber);
  }
}
