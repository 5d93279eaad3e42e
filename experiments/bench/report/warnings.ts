/** The reasons to distrust a benchmark's figures, which stand at the top of its report. */
import type { Doubt, DoubtCode } from "../../report/doubts.ts";
import { counted } from "../../report/text.ts";
import { cpuUse } from "../limits.ts";
import { busyShare } from "../machine_load.ts";
import { durationText } from "./tables.ts";
import type { BenchReport } from "./types.ts";

type Facts = Pick<BenchReport, "machine" | "options" | "runs" | "schedulers" | "tables">;

/** The machine counts as busy if it was so for this share of the time. */
const maxBusyTime = 0.1;
/** This is kube-scheduler's first back-off and Volcano's default period. */
const assumedPeriodMs = 1_000;
/** A period matters from this share of the jobs' mean running time, since freed room may stay idle for that long. */
const maxPeriodShare = 0.05;

export function warningsOf(report: Facts): Doubt[] {
  const coded = (code: DoubtCode, texts: readonly string[]) => texts.map((text) => ({ code, text }));
  return [
    ...coded("machine-busy", [...busyWarnings(report), ...saturationWarnings(report)]),
    ...coded("speed-too-high", speedWarnings(report)),
    ...report.tables.flatMap(({ file, warnings, warningCodes }) =>
      warnings.map((warning, i) => ({ code: warningCodes?.[i] ?? "column-not-read", text: `${file}: ${warning}` }))
    ),
  ];
}

function busyWarnings({ machine }: Facts): string[] {
  const load = machine?.otherLoad;
  if (!load || load.busyTime < maxBusyTime) return [];
  const percent = (share: number) => `${Math.round(100 * share)} %`;
  const cores = counted(machine.cores, "core");
  return [
    `The machine was busy: other programs used over ${percent(busyShare)} of its ${cores} ` +
    `for ${percent(load.busyTime)} of the time, and up to ${
      percent(load.peak)
    }. Live times may be too long, and differently so for each run.`,
  ];
}

/** A run that fell behind names its bottleneck itself, so it is listed only beside one that kept up. */
function saturationWarnings({ runs }: Facts): string[] {
  const full = runs.filter(({ live }) => (live?.cpuUse?.machine ?? 0) >= cpuUse.saturated);
  return !full.some(({ keptUp }) => keptUp === true) ? [] : [
    `The machine's cores were over ${100 * cpuUse.saturated} % busy in ${full.length === 1 ? "run" : "runs"} ${
      full.map(({ run }) => run).join(", ")
    }. Every part of the path, decide too, then includes time in which a process waited for a core.`,
  ];
}

function speedWarnings({ options, schedulers, runs }: Facts): string[] {
  const speed = Number(options.speed ?? 1);
  if (speed <= 1) return [];
  // The run that finished the most jobs says the most about the trace.
  const [jobs] = runs.flatMap(({ jobs }) => jobs ?? []).sort((a, b) => b.completionMs.count - a.completionMs.count);
  if (!jobs?.completionMs.count) return [];
  return schedulers.flatMap(({ name, label = name, periodMs }) => {
    if (!runs.some(({ scheduler, live }) => scheduler === name && live)) return [];
    const runningMs = Math.max(0, (jobs.completionMs.mean ?? 0) - (jobs.waitMs.mean ?? 0));
    const ms = periodMs ?? assumedPeriodMs;
    if (ms <= maxPeriodShare * runningMs) return [];
    const period = periodMs === undefined ? `period or back-off, assumed to be` : "period of";
    return `--speed ${speed} does not shorten ${label}'s own ${period} ${durationText(ms)}. ` +
      `That is ${durationText(ms * speed)} of the trace, whose mean job runs for ${durationText(runningMs * speed)}, ` +
      "so its waits may be too long. Lower --speed.";
  });
}
