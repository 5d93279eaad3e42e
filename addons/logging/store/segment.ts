import type { Database, OpenDatabase } from "../../../platform/database.ts";
import { idFromSequenceNumber, sequenceNumberFromId } from "../core/bulk.ts";
import { type IndexedDocument, namespaceField } from "../core/fields.ts";
import { type Filter, intersectSpans, spanContains } from "../core/filter.ts";
import { ftsToken, tokenCharacters } from "../core/words.ts";
import { openSegmentsMax } from "../limits.ts";
import type { InclusiveRange } from "../types.ts";

/** An FTS5 rowid is a line's time and then its slot in the segment, so FTS5 orders by time without reading lines. */
const slotBits = 20;
export const segmentLinesMax = 2 ** slotBits;

/** `endings` deduplicates the metadata suffix that all documents of a container share. */
const schema = `
  CREATE TABLE lines (slot INTEGER PRIMARY KEY, time INTEGER, id TEXT, ending INTEGER, source TEXT);
  CREATE UNIQUE INDEX ids ON lines (id) WHERE id IS NOT NULL;
  CREATE TABLE endings (ending INTEGER PRIMARY KEY, text TEXT UNIQUE);
  CREATE TABLE summary (json TEXT);
  CREATE VIRTUAL TABLE words USING fts5 (tokens, content='', columnsize=0, tokenize="ascii tokenchars '${tokenCharacters}'");
  CREATE VIRTUAL TABLE vocabulary USING fts5vocab (words, row)`;
const matchSql = `FROM words WHERE words MATCH ? AND rowid >= ? AND rowid <= ? AND rowid & ${
  segmentLinesMax - 1
} BETWEEN ? AND ?`;

export interface LineToAppend extends IndexedDocument {
  readonly id: string | null;
  readonly source: string;
}

export interface LinePosition {
  readonly timeMs: number;
  readonly arrival: number;
}

/** Segment metadata that is kept in memory, so that the file need not be open. */
interface Summary {
  readonly lines: number;
  readonly bytes: number;
  readonly time: InclusiveRange;
  readonly arrivals: InclusiveRange;
  /** The range of write times by the store's clock, since lines may carry any timestamp. */
  readonly written: InclusiveRange;
}

export class OpenDatabaseCache {
  readonly #open: OpenDatabase;
  readonly #files = new Map<string, Database>();
  #last: Database | undefined;

  constructor(open: OpenDatabase) {
    this.#open = open;
  }

