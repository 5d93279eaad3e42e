import { internalServerError } from "../../api/status.ts";
import { must } from "../../base/assert.ts";
import { Deque } from "../../base/deque.ts";
import type { StoreEvent } from "../../store/types.ts";
import { limits } from "../limits.ts";
import { type CachedObject, cacheEntryFromBytes, type StoredResource } from "./cached.ts";
import { Change } from "./change.ts";
import { SortedMap } from "./sorted_map.ts";

/** Receives a resource's changes. `trigger` indexes it by one field, so kubelets are not offered every pod. */
export interface Subscriber {
  /** An index key such as `spec.nodeName=n1`, `namespace=ns` or `name=ns/n`, or null for all changes. */
  readonly trigger: string | null;
  offer(change: Change): void;
  /** Called when all changes up to `revision` have been offered, so that a bookmark can be sent. */
  bookmark(revision: number): void;
  /** Ends the watch if events were pending at the last call and the client has read nothing since. */
  endIfStalled?(): void;
  end(): void;
}

/** Caches one resource. Invariant: `#ring` holds every change after `#ringFrom`, up to the feed's revision. */
export class ResourceCache {
  readonly resource: StoredResource;
  readonly #objects = new SortedMap<CachedObject>();
  /** The keys whose stored values cannot be decrypted or parsed. */
  readonly #unreadableKeys = new Set<string>();
  readonly #ring = new Deque<Change>();
  #announced: CachedObject | undefined;
  /** The revision at which the objects were loaded. */
  #loadedAt = 0;
  #ringFrom = 0;
  #ringBytes = 0;
  #changedAt = 0;
  readonly #unindexedSubscribers = new Set<Subscriber>();
  readonly #subscribersByTrigger = new Map<string, Set<Subscriber>>();
  #nodeTriggerCount = 0;
  #isClosed = false;
  #isDetached = false;

  constructor(resource: StoredResource) {
    this.resource = resource;
  }

  get size(): number {
    return this.#objects.size;
  }

  get changedAt(): number {
    return this.#changedAt;
  }

