import assert from "node:assert/strict";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { upstreamPrograms } from "../long/upstream.ts";

testWith(upstreamPrograms(), "control-plane puts each case on Kubernetes into its grid", async () => {
  await using test = await TestHome.make();
  const flags = ["--cases", "scheduler/kill,scheduler/partition", "--timers", "upstream", "--for", "25s", "-o", "json"];
  const ran = await test.cluster(["chaos", "run", "control-plane", "--against", "kubernetes", ...flags], {
    timeoutMs: 600_000,
  });
  assert.equal(ran.code, 0, ran.stdout + ran.stderr);
  const { runs }: ExperimentReport = JSON.parse(ran.stdout);
  assert.deepEqual(runs.map(({ setup }) => setup.system), ["live", "kubernetes", "live", "kubernetes"]);
  for (const { availability } of runs) {
    assert.match(availability?.schedule.outages.map(({ reason }) => reason).join() ?? "", /leaseDuration 15s/);
  }
});
