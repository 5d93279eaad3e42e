/** Takes a benchmark from its input to its report. */
import { loadavg } from "node:os";
import { resolve } from "node:path";
import { featuresOf, type VersionSettings } from "../../api/versions/mod.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { resolveVersionSettings } from "../../cluster/options/mod.ts";
import { hostPlatform, usageError } from "../../cluster/system/mod.ts";
import { createClock } from "../../platform/deno/clock.ts";
import { createUserModules } from "../../platform/deno/user_modules.ts";
import { pauses } from "../engine/measurement/pauses.ts";
import { kubeconfigFlagOf } from "../input/kubeconfig_source.ts";
import { redactedAssignments } from "../input/option_values.ts";
import { demandOf } from "../objects/shapes.ts";
import { lockDirectory, writeFiles } from "../report/output_files.ts";
import { auditNotes } from "./analysis/audit_notes.ts";
import { type FinishedBenchRun, finishedRun } from "./analysis/run_result.ts";
import { summarize } from "./analysis/summary.ts";
import type { Question } from "./capacity/mod.ts";
import { type ContenderOptions, contendersOf } from "./choose_contenders.ts";
import { type Contender, hasQueue, hasUserPlugins, unusedProfileNotes } from "./contenders.ts";
import { type BenchCase, type BenchInput, readInput } from "./input/mod.ts";
import { curveFlagOf, type CurveOptions, type InputOptions } from "./input/options.ts";
import { type CurveInput, readCurveInput } from "./input/points.ts";
import { questionFlagOf } from "./input/question.ts";
import { type BenchWorkload, canServePodGroups, nodesOfWorkload, podListsOf, samplePods } from "./input/workload.ts";
import { withJobAnnotations } from "./job_annotations.ts";
import * as limits from "./limits.ts";
import { consistsOfJobs } from "./live/job_plan.ts";
import { LoadSampler } from "./machine_load.ts";
import type { BenchRecording } from "./pod_log.ts";
import { parsePolicy } from "./policy_names.ts";
import { sustainedRatesOf } from "./rate_search.ts";
import { appendRun, beginDirectory, finishDirectory, writeHistogram } from "./report/directory.ts";
import { jobNotes } from "./report/job_tables.ts";
import { publishedContenders } from "./report/redact.ts";
import { durationText, isPlainReplay, runText } from "./report/tables.ts";
import type { BenchReport, BenchRun } from "./report/types.ts";
import { warningsOf } from "./report/warnings.ts";
import { planRuns, searchRuns } from "./run_plan.ts";
import { jobsEnd, jobStepOf } from "./virtual/jobs.ts";
import { runVirtually, virtualProblem } from "./virtual/run.ts";

export interface BenchOptions extends InputOptions, ContenderOptions, CurveOptions {
  readonly repeat?: number | undefined;
  readonly seed?: number | undefined;
  readonly out?: string | undefined;
}

export interface BenchHooks {
  /** Ends the benchmark early. It then cleans up, and reports what it has. */
  readonly signal: AbortSignal;
  /** Receives a line about the present run, as often as it changes. */
  readonly onStatus: (text: string) => void;
  /** @param runs the number of all runs, or null during a search */
  readonly onFinished: (result: BenchRun, runs: number | null, label: string, isAnswer: boolean) => void;
}

const interruptedProblem = "the run was interrupted";

