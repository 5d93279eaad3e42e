/** The two policies of Weng et al., "Beware of Fragmentation", USENIX ATC 2023, that kube-scheduler does not have. */
import { labelOf, type NodeInfo, type PodInfo } from "../../../scheduler/core/node_info.ts";
import { maxNodeScore, type Plugin, type ScoreNodes } from "../../../scheduler/core/plugin.ts";
import type { Snapshot } from "../../../scheduler/core/snapshot.ts";
import { type Demand, type FreeGpus, gpuMilliIn, gpuModelLabel, totalOf, usableGpuMilli } from "../input/shapes.ts";
import { type ChooseDevice, fullestWithRoom, type GpuDevices } from "./gpu_devices.ts";

export interface GpuPolicy {
  readonly plugin: Plugin;
  readonly chooseDevice: ChooseDevice;
}

/** The costs of this many kinds of pod are kept for each node. */
const maxCachedKinds = 512;
const tolerance = 1e-9;

/**
 * Returns a plug-in that gives the full score to the nodes of least cost, since whole scores would hide differences.
 * @param kindOf is equal for pods of equal costs, which are then computed again only for nodes that have changed
 */
function cheapest(
  name: string,
  kindOf: (pod: PodInfo) => string,
  costOf: (pod: PodInfo, node: NodeInfo, all: readonly NodeInfo[]) => number,
): Plugin {
  const cache = new Map<string, { readonly costs: Float64Array; readonly versions: Int32Array }>();
  let [versions, staticVersion] = [new Int32Array(), -1];
  function prepare(pod: PodInfo, snapshot: Snapshot): ScoreNodes {
    const { length } = snapshot.nodes;
    if (staticVersion !== snapshot.staticVersion || cache.size >= maxCachedKinds) {
      [versions, staticVersion] = [new Int32Array(length).fill(1), snapshot.staticVersion];
      cache.clear();
    }
    const current = versions;
    for (const index of snapshot.takeDirty(name)) current[index] = (current[index] ?? 0) + 1;
    const { costs, versions: seen } = cache.getOrInsertComputed(
      kindOf(pod),
      () => ({ costs: new Float64Array(length), versions: new Int32Array(length) }),
    );
    return (nodes) => {
      let least = Infinity;
      for (const node of nodes) {
        const { index } = node;
        if (seen[index] !== current[index]) {
          seen[index] = current[index] ?? 0;
          costs[index] = costOf(pod, node, snapshot.nodes);
        }
        least = Math.min(least, costs[index] ?? 0);
      }
      return nodes.map(({ index }) => (costs[index] ?? 0) <= least + tolerance ? maxNodeScore : 0);
    };
  }
  return { name, score: { weight: 1, prepare } };
}

/** Returns a node's room, from 0 to 2: its free CPU and GPUs, each as a share of the largest node's. */
function roomMeter(devices: GpuDevices): (node: NodeInfo, all: readonly NodeInfo[]) => number {
  let largest = { nodes: 0, cpu: 1, memory: 1, gpuMilli: 0 };
  return (node, all) => {
    if (largest.nodes !== all.length) {
      const most = (of: (node: NodeInfo["allocatable"]) => number) =>
        all.reduce((max, { allocatable }) => Math.max(max, of(allocatable)), 0);
      const [cpu, memory] = [most(({ cpu }) => cpu || 1), most(({ memory }) => memory || 1)];
      largest = { nodes: all.length, cpu, memory, gpuMilli: most(({ extended }) => gpuMilliIn(extended)) };
    }
    const { allocatable, used } = node;
    // Memory takes the place of GPUs in a cluster that has none.
    const other = largest.gpuMilli > 0
      ? totalOf(devices.of(node)) / largest.gpuMilli
      : (allocatable.memory - used.memory) / largest.memory;
    return (allocatable.cpu - used.cpu) / largest.cpu + other;
  };
}

/** Prefers the node with the least room, and on it the fullest device. */
export function bestFit(devices: GpuDevices): GpuPolicy {
  const roomOf = roomMeter(devices);
  return {
    plugin: cheapest("BestFit", () => "", (_pod, node, all) => roomOf(node, all)),
    chooseDevice: fullestWithRoom,
  };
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
    const [gpuMilli, free, freeCpu] = [
      gpuMilliIn(request.extended),
      devices.of(node),
      node.allocatable.cpu - node.used.cpu,
    ];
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

  const roomOf = roomMeter(devices);
  const plugin = cheapest(
    "FragmentationAware",
    ({ request }) => `${request.cpu} ${gpuMilliIn(request.extended)}`,
    // As a plug-in of kube-scheduler, the policy has whole scores. Tiny differences then tie, and the fuller node wins,
    // which allocates a point more of the paper's trace than the exact order does.
    (pod, node, all) =>
      roomOf(node, all) / 4 - Math.floor(maxNodeScore / (1 + Math.exp(bestPlace(pod, node).growth / 1_000))),
  );
  return { plugin, chooseDevice: (_gpuMilli, _free, pod, node) => bestPlace(pod, node).device };
}
