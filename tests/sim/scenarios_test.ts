import assert from "node:assert/strict";
import { scenarioExperiment } from "../../experiments/chaos/scenario_experiment.ts";
import { scenarioFile, type ScenarioSettings } from "../../experiments/chaos/scenario_file.ts";
import { nemesisReportOf, scenarioReportOf } from "../../experiments/chaos/scenario_json.ts";
import { scenarios } from "../../experiments/chaos/scenarios.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";
import { experimentText } from "../../experiments/engine/report/text.ts";
import { assertShape, nemesisShape, scenarioShape } from "./scenario_shapes.ts";

function settingsOf(scenario: ScenarioSettings["scenario"]): ScenarioSettings {
  const on = scenario === "power-loss" || scenario === "nemesis" ? "store" : "api";
  return { scenario, on, repeat: 5, forMs: 60_000, rate: 100, seed: 1, timers: "fast", bug: undefined };
}

async function runVirtually(settings: ScenarioSettings) {
  const report = await runPipeline(await scenarioExperiment(settings, "virtual"), { virtual: true }, async () => {});
  const [run] = report.runs;
  assert.ok(run !== undefined && report.verdict === "green", experimentText(report));
  return run;
}

Deno.test("a scenario's JSON has its released shape, and times each fault from the moment it took effect", async () => {
  const settings = { ...settingsOf("pause-leader"), repeat: 2, rate: 40 };
  const report = scenarioReportOf(await runVirtually(settings), settings);
  assertShape(report, scenarioShape);
  assert.deepEqual([report.kills, report.conclusion, report.gapMs.count], [2, "green", 2]);
  for (const { target, newLeader, firstAckMs } of report.runs) {
    assert.ok(newLeader !== null && newLeader !== target, `${newLeader} follows ${target}`);
    // No write can be acknowledged before the election timeout of 150 ms, less one heartbeat.
    assert.ok(firstAckMs !== null && firstAckMs > 100 && firstAckMs < 2_000, `${firstAckMs} ms`);
  }
});

Deno.test("scheduler-kill measures the time to the next bind", async () => {
  const settings = { ...settingsOf("scheduler-kill"), repeat: 1, rate: 10 };
  const { gapMs, runs: [run] } = scenarioReportOf(await runVirtually(settings), settings);
  assert.match(`${run?.target} ${run?.newLeader}`, /^scheduler-\d scheduler-\d$/);
  assert.ok(run?.firstProbeMs);
  assert.ok(Math.abs((gapMs.max ?? 0) - run.firstProbeMs) < 1);
});

Deno.test("the nemesis's JSON has its released shape, and every window of its history is checked", async () => {
  const settings = { ...settingsOf("nemesis"), forMs: 20_000, rate: 20 };
  const report = nemesisReportOf(await runVirtually(settings), settings, { isInterrupted: false, memoryBytes: 1 });
  assertShape(report, nemesisShape);
  const { reads, acknowledgedWrites, refused } = report.operations;
  assert.ok(Object.values(report.faults).reduce((a, b) => a + b) >= 3);
  assert.ok(report.linearizable.windows >= 3 && report.linearizable.operations >= reads + acknowledgedWrites + refused);
  assert.ok(report.watches.comparedRevisions >= acknowledgedWrites && acknowledgedWrites > 50);
});

Deno.test("the example file of each scenario is the one that --virtual runs", async () => {
  for (const scenario of [...scenarios, "machine-loss", "nemesis"] as const) {
    const example = new URL(`../../examples/experiments/scenarios/${scenario}.yaml`, import.meta.url);
    assert.equal(await Deno.readTextFile(example), scenarioFile(settingsOf(scenario), "virtual"));
  }
});

Deno.test("a file is refused, before anything starts, if it asks of its subject what that cannot do", async () => {
  const cases = [
    [{ subject: { kind: "store" }, traffic: [{ api: true }] }, /a store alone has no API/],
    [{ subject: { kind: "store" }, steps: [{ drain: "worker-1" }] }, /a store alone has no API/],
    [{ subject: { kind: "store" }, cluster: { workers: 2 } }, /takes no workers/],
    [{ subject: { bug: "skip-fsync" } }, /needs subject.kind: store/],
    [{ subject: { kind: "etcd" }, steps: [{ partition: ["leader", "store"] }] }, /only be killed or paused/],
    [{ subject: { kind: "etcd" }, steps: [{ nemesis: "1m" }] }, /needs Sauropod's store/],
    [{ subject: { kind: "machines" } }, /machines can only be lost/],
    [{ cluster: {}, steps: [{ kill: "machine-of/worker-1" }] }, /needs a component of the control plane/],
  ] as const;
  for (const [fields, message] of cases) {
    const file = JSON.stringify({ ...experimentFormat, steps: [{ kill: "leader" }], ...fields });
    await assert.rejects(async () => runPipeline(await readExperiment(file, "a.yaml"), {}, async () => {}), message);
  }
});
