/** Ends the traffic that pods send: finds the moment at which the clients may read back, and cuts their rows to the run. */
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Traffic } from "../experiment_file/types.ts";
import type { RequestRow, TrafficRecording } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";
import type { TrafficSource } from "./traffic_source.ts";

/** A primary that was replaced during a partition hears of it within this time after the partition's end. */
const demotionMs = 30_000;
const pollMs = 250;

/** A client that read back from a primary which has yet to learn that it was replaced would find every write. */
export class WritingServers {
  readonly #sources: readonly TrafficSource[];
  /** Clients that wrote to several servers before the first step may go on so. */
  readonly #usualCount: number;

  /** It is constructed just before the first step. */
  constructor(sources: readonly TrafficSource[]) {
    this.#sources = sources;
    this.#usualCount = Math.max(1, this.#names.length);
  }

  get #names(): string[] {
    return [...new Set(this.#sources.flatMap(({ server }) => server || []))];
  }

  /** Waits until the clients write to one server again. @returns a caveat if that does not happen */
  async awaitOne(platform: Platform, signal: AbortSignal): Promise<RunDoubt[]> {
    const waiting = { timeoutMs: demotionMs, intervalMs: pollMs, signal };
    if (await poll(platform, waiting, () => this.#names.length <= this.#usualCount)) return [];
    return [{
      code: "early-read-back",
      touches: "data",
      text: `The clients were still writing to ${this.#names.join(" and ")} when they read back, so lost leaves out ` +
        "the writes that one of those servers may yet give up.",
    }];
  }
}

/** The times of a run on the monotonic clock. Traffic has recovered if nothing failed from `quietFromMs` to the end. */
export interface RunSpan {
  readonly originMs: number;
  readonly quietFromMs: number;
  readonly endMs: number;
}

/** Returns the rows in the order in which they were due, with times that count from `originMs`. */
export function rowsFrom(originMs: number, rows: readonly RequestRow[]): RequestRow[] {
  return rows.map((row) => ({ ...row, dueMs: row.dueMs - originMs })).sort((a, b) => a.dueMs - b.dueMs);
}

/** Leaves out a row from before the run, but keeps the part of a client's outage that lies within it. */
function partSince(originMs: number, row: RequestRow): RequestRow[] {
  if (row.blockedMs === undefined) return row.dueMs >= originMs ? [row] : [];
  const withinMs = row.dueMs + row.latencyMs - originMs;
  if (withinMs <= 0) return [];
  return [{
    ...row,
    dueMs: Math.max(row.dueMs, originMs),
    latencyMs: Math.min(row.latencyMs, withinMs),
    blockedMs: Math.min(row.blockedMs, withinMs),
  }];
}

/** A pod has gone on sending after the end, and a fault may have held its last results back until it was healed. */
export function figuresOfPod(
  { kind, rate }: Traffic,
  all: readonly RequestRow[],
  { originMs, quietFromMs, endMs }: RunSpan,
): Pick<TrafficRecording, "rate" | "isFailing" | "requests" | "lostWrites"> {
  const own = all.filter(({ dueMs }) => dueMs < endMs).flatMap((row) => partSince(originMs, row));
  const last = own.filter(({ dueMs, latencyMs }) => dueMs + latencyMs >= quietFromMs);
  return {
    rate: kind === "pod" ? Math.round(own.length * 10_000 / Math.max(1, endMs - originMs)) / 10 : rate,
    // A slow client may have had no operation in the quiet time, so its last one decides.
    isFailing: (last.length > 0 ? last : own.slice(-1)).some(({ error, blockedMs, dueMs, latencyMs }) =>
      error !== "" || blockedMs !== undefined && dueMs + latencyMs >= endMs
    ),
    requests: rowsFrom(originMs, own),
    lostWrites: rowsFrom(originMs, all.filter(({ lostId }) => lostId !== undefined)),
  };
}
