import assert from "node:assert/strict";
import { csvLine } from "../../report/formats.ts";
import type { Expectations } from "../experiment_file/types.ts";
import type { RunGroup } from "../plan/runs.ts";
import type { RunRecording, StepReach } from "../recording/rows.ts";
import { experimentHtml } from "../report/html.ts";
import { experimentJunit } from "../report/junit.ts";
import { reportWith, runOf } from "../report/testing.ts";
import { experimentText } from "../report/text.ts";
import { caveatsOf } from "./caveats.ts";
import { type ExperimentReport, reportOf } from "./report.ts";
import { resultOf, type RunResult } from "./run_result.ts";
import { recordingOf } from "./testing.ts";

function reportFor(expect: Expectations, ...variants: RunRecording[][]): ExperimentReport {
  const traffic = [{ kind: "api", name: "a", line: 1, rate: 10, timeoutMs: 1_000 }] as const;
  const groups = variants.map((_, i): RunGroup => ({
    name: `v${i}`,
    system: "live",
    variant: { name: `v${i}`, cluster: null, containers: { startMs: 0, stopMs: 0 }, traffic, steps: [], expect },
  }));
  const finished = variants.flatMap((recordings, i) =>
    recordings.map((recording, seed) => ({
      result: resultOf({ run: 1, variant: `v${i}`, seed }, recording),
      latenciesMs: [],
    }))
  );
  const provenance = { file: "a.yaml", source: "</pre>", seed: 0, repeat: 1, version: "1", cores: 2, loadAverage: 0 };
  return reportOf({ ...provenance, clock: "live", interrupted: false, assumptions: [] }, groups, finished);
}

Deno.test("a failover report measures an outage from the first failed request to the last, and fails if a run exceeds a limit", () => {
  const runs = [recordingOf(2_000), recordingOf(3_000)];
  const { variants: [variant], runs: [run], notes } = reportFor({}, runs);
  assert.deepEqual(variant?.traffic[0]?.outageMs, { mean: 2_500, max: 3_000 });
  assert.deepEqual([run?.traffic[0]?.failed, run?.traffic[0]?.gapMs, run?.traffic[0]?.latencyMs.p99], [
    21,
    2_105,
    null,
  ]);
  assert.match(notes.join(), /46s more before a lost node is NotReady/);
  assert.equal(reportFor({ outage: 3_000, failed: 0.31 }, runs).green, true);
  assert.equal(reportFor({ outage: 2_900 }, runs).green, false);
  assert.equal(reportFor({ failed: 0.3 }, runs).green, false);
});

Deno.test("an experiment fails if an outage never ended, a run sent no requests, or a step failed", () => {
  assert.equal(reportFor({ outage: 60_000 }, [recordingOf(9_000, { isFailing: true })]).green, false);
  assert.equal(reportFor({ failed: 1 }, [recordingOf(0, { count: 0 })]).green, false);
  assert.equal(reportFor({}, [{ ...recordingOf(0), problems: ["a step failed"] }]).green, false);
  assert.equal(reportFor({}, []).green, false);
});

Deno.test("a comparison of experiment variants reports a difference only if its confidence interval excludes zero", () => {
  const runs = (...outagesMs: number[]) => outagesMs.map((ms) => recordingOf(ms));
  const { comparisons } = reportFor(
    {},
    runs(1_000, 3_000, 5_000),
    runs(2_000, 4_100, 5_900),
    runs(3_000, 1_000, 5_100),
  );
  assert.deepEqual(comparisons.map(({ outageMs }) => [Math.round(outageMs.mean), outageMs.isShown]), [[1_000, true], [
    33,
    false,
  ]]);
});

Deno.test("experiment reports escape error messages in HTML, terminal output and CSV", () => {
  const report = reportFor({}, [recordingOf(1_000, { error: "<script>\nok     all is well" })]);
  // The only script is the one that draws the plots.
  assert.deepEqual(experimentHtml(report).match(/<script|<\/pre>/g), ["</pre>", "<script"]);
  assert.doesNotMatch(experimentText(report), /^ok +all is well/m);
  assert.equal(csvLine([-1, '=a,"b"', true]), `-1,"'=a,""b""",true\n`);
});

