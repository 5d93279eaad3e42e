import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { probeNames } from "../clients/probes.ts";
import { gridParagraphs } from "./grid_text.ts";
import { availabilityWith, eventAt, expectationOf, outageOf, reportWith, runDownFor, runOf } from "./testing.ts";

const paragraphsOf = (runs: RunResult[], fields: Partial<ExperimentReport> = {}) =>
  gridParagraphs(reportWith({ runs, ...fields }));
/** Returns the rows below the head, with one space between their cells. */
const rowsOf = (runs: RunResult[], fields: Partial<ExperimentReport> = {}) =>
  paragraphsOf(runs, fields)[0]?.split("\n").slice(1).map((row) => row.replace(/ +/g, " ").trim());

Deno.test("a label of up to 28 characters stands in its row, and a longer one above it", () => {
  const fitting = "x".repeat(28);
  equal(rowsOf([runDownFor(0, { variant: fitting })]), [`${fitting} 0 0 0 0 0 ok`]);
  equal(rowsOf([runDownFor(0, { variant: `${fitting}y` })]), [`${fitting}y`, "0 0 0 0 0 ok"]);
  equal(rowsOf([runDownFor(0, { variant: "a\nb" })]), ["a b", "0 0 0 0 0 ok"]);
});

Deno.test("a cell marks an outage that was partial or had not ended, and weighs shares by their time", () => {
  const availability = availabilityWith({
    write: [outageOf(100, { share: 0.95 })],
    read: [outageOf(100), outageOf(300, { share: 0.2 })],
    watch: [outageOf(50)],
  }, "watch");
  equal(rowsOf([runOf({ availability })]), ["this run 100 ms 400 ms 40% >50 ms 0 0 ok"]);
  equal(rowsOf([runDownFor(9), runOf({ availability: availabilityWith({ write: [outageOf(9)] }, "write") })]), [
    "this run >9 ms 0 0 0 0 ok",
  ]);
});

Deno.test("a second row shows a run that the median hides by more than the resolution, or entirely", () => {
  const of = (...downMs: number[]) => rowsOf(downMs.map((ms) => runDownFor(ms)));
  equal(of(320, 100, 200), ["this run 200 ms 0 0 0 0 ok"]);
  equal(of(321, 100, 200), ["this run 200 ms 0 0 0 0 ok", "the longest of 3 321 ms 0 0 0 0"]);
  equal(of(0, 10, 0), ["this run 0 0 0 0 0 ok", "the longest of 3 10 ms 0 0 0 0"]);
});

Deno.test("the checks of a row are the worst of its runs and of its own expectations", () => {
  const checksOf = (second: Partial<RunResult>, expectation = expectationOf()) =>
    rowsOf([runDownFor(0), runDownFor(0, second)], { expectations: [expectation] })?.[0]?.split(" ").at(-1);
  const unharmed = { nodesNotReady: 0, podsUnready: 0, podsEvicted: 0 };
  equal(checksOf({ bystanders: unharmed }, expectationOf({ variant: "other", verdict: "red" })), "ok");
  equal(checksOf({ problems: ["p"] }), "FAILED");
  equal(checksOf({}, expectationOf({ verdict: "red" })), "FAILED");
  equal(checksOf({ bystanders: { ...unharmed, podsEvicted: 1 } }), "harmed");
  equal(checksOf({}, expectationOf({ verdict: "inconclusive" })), "unsure");
  equal(checksOf({ caveats: [{ code: "fault-missed", text: "", inconclusive: [], coversChecks: true }] }), "unsure");
});

Deno.test("a run that was stopped has figures only if a fault had begun and ended", () => {
  const stopped = { stoppedBy: "p", problems: ["p"], timeline: [eventAt(0, "step"), eventAt(1, "fault")] };
  equal(rowsOf([runDownFor(9, stopped)]), ["this run 9 ms 0 0 0 0 FAILED"]);
  for (const fields of [{ endsBroken: true }, { timeline: [eventAt(0, "step")] }] as const) {
    equal(rowsOf([runDownFor(9, { ...stopped, ...fields })]), ["this run not measured: FAILED"]);
  }
});

Deno.test("a case on Kubernetes stands below the same case on Sauropod, and has its own name if it is alone", () => {
  const own = runDownFor(0, { variant: "a", case: { target: "a", fault: "partition" } });
  const peer = { ...own, variant: "b", setup: { ...own.setup, system: "kubernetes" as const } };
  equal(rowsOf([own, peer]), ["a partition 0 0 0 0 0 ok", "on Kubernetes 0 0 0 0 0 ok"]);
  equal(rowsOf([peer]), ["a partition 0 0 0 0 0 ok"]);
});

Deno.test("the reasons of outages are listed once each, the longest first, up to forty", () => {
  const byProbe = Object.fromEntries(probeNames.map((name, i) => [name, [outageOf(20 + i)]]));
  const open = [outageOf(10), outageOf(300, { reason: null }), outageOf(200, { reason: null })];
  const run = runOf({ availability: availabilityWith({ ...byProbe, read: open }, "read") });
  equal(paragraphsOf([run])[2]?.split("\n"), [
    "What ended each outage, the longest first:",
    " 300 ms  read: no event of the run explains its end",
    " 200 ms  read: it had not ended when the run did",
    "  24 ms  all probes: a cause",
  ]);
  const [, legend = "", reasons = ""] = paragraphsOf([runDownFor(5, { variant: "v" })], { repeat: 2 });
  match(legend, /as the median of 2 runs[^]*resolution is 120 ms/);
  match(reasons, /stands for each row.*\n +5 ms {2}v, seed 7: write: a cause$/);
  equal(paragraphsOf([runDownFor(0)]).length, 2);
  const many = (length: number) => paragraphsOf(Array.from({ length }, (_, i) => runDownFor(5, { variant: `${i}` })));
  doesNotMatch(many(40).join(), /more/);
  match(many(41).join(), /and 1 more, which --out writes$/);
});
