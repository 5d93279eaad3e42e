/** Takes a benchmark from its input to its report. */
import { loadavg } from "node:os";
import { hostPlatform, usageError } from "../../cluster/system/mod.ts";
import { pauses } from "../engine/measurement/pauses.ts";
import { demandOf } from "../objects/shapes.ts";
import { finishedRun } from "./analysis/run_result.ts";
import { type Contender, hasQueue, hasUserPlugins, unusedProfileNotes } from "./contenders.ts";
import type { BenchCase, BenchInput } from "./input/cases.ts";
import { curveFlagOf } from "./input/options.ts";
import type { CurveInput } from "./input/points.ts";
import { type BenchWorkload, canServePodGroups, nodesOfWorkload, podListsOf, samplePods } from "./input/workload.ts";
import { withJobAnnotations } from "./job_annotations.ts";
import * as limits from "./limits.ts";
import { consistsOfJobs } from "./live/job_plan.ts";
import { LoadSampler } from "./machine_load.ts";
import type { BenchRecording } from "./pod_log.ts";
import { sustainedRatesOf } from "./rate_search.ts";
import { benchHtml } from "./report/html.ts";
import { plotsOf } from "./report/plots.ts";
import { durationText, runText } from "./report/tables.ts";
import type { BenchReport, BenchRun } from "./report/types.ts";
import { RunResults } from "./results.ts";
import { planRuns, searchRuns } from "./run_plan.ts";
import {
  type BenchHooks,
  type BenchOptions,
  type BenchSetup,
  checkRunCount,
  needsJobsError,
  virtualDepsOf,
} from "./setup.ts";
import { asksForNodes } from "./subject_contender.ts";
import { jobsEnd, jobStepOf } from "./virtual/jobs.ts";
import { runVirtually, virtualProblem } from "./virtual/run.ts";

const interruptedProblem = "the run was interrupted";

/** @throws CliError for bad input, before any run */
export async function measure(input: CurveInput, setup: BenchSetup, hooks: BenchHooks): Promise<BenchReport> {
  const { options, contenders } = setup;
  const { virtual = false, repeat = 1, seed = 1, slo: sloMs } = options;
  const { signal } = hooks;
  const { cases, skipped, notes } = runnableCases(input, setup);
  checkQueues(contenders, cases);
  checkRunCount(cases.length * contenders.length * repeat * (input.searches ? limits.rateSearch.maxSteps : 1));
  checkSharedGpus(contenders, cases, seed);
  const sampler = new LoadSampler(hostPlatform.disk, Deno.pid);
  const machineAtStart = virtual
    ? null
    : { cores: navigator.hardwareConcurrency, loadAverage: Math.round((loadavg()[0] ?? 0) * 10) / 10 };
  const hasLiveJobs = !virtual && cases.some((each) => isRunAsJobs(each.workloadFor(seed), setup));
  const results = new RunResults(setup, { isLive: !virtual, hasLiveJobs }, signal);
  results.notes.push(...notes);
  await using _lock = await results.open(hooks.onStatus);

  const planned = input.searches === undefined || sloMs === undefined
    ? planRuns(cases, contenders, { seed, repeat })
    : searchRuns(input.searches, contenders, { seed, repeat, sloMs }, results.finished);
  const total = Array.isArray(planned) ? planned.length : null;
  // A short run never pauses by itself, so many of them would keep a signal waiting.
  const pause = pauses();
  for await (const { benchCase, contender, seed } of planned) {
    await pause();
    if (signal.aborted) break;
    const identity = { run: results.finished.length + 1, workload: benchCase.name, scheduler: contender.name, seed };
    const label = contender.label ?? contender.name;
    const onStatus = (text: string) => hooks.onStatus(`${runText(identity.run, total)}, ${label}: ${text}`);
    const plain = benchCase.workloadFor(seed);
    const workload = hasUserPlugins(contender) || (contender.command ?? contender.file) !== undefined
      ? withJobAnnotations(plain)
      : plain;
    const followsJobs = !virtual && isRunAsJobs(plain, setup);
    results.notes.push(...unusedProfileNotes(contender, plain));
    const recording: BenchRecording | null = virtual || contender.isSimulated
      ? await runVirtually(workload, contender, seed, virtualDepsOf(setup, signal, onStatus))
      : await sampler.during(
        (await import("./live/run.ts")).runLive(workload, contender, seed, {
          ...options,
          followsJobs,
          createsNodes: asksForNodes(options),
          signal,
          onStatus,
        }),
        hostPlatform.timers,
      );
    if (recording === null) break;
    const problems = [...recording.problems, ...signal.aborted ? [interruptedProblem] : []];
    const measured = finishedRun(identity, { ...recording, problems }, workload);
    // A run that failed before it had its nodes still belongs to its point of the curve.
    const nodes = curveFlagOf(options) === undefined ? measured.result.nodes : nodesOfWorkload(plain).length;
    const run = { ...measured, result: { ...measured.result, nodes } };
    await results.add(run, recording, label);
    hooks.onFinished(run.result, total, label);
  }

  const report = results.report({
    input,
    skipped,
    machine: machineAtStart && { ...machineAtStart, otherLoad: sampler.result() },
    sustained: sloMs === undefined ? [] : sustainedRatesOf(results.finished, sloMs),
    lastNotes: notesOn(results.shown.map(({ result }) => result), contenders, options),
  });
  await results.finish(report, () => {
    const plots = plotsOf(report, results.shown);
    return { html: benchHtml(report, plots), plots };
  });
  return report;
}

