/** Runs SchedulingBasic once, and arranges the measurement as the JSON of `deno task bench scheduling`. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes as nodesInfo, pods as podsInfo } from "../../api/resources.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import type { LatencyHistogram, LatencySummary } from "../../experiments/report/histogram.ts";
import { mean } from "../../experiments/report/statistics.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { cpuSeconds, describeMachine, type Machine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import { measuredSauropod } from "./clusters.ts";
import { fillCluster, requireCapacity, round, runPodLoad } from "./pod_load.ts";

/** METHOD.md describes what this benchmark measures, what it leaves out, and the units. */
export interface SchedulingOptions {
  readonly nodes: number;
  readonly pods: number;
  /** The number of pods scheduled before measuring starts, like scheduler_perf's initPods. */
  readonly initPods: number;
  readonly withKubelets: boolean;
  /** Pods per second in an open loop, or null for a closed loop with `concurrency` creations in flight. */
  readonly rate: number | null;
  readonly concurrency: number;
  readonly controlPlanes: number;
  readonly allInOne?: boolean;
  readonly seed: number;
  /** If set, each process writes a CPU profile of the measured phase to this directory. */
  readonly profile?: string;
  readonly log: (line: string) => void;
}

export interface SchedulingResult {
  readonly benchmark: "scheduling";
  readonly input: {
    readonly nodes: number;
    readonly pods: number;
    readonly initPods: number;
    readonly withKubelets: boolean;
    readonly loop: "open" | "closed";
    readonly rate: number | null;
    readonly concurrency: number | null;
    readonly controlPlanes: number;
    readonly allInOne?: boolean;
    readonly seed: number;
    readonly timers: string;
  };
  readonly machine: Machine;
  /** The number of measured pods divided by the time from the first creation to the last binding. */
  readonly podsPerSecond: number;
  readonly elapsedMs: number;
  readonly bound: number;
  /** The time from creation (in an open loop, from the due time) until a watch shows the pod bound. */
  readonly createToBoundMs: LatencySummary;
  /** The time from creation until the API server's response. */
  readonly createMs: LatencySummary;
  readonly queueMs: LatencySummary;
  readonly decisionUs: LatencySummary;
  /** The latency of the Binding POST. */
  readonly bindMs: LatencySummary;
  readonly cpu: {
    readonly secondsPerPod: number;
    /** CPU milliseconds per pod by component kind. `bench` is the load generator itself. */
    readonly msPerPodByKind: Readonly<Record<string, number>>;
  };
  /** Pods per node, including the initial pods. */
  readonly spread: { readonly min: number; readonly max: number; readonly mean: number; readonly deviation: number };
}

export interface SchedulingRun {
  readonly result: SchedulingResult;
  readonly latencies: Readonly<Record<string, LatencyHistogram>>;
}

export async function benchScheduling(options: SchedulingOptions): Promise<SchedulingRun> {
  const total = options.pods + options.initPods;
  if (!options.withKubelets) requireCapacity(total, options.nodes);
  const machine = await describeMachine();
  options.log(`load average before the run: ${machine.loadAverage.join(" ")}`);
  await using cluster = await startLiveCluster({
    controlPlanes: options.controlPlanes,
    allInOne: options.allInOne === true,
    hollowNodes: options.withKubelets ? options.nodes : 0,
    ...(options.profile === undefined ? {} : { profile: options.profile }),
    log: options.log,
  });
  options.log(`cluster is up: ${options.controlPlanes} stores, apiservers, schedulers, controller managers`);
  const measured = await measuredSauropod(cluster);
  await fillCluster(measured, options.withKubelets ? 0 : options.nodes, { ...options, pods: options.initPods });
  options.log(`${options.initPods} initial pods are bound on ${options.nodes} nodes`);

  const stopProfiles = options.profile === undefined ? null : await profileCluster(cluster, options.profile);
  const ownBefore = cpuSeconds(Deno.pid);
  const { podsPerSecond, elapsedMs, latencies, cpuMsPerPod, cpuMsPerPodByKind } = await runPodLoad(measured, options);
  const ownAfter = cpuSeconds(Deno.pid);
  for (const file of await stopProfiles?.() ?? []) options.log(`wrote ${file}`);

  const spread = await placements(cluster, total);
  const result: SchedulingResult = {
    benchmark: "scheduling",
    input: {
      nodes: options.nodes,
      pods: options.pods,
      initPods: options.initPods,
      withKubelets: options.withKubelets,
      loop: options.rate === null ? "closed" : "open",
      rate: options.rate,
      concurrency: options.rate === null ? options.concurrency : null,
      controlPlanes: options.controlPlanes,
      allInOne: options.allInOne === true,
      seed: options.seed,
      timers: cluster.spec.timers,
    },
    machine,
    podsPerSecond,
    elapsedMs,
    bound: latencies.createToBound.count,
    createToBoundMs: latencies.createToBound.summary("ms"),
    createMs: latencies.create.summary("ms"),
    queueMs: latencies.queue.summary("ms"),
    decisionUs: latencies.decision.summary("us"),
    bindMs: latencies.bind.summary("ms"),
    cpu: {
      secondsPerPod: round(cpuMsPerPod / 1_000, 6),
      msPerPodByKind: {
        ...cpuMsPerPodByKind,
        bench: round((ownAfter - ownBefore) * 1_000 / options.pods, 3),
      },
    },
    spread,
  };
  return { result, latencies };
}

/** Lists all pods, checks that `expected` of them are bound to existing nodes, and returns their spread. */
async function placements(cluster: LiveCluster, expected: number): Promise<SchedulingResult["spread"]> {
  const perNode = new Map<string, number>();
  for (const node of (await cluster.client.list<Node>(nodesInfo)).items) perNode.set(node.metadata?.name ?? "", 0);
  let bound = 0;
  for (const pod of (await cluster.client.list<Pod>(podsInfo, { namespace: "default" })).items) {
    const node = pod.spec?.nodeName;
    if (node === undefined) continue;
    const count = perNode.get(node);
    if (count === undefined) throw new CliError(exitCode.violated, `A pod is bound to ${node}, which does not exist`);
    perNode.set(node, count + 1);
    bound++;
  }
  if (bound !== expected) {
    throw new CliError(exitCode.violated, `${bound} pods are bound, ${expected} were acknowledged and seen bound`);
  }
  const counts = [...perNode.values()];
  const average = mean(counts);
  const variance = mean(counts.map((each) => (each - average) ** 2));
  return {
    min: Math.min(...counts),
    max: Math.max(...counts),
    mean: round(average, 3),
    deviation: round(Math.sqrt(variance), 3),
  };
}
