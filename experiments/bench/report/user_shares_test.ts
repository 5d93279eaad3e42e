import { deepStrictEqual as equal } from "node:assert/strict";
import { requesting } from "../../../tests/kit/objects.ts";
import { JobLog } from "../job_log.ts";
import type { JobTable } from "../job_table.ts";
import { sharePlots } from "./user_shares.ts";

type Stay = readonly [user: string, boundMs: number, endedMs: number];

/** Returns a run of 100 ms on four CPUs, in which each pod has one. Later users have used more. */
function tableOf(stays: readonly Stay[], endMs = 100): JobTable {
  const log = new JobLog(0);
  for (const [user] of stays) {
    const row = { job: "", user, estimateMs: 0, recordedWaitMs: 0, columns: () => ({}) };
    log.addPod({ name: "", group: null, priority: 0, pod: { spec: requesting(1) } }, row, {
      durationMs: 1,
      minimum: 1,
    });
  }
  const times = { boundMs: stays.map(([, ms]) => ms), endedMs: stays.map(([, , ms]) => ms) };
  const use = { cpuTime: stays.map((_, i) => i + 1), gpuTime: [] };
  return { log, stays: times, ...use, capacity: { cpu: 4_000 }, endMs } as unknown as JobTable;
}

Deno.test("a user's share is the mean over runs of the room held in each interval, until the end for a running pod", () => {
  const stays: Stay[] = [["a", 1.5, 3.25], ["", 98, NaN], ["c", NaN, NaN]];
  const [plot] = sharePlots(new Map([["s", [tableOf(stays), tableOf([], 50)]]]));
  const held = plot?.series.map(({ name, points }) => [name, points.flatMap(([, y], i) => y === 0 ? [] : [[i, y]])]);
  equal(held, [["c", []], ["(none)", [[98, 12.5], [99, 12.5], [100, 12.5]]], ["a", [[1, 6.25], [2, 12.5], [
    3,
    3.125,
  ]]]]);
  equal([plot?.id, plot?.y.label], ["shares-1", "share of the CPU"]);
});

Deno.test("a plot needs two users, and has ten bands at most, of which the last is for those with the least use", () => {
  const bandsFor = (length: number) =>
    sharePlots(new Map([["s", [tableOf(Array.from({ length }, (_, i) => [`u${i}`, 0, 1]))]]]))[0]?.series
      .map(({ name, points }) => `${name} ${points[0]?.[1]}`);
  equal([bandsFor(1), bandsFor(2)], [undefined, ["u1 25", "u0 25"]]);
  equal([bandsFor(10)?.slice(8), bandsFor(11)?.slice(8)], [["u1 25", "u0 25"], ["u2 25", "2 others 50"]]);
});
