/** The survey of files or of a cluster, in several threads. */
import { relative, resolve } from "node:path";
import { must } from "../../base/assert.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { CliError, exitCode, isStream, usageError } from "../../cluster/system/mod.ts";
import { sentenceOf } from "../capacity/portable.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import type { ClusterDescription } from "../engine/experiment_file/types.ts";
import { pauses } from "../engine/measurement/pauses.ts";
import { requireSound } from "../engine/pipeline.ts";
import { groupsOf } from "../engine/plan/runs.ts";
import { createThreadPool } from "../engine/run/virtual_runs.ts";
import {
  type ClusterSource,
  type ManifestOptions,
  readCluster,
  readObjects,
  requireChartForValues,
  standardInput,
} from "../input/mod.ts";
import type { QuestionOptions } from "../model/question_options.ts";
import type { Fields } from "./input/application.ts";
import { type SurveyInput, surveyInputOf } from "./input/input.ts";
import { readForCluster } from "./release.ts";
import { judge, type JudgeOptions, type SurveyResult } from "./survey.ts";

export interface SurveyOptions extends JudgeOptions, ManifestOptions, Pick<QuestionOptions, "resetValues"> {
  /** Files, directories, kustomizations and charts, or `-` for standard input. */
  readonly paths: readonly string[];
  /** The cluster whose nodes replace the stand-in ones. Without `paths`, its own workloads are judged. */
  readonly cluster?: ClusterSource | undefined;
  readonly controlPlanes: number;
  readonly workers: number;
  readonly zones: number;
  readonly timers: string;
  /** The directory that the findings' files will be in, to which their paths are relative. */
  readonly out: string;
}

/** @throws CliError */
async function readSurveyInput(options: SurveyOptions): Promise<SurveyInput> {
  const { controlPlanes, workers, zones, timers, cluster: source } = options;
  const paths = [...new Set(options.paths)];
  const isPiped = source !== undefined && "file" in source && source.file === standardInput.path;
  if (isPiped && paths.includes(standardInput.path)) throw usageError("Only one of -f and --cluster can be -");
  // A real cluster's control plane is not part of its dump, so none is lost.
  const fields = source === undefined ? { controlPlanes, workers, zones, timers } : { controlPlanes: 1, timers };
  const plain = await plainCluster(fields);
  if (paths.length === 0 && options.namespace !== undefined) {
    throw usageError("--namespace needs -f", {
      hint: `--only namespace/${options.namespace} limits a cluster's survey`,
    });
  }
  await requireChartForValues(paths, options);
  const isForInstallation = paths.length > 0;
  const dump = source &&
    await readCluster("file" in source ? source : { ...source, isForInstallation }, {
      recursive: options.recursive,
      isForInstallation,
    });
  const objects = dump !== undefined && paths.length > 0
    ? await readForCluster(dump, { ...options, add: paths })
    : { dump, read: await readObjects(paths.map((path) => ({ path })), {}, options) };
  const pathOf = (path: string) => relative(resolve(options.out), resolve(path)) || ".";
  const streams = new Set<string>();
  for (const path of [...paths, ...options.values ?? [], ...source && "file" in source ? [source.file] : []]) {
    if (await isStream(path)) streams.add(path);
  }
  return surveyInputOf({
    paths,
    streams,
    ...objects,
    options,
    plain,
    fields,
    source,
    pathOf,
    fullSimulation: options.fullSimulation,
  });
}

/** Returns the cluster that these fields of an experiment describe. @throws CliError */
export async function plainCluster(fields: Fields): Promise<ClusterDescription> {
  const file = JSON.stringify({ ...experimentFormat, cluster: fields, steps: [{ sleep: "1s" }] });
  const experiment = await readExperiment(file, "the survey");
  await requireSound(experiment, groupsOf(experiment, ["virtual"]));
  return must(experiment.variants[0]?.cluster, "the file has a cluster");
}

/** A thread is worth its start-up, which compiles the simulator again, for this many pods. */
const podsPerThread = 200;

/** @throws CliError if the input is invalid, has no workload, or does not become ready */
export async function survey(options: SurveyOptions): Promise<SurveyResult> {
  const input = await readSurveyInput(options);
  // Only a few small copies of a running cluster's workloads are simulated.
  const pods = input.isRunning
    ? 0
    : input.application.workloads.reduce((sum, { replicas }) => sum + (replicas ?? 1), 0);
  using pool = createThreadPool(options.fullSimulation ? Infinity : Math.floor(pods / podsPerThread));
  try {
    return await judge(input, { ...options, pause: pauses() }, { paths: options.paths, pool, version: ownVersion() });
  } catch (cause) {
    if (!(cause instanceof CliError) || cause.code !== exitCode.usage || !input.remarks?.length) throw cause;
    // There is no report, and a remark may be the reason why the application does not start.
    const hint = [cause.hint ?? [], input.remarks.map(sentenceOf)].flat().join(" ");
    throw usageError(cause.message, { hint, cause });
  }
}
