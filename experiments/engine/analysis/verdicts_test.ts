/** The verdicts of report.ts, for results that are written down and not derived from a recording. */
import { deepStrictEqual as equal } from "node:assert/strict";
import type { Expectations, Traffic } from "../experiment_file/types.ts";
import type { RunGroup } from "../plan/runs.ts";
import { reportWith, runOf, trafficOf } from "../report/testing.ts";
import type { Caveat } from "./caveats.ts";
import { isRed, reportOf } from "./report.ts";
import type { ClientResult, RunResult, TrafficResult } from "./run_result.ts";

const common = { line: 1, rate: 1, timeoutMs: 1 };
const api: Traffic = { ...common, kind: "api", name: "a" };
const pod = { image: "", command: [], files: [], env: {}, labels: {}, graceMs: 0 };
const clientPod = (name: string, check?: "registers"): Traffic => ({
  ...common,
  kind: "pod",
  name,
  namespace: "",
  from: undefined,
  pod,
  check,
});

function clientResult(name: string, lost: number | null, fields: Partial<ClientResult> = {}): TrafficResult {
  const client = { node: "", exitCode: 0, hasOperations: true, acknowledged: 1, failure: null, timesItself: true };
  return trafficOf({ name, lost, client: { ...client, ...fields } });
}

function groupOf(traffic: readonly Traffic[], expect: Expectations): RunGroup {
  const variant = { name: "", cluster: null, containers: { startMs: 0, stopMs: 0 }, traffic, steps: [], expect };
  return { name: "", system: "live", variant };
}

function reportFor(traffic: readonly Traffic[], expect: Expectations, ...runs: Partial<RunResult>[]) {
  const finished = runs.map((fields, seed) => ({ result: runOf({ seed, ...fields }), latenciesMs: [] }));
  return reportOf(reportWith(), [groupOf(traffic, expect)], finished);
}

const verdictsOf = (...input: Parameters<typeof reportFor>) =>
  reportFor(...input).expectations.map(({ traffic, figure, verdict }) => `${traffic} ${figure} ${verdict}`);
const caveated = (fields: Partial<Caveat>) => ({
  caveats: [{ code: "fault-missed" as const, text: "", inconclusive: [] }, {
    code: "fault-missed" as const,
    text: "",
    inconclusive: [],
    ...fields,
  }],
});

Deno.test("a limit holds up to its value in the worst run, and one on outages only if all have ended", () => {
  const runs = (fields: Partial<TrafficResult>) => [{}, { traffic: [trafficOf(fields)] }];
  equal(verdictsOf([api], { gap: 50, outage: 50 }, ...runs({ gapMs: 50, outageMs: 51 })), [
    "a gap green",
    "a outage red",
  ]);
  equal(verdictsOf([api], { gap: 50, outage: 50, outageSum: 50 }, ...runs({ hasRecovered: false })), [
    "a gap green",
    "a outage red",
    "a outageSum red",
  ]);
});

Deno.test("time that was not measured makes a limit inconclusive if it could have exceeded that", () => {
  const unmeasured = (traffic: string, durationMs: number) => caveated({ unmeasured: { traffic, durationMs } });
  const expect = { gap: 1_000, failed: 0.1, p99: 10 };
  const outcomesOf = (run: Partial<RunResult>) => verdictsOf([api], expect, run).map((each) => each.split(" ")[2]);
  equal(outcomesOf(unmeasured("a", 1_000)), ["green", "green", "green"]);
  equal(outcomesOf(unmeasured("a", 1_001)), ["inconclusive", "inconclusive", "green"]);
  equal(outcomesOf(unmeasured("other", 9_000)), ["green", "green", "green"]);
  const traffic = ["a", "a/bind"].map((name) => trafficOf({ name, gapMs: 600 }));
  const ofProbe = (durationMs: number) =>
    verdictsOf([{ ...api, probe: "bind" }], { gap: 1_000 }, {
      traffic,
      ...caveated({ unmeasured: { traffic: "a/bind", durationMs, prolongs: true } }),
    });
  equal([ofProbe(400), ofProbe(401)], [["a gap green", "a/bind gap green"], [
    "a gap green",
    "a/bind gap inconclusive",
  ]]);
});

Deno.test("a limit on lost writes judges the clients that write, and an unknown number fails it", () => {
  const traffic = [api, clientPod("writer"), clientPod("silent"), clientPod("reader", "registers")];
  const run = (lost: number | null) => ({
    traffic: [
      trafficOf(),
      clientResult("writer", lost),
      clientResult("silent", null, { hasOperations: false }),
      clientResult("reader", 0, { acknowledged: 0 }),
    ],
  });
  equal(verdictsOf(traffic, { lost: 1 }, run(0), run(1)), ["writer lost green"]);
  equal(verdictsOf(traffic, { lost: 1 }, run(0), run(null)), ["writer lost red"]);
  equal(verdictsOf(traffic.slice(1, 3), { lost: 1, gap: 50 }, { ...run(0), ...caveated({ untestedData: "writer" }) }), [
    "writer lost inconclusive",
    "writer gap green",
  ]);
  equal(verdictsOf(traffic.slice(2, 3), { lost: 1 }, run(0)), ["silent lost red"]);
  equal(verdictsOf(traffic.slice(3), { lost: 1 }, run(0)), ["reader lost green"]);
  const lostOf = (...runs: Partial<RunResult>[]) =>
    reportFor(traffic, {}, ...runs).variants[0]?.traffic.slice(0, 2).map(({ lost }) => lost);
  equal([lostOf(run(1), run(2)), lostOf(run(1), run(null))], [[undefined, 3], [undefined, null]]);
});

Deno.test("linearizability is green only if every run was judged so, under faults that tested it", () => {
  const traffic = [clientPod("a", "registers")];
  const verdictOf = (...runs: Partial<RunResult>[]) => reportFor(traffic, { linearizable: 0 }, ...runs).verdict;
  const sound = { linearizable: true };
  equal(verdictOf(sound, sound), "green");
  equal(verdictOf({ linearizable: null }, { linearizable: false }), "red");
  for (
    const run of [{ linearizable: null }, { ...sound, ...caveated({ untestedData: "a" }) }, {
      ...sound,
      ...caveated({ inconclusive: ["b", "a"] }),
    }]
  ) {
    equal(verdictOf(sound, run), "inconclusive");
  }
  const runs = [sound, { linearizable: false }, { ...sound, problems: ["p"] }];
  equal(runs.map((run) => isRed(groupOf(traffic, { linearizable: 0, gap: 50 }), runOf(run))), [false, true, true]);
});
