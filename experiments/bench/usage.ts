/** Follows how much of a cluster is allocated and stranded as pods come and go. */
import type { Node } from "../../api/gen/types.ts";
import { allocatableOf, labelOf } from "../../scheduler/core/node_info.ts";
import { type Demand, type FreeGpus, gpuMilliIn, gpuModelLabel, usableGpuMilli } from "../objects/shapes.ts";
import * as limits from "./limits.ts";
import { type Gauge, gaugeNames, type GaugeSummary } from "./report/types.ts";

/** Returns a node's free GPUs by device. Without it, they are taken to be as whole as their sum allows. */
export type GpusOfNode = (name: string) => FreeGpus | undefined;

type Triple = [cpu: number, memory: number, gpuMilli: number];

interface NodeState {
  readonly name: string;
  readonly model: string;
  readonly maxPods: number;
  readonly free: Triple;
  stranded: Triple;
  /** Whether its pods have changed in the present instant. */
  isChanged: boolean;
  pods: number;
  /** The pods that put the node in use, which those of DaemonSets do not. */
  users: number;
}

const resourceIndexes = [0, 1, 2] as const;

function addTo(sums: Triple, cpu: number, memory: number, gpuMilli: number): void {
  sums[0] += cpu;
  sums[1] += memory;
  sums[2] += gpuMilli;
}

/** The pods of the sample that ask for the same GPUs. */
interface SampleGroup {
  readonly gpuMilli: number;
  readonly models: Demand["models"];
  readonly cpus: Float64Array;
  readonly memories: Float64Array;
}

function groupsOf(sample: readonly Demand[]): SampleGroup[] {
  return Array.from(Map.groupBy(sample, ({ gpuMilli, models }) => `${gpuMilli} ${models}`).values(), (demands) => ({
    gpuMilli: demands[0]?.gpuMilli ?? 0,
    models: demands[0]?.models ?? null,
    cpus: Float64Array.from(demands, ({ cpu }) => cpu),
    memories: Float64Array.from(demands, ({ memory }) => memory),
  }));
}

/** Counts without a branch, because whether a pod fits is hard to predict. */
function countFitting({ cpus, memories }: SampleGroup, freeCpu: number, freeMemory: number): number {
  let count = 0;
  for (let i = 0; i < cpus.length; i++) count += +((cpus[i] ?? 0) <= freeCpu) & +((memories[i] ?? 0) <= freeMemory);
  return count;
}

export class ClusterUsage {
  /** Each row has the time and then the gauges. */
  readonly rows: Float64Array[] = [];
  readonly capacity: Triple = [0, 0, 0];
  readonly #nodes = new Map<string, NodeState>();
  readonly #changed: NodeState[] = [];
  readonly #sample: readonly SampleGroup[];
  readonly #gpusOf: GpusOfNode | undefined;
  readonly #allocated: Triple = [0, 0, 0];
  readonly #stranded: Triple = [0, 0, 0];
  /** The requests of all pods that have arrived so far. */
  readonly #arrived: Triple = [0, 0, 0];
  readonly #counts = { pending: 0, running: 0, nodesInUse: 0 };
  /** The row of the last instant that is over, and the integrals and peaks up to it. */
  readonly #last = new Float64Array(1 + gaugeNames.length);
  readonly #integrals = new Float64Array(1 + gaugeNames.length);
  readonly #peaks = new Float64Array(1 + gaugeNames.length);
  #firstMs = NaN;
  #nowMs = NaN;
  #instants = 0;
  #stride = 1;

  /** @param sample pods that stand for the workload */
  constructor(sample: readonly Demand[], gpusOf?: GpusOfNode) {
    this.#sample = groupsOf(sample);
    this.#gpusOf = gpusOf;
  }

  get nodeCount(): number {
    return this.#nodes.size;
  }

