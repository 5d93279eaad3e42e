import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { claimsOf, isSuspended, someOf } from "./objects.ts";

const template = { spec: { containers: [] } };

Deno.test("someOf() counts only the names that it leaves out", () => {
  assert.deepEqual([2, 3].map((shown) => someOf(["a", "b", "c"], shown)), ["a, b and 1 more", "a, b, c"]);
});

Deno.test("claimsOf() returns the templates of a StatefulSet", () => {
  const volumeClaimTemplates = [{ metadata: { name: "data" } }];
  const set = objectOf("apps/v1", "StatefulSet", "a", { spec: { template, volumeClaimTemplates } });
  assert.deepEqual(claimsOf(set), volumeClaimTemplates);
});

Deno.test("only a workload can be suspended", () => {
  for (const suspend of [true, false]) {
    assert.equal(isSuspended(objectOf("batch/v1", "Job", "a", { spec: { template, suspend } })), suspend);
    assert.equal(isSuspended(objectOf("a.example/v1", "Backup", "a", { spec: { suspend } })), false);
  }
});
