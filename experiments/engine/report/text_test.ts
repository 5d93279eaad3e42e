import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import type { ExperimentReport } from "../analysis/report.ts";
import { eventAt, reportWith, runDownFor, runOf, trafficOf, variantOf } from "./testing.ts";
import { experimentText } from "./text.ts";

const textOf = (fields: Partial<ExperimentReport>) => experimentText(reportWith(fields));
const steps = (length: number) => Array.from({ length }, (_, i) => eventAt(i, "step", `s${i}`));

Deno.test("the text has no empty table, and shows three timelines of fifty rows at most", () => {
  doesNotMatch(textOf({}), /TRAFFIC|COMPARED|Timeline|\n{3}/);
  const of = (count: number, rows: number) =>
    textOf({ runs: Array.from({ length: count }, (_, i) => runOf({ variant: `v${i}`, timeline: steps(rows) })) });
  doesNotMatch(of(3, 50), /--out|OUTAGE OF|failed with|the worst/);
  equal(of(4, 1).match(/^Timeline of/gm)?.length, 3);
  match(of(4, 1), /the timelines of 1 more variant\./);
  match(of(1, 51), /s49\nand 1 more row,/);
  match(of(1, 2), /^ {2}AT {2}WAIT {2}EVENT {2}OBJECT {2}WHY\n0 ms {8}step {3}s0$/m);
});

Deno.test("a timeline is followed by the errors of the traffic that failed", () => {
  const traffic = [trafficOf({ failed: 1, errors: { timeout: 1 } })];
  match(
    textOf({ repeat: 2, runs: [runOf({ timeline: steps(1), traffic })] }),
    /the worst:\n.*\n.*\na failed with: timeout/,
  );
});

Deno.test("a grid is followed by the usual figures only if there is traffic beside the probes", () => {
  const run = (length: number) => runDownFor(0, { traffic: Array.from({ length }, () => trafficOf()) });
  const variants = [variantOf("", {})];
  doesNotMatch(textOf({ variants, runs: [run(6)] }), /^TRAFFIC/m);
  match(textOf({ variants, runs: [run(6), run(7)] }), /^TRAFFIC/m);
});

Deno.test("only the text around a grid wraps at 100 columns by itself", () => {
  const notes = ["word ".repeat(30).trim()];
  equal([runOf(), runDownFor(0)].map((run) => textOf({ notes, runs: [run] }).match(/^word/gm)?.length), [1, 2]);
});
