import assert from "node:assert/strict";
import type { ControllersResult } from "../../bench/controllers/run.ts";
import { run } from "../e2e/harness.ts";

Deno.test("the controller benchmark completes and times each scenario when run at 1 % of its size", async () => {
  const ran = await run(Deno.execPath(), [
    ...["task", "--quiet", "bench", "controllers", "--percent", "1", "--runs", "1", "--control-planes", "1"],
    ...["--only", "cron,failover,scale,deployments,namespace", "-o", "json"],
  ], { timeoutMs: 300_000 });
  assert.equal(ran.code, 0, ran.stderr);
  const { figures } = JSON.parse(ran.stdout) as ControllersResult; // our own program's output
  assert.deepEqual(figures.map(({ input }) => parseInt(input)), [15, 1, 10, 10, 50]);
  for (const { step, values: [ms = 0] } of figures) assert.ok(ms > 0, step);
});
