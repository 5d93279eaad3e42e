/** Implements `chaos run FILE`. */
import {
  decodeUserText,
  exitCode,
  readBounded,
  readUserFile,
  toAbsolutePath,
  usageError,
} from "../cluster/system/mod.ts";
import { readExperiment } from "../experiments/engine/file/read.ts";
import { maxRuns } from "../experiments/engine/limits.ts";
import { experimentHtml } from "../experiments/engine/report/html.ts";
import { standardInput } from "../experiments/engine/report/junit.ts";
import { runTitle, timeText } from "../experiments/engine/report/tables.ts";
import { experimentText, oneLine } from "../experiments/engine/report/text.ts";
import { type ExperimentProgress, type PipelineOptions, runPipeline } from "../experiments/engine/pipeline.ts";
import { runInterruptible } from "./interruptible.ts";
import { ok, print, printFailure, printNote, printProgress } from "./output.ts";
import { fetchImages } from "./up.ts";

export interface ChaosExperimentOptions extends Pick<PipelineOptions, "virtual" | "against" | "name" | "out"> {
  /** They replace the file's. */
  readonly seed: number | undefined;
  readonly repeat: number | undefined;
  readonly output: "text" | "json";
  readonly json: string | undefined;
  readonly report: string | undefined;
}

/** @return the exit code */
export async function chaosExperiment(path: string, options: ChaosExperimentOptions): Promise<number> {
  const file = path === "-" ? standardInput : path;
  const source = path === "-"
    ? decodeUserText(await readBounded(Deno.stdin.readable, file), file)
    : await readUserFile(path);
  const read = await readExperiment(source, file);
  const { seed = read.seed, repeat = read.repeat, virtual, against, name, out } = options;
  if (repeat * read.variants.length > maxRuns) throw usageError(`Too many runs: the limit is ${maxRuns}`);
  const paths = { html: toAbsolutePath(options.report), json: toAbsolutePath(options.json) };
  return await runInterruptible(async (signal) => {
    const report = await runPipeline(
      { ...read, seed, repeat },
      { virtual, against, name, out, signal, onProgress },
      fetchImages,
    );
    const json = JSON.stringify(report, null, 2);
    if (paths.json !== undefined) await Deno.writeTextFile(paths.json, json + "\n");
    if (paths.html !== undefined) await Deno.writeTextFile(paths.html, experimentHtml(report));
    print(options.output === "json" ? json : experimentText(report));
    if (out !== undefined) printNote(`report: ${out}/report.html`);
    return report.interrupted ? exitCode.interrupted : report.green ? exitCode.ok : exitCode.violated;
  });
}

/** The events of a live run that are shown as they happen. */
const shownEvents: readonly string[] = ["fault", "step", "healed", "NotReady", "leader elected"];

function onProgress(progress: ExperimentProgress): void {
  if (progress.kind === "started") {
    printNote(
      oneLine(`run ${progress.run} of ${progress.runs} on cluster ${progress.cluster} ${progress.variant}`).trim(),
    );
  } else if (progress.kind === "event") {
    const { atMs, event, object } = progress.event;
    if (shownEvents.includes(event)) {
      printProgress(`   ${timeText(atMs).padStart(8)}  ${oneLine(`${event} ${object}`)}`);
    }
  } else {
    const { traffic, problems } = progress.result;
    const failed = traffic.reduce((sum, each) => sum + each.failed, 0);
    (problems.length === 0 ? ok : printFailure)(
      oneLine(`${runTitle(progress.result)} of ${progress.runs}: ${problems[0] ?? `${failed} requests failed`}`),
    );
  }
}
