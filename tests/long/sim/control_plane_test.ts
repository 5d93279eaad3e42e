import assert from "node:assert/strict";
import { nodes, pods } from "../../../api/resources.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { controlPlaneExperiment, faultMsOf } from "../../../experiments/chaos/control_plane.ts";
import { failureCases, parseCases } from "../../../experiments/chaos/failure_cases.ts";
import { reportOf } from "../../../experiments/engine/analysis/report.ts";
import { resultOf, type RunResult } from "../../../experiments/engine/analysis/run_result.ts";
import { recordingOf } from "../../../experiments/engine/analysis/testing.ts";
import { probeNames } from "../../../experiments/engine/clients/probes.ts";
import { experimentFormat } from "../../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { requireSound, runPipeline } from "../../../experiments/engine/pipeline.ts";
import { groupsOf } from "../../../experiments/engine/plan/runs.ts";
import { experimentHtml } from "../../../experiments/engine/report/html.ts";
import { experimentText } from "../../../experiments/engine/report/text.ts";
import { driveRun } from "../../../experiments/engine/run/run.ts";
import { virtualSubject } from "../../../experiments/engine/subjects/virtual.ts";
import { run } from "../../sim/virtual_experiment.ts";

const settings = { repeat: 1, seed: 1, rate: 2, forMs: undefined, timers: "upstream" } as const;

/** The timers of `upstream` give the fewest operations to simulate, and these make its waits short. */
const timers = { profile: "upstream", leaseDuration: "3s", renewDeadline: "2500ms", retryPeriod: "200ms" };

function downProbes({ availability }: RunResult): string[] {
  return Object.entries(availability ?? {}).filter(([, { downMs }]) => downMs > 0).map(([name]) => name);
}

Deno.test("control-plane has 26 cases, all of which a cluster, the simulator and Kubernetes can take", async () => {
  const experiment = await controlPlaneExperiment({ ...settings, cases: failureCases }, null);
  const groups = groupsOf(experiment, ["live", "virtual", "kubernetes"]);
  await requireSound(experiment, groups);
  const counts = Map.groupBy(groups, ({ system }) => system).values().map(({ length }) => length);
  assert.deepEqual([...counts], [26, 26, 26]);
  assert.deepEqual(experiment.variants[0]?.cluster?.request.clientRateLimits, ["upstream"]);
});

Deno.test("control-plane gives its clusters the timers that differ, and its faults outlast them", async () => {
  const timerOverrides = ["leaseDuration=20s", "leaseDuration=90s"];
  const experiment = await controlPlaneExperiment({ ...settings, timerOverrides, cases: parseCases("kill") }, null);
  assert.deepEqual(experiment.variants[0]?.cluster?.request.timerOverrides, ["leaseDuration=90s"]);
  assert.match(experiment.source, /kill: leader, for: 100s/);
  for (const override of ["balancerHealthTimeout=40s", "storeElection=40s"]) {
    assert.ok(faultMsOf(timersOf("fast", [override])) > 80_000, override);
  }
});

Deno.test("control-plane shows a partial outage for a hung apiserver and a total one without a quorum, with reasons", async () => {
  const cases = parseCases("apiserver/pause,quorum/partition");
  const experiment = await controlPlaneExperiment({ ...settings, cases, forMs: 9_000 }, null);
  const report = await runPipeline(experiment, { virtual: true }, async () => {});
  const text = experimentText(report);
  assert.equal(report.verdict, "green", text);
  const [hung, split] = report.runs.map(({ availability }) => availability?.write.outages);
  assert.deepEqual([hung?.length, split?.length], [1, 1], text);
  assert.ok(Math.abs((hung?.[0]?.share ?? 0) - 1 / 3) < 0.1, text);
  assert.match(hung?.[0]?.reason ?? "", /silent for twice balancerHealthTimeout 3s/);
  assert.match(split?.[0]?.reason ?? "", /^the healing restored the quorum/);
  assert.ok((report.runs[1]?.availability?.read.downMs ?? 0) > 8_500, text);
  assert.deepEqual(report.runs.map((each) => [each.case, each.lostQuorum]), [[cases[0], undefined], [cases[1], true]]);
  assert.deepEqual(text.split("\n").filter((line) => line.length > 100), []);
  assert.match(text, /^The costliest case that leaves a quorum is apiserver pause.*\nVerdict: green\.[^\n]*$/s);
  assert.match(experimentHtml(report), /<table class="grid">.*href="#run-2".*id="run-2".*data-plot="[^"]*lanes/s);
});

