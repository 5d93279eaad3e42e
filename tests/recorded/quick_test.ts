import assert from "node:assert/strict";
import { allCases } from "./cases.ts";
import { strayFiles, testCases } from "./compare.ts";
import { isQuick, quickSimulations } from "./quick_cases.ts";

const cases = allCases();

Deno.test("each case has a name of its own, and each recording and quick name has a case", () => {
  const names = new Set(cases.map(({ name }) => name));
  assert.equal(names.size, cases.length);
  assert.deepEqual(strayFiles(cases), []);
  assert.deepEqual(quickSimulations.difference(names), new Set());
});

testCases(cases.filter(isQuick));
