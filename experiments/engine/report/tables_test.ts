import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { ExpectationResult, ExperimentReport } from "../analysis/report.ts";
import { resultOf, type RunResult, type TrafficResult } from "../analysis/run_result.ts";
import { recordingOf, setup } from "../analysis/testing.ts";
import type { TimelineEvent } from "../recording/rows.ts";
import * as tables from "./tables.ts";
import {
  availabilityWith,
  eventAt,
  expectationOf,
  reportWith,
  runDownFor,
  runOf,
  spread,
  trafficOf,
  variantOf,
} from "./testing.ts";

Deno.test("setupText() names simulated nodes, zones and timers only where there are or differ some", () => {
  equal(tables.setupText(setup), "3 control planes, 3 workers (container), timers fast");
  const timersMs = { ...setup.timersMs, podEviction: 77_000 };
  equal(
    tables.setupText({ ...setup, system: "kubernetes", subject: "etcd", hollowNodes: 1, zones: 1, timersMs }),
    "Kubernetes 1.36, etcd, 1 simulated node, 1 zone, timers fast podEviction=77s",
  );
});

Deno.test("trafficTable() shows a maximum beside a mean that differs, and a lower bound as such", () => {
  const [head, same] = tables.trafficTable([variantOf("", { outageCount: spread(1), gapMs: spread(30) })]);
  equal(head?.[0], "traffic");
  equal(same, ["a", "100", "0", "0 %", "1", "0 ms", "0 ms", "30 ms", "5 ms", "-", "20 ms"]);
  const open = { outageCount: spread(2, 1.5), outageSumMs: spread(40, 30), outageMs: spread(90), hasRecovered: false };
  const [, , varied = []] = tables.trafficTable([variantOf("", {}), variantOf("v", open)]);
  equal([varied[0], ...varied.slice(5, 8)], ["v", "up to 2", "over 30 ms, max 40 ms", "over 90 ms"]);
});

