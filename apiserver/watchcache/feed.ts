import { ApiError } from "../../api/status.ts";
import { backoffMs } from "../../base/backoff.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../base/bytes.ts";
import type { Log, Random, Timer, Timers } from "../../platform/mod.ts";
import { type Store, StoreError, type StoreEvent, type Watch } from "../../store/types.ts";
import { limits } from "../limits.ts";
import type { ResourceCache } from "./resource_cache.ts";

const registryPrefix = "/registry/";

const noCaches: readonly ResourceCache[] = [];

interface PendingChange {
  readonly key: string;
  readonly event: StoreEvent;
}

interface Waiter {
  readonly revision: number;
  readonly resolve: (reached: boolean) => void;
  readonly timer: Timer;
}

/** Loads `/registry/`, then feeds all caches from one store watch, which resumes unnoticed if a member fails. */
export class StoreFeed {
  readonly #store: Store;
  readonly #timers: Timers;
  readonly #random: Random;
  readonly #log: Log;
  readonly #bySegment = new Map<string, ResourceCache[]>();
  readonly #caches = new Set<ResourceCache>();
  /** Caches that are still loading, with the changes buffered for them. */
  readonly #loadingCaches = new Map<ResourceCache, PendingChange[]>();
  #revision = 0;
  #uncachedRevision = 0;
  #loaded = false;
  #watch: Watch | null = null;
  /** A generation counter, used to ignore callbacks from an abandoned watch. */
  #generation = 0;
  #retries = 0;
  #retry: Timer | null = null;
  #poll: Timer | null = null;
  #waiters: Waiter[] = [];
  #stopped = false;
  #onLoaded: () => void = () => {};
  readonly #firstLoad: Promise<void>;

  constructor(
    caches: readonly ResourceCache[],
    deps: { store: Store; timers: Timers; random: Random; log: Log },
  ) {
    for (const cache of caches) this.#connect(cache);
    this.#store = deps.store;
    this.#timers = deps.timers;
    this.#random = deps.random;
    this.#log = deps.log;
    this.#firstLoad = new Promise((resolve) => this.#onLoaded = resolve);
  }

  /** Resolves when the initial load is complete. */
  async start(): Promise<void> {
    this.#reload();
    await this.#firstLoad;
  }

  /** Every change up to this revision is in the caches. */
  get revision(): number {
    return this.#revision;
  }

  /** No key outside the caches is known to have changed after this revision. */
  get uncachedRevision(): number {
    return this.#uncachedRevision;
  }

  get synced(): boolean {
    return this.#loaded && this.#watch !== null;
  }

