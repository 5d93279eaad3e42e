import assert from "node:assert/strict";
import { benchmarkPod } from "../input/workload.ts";
import { PodLog } from "../pod_log.ts";
import { type CpuUse, type PathPart, pathParts } from "../report/latency_types.ts";
import { overloadOf } from "./backlog.ts";

interface Run {
  /** Returns how long a pod waits. They arrive every 10 ms. */
  readonly waitMs: (row: number) => number;
  readonly pods?: number;
  readonly part?: PathPart;
  readonly isLate?: boolean;
  readonly isRejected?: boolean;
  readonly cpuUse?: Partial<CpuUse>;
}

function bottleneckOf({ waitMs, pods = 400, part = "decide", isLate, isRejected, cpuUse }: Run): string | undefined {
  const log = new PodLog({ name: "", operations: [] });
  const rows = Array.from({ length: pods }, (_, i) => log.arrive(`${i}`, benchmarkPod(), 10 * i, true));
  for (const row of rows) {
    if (isRejected) log.noteCondition(row, { type: "PodScheduled", status: "False", reason: "Unschedulable" });
    log.bind(row, "node", 10 * row + waitMs(row));
    for (const each of pathParts) log.pathMs[each][row] = each === part ? waitMs(row) : 0;
    log.lateMs[row] = isLate ? waitMs(row) : 0;
  }
  return overloadOf(log, rows, {
    schedulerCpuMs: null,
    clusterCpuMs: null,
    warmUp: { pods: 0, isLevel: true },
    cpuUse: { machine: 0.5, generator: 0.2, scheduler: 0.4, ...cpuUse },
  })?.bottleneck;
}

Deno.test("a long delay, a stall and a long cycle are no growing backlog", () => {
  assert.equal(bottleneckOf({ waitMs: () => 900 }), undefined);
  assert.equal(bottleneckOf({ waitMs: (row) => row >= 280 && row < 350 ? 3_505 - 10 * row : 5 }), undefined);
  const pauseAtTheEnd = (row: number) => row >= 1_740 ? 20_105 - 10 * row : 5;
  assert.equal(bottleneckOf({ pods: 2_000, waitMs: pauseAtTheEnd }), undefined);
  assert.equal(bottleneckOf({ waitMs: (row) => 1_400 - 10 * row % 1_400 }), undefined);
});

Deno.test("a growing backlog is blamed on the part in which it grows, unless CPU time or room ran out", () => {
  const waitMs = (row: number) => row;
  const cases: [Omit<Run, "waitMs">, string][] = [
    [{}, "scheduler"],
    [{ part: "deliver" }, "scheduler"],
    [{ part: "commit" }, "API"],
    [{ part: "submit", isLate: true }, "generator"],
    [{ part: "notify", cpuUse: { generator: 0.95 } }, "generator"],
    [{ cpuUse: { machine: 0.97 } }, "machine"],
    [{ cpuUse: { machine: 0.97, scheduler: 0.02 } }, "scheduler"],
    [{ isRejected: true }, "room"],
  ];
  for (const [run, expected] of cases) assert.equal(bottleneckOf({ waitMs, ...run }), expected, JSON.stringify(run));
  assert.equal(bottleneckOf({ waitMs: (row) => row < 280 ? 5 : row }), "scheduler", "the backlog begins late");
  assert.equal(bottleneckOf({ pods: 2_000, waitMs: (row) => 5 + Math.max(0, 5 * (row - 1_600)) }), "scheduler");
  // This scheduler binds every other pod at once, and the rest after the last arrival.
  assert.equal(bottleneckOf({ waitMs: (row) => row % 2 === 0 ? 1 : 8_000 - 20 * row }), "scheduler");
});
