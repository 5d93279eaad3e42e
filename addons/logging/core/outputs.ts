import { dig, isRecord, items, whole } from "../../../api/json_value.ts";
import type { Entry, Origin } from "../types.ts";

/** How entries are said to a log store, and what its answers mean. */
export interface Protocol {
  readonly path: string;
  readonly contentType: string;
  body(entries: readonly Entry[], nowMs: number): string;
  /** @throws Error: all must be sent again */
  verdict(entries: readonly Entry[], status: number, answer: string): DeliveryResult;
}

export interface DeliveryResult {
  readonly again: readonly Entry[];
  /** How many will never be taken. */
  readonly refused: number;
  /** Why, of both. */
  readonly reason: string;
}

const allStored: DeliveryResult = { again: [], refused: 0, reason: "" };
const dayMs = 86_400_000;

/** Also of OpenSearch and of our store. `create` with an id makes it harmless to send a line again. */
const elasticsearch: Protocol = {
  path: "/_bulk",
  contentType: "application/x-ndjson",
  body(entries, nowMs) {
    const endings = new Map<Origin, string>();
    const times = new Map<number, string>();
    const timeText = (ms: number) => times.getOrInsertComputed(ms, () => new Date(ms).toISOString());
    return entries.map(({ id, timeMs, nanos, fields, origin }) => {
      // A sender with a wrong clock must not make an index for every day there is.
      const isPlausible = timeMs > nowMs - 90 * dayMs && timeMs < nowMs + dayMs;
      const index = `${origin.prefix}-${timeText(isPlausible ? timeMs : nowMs).slice(0, 10).replaceAll("-", ".")}`;
      const own = JSON.stringify({ "@timestamp": `${timeText(timeMs).slice(0, -1)}${sixDigits(nanos)}Z`, ...fields });
      const ending = endings.getOrInsertComputed(origin, () => JSON.stringify(origin.fields).slice(1));
      return `{"create":{"_index":"${index}","_id":${JSON.stringify(id)}}}\n${own.slice(0, -1)},${ending}\n`;
    }).join("");
  },
  verdict(entries, status, answer) {
    const results = status === 200 ? items(dig(JSON.parse(answer), "items")) : [];
    if (results.length !== entries.length) throw failure(status, answer);
    const again: Entry[] = [];
    let { refused, reason } = allStored;
    for (const [at, entry] of entries.entries()) {
      const code = whole(dig(results[at], "create", "status"));
      if (code === 201 || code === 409) continue;
      reason ||= JSON.stringify(results[at]).slice(0, 500);
      const next = code === 400 ? plainer(entry) : entry;
      if (next === null) refused++;
      else again.push(next);
    }
    return { again, refused, reason };
  },
};

/** Without the fields that a mapping may have another type for, or no room; null: it has none left. */
function plainer(entry: Entry): Entry | null {
  if (entry.isPlain) return null;
  const { origin } = entry;
  const { kubernetes } = origin.fields;
  const fields = isRecord(kubernetes) ? { kubernetes: { ...kubernetes, labels: undefined } } : origin.fields;
  return { ...entry, fields: { message: entry.text }, origin: { ...origin, fields }, isPlain: true };
}

/** Loki keeps one of the lines that have the same labels, time and text. */
const loki: Protocol = {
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
    // Lines too old or too long. It does not say how many, and would say the same again.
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
