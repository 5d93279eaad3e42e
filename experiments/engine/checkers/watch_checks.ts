import { fromUtf8 } from "../../../base/bytes.ts";
import type { KeyValue, StoreEvent } from "../../../store/mod.ts";

/**
 * The guarantees of a watch, as etcd's robustness tests name them. Filter: only keys that were asked for. Ordered:
 * revisions never go back. Unique: no event comes twice. Atomic: all events of a revision come in one delivery.
 * Bookmarkable: nothing comes at or below a revision that was declared complete. Resumable: a reopened watch misses
 * nothing. Reliable: nothing is missing in between. PrevKV: the previous pair is right. IsCreate: a create is reported
 * as one.
 */
export const watchChecks = [
  "Filter",
  "Ordered",
  "Unique",
  "Atomic",
  "Bookmarkable",
  "Resumable",
  "Reliable",
  "PrevKV",
  "IsCreate",
] as const;
export type WatchCheck = typeof watchChecks[number];

export interface WatchViolation {
  readonly check: WatchCheck;
  readonly watch: string;
  readonly words: string;
}

/** A delivered event, reduced to the fields that are compared. */
interface DeliveredEvent {
  readonly revision: number;
  readonly key: string;
  /** Null for a deletion. */
  readonly value: string | null;
}

/** The number of keys whose last value is remembered. It exceeds the number of live keys, as old ones are deleted. */
const rememberedKeysMax = 10_000;

/** Checks one watch's events on delivery, and keeps them until {@linkcode compareHistories} has compared them. */
export class WatchChecker {
  readonly name: string;
  readonly #matches: (key: string) => boolean;
  readonly #onViolation: (violation: WatchViolation) => void;
  #delivered: DeliveredEvent[] = [];
  /** The revisions at which the watch was opened or reopened, kept until they have been compared. */
  #openRevisions: number[] = [];
  /** The revision up to which the watch has reported that everything was delivered. */
  #completeRevision = 0;
  #lastEvent = 0;
  /** The last revision and value of each key. A null value means that the key was deleted. */
  readonly #pairs = new Map<string, { readonly revision: number; readonly value: string | null }>();
  /** Whether every change of every key is known. It becomes false after a gap caused by compaction. */
  #hasFullHistory: boolean;
  events = 0;

  constructor(
    config: { readonly name: string; readonly matches: (key: string) => boolean; readonly fromStart: boolean },
    onViolation: (violation: WatchViolation) => void,
  ) {
    this.name = config.name;
    this.#matches = config.matches;
    this.#hasFullHistory = config.fromStart;
    this.#onViolation = onViolation;
  }

  get complete(): number {
    return this.#completeRevision;
  }

  get pending(): number {
    return this.#delivered.length;
  }

  matches(key: string): boolean {
    return this.#matches(key);
  }

