import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import type { OpenDatabase } from "../../../platform/database.ts";
import { DiskError, type DiskLock, type Platform } from "../../../platform/mod.ts";
import { type BulkItemResult, type BulkOperation, checkBulkOperation } from "../core/bulk.ts";
import {
  addIndex,
  type Catalogue,
  catalogueText,
  type Index,
  policyRetentionMs,
  readCatalogue,
} from "../core/catalogue.ts";
import { dateText } from "../core/dates.ts";
import { ElasticsearchError, resultOrError } from "../core/errors.ts";
import { indexDocument } from "../core/fields.ts";
import * as limits from "../limits.ts";
import { type LineToAppend, OpenDatabaseCache, Segment, segmentLinesMax } from "./segment.ts";
import { ClockSteps } from "../../../platform/clock_steps.ts";

export interface StoreOptions {
  readonly directory: string;
  readonly maxBytes: number;
  /** The retention of indices without a policy. */
  readonly retentionMs: number;
}

export type StoreDeps = Pick<Platform, "clock" | "disk"> & {
  readonly openDatabase: OpenDatabase;
  /** Reports that lines were lost before their retention expired. */
  readonly warn: (reason: "DiskFull" | "SizeLimit" | "DamagedFile", message: string) => void;
};

/** Mutations are serialized. Invariant: `catalogue.json` has the index and the fields of every stored line. */
export class LogStore {
  readonly #options: StoreOptions;
  readonly #clockSteps: ClockSteps;
  readonly #deps: StoreDeps;
  readonly #files: OpenDatabaseCache;
  readonly #lock: DiskLock;
  #catalogue = readCatalogue(null);
  /** The segments, ordered by their first arrival. None is empty. */
  #segments: Segment[] = [];
  readonly #mutex = new Mutex();
  #isClosed = false;

  private constructor(options: StoreOptions, deps: StoreDeps, lock: DiskLock) {
    this.#options = options;
    this.#deps = deps;
    this.#clockSteps = new ClockSteps(deps.clock);
    this.#lock = lock;
    this.#files = new OpenDatabaseCache(deps.openDatabase);
  }

  static async open(options: StoreOptions, deps: StoreDeps): Promise<LogStore> {
    await deps.disk.mkdir(options.directory);
    const lock = await deps.disk.tryLock(`${options.directory}/lock`, { shared: false });
    if (lock === null) throw new Error(`Cannot open ${options.directory}: another log store has it`);
    const store = new LogStore(options, deps, lock);
    try {
      await store.#load();
    } catch (error) {
      await store.close();
      throw error;
    }
    return store;
  }

  /** The current catalogue. Callers must not modify it. */
  get catalogue(): Catalogue {
    return this.#catalogue;
  }

  segmentsOf({ number }: Index): Segment[] {
    return this.#segments.filter(({ index }) => index === number);
  }

