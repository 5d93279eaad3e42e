import type { Configuration, Entry, HardState, LogIndex, SnapshotPoint } from "../raft/messages.ts";
import type { WalRecord } from "./codec.ts";

/**
 * Rebuilds the log from WAL records. An entry overwrites earlier ones from its index on, and a snapshot mark that does
 * not match the log replaces it.
 */
export class LogReplay {
  hardState: HardState = { term: 0, vote: null, commit: 0 };
  /** The configuration before any entry; null once the segment that recorded it is gone. */
  configuration: Configuration | null = null;
  readonly marks: SnapshotPoint[] = [];
  /** The newest snapshot mark. */
  mark: SnapshotPoint = { index: 0, term: 0 };
  /** Contiguous; `#entries[0].index === #first`. */
  #entries: Entry[] = [];
  /** The first index of the log, or null until a record determines it. */
  #first: LogIndex | null = null;
  /** The index of the snapshot that last replaced the whole log. Entries up to it must not be overwritten. */
  #floor: LogIndex = 0;
  problem: string | null = null;

  get lastIndex(): LogIndex {
    const before = this.#first === null ? this.mark.index : this.#first - 1;
    return before + this.#entries.length;
  }

  take(record: WalRecord): void {
    switch (record.kind) {
      case "segmentStart":
        return;
      case "hardState":
        if (record.hardState.term < this.hardState.term) this.problem ??= "the term goes back";
        this.hardState = record.hardState;
        return;
      case "configuration":
        this.configuration = record.configuration;
        return;
      case "snapshotMark":
        return this.#takeMark(record.point);
      case "entries":
        return this.#takeEntries(record.entries);
    }
  }

  #takeMark(point: SnapshotPoint): void {
    this.marks.push(point);
    if (point.index > this.mark.index) this.mark = point;
    if (this.#first === null || point.index < this.#first) return;
    if (this.#entries[point.index - this.#first]?.term === point.term) return;
    this.#entries = [];
    this.#first = point.index + 1;
    this.#floor = point.index;
  }

  #takeEntries(entries: readonly Entry[]): void {
    const from = entries[0]?.index;
    if (from === undefined) return;
    this.#first ??= from; // The log can start at any index, because older segments are deleted after a snapshot.
    if (from > this.lastIndex + 1) {
      this.problem ??= `entries ${this.lastIndex + 1} to ${from - 1} are missing`;
      return;
    }
    if (from <= this.#floor) {
      this.problem ??= `entry ${from} replaces what a snapshot covers`;
      return;
    }
    // The oldest segment's first entries may be overwritten from an index that was in a deleted segment.
    this.#first = Math.min(this.#first, from);
    this.#entries.length = from - this.#first;
    for (const entry of entries) this.#entries.push(entry);
  }

  /** Returns the entries after `point`, or null if the log is not contiguous with it. */
  entriesAfter(point: SnapshotPoint): Entry[] | null {
    if (this.#first === null) return point.index === (this.mark.index) ? [] : null;
    if (point.index + 1 < this.#first || point.index > this.lastIndex) return null;
    const at = point.index - this.#first;
    if (at >= 0 && this.#entries[at]?.term !== point.term) return null;
    return this.#entries.slice(at + 1);
  }
}
