/**
 * Measures the CPU time of `placePod` under each scoring strategy, beside the default. Nodes have six shapes, most with
 * GPUs. Pods vary, and most request whole or shared GPUs. The oldest pod leaves as each one arrives, so the cluster
 * stays about half full. `failed` is a pod that fits nowhere. The profiles take turns, so that all see the same noise.
 */
import { cpuUsage } from "node:process";
import { featuresOf } from "../api/versions/mod.ts";
import { must } from "../base/assert.ts";
import { prng } from "../base/prng.ts";
import { percentile } from "../experiments/report/statistics.ts";
import { podInfo } from "../scheduler/core/node_info.ts";
import { placePod } from "../scheduler/core/placement.ts";
import { Snapshot } from "../scheduler/core/snapshot.ts";
import { createFastEvaluator } from "../scheduler/hot/evaluator.ts";
import type { ScoringStrategy } from "../scheduler/plugins/scoring_strategy.ts";
import { profileWithUserPlugins } from "../scheduler/plugins/settings.ts";
import { node, pod } from "../scheduler/testing.ts";

export interface StrategyResult {
  readonly nodes: number;
  readonly profile: string;
  /** The median of the rounds, in CPU microseconds a decision. */
  readonly cpuMicroseconds: number;
}

interface Subject {
  readonly scoringStrategy?: ScoringStrategy;
  readonly kubernetesVersion?: "1.34";
  readonly fails?: true;
}

const gpu = "nvidia.com/gpu";
const gpuMilli = "sauropod.dev/gpu-milli";
const withGpu = [{ name: "cpu", weight: 1 }, { name: "memory", weight: 1 }, { name: gpu, weight: 3 }];
const shape = [{ utilization: 0, score: 0 }, { utilization: 80, score: 10 }, { utilization: 100, score: 3 }];

const subjects: Readonly<Record<string, Subject>> = {
  "default": {},
  "LeastAllocated": { scoringStrategy: { type: "LeastAllocated", resources: [], shape: [] } },
  "LeastAllocated, GPUs": { scoringStrategy: { type: "LeastAllocated", resources: withGpu, shape: [] } },
  "MostAllocated": { scoringStrategy: { type: "MostAllocated", resources: [], shape: [] } },
  "MostAllocated, GPUs": { scoringStrategy: { type: "MostAllocated", resources: withGpu, shape: [] } },
  "RequestedToCapacityRatio, GPUs": {
    scoringStrategy: { type: "RequestedToCapacityRatio", resources: withGpu, shape },
  },
  "default of 1.34": { kubernetesVersion: "1.34" },
  "failed": { fails: true },
};

/** Returns a function that makes the next decision. */
function decider({ scoringStrategy, kubernetesVersion, fails }: Subject, count: number): () => void {
  const random = prng(42);
  const snapshot = new Snapshot();
  for (let i = 0; i < count; i++) {
    const gpus = [0, 2, 2, 4, 8, 8][i % 6] ?? 0;
    const devices = gpus === 0 ? {} : { [gpu]: `${gpus}`, [gpuMilli]: `${gpus * 1000}` };
    const allocatable = { cpu: `${32 + 16 * (i % 6)}`, memory: `${128 * (1 + i % 6)}Gi`, ...devices };
    snapshot.setNode(node(`node-${i}`, { allocatable }));
  }
  const pods = Array.from({ length: 256 }, (_, i) => {
    const devices = [{}, { [gpuMilli]: `${10 + random.int(990)}` }, { [gpu]: "1", [gpuMilli]: "1000" }][i % 3];
    const requests = { cpu: `${500 + random.int(12_000)}m`, memory: `${1024 + random.int(40_000)}Mi`, ...devices };
    return podInfo(pod(`want-${i}`, { requests: fails ? { ...requests, [gpu]: "9" } : requests }));
  });
  const settings = { schedulerName: "default-scheduler", args: { ...scoringStrategy && { scoringStrategy } } };
  const features = featuresOf({ ...kubernetesVersion && { kubernetesVersion } });
  const evaluator = createFastEvaluator(profileWithUserPlugins([], settings, features));
  let made = 0;
  return () => {
    snapshot.removePod(`${made - 4 * count}`);
    const next = { ...must(pods[made % pods.length], "the index is in range"), uid: `${made++}` };
    if (placePod(snapshot, next, evaluator, 1).decision.ok === (fails ?? false)) {
      throw new Error(`pod ${made} must ${fails ? "fit nowhere" : "fit"}`);
    }
  };
}

export function benchStrategies({ quick }: { readonly quick: boolean }): StrategyResult[] {
  return (quick ? [100] : [1213, 5000]).flatMap((nodes) => {
    const [rounds, decisions] = quick ? [3, 100] : [15, 1000];
    const runs = Object.entries(subjects).map(([profile, subject]) => {
      return { profile, decide: decider(subject, nodes), times: [] as number[] };
    });
    for (let round = 0; round < rounds; round++) {
      for (const { decide, times } of runs) {
        const before = cpuUsage();
        for (let i = 0; i < decisions; i++) decide();
        const { user, system } = cpuUsage(before);
        // The first third of the rounds warms the JIT up.
        if (round >= rounds / 3) times.push((user + system) / decisions);
      }
    }
    return runs.map(({ profile, times }) => {
      return { nodes, profile, cpuMicroseconds: percentile(times, 50) ?? 0 };
    });
  });
}

export function strategyTable(results: readonly StrategyResult[]): string {
  const lines = results.map(({ nodes, profile, cpuMicroseconds }) => {
    const ratio = cpuMicroseconds / (results.find((each) => each.nodes === nodes)?.cpuMicroseconds ?? NaN);
    return `${`${nodes}`.padEnd(8)}${profile.padEnd(33)}${cpuMicroseconds.toFixed(1).padEnd(18)}${ratio.toFixed(2)}`;
  });
  return ["nodes   profile                          CPU us/decision   times default", ...lines].join("\n");
}
