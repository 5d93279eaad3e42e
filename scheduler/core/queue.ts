import { backoffMs } from "../../base/backoff.ts";
import { Heap } from "../../base/heap.ts";
import type { Mutable } from "../../base/objects.ts";
import type { ClusterEvent } from "./events.ts";
import type { PodInfo } from "./node_info.ts";
import type { Profile } from "./profile.ts";

/** The timing settings of {@linkcode SchedulingQueue}, in milliseconds. */
export interface QueueConfig {
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  /** An unschedulable pod is retried after this long even if no event wakes it. */
  readonly maxUnschedulableMs: number;
  readonly unschedulableFlushMs: number;
}

export interface QueueRules extends Pick<Profile, "helps" | "rank"> {
  gate(pod: PodInfo["pod"]): string | null;
}

export type QueueName = "active" | "backoff" | "unschedulable" | "gated";

/** The event that moved a pod into a queue, with upstream's names. */
export type QueueEvent =
  | Exclude<ClusterEvent["kind"], "PodUpdate">
  | "UnscheduledPodAdd"
  | "UnscheduledPodUpdate"
  | "ScheduleAttemptFailure"
  | "BackoffComplete"
  | "PopFromBackoffQ"
  | "ForceActivate"
  | "UnschedulableTimeout";

/** The cumulative number of pods added to each queue, by event. */
export type IncomingCounts = ReadonlyMap<QueueEvent, Readonly<Record<QueueName, number>>>;

/** A waiting pod. Read-only outside the queue. */
export interface QueuedPod {
  readonly info: PodInfo;
  /** When the pod was last queued, in monotonic milliseconds. */
  readonly timestamp: number;
  /** When the pod was first queued, gated or not. */
  readonly addedAt: number;
  /** When the pod first entered the active queue. While it is gated, this is `addedAt`. */
  readonly activatedAt: number;
  readonly attempts: number;
  /** The plugins that rejected the pod in its last attempt. */
  readonly plugins: readonly string[];
  /** The pod's queue, or `inFlight` if it has been popped and not yet returned or deleted. */
  readonly place: QueueName | "inFlight";
  readonly gate: string | null;
}

interface Entry extends Mutable<QueuedPod> {
  /** The counts of unschedulable attempts and of consecutive errors. Each drives its own backoff. */
  unschedulableCount: number;
  errorCount: number;
  backoffUntil: number;
  /** The plugins whose hints decide whether an event wakes the pod. */
  wakers: readonly string[];
  readonly sequence: number;
  /** Identifies the entry's current heap item. Items with other tickets are stale. */
  ticket: number;
}

/** A heap item. It copies its entry's sort keys, because the entry can change while a stale item is still in a heap. */
interface Item {
  readonly entry: Entry;
  readonly ticket: number;
  readonly priority: number;
  readonly timestamp: number;
  readonly backoffUntil: number;
}

/**
 * The queue of unscheduled pods; `now` is monotonic milliseconds. Active pods are ordered by priority, then time. An
 * unschedulable pod waits for five minutes, or for an event that a rejecting plugin's hint accepts (KEP-4247). It then
 * waits out any remaining backoff, unless the active queue is empty (SchedulerPopFromBackoffQ). A pod whose bind failed
 * always waits out its backoff.
 *
 * Most attempts are synchronous. One that waits for the API or an extender calls `hold`, so that it misses no event.
 * Each pod is in one queue at a time, so the size is bounded by the number of pods in the API.
 */
