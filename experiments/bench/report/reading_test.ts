import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { readingText, replayLoadText, workText } from "./reading.ts";
import type { TableReading, TraceTotals } from "./reading_types.ts";
import { reportWith, traceReading } from "./testing.ts";

const nothing: TraceTotals = {
  ...must(traceReading.jobs, "the table is a trace"),
  cpuHours: 0,
  spanMs: 0,
  cluster: { nodes: 1, cpus: 0, memoryBytes: 0, gpus: 0 },
  load: { cpu: 0, memory: null, gpu: null },
};
const readingOf = (fields: Partial<TableReading>) => ({
  ...traceReading,
  file: "a",
  notes: [],
  jobs: nothing,
  ...fields,
});

Deno.test("the work of a trace lists only what it has", () => {
  const of = (fields: Partial<TraceTotals>) => workText(readingOf({ jobs: { ...nothing, ...fields } })).join();
  equal(of({}), "a: 2 jobs of 2 pods; all arrive at once.");
  const load = { cpu: 0.5, memory: 0, gpu: 2 };
  equal(
    of({ gangs: 1, cpuHours: 0.1234, gpuHours: 12.34, endlessPods: 1, spanMs: 5_000, load }),
    "a: 2 jobs of 2 pods; 1 gang; 0.12 CPU hours; 12.3 GPU hours; 1 pod without an end; arrivals over 5.0 s; " +
      "CPU 50.0 %, GPUs 200.0 % of the nodes, over the time of the arrivals.",
  );
  match(of({ endlessPods: 2, load }), /; no durations; .*if all run at once\.$/);
  const loads = [1, 2].map((factor) => ({ workload: `x${factor}`, factor, load }));
  match(replayLoadText(reportWith({ loads }), "x2").join("\n"), /^The replay's load at factor 2: CPU 50.0 %.*$/);
});

Deno.test("a reading sums up the nodes, and lists twelve unused columns at most", () => {
  match(readingText(readingOf({})), /nodes +1 with no resources in all$/);
  doesNotMatch(readingText(readingOf({})), /empty|not used|leave out/);
  const cluster = { nodes: 2, cpus: 1, memoryBytes: 2 ** 31, gpus: 3 };
  match(readingText(readingOf({ jobs: { ...nothing, cluster } })), /2 with 1 CPU, 2 GiB of memory, 3 GPUs in all/);
  const unused = (length: number) =>
    readingText(readingOf({ unusedColumns: Array.from({ length }, (_, i) => `c${i}`) }));
  match(unused(12), /c11$/m);
  match(unused(13), /c11; and 1 more$/m);
  const leftOut = [{ reason: "why", rows: 1, firstLine: 4 }];
  match(readingText(readingOf({ leftOut, recognisedBy: "entries" })), /why \(1 row, from entry 4\)/);
});

Deno.test("the items of a fact fill lines of 120 columns, and only the first has the heading", () => {
  const linesOf = (length: number) =>
    readingText(readingOf({ jobs: null, unusedColumns: ["x".repeat(length), "y"] })).split("\n").slice(2);
  equal(linesOf(105), [`  not used  ${"x".repeat(105)}; y`]);
  equal(linesOf(106), [`  not used  ${"x".repeat(106)}`, "            y"]);
});
