/** Pools the runs of each scheduler, and compares the schedulers. */
import { mean, pairedDifference, percentiles, supportedOnly } from "../../report/statistics.ts";
import type { JobFigures } from "../report/job_types.ts";
import type { DecideMeans } from "../report/latency_types.ts";
import { haveSameWork } from "../report/same_work.ts";
import {
  type BenchComparison,
  type BenchRun,
  type BenchSummary,
  type Gauge,
  type LatencyFigures,
  stageNames,
  type Unit,
} from "../report/types.ts";
import { distributionOf, jobSummaryOf } from "./job_figures.ts";
import { partTimesOf, pathTimesOf } from "./pod_paths.ts";
import type { FinishedBenchRun } from "./run_result.ts";
import { countSlowPods } from "./slow_pods.ts";

interface Figure {
  readonly name: string;
  readonly unit: Unit;
  readonly of: (run: BenchRun) => number | null;
}

/** Returns the shares of the work that came to nothing, if any run has some. */
function lossFigures(runs: readonly BenchRun[]): Figure[] {
  const words = { destroyed: "destroyed by preemption", wasted: "wasted by split gangs" };
  return (["cpu", "gpu"] as const).flatMap((resource) =>
    (["destroyed", "wasted"] as const).map((loss): Figure => ({
      name: `${resource.toUpperCase()} time ${words[loss]}`,
      unit: "share",
      of({ audit }) {
        const work = audit.work?.[resource];
        return work === undefined ? null : work[loss] / (work.finished + work.destroyed + work.wasted || 1);
      },
    }))
  ).filter(({ of }) => runs.some(of));
}

/** Returns the figures that mean something for these runs, and those of them by which the paired runs are compared. */
function figuresOf(runs: readonly BenchRun[], paired = runs): { shown: Figure[]; compared: Figure[] } {
  const isLive = runs.some(({ live }) => live !== null);
  const hasGpus = runs.some(({ hasGpus }) => hasGpus);
  const hasEnds = runs.some(({ ended }) => ended > 0);
  const figure = (name: string, unit: Unit, of: Figure["of"]): Figure => ({ name, unit, of });
  // If no pod ends, the last state is the result. Otherwise the cluster ends empty, or in an arbitrary state.
  const gauge = (words: string, name: Gauge, unit: Unit = "share") =>
    figure(`${words}, ${hasEnds ? "mean" : "at the end"}`, unit, ({ usage }) => usage[name][hasEnds ? "mean" : "end"]);
  const resources = [["CPU", "cpu"], ["memory", "memory"], ...hasGpus ? [["GPUs", "gpu"] as const] : []] as const;
  const allocated = resources.map(([words, name]) => gauge(`${words} allocated`, `allocated_${name}`));
  const stranded = resources.map(([words, name]) => gauge(`${words} stranded`, `stranded_${name}`));
  const inUse = gauge("nodes in use", "nodes_in_use", "count");
  const unbound = figure("pods without a node", "count", ({ unbound }) => unbound);
  const preempted = runs.some(({ preempted }) => preempted > 0)
    ? [figure("pods preempted", "count", (run) => run.preempted)]
    : [];
  const counts = [figure("pods", "count", ({ pods }) => pods), unbound, ...preempted];
  const hasJobs = runs.some(({ jobs }) => jobs !== null);
  const speed = [
    figure("pods bound a second", "perSecond", ({ podsPerSecond }) => podsPerSecond),
    figure("scheduler's CPU a pod", "ms", ({ live }) => live?.schedulerCpuMs ?? null),
  ];
  const cluster = figure("cluster's CPU a pod", "ms", ({ live }) => live?.clusterCpuMs ?? null);
  // Behind a growing backlog, a latency depends on the number of pods, and says little about the scheduler.
  const latencies = paired.some(({ keptUp }) => keptUp === false)
    ? []
    : (["p50", "p99"] as const).map((at) => figure(`${at} to bound`, "ms", ({ waitMs }) => waitMs[at]));
  const losses = lossFigures(runs);
  // A pod that is bound in vain improves the figures of pods and of allocation, so only those of jobs are compared then.
  const hasVainPods = paired.some(({ audit, jobs, preempted }) =>
    audit.splitGangs.length > 0 || jobs !== null && preempted > 0
  );
  const waited = figure("pods that waited", "count", ({ waited }) => waited);
  const ofJobs = (name: string, unit: Unit, of: (jobs: JobFigures) => number | null) =>
    figure(name, unit, ({ jobs }) => jobs && of(jobs));
  const isOverloaded = paired.some(({ overload }) => overload !== null && overload.bottleneck !== "room");
  const allJobTimes = [
    ...runs.some(({ jobs }) => jobs?.elastic)
      ? [ofJobs("mean completion time", "ms", ({ completionMs }) => completionMs.mean)]
      : [],
    ofJobs("mean wait", "ms", ({ waitMs }) => waitMs.mean),
    ofJobs("longest wait", "ms", ({ waitMs }) => waitMs.max),
    ofJobs("mean bounded slowdown", "ratio", ({ boundedSlowdown }) => boundedSlowdown.mean),
    ofJobs("makespan", "ms", ({ makespanMs }) => makespanMs),
  ];
  // Waiting for room is what a run of jobs measures, so only another backlog keeps them from being compared.
  const jobTimes = isOverloaded ? [] : allJobTimes;
  const times = hasJobs ? jobTimes : [figure("mean wait", "ms", ({ waitMs }) => waitMs.mean)];
  const comparable = (figures: Figure[]) => {
    if (!haveSameWork(paired)) return hasVainPods ? preempted : [unbound];
    return hasVainPods ? [...hasJobs ? jobTimes : [], ...preempted] : figures;
  };
  if (isLive) {
    return {
      shown: [...counts, ...speed, cluster, inUse, ...allocated, ...losses],
      compared: comparable([...hasJobs ? jobTimes : [], ...latencies, ...speed, unbound, inUse]),
    };
  }
  const length = hasEnds ? [figure("length of a run", "ms", ({ durationMs }) => durationMs)] : [];
  const main = hasGpus ? 2 : 0;
  return {
    shown: [...counts, waited, ...length, inUse, ...allocated, ...stranded, ...losses],
    compared: comparable([
      ...hasEnds ? [...times, waited] : [],
      unbound,
      ...preempted,
      inUse,
      allocated[main] ?? inUse,
      stranded[main] ?? inUse,
    ]),
  };
}