  namespaces(): Set<string> {
    return new Set(this.#segments.flatMap((each) => each.namespaces()));
  }

  /** Writes documents. Each one that gets a sequence number is durable and searchable. */
  write(writes: readonly BulkOperation[]): Promise<Map<BulkOperation, BulkItemResult>> {
    return this.#exclusively(async () => {
      const outcomes = new Map<BulkOperation, BulkItemResult>();
      for (const [name, ofIndex] of Map.groupBy(writes, ({ index }) => index)) {
        try {
          for (const part of partsOf(ofIndex, this.#segmentBytes)) await this.#writeTo(name, part, outcomes);
        } catch (error) {
          if (!(error instanceof ElasticsearchError)) throw error;
          for (const write of ofIndex) outcomes.getOrInsert(write, error);
        }
      }
      return outcomes;
    });
  }

  /** Edits the catalogue, or changes nothing if `edit` throws. Removing an index deletes its lines. */
  change(edit: (catalogue: Catalogue) => void): Promise<void> {
    return this.#exclusively(() => this.#change(edit));
  }

  /** Removes segments whose retention has expired. */
  sweep(): Promise<void> {
    return this.#exclusively(async () => {
      const segments = this.#segments.length;
      for (const index of this.#catalogue.indices.values()) {
        for (const each of this.segmentsOf(index)) {
          const writtenAt = this.#clockSteps.rebase("", each.summary.written.to);
          if (writtenAt < this.#deps.clock.now() - this.#retentionOf(index)) await this.#remove(each);
        }
      }
      await this.#enforceSizeLimit();
      const empty = [...this.#catalogue.indices.values()].filter((it) => it.isImplicit && !this.segmentsOf(it).length);
      if (empty.length === 0 && this.#segments.length === segments) return;
      // This also persists the next sequence number, which only the removed segments may have recorded.
      await this.#change(({ indices }) => empty.forEach(({ name }) => indices.delete(name)));
    });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#mutex.idle();
    for (const segment of this.#segments) this.#forget(segment);
    this.#lock.release();
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isClosed) {
      return Promise.reject(new ElasticsearchError(503, "node_closed_exception", "the log store is stopping"));
    }
    return this.#mutex.run(work);
  }

  get #segmentBytes(): number {
    return this.#options.maxBytes * limits.segmentFractionMax;
  }

  #retentionOf({ policy }: Index): number {
    return policyRetentionMs(this.#catalogue.shelves["_ilm/policy"].get(policy)) ?? this.#options.retentionMs;
  }

  async #load(): Promise<void> {
    const { directory } = this.#options;
    const { disk } = this.#deps;
    const names = await disk.list(directory);
    const files = names.flatMap((name) => {
      const [, index, first] = /^(\d+)-(\d+)\.db$/.exec(name) ?? [];
      return index === undefined ? [] : [{ index: Number(index), firstArrival: Number(first) }];
    });
    if (files.length === 0 && !names.includes("catalogue.json")) return;
    const catalogue = this.#catalogue = readCatalogue(fromUtf8(await disk.readFile(`${directory}/catalogue.json`)));
    for (const file of files.sort((a, b) => a.firstArrival - b.firstArrival)) {
      const segment = new Segment(directory, file, this.#files);
      try {
        // Skip an empty file, which cannot be opened on a full disk.
        if ((await disk.stat(segment.path))?.size !== 0) segment.load();
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        this.#deps.warn("DamagedFile", `${error.message}. Its lines are left out, and the file is left as it is`);
        catalogue.nextArrival = Math.max(catalogue.nextArrival, file.firstArrival + segmentLinesMax);
        continue;
      } finally {
        segment.close();
      }
      if (segment.summary.lines === 0) await this.#remove(segment);
      else this.#segments.push(segment);
      catalogue.nextArrival = Math.max(catalogue.nextArrival, segment.summary.arrivals.to + 1);
    }
  }

  async #change<T>(edit: (catalogue: Catalogue) => T): Promise<T> {
    const next = readCatalogue(catalogueText(this.#catalogue));
    const result = edit(next);
    // Remove segments first, so that deleting an index works on a full disk.
    const indexNumbers = new Set(next.indices.values().map(({ number }) => number));
    for (const segment of this.#segments) if (!indexNumbers.has(segment.index)) await this.#remove(segment);
    const path = `${this.#options.directory}/catalogue.json`;
    await this.#retryOnDiskFull(() => this.#deps.disk.writeFileAtomic(path, utf8(catalogueText(next))));
    this.#catalogue = next;
    return result;
  }

  async #writeTo(
    name: string,
    writes: readonly BulkOperation[],
    outcomes: Map<BulkOperation, BulkItemResult>,
  ): Promise<void> {
    const index = this.#catalogue.indices.get(name) ?? await this.#change((next) => addIndex(next, name, null));
    const fields = new Map(index.fields);
    const ids = JSON.stringify(writes.flatMap(({ id }) => id ?? []));
    const existingIds = new Set(ids === "[]" ? [] : this.segmentsOf(index).flatMap((each) => each.knownIds(ids)));
    const conflict = new ElasticsearchError(
      409,
      "version_conflict_engine_exception",
      "version conflict, document already exists",
    );
    const nowMs = this.#deps.clock.now();
    const accepted = new Map<BulkOperation, LineToAppend>();
    for (const write of writes) {
      const { id, source } = write;
      const indexed = resultOrError(() => {
        checkBulkOperation(write);
        return id !== null && existingIds.has(id) ? conflict : indexDocument(source, fields, nowMs);
      });
      if (indexed instanceof ElasticsearchError) outcomes.set(write, indexed);
      else {
        accepted.set(write, { id, source, ...indexed });
        if (id !== null) existingIds.add(id);
      }
    }
    if (accepted.size === 0) return;
    if (fields.size > index.fields.size) await this.#change(({ indices }) => indices.set(name, { ...index, fields }));
    let arrival = this.#catalogue.nextArrival;
    await this.#retryOnDiskFull(() => this.#append(index, [...accepted.values()], nowMs));
    for (const write of accepted.keys()) outcomes.set(write, arrival++);
    await this.#enforceSizeLimit();
  }

  async #append(index: Index, lines: readonly LineToAppend[], nowMs: number): Promise<void> {
    const { directory } = this.#options;
    const firstArrival = this.#catalogue.nextArrival;
    const last = this.segmentsOf(index).at(-1);
    // Size segments by the available space too, so that a small disk still has older segments to drop.
    const availableBytes = (await this.#deps.disk.space(directory)).freeBytes + this.#bytes();
    const hasRoom = last !== undefined && firstArrival + lines.length <= last.firstArrival + segmentLinesMax &&
      last.summary.bytes < Math.min(this.#segmentBytes, availableBytes * limits.segmentFractionMax) &&
      nowMs - last.summary.written.from <
        Math.max(limits.sweepMs, this.#retentionOf(index) * limits.segmentFractionMax);
    // Closing a segment frees the space of its write-ahead log.
    if (!hasRoom) last?.close();
    const segment = hasRoom ? last : new Segment(directory, { index: index.number, firstArrival }, this.#files);
    try {
      segment.append(lines, firstArrival, nowMs);
    } catch (error) {
      if (hasRoom) segment.close();
      else await this.#remove(segment);
      throw error;
    }
    if (!hasRoom) this.#segments.push(segment);
    this.#catalogue.nextArrival += lines.length;
  }

  /** Runs `write`. While the disk is full, it drops the oldest segment and retries. */
  async #retryOnDiskFull(write: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (!(error instanceof DiskError) || error.kind !== "noSpace") throw error;
        if (await this.#dropOldest("DiskFull", "The disk is full")) continue;
        this.#deps.warn("DiskFull", "The disk is full and no logs are left to remove: new lines are refused");
        throw new ElasticsearchError(429, "cluster_block_exception", "the disk of the log store is full");
      }
    }
  }

  #bytes(): number {
    return this.#segments.reduce((sum, { summary }) => sum + summary.bytes, 0);
  }

  async #enforceSizeLimit(): Promise<void> {
    while (this.#bytes() > this.#options.maxBytes) {
      await this.#dropOldest("SizeLimit", "The logs have reached --max-size");
    }
  }

  async #dropOldest(reason: "DiskFull" | "SizeLimit", why: string): Promise<boolean> {
    const [oldest] = this.#segments.toSorted((a, b) => a.summary.arrivals.to - b.summary.arrivals.to);
    if (oldest === undefined) return false;
    await this.#remove(oldest);
    const { lines, written } = oldest.summary;
    this.#deps.warn(reason, `${why}: removed the oldest ${lines} lines, stored until ${dateText(written.to)}`);
    return true;
  }

  #forget(segment: Segment): void {
    this.#segments = this.#segments.filter((each) => each !== segment);
    segment.isGone = true;
    segment.close();
  }

  async #remove(segment: Segment): Promise<void> {
    this.#forget(segment);
    for (const end of ["-wal", "-journal", ""]) await this.#deps.disk.remove(segment.path + end);
  }
}

/** Splits a large bulk request, so that searches can run in between and no segment grows too large. */
function partsOf(writes: readonly BulkOperation[], segmentBytes: number): Iterable<BulkOperation[]> {
  const size = Math.min(segmentBytes, 2 * limits.batchLengthMax);
  let length = 0;
  return Map.groupBy(writes, ({ source }) => Math.floor((length += source.length) / size)).values();
}
