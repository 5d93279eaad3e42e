import type { Json } from "../../../api/json_value.ts";
import type { Platform } from "../../../platform/mod.ts";
import { singleShardStats } from "../core/bulk.ts";
import type { Index } from "../core/catalogue.ts";
import { illegalArgument } from "../core/errors.ts";
import { termFilter } from "../core/field_filters.ts";
import {
  coerceToFieldType,
  flatten,
  idField,
  indexField,
  namespaceField,
  type Scalar,
  sequenceNumberField,
  timeField,
} from "../core/fields.ts";
import { allOf, anyOf, type Filter, matchAll } from "../core/filter.ts";
import { hitFormatter } from "../core/hits.ts";
import type { Ignore } from "../core/options.ts";
import { compileQuery } from "../core/query.ts";
import { Search } from "../core/search.ts";
import * as limits from "../limits.ts";
import type { Field, Fields, Line, Value } from "../types.ts";
import type { LinePosition, Segment } from "./segment.ts";
import type { LogStore } from "./store.ts";

/** The namespaces whose lines a caller may read. */
export type ReadableNamespaces = "all" | readonly string[];

type Time = Pick<Platform, "clock" | "timers">;

/** A per-request view of the store: only lines that existed at its start, in namespaces that the caller may read. */
export class ScopedLogReader {
  readonly #store: LogStore;
  readonly #readableNamespaces: ReadableNamespaces;
  readonly #time: Time;
  readonly #lastArrival: number;
  readonly #startedMs: number;
  #turnEndsMs: number;
  #responseLength = 0;

  constructor(store: LogStore, readable: ReadableNamespaces, time: Time) {
    this.#store = store;
    this.#readableNamespaces = readable;
    this.#time = time;
    this.#lastArrival = store.catalogue.nextArrival - 1;
    this.#startedMs = time.clock.monotonic();
    this.#turnEndsMs = this.#startedMs + limits.timeSliceMs;
  }

  get tookMs(): number {
    return Math.round(this.#time.clock.monotonic() - this.#startedMs);
  }

  /** Runs a `_search` request. @throws ElasticsearchError */
  async search(indices: readonly Index[], request: Json, ignore: Ignore) {
    const nowMs = this.#time.clock.now();
    const search = new Search(request, nowMs, ignore);
    const write = hitFormatter(request);
    const parts = indices.flatMap((index) => {
      const filter = allOf([compileQuery(search.query, index.fields, nowMs), this.#visibilityFilter(index)]);
      return this.#store.segmentsOf(index).map((segment) => ({ index, segment, filter }));
    }).sort((a, b) => search.direction * (a.segment.summary.time.to - b.segment.summary.time.to));
    let isInTime = true;
    for (const part of parts) isInTime &&= await this.#scan(part, search);
    const { hits, total, aggregations } = search.result();
    const score = request.sort === undefined ? 1 : null;
    const responseHits = hits.flatMap(({ line, rank }) => {
      if (line instanceof StoredLine && line.isGone) return [];
      const stored = line.stored();
      this.#responseLength += stored.source.length;
      if (this.#responseLength > limits.responseLengthMax) {
        throw illegalArgument("the response is too large: ask for a smaller [size]");
      }
      return { ...write(line, stored), _score: score, sort: score === null ? rank : undefined };
    });
    return {
      took: this.tookMs,
      timed_out: !isInTime,
      _shards: { ...singleShardStats, skipped: 0 },
      hits: { total, max_score: responseHits.length === 0 ? null : score, hits: responseHits },
      aggregations,
      // This field is a Sauropod extension: a client that tails the log resumes from it.
      max_seq_no: this.#lastArrival,
    };
  }

  get(index: Index, id: string): Json | undefined {
    for (const segment of this.#store.segmentsOf(index)) {
      const linePosition = segment.placeOf(id);
      const line = linePosition && new StoredLine(index, segment, linePosition);
      if (line === undefined || !this.#visibilityFilter(index).test(line)) continue;
      return hitFormatter({ version: true, seq_no_primary_term: true })(line, line.stored());
    }
    return undefined;
  }

  #visibilityFilter({ fields }: Index): Filter {
    const scope = { fields, nowMs: 0, spend() {} };
    const readable = this.#readableNamespaces;
    const allowed = readable === "all"
      ? matchAll
      : anyOf(readable.map((name) => termFilter(namespaceField, name, scope)));
    return { ...allowed, arrivals: { from: 0, to: this.#lastArrival } };
  }

  /** Feeds one segment's matching lines to the search. Returns false on timeout. */
  async #scan(
    { index, segment, filter }: { index: Index; segment: Segment; filter: Filter },
    search: Search,
  ): Promise<boolean> {
    const { clock } = this.#time;
    if (clock.monotonic() > this.#turnEndsMs && !await this.#yieldThread(search)) return false;
    const cursor = segment.isGone ? null : segment.cursor(filter, search.direction);
    if (cursor === null) return true;
    let reachedMs = cursor.startMs;
    for (let size = limits.indexPageSizes.first;; size = Math.min(size * 4, limits.indexPageSizes.max)) {
      if (!search.wantsLines(reachedMs) && (filter.rest === null || search.uncounted === 0)) {
        if (search.uncounted > 0) search.count(cursor.countRest(search.uncounted));
        return true;
      }
      const positions = cursor.next(size);
      for (const place of positions) {
        const line = new StoredLine(index, segment, place);
        if (filter.rest?.(line) ?? true) search.offer(line);
        line.release();
        reachedMs = place.timeMs;
        if (clock.monotonic() <= this.#turnEndsMs) continue;
        if (!await this.#yieldThread(search)) return false;
        if (segment.isGone) return true;
      }
      if (positions.length < size) return true;
    }
  }

  /** Yields to the event loop, because SQLite blocks writes and probes. Returns false if the search has timed out. */
  async #yieldThread({ timeoutMs }: Search): Promise<boolean> {
    const { clock, timers } = this.#time;
    await timers.sleep(0);
    this.#turnEndsMs = clock.monotonic() + limits.timeSliceMs;
    return this.tookMs < timeoutMs;
  }
}

class StoredLine implements Line {
  readonly index: string;
  readonly fields: Fields;
  readonly timeMs: number;
  readonly arrival: number;
  readonly #segment: Segment;
  #values: Map<string, Scalar[]> | undefined;

  constructor({ name, fields }: Index, segment: Segment, { timeMs, arrival }: LinePosition) {
    this.index = name;
    this.fields = fields;
    this.timeMs = timeMs;
    this.arrival = arrival;
    this.#segment = segment;
  }

  get isGone(): boolean {
    return this.#segment.isGone;
  }

  stored(): { id: string; source: string } {
    return this.#segment.read(this.arrival);
  }

  values({ id, name, type }: Field): readonly Value[] {
    if (id === timeField.id) return [this.timeMs];
    if (id === sequenceNumberField.id) return [this.arrival];
    if (id === indexField.id) return [this.index];
    if (id === idField.id) return [this.stored().id];
    this.#values ??= flatten(JSON.parse(this.stored().source));
    return this.#values.get(name)?.map((each) => coerceToFieldType(type, each)) ?? [];
  }

  /** Drops the parsed document, because a search may retain thousands of lines. */
  release(): void {
    this.#values = undefined;
  }
}
