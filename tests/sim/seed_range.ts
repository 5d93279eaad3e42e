import { ok, strictEqual as equal } from "node:assert/strict";
import { runBlocks } from "./blocks.ts";

/** A test that runs these seeds of the store simulator in one process; the test runner keeps the other cores busy. */
export function testSeeds(from: number, to: number): void {
  Deno.test(`the store simulator passes seeds ${from} to ${to}: safe under faults, live once they end`, async () => {
    const seeds = to - from + 1;
    const { done, failures, totals } = await runBlocks({ from, seeds, blockSeeds: seeds, processes: 1 });
    equal(failures.length, 0, failures.join("\n"));
    equal(done, seeds);
    const { operations, crashes, partitions, leaders, changes } = totals;
    ok(operations > 50 * seeds && crashes > seeds && leaders > 2 * seeds, "the seeds did something");
    ok(partitions > seeds / 2 && changes > seeds / 2, "also to links and members");
    ok(totals.lostDisks > seeds / 25, "and to disks");
  });
}