  /** A node that is created again keeps its first size. */
  addNode(node: Readonly<Node>): void {
    const name = node.metadata?.name ?? "";
    if (this.#nodes.has(name)) return;
    const { cpu, memory, pods, extended } = allocatableOf(node);
    const free: Triple = [cpu, memory, gpuMilliIn(extended)];
    const model = labelOf(node, gpuModelLabel) ?? "";
    this.#nodes.set(name, {
      name,
      model,
      maxPods: pods,
      free,
      stranded: [0, 0, 0],
      isChanged: false,
      pods: 0,
      users: 0,
    });
    for (const i of resourceIndexes) this.capacity[i] += free[i];
  }

  arrive(atMs: number, { cpu, memory, gpuMilli }: Demand): void {
    this.#moveTo(atMs);
    this.#counts.pending++;
    addTo(this.#arrived, cpu, memory, gpuMilli);
  }

  stopWaiting(atMs: number): void {
    this.#moveTo(atMs);
    this.#counts.pending--;
  }

  /** Starts (1) or ends (-1) a pod on a node. A node that the run did not create is not counted. */
  change(atMs: number, name: string, { cpu, memory, gpuMilli, isOverhead }: Demand, sign: 1 | -1): void {
    this.#moveTo(atMs);
    this.#counts.running += sign;
    const node = this.#nodes.get(name);
    if (node === undefined) return;
    addTo(node.free, -sign * cpu, -sign * memory, -sign * gpuMilli);
    addTo(this.#allocated, sign * cpu, sign * memory, sign * gpuMilli);
    node.pods += sign;
    if (!isOverhead) {
      node.users += sign;
      if (node.users === (sign === 1 ? 1 : 0)) this.#counts.nodesInUse += sign;
    }
    if (!node.isChanged) this.#changed.push(node);
    node.isChanged = true;
  }

  /** Ends the present instant. Virtual time calls it before the next one changes any node's devices. */
  settle(): void {
    for (const node of this.#changed) {
      const before = node.stranded;
      const after = node.stranded = this.#strandedOn(node);
      addTo(this.#stranded, after[0] - before[0], after[1] - before[1], after[2] - before[2]);
      node.isChanged = false;
    }
    // Setting the length to 0 would free the array's storage in every instant.
    while (this.#changed.length > 0) this.#changed.pop();
  }

  finish(atMs: number): void {
    this.#moveTo(atMs);
    this.#closeInstant(0);
    if (this.rows.at(-1)?.[0] !== this.#last[0]) this.rows.push(this.#last.slice());
  }

  summaryOf(gauge: Gauge): GaugeSummary {
    const i = 1 + gaugeNames.indexOf(gauge);
    const spanMs = this.#nowMs - this.#firstMs;
    const end = this.#last[i] ?? 0;
    return { mean: spanMs > 0 ? (this.#integrals[i] ?? 0) / spanMs : end, peak: this.#peaks[i] ?? 0, end };
  }

  /** A live event may be stamped a moment before one that was already seen, and then joins that instant. */
  #moveTo(atMs: number): void {
    if (Number.isNaN(this.#firstMs)) this.#firstMs = this.#nowMs = atMs;
    if (atMs <= this.#nowMs) return;
    this.#closeInstant(atMs - this.#nowMs);
    this.#nowMs = atMs;
  }

  #closeInstant(lastsMs: number): void {
    this.settle();
    const row = this.#last;
    const { pending, running, nodesInUse } = this.#counts;
    row[0] = this.#nowMs;
    row[1] = pending;
    row[2] = running;
    row[9] = nodesInUse;
    row[10] = this.#arrived[0] / (this.capacity[0] || 1);
    row[11] = this.#arrived[2] / (this.capacity[2] || 1);
    for (let i = 0; i < resourceIndexes.length; i++) {
      const capacity = this.capacity[i] || 1;
      row[3 + i] = (this.#allocated[i] ?? 0) / capacity;
      row[6 + i] = Math.max(0, (this.#stranded[i] ?? 0) / capacity);
    }
    for (let i = 1; i < row.length; i++) {
      this.#integrals[i] = (this.#integrals[i] ?? 0) + (row[i] ?? 0) * lastsMs;
      this.#peaks[i] = Math.max(this.#peaks[i] ?? 0, row[i] ?? 0);
    }
    if (this.#instants++ % this.#stride !== 0) return;
    if (this.rows.push(row.slice()) < limits.maxTimelineRows) return;
    const kept = this.rows.filter((_, i) => i % 2 === 0);
    this.rows.length = 0;
    for (const each of kept) this.rows.push(each);
    this.#stride *= 2;
  }

  /**
   * Returns the free resources of a node in use that a pod of the workload could not use, on average over the pods that
   * ask for each: all of them if the pod does not fit, and otherwise the GPUs with too little room.
   */
  #strandedOn({ name, model, maxPods, free, pods, users }: NodeState): Triple {
    if (users === 0) return [0, 0, 0];
    const [freeCpu, freeMemory, freeGpu] = free;
    const gpus = freeGpu > 0 && this.#gpusOf?.(name) ||
      { whole: Math.floor(freeGpu / 1_000), shares: [freeGpu % 1_000] };
    let all = 0;
    let unfit = 0;
    let gpuPods = 0;
    let unusable = 0;
    for (const group of this.#sample) {
      const { gpuMilli, models, cpus: { length: size } } = group;
      const usable = gpuMilli > 0 && (models?.includes(model) ?? true) ? usableGpuMilli(gpus, gpuMilli) : 0;
      const fitting = pods < maxPods && (gpuMilli === 0 || usable > 0) ? countFitting(group, freeCpu, freeMemory) : 0;
      all += size;
      unfit += size - fitting;
      if (gpuMilli === 0) continue;
      gpuPods += size;
      unusable += size * freeGpu - fitting * usable;
    }
    return [freeCpu * unfit / (all || 1), freeMemory * unfit / (all || 1), unusable / (gpuPods || 1)];
  }
}