/** Leaves out the cases that this kind of run cannot do. @throws CliError if none is left */
function runnableCases(
  input: BenchInput,
  { options: { virtual, seed = 1 }, contenders }: BenchSetup,
): Pick<BenchInput, "cases" | "skipped" | "notes"> {
  const skipped = [...input.skipped];
  const notes: string[] = [];
  const cases = input.cases.filter(({ name, workloadFor }) => {
    const workload = workloadFor(seed);
    const reason = (virtual ? null : liveProblem(workload)) ??
      (virtual || contenders.some(({ isSimulated }) => isSimulated) ? virtualProblem(workload) : null);
    if (!virtual && samplePods(workload, 1_000).some((pod) => demandOf(pod).gpuMilli % 1_000 !== 0)) {
      notes.push("A live cluster pools the shares of a node's GPUs, so more may fit than --virtual finds.");
    }
    if (reason !== null) skipped.push({ name, reason });
    return reason === null;
  });
  if (cases.length === 0) {
    throw usageError(["Nothing can run:", ...skipped.map(({ name, reason }) => `${name}: ${reason}`)].join("\n   "));
  }
  return { cases, skipped, notes };
}

function isRunAsJobs(workload: BenchWorkload, { options, contenders, versionSettings }: BenchSetup): boolean {
  const lacksPodGroups = contenders.some(({ isKubernetes }) => isKubernetes) || !canServePodGroups(versionSettings);
  return contenders.some((each) => needsJobs(each, workload, curveFlagOf(options) !== undefined)) ||
    consistsOfJobs(workload) ||
    // Only a run of jobs can submit a gang's pods without its PodGroup.
    lacksPodGroups && Boolean(workload.hasGangs) && jobStepOf(workload) !== null;
}

/** @throws CliError if a live scheduler would get more room than a simulated policy beside it */
function checkSharedGpus(contenders: readonly Contender[], cases: readonly BenchCase[], seed: number): void {
  const simulated = contenders.find(({ isSimulated }) => isSimulated);
  if (simulated === undefined) return;
  const pods = cases.flatMap(({ workloadFor }) => samplePods(workloadFor(seed), Infinity));
  if (pods.every((pod) => demandOf(pod).gpuMilli % 1_000 === 0)) return;
  throw usageError(
    `${
      simulated.label ?? simulated.name
    } puts each share of a GPU on one device, but a live cluster pools a node's GPUs, so the two cannot be compared`,
    { hint: "leave out the policy, or give a trace of whole GPUs" },
  );
}

