import assert from "node:assert/strict";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";

const programs = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

testWith(programs, "control-plane puts Kubernetes into its grid, and marks a partition as not measured", async () => {
  await using test = await TestHome.make();
  const flags = ["--cases", "scheduler/kill,scheduler/partition", "--timers", "upstream", "--for", "25s", "-o", "json"];
  const ran = await test.cluster(["chaos", "run", "control-plane", "--against", "kubernetes", ...flags], {
    timeoutMs: 600_000,
  });
  assert.equal(ran.code, 0, ran.stdout + ran.stderr);
  const { runs, notMeasured = [] }: ExperimentReport = JSON.parse(ran.stdout);
  assert.deepEqual(runs.map(({ setup }) => setup.system), ["live", "kubernetes", "live"]);
  assert.deepEqual(notMeasured.map((each) => each.case), [{ target: "scheduler", fault: "partition" }]);
  for (const { availability } of runs) {
    assert.match(availability?.schedule.outages.map(({ reason }) => reason).join() ?? "", /leaseDuration 15s/);
  }
});
