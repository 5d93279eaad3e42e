/** The two policies of Weng et al., "Beware of Fragmentation", USENIX ATC 2023, that kube-scheduler does not have. */
import { labelOf, type NodeInfo, type PodInfo } from "../../../scheduler/core/node_info.ts";
import { maxNodeScore, type Plugin, type ScoreNodes } from "../../../scheduler/core/plugin.ts";
import type { Snapshot } from "../../../scheduler/core/snapshot.ts";
import {
  type Demand,
  type FreeGpus,
  gpuMilliIn,
  gpuModelLabel,
  totalOf,
  usableGpuMilli,
} from "../../objects/shapes.ts";
import { type ChooseDevice, fullestWithRoom, type GpuDevices } from "./gpu_devices.ts";

export interface GpuPolicy {
  readonly plugin: Plugin;
  readonly chooseDevice: ChooseDevice;
}

/** The scores of this many kinds of pod are kept for each node. */
const maxCachedKinds = 512;
/** Multiples of this ratio spread evenly, so their fractions order the nodes without regard to their names. */
const goldenRatio = 1.618_033_988_75;

/**
 * Returns a plug-in that chooses the node of the highest score. As in the paper's experiments, scores are whole numbers,
 * and a tie goes to the first node of a fixed, arbitrary order. Exact scores allocate up to five points less.
 * @param scoreOf may depend only on the pod's CPU and GPUs, and is called again only for nodes that have changed
 */
function highest(
  name: string,
  scoreOf: (pod: PodInfo, node: NodeInfo, all: readonly NodeInfo[]) => number,
): Plugin {
  const cache = new Map<string, { readonly scores: Float64Array; readonly versions: Int32Array }>();
  let columns = { staticVersion: -1, versions: new Int32Array(), shapes: [""] };
  function prepare(pod: PodInfo, snapshot: Snapshot): ScoreNodes {
    const { nodes: all, staticVersion } = snapshot;
    if (columns.staticVersion !== staticVersion) {
      const shapes = all.map(({ node }) => JSON.stringify([node.status?.allocatable, labelOf(node, gpuModelLabel)]));
      columns = { staticVersion, shapes, versions: new Int32Array(all.length).fill(1) };
      cache.clear();
    }
    if (cache.size >= maxCachedKinds) cache.clear();
    const { versions, shapes } = columns;
    for (const index of snapshot.takeDirty(name)) versions[index] = (versions[index] ?? 0) + 1;
    const { scores, versions: seen } = cache.getOrInsertComputed(
      `${pod.request.cpu} ${gpuMilliIn(pod.request.extended)}`,
      () => ({ scores: new Float64Array(all.length), versions: new Int32Array(all.length) }),
    );
    // Empty nodes of one shape have the same score, and the first pod of a kind meets a thousand of them.
    const ofEmpty = new Map<string, number>();
    function update(node: NodeInfo): void {
      const { index, pods } = node;
      const score = pods.size > 0
        ? scoreOf(pod, node, all)
        : ofEmpty.getOrInsertComputed(shapes[index] ?? "", () => scoreOf(pod, node, all));
      scores[index] = Math.floor(score) + index * goldenRatio % 1;
      seen[index] = versions[index] ?? 0;
    }
    return (nodes) => {
      let best = 0;
      let bestScore = -Infinity;
      for (let i = 0; i < nodes.length; i++) {
        const node = nodes[i];
        if (node === undefined) continue;
        if (seen[node.index] !== versions[node.index]) update(node);
        const score = scores[node.index] ?? 0;
        if (score <= bestScore) continue;
        best = i;
        bestScore = score;
      }
      const ranks = new Array<number>(nodes.length).fill(0);
      ranks[best] = maxNodeScore;
      return ranks;
    };
  }
  return { name, score: { weight: 1, prepare } };
}

