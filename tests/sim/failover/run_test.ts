import assert from "node:assert/strict";
import { runFailoverSeed, turns } from "./run.ts";

Deno.test("the store and the API keep their promises to clients through two rounds of the failover judges", async () => {
  const judged = new Map<string, number>();
  const faults = new Set<string>();
  for (let seed = 1; seed <= 2 * turns.length; seed++) {
    const report = await runFailoverSeed(seed);
    judged.set(report.judge, (judged.get(report.judge) ?? 0) + report.judged);
    for (const kind of Object.keys(report.faults)) faults.add(kind);
  }
  assert.deepEqual(turns.filter((judge) => !judged.get(judge)), [], "every judge has had something to judge");
  const expected = ["crash", "pause", "partition", "slow disk", "hung disk", "compaction", "restore", "taken Lease"];
  assert.deepEqual(expected.filter((kind) => !faults.has(kind)), [], "every kind of fault has struck");
});

Deno.test("a seed of the failover judges gives the same run twice", async () => {
  for (const judge of ["watches", "leases"] as const) {
    const seed = turns.indexOf(judge);
    assert.deepEqual(await runFailoverSeed(seed), await runFailoverSeed(seed));
  }
});
