import { BugError, invariant } from "../../base/assert.ts";
import { BytePool } from "../../base/byte_pool.ts";
import type { SpillRef, SpillStore } from "../../base/overflow.ts";
import type { Entry, LogIndex, SnapshotContent, SnapshotPoint, Term } from "./messages.ts";

export interface LogMemory {
  /** The spill storage for the data of older entries that are both applied and durable. */
  readonly overflow: SpillStore;
  /** The bytes of the newest entries that stay in memory. */
  readonly residentBytes: number;
}

/** An old entry whose data was spilled to disk. Only a lagging follower is likely to need it. */
class SpilledEntry implements Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: Entry["kind"];
  readonly #location: SpillRef;

  constructor({ index, term, kind }: Entry, place: SpillRef) {
    this.index = index;
    this.term = term;
    this.kind = kind;
    this.#location = place;
  }

  get bytes(): number {
    return this.#location.length;
  }

  /** Reads the data from disk on every access. */
  get data(): Uint8Array {
    return this.#location.read();
  }

  /** Returns an in-memory copy, for callers that access the data repeatedly. */
  readBack(): Entry {
    const { index, term, kind, data } = this;
    return { index, term, kind, data };
  }

  release(): void {
    this.#location.release();
  }
}

const noEntries: readonly Entry[] = [];

type PendingSnapshot = SnapshotContent & { readonly point: SnapshotPoint };

/** The Raft log after the compaction point. Invariants: first - 1 <= delivered <= committed <= last; stable <= last. */
export class RaftLog {
  /** `#entries[i].index === #base.index + 1 + i`. */
  #entries: Entry[];
  /** The last entry that was compacted away. */
  #base: SnapshotPoint;
  #committed: LogIndex;
  /** The index of the last entry that is on this member's disk. */
  #stable: LogIndex;
  /** The index of the last entry that `takeCommitted` has returned. */
  #deliveredIndex: LogIndex;
  /** A snapshot from the leader that is not on disk yet. No entries are applied until it is. */
  #pendingSnapshot: PendingSnapshot | null = null;

  readonly #memory: LogMemory | null;
  /** A pool suits entry data, because entries are freed in the order in which they were added. */
  readonly #pool = new BytePool();
  /** Entries up to this index have been spilled to disk, except those whose write failed. */
  #spilledIndex: LogIndex;
  /** The data size of the entries that have not been spilled. */
  #recentBytes = 0;

  /**
   * @param base the last entry that the restored state machine covers
   * @param entries contiguous, starting at `base.index + 1`
   * @param memory lets old entries spill to disk
   */
  constructor(base: SnapshotPoint, entries: readonly Entry[], committed: LogIndex, memory: LogMemory | null = null) {
    this.#memory = memory;
    this.#spilledIndex = base.index;
    for (const { data } of entries) this.#recentBytes += data.length;
    this.#base = base;
    this.#entries = [...entries];
    this.#stable = this.lastIndex;
    this.#committed = Math.max(base.index, Math.min(committed, this.lastIndex));
    this.#deliveredIndex = base.index;
    let expected = base.index;
    for (const entry of entries) invariant(entry.index === ++expected, "restored entries are contiguous");
  }