  get subscribers(): number {
    let count = this.#unindexedSubscribers.size;
    for (const set of this.#subscribersByTrigger.values()) count += set.size;
    return count;
  }

  /** Whether the cache is closed. New watches must be rejected, since nothing would end them. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether the cache was emptied and removed from the feed. Requests that hold it must read the store. */
  get isDetached(): boolean {
    return this.#isDetached;
  }

  /** Ends all watches permanently. The objects are kept for in-flight requests. */
  close(): void {
    this.#isClosed = true;
    this.#endSubscribers();
  }

  /** Ends the open watches, which their clients may resume. */
  endWatches(): void {
    this.#endSubscribers();
  }

  detach(revision: number): void {
    this.#isClosed = this.#isDetached = true;
    this.reset(revision);
  }

  /** Clears the cache and ends all watches, for example after a gap in the store's history. */
  reset(revision: number): void {
    this.#objects.clear();
    this.#unreadableKeys.clear();
    this.#ring.clear();
    this.#loadedAt = revision;
    this.#ringFrom = revision;
    this.#ringBytes = 0;
    this.#changedAt = revision;
    this.#endSubscribers();
  }

  #endSubscribers(): void {
    const all = [...this.#unindexedSubscribers, ...[...this.#subscribersByTrigger.values()].flatMap((set) => [...set])];
    for (const subscriber of all) subscriber.end();
  }

  load(key: string, stored: Uint8Array, revision: number): void {
    this.#objects.set(key, cacheEntryFromBytes(this.resource, key, stored, revision));
  }

  /** Provides the entry for a write that is about to be applied, whose stored value is then not read. */
  announce(entry: CachedObject): void {
    this.#announced = entry;
  }

  apply(key: string, event: StoreEvent): void {
    const revision = event.kv.modRevision;
    // Skip events already included in the load, which may have been ahead of the feed.
    if (revision <= this.#loadedAt) return;
    if (this.#unreadableKeys.size > 0) this.#unreadableKeys.delete(key);
    const previous = this.#objects.get(key) ?? null;
    let object: CachedObject | null = null;
    if (event.type === "put") {
      const announced = this.#announced;
      const isAnnounced = announced?.revision === revision && announced.key === key;
      object = isAnnounced ? announced : cacheEntryFromBytes(this.resource, key, event.kv.value, revision);
      this.#objects.set(key, object);
    } else {
      this.#objects.delete(key);
      if (previous === null) return;
    }
    this.#changedAt = revision;
    const change = new Change(this.resource, revision, object, previous, event.kv.value.length);
    this.#appendToRing(change);
    this.#publish(change);
  }

  /** Marks a key as unreadable. No event is sent, and the cache keeps the last readable state. */
  markUnreadable(key: string): void {
    this.#unreadableKeys.add(key);
  }

  /**
   * Fails a read that covers an unreadable value, as Kubernetes does; omitting it would look like a deletion.
   * @param namespace "" for all namespaces
   * @param name undefined for all names
   * @throws ApiError 500
   */
  requireReadable(namespace: string, name?: string): void {
    for (const key of this.#unreadableKeys) {
      if (!key.startsWith(this.#prefixOf(namespace)) || (name !== undefined && !key.endsWith(`/${name}`))) continue;
      throw internalServerError(`failed to read one or more ${this.resource.info.resource} from the storage: ${key}`);
    }
  }

  get(namespace: string, name: string): CachedObject | undefined {
    return this.#objects.get(this.keyOf(namespace, name));
  }

  at(key: string): CachedObject | undefined {
    return this.#objects.get(key);
  }

  keyOf(namespace: string, name: string): string {
    const { prefix, info } = this.resource;
    return info.namespaced ? `${prefix}${namespace}/${name}` : prefix + name;
  }

  /** Lists objects in key order, starting at the key `from`. An empty `namespace` means all namespaces. */
  list(namespace: string, from?: string, most?: number, isWanted?: (object: CachedObject) => boolean): CachedObject[] {
    return this.#objects.collect(this.#prefixOf(namespace), from, most, isWanted);
  }

  count(namespace: string, from?: string): number {
    return this.#objects.count(this.#prefixOf(namespace), from);
  }

  #prefixOf(namespace: string): string {
    return namespace === "" ? this.resource.prefix : `${this.resource.prefix}${namespace}/`;
  }

  /** Returns the changes after `revision`, oldest first, or null if the ring buffer no longer has them all. */
  changesAfter(revision: number): Change[] | null {
    if (revision < this.#ringFrom) return null;
    let low = 0;
    let high = this.#ring.size;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#ring.at(middle) as Change).revision <= revision) low = middle + 1;
      else high = middle;
    }
    const changes: Change[] = [];
    for (let i = low; i < this.#ring.size; i++) changes.push(this.#ring.at(i) as Change);
    return changes;
  }

  subscribe(subscriber: Subscriber): void {
    if (subscriber.trigger === null) {
      this.#unindexedSubscribers.add(subscriber);
      return;
    }
    let set = this.#subscribersByTrigger.get(subscriber.trigger);
    if (set === undefined) {
      this.#subscribersByTrigger.set(subscriber.trigger, set = new Set());
      if (subscriber.trigger.startsWith(nodePrefix)) this.#nodeTriggerCount++;
    }
    set.add(subscriber);
  }

  unsubscribe(subscriber: Subscriber): void {
    if (subscriber.trigger === null) {
      this.#unindexedSubscribers.delete(subscriber);
      return;
    }
    const set = this.#subscribersByTrigger.get(subscriber.trigger);
    if (set === undefined) return;
    set.delete(subscriber);
    if (set.size > 0) return;
    this.#subscribersByTrigger.delete(subscriber.trigger);
    if (subscriber.trigger.startsWith(nodePrefix)) this.#nodeTriggerCount--;
  }

  isSubscribed(subscriber: Subscriber): boolean {
    const { trigger } = subscriber;
    return trigger === null
      ? this.#unindexedSubscribers.has(subscriber)
      : this.#subscribersByTrigger.get(trigger)?.has(subscriber) === true;
  }

  /** Ends stalled watches and sends bookmarks. Call it once per bookmark period. */
  bookmark(revision: number): void {
    for (const set of [this.#unindexedSubscribers, ...this.#subscribersByTrigger.values()]) {
      for (const subscriber of set) {
        subscriber.endIfStalled?.();
        subscriber.bookmark(revision);
      }
    }
  }

  /** Evicts changes up to `revision`, but keeps the newest few. Older watches then resume from the store. */
  forgetUpTo(revision: number): void {
    while (this.#ring.size > limits.ringEventsMin && (this.#ring.at(0) as Change).revision <= revision) {
      this.#evictOldest();
    }
  }

  #appendToRing(change: Change): void {
    this.#ring.push(change);
    this.#ring.at(this.#ring.size - 1 - limits.ringFrames)?.dropFrames();
    this.#ringBytes += change.size;
    while (this.#ring.size > limits.ringEvents || this.#ringBytes > limits.ringBytes) this.#evictOldest();
  }

  #evictOldest(): void {
    const oldest = this.#ring.shift() as Change;
    this.#ringFrom = oldest.revision;
    this.#ringBytes -= oldest.size;
  }

  #publish(change: Change): void {
    for (const subscriber of this.#unindexedSubscribers) subscriber.offer(change);
    if (this.#subscribersByTrigger.size === 0) return;
    // A change never alters the namespace or name, so take them from either the new or the previous object.
    const { namespace, name } = change.object ?? must(change.previous, "a change has an object, now or before");
    this.#publishTo(`namespace=${namespace}`, change);
    this.#publishTo(`name=${namespace}/${name}`, change);
    if (this.#nodeTriggerCount === 0) return;
    const now = change.object?.nodeName;
    const before = change.previous?.nodeName;
    if (now !== undefined) this.#publishTo(nodeTrigger(now), change);
    if (before !== undefined && before !== now) this.#publishTo(nodeTrigger(before), change);
  }

  #publishTo(trigger: string, change: Change): void {
    const set = this.#subscribersByTrigger.get(trigger);
    if (set !== undefined) { for (const subscriber of set) subscriber.offer(change); }
  }
}

const nodePrefix = "spec.nodeName=";

function nodeTrigger(node: string): string {
  return nodePrefix + node;
}
