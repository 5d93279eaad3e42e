import { deepStrictEqual as deepEqual, ok, rejects } from "node:assert/strict";
import { plantedFaults } from "../../../sim/federation/planted_faults.ts";
import { runUsersSeed } from "../../../sim/federation/users_run.ts";

Deno.test("a federation never deletes a member cluster's object unasked, under seeded random user deletes, orphaning and edits", async () => {
  const report = await runUsersSeed(4);
  ok(report.deletions > 0);
  deepEqual(await runUsersSeed(4), report);
});

for (const { name, plant, seed, symptom } of plantedFaults) {
  Deno.test(`the federation simulation's checks detect a planted bug: a control plane that ${name}`, async () => {
    using _fault = plant();
    // The later seeds are there for a change of the code that shifts the timing.
    await rejects(async () => {
      for (let next = seed; next < seed + 40; next++) await runUsersSeed(next);
    }, symptom);
  });
}
