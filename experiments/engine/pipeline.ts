/** Takes an experiment through the pipeline: plan, subject, driver, analysis and report. */
import { resolve } from "node:path";
import { loadavg } from "node:os";
import { must } from "../../base/assert.ts";
import { omitUndefined } from "../../base/objects.ts";
import { checkClusterName, ownVersion, readSpec } from "../../cluster/directory/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { chooseRuntime } from "../../cluster/host/runtime/mod.ts";
import { findFuseProblem } from "../../cluster/host/volumes/mod.ts";
import { type ClusterSpec, type ImageSource, maxWorkers } from "../../cluster/model/mod.ts";
import { requireUnix, usageError } from "../../cluster/system/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import type { DoubtCode } from "../report/doubts.ts";
import { lockDirectory, type ResultSaver, writeFiles } from "../report/output_files.ts";
import { type ExperimentReport, type FinishedRun, isRed, type Provenance, reportOf } from "./analysis/report.ts";
import { resultOf, type RunResult } from "./analysis/run_result.ts";
import type { WindowChecks } from "./checkers/window_checks.ts";
import type { LoadRecord } from "./clients/load.ts";
import { defaultCluster, experimentError } from "./experiment_file/read.ts";
import { allStepsOf } from "./experiment_file/steps.ts";
import type { Experiment, Variant } from "./experiment_file/types.ts";
import { expectedCluster, problemsOf, subjectProblems } from "./plan/check.ts";
import { assumptionsOf, prepareVariant, testsPowerLoss } from "./plan/prepare.ts";
import { groupsOf, type PlannedRun, planRuns, type RunGroup, systemsOf, withTimersOf } from "./plan/runs.ts";
import { sizeProblems } from "./plan/sizes.ts";
import type { RunRecording, TimelineEvent } from "./recording/rows.ts";
import { appendEvidence, appendRun, beginDirectory, finishDirectory, requestLines } from "./report/directory.ts";
import { nemesisFileOf } from "./report/nemesis_file.ts";
import { driveRun } from "./run/run.ts";
import { runAllVirtually } from "./run/virtual_runs.ts";
import { etcdSubject } from "./subjects/etcd.ts";
import { contextOf, type SubjectChoice } from "./subjects/choice.ts";
import { contextSubject } from "./subjects/context.ts";
import { contextProblems } from "./subjects/context_limits.ts";
import { kubernetesSubject } from "./subjects/kubernetes.ts";
import { kubernetesProblems, requireKubernetesHost } from "./subjects/kubernetes_limits.ts";
import { existingSubject, temporarySubject } from "./subjects/live.ts";
import type { Subject } from "./subjects/subject.ts";
import { machinesSubject } from "./subjects/three_machines.ts";
import { virtualProblems } from "./subjects/virtual.ts";

