import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import type { RequestRow, StepRow } from "../recording/rows.ts";
import { type Outage, outagesOf } from "./outages.ts";

/** Returns the outages of requests at a rate, each of which fails if `fails` says so for its second. */
function outagesAt(rate: number, seconds: number, fails: (second: number) => boolean, steps: StepRow[] = []): Outage[] {
  const requests = Array.from({ length: rate * seconds }, (_, i): RequestRow => {
    return { dueMs: 1_000 * i / rate, latencyMs: 1, pod: "", error: fails(i / rate) ? "timeout" : "" };
  });
  return outagesOf(requests, steps).map(({ outage }) => outage);
}

function step(second: number, kind: StepRow["kind"]): StepRow {
  return { atMs: 1_000 * second, kind, line: second, text: `${kind} at ${second}` };
}

Deno.test("outagesOf() lists two faults of 4 s as two outages, each with the step that it followed", () => {
  const steps = [step(1, "fault"), step(5, "sleep"), step(125, "fault"), step(125, "wait")];
  const outages = outagesAt(50, 135, (second) => second >= 1 && second <= 5 || second >= 125 && second <= 129, steps);
  assert.deepEqual(outages, [
    { startMs: 1_000, endMs: 5_000, durationMs: 4_000, requests: 201, failed: 201, step: "fault at 1", line: 1 },
    { startMs: 125e3, endMs: 129e3, durationMs: 4_000, requests: 201, failed: 201, step: "fault at 125", line: 125 },
  ]);
});

Deno.test("outagesOf() keeps a partial outage whole, at high and low rates and for small shares", () => {
  for (const [rate, share] of [[1, 1 / 3], [2, 1 / 2], [5, 1 / 3], [50, 1 / 3], [50, 1 / 10], [500, 1 / 20]] as const) {
    for (let seed = 1; seed <= 20; seed++) {
      const random = prng(seed);
      const outages = outagesAt(rate, 60, (second) => second < 50 && random.next() < share);
      assert.equal(outages.length, 1, `${rate}rps, share ${share}, seed ${seed}`);
    }
  }
});

Deno.test("outagesOf() separates two partial outages without a step between them, and failures far apart", () => {
  const random = prng(1);
  assert.equal(outagesAt(20, 60, (second) => second % 30 < 20 && random.next() < 1 / 3).length, 2);
  assert.deepEqual(outagesAt(50, 180, (second) => second % 60 === 0).map(({ durationMs }) => durationMs), [0, 0, 0]);
});

Deno.test("at a low rate, a new fault begins a new outage, but a heal does not, and neither does a fault within one", () => {
  const fails = (second: number) => second >= 1 && second <= 4 || second >= 10 && second <= 13;
  assert.equal(outagesAt(1, 20, fails, [step(1, "fault"), step(10, "fault")]).length, 2);
  assert.equal(outagesAt(1, 20, fails, [step(1, "fault"), step(8, "heal")]).length, 1);
  assert.equal(outagesAt(1, 20, (second) => second < 15, [step(0, "fault"), step(10, "fault")]).length, 1);
});

Deno.test("an outage is attributed to the fault that lasts, and not to a command that ran during it", () => {
  const steps: StepRow[] = [step(1, "fault"), { ...step(3, "run"), isCheckInFault: true }];
  assert.deepEqual(outagesAt(10, 9, (second) => second > 5, steps).map(({ step }) => step), ["fault at 1"]);
});

/** Returns the outages of 300 requests, 100 ms apart, of which those with the given indexes fail. */
function outagesOfFailures(indexes: number[], stepAtMs?: number, fields: Partial<RequestRow> = {}): Outage[] {
  const requests = Array.from(
    { length: 300 },
    (_, i) => ({ dueMs: 100 * i, latencyMs: 1, pod: "", error: indexes.includes(i) ? "timeout" : "", ...fields }),
  );
  return outagesOf(requests, stepAtMs === undefined ? [] : [{ ...step(1, "fault"), atMs: stepAtMs }]).map((
    { outage },
  ) => outage);
}

Deno.test("an outage ends after 20 times as many successes as the usual distance of the failures on either side", () => {
  const counts = (...cases: number[][]) => cases.map((each) => outagesOfFailures(each).length);
  assert.deepEqual(counts([0, 20], [0, 21]), [1, 2]);
  assert.deepEqual(counts([0, 2, 42], [0, 2, 43], [0, 40, 42], [0, 41, 43]), [1, 2, 1, 2]);
  const ofProbe = (indexes: number[]) => outagesOfFailures(indexes, undefined, { lastsMs: 100 }).length;
  assert.deepEqual([ofProbe([0, 2, 4, 6, 8, 10, 40]), ofProbe([2, 4, 6, 8, 10, 40])], [1, 2]);
});

Deno.test("a fault separates two failures that are over a second apart, allowing 100 ms for the sending of each", () => {
  assert.deepEqual([100, 101, 1_200, 1_201].map((atMs) => outagesOfFailures([0, 11], atMs).length), [1, 2, 2, 1]);
  assert.deepEqual(outagesOfFailures([0, 10], 500).length, 1);
});

Deno.test("an outage belongs to a later step only if its first request was being sent or in flight", () => {
  const lineOf = (atMs: number, latencyMs: number) => outagesOfFailures([0], atMs, { latencyMs })[0]?.line;
  assert.deepEqual([lineOf(100, 1), lineOf(101, 1), lineOf(500, 500), lineOf(501, 500)], [1, null, 1, null]);
});