  /** Waits for the caches to reach `revision`. Resolves to false on timeout. */
  waitUntil(revision: number, timeoutMs: number): Promise<boolean> {
    if (this.#loaded && this.#revision >= revision) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiter: Waiter = {
        revision,
        resolve,
        timer: this.#timers.schedule(timeoutMs, () => {
          this.#waiters = this.#waiters.filter((other) => other !== waiter);
          resolve(false);
        }),
      };
      this.#waiters.push(waiter);
      this.#requestProgress();
    });
  }

  /** Resolves when the cache is loaded and the feed is at its revision. Caches of several versions may share keys. */
  async add(cache: ResourceCache): Promise<void> {
    const pending: PendingChange[] = [];
    this.#connect(cache);
    this.#loadingCaches.set(cache, pending);
    let retries = 0;
    // A full reload also loads this cache and clears `#loadingCaches`, which ends the loop.
    while (this.#loadingCaches.get(cache) === pending && !this.#stopped) {
      try {
        const revision = await this.#loadOne(cache);
        if (this.#loadingCaches.get(cache) === pending) {
          this.#loadingCaches.delete(cache);
          for (const { key, event } of pending) this.#runCatching(cache, key, () => cache.apply(key, event));
        }
        while (!this.#stopped && !(await this.waitUntil(revision, limits.cacheWaitMs)));
        return;
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        this.#log.warn("Cannot load the cache of a resource", { prefix: cache.resource.prefix, error: error.message });
        await this.#timers.sleep(backoffMs(limits.rewatch, retries++));
      }
    }
  }

  /** Stops feeding the cache and ends its watches. */
  remove(cache: ResourceCache): void {
    this.#caches.delete(cache);
    this.#loadingCaches.delete(cache);
    const segment = segmentOf(cache.resource.prefix);
    const remainingCaches = this.#bySegment.get(segment)?.filter((other) => other !== cache) ?? [];
    if (remainingCaches.length === 0) this.#bySegment.delete(segment);
    else this.#bySegment.set(segment, remainingCaches);
    cache.detach(this.#revision);
  }

  #connect(cache: ResourceCache): void {
    this.#caches.add(cache);
    const segment = segmentOf(cache.resource.prefix);
    this.#bySegment.set(segment, [...this.#bySegment.get(segment) ?? [], cache]);
  }

  async #loadOne(cache: ResourceCache): Promise<number> {
    let key = utf8(cache.resource.prefix);
    const rangeEnd = prefixEnd(key);
    let revision = 0;
    for (;;) {
      const at = revision > 0 ? { revision } : {};
      const page = await this.#store.range({ key, rangeEnd, limit: limits.rangePageKeys, ...at });
      if (!this.#loadingCaches.has(cache)) return page.revision;
      if (revision === 0) cache.reset(revision = page.revision);
      for (const kv of page.kvs) {
        const name = fromUtf8(kv.key);
        this.#runCatching(cache, name, () => cache.load(name, kv.value, kv.modRevision));
      }
      const last = page.kvs.at(-1);
      if (!page.more || last === undefined) return revision;
      key = new Uint8Array([...last.key, 0]);
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#generation++;
    this.#watch?.cancel();
    this.#watch = null;
    this.#retry?.cancel();
    this.#poll?.cancel();
    for (const waiter of this.#waiters) {
      waiter.timer.cancel();
      waiter.resolve(false);
    }
    this.#waiters = [];
  }

  #reload(): void {
    const generation = ++this.#generation;
    this.#loaded = false;
    this.#load(generation).then((revision) => {
      if (generation !== this.#generation) return;
      this.#revision = this.#uncachedRevision = revision;
      this.#loaded = true;
      this.#open();
      this.#advance(revision);
      this.#onLoaded();
    }, (error: unknown) => {
      if (generation !== this.#generation) return;
      this.#log.warn("Cannot load the watch cache", { error: String(error) });
      this.#scheduleRetry(() => this.#reload());
    });
  }

  /** Loads at a past revision, so that the subsequent watch fills the ring buffers with history. */
  async #load(generation: number): Promise<number> {
    const status = await this.#store.status();
    const loadRevision = Math.max(status.compactRevision, status.revision - limits.ringRevisions, 1);
    try {
      return await this.#loadAt(generation, loadRevision);
    } catch (error) {
      if (!(error instanceof StoreError) || (error.code !== "Compacted" && error.code !== "FutureRevision")) {
        throw error;
      }
      return await this.#loadAt(generation, 0);
    }
  }

  async #loadAt(generation: number, at: number): Promise<number> {
    let revision = at;
    let key = utf8(registryPrefix);
    const rangeEnd = prefixEnd(key);
    let first = true;
    for (;;) {
      const page = await this.#store.range({
        key,
        rangeEnd,
        limit: limits.rangePageKeys,
        ...(revision > 0 ? { revision } : {}),
      });
      if (generation !== this.#generation) return revision;
      if (revision === 0) revision = page.revision;
      if (first) {
        this.#loadingCaches.clear();
        for (const cache of this.#caches) cache.reset(revision);
      }
      first = false;
      for (const kv of page.kvs) {
        const name = fromUtf8(kv.key);
        for (const cache of this.#route(name)) {
          this.#runCatching(cache, name, () => cache.load(name, kv.value, kv.modRevision));
        }
      }
      const last = page.kvs.at(-1);
      if (!page.more || last === undefined) return revision;
      key = new Uint8Array([...last.key, 0]);
    }
  }

  #open(): void {
    const generation = ++this.#generation;
    const key = utf8(registryPrefix);
    this.#watch = this.#store.watch(
      { key, rangeEnd: prefixEnd(key), startRevision: this.#revision + 1, progressNotify: true },
      {
        onCreated: () => {
          if (generation !== this.#generation) return;
          this.#retries = 0;
          if (this.#waiters.length > 0) this.#requestProgress();
        },
        onEvents: (events, revision) => {
          if (generation === this.#generation) this.#apply(events, revision);
        },
        onProgress: (revision) => {
          if (generation === this.#generation) this.#advance(revision);
        },
        onClose: (error) => {
          if (generation === this.#generation) this.#onWatchLost(error);
        },
      },
    );
    // The watch may have failed synchronously, before `watch` returned.
    if (generation !== this.#generation) this.#watch = null;
  }

  #onWatchLost(error: StoreError | null): void {
    this.#generation++;
    this.#watch = null;
    if (this.#stopped) return;
    if (error?.code === "Compacted") {
      this.#log.warn("The store has compacted past the watch cache: reloading", { revision: this.#revision });
      this.#reload();
      return;
    }
    this.#log.info("The store watch ended: resuming", { revision: this.#revision, error: error?.message ?? "" });
    this.#scheduleRetry(() => this.#open());
  }

  #scheduleRetry(fn: () => void): void {
    if (this.#stopped) return;
    this.#retry?.cancel();
    const pauseMs = backoffMs(limits.rewatch, this.#retries++) * (0.5 + this.#random.next() / 2);
    this.#retry = this.#timers.schedule(pauseMs, fn);
  }

  #apply(events: readonly StoreEvent[], revision: number): void {
    for (const event of events) {
      // Skip duplicates. A resumed watch should not repeat events, but a faulty store could.
      if (event.kv.modRevision <= this.#revision) continue;
      const key = fromUtf8(event.kv.key);
      const caches = this.#route(key);
      if (caches.length === 0) this.#uncachedRevision = event.kv.modRevision;
      for (const cache of caches) {
        const pending = this.#loadingCaches.get(cache);
        if (pending === undefined) this.#runCatching(cache, key, () => cache.apply(key, event));
        else pending.push({ key, event });
      }
    }
    this.#advance(revision);
  }

  /** Runs `fn`, marking the key unreadable on a decode error so that one bad value cannot stop the feed. */
  #runCatching(cache: ResourceCache, key: string, fn: () => void): void {
    try {
      fn();
    } catch (error) {
      if (!isUnreadableValue(error)) throw error;
      cache.markUnreadable(key);
      this.#log.error("A stored value cannot be read as an object", { key, error: String(error) });
    }
  }

  #advance(revision: number): void {
    if (revision > this.#revision) this.#revision = revision;
    if (this.#waiters.length === 0) return;
    const remainingWaiters: Waiter[] = [];
    for (const waiter of this.#waiters) {
      if (waiter.revision > this.#revision) {
        remainingWaiters.push(waiter);
        continue;
      }
      waiter.timer.cancel();
      waiter.resolve(true);
    }
    this.#waiters = remainingWaiters;
    if (remainingWaiters.length === 0) {
      this.#poll?.cancel();
      this.#poll = null;
    }
  }

  /** Polls for progress notifications, since writes outside `/registry/` advance the revision without events. */
  #requestProgress(): void {
    if (this.#poll !== null || this.#stopped) return;
    this.#watch?.requestProgress();
    if (this.#waiters.length === 0) return;
    this.#poll = this.#timers.schedule(limits.progressPollMs, () => {
      this.#poll = null;
      if (this.#waiters.length > 0) this.#requestProgress();
    });
  }

  /** Returns the caches for a key. A first segment can be shared, e.g. by Services and Endpoints, or by a group. */
  #route(key: string): readonly ResourceCache[] {
    const segmentCaches = this.#bySegment.get(segmentOf(key));
    if (segmentCaches === undefined) return noCaches;
    const only = segmentCaches[0];
    if (segmentCaches.length === 1 && only !== undefined && key.startsWith(only.resource.prefix)) return segmentCaches;
    return segmentCaches.filter((cache) => key.startsWith(cache.resource.prefix));
  }
}

/** Whether `error` says that a stored value cannot be read as an object. */
export function isUnreadableValue(error: unknown): boolean {
  return error instanceof SyntaxError || error instanceof TypeError || error instanceof ApiError;
}

/** The part of a key between `/registry/` and the next slash. */
function segmentOf(key: string): string {
  const end = key.indexOf("/", registryPrefix.length);
  return key.slice(registryPrefix.length, end < 0 ? undefined : end);
}
