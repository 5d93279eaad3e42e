import { compareBytes, emptyBytes } from "../../base/bytes.ts";
import { LeaseTable } from "../lease/lease_table.ts";
import { storeLimits } from "../limits.ts";
import type {
  Compare,
  KeyValue,
  Operation,
  OperationResponse,
  RangeRequest,
  RangeResponse,
  RangeSort,
  Revision,
  TxnRequest,
  TxnResponse,
} from "../types.ts";
import { Alarms } from "./alarms.ts";
import { checkRange, checkTxn, hasPut } from "./check.ts";
import { type Command, type CommandRejection, commandRejection, type CommandResult } from "./command.ts";
import { History, type HistoryEntry } from "./history.ts";
import { intervalOf, keyText } from "./interval.ts";
import {
  isTombstone,
  KeyIndex,
  type KeyRecord,
  liveBytesOf,
  liveVersionAt,
  tombstone,
  versionBytes,
} from "./key_index.ts";
import { type MemoryOptions, SpillableVersion, toPlainKeyValue, toStoredVersion, valueLength } from "./overflow.ts";

/** The effect of one command: its result, and its writes in order, all of revision `revision`. */
export interface Applied {
  readonly result: CommandResult;
  readonly revision: Revision;
  readonly changes: readonly HistoryEntry[];
}

export type RangeResult = { readonly ok: true; readonly response: RangeResponse } | CommandRejection;

/** The branches that a transaction's comparisons select, at every depth. They are chosen before any write. */
interface Path {
  readonly succeeded: boolean;
  readonly operations: readonly Operation[];
  /** One for each nested transaction in `operations`, in order. */
  readonly nested: readonly Path[];
}

/** The keys scanned per step of {@linkcode Mvcc.closeGaps}. */
const gapBatchKeys = 256;

const noChanges: readonly HistoryEntry[] = [];

/**
 * The multi-version key space, with etcd's semantics. It is deterministic: the same commands give the same results,
 * history and {@linkcode versionsAfterCompaction} on every replica.
 *
 * etcd's main and sub revision correspond to modRevision, which a transaction's writes share, and the position in
 * `history`.
 */
export class Mvcc {
  readonly index = new KeyIndex();
  readonly history = new History();
  readonly leases = new LeaseTable();
  readonly alarms = new Alarms();
  /** The number of snapshots being read. Nothing is freed while it is above 0. */
  pins = 0;
  readonly #keepEventsAtCompaction: boolean;
  readonly #memory: MemoryOptions | null;
  /** The number of history entries outside the in-memory window. Their superseded values are spilled to disk. */
  #coldEntries = 0;
  /** The total value size of the history entries inside the in-memory window. */
  #recentBytes = 0;
  #revision = 1 as Revision;
  #compactRevision = 0;

  /** @param rules overridden only by tests @param memory lets old values spill to disk */
  constructor(
    rules: { readonly keepEventsAtCompaction: boolean } = { keepEventsAtCompaction: true },
    memory?: MemoryOptions,
  ) {
    this.#keepEventsAtCompaction = rules.keepEventsAtCompaction;
    this.#memory = memory ?? null;
  }

  get revision(): Revision {
    return this.#revision;
  }

  /** The oldest revision that can be read; 0 while nothing was compacted. */
  get compactRevision(): number {
    return this.#compactRevision;
  }

  /** The size of all retained versions: keys, values and overhead. */
  get bytes(): number {
    return this.index.bytes;
  }

  /** The size of the current values. */
  get liveBytes(): number {
    return this.index.liveBytes;
  }

