import { ignoredText } from "../experiments/explore/state.ts";
import { asRecord, items } from "../api/json_value.ts";
import { featuresOf } from "../api/versions/mod.ts";
import { errorMessage } from "../base/errors.ts";
import type { EnvtestMode } from "../cluster/model/mod.ts";
import { createTestKeys } from "../cluster/compat/envtest/mod.ts";
import {
  CliError,
  exitCode,
  onSignals,
  readUserFile,
  requireUnix,
  requireWritableFile,
  usageError,
  writeUserFile,
} from "../cluster/system/mod.ts";
import { explore } from "../experiments/explore/explore.ts";
import { type Fault, readFault } from "../experiments/explore/faults.ts";
import { operatorUser } from "../experiments/explore/injector.ts";
import { coverageText, findingText, junitXml, type Report } from "../experiments/explore/report.ts";
import { readScenario } from "../experiments/explore/scenario.ts";
import { ResultSaver } from "../experiments/report/output_files.ts";
import { createDenoPlatform } from "../platform/deno/mod.ts";
import { ok, print, printFailure, printNote, printProgress, progressLine } from "./output.ts";
import { resolveVersionSettings } from "../cluster/options/mod.ts";

interface ExploreFlags {
  readonly setup: string;
  readonly crds: string | undefined;
  readonly showIgnored: boolean;
  readonly runs: number;
  readonly seed: number;
  readonly jobs: number;
  readonly mode: EnvtestMode;
  readonly kubernetesVersion: string | undefined;
  readonly rest: number;
  readonly settle: number;
  readonly wait: number;
  readonly allowCrashes: boolean;
  readonly save: string;
  readonly replay: string | undefined;
  readonly junit: string | undefined;
  readonly operator: readonly string[];
}

const failureFormat = 1;
const maskedShownMax = 5;

export async function exploreOperator(request: ExploreFlags): Promise<number> {
  requireUnix("explore");
  const { runs, seed, jobs, mode, junit, save } = request;
  for (const flag of ["jobs", "rest", "settle", "wait"] as const) {
    if (request[flag] <= 0) throw usageError(`--${flag} must be above 0`);
  }
  const scenario = await readScenario(request.setup, request.crds);
  const replay = request.replay === undefined ? null : await readFailure(request.replay, scenario.steps.length);
  if (junit !== undefined) await requireWritableFile(junit);
  const interrupted = new AbortController();
  using _signals = onSignals(() => interrupted.abort(new CliError(exitCode.interrupted, "Interrupted")), [
    "SIGINT",
    "SIGTERM",
    "SIGHUP",
  ]);
  const directory = await Deno.makeTempDir({ prefix: "sauropod-explore-" });
  const line = progressLine();
  const startedMs = performance.now();
  let report: Report;
  try {
    report = await explore({
      scenario,
      runs,
      seed,
      jobs,
      mode,
      replay,
      directory,
      restMs: request.rest,
      settleMs: request.settle,
      waitMs: request.wait,
      features: featuresOf(resolveVersionSettings(request, printNote)),
      command: request.operator,
      allowCrashes: request.allowCrashes,
      keys: await createTestKeys(operatorUser),
      signal: interrupted.signal,
      onProgress(text, isMilestone) {
        if (!isMilestone) return line.show(text);
        line.clear();
        printProgress(text);
      },
    }, createDenoPlatform({ component: "explore", logSink() {} }));
  } finally {
    line.clear();
    await Deno.remove(directory, { recursive: true });
  }
  const { finding, masked, records } = report;
  if (request.showIgnored) print(ignoredText(scenario.ignore, masked));
  else if (masked.length > 0) {
    const more = masked.length > maskedShownMax
      ? ` and ${masked.length - maskedShownMax} more (see --show-ignored)`
      : "";
    printNote(
      `Not compared, because they differ without faults too: ${masked.slice(0, maskedShownMax).join(", ")}${more}`,
    );
  }
  const runSummary = `${records.length} runs, ${Math.round((performance.now() - startedMs) / 1000)} s`;
  if (finding === null) ok(`No bug found (${runSummary}): ${coverageText(report)}`);
  else {
    print(findingText(finding));
    printFailure(`Found a bug (${runSummary})`);
  }
  const saver = new ResultSaver();
  if (junit !== undefined) await saver.save(() => writeText(junit, junitXml(report, request.setup)));
  if (finding !== null && replay === null) {
    const saved = JSON.stringify({ format: failureFormat, faults: finding.faults });
    await writeText(save, `${saved}\n`).then(
      () => printNote(`to run it again, add --replay ${save}`),
      (error) => printNote(`${errorMessage(error)}; to run it again, give --replay a file with ${saved}`),
    );
  }
  saver.requireSaved();
  return finding === null ? exitCode.ok : exitCode.violated;
}

function writeText(path: string, text: string): Promise<void> {
  return writeUserFile(path, new Blob([text]).stream());
}

async function readFailure(file: string, steps: number): Promise<Fault[]> {
  const content = await readUserFile(file);
  const saved = asRecord(await new Response(content).json().catch(() => null));
  const faults = items(saved.faults).flatMap((each) => readFault(asRecord(each)) ?? []);
  if (saved.format !== failureFormat || !Array.isArray(saved.faults) || faults.length < saved.faults.length) {
    throw usageError(`${file} is not a failure that this version of explore has saved`);
  }
  if (faults.some(({ step }) => step > steps)) {
    throw usageError(`${file} belongs to a scenario with more than ${steps} steps`);
  }
  return faults;
}
