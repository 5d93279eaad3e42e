/** Computes the figures of scheduling research for all jobs, and for each user, size and priority. */
import { mean, pairedDifference, percentiles, supportedOnly } from "../../report/statistics.ts";
import { boundedSlowdown, type JobTable, outcomeOf } from "../job_table.ts";
import type { Distribution, JobFigures, JobGroup, JobSummary, JobTimes } from "../report/job_types.ts";

export function distributionOf(values: Float64Array): Distribution {
  const sum = values.reduce((total, each) => total + each, 0);
  return { ...supportedOnly(percentiles(values)), mean: values.length === 0 ? null : sum / values.length };
}

/** The values of which `JobTimes` has the distributions. */
export type JobSamples = Readonly<Record<keyof JobTimes, number[]>>;

function addSample(
  samples: JobSamples,
  waitMs: number,
  runMs: number | null,
  slowdownOf: (completionMs: number) => number,
): void {
  samples.waitMs.push(waitMs);
  if (runMs === null) return;
  samples.completionMs.push(waitMs + runMs);
  samples.boundedSlowdown.push(slowdownOf(waitMs + runMs));
}

function timesOf({ waitMs, completionMs, boundedSlowdown }: JobSamples): JobTimes {
  return {
    waitMs: distributionOf(Float64Array.from(waitMs)),
    completionMs: distributionOf(Float64Array.from(completionMs)),
    boundedSlowdown: distributionOf(Float64Array.from(boundedSlowdown)),
  };
}

/** A duration is a difference of two times, and so may exceed an equal estimate by a rounding error. */
const toleranceMs = 0.01;

type Counts = Record<
  | "jobs"
  | "tooLarge"
  | "unplaceable"
  | "neverStarted"
  | "unfinished"
  | "elastic"
  | "withoutEstimate"
  | "pastEstimate"
  | "held"
  | "late",
  number
>;