  /** The size of the superseded versions that can still be read. Unlike {@linkcode bytes}, it falls at once on compaction. */
  get historyBytes(): number {
    return this.history.bytesAfter(this.#compactRevision);
  }

  /** The revision to compact to, so that {@linkcode historyBytes} is at most `bytes`. */
  revisionKeeping(bytes: number): number {
    return this.history.revisionKeeping(bytes);
  }

  /** The overflow file space that compacted values still occupy, in addition to {@linkcode bytes}. */
  get gapBytes(): number {
    return this.#memory?.overflow.gapBytes ?? 0;
  }

  apply(command: Command): Applied {
    this.compactStep(storeLimits.compactionStepEntries);
    const rejection = this.#checkAlarms(command);
    if (rejection !== null) return this.#unchanged(rejection);
    switch (command.kind) {
      case "txn":
        return this.#applyTxn(command.request);
      case "leaseGrant":
        return this.#unchanged(this.#grant(command.id, command.ttlSeconds));
      case "leaseRevoke":
        return this.#applyRevoke(command.id);
      case "leaseCheckpoint":
        for (const checkpoint of command.leases) this.leases.checkpoint(checkpoint);
        return this.#unchanged({ ok: true, kind: "leaseCheckpoint", revision: this.#revision });
      case "compact":
        return this.#unchanged(this.#compact(command.revision));
      case "alarm": {
        const { memberId, alarm, action } = command;
        const changed = this.alarms.set({ memberId, kind: alarm }, action === "activate");
        return this.#unchanged({ ok: true, kind: "alarm", changed });
      }
    }
  }

  /** Rejects a command as etcd does: all of them under a Corrupt alarm, and those that add data under NoSpace. */
  #checkAlarms(command: Command): CommandRejection | null {
    if (command.kind === "alarm") return null;
    if (this.alarms.has("Corrupt")) return corrupt();
    if (!this.alarms.has("NoSpace")) return null;
    const grows = command.kind === "leaseGrant" || (command.kind === "txn" && hasPut(command.request));
    return grows ? commandRejection("NoSpace", "Cannot add data: the NoSpace alarm is on") : null;
  }

