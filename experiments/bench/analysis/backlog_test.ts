import assert from "node:assert/strict";
import fc from "fast-check";
import { benchmarkPod } from "../input/workload.ts";
import { PodLog } from "../pod_log.ts";
import { type CpuUse, type Overload, type PathPart, pathParts } from "../report/latency_types.ts";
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

function overloadIn({ waitMs, pods = 400, part = "decide", isLate, isRejected, cpuUse }: Run): Overload | null {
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
  });
}

function bottleneckOf(run: Run): string | undefined {
  return overloadIn(run)?.bottleneck;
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
  const slowTwice = (row: number) => 5 + (row < 220 ? 1_200 - 5 * row : Math.max(0, 4 * (row - 260)));
  assert.equal(bottleneckOf({ waitMs: slowTwice }), "scheduler", "an early backlog has drained, and a new one grows");
  assert.equal(bottleneckOf({ pods: 2_000, waitMs: (row) => 5 + Math.max(0, 5 * (row - 1_600)) }), "scheduler");
  // This scheduler binds every other pod at once, and the rest after the last arrival.
  assert.equal(bottleneckOf({ waitMs: (row) => row % 2 === 0 ? 1 : 8_000 - 20 * row }), "scheduler");
});

Deno.test("a backlog that is still high at the end has its peak beside its last size", () => {
  // Nothing is bound for the first 3 s of 4, and then two pods for each that arrives.
  const { backlog, peak } = overloadIn({ waitMs: (row) => 3_002 - 5 * row }) ?? {};
  assert.deepEqual([backlog, peak], [201, 300]);
});

Deno.test("a serial scheduler with one pause falls behind just if its capacity at the end is below the rate", () => {
  const between = (min: number, max: number) => fc.integer({ min, max });
  // Pods arrive every 10 ms, so a scheduler that needs longer for each is too slow.
  const cases = fc.record({
    pods: between(400, 2_000),
    earlyMs: between(1, 6),
    lateMs: fc.oneof(between(1, 6), between(13, 30)),
    latePercent: between(0, 60),
    pausePercent: between(0, 99),
    pauseLengthPercent: between(0, 12),
  });
  fc.assert(
    fc.property(cases, ({ pods, earlyMs, lateMs, latePercent, pausePercent, pauseLengthPercent }) => {
      const pausedRow = Math.floor(pods * pausePercent / 100);
      let freeAtMs = 0;
      const waitsMs = Array.from({ length: pods }, (_, row) => {
        const pauseMs = row === pausedRow ? 10 * pods * pauseLengthPercent / 100 : 0;
        freeAtMs = Math.max(freeAtMs, 10 * row) + pauseMs + (row < pods * latePercent / 100 ? earlyMs : lateMs);
        return freeAtMs - 10 * row;
      });
      assert.equal(bottleneckOf({ pods, waitMs: (row) => waitsMs[row] ?? NaN }) !== undefined, lateMs > 10);
    }),
    { seed: 1, numRuns: 200 },
  );
});

/** Returns the run of a scheduler that takes `eachMs` for one pod after the other, and pauses once. */
function serialRunOf(
  { pods, eachMs, pausePercent, pauseLengthPercent }: Record<
    "pods" | "eachMs" | "pausePercent" | "pauseLengthPercent",
    number
  >,
): Run {
  let freeAtMs = 0;
  const waitsMs = Array.from({ length: pods }, (_, row) => {
    const pauseMs = row === Math.floor(pods * pausePercent / 100) ? pods * pauseLengthPercent / 10 : 0;
    freeAtMs = Math.max(freeAtMs, 10 * row) + pauseMs + eachMs;
    return freeAtMs - 10 * row;
  });
  return { pods, waitMs: (row) => waitsMs[row] ?? NaN };
}

Deno.test("a pause that a scheduler with little spare capacity works off through the last quarter is no growing backlog", () => {
  const cases = fc.record({
    pods: fc.integer({ min: 600, max: 2_000 }),
    eachMs: fc.constantFrom(9, 9.5),
    pausePercent: fc.integer({ min: 30, max: 62 }),
    pauseLengthPercent: fc.integer({ min: 4, max: 12 }),
  });
  fc.assert(
    fc.property(cases, (drawn) => assert.equal(overloadIn(serialRunOf(drawn)), null)),
    { seed: 1, numRuns: 50 },
  );
});

Deno.test("an early pause does not hide that a scheduler is a little too slow for steady arrivals", () => {
  const cases = fc.record({
    pods: fc.integer({ min: 300, max: 2_000 }),
    eachMs: fc.constantFrom(10.4, 10.5, 11),
    pausePercent: fc.integer({ min: 0, max: 40 }),
    pauseLengthPercent: fc.integer({ min: 0, max: 12 }),
  });
  fc.assert(
    fc.property(cases, (drawn) => assert.notEqual(overloadIn(serialRunOf(drawn)), null)),
    { seed: 1, numRuns: 50 },
  );
});