/** Prefers the node that is left with the least room: its free CPU and GPUs, each as a share of the largest node's. */
export function bestFit(devices: GpuDevices): GpuPolicy {
  let largest = { nodes: 0, cpu: 1, memory: 1, gpuMilli: 0 };
  const plugin = highest("BestFit", ({ request }, node, all) => {
    if (largest.nodes !== all.length) {
      const most = (of: (node: NodeInfo["allocatable"]) => number) =>
        all.reduce((max, { allocatable }) => Math.max(max, of(allocatable)), 0);
      const cpu = most(({ cpu }) => cpu || 1);
      const memory = most(({ memory }) => memory || 1);
      largest = { nodes: all.length, cpu, memory, gpuMilli: most(({ extended }) => gpuMilliIn(extended)) };
    }
    const { allocatable, used } = node;
    // Memory takes the place of GPUs in a cluster that has none.
    const other = largest.gpuMilli > 0
      ? (totalOf(devices.of(node)) - gpuMilliIn(request.extended)) / largest.gpuMilli
      : (allocatable.memory - used.memory) / largest.memory;
    return maxNodeScore * (1 - ((allocatable.cpu - used.cpu - request.cpu) / largest.cpu + other) / 2);
  });
  return { plugin, chooseDevice: fullestWithRoom };
}

/** The target workload has the most common kinds of pod that make up this share of all, and at most this many. */
const target = { share: 0.95, maxKinds: 200 };

function targetWorkload(demands: Iterable<Demand>): { demand: Demand; weight: number }[] {
  const kinds = new Map<string, { demand: Demand; weight: number }>();
  let total = 0;
  for (const demand of demands) {
    kinds.getOrInsert(`${demand.cpu} ${demand.gpuMilli} ${demand.models}`, { demand, weight: 0 }).weight++;
    total++;
  }
  let sum = 0;
  const common = [...kinds.values()].sort((a, b) => b.weight - a.weight).slice(0, target.maxKinds)
    .filter(({ weight }) => sum < target.share * total && (sum += weight) > 0);
  return common.map(({ demand, weight }) => ({ demand, weight: weight / sum }));
}

/**
 * Fragmentation gradient descent (section 4): a pod goes to the node and device where it adds least to the free GPUs
 * that a pod drawn from the target workload could not use.
 */
export function fragmentationAware(devices: GpuDevices, demands: Iterable<Demand>): GpuPolicy {
  const kinds = targetWorkload(demands).filter(({ demand }) => demand.gpuMilli > 0);
  const kindsByModel = new Map<string, typeof kinds>();

  /** Returns the expected thousandths that are free but unusable. A pod without GPUs can use none. */
  function fragmentation(accepting: typeof kinds, freeCpu: number, free: FreeGpus): number {
    let usable = 0;
    for (const { demand: { cpu, gpuMilli }, weight } of accepting) {
      if (cpu <= freeCpu) usable += weight * usableGpuMilli(free, gpuMilli);
    }
    return totalOf(free) - usable;
  }

  function bestPlace({ request }: PodInfo, node: NodeInfo): { growth: number; device: number } {
    const model = labelOf(node.node, gpuModelLabel) ?? "";
    const accepting = kindsByModel.getOrInsertComputed(
      model,
      () => kinds.filter(({ demand: { models } }) => models?.includes(model) ?? true),
    );
    const gpuMilli = gpuMilliIn(request.extended);
    const free = devices.of(node);
    const freeCpu = node.allocatable.cpu - node.used.cpu;
    const { whole, shares } = free;
    const before = fragmentation(accepting, freeCpu, free);
    let best = { growth: Infinity, device: -1 };
    const consider = (device: number, after: FreeGpus) => {
      const growth = fragmentation(accepting, freeCpu - request.cpu, after) - before;
      if (growth < best.growth - 1e-9) best = { growth, device };
    };
    if (gpuMilli % 1_000 === 0) consider(-1, { whole: whole - gpuMilli / 1_000, shares });
    else {
      shares.forEach((share, i) =>
        share >= gpuMilli && consider(i, { whole, shares: shares.with(i, share - gpuMilli) })
      );
      if (whole > 0) consider(-1, { whole: whole - 1, shares: [...shares, 1_000 - gpuMilli] });
    }
    return best;
  }

  // A sigmoid of the growth, in GPUs, brings it into the range of a score.
  const plugin = highest(
    "FragmentationAware",
    (pod, node) => maxNodeScore / (1 + Math.exp(bestPlace(pod, node).growth / 1_000)),
  );
  return { plugin, chooseDevice: (_gpuMilli, _free, pod, node) => bestPlace(pod, node).device };
}
