import assert from "node:assert/strict";
import { driftViolations, type IntervalFigures } from "./drift.ts";

const well = { podsPerSecond: 9, p50Ms: 10, p99Ms: 20, failures: 0, term: 0, handovers: 0, restarts: 0 };

function judged(change: (index: number) => Partial<IntervalFigures>): string {
  return driftViolations(Array.from({ length: 9 }, (_, i) => ({ ...well, memoryMb: { store: 100 }, ...change(i) })))
    .join();
}

Deno.test("the endurance benchmark's check tolerates warm-up and one slow interval, but fails on steady growth", () => {
  assert.equal(judged((i) => ({ memoryMb: { store: Math.min(100, 30 * i) }, p99Ms: i === 7 ? 500 : 20 })), "");
  assert.equal(judged((i) => ({ memoryMb: { store: 100 + 20 * i } })), "memory of store in MB grew from 180 to 240");
  assert.equal(judged((i) => ({ p99Ms: 10 * i })), "p99 in ms grew from 40 to 70");
});

Deno.test("the endurance benchmark's check fails on a single Raft election or pod failure at any time", () => {
  assert.equal(judged((i) => ({ term: Math.min(i, 1) })), "1 elections in the store");
  assert.equal(
    judged((i) => i === 0 ? { failures: 2, podsPerSecond: 0 } : {}),
    "2 pods failed,1 stretches without a pod",
  );
});
