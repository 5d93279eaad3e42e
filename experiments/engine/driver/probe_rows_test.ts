import assert from "node:assert/strict";
import { controlPlaneProbe, probeRows } from "./probe_rows.ts";

const pace = { name: "write", intervalMs: 20, lateMs: 100 } as const;

Deno.test("probeRows() calls no operation late for the time in which the generator itself stalled", () => {
  const probe = controlPlaneProbe("p", [{ dueAt: 0, doneAt: 300 }, { dueAt: 1_000, doneAt: 1_300 }], pace);
  const stalls = [{ fromMs: -50, toMs: 100 }, { fromMs: 150, toMs: 280 }, { fromMs: 1_200, toMs: 1_400 }];
  assert.deepEqual(probeRows(probe, 2_000, stalls).map(({ error }) => error), ["", "late"]);
});

Deno.test("probeRows() fails an operation that has not ended, however young it is", () => {
  const [row] = probeRows(controlPlaneProbe("p", [{ dueAt: 0, doneAt: null }], pace), 10, []);
  assert.deepEqual([row?.error, row?.lastsMs], ["not finished when the run ended", 20]);
});
