/** Checks that a live `sauropod bench` recovers what was planted in a scheduler or in the store, in the right part of the path. */
import { must } from "../../base/assert.ts";
import { type BenchmarkOptions, runBenchmark } from "../../experiments/bench/api.ts";
import { pathParts } from "../../experiments/bench/report/latency_types.ts";
import type { BenchReport } from "../../experiments/bench/report/types.ts";
import { mean } from "../../experiments/report/statistics.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { measuredSauropod } from "../scheduling/clusters.ts";
import { fillCluster, runPodLoad } from "../scheduling/pod_load.ts";
import type { plantedChecks } from "../step_names.ts";
import { schedulerCommand, withSlowStore } from "./scheduler_command.ts";

export type PlantedCheck = typeof plantedChecks[number];

export interface PlantedRow {
  readonly check: PlantedCheck;
  readonly figure: string;
  readonly planted: number;
  readonly measured: number;
}

type Figures = Omit<PlantedRow, "check">[];

async function measure(options: BenchmarkOptions): Promise<BenchReport> {
  const report = await runBenchmark(options);
  const [problem] = report.runs.flatMap(({ problems }) => problems);
  if (problem !== undefined) throw new Error(`A run of a known scheduler failed: ${problem}`);
  return report;
}

/** Returns by how much the median of a part of the second scheduler's path exceeds the first's. */
function addedMs({ summaries }: BenchReport, part: typeof pathParts[number]): number {
  const [base, slowed] = summaries.map(({ pathMs }) => pathMs?.[part].p50);
  return (slowed ?? NaN) - (base ?? NaN);
}

async function delay(warmUp: number): Promise<Figures> {
  const commands = [{}, { blockMs: 20 }].map(schedulerCommand);
  const report = await measure({ schedulerCommand: commands, pods: 250, rate: 25, warmUp });
  const { pathMs, waitMs } = must(report.summaries[1], "the slowed scheduler has run");
  const sumMs = pathParts.reduce((sum, part) => sum + (pathMs?.[part].mean ?? NaN), 0);
  return [
    { figure: "added to the p50 of decide, ms", planted: 20, measured: addedMs(report, "decide") },
    { figure: "the parts' means, % of the mean latency", planted: 100, measured: 100 * sumMs / (waitMs.mean ?? NaN) },
  ];
}

/** The 99th percentile is the median of the paused pods, so it exceeds the median of all by the pause. */
async function pause(warmUp: number): Promise<Figures> {
  const command = schedulerCommand({ pause: { ms: 200, every: 50 } });
  const { summaries } = await measure({ schedulerCommand: command, pods: 1_000, rate: 50, warmUp });
  const { p50 = NaN, p99 = NaN } = summaries[0]?.pathMs?.decide ?? {};
  return [{ figure: "the p99 of decide less its p50, ms", planted: 200, measured: p99 - p50 }];
}

async function capacity(warmUp: number): Promise<Figures> {
  const { runs, sustained } = await measure({
    schedulerCommand: schedulerCommand({ capacity: 80 }),
    slo: "100ms",
    warmUp,
  });
  const overloaded = runs.find(({ overload }) => overload?.bottleneck === "scheduler" && overload.part === "decide");
  return [
    { figure: "the rate that --slo 100ms finds", planted: 80, measured: sustained[0]?.rate ?? NaN },
    {
      figure: "pods bound a second behind a backlog in decide",
      planted: 80,
      measured: overloaded?.podsPerSecond ?? NaN,
    },
  ];
}

/** The rate is low, because a write that arrives during a sync also waits for the rest of that one. */
async function store(warmUp: number): Promise<Figures> {
  const plain = schedulerCommand({});
  const report = await measure({ schedulerCommand: [plain, withSlowStore(20, plain)], pods: 100, rate: 10, warmUp });
  return pathParts.map((part) => ({
    figure: `added to the p50 of ${part}, ms`,
    planted: part === "submit" || part === "commit" ? 20 : 0,
    measured: addedMs(report, part),
  }));
}

/** Alternates short loads with and without the timing of the path on one cluster, in the order A B B A. */
async function cost(_warmUp: number, log: (line: string) => void): Promise<Figures> {
  await using live = await startLiveCluster({ controlPlanes: 1, allInOne: false, hollowNodes: 0, log });
  const untimed = await measuredSauropod(live);
  const timed = {
    ...untimed,
    pathTiming: { apiServers: [live.directTransport], monotonicOriginMs: performance.timeOrigin },
  };
  await fillCluster(untimed, 500, { pods: 4_000, concurrency: 64 });
  const costsMs = { timed: [] as number[], untimed: [] as number[] };
  for (let i = 0; i < 24; i++) {
    const isTimed = i % 4 === 1 || i % 4 === 2;
    const { cpuMsPerPod } = await runPodLoad(isTimed ? timed : untimed, { pods: 300, rate: 100, concurrency: 64 });
    costsMs[isTimed ? "timed" : "untimed"].push(cpuMsPerPod);
  }
  const measured = 100 * mean(costsMs.timed) / mean(costsMs.untimed);
  return [{ figure: "the cluster's CPU a pod with the timing, % of that without", planted: 100, measured }];
}

export async function checkPlanted(
  check: PlantedCheck,
  warmUp: number,
  log: (line: string) => void,
): Promise<PlantedRow[]> {
  const figures = await { delay, pause, capacity, store, cost }[check](warmUp, log);
  return figures.map((each) => ({ check, ...each }));
}
