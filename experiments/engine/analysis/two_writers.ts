/** Finds the periods in which more than one server acknowledged writes, from the servers that client pods name. */
import { quantile } from "../../report/statistics.ts";
import type { TrafficRecording } from "../recording/rows.ts";

export interface TwoWriters {
  readonly startMs: number;
  readonly endMs: number;
  readonly durationMs: number;
  readonly servers: readonly string[];
}

/** The times of two clients' lines differ by up to a batch of their logs each, so a shorter overlap may be a handover. */
const shortestMs = 300;
/** A server has stopped writing if it is silent for this long, and for this many times its usual pause. */
const breakMs = 2_000;
const breakFactor = 3;

export function twoWritersOf(traffic: readonly Pick<TrafficRecording, "kind" | "requests">[]): TwoWriters[] {
  const writes = traffic.filter(({ kind }) => kind === "pod").flatMap(({ requests }) => requests)
    .filter(({ error, pod }) => error === "" && pod !== "");
  const times = [...Map.groupBy(writes, ({ pod }) => pod)].map(([server, rows]) =>
    [server, Float64Array.from(rows, ({ dueMs, latencyMs }) => dueMs + latencyMs).sort()] as const
  );
  return overlapsOf(new Map(times)).filter(({ durationMs }) => durationMs >= shortestMs);
}

/** @param writes the times of each writer's writes, in ascending order */
export function overlapsOf(writes: ReadonlyMap<string, Float64Array>): TwoWriters[] {
  const edges = [...writes].flatMap(([server, times]) =>
    activePeriods(times)
      .flatMap((
        { startMs, endMs },
      ) => [{ server, atMs: startMs, begins: true }, { server, atMs: endMs, begins: false }])
  ).sort((a, b) => a.atMs - b.atMs);
  const periods: TwoWriters[] = [];
  const active = new Set<string>();
  let open: { readonly startMs: number; readonly servers: Set<string> } | null = null;
  for (const { server, atMs, begins } of edges) {
    if (begins) {
      active.add(server);
      if (active.size > 1) open ??= { startMs: atMs, servers: new Set(active) };
      open?.servers.add(server);
    } else if (active.delete(server) && active.size < 2 && open !== null) {
      const startMs = Math.round(open.startMs);
      const endMs = Math.round(atMs);
      periods.push({ startMs, endMs, durationMs: endMs - startMs, servers: [...open.servers].sort() });
      open = null;
    }
  }
  return periods;
}

/** @param times in ascending order */
export function activePeriods(times: Float64Array): { startMs: number; endMs: number }[] {
  const pauses = times.subarray(1).map((atMs, i) => atMs - (times[i] ?? 0)).sort();
  // Two writes are too few to tell a usual pause from a break.
  const usualMs = pauses.length > 2 ? quantile(pauses, 50) : 0;
  const periods: { startMs: number; endMs: number }[] = [];
  for (const atMs of times) {
    const open = periods.at(-1);
    if (open !== undefined && atMs - open.endMs <= Math.max(breakMs, breakFactor * usualMs)) open.endMs = atMs;
    else periods.push({ startMs: atMs, endMs: atMs });
  }
  return periods;
}
