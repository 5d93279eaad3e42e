import { deepStrictEqual as equal } from "node:assert/strict";
import { bench } from "../test_run.ts";
import {
  comparisonTable,
  durationText,
  isPlainReplay,
  isTimeless,
  signedText,
  timeUnitFor,
  timeWriterFor,
  valueText,
} from "./tables.ts";

Deno.test("a column takes a unit from three of it on, and a single duration from two", () => {
  equal([2_999, 3_000, 179_999, 180_000].map((ms) => timeUnitFor(ms)[0]), ["ms", "s", "s", "min"]);
  const column = [0, 12, 1_000, 4_000, null, undefined];
  equal(column.map(timeWriterFor(column)), ["0.0 s", "0.012 s", "1.0 s", "4.0 s", "-", "-"]);
  equal([0.1234, 1.234, 120_000, -7_200_000].map(durationText), ["0.12 ms", "1.23 ms", "2.0 min", "-2.0 h"]);
});

Deno.test("a difference of shares is in points, and one that rounds to 0 has no sign", () => {
  equal([valueText(0.5, "share"), valueText(0.5, "ratio"), valueText(null, "ms")], ["50.00 %", "0.50", "-"]);
  equal([0.5, 0].map((value) => signedText(value, "share")), ["+50.00 points", "0.00 points"]);
  equal([2, 0.01, -2].map((value) => signedText(value, "count")), ["+2", "0", "-2"]);
});

Deno.test("only a virtual replay in which nothing is drawn is compared without an interval", async () => {
  const { report } = await bench({ "pods.csv": "cpu,arrival,duration\n1,0,10" }, { nodes: 1, policy: ["fcfs", "sjf"] });
  const drawn = [{ arrivals: "poisson" }, { lifetime: 5 }, { inflate: 2 }].map((options) => ({ ...report, options }));
  const live = { ...report, clock: "live" } as const;
  equal([report, live, ...drawn].map(isPlainReplay), [true, false, false, false, false]);
  equal(drawn.map(isTimeless), [false, false, true]);
  const one = report.comparisons.slice(0, 1).map((each) => ({ ...each, figure: "f", unit: "count" as const, mean: 2 }));
  equal(comparisonTable(report, one), [["difference from fcfs", "sjf"], ["f", "+2"]]);
  const mixed = one.flatMap((
    each,
  ) => [each, { ...each, interval: [1, 3] as const, isShown: true }, {
    ...each,
    interval: [-1, 5] as const,
    isShown: false,
  }]);
  equal(comparisonTable(report, mixed).slice(1).map((row) => row.slice(2, 4)), [
    ["+2", "none from one run: use --repeat"],
    ["+2", "+1 to +3"],
    ["no difference shown", "-1 to +5"],
  ]);
});