Deno.test("a scheduler that is absent fails the limits of its probe alone, and no probe's pod is on the timeline", async () => {
  const report = await run({
    cluster: { workers: 1, timers },
    traffic: [{ controlPlane: 1 }, { api: 1, probe: "bind" }],
    steps: [{ pause: "leader-of/scheduler", for: "4s" }, { settle: "1s" }],
    expect: { gap: "1500ms", outageSum: "1s" },
  });
  const failed = new Set(report.expectations.filter(({ ok }) => !ok).map(({ traffic }) => traffic));
  assert.deepEqual([report.verdict, ...failed], ["red", "control-plane/schedule", "api/bind"]);
  const [result] = report.runs;
  assert.ok(result !== undefined);
  assert.deepEqual(downProbes(result), ["schedule"]);
  assert.match(result.availability?.schedule.outages[0]?.reason ?? "", /leaseDuration 3s after the last renewal/);
  assert.deepEqual(result.timeline.filter(({ object }) => /^(pod|node)\//.test(object)), []);
  const leaders = result.processes?.filter(({ name, roles }) =>
    /^sch/.test(name) && roles.some(({ role }) => role === "leader")
  );
  assert.equal(leaders?.length, 2);
});

/** Takes a step, and at its fault marks a Node as NotReady and deletes the application's pod there. */
async function withHarm(step: object, node: string): Promise<RunResult> {
  const fields = {
    cluster: { workers: 2, timers },
    traffic: [{ controlPlane: 1 }],
    steps: [{ ...step, for: "1s" }, { settle: "1s" }],
  };
  const { variants: [variant] } = await readExperiment(JSON.stringify({ ...experimentFormat, ...fields }), "harm");
  assert.ok(variant?.cluster);
  await using subject = await virtualSubject(variant.cluster.request, variant.steps, 1);
  const { client } = subject;
  async function harm(): Promise<void> {
    const status = { conditions: [{ type: "Ready", status: "False" }] };
    await client.patch(nodes, { name: node, subresource: "status" }, "strategic", { status });
    const { items } = await client.list(pods, {
      labelSelector: "sauropod.dev/bystander",
      fieldSelector: `spec.nodeName=${node}`,
    });
    for (const { metadata } of items) await client.delete(pods, metadata?.name ?? "", metadata?.namespace);
  }
  const recording = await driveRun(subject, variant, {
    seed: 1,
    signal: new AbortController().signal,
    onEvent: ({ event }) => event === "healed" && void harm(),
  });
  return resultOf({ run: 1, variant: "", seed: 1 }, recording);
}

Deno.test("harm is a problem, unless a step was aimed at the node, or only a caveat after a loss of the quorum", async () => {
  const spared = await withHarm({ delay: ["store-0", "store-1"], by: "1ms" }, "worker-2");
  assert.deepEqual([spared.bystanders?.nodesNotReady, spared.bystanders?.podsEvicted], [1, 1]);
  assert.match(
    spared.problems.join(),
    /^a fault that left a quorum harmed bystanders: 1 node NotReady.*1 pod evicted$/,
  );
  const aimed = await withHarm({ pause: "worker-1" }, "worker-1");
  assert.deepEqual([aimed.bystanders, aimed.problems], [{ nodesNotReady: 0, podsUnready: 0, podsEvicted: 0 }, []]);
  const withoutQuorum = await withHarm({ pause: ["store-0", "store-1"] }, "worker-2");
  assert.deepEqual(withoutQuorum.problems, []);
  assert.match(withoutQuorum.caveats.map(({ text }) => text).join(), /Bystanders were harmed.*1 node NotReady/);
});

Deno.test("the grid shows an outage that the median of several runs hides, and so does the opening sentence", () => {
  const pace = { intervalMs: 20, lateMs: 100 };
  const finished = [0, 5_400, 0].map((outageMs, i) => {
    const recording = recordingOf(outageMs, { error: outageMs === 0 ? "" : "late" });
    const traffic = recording.traffic.flatMap((each) =>
      probeNames.map((name) => ({ ...each, name, probe: { name, ...pace } }))
    );
    return { result: resultOf({ run: i + 1, variant: "", seed: i }, { ...recording, traffic }), latenciesMs: [] };
  });
  const origin = { file: "a", source: "", seed: 0, repeat: 3, version: "", cores: 1, loadAverage: 0 };
  const text = experimentText(
    reportOf({ ...origin, clock: "live", interrupted: false, assumptions: [] }, [], finished),
  );
  assert.match(text, /^The figures of 1 of 3 runs include outages that no fault explains/);
  assert.match(
    text.replace("\n", " "),
    /the probe write was down for up to 5\.4 s.*^this run +0 .*^ +the longest of 3 +5\.4 s/ms,
  );
});

Deno.test("a probe that a lasting fault keeps down makes the verdict inconclusive", async () => {
  const report = await run({
    cluster: { controlPlanes: 1, workers: 1, timers },
    traffic: [{ controlPlane: 1 }],
    steps: [{ partition: "scheduler-0" }, { settle: "2s" }],
  });
  assert.deepEqual([report.verdict, report.green], ["inconclusive", false], experimentText(report));
});

Deno.test("a run that stops before its fault meets no limit, and a report warns of unsafe timers", async () => {
  const report = await run({
    cluster: { controlPlanes: 1, workers: 1, timers },
    traffic: [{ controlPlane: 1 }],
    steps: [{ delete: "pod/absent" }, { pause: "scheduler-0", for: "5s" }],
    expect: { gap: "2s" },
  });
  assert.deepEqual([...new Set(report.expectations.map(({ verdict }) => verdict))], ["inconclusive"]);
  assert.match(experimentText(report), /^caveat The timer renewDeadline \(2\.5s\) is below the 3\.2s/m);
});
