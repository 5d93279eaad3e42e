import { deepStrictEqual as equal } from "node:assert/strict";
import { type ExperimentReport, reportOf } from "../analysis/report.ts";
import { resultOf } from "../analysis/run_result.ts";
import { asProbes, recordingOf } from "../analysis/testing.ts";
import type { RunGroup } from "../plan/runs.ts";
import type { RunRecording } from "../recording/rows.ts";
import { gridOf } from "./grid.ts";

function faultedRun(outageMs: number, fields: Partial<RunRecording> = {}): RunRecording {
  const timeline = [{ atMs: 900, event: "fault", object: "", cause: "" }] as const;
  return { ...asProbes(recordingOf(outageMs)), timeline, ...fields };
}

function reportFor(runsByFault: Partial<Record<"kill" | "pause", RunRecording[]>>): ExperimentReport {
  const cases = (["kill", "pause"] as const).map((fault) => ({ fault, recordings: runsByFault[fault] ?? [] }));
  const groups = cases.map(({ fault: name }): RunGroup => ({
    name,
    system: "live",
    variant: {
      name,
      case: { target: "apiserver", fault: name },
      cluster: null,
      containers: { startMs: 0, stopMs: 0 },
      traffic: [],
      steps: [],
      expect: {},
    },
  }));
  const finished = cases.flatMap(({ fault: variant, recordings }) =>
    recordings.map((recording, seed) => ({ result: resultOf({ run: 1, variant, seed }, recording), latenciesMs: [] }))
  );
  const provenance = { file: "a.yaml", source: "", seed: 0, repeat: 2, version: "1", cores: 2, loadAverage: 0 };
  return reportOf({ ...provenance, clock: "live", interrupted: false, assumptions: [] }, groups, finished);
}

Deno.test("a run that an interruption cut short stands for its row only if no run was completed", () => {
  const report = reportFor({ kill: [faultedRun(1_000), faultedRun(5_000)], pause: [faultedRun(3_000)] });
  const runs = report.runs.map((run, i) => i === 0 ? run : { ...run, stoppedBy: "the run was interrupted" });
  const writesOf = (interrupted: boolean) =>
    gridOf({ ...report, runs, interrupted }).filter(({ isWorst }) => !isWorst).map(({ cells }) => cells?.write.downMs);
  equal(writesOf(true), [1_000, 3_000]);
  equal(writesOf(false), [5_000, 3_000]);
});

Deno.test("a caveat that all cases of a scenario share stands once, and any other names its case", () => {
  const saying = (...texts: string[]) => texts.map((text) => ({ code: "timers-too-short" as const, text }));
  const report = reportFor({
    kill: [faultedRun(0, { caveats: saying("Shared.") })],
    pause: [faultedRun(0, { caveats: saying("Own.", "Shared.") })],
  });
  equal(report.caveats.filter((text) => /Own|Shared/.test(text)), ["Shared.", "pause: Own."]);
});
