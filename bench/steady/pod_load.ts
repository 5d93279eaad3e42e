/** Runs scheduler_perf's basic workload in steps, with the load generator of `sauropod bench`. */
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { paced } from "../../experiments/bench/input/arrivals.ts";
import { benchmarkPod, copiesOf, defaultNode, type Operation } from "../../experiments/bench/input/workload.ts";
import { ObjectFactory } from "../../experiments/bench/live/object_factory.ts";
import { TimingReader } from "../../experiments/bench/live/timing_reader.ts";
import { type LiveRecording, type LiveTarget, WorkloadRun } from "../../experiments/bench/live/workload_run.ts";
import { LatencyHistogram } from "../../experiments/engine/common/histogram.ts";
import type { LiveCluster } from "../live_cluster.ts";

/** The parts of a cluster that the load generator needs. Kubernetes has no `spec`, and reports no stages. */
export type Target = Pick<LiveCluster, "direct" | "platform" | "cpu"> & Partial<Pick<LiveCluster, "spec">>;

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
  readonly latencies: Readonly<Record<"createToBound" | "create" | "queue" | "decision" | "bind", LatencyHistogram>>;
  /** The CPU seconds of each component before the first creation, and after the last binding. */
  readonly cpu: readonly [before: ReadonlyMap<string, number>, after: ReadonlyMap<string, number>];
}

/** This many pods of 100m CPU fit on one of scheduler_perf's default nodes. */
export const podsPerNode = 40;

/** @throws CliError if the pods do not fit on the nodes */
export function requireCapacity(pods: number, nodes: number): void {
  if (pods <= nodes * podsPerNode) return;
  throw new CliError(exitCode.usage, `${pods} pods do not fit on ${nodes} nodes: each holds ${podsPerNode}`);
}

export async function createNodes(cluster: Target, count: number, concurrency: number): Promise<void> {
  await perform(cluster, { opcode: "createNodes", count, template: () => defaultNode }, { concurrency, seed: 1 });
}

/** Creates pods and waits until they are bound. @throws CliError if one gets no node, or changes its node */
export async function runPodLoad(cluster: Target, { pods, rate, concurrency, seed = 1 }: Load): Promise<LoadResult> {
  const { spec, platform } = cluster;
  using timings = spec === undefined ? null : new TimingReader(spec, spec.controlPlanes, platform);
  const list = paced(copiesOf(benchmarkPod(), pods), { rate: rate ?? undefined }, seed);
  const before = await cluster.cpu();
  const operation = { opcode: "createPods", namespace: "default", pods: list, collectMetrics: true } as const;
  const recording = await perform(cluster, operation, { concurrency, seed });
  const after = await cluster.cpu();
  await timings?.addTo(recording);
  const { log, violations: [violation] } = recording;
  const waiting = log.nodes.indexOf("");
  if (violation !== undefined || waiting >= 0) {
    throw new CliError(exitCode.violated, violation ?? `A pod got no node: ${log.reasonOf(waiting) ?? "no reason"}`);
  }
  return {
    elapsedMs: log.boundMs.reduce((last, atMs) => Math.max(last, atMs), 0),
    latencies: {
      createToBound: histogramOf(log.boundMs.map((atMs, row) => atMs - (log.arrivedMs[row] ?? 0))),
      create: histogramOf(log.stagesMs.create),
      queue: histogramOf(log.stagesMs.queue),
      decision: histogramOf(log.decisionsMs),
      bind: histogramOf(log.stagesMs.bind),
    },
    cpu: [before, after],
  };
}

function perform(
  { direct: client, platform }: Target,
  operation: Operation,
  options: Pick<LiveTarget, "concurrency" | "seed">,
): Promise<LiveRecording> {
  const target = { client, platform, factory: new ObjectFactory(client), ...options };
  return new WorkloadRun(target, { name: "", operations: [operation] }).perform();
}

/** @param column a sparse column of a pod log */
function histogramOf(column: readonly number[]): LatencyHistogram {
  const histogram = new LatencyHistogram();
  column.forEach((tookMs) => histogram.record(tookMs));
  return histogram;
}