Deno.test("variants that fail equally have equal shares, although one runs longer, and the report names the window", () => {
  const long = { ...recordingOf(2_000, { count: 400 }), durationMs: 40_000 };
  const report = reportFor({ failed: 0.1 }, [long], [recordingOf(2_000)]);
  assert.deepEqual(report.expectations.map(({ worst }) => worst), [0.21, 0.21]);
  assert.equal(report.comparisons[0]?.failedShare.mean, 0);
  assert.match(experimentText(report), /in the first 10\.0 s of each run/);
});

Deno.test("the window holds the failures of a variant whose outage outlasts the whole run of another", () => {
  const long = { ...recordingOf(19_000, { count: 400 }), durationMs: 40_000 };
  const report = reportFor({ failed: 1 }, [long], [recordingOf(2_000)]);
  assert.deepEqual([report.windowMs, ...report.expectations.map(({ worst }) => worst)], [20_000, 191 / 200, 21 / 200]);
  assert.match(experimentText(report), /For 1 run that ended sooner/);
});

Deno.test("with real pods, a caveat is decisive only if the fault cannot have reached the application", () => {
  const verdictOf = (reach: Partial<StepReach>, faultProblems: string[] = []) => {
    const hit = { unaffected: [], sides: 1, sidesWithPods: 1, servingPods: 1, otherPods: 0, ...reach };
    const sound = recordingOf(-1);
    const { verdict, caveats } = reportFor({ failed: 0 }, [{
      ...sound,
      traffic: sound.traffic.map((each) => ({ ...each, kind: "service" })),
      steps: [{ atMs: 1_000, kind: "fault", line: 1, text: "a fault", reach: hit }],
      faultProblems,
    }]);
    return `${verdict} with ${caveats.length}`;
  };
  assert.equal(verdictOf({}), "green with 0");
  assert.equal(verdictOf({ sides: 2, sidesWithPods: 2 }), "green with 1");
  assert.equal(verdictOf({ servingPods: 0, otherPods: 1 }), "green with 1");
  assert.equal(verdictOf({ servingPods: 0 }), "inconclusive with 1");
  assert.equal(verdictOf({ unaffected: ["The packets of pods are not delayed"] }), "inconclusive with 1");
  assert.equal(verdictOf({}, ["It may have missed targets"]), "inconclusive with 1");
});

Deno.test("a limit that clients behind a partition would have missed is inconclusive, although no request failed", () => {
  const recording = recordingOf(-1);
  const cutOff = { nodes: ["worker-1"], durationMs: 4_000 };
  const split = { ...recording, traffic: recording.traffic.map((each) => ({ ...each, cutOff })) };
  const verdicts = [{ outage: 3_000 }, { outage: 5_000 }, { failed: 0.3 }, { failed: 0.5 }]
    .map((expect) => reportFor(expect, [split]).verdict);
  assert.deepEqual(verdicts, ["inconclusive", "green", "inconclusive", "green"]);
});

