import { logRepeatLimits as limits } from "./limits.ts";

export interface LogRecord {
  readonly level: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

/** A group of log lines that count as repeats of each other. */
interface Series {
  readonly message: string;
  /** The latest record and its text, which are written with the count. */
  record: LogRecord;
  text: string;
  seenAtMs: number;
  linesLeft: number;
  /** Lines that were left out since the last count. */
  repeats: number;
  counts: number;
  countAtMs: number;
}

/** Matches retry counters and delays, which are ignored when lines are compared. */
const retryFields = /,"(waitMs|delayMs|attempts?|retries|failures)":[\d.]+/g;

/** Masks numbers in fields and sentences, which vary between attempts. Numbers in names such as `store-1` are kept. */
function withoutNumbers(text: string): string {
  return text.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.e+-]*/g, (token) => {
    return token.startsWith('"') && !token.includes(" ") ? token : token.replace(/[\da-f]*\d[\da-f]*/g, "0");
  });
}

/**
 * Suppresses repeated log lines, so that a persistent fault cannot flood the log. A repeated warning or error is
 * written once and then counted. Lines that may be distinct events (info lines, or lines that differ in numbers) are
 * counted only after the first few.
 */
export class LogRepeatLimiter {
  /** The least recently seen comes first. */
  readonly #series = new Map<string, Series>();
  readonly #seriesOfMessage = new Map<string, number>();
  readonly #write: (record: LogRecord) => void;
  #sweepAtMs = 0;

  /** @param write called with the latest record of a series, plus the number of suppressed lines in `repeats` */
  constructor(write: (record: LogRecord) => void) {
    this.#write = write;
  }

  /** Returns whether the line should be written now. @param text the record as JSON @param nowMs monotonic */
  admit(record: LogRecord, text: string, nowMs: number): boolean {
    if (nowMs >= this.#sweepAtMs) this.writeCounts(nowMs);
    const isProblem = record.level !== "info";
    const message = `${record.level} ${record.msg}`;
    text = text.slice(0, limits.comparedChars).replace(retryFields, "");
    let key = isProblem ? withoutNumbers(text) : text;
    // A message with too many variants, such as one per object, collapses into a single series.
    const hasTooManySeries = this.#series.has(message) ||
      (this.#seriesOfMessage.get(message) ?? 0) >= limits.seriesPerMessage;
    if (isProblem && hasTooManySeries && !this.#series.has(key)) key = message;
    const known = this.#series.get(key);
    const series = known ?? this.#begin(message, record, nowMs);
    this.#series.delete(key);
    this.#series.set(key, series);
    const isWritten = series.linesLeft > 0 && !(isProblem && series.text === text);
    if (isWritten) series.linesLeft--;
    else series.repeats++;
    Object.assign(series, { record, text, seenAtMs: nowMs });
    return isWritten;
  }

  /** Writes the counts that are due, and forgets series that have ended. `Infinity` writes all. */
  writeCounts(nowMs: number): void {
    if (nowMs < Infinity) this.#sweepAtMs = nowMs + limits.sweepMs;
    for (const [key, series] of this.#series) {
      if (nowMs - series.seenAtMs >= limits.quietMs) this.#end(key, series);
      else if (nowMs >= series.countAtMs && series.repeats > 0) {
        this.#writeCount(series);
        series.countAtMs = nowMs + (++series.counts === 1 ? limits.secondCountMs : limits.laterCountsMs);
      }
    }
  }

  #begin(message: string, record: LogRecord, nowMs: number): Series {
    const [oldest] = this.#series;
    if (oldest !== undefined && this.#series.size >= limits.series) this.#end(...oldest);
    this.#seriesOfMessage.set(message, (this.#seriesOfMessage.get(message) ?? 0) + 1);
    const countAtMs = nowMs + limits.firstCountMs;
    return { message, record, text: "", seenAtMs: nowMs, linesLeft: limits.lines, repeats: 0, counts: 0, countAtMs };
  }

  #end(key: string, series: Series): void {
    this.#series.delete(key);
    const left = (this.#seriesOfMessage.get(series.message) ?? 0) - 1;
    if (left > 0) this.#seriesOfMessage.set(series.message, left);
    else this.#seriesOfMessage.delete(series.message);
    if (series.repeats > 0) this.#writeCount(series);
  }

  #writeCount(series: Series): void {
    this.#write({ ...series.record, repeats: series.repeats });
    series.repeats = 0;
  }
}
