import { Deque } from "../../base/deque.ts";
import { storeLimits } from "../limits.ts";
import { eventOf, type HistoryEntry, previousOf } from "../mvcc/history.ts";
import { contains, type Interval, intervalOf } from "../mvcc/interval.ts";
import { versionBytes } from "../mvcc/key_index.ts";
import type { Mvcc } from "../mvcc/mvcc.ts";
import { type Revision, StoreError, type StoreEvent, type WatchRequest, type WatchSink } from "../types.ts";
import { type IntervalGroup, IntervalGroups } from "./groups.ts";

/** The hub's state for one watch. Callers use it as an opaque handle. */
export interface Watcher {
  readonly interval: Interval;
  readonly prevKv: boolean;
  readonly noPut: boolean;
  readonly noDelete: boolean;
  readonly progressNotify: boolean;
  readonly sink: WatchSink;
  /** The lowest revision that may still be delivered. An unsynced watch resumes from it. */
  next: number;
  state: "unsynced" | "synced" | "closed";
  /** The store's revision when the watch was created, or null once `onCreated` has been called. */
  createdAt: Revision | null;
  /** Whether events were delivered since the last progress round. */
  active: boolean;
}

/** One revision's events for one group. They are built once per combination of watch options, and shared. */
interface Batch {
  readonly group: IntervalGroup<Watcher>;
  readonly entries: HistoryEntry[];
  readonly seen: Map<number, readonly StoreEvent[]>;
}

interface Published {
  readonly revision: Revision;
  readonly changes: readonly HistoryEntry[];
}

/**
 * Delivers applied changes to watches. A synced watch receives each revision as it is published. One that starts in the
 * past or is congested is unsynced, and {@linkcode sync} feeds it from history until it catches up. Invariant: each
 * watch receives each revision once, whole and in order, or is closed with Compacted.
 */
export class WatchHub {
  readonly #mvcc: Mvcc;
  readonly #synced = new IntervalGroups<Watcher>();
  readonly #unsynced = new Set<Watcher>();
  readonly #awaitingProgress = new Set<Watcher>();
  readonly #pending = new Deque<Published>();
  #publishing = false;
  #size = 0;
  /** Every revision up to here has been handed to the synced watches. */
  #published: number;

  readonly #endCompacted: boolean;

  /** @param rules overridden only by tests */
  constructor(mvcc: Mvcc, rules: { readonly endCompacted: boolean } = { endCompacted: true }) {
    this.#mvcc = mvcc;
    this.#endCompacted = rules.endCompacted;
    this.#published = mvcc.revision;
  }

  get size(): number {
    return this.#size;
  }

  /** Whether any watch needs {@linkcode sync}. */
  get behind(): boolean {
    return this.#unsynced.size > 0 || this.#awaitingProgress.size > 0;
  }

  /** Registers a watch. Its callbacks start at the next {@linkcode sync}, but it misses no event from now on. */
  watch(request: WatchRequest, sink: WatchSink): Watcher {
    const start = request.startRevision ?? 0;
    const watcher: Watcher = {
      interval: intervalOf(request.key, request.rangeEnd),
      prevKv: request.prevKv === true,
      noPut: request.noPut === true,
      noDelete: request.noDelete === true,
      progressNotify: request.progressNotify === true,
      sink,
      next: start > 0 ? start : this.#mvcc.revision + 1,
      state: "unsynced",
      createdAt: this.#mvcc.revision,
      active: false,
    };
    this.#unsynced.add(watcher);
    this.#size++;
    return watcher;
  }

  /** Ends a watch without calling its sink again. */
  cancel(watcher: Watcher): void {
    if (watcher.state === "synced") this.#synced.remove(watcher.interval, watcher);
    this.#unsynced.delete(watcher);
    this.#awaitingProgress.delete(watcher);
    if (watcher.state !== "closed") this.#size--;
    watcher.state = "closed";
  }

