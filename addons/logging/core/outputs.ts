import { getPath, isRecord, items, numberOrZero } from "../../../api/json_value.ts";
import type { Entry, SourceMetadata } from "../types.ts";

/** Encodes entries for one kind of log store and interprets its responses. */
export interface OutputProtocol {
  readonly path: string;
  readonly contentType: string;
  body(entries: readonly Entry[], nowMs: number): string;
  /** Interprets a response. @throws Error if the whole batch must be resent */
  verdict(entries: readonly Entry[], status: number, answer: string): DeliveryResult;
}

export interface DeliveryResult {
  readonly again: readonly Entry[];
  /** The number of entries that were permanently rejected. */
  readonly refused: number;
  /** The error behind `again` or `refused`. */
  readonly reason: string;
}

const allStored: DeliveryResult = { again: [], refused: 0, reason: "" };
const dayMs = 86_400_000;

/** The bulk protocol, also used by OpenSearch and our store. `create` with an ID makes resending idempotent. */
const elasticsearch: OutputProtocol = {
  path: "/_bulk",
  contentType: "application/x-ndjson",
  body(entries, nowMs) {
    const originSuffixes = new Map<SourceMetadata, string>();
    const times = new Map<number, string>();
    const timeText = (ms: number) => times.getOrInsertComputed(ms, () => new Date(ms).toISOString());
    return entries.map(({ id, timeMs, nanos, fields, origin }) => {
      // Use today's index for implausible times, so that a sender with a bad clock cannot create countless indices.
      const isPlausible = timeMs > nowMs - 90 * dayMs && timeMs < nowMs + dayMs;
      const index = `${origin.prefix}-${timeText(isPlausible ? timeMs : nowMs).slice(0, 10).replaceAll("-", ".")}`;
      const own = JSON.stringify({ "@timestamp": `${timeText(timeMs).slice(0, -1)}${sixDigits(nanos)}Z`, ...fields });
      const originSuffix = originSuffixes.getOrInsertComputed(origin, () => JSON.stringify(origin.fields).slice(1));
      return `{"create":{"_index":"${index}","_id":${JSON.stringify(id)}}}\n${own.slice(0, -1)},${originSuffix}\n`;
    }).join("");
  },
  verdict(entries, status, answer) {
    const results = status === 200 ? items(getPath(JSON.parse(answer), "items")) : [];
    if (results.length !== entries.length) throw failure(status, answer);
    const retryEntries: Entry[] = [];
    let { refused, reason } = allStored;
    for (const [at, entry] of entries.entries()) {
      const code = numberOrZero(getPath(results[at], "create", "status"));
      if (code === 201 || code === 409) continue;
      reason ||= JSON.stringify(results[at]).slice(0, 500);
      const next = code === 400 ? simplified(entry) : entry;
      if (next === null) refused++;
      else retryEntries.push(next);
    }
    return { again: retryEntries, refused, reason };
  },
};

/** Drops the fields that may conflict with the mapping or exceed its limit. Returns null if already done. */
function simplified(entry: Entry): Entry | null {
  if (entry.isPlain) return null;
  const { origin } = entry;
  const { kubernetes } = origin.fields;
  const fields = isRecord(kubernetes) ? { kubernetes: { ...kubernetes, labels: undefined } } : origin.fields;
  return { ...entry, fields: { message: entry.text }, origin: { ...origin, fields }, isPlain: true };
}

/** Loki deduplicates lines with the same labels, timestamp and text. */
const loki: OutputProtocol = {
  path: "/loki/api/v1/push",
  contentType: "application/json",
  body: (entries) =>
    JSON.stringify({
      streams: [...Map.groupBy(entries, ({ origin }) => origin)].map(([{ labels }, lines]) => ({
        stream: labels,
        values: lines.map(({ timeMs, nanos, text }) => [`${timeMs}${sixDigits(nanos)}`, text]),
      })),
    }),
  verdict(entries, status, answer) {
    // Some lines were too old or too long. Loki does not report how many, and a retry would fail again.
    if (status === 400) return { again: [], refused: entries.length, reason: answer.slice(0, 500) };
    if (status !== 204 && status !== 200) throw failure(status, answer);
    return allStored;
  },
};

export const protocols = { elasticsearch, loki };

function sixDigits(nanos: number): string {
  return String(nanos).padStart(6, "0");
}

function failure(status: number, answer: string): Error {
  return new Error(`status ${status}: ${answer.slice(0, 300).trim()}`);
}