  get firstIndex(): LogIndex {
    return this.#base.index + 1;
  }
  get lastIndex(): LogIndex {
    return this.#base.index + this.#entries.length;
  }
  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }
  get committed(): LogIndex {
    return this.#committed;
  }
  get stable(): LogIndex {
    return this.#stable;
  }
  get delivered(): LogIndex {
    return this.#deliveredIndex;
  }
  get pendingSnapshot(): PendingSnapshot | null {
    return this.#pendingSnapshot;
  }

  entry(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#base.index - 1];
  }

  /** Returns an entry's term, or null if it was compacted or is beyond the end. */
  termAt(index: LogIndex): Term | null {
    if (index === this.#base.index) return this.#base.term;
    return this.entry(index)?.term ?? null;
  }

  matches(point: SnapshotPoint): boolean {
    return this.termAt(point.index) === point.term;
  }

  /** Paper §5.4.1: the log with the later last term is newer; with equal terms, the longer one. */
  isUpToDate(other: { lastIndex: LogIndex; lastTerm: Term }): boolean {
    if (other.lastTerm !== this.lastTerm) return other.lastTerm > this.lastTerm;
    return other.lastIndex >= this.lastIndex;
  }

  /** Returns the entries starting at `from`, up to `maxBytes` of data, but at least one if any exists. */
  slice(from: LogIndex, maxBytes: number): Entry[] {
    const start = from - this.#base.index - 1;
    invariant(start >= 0, "entries to send were not compacted");
    let bytes = 0;
    let end = start;
    for (; end < this.#entries.length; end++) {
      const entry = this.#entries[end] as Entry;
      bytes += entry instanceof SpilledEntry ? entry.bytes : entry.data.length;
      if (end > start && bytes > maxBytes) break;
    }
    const taken = this.#entries.slice(start, end);
    if (from > this.#spilledIndex) return taken;
    return taken.map((entry) => entry instanceof SpilledEntry ? entry.readBack() : entry);
  }

  /** Appends an entry without copying its data. Leader only (Leader Append-Only, paper figure 3). */
  append(entry: Entry): void {
    invariant(entry.index === this.lastIndex + 1, "a leader appends at the end");
    this.#push(entry);
  }

  /** Appends a copy, so that the entry does not keep its whole network frame alive. */
  #pushCopy({ index, term, kind, data }: Entry): void {
    this.#push({ index, term, kind, data: this.#pool.copy(data) });
  }

  #push(entry: Entry): void {
    this.#entries.push(entry);
    this.#recentBytes += entry.data.length;
  }

  /** Spills the oldest applied and durable entries to disk, until the rest fit in memory. */
  #spillOldEntries(): void {
    if (this.#memory === null) return;
    const { overflow, residentBytes } = this.#memory;
    const end = Math.min(this.#deliveredIndex, this.#stable);
    while (this.#recentBytes > residentBytes && this.#spilledIndex < end) {
      const at = ++this.#spilledIndex - this.#base.index - 1;
      const entry = this.#entries[at] as Entry;
      this.#recentBytes -= entry.data.length;
      const place = entry.data.length === 0 ? null : overflow.put(entry.data);
      if (place !== null) this.#entries[at] = new SpilledEntry(entry, place);
    }
  }

  /**
   * Appends the leader's `entries` after `prev`. A conflicting entry is deleted with all that follow (paper §5.3).
   * @return the last index that is known to match the leader's log
   */
  merge(prev: SnapshotPoint, entries: readonly Entry[]): LogIndex {
    invariant(this.matches(prev), "log matching was checked");
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as Entry;
      invariant(entry.index === prev.index + 1 + i, "an append is contiguous");
      if (this.termAt(entry.index) === entry.term) continue;
      if (entry.index <= this.lastIndex) this.#truncateFrom(entry.index);
      for (let k = i; k < entries.length; k++) this.#pushCopy(entries[k] as Entry);
      break;
    }
    return prev.index + entries.length;
  }

  #truncateFrom(index: LogIndex): void {
    invariant(index > this.#committed, `a committed entry is never replaced (index ${index}, paper §5.4.3)`);
    for (let i = index; i <= this.lastIndex; i++) this.#recentBytes -= this.entry(i)?.data.length ?? 0;
    this.#entries.length = index - this.#base.index - 1;
    this.#stable = Math.min(this.#stable, index - 1);
  }

  /** Returns where two logs may still match: the last position <= `from` with a term <= `term`, or the base. */
  lastIndexWithin(term: Term, from: LogIndex): SnapshotPoint {
    let index = Math.min(from, this.lastIndex);
    while (index > this.#base.index && (this.termAt(index) ?? 0) > term) index--;
    return { index, term: this.termAt(index) ?? 0 };
  }

  commitTo(index: LogIndex): void {
    if (index <= this.#committed) return;
    if (index > this.lastIndex) {
      throw new LostLogError(`commit ${index} is beyond the last entry ${this.lastIndex}: the log was lost`);
    }
    this.#committed = index;
  }

  /**
   * Returns the next committed entries to apply. They need not be durable locally, because a quorum has them and
   * applied state is lost in a crash anyway (thesis §10.2.1). So the slowest disk delays nothing.
   */
  takeCommitted(maxEntries: number): readonly Entry[] {
    if (this.#pendingSnapshot !== null) return noEntries;
    const end = Math.min(this.#committed, this.#deliveredIndex + maxEntries);
    if (end <= this.#deliveredIndex) return noEntries;
    const taken = this.#entries.slice(this.#deliveredIndex - this.#base.index, end - this.#base.index);
    this.#spillOldEntries(); // Only entries returned by earlier calls are spilled.
    this.#deliveredIndex = end;
    return taken;
  }

  /**
   * Returns the index of the first committed but unapplied configuration change, or null. A member with one must not
   * campaign, because a stale configuration's quorum might not overlap the newest (etcd-io/raft #469).
   */
  unappliedConfiguration(): LogIndex | null {
    for (let index = this.#deliveredIndex + 1; index <= this.#committed; index++) {
      if (this.entry(index)?.kind === "config") return index;
    }
    return null;
  }

  unstable(): Entry[] {
    return this.#entries.slice(this.#stable - this.#base.index);
  }

  /** Marks `saved` as durable, except for entries that were overwritten in the meantime. */
  markStable(saved: readonly Entry[]): void {
    for (let i = saved.length - 1; i >= 0; i--) {
      const entry = saved[i] as Entry;
      if (entry.index > this.#base.index && this.termAt(entry.index) === entry.term) {
        this.#stable = Math.max(this.#stable, entry.index);
        return;
      }
    }
  }

  /** The leader's snapshot replaces the whole log (paper §7). */
  restore(point: SnapshotPoint, content: SnapshotContent): void {
    invariant(point.index > this.#committed, "a snapshot never takes committed entries back");
    for (const entry of this.#entries) if (entry instanceof SpilledEntry) entry.release();
    this.#base = point;
    this.#entries = [];
    this.#spilledIndex = point.index;
    this.#recentBytes = 0;
    this.#committed = point.index;
    this.#stable = point.index;
    this.#deliveredIndex = point.index;
    this.#pendingSnapshot = { point, ...content };
  }

  markSnapshotStable(point: SnapshotPoint): void {
    if (this.#pendingSnapshot?.point.index === point.index) this.#pendingSnapshot = null;
  }

  /** Forgets entries up to `index`; a snapshot on disk covers them. */
  compactTo(index: LogIndex): void {
    if (index <= this.#base.index) return;
    const term = this.termAt(index);
    invariant(
      index <= this.#deliveredIndex && index <= this.#stable && term !== null,
      "only applied entries are compacted",
    );
    for (let i = this.#base.index + 1; i <= index; i++) {
      const entry = this.entry(i);
      if (entry instanceof SpilledEntry) entry.release();
      else if (i > this.#spilledIndex) this.#recentBytes -= entry?.data.length ?? 0;
    }
    this.#entries = this.#entries.slice(index - this.#base.index);
    this.#base = { index, term };
    this.#spilledIndex = Math.max(this.#spilledIndex, index);
  }
}

/** Thrown when this member no longer has entries that it acknowledged to the leader. */
export class LostLogError extends BugError {}
