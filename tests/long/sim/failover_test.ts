import assert from "node:assert/strict";
import { type FailoverReport, runFailoverSeed, turns } from "../../sim/failover/run.ts";
import { summarize } from "../../sim/failover/summary.ts";

Deno.test("the store and the API keep their promises to clients through two rounds of the failover judges", async () => {
  const reports: FailoverReport[] = [];
  for (let seed = 1; seed <= 2 * turns.length; seed++) reports.push(await runFailoverSeed(seed));
  // Two seeds of a judge need not bring each of its checks something to judge. The soak requires that.
  const busy = reports.filter(({ judged }) => Object.values(judged).some((count) => count > 0));
  assert.deepEqual(new Set(busy.map(({ judge }) => judge)), new Set(turns), "every judge has had something to judge");
  const faults = new Set(reports.flatMap((report) => Object.keys(report.faults)));
  const expected = [
    "crash",
    "pause",
    "partition",
    "slow disk",
    "hung disk",
    "compaction",
    "restore",
    "taken Lease",
    "removed member",
  ];
  assert.deepEqual(expected.filter((kind) => !faults.has(kind)), [], "every kind of fault has struck");
  for (const judge of ["watches", "leases"] as const) {
    const seed = turns.indexOf(judge);
    assert.deepEqual(await runFailoverSeed(seed), reports[seed - 1], "a seed gives the same run twice");
  }
});

Deno.test("summarize() names a check that had nothing to judge in any seed", () => {
  const report = (bindings: number) => ({ judge: "leaders", judged: { bindings, deletions: 0 }, faults: { crash: 1 } });
  assert.deepEqual(summarize([report(3), report(0)]), {
    lines: ["leaders: 2 seeds, 1 with nothing to judge: 3 bindings, 0 deletions", "faults: 2 crash"],
    unjudged: ["leaders: no deletions were judged"],
  });
});