/** @throws CliError for bad input, before any run */
export async function runBench(given: BenchOptions, hooks: BenchHooks): Promise<BenchReport> {
  // A cluster's kubeconfig never starts a live run, which could be mistaken for one on that cluster.
  const virtualFlag = questionFlagOf(given) ?? kubeconfigFlagOf(given);
  const options = virtualFlag === undefined ? given : { ...given, virtual: true };
  const { virtual = false, repeat = 1, seed = 1 } = options;
  const out = options.out === undefined ? undefined : resolve(options.out);
  const notes: string[] = [];
  const versionSettings = resolveVersionSettings(options, (line) => notes.push(line));
  const contenders = await contendersOf(options, virtualFlag, notes);
  const curveFlag = curveFlagOf(options);
  if (curveFlag !== undefined) checkCurve(curveFlag, virtualFlag ?? (virtual ? "--virtual" : undefined), contenders);
  const input: CurveInput = await (curveFlag === undefined ? readInput(options) : readCurveInput(options, curveFlag));
  const skipped = [...input.skipped];
  const question = await questionOf(input, options, contenders, versionSettings);
  const cases = question
    ? [{ name: question.workload.name, workloadFor: () => question.workload }]
    : input.cases.filter(({ name, workloadFor }) => {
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
  checkQueues(contenders, cases, question !== null);
  const steps = input.searches === undefined ? 1 : limits.rateSearch.maxSteps;
  if (cases.length * contenders.length * repeat * steps > limits.maxRuns) {
    throw usageError(`Too many runs: the limit is ${limits.maxRuns}`);
  }
  checkSharedGpus(contenders, cases, seed);
  const runWarnings = new Set<string>();
  const sampler = new LoadSampler(hostPlatform.disk, Deno.pid);
  const machineAtStart = virtual
    ? null
    : { cores: navigator.hardwareConcurrency, loadAverage: Math.round((loadavg()[0] ?? 0) * 10) / 10 };
  const lacksPodGroups = options.against !== undefined || !canServePodGroups(versionSettings);
  const isRunAsJobs = (workload: BenchWorkload) =>
    contenders.some((each) => needsJobs(each, workload, curveFlag !== undefined)) || consistsOfJobs(workload) ||
    // Only a run of jobs can submit a gang's pods without its PodGroup.
    lacksPodGroups && Boolean(workload.hasGangs) && jobStepOf(workload) !== null;
  const kinds = {
    isLive: !virtual,
    hasLiveJobs: !virtual && cases.some((each) => isRunAsJobs(each.workloadFor(seed))),
  };
  await using _lock = out === undefined
    ? null
    : await lockDirectory(out, hooks.signal, (what) => hooks.onStatus(`waiting for ${what}`));
  if (out !== undefined) await beginDirectory(out, kinds);

  const finished: FinishedBenchRun[] = [];
  const capacity: BenchReport["capacity"][number][] = [];
  /** A run that was interrupted, or whose scheduler failed, is reported, but would distort a comparison. */
  const broken = new Set<FinishedBenchRun>();
  const { signal } = hooks;
  const planned = input.searches === undefined || options.slo === undefined
    ? planRuns(cases, contenders, { seed, repeat })
    : searchRuns(input.searches, contenders, { seed, repeat, sloMs: options.slo }, finished);
  const total = Array.isArray(planned) ? planned.length : null;
  for await (const { benchCase, contender, seed } of planned) {
    if (signal.aborted) break;
    const i = finished.length;
    const label = contender.label ?? contender.name;
    const onStatus = (text: string) => hooks.onStatus(`${runText(i + 1, total)}, ${label}: ${text}`);
    const plain = benchCase.workloadFor(seed);
    const workload = hasUserPlugins(contender) || (contender.command ?? contender.file) !== undefined
      ? withJobAnnotations(plain)
      : plain;
    const followsJobs = !virtual && isRunAsJobs(plain);
    if (question === null) notes.push(...unusedProfileNotes(contender, plain));
    const deps = {
      features: featuresOf(versionSettings),
      modules: createUserModules(),
      clock: createClock(),
      signal,
      pause: pauses((share) =>
        onStatus(share === undefined ? "placing pods" : `${Math.floor(100 * share)} % of the pods have arrived`)
      ),
    };
    const recording: BenchRecording | null = question
      ? await question.answer(contender, seed, deps)
      : virtual || contender.isSimulated
      ? await runVirtually(workload, contender, seed, deps)
      : await sampler.during(
        (await import("./live/run.ts")).runLive(workload, contender, seed, {
          ...options,
          followsJobs,
          signal,
          onStatus,
        }),
        hostPlatform.timers,
      );
    if (recording === null) break;
    const identity = { run: i + 1, workload: benchCase.name, scheduler: contender.name, seed };
    const problems = [...recording.problems, ...signal.aborted && question === null ? [interruptedProblem] : []];
    const measured = finishedRun(identity, { ...recording, problems }, workload);
    // A run that failed before it had its nodes still belongs to its point of the curve.
    const nodes = curveFlag === undefined ? measured.result.nodes : nodesOfWorkload(plain).length;
    const run = { ...measured, result: { ...measured.result, nodes } };
    if (recording.answer !== undefined) capacity.push({ ...identity, ...recording.answer });
    finished.push(run);
    if (signal.aborted || recording.problems.length + run.result.audit.violations.length > 0) broken.add(run);
    notes.push(...recording.notes ?? []);
    for (const warning of [...recording.warnings ?? [], ...run.warnings]) runWarnings.add(`${label}: ${warning}`);
    if (out !== undefined) {
      await appendRun(out, run, recording.log, kinds);
      const warning = await writeHistogram(out, run);
      if (warning !== null) runWarnings.add(`${label}: ${warning}`);
      for (const [name, text] of recording.logs ?? []) {
        await writeFiles(out, { [`logs/run-${i + 1}-${name}.log`]: text });
      }
    }
    hooks.onFinished(run.result, total, label, question !== null);
  }

  const runs = finished.map(({ result }) => result);
  const comparable = new Set(finished.filter((run) => !broken.has(run)).map(({ result }) => result.workload));
  const shown = finished.filter((run) => !broken.has(run) || !comparable.has(run.result.workload));
  const { summaries, comparisons } = summarize(shown, contenders.map(({ name }) => name));
  if (shown.length < finished.length) {
    notes.push(
      `The figures leave out ${
        finished.length - shown.length
      } of ${finished.length} runs, which failed or were interrupted.`,
    );
  }
  for (const { workload } of summaries.filter(({ workload }) => !comparable.has(workload))) {
    notes.push(
      `${workload}: no run was complete, so its figures are of failed or interrupted runs, and are not compared.`,
    );
  }
  notes.push(...auditNotes(shown.map(({ result }) => result), contenders));
  notes.push(...jobNotes(summaries, contenders.filter(hasQueue)));
  const { out: _out, ...flags } = options;
  const clock = virtual ? "virtual" : "live";
  if (repeat > 1 && isPlainReplay({ clock, tables: input.tables ?? [], options: flags })) {
    notes.push(
      "Every run replays the same jobs, and a seed changes only the choice among equal nodes. The intervals say nothing about other workloads.",
    );
  }
  const schedulers = publishedContenders(contenders);
  const machine = machineAtStart && { ...machineAtStart, otherLoad: sampler.result() };
  const sustained = options.slo === undefined ? [] : sustainedRatesOf(finished, options.slo);
  const report: BenchReport = {
    green: !signal.aborted && runs.every(({ problems }) => problems.length === 0) &&
      sustained.every(({ rate }) => rate !== null),
    interrupted: signal.aborted,
    clock,
    version: ownVersion(),
    kubernetesVersion: versionSettings.kubernetesVersion,
    machine,
    options: {
      ...flags,
      ...flags.policy && { policy: flags.policy.map((word) => parsePolicy(word).name) },
      ...flags.set && { set: flags.set.map(redactedAssignments) },
      ...flags.setString && { setString: flags.setString.map(redactedAssignments) },
      ...flags.schedulerName?.length === 1 && { schedulerName: flags.schedulerName[0] },
      ...flags.rate === Infinity && { rate: "max" },
      ...flags.schedulerCommand && { schedulerCommand: schedulers.flatMap(({ command }) => command ?? []) },
    },
    schedulers,
    skipped,
    notes: [
      ...new Set([
        ...input.notes,
        ...notes,
        ...question ? [] : notesOn(shown.map(({ result }) => result), contenders, options),
      ]),
    ],
    warnings: [
      ...warningsOf({ machine, options: flags, runs, schedulers, tables: input.tables ?? [] }),
      ...runWarnings,
    ],
    loads: input.loads ?? [],
    tables: input.tables ?? [],
    summaries,
    comparisons: comparisons.filter(({ workload }) => comparable.has(workload)),
    runs,
    sustained,
    dataItems: shown.flatMap(({ dataItems }) => dataItems),
    assumptions: question?.assumptions ?? input.assumptions ?? [],
    capacity,
  };
  if (out !== undefined) await finishDirectory(out, report, shown);
  return report;
}

/** The import is lazy, because only a question needs the code of the controllers and of admission. */
async function questionOf(
  { asked }: BenchInput,
  options: BenchOptions,
  contenders: readonly Contender[],
  version: VersionSettings,
): Promise<Question | null> {
  if (asked === undefined) return null;
  const schedulerNames = contenders.flatMap(({ profiles = [] }) => profiles.map(({ schedulerName }) => schedulerName));
  return await (await import("./capacity/mod.ts")).readQuestion(asked.name, asked.cluster, options, {
    version,
    schedulerNames,
  });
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
function checkQueues(contenders: readonly Contender[], cases: readonly BenchCase[], isQuestion: boolean): void {
  const others = cases.map(({ workloadFor }) => workloadFor(0)).filter((each) =>
    isQuestion || jobStepOf(each) === null
  );
  const queued = contenders.find((contender) => others.some((workload) => needsJobs(contender, workload, false)));
  if (queued === undefined) return;
  throw usageError(
    `${queued.label ?? queued.name} is a ${
      hasQueue(queued) ? "queue policy" : "scheduler file"
    }, which needs jobs that arrive one after the other`,
    {
      hint: "give a trace, or --pods with --rate and --lifetime",
    },
  );
}

/** @throws CliError if a curve is asked of runs in which a decision takes no time */
function checkCurve(flag: string, virtualFlag: string | undefined, contenders: readonly Contender[]): void {
  if (virtualFlag !== undefined) throw usageError(`${flag} needs a live cluster: leave out ${virtualFlag}`);
  const simulated = contenders.find(({ isSimulated }) => isSimulated);
  if (simulated === undefined) return;
  throw usageError(
    `${flag} measures latency, which ${simulated.label ?? simulated.name} lacks, because it is simulated`,
  );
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