  get(path: string): Database {
    const database = this.#files.get(path) ?? this.#open(path);
    if (database === this.#last) return database;
    this.#files.delete(path);
    this.#files.set(path, this.#last = database);
    const [oldest = ""] = this.#files.keys();
    if (this.#files.size > openSegmentsMax) this.close(oldest);
    return database;
  }

  close(path: string): void {
    const database = this.#files.get(path);
    this.#files.delete(path);
    database?.close();
  }
}

const emptySpan: InclusiveRange = { from: Infinity, to: -Infinity };

/** An SQLite file with consecutive lines of one index. It is append-only and is deleted as a whole. */
export class Segment {
  readonly path: string;
  readonly index: number;
  readonly firstArrival: number;
  summary: Summary = { lines: 0, bytes: 0, time: emptySpan, arrivals: emptySpan, written: emptySpan };
  /** The segment was removed, so running searches must stop using it. */
  isGone = false;
  readonly #files: OpenDatabaseCache;
  #namespaces: string[] | undefined;

  constructor(
    directory: string,
    { index, firstArrival }: Pick<Segment, "index" | "firstArrival">,
    files: OpenDatabaseCache,
  ) {
    this.path = `${directory}/${index}-${firstArrival}.db`;
    this.index = index;
    this.firstArrival = firstArrival;
    this.#files = files;
  }

  get #database(): Database {
    return this.#files.get(this.path);
  }

  /** Loads the summary of an existing file, which has no tables if its first write did not finish. */
  load(): void {
    if (this.#database.rows("SELECT 1 FROM sqlite_schema").length === 0) return;
    for (const { json } of this.#database.rows<{ json: string }>("SELECT json FROM summary")) {
      this.summary = JSON.parse(json);
    }
  }

  close(): void {
    this.#files.close(this.path);
  }

  /** Appends lines atomically and durably. @param arrival the sequence number of the first line */
  append(lines: readonly LineToAppend[], arrival: number, nowMs: number): void {
    const database = this.#database;
    const suffixIds = new Map<string, number>();
    function suffixIdOf(text: string): number {
      database.run("INSERT OR IGNORE INTO endings (text) VALUES (?)", text);
      return database.rows<{ ending: number }>("SELECT ending FROM endings WHERE text = ?", text)[0]?.ending ?? 0;
    }
    let { summary } = this;
    database.transaction(() => {
      if (summary.lines === 0) database.script(schema);
      const rows = lines.map(({ id, source, timeMs, tokens }, at) => {
        const slot = arrival + at - this.firstArrival;
        const suffixStart = source.endsWith("}}") ? source.lastIndexOf(',"kubernetes":{') : -1;
        const suffixId = suffixStart < 0 ? null : suffixIds.getOrInsertComputed(source.slice(suffixStart), suffixIdOf);
        database.run(
          "INSERT INTO lines VALUES (?, ?, ?, ?, ?)",
          slot,
          timeMs,
          id,
          suffixId,
          suffixStart < 0 ? source : source.slice(0, suffixStart),
        );
        return { timeMs, slot, tokens };
      });
      // Insert in rowid order, because FTS5 flushes its buffer whenever a rowid decreases.
      for (const { timeMs, slot, tokens } of rows.sort((a, b) => a.timeMs - b.timeMs)) {
        database.run("INSERT INTO words (rowid, tokens) VALUES (?, ?)", rowOf(timeMs, slot), tokens);
      }
      // A savepoint makes FTS5 flush its buffer, so that the size below includes it.
      database.script("SAVEPOINT written");
      summary = {
        lines: summary.lines + lines.length,
        bytes: this.#number("SELECT page_count * page_size AS n FROM pragma_page_count, pragma_page_size"),
        time: rows.reduce((span, { timeMs }) => widened(span, timeMs), summary.time),
        arrivals: { from: this.firstArrival, to: arrival + lines.length - 1 },
        written: widened(summary.written, nowMs),
      };
      database.run("REPLACE INTO summary (rowid, json) VALUES (1, ?)", JSON.stringify(summary));
    });
    this.summary = summary;
    this.#namespaces = undefined;
  }

  /** Returns the given IDs that exist in this segment. @param ids a JSON array */
  knownIds(ids: string): string[] {
    const sql = "SELECT lines.id AS id FROM json_each(?) CROSS JOIN lines ON lines.id = value";
    return this.#database.rows<{ id: string }>(sql, ids).map(({ id }) => id);
  }

  placeOf(id: string): LinePosition | undefined {
    const sql = "SELECT time AS timeMs, slot + ? AS arrival FROM lines WHERE id = ? OR (slot = ? AND id IS NULL)";
    const first = this.firstArrival;
    return this.#database.rows<{ timeMs: number; arrival: number }>(
      sql,
      first,
      id,
      (sequenceNumberFromId(id) ?? -1) - first,
    )[0];
  }

  read(arrival: number): { id: string; source: string } {
    const sql =
      "SELECT id, source || ifnull(text, '') AS source FROM lines LEFT JOIN endings USING (ending) WHERE slot = ?";
    const [row] = this.#database.rows<{ id: string | null; source: string }>(sql, arrival - this.firstArrival);
    return { id: row?.id ?? idFromSequenceNumber(arrival), source: row?.source ?? "{}" };
  }

  namespaces(): string[] {
    const start = ftsToken(namespaceField, "");
    return this.#namespaces ??= this.#database
      .rows<{ term: string }>("SELECT term FROM vocabulary WHERE term > ? AND term < ?", start, `${start}~`)
      .map(({ term }) => term.slice(start.length)).filter((name) => /^[a-z0-9-]{1,63}$/.test(name));
  }

  /** Returns a cursor over the index's matches for a filter, or null if the filter's ranges miss this segment. */
  cursor(filter: Filter, direction: 1 | -1): Cursor | null {
    const arrivals = intersectSpans(filter.arrivals, this.summary.arrivals);
    let time = intersectSpans(filter.time, this.summary.time);
    if (arrivals.from > arrivals.to || time.from > time.to) return null;
    const slots = [arrivals.from - this.firstArrival, arrivals.to - this.firstArrival];
    if (!spanContains({ ...arrivals, to: Infinity }, this.summary.arrivals)) {
      // Narrow the time range, because a client that tails the log repeatedly requests only the newest lines.
      time = intersectSpans(time, {
        from: this.#number("SELECT min(time) AS n FROM lines WHERE slot BETWEEN ? AND ?", ...slots),
        to: time.to,
      });
    }
    let low = rowOf(time.from, 0);
    let high = rowOf(time.to, segmentLinesMax - 1);
    // Fetch each page as JSON arrays, which is ten times cheaper than separate rows.
    const page = `SELECT json_group_array(rowid >> ${slotBits}) AS times, json_group_array(rowid & ${
      segmentLinesMax - 1
    }) AS slots
      FROM (SELECT rowid ${matchSql} ORDER BY rowid ${direction === 1 ? "ASC" : "DESC"} LIMIT ?)`;
    return {
      startMs: direction === 1 ? time.from : time.to,
      next: (count) => {
        const [row] = this.#database.rows<{ times: string; slots: string }>(
          page,
          filter.match,
          low,
          high,
          ...slots,
          count,
        );
        const [times, at]: [number[], number[]] = JSON.parse(`[${row?.times},${row?.slots}]`);
        const last = rowOf(times.at(-1) ?? 0, at.at(-1) ?? 0);
        if (direction === 1) low = last + 1n;
        else high = last - 1n;
        return times.map((timeMs, each) => ({ timeMs, arrival: this.firstArrival + (at[each] ?? 0) }));
      },
      countRest: (atMost) =>
        this.#number(
          `SELECT count(*) AS n FROM (SELECT 1 ${matchSql} LIMIT ?)`,
          filter.match,
          low,
          high,
          ...slots,
          Math.min(atMost, segmentLinesMax),
        ),
    };
  }

  #number(...query: Parameters<Database["rows"]>): number {
    return this.#database.rows<{ n: number | null }>(...query)[0]?.n ?? 0;
  }
}

export interface Cursor {
  readonly startMs: number;
  /** Returns the next lines. Fewer than `count` means that the cursor is exhausted and must not be used again. */
  next(count: number): LinePosition[];
  countRest(atMost: number): number;
}

function rowOf(timeMs: number, slot: number): bigint {
  return BigInt(timeMs) << BigInt(slotBits) | BigInt(slot);
}

function widened({ from, to }: InclusiveRange, by: number): InclusiveRange {
  return { from: Math.min(from, by), to: Math.max(to, by) };
}