export interface PipelineOptions {
  /** The default is `sauropod`. */
  readonly subject?: SubjectChoice | undefined;
  /** Runs in the simulator. */
  readonly virtual?: boolean | undefined;
  /** Runs the full simulation even where the abridged one would do. */
  readonly fullSimulation?: boolean | undefined;
  /** Also runs each variant on the control plane of Kubernetes. */
  readonly against?: "kubernetes" | undefined;
  /** The cluster to use if the file describes none, or else the name of the one that is created. */
  readonly name?: string | undefined;
  /** The directory for the report's files. */
  readonly out?: string | undefined;
  /** Without it, a failure to write into `out` ends the experiment. */
  readonly saver?: ResultSaver | undefined;
  /** The codes of doubts that are accepted beside those of the file. */
  readonly accept?: readonly DoubtCode[] | undefined;
  /** Ends the experiment early. It then heals, cleans up and reports what it has. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: ExperimentProgress) => void) | undefined;
}

export type ExperimentProgress =
  | {
    readonly kind: "started";
    readonly run: number;
    readonly runs: number;
    readonly variant: string;
    readonly cluster: string;
    readonly seed: number;
  }
  | { readonly kind: "event"; readonly event: TimelineEvent }
  | { readonly kind: "waiting"; readonly what: string }
  | { readonly kind: "operation"; readonly record: LoadRecord }
  | { readonly kind: "checked"; readonly checks: WindowChecks }
  | { readonly kind: "finished"; readonly runs: number; readonly result: RunResult };

/** @param fetchImages loads or pulls the images that a cluster names @throws CliError before any step, for bad input */
export async function runPipeline(
  given: Experiment,
  options: PipelineOptions,
  fetchImages: (images: readonly ImageSource[]) => Promise<void>,
): Promise<ExperimentReport> {
  const { signal = new AbortController().signal, onProgress = () => {} } = options;
  // Traffic to the store changes the working directory.
  const out = options.out === undefined ? undefined : resolve(options.out);
  const path = resolve(given.file);
  const save = async (write: (directory: string) => Promise<void>) => {
    if (out !== undefined) await (options.saver?.save(() => write(out)) ?? write(out));
  };
  const tooLarge = sizeProblems(given);
  if (tooLarge.length > 0) throw experimentError(given.file, tooLarge);
  const systems = systemsOf(options);
  const refused = systems.includes("context") ? contextProblems(given.variants) : [];
  if (refused.length > 0) throw experimentError(given.file, refused);
  const existing = await chooseExisting(given, options);
  const variants = await Promise.all(
    given.variants.map(async (each) =>
      existing === null
        ? prepareVariant({ ...each, cluster: withTimersOf(options.subject, each.cluster ?? await defaultCluster()) }, {
          isVirtual: !!options.virtual,
          losesPower: !options.virtual && await hasCrashTests(each),
        })
        : each
    ),
  );
  const experiment = { ...given, variants };
  const groups = groupsOf(experiment, systems);
  await requireSound(experiment, groups.filter(({ variant }) => variant.cluster !== null));
  if (systems.includes("kubernetes")) await requireKubernetesHost(variants.flatMap(allStepsOf));
  const planned = planRuns(groups, experiment);
  const loadAverage = Math.round((loadavg()[0] ?? 0) * 10) / 10;
  const hasClients = variants.some(({ traffic }) => traffic.some(({ kind }) => kind === "pod"));
  await using _lock = out === undefined
    ? null
    : await lockDirectory(out, signal, (what) => onProgress({ kind: "waiting", what }));
  if (out !== undefined) await beginDirectory(out, { hasClients });

  const finished: FinishedRun[] = [];
  const writeMutex = new Mutex();
  async function finish({ run, group, seed }: PlannedRun, recording: RunRecording): Promise<void> {
    let result = resultOf(
      { run, variant: group.name, seed, ...omitUndefined({ case: group.variant.case }) },
      recording,
    );
    if (out !== undefined && recording.nemesisSteps?.length && isRed(group, result)) {
      const text = nemesisFileOf({ ...experiment, file: path }, { run, group, seed }, recording.nemesisSteps, out);
      const nemesisFile = `nemesis-run-${run}.yaml`;
      if (text !== undefined) {
        await save((out) => writeFiles(out, { [nemesisFile]: text }));
        const note = `The steps that the nemesis took in run ${run} are in ${nemesisFile}, beside the report.`;
        result = { ...result, nemesisFile, notes: [...result.notes, note] };
      }
    }
    const latenciesMs = recording.traffic.map(({ requests }) => Float32Array.from(requests, (row) => row.latencyMs));
    finished.push({ result, latenciesMs });
    await save((out) =>
      writeMutex.run(async () => {
        await appendRun(out, result, requestLines(run, recording.traffic));
        await appendEvidence(out, run, recording);
      })
    );
    onProgress({ kind: "finished", runs: planned.length, result });
  }

  /** Takes runs from the queue for one subject: one, or those of one repetition while they leave it in good order. */
  async function runOnNewSubject(queue: PlannedRun[]): Promise<void> {
    const { group, seed } = must(queue[0], "a run is left");
    if (group.system === "live") await fetchImages(group.variant.cluster?.images ?? []);
    await using subject = await liveSubjectOf(group, existing, { ...options, signal });
    if (!experiment.reusesCluster) return await runLive(must(queue.shift(), "a run is left"), subject);
    const reused = { ...subject, isShared: true };
    while (queue[0]?.group.system === group.system && queue[0].seed === seed && !signal.aborted) {
      await runLive(must(queue.shift(), "a run is left"), reused);
      if (finished.at(-1)?.result.problems.length) return;
    }
  }

  async function runLive(each: PlannedRun, subject: Subject): Promise<void> {
    const { run, seed, group: { name: variant, variant: description, system } } = each;
    // Only the running cluster shows which runtime and proxy it has.
    const problems = system === "context" ? [] : await problemsOf(description, subject.cluster, system);
    if (problems.length > 0) throw experimentError(experiment.file, problems);
    onProgress({ kind: "started", run, runs: planned.length, variant, seed, cluster: subject.cluster.spec.name });
    await finish(
      each,
      await driveRun(subject, description, {
        seed,
        signal,
        // It brings a certificate authority and TLS servers, which no other run needs to load.
        startController: async (...given) =>
          (await import("./controller/running_controller.ts")).RunningController.start(...given),
        keepsLogs: out !== undefined && system === "live",
        onEvent: (event) => onProgress({ kind: "event", event }),
        onWaiting: (what) => onProgress({ kind: "waiting", what }),
        onOperation: (record) => onProgress({ kind: "operation", record }),
        onChecked: (checks) => onProgress({ kind: "checked", checks }),
      }),
    );
  }

  async function conclude(interrupted: boolean): Promise<ExperimentReport> {
    const { file, source, seed, repeat } = experiment;
    const accepted = [...new Set([...experiment.accept ?? [], ...options.accept ?? []])];
    const provenance: Provenance = {
      file,
      source,
      seed,
      repeat,
      version: ownVersion(),
      clock: options.virtual ? "virtual" : "live",
      cores: navigator.hardwareConcurrency,
      loadAverage,
      interrupted,
      ...accepted.length > 0 && { accepted },
      assumptions: assumptionsOf(variants),
    };
    const report = reportOf(provenance, groups, finished);
    await save((out) => finishDirectory(out, report));
    return report;
  }

  const virtual = planned.filter(({ group }) => group.system === "virtual");
  const jobs = virtual.map((each) => ({ ...each, variant: each.group.variant, isFull: options.fullSimulation }));
  await runAllVirtually(jobs, signal, finish);
  try {
    const live = planned.filter(({ group }) => group.system !== "virtual");
    // A cluster that waited for its next turn would disturb the other system's run.
    const queue = experiment.reusesCluster ? [...Map.groupBy(live, ({ group }) => group.system).values()].flat() : live;
    while (queue.length > 0 && !signal.aborted) await runOnNewSubject(queue);
  } catch (error) {
    // A variant that cannot start must not cost the report of the runs before it.
    if (finished.length > 0) await conclude(true);
    throw error;
  }
  return await conclude(signal.aborted);
}

/** Whether a live variant needs volumes that lose unsynced writes, and can have them. If not, its report has a doubt. */
async function hasCrashTests(variant: Variant): Promise<boolean> {
  if (!testsPowerLoss(variant) || await findFuseProblem() !== null) return false;
  const asked = variant.cluster?.request.runtime ?? "auto";
  return (asked === "auto" ? (await chooseRuntime(asked)).runtime : asked) === "container";
}

/** Returns the cluster that a file without `cluster` runs on, or null if each run creates one. */
async function chooseExisting(
  { file, variants }: Experiment,
  { subject = "sauropod", virtual, against, name }: PipelineOptions,
): Promise<ClusterSpec | null> {
  const isDescribed = variants.every(({ cluster }) => cluster !== null);
  if (virtual && name !== undefined) throw usageError("--virtual simulates the file's cluster: leave out --name");
  if (against !== undefined && !isDescribed) throw usageError(`--against ${against} needs a cluster in ${file}`);
  if (virtual || subject !== "sauropod") return null;
  requireUnix("A live experiment");
  if (isDescribed && name === undefined) return null;
  const spec = await readSpec(checkClusterName(name ?? "default"));
  if (spec === null || !isDescribed) return spec;
  throw usageError(`Cluster "${name}" exists, but ${file} describes a cluster of its own`, {
    hint: "leave out --name, or the file's cluster",
  });
}

/** @throws CliError with every problem that shows without a cluster */
export async function requireSound({ file }: Pick<Experiment, "file">, groups: readonly RunGroup[]): Promise<void> {
  const problems: string[] = [];
  for (const { variant, system } of groups) {
    if (variant.cluster === null || system === "context") continue;
    const { line, request } = variant.cluster;
    const unfit = { live: () => [], virtual: virtualProblems, kubernetes: kubernetesProblems }[system](variant.cluster);
    if (system !== "virtual" && request.workers > maxWorkers) {
      unfit.push(`a live cluster takes at most ${maxWorkers} workers, and --virtual more`);
    }
    const own = [...subjectProblems(variant.cluster, system), ...unfit].map((why) => `line ${line}: cluster: ${why}`);
    problems.push(...own.length > 0 ? own : await problemsOf(variant, expectedCluster(request, system), system));
  }
  if (problems.length > 0) throw experimentError(file, problems);
}

function liveSubjectOf(
  { variant, variant: { cluster }, system }: RunGroup,
  existing: ClusterSpec | null,
  { subject, name, signal }: PipelineOptions & { readonly signal: AbortSignal },
): Promise<Subject> {
  const platform = cliPlatform();
  if (cluster === null) return existingSubject(must(existing, "a variant has a cluster, or one exists"), platform);
  const expected = expectedCluster(cluster.request, system);
  const context = contextOf(subject);
  if (context !== undefined) return contextSubject(context, expected, variant, platform);
  if (system === "kubernetes") return kubernetesSubject(expected, cluster, signal, platform);
  if (cluster.subject === "etcd") return etcdSubject(expected, platform);
  if (cluster.subject === "machines") return machinesSubject(expected, signal, platform);
  const own = cluster.given.includes("name") ? cluster.request.name : `chaos-${platform.random.uuid().slice(0, 8)}`;
  return temporarySubject(cluster, name ?? own, platform);
}