Deno.test("windowText() says whether the shares are of whole runs, and what they leave open", () => {
  const of = (...runs: Partial<RunResult>[]) => tables.windowText(reportWith({ runs: runs.map(runOf) }));
  match(of({}, { durationMs: 0 }), /in the whole run of 10.0 s\.$/);
  match(of({}, {}), /in each whole run/);
  match(of({}, { durationMs: 12_000 }), /in the first 10.0 s of each run, which hold every failure\.$/);
  const failing = [trafficOf(), trafficOf({ hasRecovered: false })];
  match(of({}, { durationMs: 9_999, traffic: failing }), /still failing when its run ended\. For 1 run that ended/);
  const client = { node: "n", exitCode: 0, hasOperations: true, acknowledged: 1, failure: null, timesItself: true };
  const ofClient = trafficOf({ client });
  match(of({ traffic: [ofClient] }), /a client's operations/);
  match(of({ traffic: [ofClient, trafficOf()] }, { traffic: [ofClient] }), /failed requests/);
});

Deno.test("outageTable() counts from the first fault, and only the last outage can be unended", () => {
  const [outage] = resultOf({ run: 1, variant: "", seed: 1 }, recordingOf(500)).traffic[0]?.outages ?? [];
  const outages = outage === undefined ? [] : [outage, { ...outage, step: "kill a", line: 4 }];
  const timeline = [eventAt(100, "Ready"), eventAt(800, "fault")];
  const rowsOf = (hasRecovered: boolean) =>
    tables.outageTable(runOf({ timeline, traffic: [trafficOf({ outages, hasRecovered })] })).slice(1);
  equal(rowsOf(false), [
    ["a", "200 ms", "700 ms", "500 ms", "6 of 6", "-"],
    ["a", "200 ms", "700 ms", "over 500 ms", "6 of 6", "kill a (line 4)"],
  ]);
  equal(rowsOf(true).map((row) => row[3]), ["500 ms", "500 ms"]);
});

Deno.test("comparisonTable() gives a difference with its interval, unless that holds zero", () => {
  const single = (mean: number) => ({ pairs: 1, mean, interval: null, isShown: false });
  const [, row] = tables.comparisonTable([{
    variant: "v",
    baseline: "b",
    traffic: "a",
    outageSumMs: { pairs: 3, mean: -20, interval: [-30, -10], isShown: true },
    outageMs: { pairs: 3, mean: 5, interval: [-5, 15], isShown: false },
    gapMs: single(0),
    failedShare: single(0.25),
  }]);
  equal(row?.slice(2), [
    "-20 ms (-30 ms to -10 ms)",
    "no difference shown",
    "0 ms in one run",
    "+25 points in one run",
  ]);
});

Deno.test("verdictText() gives each figure in its unit, and says what it is a figure of", () => {
  const variants = [
    variantOf("", { name: "other", outageCount: spread(9) }, { outageCount: spread(1) }),
    variantOf("v", { outageCount: spread(2), hasRecovered: false }),
  ];
  const cases: [Partial<ExpectationResult>, string][] = [
    [{ figure: "outage" }, "a: outage is 20 ms; the limit is 50 ms"],
    [{ variant: "v" }, "v: a: gap is 20 ms; the limit is 50 ms"],
    [{ worst: null }, "a: gap was not measured; the limit is 50 ms"],
    [{ figure: "lost", worst: null, limit: 0 }, "a: lost is unknown; the limit is 0"],
    [{ figure: "failed", worst: 0.01, limit: 0.5 }, "a: failed is 1 % in 10.0 s; the limit is 50 %"],
    [{ figure: "outageSum", verdict: "red", worst: 50 }, "a: outageSum had not ended; the limit is 50 ms"],
    [
      { variant: "v", figure: "outage", verdict: "red", worst: 51 },
      "v: a: outage is over 51 ms from the first failure to the last, with the time between 2 outages; the limit is 50 ms",
    ],
    [{ figure: "linearizable", limit: 0, worst: 0 }, "a: the reads and writes are linearizable"],
    [{ figure: "linearizable", limit: 0, worst: 1 }, "a: the reads and writes are not linearizable"],
    [{ figure: "linearizable", limit: 0, worst: null }, "a: linearizability is undecided"],
  ];
  for (const [fields, text] of cases) equal(tables.verdictText(expectationOf(fields), reportWith({ variants })), text);
});

Deno.test("verdictReason() tells why a result is inconclusive, and what a green one rests on", () => {
  const undecided = [runOf(), runOf({ linearizable: null })];
  const leftDown = [runOf(), runOf({ availability: availabilityWith({}, "read") })];
  const cases: [Partial<ExperimentReport>, RegExp][] = [
    [{ verdict: "inconclusive", runs: undecided }, /a history could not be judged/],
    [{ verdict: "inconclusive", runs: leftDown }, /a probe was still down/],
    [{ verdict: "inconclusive", runs: [runDownFor(5)] }, /^The limits held/],
    [{ verdict: "red", runs: [...undecided, ...leftDown], caveats: ["c"] }, /^An expectation or a run failed\.$/],
    [{}, /^Every expectation held\.$/],
    [{ runs: leftDown, expectations: [expectationOf()], caveats: ["c"] }, /^Every expectation held, with 1 caveat\.$/],
    [{ runs: [runOf(), runDownFor(5)] }, /^Every check of the control plane passed\.$/],
  ];
  for (const [fields, reason] of cases) match(tables.verdictReason(reportWith(fields)), reason);
});

const rowsOf = (...timeline: TimelineEvent[]) => tables.timelineTable(timeline).slice(1);
const objectsOf = (...timeline: TimelineEvent[]) => rowsOf(...timeline).map((row) => row[3]);

Deno.test("timelineTable() counts from the first step, and shows waits from 50 ms on", () => {
  const slow = (event: "fault" | "healed", atMs: number) => ({ ...eventAt(atMs, event, "n", "c"), tookMs: 30 });
  equal(rowsOf(eventAt(60, "Ready", "n"), eventAt(109, "step", "n"), slow("fault", 159), slow("healed", 400)), [
    ["-49 ms", "", "Ready", "n", ""],
    ["0 ms", "", "step", "n", ""],
    ["50 ms", "+50 ms", "fault", "n", "c; taking effect took up to 30 ms"],
    ["291 ms", "+241 ms", "healed", "n", "c; healing took up to 30 ms"],
  ]);
});

Deno.test("pods share a row of the timeline within a second, a namespace and a cause", () => {
  const ready = (atMs: number, pod: string, cause = "") => eventAt(atMs, "Ready", `pod/${pod}`, cause);
  equal(objectsOf(ready(500, "b"), ready(1_499, "a"), ready(1_500, "c")), ["pod/a, pod/b", "pod/c"]);
  equal(objectsOf(ready(0, "a"), ready(0, "dns/b"), ready(0, "c", "why")), ["pod/a", "pod/dns/b", "pod/c"]);
  equal(objectsOf(eventAt(0, "step", "x"), eventAt(0, "step", "x")), ["x", "x"]);
  const scheduled = (names: string) =>
    rowsOf(...[...names].map((name) => eventAt(0, "scheduled", `pod/${name}`, name)));
  equal(scheduled("abc")[0]?.slice(3), ["pod/a and 2 more", "a, b, c"]);
  equal(scheduled("abcd")[0]?.slice(3), ["pod/a and 3 more", "a, b, c, ..."]);
  equal(rowsOf(eventAt(0, "tainted", "node/a", "first"), eventAt(1, "tainted", "node/a", "last"))[0]?.[4], "last");
});

Deno.test("more than ten nodes share a row of the timeline for a minute", () => {
  const lost = (count: number) =>
    Array.from({ length: count }, (_, i) => eventAt(500 + 100 * i, "NotReady", `node/${i}`));
  equal(objectsOf(...lost(10)).length, 10);
  const others = [eventAt(1_600, "NotReady", "other"), eventAt(60_500, "NotReady", "node/late")];
  equal(objectsOf(eventAt(200, "fault", "f"), ...lost(11), ...others).slice(1), [
    "node/0 and 10 more, until 1.3 s",
    "other",
    "node/late",
  ]);
});

Deno.test("worstFirst() orders by problems, violations, lost writes, and then by outage plus gap", () => {
  const withTraffic = (...items: Partial<TrafficResult>[]) => ({ traffic: items.map(trafficOf) });
  const runs = [
    { problems: ["p"] },
    { linearizable: false },
    withTraffic({ lost: 2 }, { lost: 2 }),
    withTraffic({ lost: 3, outageSumMs: 900 }),
    withTraffic({ outageSumMs: 300, gapMs: 300 }, { gapMs: 0 }),
    withTraffic({ outageSumMs: 500, gapMs: 0 }),
    {},
  ].map((fields, run) => runOf({ ...fields, run }));
  equal(tables.worstFirst(runs.toReversed()).map(({ run }) => run), [0, 1, 2, 3, 4, 5, 6]);
});

Deno.test("findingsOf() lists the worst first, and counts the runs in which a check passed", () => {
  const runs = [runOf({ checks: ["c", "c"] }), runOf({ run: 2, variant: "v", problems: ["p"] })];
  const expectations = [expectationOf({ verdict: "inconclusive" })];
  equal(tables.findingsOf(reportWith({ runs, expectations, caveats: ["x"], interrupted: true })), [
    ["FAILED", "run 2 (v, seed 7): p"],
    ["FAILED", "The experiment was interrupted"],
    ["unsure", "a: gap is 20 ms; the limit is 50 ms"],
    ["caveat", "x"],
    ["ok", "c in 1 of 2 runs"],
  ]);
  equal(tables.findingsOf(reportWith({ runs: runs.slice(0, 1) })), [["ok", "c"]]);
});
