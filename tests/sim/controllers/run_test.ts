import assert from "node:assert/strict";
import { runControllersSeed } from "./run.ts";
import { stories } from "./stories.ts";

Deno.test("under faults the controllers keep every invariant and reach each story's end, the same way for the same seed", async () => {
  const reports = [];
  for (let seed = 1; seed <= Object.keys(stories).length; seed++) reports.push(await runControllersSeed(seed));
  assert.deepEqual(new Set(reports.flatMap((report) => report.stories)), new Set(Object.keys(stories)));
  assert.equal(new Set(reports.flatMap(({ faults }) => Object.keys(faults))).size, 6, "every kind of fault struck");
  assert.deepEqual(await runControllersSeed(1), reports[0]);
});
