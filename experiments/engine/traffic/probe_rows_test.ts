import assert from "node:assert/strict";
import { controlPlaneProbe, probeRows, probeTroubleOf, type RunningProbe, unobservedMsOf } from "./probe_rows.ts";

const pace = { name: "write", intervalMs: 20, lateMs: 100 } as const;

Deno.test("probeRows() calls no operation late for the time in which the generator itself stalled", () => {
  const probe = controlPlaneProbe("p", [{ dueAt: 0, doneAt: 300 }, { dueAt: 1_000, doneAt: 1_300 }], pace);
  const stalls = [{ fromMs: -50, toMs: 100 }, { fromMs: 150, toMs: 280 }, { fromMs: 1_200, toMs: 1_400 }];
  assert.deepEqual(probeRows(probe, 2_000, stalls).map(({ error }) => error), ["", "late"]);
  assert.equal(unobservedMsOf(probeRows(probe, 2_000, stalls), pace), 20);
});

Deno.test("probeRows() fails an operation that has not ended, however young it is", () => {
  const [row] = probeRows(controlPlaneProbe("p", [{ dueAt: 0, doneAt: null }], pace), 10, []);
  assert.deepEqual([row?.error, row?.lastsMs], ["not finished when the run ended", 20]);
});

Deno.test("probeTroubleOf() sees no recovery while an old operation waits, although all recent ones succeed", () => {
  const recent = { dueAt: 19_500, doneAt: 19_505 };
  assert.equal(probeTroubleOf(controlPlaneProbe("p", [recent], pace), 19_000, 20_000), null);
  const dropped = controlPlaneProbe("p", [{ dueAt: 2_000, doneAt: null }, recent], pace);
  assert.equal(probeTroubleOf(dropped, 19_000, 20_000), "timeout");
});

Deno.test("an operation is late, or times out, only beyond its limit", () => {
  const records = [100, 101, 500].map((doneAt) => ({ dueAt: 0, doneAt }));
  const rows = probeRows(controlPlaneProbe("p", records, pace), 2_000, []);
  assert.deepEqual(rows.map(({ error, lastsMs }) => [error, lastsMs]), [["", undefined], ["late", 101], ["late", 120]]);
  const plain = { name: "p", records: [...records, { dueAt: 0, doneAt: null }], intervalMs: 20, timeoutMs: 101 };
  const errors = probeRows(plain, 2_000, []).map(({ error }) => error);
  assert.deepEqual(errors, ["", "", "timeout", "not finished when the run ended"]);
});

Deno.test("the time that counts towards being late is that outside all stalls, as counting each millisecond gives", () => {
  const stalls = [[50, 90], [130, 140], [200, 330], [400, 410], [520, 600]].map(([fromMs = 0, toMs = 0]) => ({
    fromMs,
    toMs,
  }));
  const runs = (ms: number) => !stalls.some(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
  for (let dueAt = 0; dueAt < 600; dueAt += 10) {
    let doneAt = dueAt;
    for (let ranMs = 0; ranMs < pace.lateMs || !runs(doneAt); doneAt++) ranMs += Number(runs(doneAt));
    const probe = controlPlaneProbe("p", [{ dueAt, doneAt }, { dueAt, doneAt: doneAt + 1 }], pace);
    assert.deepEqual(probeRows(probe, 2_000, stalls).map(({ error }) => error), ["", "late"], `from ${dueAt}`);
  }
});

Deno.test("a probe has recovered if a recent operation has ended, and none of those failed or was slow", () => {
  const troubleOf = (...records: RunningProbe["records"]) =>
    probeTroubleOf({ name: "p", records, intervalMs: 20, timeoutMs: 100 }, 900, 1_100);
  const done = { dueAt: 900, doneAt: 1_000 };
  const waiting = { dueAt: 1_000, doneAt: null };
  const failedAt = (dueAt: number) => ({ dueAt, doneAt: null, failure: { at: dueAt, error: "refused" } });
  assert.equal(troubleOf(failedAt(899), done, waiting), null);
  assert.equal(troubleOf(failedAt(900), done), "refused");
  assert.equal(troubleOf(done, { dueAt: 900, doneAt: 1_001 }), "timeout");
  assert.equal(troubleOf({ dueAt: 899, doneAt: 950 }, waiting), "no response");
});
