import { fromUtf8 } from "../../../base/bytes.ts";
import type { Member } from "../../../store/mod.ts";

export interface StoredValue {
  readonly text: string;
  readonly createRevision: number;
  readonly modRevision: number;
}

export interface StoreChange {
  readonly revision: number;
  readonly key: string;
  /** Null stands for an absent key. */
  readonly before: StoredValue | null;
  readonly after: StoredValue | null;
  /** The virtual time at which a leader applied the change. No client can have seen it earlier. */
  readonly atMs: number;
  /** Each restore has one change of the empty key, and one for each key that it set back. */
  readonly isRestore: boolean;
}

const allKeys = new Uint8Array([0]);

/** Every change of the store, as a watch on the leader sees it when the network delays nothing. */
export class StoreHistory {
  readonly changes: StoreChange[] = [];
  readonly restoreTimesMs: number[] = [];
  readonly #current = new Map<string, StoredValue>();
  readonly #members: Member[] = [];
  readonly #now: () => number;
  readonly #log: (line: string) => void;
  #revision = 1;

  constructor(now: () => number, log: (line: string) => void) {
    this.#log = log;
    this.#now = now;
  }

  get revision(): number {
    return this.#revision;
  }

  /** The highest compact revision that any member has had. A restore compacts everything before it. */
  get compactRevision(): number {
    return Math.max(0, ...this.#members.map((member) => member.status().compactRevision));
  }

  /** Watches the member from the time that it leads. A watch on a follower would change how it learns of commits. */
  follow(member: Member): void {
    this.#members.push(member);
    let isWatching = false;
    member.onLeaderChange(() => {
      const { memberId, leaderId } = member.status();
      if (isWatching || memberId !== leaderId) return;
      isWatching = true;
      member.store.watch({ key: allKeys, rangeEnd: allKeys, startRevision: this.#revision + 1 }, {
        onEvents: (events, revision) => {
          for (const { type, kv: { key, value, createRevision, modRevision } } of events) {
            if (modRevision <= this.#revision) continue;
            const after = type === "put" ? { text: fromUtf8(value), createRevision, modRevision } : null;
            this.#add({ revision: modRevision, key: fromUtf8(key), after, isRestore: false });
          }
          this.#revision = Math.max(this.#revision, revision);
        },
        onClose: () => void (isWatching = false),
      });
    });
  }

  /** Records that the store continues at `revision`, with the content that it had at `savedRevision`. */
  restored(savedRevision: number, revision: number): void {
    const saved = this.at(savedRevision, "");
    this.#add({ revision, key: "", after: null, isRestore: true });
    for (const key of new Set([...this.#current.keys(), ...saved.keys()])) {
      const after = saved.get(key) ?? null;
      if (after !== (this.#current.get(key) ?? null)) this.#add({ revision, key, after, isRestore: true });
    }
    this.#revision = revision;
    this.restoreTimesMs.push(this.#now());
  }

  wasRestoredBetween(fromMs: number, untilMs: number): boolean {
    return this.restoreTimesMs.some((atMs) => fromMs <= atMs && atMs <= untilMs);
  }

  /** Returns the keys with this prefix that existed at `revision`. */
  at(revision: number, prefix: string): Map<string, StoredValue> {
    if (revision >= this.#revision) return new Map(this.#current.entries().filter(([key]) => key.startsWith(prefix)));
    const values = new Map<string, StoredValue>();
    for (const change of this.changes) {
      if (change.revision > revision) break;
      if (!change.key.startsWith(prefix)) continue;
      if (change.after === null) values.delete(change.key);
      else values.set(change.key, change.after);
    }
    return values;
  }

  #add(change: Omit<StoreChange, "before" | "atMs">): void {
    this.#log(`revision ${change.revision}: ${change.key} ${change.after?.text ?? "is absent"}`);
    this.changes.push({ ...change, before: this.#current.get(change.key) ?? null, atMs: this.#now() });
    if (change.after === null) this.#current.delete(change.key);
    else this.#current.set(change.key, change.after);
  }
}
