/** Checks the flags that every use of `bench` shares, before its input is read. */
import { featuresOf } from "../../api/versions/mod.ts";
import { resolveVersionSettings } from "../../cluster/options/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { createClock } from "../../platform/deno/clock.ts";
import { createUserModules } from "../../platform/deno/user_modules.ts";
import { pauses } from "../engine/measurement/pauses.ts";
import { kubeconfigFlagOf } from "../input/kubeconfig_source.ts";
import type { DoubtCode } from "../report/doubts.ts";
import type { ResultSaver } from "../report/output_files.ts";
import { type ContenderOptions, contendersOf } from "./choose_contenders.ts";
import { type Contender, hasQueue } from "./contenders.ts";
import { curveFlagOf, type CurveOptions, type InputOptions } from "./input/options.ts";
import { questionFlagOf } from "./input/question.ts";
import * as limits from "./limits.ts";
import type { BenchRun } from "./report/types.ts";
import type { VirtualDeps } from "./virtual/run.ts";

export interface BenchOptions extends InputOptions, ContenderOptions, CurveOptions {
  readonly repeat?: number | undefined;
  readonly seed?: number | undefined;
  readonly out?: string | undefined;
  readonly accept?: readonly DoubtCode[] | undefined;
}

export interface BenchHooks {
  /** Without it, a failure to write into `out` ends the benchmark. */
  readonly saver?: ResultSaver | undefined;
  /** Ends the benchmark early. It then cleans up, and reports what it has. */
  readonly signal: AbortSignal;
  /** Receives a line about the present run, as often as it changes. */
  readonly onStatus: (text: string) => void;
  /** Receives each run of a benchmark, but none of a question. @param runs the number of all runs, or null during a search */
  readonly onFinished: (result: BenchRun, runs: number | null, label: string) => void;
}

export interface BenchSetup extends Pick<BenchHooks, "saver"> {
  readonly options: BenchOptions;
  readonly versionSettings: ReturnType<typeof resolveVersionSettings>;
  readonly contenders: readonly Contender[];
  readonly notes: readonly string[];
}

/** @throws CliError */
export async function setupOf(given: BenchOptions): Promise<BenchSetup> {
  // A cluster's kubeconfig never starts a live run, which could be mistaken for one on that cluster.
  const virtualFlag = questionFlagOf(given) ?? kubeconfigFlagOf(given);
  const options = virtualFlag === undefined ? given : { ...given, virtual: true };
  const notes: string[] = [];
  const versionSettings = resolveVersionSettings(options, (line) => notes.push(line));
  const contenders = await contendersOf(options, virtualFlag, notes);
  const curveFlag = curveFlagOf(options);
  if (curveFlag !== undefined) {
    checkCurve(curveFlag, virtualFlag ?? (options.virtual ? "--virtual" : undefined), contenders);
  }
  return { options, versionSettings, contenders, notes };
}

/** @throws CliError */
export function checkRunCount(count: number): void {
  if (count > limits.maxRuns) throw usageError(`Too many runs: the limit is ${limits.maxRuns}`);
}

/** Returns the error for a queue policy or a scheduler file whose input has no single stream of jobs. */
export function needsJobsError(contender: Contender): Error {
  const kind = hasQueue(contender) ? "queue policy" : "scheduler file";
  return usageError(
    `${contender.label ?? contender.name} is a ${kind}, which needs jobs that arrive one after the other`,
    {
      hint: "give a trace, or --pods with --rate and --lifetime",
    },
  );
}

/** @param onStatus receives the progress of the run */
export function virtualDepsOf(
  { versionSettings }: BenchSetup,
  signal: AbortSignal,
  onStatus: (text: string) => void,
): VirtualDeps {
  return {
    features: featuresOf(versionSettings),
    modules: createUserModules(),
    clock: createClock(),
    signal,
    pause: pauses((share) =>
      onStatus(share === undefined ? "placing pods" : `${Math.floor(100 * share)} % of the pods have arrived`)
    ),
  };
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
