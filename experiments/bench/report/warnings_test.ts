import { deepStrictEqual as equal, match } from "node:assert/strict";
import { allOf, jobsWith, live, reportWith, runWith } from "./testing.ts";
import type { BenchReport } from "./types.ts";
import { warningsOf } from "./warnings.ts";

const textOf = (fields: Partial<BenchReport>) => warningsOf(reportWith(fields)).map(({ text }) => text).join("\n");

Deno.test("a machine is busy from a tenth of the time on", () => {
  const of = (busyTime: number) =>
    textOf({ machine: { cores: 2, loadAverage: 0, otherLoad: { mean: 0, peak: 1, busyTime } } });
  equal(of(0.099), "");
  match(of(0.1), /^The machine was busy.* for 10 % of the time/);
});

Deno.test("saturated runs are listed only if one of them kept up", () => {
  const of = (...runs: [machine: number, keptUp: boolean][]) =>
    textOf({
      runs: runs.map(([machine, keptUp], i) =>
        runWith({ run: i + 1, keptUp, live: { ...live, cpuUse: { machine, generator: null, scheduler: null } } })
      ),
    });
  equal(of([0.89, true], [1, false]), "");
  match(of([0.9, true]), /busy in run 1\./);
  match(of([0.9, true], [0.5, true], [1, false]), /busy in runs 1, 3\./);
});

Deno.test("--speed gets a warning for a live scheduler whose period exceeds a twentieth of a job's running time", () => {
  const jobs = jobsWith({ waitMs: allOf(5_000), completionMs: allOf(25_000) });
  const fewer = jobsWith({ completionMs: allOf(1, 1) });
  const runs = [runWith({ scheduler: "b", jobs: fewer }), runWith({ live, jobs })];
  const of = (periodMs: number | undefined, speed = 2) =>
    textOf({ runs, options: { speed }, schedulers: [{ name: "a", periodMs }, { name: "b", periodMs }] });
  equal([of(1_000), of(undefined), of(1_001, 1)], ["", "", ""]);
  match(of(1_001), /^--speed 2 does not shorten a's own period of 1.0 s\. That is 2.0 s .* runs for 40.0 s.*$/);
});
