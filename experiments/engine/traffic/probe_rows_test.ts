import assert from "node:assert/strict";
import { controlPlaneProbe, probeRows, probeTroubleOf, unobservedMsOf } from "./probe_rows.ts";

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
