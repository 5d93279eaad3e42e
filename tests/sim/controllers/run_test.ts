import assert from "node:assert/strict";
import { runControllersSeed, storyNames } from "./run.ts";

Deno.test("under faults the controllers keep every invariant and complete each scenario, deterministically per seed", async () => {
  const reports = [];
  for (let seed = 1; seed <= storyNames.length; seed++) reports.push(await runControllersSeed(seed));
  assert.deepEqual(new Set(reports.flatMap((report) => report.stories)), new Set(storyNames));
  assert.equal(new Set(reports.flatMap(({ faults }) => Object.keys(faults))).size, 6, "every kind of fault struck");
  assert.deepEqual(await runControllersSeed(1), reports[0]);
});
