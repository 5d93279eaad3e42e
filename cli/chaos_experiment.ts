/** Implements `chaos run FILE`. */
import {
  decodeUserText,
  exitCode,
  readBounded,
  readUserFile,
  residentBytes,
  toAbsolutePath,
  usageError,
} from "../cluster/system/mod.ts";
import type { ExperimentReport } from "../experiments/engine/analysis/report.ts";
import { readExperiment } from "../experiments/engine/experiment_file/read.ts";
import type { Experiment } from "../experiments/engine/experiment_file/types.ts";
import { maxRuns } from "../experiments/engine/limits.ts";
import { type ExperimentProgress, type PipelineOptions, runPipeline } from "../experiments/engine/pipeline.ts";
import { checksText } from "../experiments/engine/report/history.ts";
import { experimentHtml } from "../experiments/engine/report/html.ts";
import { standardInput } from "../experiments/engine/report/junit.ts";
import { runTitle } from "../experiments/engine/report/tables.ts";
import { experimentText } from "../experiments/engine/report/text.ts";
import type { ManifestOptions } from "../experiments/input/mod.ts";
import { ResultSaver } from "../experiments/report/output_files.ts";
import { defaultTextWidth, oneLine, timeText } from "../experiments/report/text.ts";
import { reexecInOwnNetwork } from "./chaos_machines.ts";
import { runInterruptible } from "./interruptible.ts";
import { offerCleanUp } from "./killed_runs.ts";
import { ok, print, printFailure, printNote, printProgress } from "./output.ts";
import { terminalWidth } from "./terminal_width.ts";
import { fetchImages } from "./up.ts";

export interface OutputOptions extends Pick<PipelineOptions, "accept"> {
  readonly out: string | undefined;
  readonly output: "text" | "json";
  readonly json: string | undefined;
  readonly report: string | undefined;
}

export interface ChaosExperimentOptions
  extends
    Pick<PipelineOptions, "subject" | "virtual" | "fullSimulation" | "against" | "name">,
    ManifestOptions,
    OutputOptions {
  readonly cleanUp: boolean;
  /** They replace the file's. */
  readonly seed: number | undefined;
  readonly repeat: number | undefined;
}

/** The outcome of the command is the value for `--json` and `-o json`, if there is one, and the exit code. */
export interface Outcome {
  readonly json: object | undefined;
  readonly code: number;
}

/** @return the exit code */
export async function chaosExperiment(path: string, options: ChaosExperimentOptions): Promise<number> {
  const file = path === "-" ? standardInput : path;
  const source = path === "-"
    ? decodeUserText(await readBounded(Deno.stdin.readable, file), file)
    : await readUserFile(path);
  const read = await readExperiment(source, file, options);
  const { seed = read.seed, repeat = read.repeat, subject, virtual, fullSimulation, against, name, out } = options;
  if (repeat * read.variants.length > maxRuns) throw usageError(`Too many runs: the limit is ${maxRuns}`);
  // The process that runs on machines takes the end of its input for the end of its parent.
  if (path === "-" && needsMachines(read)) throw usageError("An experiment on machines must be in a file");
  await offerCleanUp(subject, options.cleanUp);
  return await runAndReport(
    { ...read, seed, repeat },
    { subject, virtual, fullSimulation, against, name, out },
    options,
    wholeReport,
  );
}

/** Returns the outcome of a command whose JSON is report.json. */
export function wholeReport(report: ExperimentReport): Outcome {
  return {
    json: report,
    code: report.interrupted ? exitCode.interrupted : report.green ? exitCode.ok : exitCode.violated,
  };
}

/** Runs an experiment, and prints and writes its report. @return the exit code */
export async function runAndReport(
  experiment: Experiment,
  pipeline: Pick<PipelineOptions, "subject" | "virtual" | "fullSimulation" | "against" | "name" | "out">,
  options: OutputOptions,
  outcomeOf: (report: ExperimentReport) => Outcome,
): Promise<number> {
  const childCode = needsMachines(experiment) && !pipeline.virtual ? await reexecInOwnNetwork() : null;
  if (childCode !== null) return childCode;
  // The paths are resolved first, because traffic to the store changes the working directory.
  const paths = { html: toAbsolutePath(options.report), json: toAbsolutePath(options.json) };
  return await runInterruptible(async (signal) => {
    const saver = new ResultSaver();
    const report = await runPipeline(
      experiment,
      { ...pipeline, accept: options.accept, saver, signal, onProgress },
      fetchImages,
    );
    await saver.save(async () => paths.html && await Deno.writeTextFile(paths.html, experimentHtml(report)));
    if (options.output === "text") print(experimentText(report, terminalWidth(defaultTextWidth)));
    const outcome = outcomeOf(report);
    if (outcome.json !== undefined) {
      const json = JSON.stringify(outcome.json, null, 2);
      await saver.save(async () => paths.json && await Deno.writeTextFile(paths.json, json + "\n"));
      if (options.output === "json") print(json);
    }
    saver.requireSaved();
    if (paths.html !== undefined) printNote(`report: ${paths.html}`);
    if (options.out !== undefined) printNote(`report: ${options.out}/report.html`);
    return outcome.code;
  });
}

function needsMachines({ variants }: Experiment): boolean {
  return variants.some(({ cluster }) => cluster?.subject === "machines");
}

/** The events of a live run that are shown as they happen. */
const shownEvents: readonly string[] = ["fault", "step", "healed", "NotReady", "leader elected"];

function onProgress(progress: ExperimentProgress): void {
  if (progress.kind === "started") {
    printNote(
      oneLine(
        `run ${progress.run} of ${progress.runs} on cluster ${progress.cluster}, seed ${progress.seed} ${progress.variant}`,
      ).trim(),
    );
  } else if (progress.kind === "event") {
    const { atMs, event, object } = progress.event;
    if (shownEvents.includes(event)) {
      printProgress(`   ${timeText(atMs).padStart(8)}  ${oneLine(`${event} ${object}`)}`);
    }
  } else if (progress.kind === "waiting") {
    printNote(oneLine(`waiting for ${progress.what}`));
  } else if (progress.kind === "checked") {
    printNote(`${checksText(progress.checks)}, ${Math.round(residentBytes(Deno.pid) / 2 ** 20)} MB`);
  } else if (progress.kind === "finished") {
    const { traffic, problems, availability } = progress.result;
    const failed = traffic.reduce((sum, each) => sum + each.failed, 0);
    const lost = traffic.reduce((sum, each) => sum + (each.lost ?? 0), 0);
    const downMs = Math.max(0, ...Object.values(availability ?? {}).map(({ downMs }) => downMs));
    const ofProbes = downMs === 0 ? "no probe was down" : `a probe was down for ${timeText(downMs)}`;
    const figures = `${availability ? ofProbes : `${failed} requests failed`}${
      lost === 0 ? "" : `, and ${lost} acknowledged writes are lost`
    }`;
    (problems.length === 0 ? ok : printFailure)(
      oneLine(`${runTitle(progress.result)} of ${progress.runs}: ${problems[0] ?? figures}`),
    );
  }
}
