/** Decides which pods of a list arrive, when, and for how long. The same seed always gives the same plan. */
import type { Pod } from "../../../api/gen/types.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { demandOf } from "../../objects/shapes.ts";
import * as limits from "../limits.ts";
import type { PodList, TraceRow } from "./workload.ts";

/** The range from which lifetimes are drawn evenly, or the mean of their exponential distribution. */
export type Lifetime = readonly [fromMs: number, toMs: number] | { readonly meanMs: number };

export interface Pacing {
  /** Pods a second. It replaces the list's own arrivals; Infinity creates them as fast as the API takes them. */
  readonly rate?: number | undefined;
  readonly arrivals?: "steady" | "poisson" | undefined;
  /** It replaces the list's own lifetimes. */
  readonly lifetime?: Lifetime | undefined;
  /** Divides the list's own arrivals and lifetimes. */
  readonly speed?: number | undefined;
  /** Divides only the list's own arrivals, and so multiplies the load. */
  readonly loadFactor?: number | undefined;
}

/** Returns the pods of `list` at the given indexes. */
function select(list: PodList, indexes: ArrayLike<number>): PodList {
  const through = <T>(at: (i: number) => T) => (i: number) => at(indexes[i] ?? 0);
  const { podAt, nameAt, arrivalAt, lifetimeAt, continuesJobAt, minPodsAt, rowAt } = list;
  return {
    count: indexes.length,
    podAt: through(podAt),
    ...nameAt && { nameAt: through(nameAt) },
    ...arrivalAt && { arrivalAt: through(arrivalAt) },
    ...lifetimeAt && { lifetimeAt: through(lifetimeAt) },
    ...continuesJobAt && { continuesJobAt: through(continuesJobAt) },
    ...minPodsAt && { minPodsAt: through(minPodsAt) },
    ...rowAt && { rowAt: through(rowAt) },
  };
}

/** Returns the pods for which `keeps` is true. */
export function filtered(list: PodList, keeps: (pod: Pod) => boolean): PodList {
  const indexes = Uint32Array.from({ length: list.count }, (_, i) => i).filter((i) => keeps(list.podAt(i)));
  return indexes.length === list.count ? list : select(list, indexes);
}

/** Sorts by arrival, and keeps the order of pods that arrive together. */
export function inOrderOfArrival(list: PodList): PodList {
  const { count, arrivalAt } = list;
  if (arrivalAt === undefined) return list;
  const indexes = Uint32Array.from({ length: count }, (_, i) => i);
  if (indexes.every((i) => i === 0 || arrivalAt(i - 1) <= arrivalAt(i))) return list;
  return select(list, indexes.sort((a, b) => arrivalAt(a) - arrivalAt(b) || a - b));
}

function drawLifetimeMs(lifetime: Lifetime, random: Prng): number {
  if ("meanMs" in lifetime) return -lifetime.meanMs * Math.log(1 - random.next());
  return lifetime[0] + (lifetime[1] - lifetime[0]) * random.next();
}

/** An estimate is void once the lifetime is replaced, and a recorded wait once any time is changed. */
function pacedRow(row: TraceRow, { rate, lifetime, speed = 1, loadFactor = 1 }: Pacing): TraceRow {
  const isAsRecorded = lifetime === undefined && rate === undefined && speed === 1 && loadFactor === 1;
  return {
    job: row.job,
    user: row.user,
    estimateMs: lifetime === undefined && row.estimateMs !== undefined ? row.estimateMs / speed : undefined,
    recordedWaitMs: isAsRecorded ? row.recordedWaitMs : undefined,
    columns: () => row.columns(),
  };
}

/** Returns the pods a second that a rate of jobs offers, or undefined if there is no steady rate. */
export function podRateOf({ count, continuesJobAt }: PodList, rate: number | undefined): number | undefined {
  if (rate === undefined || rate === Infinity) return undefined;
  let jobs = count;
  for (let i = 1; continuesJobAt !== undefined && i < count; i++) if (continuesJobAt(i)) jobs--;
  return jobs === count ? rate : rate * count / jobs;
}