/** A scheduler file gets plain pods if it allows them, and if they never end or only their latency is asked for. */
function needsJobs(contender: Contender, workload: BenchWorkload, isCurve: boolean): boolean {
  const isPlain = !workload.hasGangs && (isCurve || !workload.mayLeavePods && !jobsEnd(workload));
  return hasQueue(contender) || contender.definition !== undefined && !(contender.definition.plainPods && isPlain);
}

/** @throws CliError if a queue policy or a scheduler file needs jobs, and the input has no single stream of them */
function checkQueues(contenders: readonly Contender[], cases: readonly BenchCase[]): void {
  const others = cases.map(({ workloadFor }) => workloadFor(0)).filter((each) => jobStepOf(each) === null);
  const queued = contenders.find((contender) => others.some((workload) => needsJobs(contender, workload, false)));
  if (queued !== undefined) throw needsJobsError(queued);
}

/** Returns why a workload is too much for a live run, or null. */
function liveProblem(workload: BenchWorkload): string | null {
  const lists = podListsOf(workload);
  if (lists.reduce((sum, { count }) => sum + count, 0) > limits.maxLivePods) {
    return `a live run takes at most ${limits.maxLivePods} pods; use --virtual or --pods`;
  }
  const lastMs = lists.reduce((sum, { count, arrivalAt }) => sum + (arrivalAt?.(count - 1) ?? 0), 0);
  return lastMs > limits.maxLiveMs ? `it would last ${durationText(lastMs)}; use --virtual, --speed or --rate` : null;
}

function notesOn(
  runs: readonly BenchRun[],
  contenders: readonly Contender[],
  options: BenchOptions,
): string[] {
  const { warmUp, allInOne, virtual, inflate, repeat = 1 } = options;
  const unbound = runs.find(({ unbound }) => unbound > 0);
  const cold = runs.filter(({ live }) =>
    warmUp === undefined && live?.warmUp.isLevel === false && live.warmUp.pods > 0
  );
  const areExternal = contenders.filter(({ isSimulated, isKubernetes }) => !isSimulated && !isKubernetes)
    .map(({ command, file }) => (command ?? file) !== undefined);
  const ended = runs.filter(({ live, ended }) => live === null && ended > 0);
  const differInLength = Map.groupBy(ended, ({ seed, workload }) => `${seed} ${workload}`).values()
    .some((paired) => new Set(paired.map(({ durationMs }) => durationMs)).size > 1);
  const hasTimes = !virtual || inflate === undefined;
  const sparse = runs.find(({ pods, jobs, waitMs }) => pods > 0 && (jobs?.waitMs ?? waitMs).p99 === null);
  const inMemory = allInOne ? ", and all in one it calls the apiserver in memory" : "";
  const notes = [
    unbound && hasTimes && unbound.jobs === null && "A pod without a node counts as waiting until the end of its run.",
    unbound?.problems.length === 0 && unbound.unboundReason !== null && `One such pod: ${unbound.unboundReason}`,
    curveFlagOf(options) !== undefined && runs.some(({ pods }) => pods * repeat < 1_000) &&
    "Where a point has fewer than 1,000 pods, its p99 rests on fewer than ten.",
    hasTimes && sparse !== undefined && curveFlagOf(options) === undefined &&
    `A percentile is left out where fewer than ten ${sparse.jobs === null ? "pods" : "jobs"} lie beyond it.`,
    differInLength &&
    "The schedulers' runs differ in length, and each mean is over its own run: the same work gives a higher mean in a shorter run.",
    cold.length > 0 &&
    `In ${cold.length} of ${runs.length} runs, a pod's cost was not yet level after the warm-up; --warm-up N makes it longer.`,
    new Set(areExternal).size > 1 &&
    `The built-in scheduler uses paths that another cannot: msgpack, batched watches and one stream for its bindings and Events${inMemory}.`,
    contenders.length > 1 && repeat > 1 &&
    "The intervals of one scheduler's differences are widened, so that they hold together with 95 %.",
  ];
  return notes.filter((note) => typeof note === "string");
}
