/** Adds up the work of a trace, and compares it with the nodes. */
import type { Node } from "../../../api/gen/types.ts";
import { allocatableOf } from "../../../scheduler/core/node_info.ts";
import { gpuMilliIn } from "../../objects/shapes.ts";
import type { TraceTotals } from "../report/reading_types.ts";
import { type JobAmounts, podAmountsOf, type TraceRows } from "./trace_rows.ts";

const amountNames = ["cpu", "memory", "gpuMilli"] as const;
type Sums = Record<typeof amountNames[number], number>;

export interface Capacity {
  readonly nodes: number;
  readonly total: Readonly<Sums>;
  /** The most that any one node has of each resource. */
  readonly largest: Readonly<Sums>;
  /** The different sizes of nodes, and how many nodes have each. */
  readonly shapes: readonly { readonly amounts: Readonly<Sums>; readonly count: number }[];
}

function zeros(): Sums {
  return { cpu: 0, memory: 0, gpuMilli: 0 };
}

export function capacityOf(nodes: readonly Node[]): Capacity {
  const total = zeros();
  const largest = zeros();
  const shapes = new Map<string, { amounts: Sums; count: number }>();
  for (const { cpu, memory, extended } of nodes.map(allocatableOf)) {
    const amounts = { cpu, memory, gpuMilli: gpuMilliIn(extended) };
    shapes.getOrInsert(Object.values(amounts).join(), { amounts, count: 0 }).count++;
    for (const name of amountNames) {
      total[name] += amounts[name];
      largest[name] = Math.max(largest[name], amounts[name]);
    }
  }
  return { nodes: nodes.length, total, largest, shapes: [...shapes.values()] };
}

/** Returns the fewest pods into which a job can be divided so that each fits on a node of this size. */
function podsFor(job: Readonly<Sums>, node: Readonly<Sums>): number {
  // A pod gets whole cores, so the fraction of a core that a node may have does not help.
  const room = { ...node, cpu: node.cpu - node.cpu % 1_000 };
  return Math.max(1, ...amountNames.map((name) => room[name] > 0 ? Math.ceil(job[name] / room[name]) : 1));
}

/** Returns the fewest pods into which a job can be divided so that the empty nodes hold them all, if there are such. */
export function splitSizeOf(job: JobAmounts, { total, largest, shapes }: Capacity): number {
  const fewest = podsFor(job, largest);
  if (shapes.length === 1 || exceeds(job, total)) return fewest;
  function isHeld(size: number): boolean {
    const pod = podAmountsOf({ ...job, size }, 0);
    const slotsOn = (node: Sums) =>
      Math.min(size, ...amountNames.map((name) => pod[name] > 0 ? node[name] / pod[name] : size));
    return shapes.reduce((sum, { amounts, count }) => sum + count * Math.floor(slotsOn(amounts)), 0) >= size;
  }
  // A job is not divided further than into single cores or GPUs, unless its memory demands that.
  const most = Math.max(fewest, job.cpu / 1_000, job.gpuMilli / 1_000);
  for (let size = fewest; size <= most; size++) if (isHeld(size)) return size;
  return fewest;
}

function exceeds(amounts: Readonly<Sums>, bound: Readonly<Sums>): boolean {
  return amounts.cpu > bound.cpu || amounts.memory > bound.memory || amounts.gpuMilli > bound.gpuMilli;
}

function addTo(sums: Sums, amounts: Readonly<Sums>, factor: number): void {
  sums.cpu += amounts.cpu * factor;
  sums.memory += amounts.memory * factor;
  sums.gpuMilli += amounts.gpuMilli * factor;
}

export interface TraceSums {
  readonly totals: TraceTotals;
  /** The number of named gangs whose pods do not all arrive at the same time. */
  readonly staggered: number;
  /** The work of the rows that are too large for the nodes. */
  readonly oversizedWork: Pick<TraceTotals, "cpuHours" | "gpuHours">;
}

function hoursOf({ cpu, gpuMilli }: Sums): TraceSums["oversizedWork"] {
  return { cpuHours: cpu / 3.6e9, gpuHours: gpuMilli / 3.6e9 };
}

export function totalsOf(rows: TraceRows, { nodes, total, largest }: Capacity): TraceSums {
  const { spanMs, pods } = rows;
  const work = zeros();
  const offered = zeros();
  const oversized = zeros();
  const counts = { jobs: 0, gangs: 0, endlessPods: 0, oversizedJobs: 0 };
  const groups = new Map<string, { arrivalMs: number; isStaggered: boolean; isOversized: boolean; sums: Sums }>();
  for (let i = 0; i < rows.count; i++) {
    const row = rows.at(i);
    const { copies, size, lifetimeMs, arrivalMs, kind } = row;
    const isEndless = lifetimeMs === Infinity;
    if (isEndless) counts.endlessPods += copies * size;
    else addTo(work, row, copies * lifetimeMs);
    addTo(offered, row, spanMs === 0 ? copies : copies * (isEndless ? spanMs - arrivalMs : lifetimeMs) / spanMs);
    // A gang with a minimum may run although its pods do not all fit together.
    const needsAll = !kind.minPods || !kind.group && kind.minPods >= size;
    const isOversized = needsAll && exceeds(row, total) || exceeds(size === 1 ? row : podAmountsOf(row, 0), largest);
    if (isOversized && !isEndless) addTo(oversized, row, copies * lifetimeMs);
    if (kind.group) {
      const group = groups.getOrInsert(kind.group, { arrivalMs, isStaggered: false, isOversized, sums: zeros() });
      addTo(group.sums, row, copies);
      group.isStaggered ||= needsAll && arrivalMs !== group.arrivalMs;
      group.isOversized ||= isOversized || needsAll && exceeds(group.sums, total);
      continue;
    }
    counts.jobs += copies;
    if (size > 1) counts.gangs += copies;
    if (isOversized) counts.oversizedJobs += copies;
  }
  const share = (name: keyof Sums) => total[name] > 0 ? offered[name] / total[name] : null;
  const named = [...groups.values()];
  const totals = {
    jobs: counts.jobs + groups.size,
    pods,
    gangs: counts.gangs + groups.size,
    ...hoursOf(work),
    endlessPods: counts.endlessPods,
    spanMs,
    cluster: { nodes, cpus: total.cpu / 1_000, memoryBytes: total.memory, gpus: total.gpuMilli / 1_000 },
    load: { cpu: share("cpu"), memory: share("memory"), gpu: share("gpuMilli") },
    oversizedJobs: counts.oversizedJobs + named.filter(({ isOversized }) => isOversized).length,
  };
  return {
    totals,
    staggered: named.filter(({ isStaggered }) => isStaggered).length,
    oversizedWork: hoursOf(oversized),
  };
}