export class SchedulingQueue {
  readonly #config: QueueConfig;
  readonly #profile: QueueRules;
  readonly #entries = new Map<string, Entry>();
  readonly #active = new Heap<Item>(before);
  readonly #backoff = new Heap<Item>(backoffEndsFirst);
  readonly #errorBackoff = new Heap<Item>(backoffEndsFirst);
  readonly #unschedulable = new Set<Entry>();
  /** The pods in flight that wait for an event, and those for which one has come. */
  readonly #held = new Set<Entry>();
  readonly #helped = new WeakMap<Entry, QueueEvent>();
  readonly #counts: Record<QueueName | "inFlight", number> = {
    active: 0,
    backoff: 0,
    unschedulable: 0,
    gated: 0,
    inFlight: 0,
  };
  readonly #incoming = new Map<QueueEvent, Record<QueueName, number>>();
  #sequence = 0;
  #leftoverAt: number;

  /** @param profile supplies the gates and queueing hints */
  constructor(config: QueueConfig, profile: QueueRules, now: number) {
    this.#config = config;
    this.#profile = profile;
    this.#leftoverAt = now + config.unschedulableFlushMs;
  }

  counts(): Readonly<Record<QueueName | "inFlight", number>> {
    return this.#counts;
  }

  incoming(): IncomingCounts {
    return this.#incoming;
  }

  /** Returns all queued pods, in no particular order. */
  all(): Iterable<QueuedPod> {
    return this.#entries.values();
  }

  get(uid: string): QueuedPod | undefined {
    return this.#entries.get(uid);
  }

  /** Returns up to `limit` queued pods, sorted by name. */
  list(limit: number): QueuedPod[] {
    return [...this.#entries.values()].sort((a, b) => (a.info.key < b.info.key ? -1 : 1)).slice(0, limit);
  }

  set(info: PodInfo, now: number): void {
    const entry = this.#entries.get(info.uid);
    if (entry === undefined) return this.#add(info, now);
    const old = entry.info;
    entry.info = info;
    switch (entry.place) {
      case "gated":
        return this.reconsider(info.uid, now);
      case "active":
        if (old.priority !== info.priority) this.#move(entry, "active", null);
        return;
      case "inFlight":
        if (this.#held.has(entry) && changed(old, info)) this.#markHelped(entry, "UnscheduledPodUpdate");
        return;
      case "unschedulable":
        if (!changed(old, info) || !this.#profile.helps(entry.wakers, info, { kind: "PodUpdate", old, pod: info })) {
          return;
        }
        return this.#wake(entry, now, "UnscheduledPodUpdate");
    }
  }

  #add(info: PodInfo, now: number): void {
    const gate = this.#profile.gate(info.pod);
    const entry: Entry = {
      info,
      timestamp: now,
      addedAt: now,
      activatedAt: now,
      attempts: 0,
      plugins: [],
      wakers: [],
      place: gate === null ? "active" : "gated",
      gate,
      unschedulableCount: 0,
      errorCount: 0,
      backoffUntil: 0,
      sequence: ++this.#sequence,
      ticket: 0,
    };
    this.#entries.set(info.uid, entry);
    this.#counts[entry.place]++;
    this.#move(entry, entry.place, "UnscheduledPodAdd");
  }

  /** Rechecks a gated pod, and activates it if it is no longer gated. */
  reconsider(uid: string, now: number): void {
    const entry = this.#entries.get(uid);
    if (entry?.place !== "gated") return;
    entry.gate = this.#profile.gate(entry.info.pod);
    if (entry.gate !== null) return;
    entry.timestamp = entry.activatedAt = now;
    this.#move(entry, "active", "UnscheduledPodUpdate");
  }

  reconsiderAll(now: number): void {
    for (const uid of this.#entries.keys()) this.reconsider(uid, now);
  }

  /** Removes a pod that was deleted or bound. Returns false if it was not queued. */
  delete(uid: string): boolean {
    const entry = this.#entries.get(uid);
    if (entry === undefined) return false;
    this.#entries.delete(uid);
    this.#counts[entry.place]--;
    this.#unschedulable.delete(entry);
    this.#held.delete(entry);
    entry.ticket++;
    return true;
  }

  /** Pops the next pod, if any. The caller must then call `unschedulable`, `failed` or `delete` for it. */
  pop(now: number): QueuedPod | undefined {
    this.flush(now);
    let entry = take(this.#active);
    if (entry === undefined) {
      entry = take(this.#backoff);
      if (entry === undefined) return undefined;
      this.#countIncoming("PopFromBackoffQ", "active");
    }
    return this.#begin(entry);
  }

  /** Pops a specific pod out of order, unless it is gated or already in flight. */
  take(uid: string): QueuedPod | undefined {
    const entry = this.#entries.get(uid);
    return entry === undefined || entry.place === "gated" || entry.place === "inFlight"
      ? undefined
      : this.#begin(entry);
  }

  #begin(entry: Entry): Entry {
    this.#move(entry, "inFlight", null);
    entry.attempts++;
    return entry;
  }

  /**
   * Keeps a popped pod in flight, and notes whether an event comes that would wake it.
   * @param plugins those that have rejected it, or none if any event may help
   */
  hold(uid: string, plugins: readonly string[]): void {
    const entry = this.#entries.get(uid);
    if (entry?.place !== "inFlight") return;
    entry.wakers = plugins;
    this.#held.add(entry);
  }

  #markHelped(entry: Entry, event: QueueEvent): void {
    this.#held.delete(entry);
    this.#helped.set(entry, event);
  }

  /**
   * Requeues a popped pod that `plugins` rejected on all nodes. It is woken at once if an event came while it was held.
   * @param obstacles further plugins that kept it from preempting. Upstream leaves those to the retry after five minutes.
   */
  unschedulable(uid: string, plugins: readonly string[], now: number, obstacles: readonly string[] = []): void {
    const entry = this.#entries.get(uid);
    if (entry?.place !== "inFlight") return;
    entry.plugins = plugins;
    entry.wakers = obstacles.length === 0 ? plugins : [...new Set([...plugins, ...obstacles])];
    entry.unschedulableCount++;
    entry.errorCount = 0;
    entry.timestamp = now;
    entry.backoffUntil = now + this.#backoffMs(entry.unschedulableCount);
    const event = this.#helped.get(entry);
    this.#move(entry, "unschedulable", "ScheduleAttemptFailure");
    if (event !== undefined) this.#wake(entry, now, event);
  }

  /** Requeues a popped pod with backoff after an error, such as a failed bind. */
  failed(uid: string, now: number): void {
    const entry = this.#entries.get(uid);
    if (entry?.place !== "inFlight") return;
    entry.plugins = [];
    entry.errorCount++;
    entry.timestamp = now;
    entry.backoffUntil = now + this.#backoffMs(entry.errorCount);
    this.#move(entry, "backoff", "ScheduleAttemptFailure");
  }

  /** Returns a popped pod to the active queue without counting the attempt. Returns false if it is not in flight. */
  putBack(uid: string): boolean {
    const entry = this.#entries.get(uid);
    if (entry?.place !== "inFlight") return false;
    entry.attempts--;
    this.#move(entry, "active", null);
    return true;
  }

  /** Wakes the pods that `event` may help. @returns how many */
  wakeFor(event: Exclude<ClusterEvent, { kind: "PodUpdate" }>, now: number): number {
    for (const entry of this.#held) {
      if (this.#profile.helps(entry.wakers, entry.info, event)) this.#markHelped(entry, event.kind);
    }
    let woken = 0;
    for (const entry of this.#unschedulable) {
      if (!this.#profile.helps(entry.wakers, entry.info, event)) continue;
      this.#wake(entry, now, event.kind);
      woken++;
    }
    return woken;
  }

  /** Moves an unschedulable pod to the active queue, ignoring hints and backoff. */
  activate(uid: string): void {
    const entry = this.#entries.get(uid);
    if (entry?.place === "unschedulable") this.#move(entry, "active", "ForceActivate");
    else if (entry !== undefined && this.#held.has(entry)) this.#markHelped(entry, "ForceActivate");
  }

  /** Requeues the pods whose backoff or unschedulable timeout has expired. */
  flush(now: number): void {
    for (const heap of [this.#backoff, this.#errorBackoff]) {
      for (;;) {
        const top = peek(heap);
        if (top === undefined || top.backoffUntil > now) break;
        heap.pop();
        this.#move(top, "active", "BackoffComplete");
      }
    }
    if (now < this.#leftoverAt) return;
    this.#leftoverAt = now + this.#config.unschedulableFlushMs;
    for (const entry of [...this.#unschedulable]) {
      if (now - entry.timestamp > this.#config.maxUnschedulableMs) this.#wake(entry, now, "UnschedulableTimeout");
    }
  }

  /** Returns when `flush` next has work to do, or null if none is pending. */
  nextFlushAt(): number | null {
    const times = [peek(this.#backoff)?.backoffUntil, peek(this.#errorBackoff)?.backoffUntil];
    if (this.#unschedulable.size > 0) times.push(this.#leftoverAt);
    const known = times.filter((time): time is number => time !== undefined);
    return known.length === 0 ? null : Math.min(...known);
  }

  #wake(entry: Entry, now: number, event: QueueEvent): void {
    this.#move(entry, entry.backoffUntil > now ? "backoff" : "active", event);
  }

  #countIncoming(event: QueueEvent, place: QueueName): void {
    let counts = this.#incoming.get(event);
    if (counts === undefined) {
      counts = { active: 0, backoff: 0, unschedulable: 0, gated: 0 };
      this.#incoming.set(event, counts);
    }
    counts[place]++;
  }

  /** Moves an entry to a queue. @param event null if upstream's metrics do not count the move */
  #move(entry: Entry, place: QueueName | "inFlight", event: QueueEvent | null): void {
    if (event !== null && place !== "inFlight") this.#countIncoming(event, place);
    this.#counts[entry.place]--;
    this.#counts[place]++;
    entry.place = place;
    const item: Item = {
      entry,
      ticket: ++entry.ticket,
      priority: place === "active" || place === "backoff" ? this.#profile.rank(entry.info) : 0,
      timestamp: entry.timestamp,
      backoffUntil: entry.backoffUntil,
    };
    this.#unschedulable.delete(entry);
    this.#held.delete(entry);
    this.#helped.delete(entry);
    if (place === "unschedulable") this.#unschedulable.add(entry);
    else if (place === "active") this.#push(this.#active, item);
    else if (place === "backoff") this.#push(entry.errorCount > 0 ? this.#errorBackoff : this.#backoff, item);
  }

  /** Pushes an item. Stale items are removed lazily, by compacting the heap when it grows to twice the entry count. */
  #push(heap: Heap<Item>, item: Item): void {
    heap.push(item);
    if (heap.size <= 2 * this.#entries.size + 64) return;
    const live: Item[] = [];
    for (let next = heap.pop(); next !== undefined; next = heap.pop()) {
      if (next.ticket === next.entry.ticket) live.push(next);
    }
    for (const kept of live) heap.push(kept);
  }

  #backoffMs(count: number): number {
    const { initialBackoffMs, maxBackoffMs } = this.#config;
    return backoffMs({ initialMs: initialBackoffMs, maxMs: maxBackoffMs }, count - 1);
  }
}

function before(a: Item, b: Item): boolean {
  if (a.priority !== b.priority) return a.priority > b.priority;
  return a.timestamp !== b.timestamp ? a.timestamp < b.timestamp : a.entry.sequence < b.entry.sequence;
}

function backoffEndsFirst(a: Item, b: Item): boolean {
  return a.backoffUntil !== b.backoffUntil ? a.backoffUntil < b.backoffUntil : before(a, b);
}

function peek(heap: Heap<Item>): Entry | undefined {
  for (let top = heap.peek(); top !== undefined; top = heap.peek()) {
    if (top.ticket === top.entry.ticket) return top.entry;
    heap.pop();
  }
  return undefined;
}

function take(heap: Heap<Item>): Entry | undefined {
  const entry = peek(heap);
  if (entry !== undefined) heap.pop();
  return entry;
}

/** Returns whether a field that plugins read has changed. Status is ignored, since the scheduler itself writes it. */
function changed(old: PodInfo, info: PodInfo): boolean {
  return old.signature !== info.signature ||
    JSON.stringify(old.request) !== JSON.stringify(info.request) ||
    JSON.stringify(old.pod.metadata?.labels ?? {}) !== JSON.stringify(info.pod.metadata?.labels ?? {});
}