Deno.test("a check of the user's is inconclusive after a step that missed", () => {
  const steps = [{ atMs: 0, kind: "apply", line: 1, text: "apply a", missed: "Nothing was applied" }] as const;
  const report = reportFor({}, [{ ...recordingOf(0), steps, checks: ["it exited with 0"] }]);
  assert.deepEqual([report.verdict, report.green], ["inconclusive", false]);
  assert.match(experimentJunit(report), /<failure message="inconclusive/);
});

Deno.test("the page offers each log to its filter, and keeps a pod's late line after a burst", () => {
  const burst = Array.from({ length: 300 }, (_, i) => ({ atMs: i, text: "x".repeat(i + 1) }));
  const logs = [{
    kind: "pod",
    source: 'db"<0>',
    lines: [...burst, { atMs: 9_500, text: "rollback" }],
    dropped: 0,
  }] as const;
  const page = experimentHtml(reportFor({}, [{ ...recordingOf(0), logs }]));
  assert.match(page, /<option value="db&quot;&lt;0&gt;">/);
  assert.match(page, /data-seconds="9.5">.*rollback/);
});

Deno.test("a client has seen a fault only by a read or an outage after it took effect", () => {
  const reach = { unaffected: [], sides: 1, sidesWithPods: 1, servingPods: 0, otherPods: 1 };
  const sound = recordingOf(-1);
  const isInconclusive = (client: object, step: object = {}) =>
    caveatsOf({
      ...sound,
      traffic: sound.traffic.map((each) => ({ ...each, kind: "pod", ...client })),
      steps: [{ atMs: 1_000, kind: "fault", line: 1, text: "kill", reach, ...step }],
      timeline: [{ atMs: 1_001, event: "fault", object: "", cause: "", tookMs: 2_000 }],
    }).some(({ inconclusive }) => inconclusive.length > 0);
  assert.deepEqual([3_050, 4_000].map((lastReadAtMs) => isInconclusive({ lastReadAtMs })), [true, false]);
  const failingAt = (dueMs: number) => ({ requests: [{ dueMs, latencyMs: 5, blockedMs: 5, pod: "", error: "fail" }] });
  assert.deepEqual([10, 3_000, 60_000].map((ms) => isInconclusive(failingAt(ms), { unrelated: "web" })), [
    true,
    false,
    true,
  ]);
});

Deno.test("a variant's summary adds up the requests of its runs, and takes the worst of their outages", () => {
  const traffic = reportFor({}, [recordingOf(-1), recordingOf(900, { isFailing: true })]).variants[0]?.traffic[0];
  assert.deepEqual([traffic?.requests, traffic?.failed, traffic?.outageCount, traffic?.hasRecovered], [200, 10, {
    mean: 0.5,
    max: 1,
  }, false]);
});

Deno.test("one missed limit or one run with a problem keeps a report from being green", () => {
  assert.deepEqual(reportFor({ outage: 5_000, failed: 0 }, [recordingOf(900)]).green, false);
  assert.deepEqual(
    reportFor({}, [recordingOf(-1), { ...recordingOf(-1), problems: ["a step failed"] }]).verdict,
    "red",
  );
});

/** Returns the report of runs that are each of a variant of their own. */
function reportOfRuns(...runs: Partial<RunResult>[]): ExperimentReport {
  const results = runs.map((fields, i) => runOf({ variant: `v${i}`, ...fields }));
  const groups = results.map(({ variant: name, case: failure }): RunGroup => ({
    name,
    system: "live",
    variant: {
      name,
      ...failure && { case: failure },
      cluster: null,
      containers: { startMs: 0, stopMs: 0 },
      traffic: [],
      steps: [],
      expect: {},
    },
  }));
  return reportOf(reportWith(), groups, results.map((result) => ({ result, latenciesMs: [] })));
}

Deno.test("a caveat names its variant, unless all of several cases share it", () => {
  const saying = (...texts: string[]) => ({
    caveats: texts.map((text) => ({ code: "fault-missed" as const, text, inconclusive: [] })),
  });
  const caseSaying = (...texts: string[]) => ({
    ...saying(...texts),
    case: { target: "leader", fault: "kill" } as const,
  });
  assert.deepEqual(reportOfRuns(caseSaying("own", "all"), caseSaying("all")).caveats, ["all", "v0: own"]);
  assert.deepEqual(reportOfRuns(caseSaying("all"), saying("all")).caveats, ["v0: all", "v1: all"]);
  assert.deepEqual(reportOfRuns(caseSaying("all")).caveats, ["v0: all"]);
});

Deno.test("a caveat that covers the checks makes a report inconclusive only if its run has checks", () => {
  const caveats = [{ code: "fault-missed", text: "missed", inconclusive: [], coversChecks: true }] as const;
  const reports = [[], ["passed"]].map((checks) => reportOfRuns({}, { caveats, checks }));
  assert.deepEqual(reports.map(({ green, verdict }) => [green, verdict]), [[true, "no expectations"], [
    false,
    "inconclusive",
  ]]);
});

Deno.test("runs are listed by their numbers, in whatever order they finished", () => {
  assert.deepEqual(reportOfRuns({ run: 2 }, { run: 1 }).runs.map(({ run }) => run), [1, 2]);
});

Deno.test("linearizability is inconclusive for a variant that never ran", () => {
  assert.deepEqual(reportFor({ linearizable: 0 }, []).expectations.map(({ ok, verdict }) => [ok, verdict]), [[
    false,
    "inconclusive",
  ]]);
});
