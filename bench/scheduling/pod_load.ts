/** Describes scheduler_perf's SchedulingBasic as workloads of `sauropod bench`, and summarizes their measurement. */
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { paced } from "../../experiments/bench/input/arrivals.ts";
import { benchmarkPod, copiesOf, type WorkloadOperation } from "../../experiments/bench/input/workload.ts";
import { type MeasuredCluster, type Measurement, measureWorkload } from "../../experiments/bench/live/measure.ts";
import type { BenchRecording } from "../../experiments/bench/pod_log.ts";
import { defaultNode } from "../../experiments/objects/shapes.ts";
import { LatencyHistogram } from "../../experiments/report/histogram.ts";

export interface Load {
  readonly pods: number;
  /** Pods per second in an open loop, or null for a closed loop with `concurrency` creations in flight. */
  readonly rate: number | null;
  readonly concurrency: number;
  /** It breaks the scheduler's ties. The default is 1. */
  readonly seed?: number;
}

export interface LoadResult {
  /** The time from the first creation to the last binding. */
  readonly elapsedMs: number;
  readonly podsPerSecond: number;
  readonly latencies: Readonly<Record<"createToBound" | "create" | "queue" | "decision" | "bind", LatencyHistogram>>;
  /** The CPU milliseconds for each pod, of all processes and by their kind. */
  readonly cpuMsPerPod: number;
  readonly cpuMsPerPodByKind: Readonly<Record<string, number>>;
}

/** This many pods of 100m CPU fit on one of scheduler_perf's default nodes. */
export const podsPerNode = 40;

/** @throws CliError if the pods do not fit on the nodes */
export function requireCapacity(pods: number, nodes: number): void {
  if (pods <= nodes * podsPerNode) return;
  throw new CliError(exitCode.usage, `${pods} pods do not fit on ${nodes} nodes: each holds ${podsPerNode}`);
}

/** Creates the nodes, and then schedules the initial pods in a closed loop. */
export async function fillCluster(cluster: MeasuredCluster, nodes: number, load: Omit<Load, "rate">): Promise<void> {
  const createNodes = { opcode: "createNodes", count: nodes, template: () => defaultNode } as const;
  const { client, platform } = cluster;
  await perform({ client, platform }, [createNodes], { ...load, rate: null });
}

/** Creates pods and waits until they are bound. @throws CliError if one gets no node, or changes its node */
export async function runPodLoad(cluster: MeasuredCluster, load: Load): Promise<LoadResult> {
  return loadResultOf(await perform(cluster, [], load), load);
}

export function loadResultOf(
  { log, spentSeconds = new Map() }: Pick<BenchRecording, "log" | "spentSeconds">,
  load: Load,
): LoadResult {
  const elapsedMs = log.boundMs.reduce((last, atMs) => Math.max(last, atMs), 0) - log.measuredSinceMs;
  const measured = (column: readonly number[]) => histogramOf(column.filter((_, row) => log.isMeasured[row]));
  const perPod = (spent: readonly (readonly [string, number])[]) =>
    round(spent.reduce((sum, [, seconds]) => sum + seconds, 0) * 1_000 / load.pods, 3);
  const byKind = Map.groupBy(spentSeconds, ([name]) => name.replace(/-\d+$/, ""));
  return {
    elapsedMs: round(elapsedMs, 1),
    podsPerSecond: round(1_000 * load.pods / elapsedMs, 1),
    latencies: {
      createToBound: measured(log.boundMs.map((_, row) => log.waitMsOf(row))),
      create: measured(log.stagesMs.create),
      queue: measured(log.stagesMs.queue),
      decision: measured(log.decisionsMs),
      bind: measured(log.stagesMs.bind),
    },
    cpuMsPerPod: perPod([...spentSeconds]),
    cpuMsPerPodByKind: Object.fromEntries(byKind.entries().map(([kind, spent]) => [kind, perPod(spent)])),
  };
}

export function creationOf({ pods: count, rate, seed = 1 }: Load, collectMetrics = true): WorkloadOperation {
  const pods = paced(copiesOf(benchmarkPod(), count), { rate: rate ?? undefined }, seed);
  return { opcode: "createPods", namespace: "default", pods, collectMetrics };
}

async function perform(
  cluster: MeasuredCluster,
  setUp: readonly WorkloadOperation[],
  load: Load,
): Promise<Measurement> {
  const { concurrency, seed = 1 } = load;
  const operations = [...setUp, creationOf(load)];
  const measurement = await measureWorkload(cluster, { name: "", operations }, { concurrency, seed });
  const { log, violations: [violation] } = measurement;
  const waiting = log.nodes.indexOf("");
  if (violation === undefined && waiting < 0) return measurement;
  throw new CliError(exitCode.violated, violation ?? `A pod got no node: ${log.reasonOf(waiting) ?? "no reason"}`);
}

/** @param column a column of a pod log, which may be sparse */
export function histogramOf(column: readonly number[]): LatencyHistogram {
  const histogram = new LatencyHistogram();
  column.forEach((tookMs) => histogram.record(tookMs));
  return histogram;
}

export function round(value: number, digits: number): number {
  return Math.round(value * 10 ** digits) / 10 ** digits;
}
