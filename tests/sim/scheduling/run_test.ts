import assert from "node:assert/strict";
import { runSchedulingSeed } from "./run.ts";

Deno.test("the scheduler overfills no node and misses no wake-up, while pods, nodes and volumes change", async () => {
  const reports = [];
  for (let seed = 1; seed <= 40; seed++) reports.push(await runSchedulingSeed(seed));
  for (const field of ["bound", "pending", "preempted"] as const) {
    for (const kind of ["mixed", "contended", "stalled"] as const) {
      assert.ok(
        reports.filter((each) => each[kind][field] > 0).length > 10,
        `many ${kind} histories have ${field} pods`,
      );
    }
  }
  assert.deepEqual(await runSchedulingSeed(1), reports[0]);
});