  opened(revision: number): void {
    this.#openRevisions.push(revision);
    if (this.#completeRevision === 0) this.#completeRevision = revision - 1;
  }

  /** Records a compaction, so that events missing up to `revision` do not count as violations. */
  excused(revision: number): void {
    this.#completeRevision = Math.max(this.#completeRevision, revision);
    this.#lastEvent = Math.max(this.#lastEvent, revision);
    this.#hasFullHistory = false;
    this.#pairs.clear();
    this.#delivered = [];
    this.excusedUpTo = revision;
  }

  excusedUpTo = 0;

  delivered(events: readonly StoreEvent[], revision: number): void {
    const before = this.#lastEvent;
    for (const event of events) this.#checkEvent(event, before);
    this.#completeRevision = Math.max(this.#completeRevision, revision);
  }

  progress(revision: number): void {
    this.#completeRevision = Math.max(this.#completeRevision, revision);
  }

  #checkEvent(event: StoreEvent, lastOfEarlierCalls: number): void {
    const key = fromUtf8(event.kv.key);
    const revision = event.kv.modRevision;
    const value = event.type === "put" ? fromUtf8(event.kv.value) : null;
    this.events++;
    if (!this.#matches(key)) this.#report("Filter", `${key} at ${revision} was not asked for`);
    const isDuplicate = this.#pairs.get(key)?.revision === revision;
    if (isDuplicate) this.#report("Unique", `${key} at ${revision} came twice`);
    else if (revision < this.#lastEvent) this.#report("Ordered", `${revision} came after ${this.#lastEvent}`);
    else if (revision === lastOfEarlierCalls) {
      this.#report("Atomic", `${key} at ${revision} came apart from the rest of its revision`);
    } else if (revision <= this.#completeRevision) {
      this.#report(
        "Bookmarkable",
        `${key} at ${revision} came after everything up to ${this.#completeRevision} was said to have`,
      );
    }
    if (this.#hasFullHistory && !isDuplicate) this.#compareWithPair(event, key);
    this.#lastEvent = Math.max(this.#lastEvent, revision);
    this.#remember(key, revision, value);
    this.#delivered.push({ revision, key, value });
  }

  #compareWithPair({ type, kv, prevKv }: StoreEvent, key: string): void {
    const pair = this.#pairs.get(key);
    const before = pair === undefined || pair.value === null ? null : pair;
    const reportedPrev = prevKv === undefined ? null : { revision: prevKv.modRevision, value: fromUtf8(prevKv.value) };
    if (before?.revision !== reportedPrev?.revision || before?.value !== reportedPrev?.value) {
      const describe = (it: { revision: number; value: string | null } | null) =>
        it === null ? "none" : `${it.revision}`;
      this.#report("PrevKV", `${key} at ${kv.modRevision}: told ${describe(reportedPrev)}, was ${describe(before)}`);
    }
    if (type === "put" && isCreate(kv) !== (before === null)) {
      this.#report("IsCreate", `${key} at ${kv.modRevision}, version ${kv.version}: existed ${before !== null}`);
    }
  }

  #remember(key: string, revision: number, value: string | null): void {
    this.#pairs.delete(key);
    this.#pairs.set(key, { revision, value });
    if (this.#pairs.size <= rememberedKeysMax) return;
    for (const [old, pair] of this.#pairs) {
      if (pair.value !== null) continue;
      this.#pairs.delete(old); // The key was deleted long ago and is never written again.
      if (this.#pairs.size <= rememberedKeysMax / 2) break;
    }
  }

  /** Removes and returns the events up to `revision`, with the revisions at which the watch was opened. */
  take(revision: number): { readonly told: readonly DeliveredEvent[]; readonly seams: readonly number[] } {
    const end = this.#delivered.findIndex((each) => each.revision > revision);
    const told = this.#delivered.splice(0, end === -1 ? this.#delivered.length : end);
    const resumePoints = this.#openRevisions;
    this.#openRevisions = resumePoints.filter((each) => each > revision);
    return { told, seams: resumePoints };
  }

  #report(check: WatchCheck, words: string): void {
    this.#onViolation({ check, watch: this.name, words });
  }
}

function isCreate(kv: KeyValue): boolean {
  return kv.version === 1 && kv.createRevision === kv.modRevision;
}

/** One acknowledged write. A null value means a deletion. */
export interface AcknowledgedWrite {
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
}

export interface WatchComparison {
  /** The last revision that was compared. */
  readonly upTo: number;
  readonly events: number;
  readonly lost: readonly AcknowledgedWrite[];
}

/**
 * Compares the watches over the revisions after `from` that all of them have completed. The history is the union of
 * their events. Each watch must have received every matching event, and every acknowledged write must be in it.
 * @param contiguous whether some watch sees every key, so that a revision without an event is a violation
 */
export function compareHistories(
  judges: readonly WatchChecker[],
  acknowledged: readonly AcknowledgedWrite[],
  from: number,
  options: { readonly contiguous: boolean },
  onViolation: (violation: WatchViolation) => void,
): WatchComparison {
  const upTo = judges.reduce((least, each) => Math.min(least, each.complete), Infinity);
  if (!Number.isFinite(upTo) || upTo <= from) return { upTo: from, events: 0, lost: [] };
  const history = new Map<number, Map<string, string | null>>();
  const taken = judges.map((judge) => ({ judge, ...judge.take(upTo) }));
  for (const { judge, told } of taken) {
    for (const { revision, key, value } of told) {
      const at = history.get(revision) ?? new Map<string, string | null>();
      history.set(revision, at);
      if (at.has(key) && at.get(key) !== value) {
        onViolation({
          check: "Reliable",
          watch: judge.name,
          words: `${key} at ${revision} was told otherwise elsewhere`,
        });
      }
      at.set(key, value);
    }
  }
  const revisions = [...history.keys()].sort((a, b) => a - b);
  let events = 0;
  for (const at of history.values()) events += at.size;
  for (const { judge, told, seams } of taken) {
    const own = new Set(told.map(({ revision, key }) => `${revision} ${key}`));
    const firsts = seams.map((seam) => told.find((each) => each.revision >= seam)?.revision ?? Infinity);
    for (const revision of revisions) {
      if (revision <= judge.excusedUpTo) continue;
      for (const key of history.get(revision)?.keys() ?? []) {
        if (!judge.matches(key) || own.has(`${revision} ${key}`)) continue;
        // An event missing between a reopening and the first event after it was lost by the resume.
        const isAtResumePoint = seams.some((seam, i) =>
          i > 0 && revision >= seam && revision < (firsts[i] ?? Infinity)
        );
        const check = isAtResumePoint ? "Resumable" : "Reliable";
        onViolation({ check, watch: judge.name, words: `${key} at ${revision} was never told` });
      }
    }
  }
  if (options.contiguous) {
    for (let revision = from + 1; revision <= upTo; revision++) {
      if (history.has(revision) || judges.some((each) => revision <= each.excusedUpTo)) continue;
      onViolation({ check: "Reliable", watch: "all", words: `nobody was told of revision ${revision}` });
    }
  }
  const lost = acknowledged.filter(({ revision, key, value }) =>
    revision > from && revision <= upTo && !judges.some((each) => revision <= each.excusedUpTo) &&
    history.get(revision)?.get(key) !== value
  );
  return { upTo, events, lost };
}