  range(request: RangeRequest): RangeResult {
    if (this.alarms.has("Corrupt")) return corrupt();
    const refusal = checkRange(request) ?? this.#checkRevision(request.revision ?? 0);
    return refusal ?? { ok: true, response: this.#read(request, this.#revision) };
  }

  readTxn(request: TxnRequest): CommandResult {
    if (this.alarms.has("Corrupt")) return corrupt();
    const refusal = checkTxn(request);
    if (refusal !== null) return refusal;
    const path = this.#choose(request);
    const refused = this.#checkPath(path);
    if (refused !== null) return refused;
    return { ok: true, kind: "txn", response: this.#run(path, []) };
  }

  /** Frees up to `limit` writes from before the compact revision. True while there is more to free. */
  compactStep(limit: number): boolean {
    if (this.pins > 0) return true;
    const before = this.#compactRevision + (this.#keepEventsAtCompaction ? 0 : 1);
    for (let i = 0; i < limit; i++) {
      const entry = this.history.shiftBefore(before);
      if (entry === undefined) return false;
      if (this.#coldEntries > 0) this.#coldEntries--;
      else this.#recentBytes -= valueLength(entry.kv);
      this.index.prune(entry.record, this.#compactRevision);
    }
    return true;
  }

  /**
   * Moves old values out of sparse overflow files, so that those can be deleted. Each step yields the bytes that it
   * moved, usually 0. Commands may be applied between steps.
   */
  *closeGaps(): Generator<number> {
    this.#memory?.overflow.leave();
    for (let from: string | null = this.gapBytes > 0 ? "" : null; from !== null;) {
      const batch: KeyRecord[] = [];
      let next: string | null = null;
      this.index.forRange({ from, to: null, single: false }, (record) => {
        if (batch.length === gapBatchKeys) next = record.text;
        else batch.push(record);
        return next === null;
      });
      yield 0;
      for (const { older } of batch) {
        for (const kv of older ?? []) if (kv instanceof SpillableVersion) yield kv.move();
      }
      from = next;
    }
  }

  /** Empties the store and sets a snapshot's revisions. {@linkcode load} then adds the snapshot's pairs. */
  reset(revision: Revision, compactRevision: number): void {
    this.index.clear();
    this.history.clear();
    this.#memory?.overflow.clear();
    this.#memory?.slabs.clear();
    this.#coldEntries = 0;
    this.#recentBytes = 0;
    this.leases.clear();
    this.alarms.clear();
    this.#revision = revision;
    this.#compactRevision = compactRevision;
  }

  /** Adds one version from a snapshot. Versions older than the history must come first, then the history in order. */
  load(kv: KeyValue): void {
    const text = keyText(kv.key);
    const known = this.index.get(text);
    // All versions of a key share one key buffer.
    const shared = this.#moveToSlab(known === undefined ? kv : { ...kv, key: known.latest.key });
    const record = this.index.append(known, text, shared);
    if (kv.modRevision >= this.#compactRevision) this.#appendHistory({ kv: shared, record }, known);
    // An old version may reference a revoked lease. Its tombstone follows later in the snapshot.
    this.leases.attach(text, this.leases.has(kv.lease) ? kv.lease : 0n);
  }

  #unchanged(result: CommandResult): Applied {
    return { result, revision: this.#revision, changes: noChanges };
  }

  #applyTxn(request: TxnRequest): Applied {
    const refusal = checkTxn(request);
    if (refusal !== null) return this.#unchanged(refusal);
    const path = this.#choose(request);
    const refused = this.#checkPath(path);
    if (refused !== null) return this.#unchanged(refused);
    const changes: HistoryEntry[] = [];
    const response = this.#run(path, changes);
    return this.#commit({ ok: true, kind: "txn", response }, changes);
  }

  #commit(result: CommandResult, changes: readonly HistoryEntry[]): Applied {
    if (changes.length > 0) this.#revision = (this.#revision + 1) as Revision;
    return { result, revision: this.#revision, changes };
  }

  #grant(id: bigint, ttlSeconds: number): CommandResult {
    if (id <= 0n || !Number.isSafeInteger(ttlSeconds) || ttlSeconds > storeLimits.leaseTtlSecondsMax) {
      return commandRejection(
        "InvalidArgument",
        `Cannot grant lease ${id}: id or TTL of ${ttlSeconds} s is out of range`,
      );
    }
    if (this.leases.has(id)) return commandRejection("LeaseExists", `Cannot grant lease ${id}: it exists`);
    if (this.leases.size >= storeLimits.leasesMax) {
      return commandRejection("Overloaded", `Cannot grant lease ${id}: there are ${storeLimits.leasesMax} already`);
    }
    const granted = Math.max(ttlSeconds, storeLimits.leaseTtlSecondsMin);
    this.leases.grant(id, granted);
    return { ok: true, kind: "leaseGrant", id, ttlSeconds: granted };
  }

  #applyRevoke(id: bigint): Applied {
    if (!this.leases.has(id)) return this.#unchanged(leaseNotFound(id));
    const changes: HistoryEntry[] = [];
    const keys = this.leases.keys(id);
    this.leases.revoke(id);
    for (const key of keys) {
      const record = this.index.get(key);
      if (record !== undefined && !isTombstone(record.latest)) this.#erase(record, changes);
    }
    const revision = (this.#revision + (changes.length > 0 ? 1 : 0)) as Revision;
    return this.#commit({ ok: true, kind: "leaseRevoke", revision }, changes);
  }

  #compact(revision: number): CommandResult {
    if (revision > this.#revision) {
      return commandRejection(
        "FutureRevision",
        `Cannot compact to revision ${revision}: current revision is ${this.#revision}`,
      );
    }
    if (revision <= this.#compactRevision) return this.#compacted(revision);
    this.#compactRevision = revision;
    return { ok: true, kind: "compact", revision: this.#revision };
  }

  #compacted(revision: number): CommandRejection {
    const message = `Revision ${revision} has been compacted: the oldest kept is ${this.#compactRevision}`;
    return { ok: false, code: "Compacted", message, compactRevision: this.#compactRevision };
  }

  #checkRevision(revision: number): CommandRejection | null {
    if (revision === 0) return null;
    if (revision < this.#compactRevision) return this.#compacted(revision);
    if (revision <= this.#revision) return null;
    return commandRejection(
      "FutureRevision",
      `Cannot read revision ${revision}: current revision is ${this.#revision}`,
    );
  }

  #choose(request: TxnRequest): Path {
    const succeeded = request.compare.every((compare) => this.#evaluateCompare(compare));
    const operations = succeeded ? request.success : request.failure;
    const nested: Path[] = [];
    for (const operation of operations) if (operation.kind === "txn") nested.push(this.#choose(operation.request));
    return { succeeded, operations, nested };
  }

  /** Finds every possible failure of the chosen branches before anything is written. */
  #checkPath(path: Path): CommandRejection | null {
    for (const operation of path.operations) {
      if (operation.kind === "range") {
        const refusal = this.#checkRevision(operation.request.revision ?? 0);
        if (refusal !== null) return refusal;
      } else if (operation.kind === "put") {
        const lease = operation.lease ?? 0n;
        if (lease !== 0n && !this.leases.has(lease)) return leaseNotFound(lease);
        if (operation.ignoreValue !== true && operation.ignoreLease !== true) continue;
        const record = this.index.get(keyText(operation.key));
        if (record === undefined || isTombstone(record.latest)) {
          return commandRejection("KeyNotFound", "Cannot put with ignoreValue or ignoreLease: the key does not exist");
        }
      }
    }
    for (const nested of path.nested) {
      const refusal = this.#checkPath(nested);
      if (refusal !== null) return refusal;
    }
    return null;
  }

  #evaluateCompare(compare: Compare): boolean {
    let any = false;
    let all = true;
    this.index.forRange(intervalOf(compare.key, compare.rangeEnd), (record) => {
      if (isTombstone(record.latest)) return true;
      any = true;
      all = compareHolds(compare, record.latest);
      return all;
    });
    if (any) return all;
    // As a missing value looks like an empty one, value comparisons fail. Other targets compare as 0.
    return compare.target === "value" ? false : compareHolds(compare, null);
  }

  #run(path: Path, changes: HistoryEntry[]): TxnResponse {
    const responses: OperationResponse[] = [];
    let nested = 0;
    for (const operation of path.operations) {
      switch (operation.kind) {
        case "range":
          responses.push({ kind: "range", response: this.#read(operation.request, this.#current(changes)) });
          break;
        case "put":
          responses.push(this.#put(operation, changes));
          break;
        case "delete":
          responses.push(this.#delete(operation, changes));
          break;
        case "txn":
          responses.push({ kind: "txn", response: this.#run(path.nested[nested++] as Path, changes) });
          break;
      }
    }
    return { revision: this.#current(changes), succeeded: path.succeeded, responses };
  }

  /** Returns the revision that a read in a transaction sees, which includes the transaction's earlier writes. */
  #current(changes: readonly HistoryEntry[]): Revision {
    return (this.#revision + (changes.length > 0 ? 1 : 0)) as Revision;
  }

  #put(operation: Operation & { kind: "put" }, changes: HistoryEntry[]): OperationResponse {
    const text = keyText(operation.key);
    const record = this.index.get(text);
    const before = record === undefined || isTombstone(record.latest) ? undefined : record.latest;
    const revision = (this.#revision + 1) as Revision;
    const lease = operation.ignoreLease === true ? (before?.lease ?? 0n) : (operation.lease ?? 0n);
    const kv: KeyValue = {
      // Copy the bytes, which are views that would keep the whole request frame alive.
      key: record?.latest.key ?? operation.key.slice(),
      value: operation.ignoreValue === true ? (before?.value ?? emptyBytes) : this.#detachValue(operation.value),
      createRevision: before?.createRevision ?? revision,
      modRevision: revision,
      version: (before?.version ?? 0) + 1,
      lease,
    };
    if (lease !== 0n || (before !== undefined && before.lease !== 0n)) this.leases.attach(text, lease);
    this.#record(record, text, this.#moveToSlab(kv), changes);
    return operation.prevKv === true && before !== undefined
      ? { kind: "put", prevKv: toPlainKeyValue(before) }
      : { kind: "put" };
  }

  /** Copies a short value out of its request buffer. A long one is copied into a slab later. */
  #detachValue(value: Uint8Array): Uint8Array {
    return this.#memory !== null && value.length >= this.#memory.valueBytesMin ? value : value.slice();
  }

  #moveToSlab(kv: KeyValue): KeyValue {
    return this.#memory === null ? kv : toStoredVersion(kv, this.#memory);
  }

  #delete(operation: Operation & { kind: "delete" }, changes: HistoryEntry[]): OperationResponse {
    const found: KeyRecord[] = [];
    this.index.forRange(intervalOf(operation.key, operation.rangeEnd), (record) => {
      if (!isTombstone(record.latest)) found.push(record);
    });
    const prevKvs = operation.prevKv === true ? found.map((record) => toPlainKeyValue(record.latest)) : [];
    for (const record of found) {
      this.leases.attach(record.text, 0n);
      this.#erase(record, changes);
    }
    return { kind: "delete", deleted: found.length, prevKvs };
  }

  #erase(record: KeyRecord, changes: HistoryEntry[]): void {
    this.#record(record, record.text, tombstone(record.latest.key, (this.#revision + 1) as Revision), changes);
  }

  #record(record: KeyRecord | undefined, text: string, kv: KeyValue, changes: HistoryEntry[]): void {
    const entry = { kv, record: this.index.append(record, text, kv) };
    this.#appendHistory(entry, record);
    changes.push(entry);
  }

  /** Appends `entry` to the history and spills old values to disk. `record` is its key's record, if one existed. */
  #appendHistory(entry: HistoryEntry, record: KeyRecord | undefined): void {
    const superseded = record?.older?.at(-1);
    this.history.append(entry, liveBytesOf(superseded) + (isTombstone(entry.kv) ? versionBytes(entry.kv) : 0));
    if (this.#memory === null) return;
    this.#recentBytes += valueLength(entry.kv);
    const first = this.history.at(this.#coldEntries);
    if (record !== undefined && superseded !== undefined && superseded.modRevision < (first?.kv.modRevision ?? 0)) {
      spillToDisk(superseded, this.#memory);
    }
    const { residentBytes, residentEntries = Infinity } = this.#memory;
    while (this.#recentBytes > residentBytes || this.history.size - this.#coldEntries > residentEntries) {
      const settled = this.history.at(this.#coldEntries);
      if (settled === undefined || settled === entry) return;
      this.#coldEntries++;
      this.#recentBytes -= valueLength(settled.kv);
      if (settled.kv !== settled.record.latest) spillToDisk(settled.kv, this.#memory);
    }
  }

  #read(request: RangeRequest, current: Revision): RangeResponse {
    const at = request.revision === undefined || request.revision === 0 ? current : request.revision;
    const limit = request.limit ?? 0;
    const filtered = isFiltered(request);
    const all = limit === 0 || request.sort !== undefined || filtered;
    const collectMax = request.countOnly === true ? 0 : all ? Infinity : limit;
    const withoutValues = request.keysOnly === true && request.sort?.by !== "value";
    const kvs: KeyValue[] = [];
    let count = 0;
    this.index.forRange(intervalOf(request.key, request.rangeEnd), (record) => {
      const kv = liveVersionAt(record, at);
      if (kv === undefined) return;
      count++;
      if (kvs.length >= collectMax || (filtered && !withinBounds(kv, request))) return;
      kvs.push(withoutValues ? { ...kv, value: emptyBytes } : toPlainKeyValue(kv));
    });
    if (request.sort !== undefined) sortPairs(kvs, request.sort);
    const found = filtered ? kvs.length : count;
    if (limit > 0 && kvs.length > limit) kvs.length = limit;
    const more = request.countOnly !== true && limit > 0 && found > limit;
    const resultKvs = request.keysOnly === true ? kvs.map((kv) => ({ ...kv, value: emptyBytes })) : kvs;
    return { revision: current, kvs: resultKvs, more, count };
  }
}

function spillToDisk(kv: KeyValue, { overflow }: MemoryOptions): void {
  if (kv instanceof SpillableVersion) kv.moveTo(overflow);
}

/** Evaluates a comparison. A null `kv` is a missing key, whose version and revisions are 0. */
function compareHolds(compare: Compare, kv: KeyValue | null): boolean {
  let difference: number;
  switch (compare.target) {
    case "version":
      difference = (kv?.version ?? 0) - compare.value;
      break;
    case "create":
      difference = (kv?.createRevision ?? 0) - compare.value;
      break;
    case "mod":
      difference = (kv?.modRevision ?? 0) - compare.value;
      break;
    case "value":
      difference = compareBytes(kv?.value ?? emptyBytes, compare.value);
      break;
    case "lease": {
      const lease = kv?.lease ?? 0n;
      difference = lease === compare.value ? 0 : lease < compare.value ? -1 : 1;
      break;
    }
  }
  switch (compare.op) {
    case "=":
      return difference === 0;
    case "!=":
      return difference !== 0;
    case "<":
      return difference < 0;
    case ">":
      return difference > 0;
  }
}

/** Sorts in place. `kvs` is in key order and the sort is stable, so ties stay in key order. */
function sortPairs(kvs: KeyValue[], sort: RangeSort): void {
  const sign = sort.order === "ascend" ? 1 : -1;
  if (sort.by === "key") {
    if (sign === -1) kvs.reverse();
    return;
  }
  const by = sort.by;
  kvs.sort((a, b) => {
    if (by === "value") return sign * compareBytes(a.value, b.value);
    if (by === "version") return sign * (a.version - b.version);
    return by === "create" ? sign * (a.createRevision - b.createRevision) : sign * (a.modRevision - b.modRevision);
  });
}

function isFiltered(request: RangeRequest): boolean {
  const { minModRevision = 0, maxModRevision = 0, minCreateRevision = 0, maxCreateRevision = 0 } = request;
  return minModRevision > 0 || maxModRevision > 0 || minCreateRevision > 0 || maxCreateRevision > 0;
}

function withinBounds(kv: KeyValue, request: RangeRequest): boolean {
  const { minModRevision = 0, maxModRevision = 0, minCreateRevision = 0, maxCreateRevision = 0 } = request;
  if (kv.modRevision < minModRevision || kv.createRevision < minCreateRevision) return false;
  return (maxModRevision === 0 || kv.modRevision <= maxModRevision) &&
    (maxCreateRevision === 0 || kv.createRevision <= maxCreateRevision);
}

function corrupt(): CommandRejection {
  return commandRejection("Corrupt", "Cannot serve: the Corrupt alarm is on");
}

function leaseNotFound(id: bigint): CommandRejection {
  return commandRejection("LeaseNotFound", `Cannot find lease ${id}: it expired, was revoked or never was`);
}