  closeAll(error: StoreError | null): void {
    // A quiet watch learns how far it has come, so that it does not resume at a compacted revision.
    for (const watcher of [...this.#synced.all()]) if (watcher.progressNotify) this.#sendProgress(watcher);
    for (const watcher of [...this.#synced.all(), ...this.#unsynced]) this.#close(watcher, error);
  }

  /** Requests one `onProgress` call, which happens immediately if the watch is synced, and otherwise once it is. */
  requestProgress(watcher: Watcher): void {
    if (watcher.state === "closed") return;
    this.#awaitingProgress.add(watcher);
    this.#sendProgress(watcher);
  }

  /** Sends periodic progress to synced `progressNotify` watches that were idle. Returns false if no watch wants it. */
  progressRound(): boolean {
    let any = [...this.#unsynced].some((watcher) => watcher.progressNotify);
    for (const watcher of this.#synced.all()) {
      if (!watcher.progressNotify) continue;
      any = true;
      if (!watcher.active) this.#sendProgress(watcher);
      watcher.active = false;
    }
    return any;
  }

  /** Delivers one revision to the synced watches. Writes made by a sink are queued and delivered afterwards. */
  publish(revision: Revision, changes: readonly HistoryEntry[]): void {
    this.#pending.push({ revision, changes });
    if (this.#publishing) return;
    this.#publishing = true;
    try {
      for (let next = this.#pending.shift(); next !== undefined; next = this.#pending.shift()) {
        this.#published = next.revision;
        this.#deliver(next);
      }
    } finally {
      this.#publishing = false;
    }
    for (const watcher of [...this.#awaitingProgress]) this.#sendProgress(watcher);
  }

  /** Called after a snapshot restore. Every watch catches up from the new history, or fails with Compacted. */
  restored(): void {
    for (const watcher of this.#synced.all()) {
      this.#synced.remove(watcher.interval, watcher);
      watcher.next = Math.max(watcher.next, this.#published + 1);
      watcher.state = "unsynced";
      this.#unsynced.add(watcher);
    }
    this.#published = this.#mvcc.revision;
  }

  /** Feeds unsynced watches from history, each in turn, until all have caught up, are congested, or the budget is spent. */
  sync(): void {
    let budget: number = storeLimits.watchSyncBudgetEntries;
    for (const watcher of [...this.#unsynced]) {
      if (watcher.state !== "unsynced") continue;
      if (watcher.createdAt !== null) {
        const revision = watcher.createdAt;
        watcher.createdAt = null;
        watcher.sink.onCreated?.(revision);
      }
      budget = this.#catchUp(watcher, budget);
      if (watcher.state === "unsynced") {
        // Move it to the back of the queue, for fairness.
        this.#unsynced.delete(watcher);
        this.#unsynced.add(watcher);
      }
      if (budget <= 0) break;
    }
    for (const watcher of [...this.#awaitingProgress]) this.#sendProgress(watcher);
  }

  #deliver({ revision, changes }: Published): void {
    const batches = new Map<IntervalGroup<Watcher>, Batch>();
    for (const entry of changes) {
      this.#synced.match(entry.record.text, (group) => {
        const batch = batches.get(group);
        if (batch !== undefined) batch.entries.push(entry);
        else batches.set(group, { group, entries: [entry], seen: new Map() });
      });
    }
    for (const batch of batches.values()) {
      for (const watcher of batch.group.members) this.#deliverTo(watcher, batch, revision);
    }
  }

  #deliverTo(watcher: Watcher, batch: Batch, revision: Revision): void {
    if (watcher.state !== "synced" || watcher.next > revision) return;
    if (watcher.sink.congested?.() === true) {
      this.#synced.remove(watcher.interval, watcher);
      watcher.state = "unsynced";
      watcher.next = revision;
      this.#unsynced.add(watcher);
      return;
    }
    watcher.next = revision + 1;
    const events = this.#eventsFor(watcher, batch);
    if (events.length === 0) return;
    watcher.active = true;
    watcher.sink.onEvents(events, revision);
  }

  #eventsFor(watcher: Watcher, { entries, seen }: Batch): readonly StoreEvent[] {
    const filterKey = (watcher.prevKv ? 1 : 0) | (watcher.noPut ? 2 : 0) | (watcher.noDelete ? 4 : 0);
    const known = seen.get(filterKey);
    if (known !== undefined) return known;
    const events = entries.filter((entry) => wants(watcher, entry)).map((entry) =>
      eventOf(entry.kv, watcher.prevKv ? previousOf(entry, this.#mvcc.compactRevision) : undefined)
    );
    seen.set(filterKey, events);
    return events;
  }

  /** Feeds one watch from history, and returns the remaining budget. */
  #catchUp(watcher: Watcher, budget: number): number {
    const { history } = this.#mvcc;
    while (watcher.state === "unsynced") {
      if (watcher.sink.congested?.() === true) return budget;
      if (watcher.next < this.#mvcc.compactRevision && this.#endCompacted) {
        this.#close(watcher, compacted(watcher.next, this.#mvcc.compactRevision));
        return budget;
      }
      let index = history.indexOf(watcher.next);
      const events: StoreEvent[] = [];
      let bytes = 0;
      let revision = watcher.next - 1;
      let full = false;
      for (let entry = history.at(index); entry !== undefined; entry = history.at(++index)) {
        if (entry.kv.modRevision !== revision) {
          full = budget <= 0 || events.length >= storeLimits.watchDeliveryEventsMax ||
            bytes >= storeLimits.watchDeliveryBytesMax;
          if (full) break;
          revision = entry.kv.modRevision;
        }
        budget--;
        if (!contains(watcher.interval, entry.record.text) || !wants(watcher, entry)) continue;
        const previous = watcher.prevKv ? previousOf(entry, this.#mvcc.compactRevision) : undefined;
        events.push(eventOf(entry.kv, previous));
        bytes += versionBytes(entry.kv) + (previous === undefined ? 0 : versionBytes(previous));
      }
      watcher.next = revision + 1;
      if (!full) this.#promote(watcher);
      if (events.length > 0) {
        watcher.active = true;
        watcher.sink.onEvents(events, revision as Revision);
      }
      if (full && budget <= 0) return budget;
    }
    return budget;
  }

  /** Marks a watch as synced. It has already read any unpublished revisions from history, so `next` skips them. */
  #promote(watcher: Watcher): void {
    this.#unsynced.delete(watcher);
    watcher.state = "synced";
    watcher.next = Math.max(watcher.next, this.#mvcc.revision + 1);
    this.#synced.add(watcher.interval, watcher);
  }

  #sendProgress(watcher: Watcher): void {
    // During publishing, only some watches have received the current revision.
    if (this.#publishing || watcher.state !== "synced" || watcher.sink.congested?.() === true) return;
    // A watch that starts at a future revision gets no progress until the store reaches it.
    if (watcher.next > this.#mvcc.revision + 1) return;
    this.#awaitingProgress.delete(watcher);
    watcher.sink.onProgress?.(Math.max(this.#published, watcher.next - 1) as Revision);
  }

  #close(watcher: Watcher, error: StoreError | null): void {
    if (watcher.state === "closed") return;
    this.cancel(watcher);
    watcher.sink.onClose(error);
  }
}

function wants({ noPut, noDelete }: Watcher, { kv }: HistoryEntry): boolean {
  return kv.version === 0 ? !noDelete : !noPut; // A tombstone has version 0.
}

function compacted(start: number, compactRevision: number): StoreError {
  return new StoreError("Compacted", `Cannot watch from revision ${start}: the oldest kept is ${compactRevision}`, {
    compactRevision,
  });
}
