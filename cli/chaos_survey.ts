/** Implements `chaos survey`. */
import { ValueError } from "../base/values/mod.ts";
import { exitCode, mayExist, readUserFile, usageError } from "../cluster/system/mod.ts";
import { isDoubtCode, parseDoubtCode } from "../experiments/report/doubts.ts";
import { defaultTextWidth } from "../experiments/report/text.ts";
import { kubeconfigFlagOf } from "../experiments/input/kubeconfig_source.ts";
import type { ManifestOptions } from "../experiments/input/mod.ts";
import { ResultSaver, writeFiles } from "../experiments/report/output_files.ts";
import { type Accepted, parseAccepted } from "../experiments/survey/accepted.ts";
import { survey, type SurveyOptions } from "../experiments/survey/of_files.ts";
import { surveyFiles, surveyPage } from "../experiments/survey/report/files.ts";
import { surveyText } from "../experiments/survey/report/text.ts";
import { runInterruptible } from "./interruptible.ts";
import { print, printNote, progressLine } from "./output.ts";
import { terminalWidth } from "./terminal_width.ts";

export interface ChaosSurveyOptions
  extends
    Pick<SurveyOptions, "paths" | "timers" | "seed" | "fullSimulation" | "only" | "failOn" | "resetValues">,
    ManifestOptions {
  readonly workers: number | undefined;
  readonly zones: number | undefined;
  readonly controlPlanes: number | undefined;
  readonly cluster: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly accept: readonly string[] | undefined;
  readonly out: string | undefined;
  readonly output: "text" | "json";
}

/** The directory of the findings' files without `--out`. It is created only if there are findings. */
const defaultDirectory = "sauropod-survey";
/** A log, unlike a terminal, gets a line of progress only this often. */
const logEveryMs = 10_000;
const progressCheckMs = 250;

/** @return the exit code */
export async function chaosSurvey(options: ChaosSurveyOptions): Promise<number> {
  const { out = defaultDirectory, workers = 6, zones = 3, controlPlanes = 3, accept = [] } = options;
  const cluster = clusterSourceOf(options);
  const accepted = (await Promise.all(accept.map(readAccepted))).flat();
  return await runInterruptible(async (signal) => {
    printNote("trying every single loss");
    const line = repeatedProgress("reading and preparing the input");
    const onProgress = (done: number, all: number, what: string) => line.show(`${done} of ${all} ${what}`);
    const resolved = { ...options, out, workers, zones, controlPlanes, cluster, accepted, signal, onProgress };
    const { inputFiles, overview, ...report } = await survey(resolved).finally(line.clear);
    const hasPage = options.out !== undefined;
    const width = terminalWidth(defaultTextWidth);
    print(
      options.output === "json"
        ? JSON.stringify(report, null, 2)
        : surveyText({ ...report, overview }, { out, hasPage, width }),
    );
    const ofFindings = report.findings.flatMap(({ experiment, patch }) => [experiment, ...patch?.files ?? []]);
    const files = {
      ...inputFiles,
      ...Object.fromEntries(ofFindings.map(({ name, text }) => [name, text])),
      // The text leaves the details of the findings to the page, so that is written without --out too.
      ...options.out !== undefined ? surveyFiles(report, out) : report.findings.length > 0 && surveyPage(report, out),
    };
    const saver = new ResultSaver();
    if (Object.keys(files).length > 0) await saver.save(() => writeFiles(out, files));
    saver.requireSaved();
    return report.interrupted ? exitCode.interrupted : report.green ? exitCode.ok : exitCode.violated;
  });
}

/** @param word codes with commas between them, or the path of a file @throws CliError */
async function readAccepted(word: string): Promise<Accepted[]> {
  const codes = word.split(",").map((each) => each.trim());
  const isFile = !codes.every(isDoubtCode) && (word === "-" || /[./\\]/.test(word) || await mayExist(word));
  if (isFile) return parseAccepted(await readUserFile(word), word);
  try {
    return codes.map((text) => ({
      object: undefined,
      cause: undefined,
      code: parseDoubtCode(text),
      reason: "",
      line: 0,
    }));
  } catch (cause) {
    throw cause instanceof ValueError
      ? usageError(`--accept ${word} names no file. ${cause.message}`, { cause })
      : cause;
  }
}

/** Returns a progress line that repeats its latest text, so that a log is not silent during one long step. */
function repeatedProgress(first: string): ReturnType<typeof progressLine> {
  const line = progressLine({ logEveryMs });
  let latest = first;
  // A terminal keeps its line, and may be showing the prompt of a credential plug-in.
  const timer = Deno.stderr.isTerminal() ? undefined : setInterval(() => line.show(latest), progressCheckMs);
  return {
    show(text) {
      latest = text;
      line.show(text);
    },
    clear() {
      clearInterval(timer);
      line.clear();
    },
  };
}

/** @throws CliError if the flags contradict each other */
function clusterSourceOf(options: ChaosSurveyOptions): SurveyOptions["cluster"] {
  const { paths, cluster, kubeconfig, context, workers, zones, controlPlanes } = options;
  const flag = kubeconfigFlagOf(options);
  if (cluster !== undefined && flag !== undefined) throw usageError(`Give either --cluster or ${flag}`);
  const source = flag !== undefined ? { kubeconfig, context } : cluster !== undefined ? { file: cluster } : undefined;
  if (source === undefined && paths.length === 0) {
    throw usageError("A survey needs -f with manifests, or --cluster or --kubeconfig with a cluster");
  }
  if (source !== undefined && (workers ?? zones ?? controlPlanes) !== undefined) {
    throw usageError("The cluster gives the nodes: leave out --workers, --zones and --control-planes");
  }
  return source;
}