/** Returns the means of the stages of a job's pods, which unlike their percentiles add up. */
function stageFigures(runs: readonly FinishedBenchRun[]): Figure[] {
  const words = { admission: "admission", podCreation: "pod creation", binding: "binding" };
  const stages = (["admission", "podCreation", "binding"] as const).filter((stage) =>
    runs.some(({ stagesMs }) => stagesMs.has(stage))
  );
  return stages.map((stage) => ({
    name: `${words[stage]}, mean`,
    unit: "ms",
    of(run) {
      const values = runs.find(({ result }) => result === run)?.stagesMs.get(stage);
      return values === undefined ? null : mean([...values]);
    },
  }));
}

function pooled(parts: readonly Float64Array[]): Float64Array {
  const all = new Float64Array(parts.reduce((sum, { length }) => sum + length, 0));
  parts.reduce((offset, part) => (all.set(part, offset), offset + part.length), 0);
  return all;
}

function latencyFiguresOf(runs: readonly FinishedBenchRun[]): LatencyFigures {
  const results = runs.map(({ result }) => result);
  if (results.some(({ latencyMs }) => latencyMs === null)) return { latencyMs: null, pathMs: null, decideMs: null };
  const pods = results.reduce((sum, run) => sum + run.pods, 0);
  const step = (name: keyof DecideMeans) =>
    results.reduce((sum, run) => sum + (run.decideMs?.[name] ?? NaN) * run.pods, 0) / pods;
  return {
    latencyMs: partTimesOf(pooled(runs.map(({ waitsMs }) => waitsMs))),
    pathMs: pathTimesOf((part) => pooled(runs.flatMap(({ pathMs }) => pathMs.get(part) ?? []))),
    decideMs: Number.isNaN(step("rest")) ? null : {
      queue: step("queue"),
      filter: step("filter"),
      score: step("score"),
      extender: step("extender"),
      rest: step("rest"),
    },
  };
}

/** @param schedulers the first is the baseline */
export function summarize(
  finished: readonly FinishedBenchRun[],
  schedulers: readonly string[],
): { summaries: BenchSummary[]; comparisons: BenchComparison[] } {
  const summaries: BenchSummary[] = [];
  const comparisons: BenchComparison[] = [];
  for (
    const [workload, all] of Map.groupBy(
      finished.filter(({ result }) => result.pods > 0),
      ({ result }) => result.workload,
    )
  ) {
    const { shown } = figuresOf(all.map(({ result }) => result));
    const runsOf = (scheduler: string) => all.filter(({ result }) => result.scheduler === scheduler);
    for (const scheduler of schedulers.filter((each) => runsOf(each).length > 0)) {
      const runs = runsOf(scheduler);
      const stages = stageNames.map((stage) =>
        [stage, pooled(runs.flatMap(({ stagesMs }) => stagesMs.get(stage) ?? []))] as const
      )
        .filter(([, { length }]) => length > 0).map(([stage, values]) => [stage, supportedOnly(percentiles(values))]);
      const ofJobs = runs.flatMap(({ jobs: table, result: { jobs: figures } }) =>
        table && figures ? { table, figures } : []
      );
      summaries.push({
        workload,
        scheduler,
        runs: runs.length,
        waitMs: distributionOf(pooled(runs.map(({ waitsMs }) => waitsMs))),
        ...latencyFiguresOf(runs),
        stagesMs: Object.fromEntries(stages),
        jobs: ofJobs.length === 0 ? null : jobSummaryOf(ofJobs),
        slowPods: countSlowPods(runs.flatMap(({ result }) => result.slowPods)),
        figures: [...shown, ...stageFigures(all)].map(({ name, unit, of }) => {
          const values = runs.flatMap(({ result }) => of(result) ?? []);
          return { name, unit, value: values.length === 0 ? null : mean(values) };
        }),
      });
    }
    const [baseline = "", ...others] = schedulers;
    for (const scheduler of others) {
      const pairs = runsOf(baseline).flatMap(({ result: first }) =>
        runsOf(scheduler).filter(({ result }) => result.seed === first.seed).map(({ result }) =>
          [first, result] as const
        )
      );
      // A third scheduler that left work undone does not keep these two from being compared.
      const { compared } = figuresOf(all.map(({ result }) => result), pairs.flat());
      for (const { name, unit, of } of compared) {
        const values = pairs.map(([first, second]) => [of(first) ?? NaN, of(second) ?? NaN] as const);
        const difference = pairedDifference(values.filter((pair) => pair.every(Number.isFinite)), compared.length);
        if (difference !== null) comparisons.push({ workload, scheduler, baseline, figure: name, unit, ...difference });
      }
    }
  }
  return { summaries, comparisons };
}
