/** Lays out the resources of a node as a vector of numbers, and computes how many pods fit into one. */
import type { NodeInfo, Resources } from "../../../scheduler/core/node_info.ts";
import { gpuMilliResource } from "../../objects/shapes.ts";

/**
 * One amount for each resource: the number of pods, CPU, memory, storage, and each extended resource. If pods share GPUs,
 * the thousandths of each device follow, except in a request, whose devices are not chosen yet.
 */
export type Vector = readonly number[];

const firstExtended = 4;
const wholeGpu = 1_000;

export function addTo(free: Float64Array, offset: number, amounts: Vector, count: number): void {
  for (let i = 0; i < amounts.length; i++) free[offset + i] = (free[offset + i] ?? 0) + count * (amounts[i] ?? 0);
}

/** Returns how many pods fit into the sums that begin at `offset`, without a look at devices. */
export function slotsInSums(free: Float64Array, offset: number, request: Vector): number {
  let slots = Infinity;
  for (let i = 0; i < request.length; i++) {
    const amount = request[i] ?? 0;
    if (amount === 0) continue;
    const left = free[offset + i] ?? 0;
    if (left < amount) return 0;
    slots = Math.min(slots, left / amount);
  }
  return Math.floor(slots);
}

/** Orders requests by their extended resources, such as GPUs, and then by CPU and memory. The largest comes first. */
export function largestFirst(a: Vector, b: Vector): number {
  const difference = (i: number) => (b[i] ?? 0) - (a[i] ?? 0);
  const extended = a.findLastIndex((_, i) => i >= firstExtended && difference(i) !== 0);
  return difference(extended) || difference(1) || difference(2);
}

export class NodeLayout {
  /** The length of a node's vector. */
  readonly width: number;
  readonly #extended: readonly string[];
  readonly #firstDevice: number;
  /** The place of the thousandths of GPUs if pods share devices, or else -1. */
  readonly #sharedGpus: number;

  constructor(nodes: readonly NodeInfo[], hasSharedGpus: boolean) {
    this.#extended = [...new Set(nodes.flatMap(({ allocatable }) => [...allocatable.extended.keys()]))];
    this.#firstDevice = firstExtended + this.#extended.length;
    const gpus = hasSharedGpus ? this.#extended.indexOf(gpuMilliResource) : -1;
    this.#sharedGpus = gpus < 0 ? -1 : firstExtended + gpus;
    const most = nodes.reduce(
      (most, { allocatable }) => Math.max(most, allocatable.extended.get(gpuMilliResource) ?? 0),
      0,
    );
    this.width = this.#firstDevice + (gpus < 0 ? 0 : Math.ceil(most / wholeGpu));
  }

  has(extended: string): boolean {
    return this.#extended.includes(extended);
  }

  vectorOf(pods: number, { cpu, memory, ephemeral, extended }: Readonly<Resources>): number[] {
    return [pods, cpu, memory, ephemeral, ...this.#extended.map((name) => extended.get(name) ?? 0)];
  }

  byName(sums: Float64Array): { cpu: number; memory: number; [extended: string]: number } {
    const extended = this.#extended.map((name, i) => [name, sums[firstExtended + i] ?? 0]);
    return { cpu: sums[1] ?? 0, memory: sums[2] ?? 0, ...Object.fromEntries(extended) };
  }

  /** Returns what a node has left. The GPUs that its present pods use count as packed onto the fewest devices. */
  freeOn({ allocatable, used, pods }: NodeInfo): Vector {
    const taken = this.vectorOf(pods.size, used);
    const free = this.vectorOf(allocatable.pods, allocatable).map((all, i) => Math.max(0, all - (taken[i] ?? 0)));
    for (let left = free[this.#sharedGpus] ?? 0; left > 0; left -= wholeGpu) free.push(Math.min(left, wholeGpu));
    return free;
  }

  #gpuMilliOf(amounts: Vector): number {
    return this.#sharedGpus < 0 ? 0 : amounts[this.#sharedGpus] ?? 0;
  }

  /** Returns how many pods fit on the node whose vector begins at `offset`. */
  slotsIn(free: Float64Array, offset: number, request: Vector): number {
    const slots = slotsInSums(free, offset, request);
    const gpuMilli = this.#gpuMilliOf(request);
    if (slots === 0 || gpuMilli === 0) return slots;
    let pieces = 0;
    for (let i = this.#firstDevice; i < this.width; i++) {
      pieces += Math.floor((free[offset + i] ?? 0) / Math.min(gpuMilli, wholeGpu));
    }
    return Math.min(slots, Math.floor(pieces / Math.ceil(gpuMilli / wholeGpu)));
  }

  /**
   * Returns what some equal pods take of a node, with their devices.
   * @param device the place of the device that the scheduler has chosen for a share, or -1 for an unused one. By default,
   * it is the fullest one with room.
   */
  taken(free: Float64Array, offset: number, request: Vector, count: number, device?: number): Vector {
    const gpuMilli = this.#gpuMilliOf(request);
    if (gpuMilli === 0) return count === 1 ? request : request.map((amount) => amount * count);
    const taken = Array.from({ length: this.width }, (_, i) => count * (request[i] ?? 0));
    const piece = Math.min(gpuMilli, wholeGpu);
    const leftOn = (i: number) => (free[offset + i] ?? 0) - (taken[i] ?? 0);
    for (let pieces = count * Math.ceil(gpuMilli / wholeGpu); pieces > 0; pieces--) {
      const needed = device === -1 ? wholeGpu : piece;
      let best = device ?? -1;
      for (let i = this.#firstDevice; i < this.width && (device ?? -1) < 0; i++) {
        if (leftOn(i) >= needed && (best < 0 || leftOn(i) < leftOn(best))) best = i;
      }
      if (best >= 0) taken[best] = (taken[best] ?? 0) + piece;
    }
    return taken;
  }

  /** Returns the place of the device that a pod with a share has taken. */
  deviceOf(taken: Vector): number {
    return taken.findIndex((amount, i) => i >= this.#firstDevice && amount > 0);
  }

  /** Keeps all others off a node's GPUs if a held job needs some, because the scheduler chooses devices without regard to holds. */
  closeGpus(spare: Float64Array, held: Vector): void {
    if (this.#gpuMilliOf(held) > 0) spare[this.#sharedGpus] = 0;
  }
}
