import assert from "node:assert/strict";
import { node, pod } from "../../scheduler/testing.ts";
import { comparisonPage, comparisonText } from "./comparison.ts";
import { CapacityTracker } from "../../experiments/scheduling/live/capacity_tracker.ts";
import { readPerfConfig } from "../../experiments/scheduling/input/perf_config.ts";

Deno.test("CapacityTracker detects a briefly overcommitted node, and a pod that changed nodes", () => {
  const ledger = new CapacityTracker();
  const on = (name: string, nodeName = "n") => pod(name, { requests: { cpu: "3" }, spec: { nodeName } });
  ledger.addNode(node("n"));
  ledger.bound(on("a"));
  ledger.bound(on("a"));
  ledger.deleted(on("a"));
  ledger.bound(on("b"));
  assert.equal(ledger.violations.length, 0);
  ledger.bound(on("c"));
  ledger.deleted(on("b"));
  ledger.bound(on("c", "m"));
  assert.deepEqual(ledger.violations, ["n has too little cpu for c", "c was bound to n and to m"]);
});

Deno.test("readPerfConfig() fills in parameters and templates, and names the unsupported features that it rejects", async () => {
  const read = (wanted: string) => readPerfConfig(`${import.meta.dirname}/testdata/config.yaml`, { only: [wanted] });
  const { workloads: [workload] } = await read("Turnover/2Nodes");
  const made = workload?.operations.filter((each) => each.opcode === "createPods").map((
    { namespace, pods: { count, podAt } },
  ) => `${count} ${namespace} ${podAt(0).spec?.priority}`);
  assert.deepEqual([made, workload?.threshold], [["2 old-0 3", "2 old-1 3", "2 new 3"], 5]);
  await assert.rejects(read("Turnover/Forgetful"), /count of createNodes must be/);
  await assert.rejects(read("Devices/any"), /Devices\/any .* "createResourceDriver" is not supported/);
});

Deno.test("a benchmark comparison gives means and ratios of runs, and escapes names", () => {
  const run = (subject: string, podsPerSecond: number) => ({
    name: "<b>",
    subject,
    podsPerSecond,
    createToBoundMs: { p50: 1, p99: 2 },
    curve: [{ percentile: 50, ms: 1 }],
  });
  const runs = [run("<i>", 90), run("ours", 250), run("ours", 350), run("<i>", 110)];
  assert.match(comparisonText(runs), /ours +300 +250, 350 +3\.00/);
  assert.doesNotMatch(comparisonPage(runs), /<[bi]>/);
});
