import assert from "node:assert/strict";
import { caseName, failureCases, parseCases } from "./failure_cases.ts";

Deno.test("parseCases() takes targets, faults and pairs, and keeps the order of the grid", () => {
  assert.deepEqual(parseCases("quorum, apiserver/pause").map(caseName), [
    "apiserver pause",
    "quorum kill",
    "quorum partition",
  ]);
  assert.equal(parseCases("kill,pause").length, 14);
  assert.equal(parseCases("shutdown,slow-disk").length, 8);
  assert.equal(failureCases.length, 26);
  for (const each of failureCases) assert.deepEqual(parseCases(caseName(each)), [each]);
});

Deno.test("parseCases() refuses an empty item, an unknown word, and a pair that is no case", () => {
  for (const text of ["", "kill,", "etcd", "quorum/pause"]) {
    assert.throws(() => parseCases(text), { name: "ValueError" });
  }
});