export function paced(list: PodList, pacing: Pacing, seed: number): PodList {
  const { rate, arrivals, lifetime, speed = 1, loadFactor = 1 } = pacing;
  const { count, arrivalAt, lifetimeAt, rowAt, ...rest } = list;
  const random = prng(seed);
  const forArrivals = random.fork();
  const forLifetimes = random.fork();
  /** Computes a value for each job, from the job's number, and gives it to all of the job's pods. */
  const column = (next: (job: number) => number) => {
    const values = new Float64Array(count);
    for (let i = 0, job = 0; i < count; i++) values[i] = list.continuesJobAt?.(i) ? values[i - 1] ?? 0 : next(job++);
    return (i: number) => values[i] ?? 0;
  };
  let sum = 0;
  const units = (i: number) => arrivals === "poisson" ? sum -= Math.log(1 - forArrivals.next()) : i;
  return {
    ...rest,
    count,
    arrivalAt: rate === undefined
      ? arrivalAt && ((i) => arrivalAt(i) / speed / loadFactor)
      : rate === Infinity
      ? undefined
      : column((i) => units(i) * 1_000 / rate),
    lifetimeAt: lifetime === undefined
      ? lifetimeAt && ((i) => lifetimeAt(i) / speed)
      : column(() => drawLifetimeMs(lifetime, forLifetimes)),
    rowAt: rowAt && ((i) => pacedRow(rowAt(i), pacing)),
  };
}

/** Returns the indexes of the pods of each job. */
function jobsOf({ count, podAt }: PodList): number[][] {
  const indexes = Array.from({ length: count }, (_, i) => i);
  return [...Map.groupBy(indexes, (i) => podAt(i).spec?.schedulingGroup?.podGroupName ?? i).values()];
}

/** Puts the pod of a copied gang into a gang of its own. @param copy is 0 for the original */
function inCopyOfGang(pod: Pod, copy: number): Pod {
  const name = pod.spec?.schedulingGroup?.podGroupName;
  if (copy === 0 || name === undefined) return pod;
  const schedulingGroup = { podGroupName: `copy-${copy}-${name}`.slice(0, 63).replace(/[.-]+$/, "") };
  return { ...pod, spec: { containers: [], ...pod.spec, schedulingGroup } };
}

/**
 * Shuffles the jobs, and adds random copies or drops jobs until they ask for `factor` times the cluster's GPUs, or its
 * CPUs if no pod asks for a GPU. They arrive one by one, and none ends.
 * @see Weng et al., "Beware of Fragmentation", USENIX ATC 2023, section 6.1
 */
export function inflated(
  list: PodList,
  factor: number,
  capacity: { readonly cpu: number; readonly gpuMilli: number },
  seed: number,
): PodList {
  const demands = Array.from({ length: list.count }, (_, i) => demandOf(list.podAt(i)));
  const resource = demands.some(({ gpuMilli }) => gpuMilli > 0) ? "gpuMilli" : "cpu";
  if (capacity[resource] === 0 || demands.every((each) => each[resource] === 0)) {
    throw usageError(
      `--inflate needs pods that ask for ${resource === "cpu" ? "CPU" : "GPUs"}, and nodes that have some`,
    );
  }
  const jobs = jobsOf(list);
  const random = prng(seed).fork().fork();
  const shuffled = shuffledIndexes(jobs.length, random);
  const indexes: number[] = [];
  /** The place of each chosen pod's job in the order of arrival. */
  const places: number[] = [];
  for (let place = 0, room = factor * capacity[resource];; place++) {
    const job = jobs[shuffled[place] ?? random.int(jobs.length)] ?? [];
    for (const index of job) room -= demands[index]?.[resource] ?? 0;
    if (room < 0) break;
    for (const index of job) {
      indexes.push(index);
      places.push(place);
    }
    if (indexes.length > limits.maxVirtualPods) {
      throw usageError(`--inflate ${factor} needs too many pods: the limit is ${limits.maxVirtualPods}`);
    }
  }
  const { count, podAt, nameAt, minPodsAt, rowAt } = select(list, indexes);
  const copyAt = (i: number) => Math.max(0, (places[i] ?? 0) - jobs.length + 1);
  return {
    count,
    podAt: (i) => inCopyOfGang(podAt(i), copyAt(i)),
    minPodsAt,
    rowAt,
    nameAt: nameAt && ((i) => copyAt(i) === 0 ? nameAt(i) : `${nameAt(i)}-copy-${copyAt(i)}`),
    continuesJobAt: (i) => places[i] === places[i - 1],
    arrivalAt: (i) => 10 * (places[i] ?? 0),
  };
}

function shuffledIndexes(count: number, random: Prng): number[] {
  const indexes: number[] = [];
  for (let i = 0; i < count; i++) {
    const other = random.int(i + 1);
    indexes[i] = indexes[other] ?? i;
    indexes[other] = i;
  }
  return indexes;
}