/** Adds up the jobs of one group over all runs. */
class Tally {
  readonly replayed: JobSamples = { waitMs: [], completionMs: [], boundedSlowdown: [] };
  readonly recorded: JobSamples = { waitMs: [], completionMs: [], boundedSlowdown: [] };
  readonly #counts: Counts = {
    jobs: 0,
    tooLarge: 0,
    unplaceable: 0,
    neverStarted: 0,
    unfinished: 0,
    elastic: 0,
    withoutEstimate: 0,
    pastEstimate: 0,
    held: 0,
    late: 0,
  };
  readonly #spans = new Map<JobTable, { fromMs: number; untilMs: number; cpuTime: number; gpuTime: number }>();

  add(table: JobTable, job: number): void {
    const counts = this.#counts;
    const outcome = outcomeOf(table, job);
    counts.jobs++;
    if (outcome === "too large") return void counts.tooLarge++;
    if (outcome === "unplaceable") return void counts.unplaceable++;
    const arrivedMs = table.arrivedMs[job] ?? 0;
    const startedMs = table.startedMs[job] ?? NaN;
    const endedMs = table.endedMs[job] ?? NaN;
    const runMs = outcome === "finished" ? endedMs - startedMs : null;
    const recordedMs = table.log.recordedWaitsMs[job] ?? NaN;
    if (outcome === "never started") counts.neverStarted++;
    else {
      const slowdownOf = (completionMs: number) => boundedSlowdown(table, job, completionMs);
      addSample(this.replayed, startedMs - arrivedMs, runMs, slowdownOf);
      if (!Number.isNaN(recordedMs)) addSample(this.recorded, recordedMs, runMs, slowdownOf);
      if (runMs === null) counts.unfinished++;
    }
    if ((table.pods[job] ?? 0) > (table.log.minimums.get(job) ?? 1)) counts.elastic++;
    const estimateMs = table.log.estimatesMs[job] ?? NaN;
    if (Number.isNaN(estimateMs)) counts.withoutEstimate++;
    else if ((runMs ?? 0) > estimateMs + toleranceMs) counts.pastEstimate++;
    const heldUntilMs = table.log.heldUntilMs.get(job);
    if (heldUntilMs !== undefined) counts.held++;
    if (startedMs > (heldUntilMs ?? Infinity) + toleranceMs) counts.late++;
    let span = this.#spans.get(table);
    if (span === undefined) this.#spans.set(table, span = { fromMs: Infinity, untilMs: 0, cpuTime: 0, gpuTime: 0 });
    span.fromMs = Math.min(span.fromMs, arrivedMs);
    span.untilMs = Math.max(span.untilMs, Number.isNaN(endedMs) ? table.endMs : endedMs);
    span.cpuTime += table.cpuTime[job] ?? 0;
    span.gpuTime += table.gpuTime[job] ?? 0;
  }

  #makespanMsIn(table: JobTable): number {
    const span = this.#spans.get(table);
    return span === undefined ? 0 : span.untilMs - span.fromMs;
  }

  /** @param all the tally of all jobs, over whose makespan the utilisation is taken */
  figures(tables: readonly JobTable[], all: Tally): JobFigures {
    const utilisation = (time: "cpuTime" | "gpuTime", resource: keyof JobTable["capacity"]) => {
      const share = mean(
        tables.map((table) =>
          (this.#spans.get(table)?.[time] ?? 0) / table.capacity[resource] / all.#makespanMsIn(table)
        ),
      );
      return Number.isFinite(share) ? share : null;
    };
    const perRun = (name: keyof Counts) => this.#counts[name] / tables.length;
    return {
      jobs: perRun("jobs"),
      elastic: perRun("elastic"),
      tooLarge: perRun("tooLarge"),
      unplaceable: perRun("unplaceable"),
      neverStarted: perRun("neverStarted"),
      unfinished: perRun("unfinished"),
      withoutEstimate: perRun("withoutEstimate"),
      pastEstimate: perRun("pastEstimate"),
      held: perRun("held"),
      late: perRun("late"),
      ...timesOf(this.replayed),
      makespanMs: mean(tables.map((table) => this.#makespanMsIn(table))),
      cpuUtilisation: utilisation("cpuTime", "cpu"),
      gpuUtilisation: utilisation("gpuTime", "gpuMilli"),
      recorded: this.recorded.waitMs.length === 0 ? null : timesOf(this.recorded),
    };
  }
}

function tallyOf(tables: readonly JobTable[]): Tally {
  const all = new Tally();
  for (const table of tables) for (let job = 0; job < table.log.count; job++) all.add(table, job);
  return all;
}

export function jobFiguresOf(table: JobTable): JobFigures {
  const all = tallyOf([table]);
  return all.figures([table], all);
}

export function jobSamplesOf(table: JobTable): { readonly replayed: JobSamples; readonly recorded: JobSamples } {
  return tallyOf([table]);
}

/** Returns the least power of two that is not below an amount in thousandths, or 0.5 for a fraction and 0 for none. */
function sizeClassOf(milli: number): number {
  return milli === 0 ? 0 : milli < 1_000 ? 0.5 : 2 ** Math.ceil(Math.log2(milli / 1_000));
}

function sizeText(size: number, unit: "CPU" | "GPU", hasFractions: boolean): string {
  if (size > 1 && hasFractions) return `up to ${size} ${unit}s`;
  if (size <= 1) return `${size === 0 ? "no" : size === 1 ? "1" : "under 1"} ${unit}`;
  return `${size === 2 ? 2 : `${size / 2 + 1}-${size}`} ${unit}s`;
}

/** @param runs the runs of one scheduler, each with its own figures */
export function jobSummaryOf(runs: readonly { readonly table: JobTable; readonly figures: JobFigures }[]): JobSummary {
  const tables = runs.map(({ table }) => table);
  const all = tallyOf(tables);
  function groupsBy<Key>(keyOf: (table: JobTable, job: number) => Key): [Key, JobFigures][] {
    const first = tables[0] && keyOf(tables[0], 0);
    if (tables.every((table) => table.log.names.every((_, job) => keyOf(table, job) === first))) return [];
    const tallies = new Map<Key, Tally>();
    for (const table of tables) {
      for (let job = 0; job < table.log.count; job++) {
        tallies.getOrInsertComputed(keyOf(table, job), () => new Tally()).add(table, job);
      }
    }
    return Array.from(tallies, ([key, tally]) => [key, tally.figures(tables, all)]);
  }
  const inOrder = (groups: [number, JobFigures][], nameOf: (key: number) => string): JobGroup[] =>
    groups.sort(([a], [b]) => a - b).map(([key, figures]) => ({ name: nameOf(key), ...figures }));
  const hasGpus = tables.some(({ log }) => log.gpuMillis.some((milli) => milli > 0));
  const useOf = (figures: JobFigures) => (hasGpus ? figures.gpuUtilisation : figures.cpuUtilisation) ?? 0;
  const sizes = groupsBy(({ log }, job) => sizeClassOf((hasGpus ? log.gpuMillis : log.cpus)[job] ?? 0));
  const hasFractions = tables.some(({ log }) =>
    (hasGpus ? log.gpuMillis : log.cpus).some((milli) => milli > 1_000 && milli % 1_000 !== 0)
  );
  const means = runs.flatMap(({ figures }) => figures.waitMs.mean ?? []);
  return {
    ...runs.length === 1 && runs[0] ? runs[0].figures : all.figures(tables, all),
    meanWaitIntervalMs: pairedDifference(means.map((each) => [0, each]))?.interval ?? null,
    byUser: groupsBy(({ log }, job) => log.users[job] ?? "").map(([name, figures]) => ({ name, ...figures }))
      .sort((a, b) => useOf(b) - useOf(a)),
    bySize: inOrder(sizes, (size) => sizeText(size, hasGpus ? "GPU" : "CPU", hasFractions)),
    byPriority: inOrder(groupsBy(({ log }, job) => log.priorities[job] ?? 0), String),
  };
}
