/** Turns samples into rates, judges them, and prints the table. */
import { table } from "../../cli/output.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import type { Sample } from "./samples.ts";

/** The limits that tests/README.md states. */
export const limits = { liveMbPerHour: 5, logKbPerHour: 20, descriptorsPerHour: 60, writesMs: 3_000 };

/** A member keeps this much for each write, fault or not, until its history and its log reach their limits. */
const historyBytesPerWrite = 300;

export interface Rates {
  readonly cluster: string;
  readonly component: string;
  readonly liveMb: number;
  readonly liveMbPerHour: number;
  /** The part of it that the store's history may take. */
  readonly historyMbPerHour: number;
  readonly residentMbPerHour: number;
  readonly descriptorsPerHour: number;
  /** Percent of one core. */
  readonly cpuPercent: number;
  readonly logKbPerHour: number;
  readonly restarts: number;
}

export interface FaultResult {
  readonly fault: string;
  readonly processes: readonly Rates[];
  /** From the end of the fault until a write succeeds, and until everything works again. */
  readonly writesMs: number;
  readonly recoveredMs: number;
}

const hourMs = 3_600_000;

/** The median of the slopes between all pairs of points (Theil-Sen), which single outliers do not move. */
export function slope(points: readonly (readonly [x: number, y: number])[]): number {
  const slopes = points.flatMap(([x, y], i) => points.slice(i + 1).map(([x2, y2]) => (y2 - y) / (x2 - x)));
  return percentile(slopes, 50) ?? NaN;
}

export function ratesOf(samples: readonly Sample[]): Rates[] {
  return [...Map.groupBy(samples, (each) => `${each.cluster}/${each.component}`).values()].flatMap((all) => {
    const first = all[0];
    const last = all.at(-1);
    if (first === undefined || last === undefined) return [];
    const perHour = (value: (sample: Sample) => number) => slope(all.map((each) => [each.atMs / hourMs, value(each)]));
    const cpuMs = all.slice(1).reduce((sum, each, i) => sum + each.cpuMs[0] - (all[i] ?? each).cpuMs[1], 0);
    const spanMs = last.atMs - first.atMs;
    return {
      cluster: first.cluster,
      component: first.component,
      liveMb: last.liveBytes / 1e6,
      liveMbPerHour: perHour((each) => each.liveBytes / 1e6),
      historyMbPerHour: perHour((each) => each.writes * historyBytesPerWrite / 1e6),
      residentMbPerHour: perHour((each) => each.residentBytes / 1e6),
      descriptorsPerHour: perHour((each) => each.descriptors),
      cpuPercent: 100 * cpuMs / spanMs,
      logKbPerHour: (last.logBytes - first.logBytes) / 1e3 / (spanMs / hourMs),
      restarts: new Set(all.map(({ pid }) => pid)).size - 1,
    };
  });
}

/** The CPU of the third machine, which is the one that `cut-off` disconnects. */
function thirdMachineCpu(outcomes: readonly FaultResult[], fault: string): number | undefined {
  return outcomes.find((each) => each.fault === fault)?.processes.filter(({ cluster }) => cluster.endsWith("c"))
    .reduce((sum, each) => sum + each.cpuPercent, 0);
}

/** Every broken limit, as a sentence. A rate that could not be measured counts as one. */
export function failuresOf(outcomes: readonly FaultResult[]): string[] {
  const failures: string[] = [];
  function check(subject: string, value: number | null, limit: number, unit: string): void {
    if (value !== null && value <= limit) return;
    failures.push(`${subject}: ${value?.toFixed(1) ?? "unknown"} ${unit}, over ${Number(limit.toFixed(1))}`);
  }
  for (const { fault, processes, writesMs } of outcomes) {
    if (processes.length === 0) failures.push(`${fault}: no process was measured`);
    check(fault, writesMs, limits.writesMs, "ms until a write succeeded");
    for (const each of processes) {
      const subject = `${fault}, ${each.component} of ${each.cluster}`;
      check(subject, each.liveMbPerHour, limits.liveMbPerHour + each.historyMbPerHour, "MB of memory an hour");
      check(subject, each.logKbPerHour, limits.logKbPerHour, "kB of log an hour");
      check(subject, each.descriptorsPerHour, limits.descriptorsPerHour, "descriptors an hour");
      check(subject, each.restarts, 0, "restarts");
    }
  }
  const cutOff = thirdMachineCpu(outcomes, "cut-off");
  const healthy = thirdMachineCpu(outcomes, "healthy");
  if (cutOff !== undefined && healthy !== undefined) check("the cut-off machine", cutOff, healthy, "% of a core");
  return failures;
}

export function reportOf(outcomes: readonly FaultResult[]): string {
  const fixed = (...values: (number | null)[]) => values.map((value) => value?.toFixed(1) ?? "-");
  const processes = outcomes.flatMap(({ fault, processes }) =>
    processes.map((it) => [
      ...[fault, it.cluster, it.component],
      ...fixed(it.liveMb, it.liveMbPerHour, it.historyMbPerHour, it.residentMbPerHour, it.cpuPercent, it.logKbPerHour),
    ])
  );
  const faults = outcomes.map(({ fault, processes, writesMs, recoveredMs }) => {
    const most = (rate: (each: Rates) => number, among = processes) => Math.max(0, ...among.map(rate));
    const live = [false, true].map((hasHistory) =>
      most((it) => it.liveMbPerHour, processes.filter((it) => it.historyMbPerHour > 0 === hasHistory))
    );
    const others = [most((it) => it.residentMbPerHour), most((it) => it.logKbPerHour)];
    return [fault, String(processes.length), ...fixed(...live, ...others, writesMs / 1000, recoveredMs / 1000)];
  });
  const [cutOff, healthy] = fixed(...["cut-off", "healthy"].map((fault) => thirdMachineCpu(outcomes, fault) ?? null));
  const rates = ["LIVE MB/H", "HISTORY MB/H", "RESIDENT MB/H", "CPU %", "LOG KB/H"];
  const worst = ["LIVE MB/H", "WITH HISTORY", "RESIDENT MB/H", "LOG KB/H", "WRITES S", "RECOVERED S"];
  return [
    table(["FAULT", "CLUSTER", "PROCESS", "LIVE MB", ...rates], processes),
    `The worst process of each fault; store members that take writes are under WITH HISTORY:`,
    table(["FAULT", "PROCESSES", ...worst], faults),
    `CPU in percent of a core: the cut-off machine ${cutOff}, a healthy one at rest ${healthy}`,
  ].join("\n\n");
}
