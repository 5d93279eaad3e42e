/** Experiments for programs. A child process runs each, so this file works on Node as well as on Deno. */
import * as shape from "../base/validation/shapes.ts";
import type { ExperimentReport } from "./engine/analysis/report.ts";
import { reportOfVerb } from "./engine/run_cli.ts";
import type { SubjectChoice } from "./engine/subjects/choice.ts";

export type { ExperimentReport };
export { type BenchmarkOptions, type BenchReport, runBenchmark } from "./bench/api.ts";

/** The flags of `chaos run FILE`. */
export interface ExperimentOptions {
  /** The system on which the experiment runs. Defaults to `sauropod`. */
  readonly subject?: SubjectChoice;
  /** With `context/NAME`, first removes what killed runs have left there. By default it is kept. */
  readonly cleanUp?: boolean;
  /** Runs in virtual time, on a simulated cluster. By default the run is live. */
  readonly virtual?: boolean;
  /** With `virtual`, runs the full simulation. By default the abridged one runs where it can. */
  readonly fullSimulation?: boolean;
  /** Also runs the experiment on Kubernetes, for comparison. By default only Sauropod runs. */
  readonly against?: "kubernetes";
  /** The cluster to use if the experiment has no `cluster` of its own. Defaults to `default`. */
  readonly name?: string;
  /** A directory for the files of the report. By default no file is written. */
  readonly out?: string;
  /** The seed of the first run. Defaults to the file's `seed`, or else 1. */
  readonly seed?: number;
  /** The number of runs of each variant. Defaults to the file's `repeat`, or else 1. */
  readonly repeat?: number;
  /** The codes of doubts that do not change the verdict, beside those of the file's `accept`. By default there are none. */
  readonly accept?: readonly string[];
  /** Ends the experiment early. It then heals, cleans up and reports what it has. */
  readonly signal?: AbortSignal;
}

const optionsShape = shape.objectOf<ExperimentOptions>({}, {
  subject: shape.satisfying("a string", (value): value is SubjectChoice => typeof value === "string"),
  cleanUp: shape.boolean,
  virtual: shape.boolean,
  fullSimulation: shape.boolean,
  against: shape.oneOf(["kubernetes"]),
  name: shape.text,
  out: shape.text,
  seed: shape.number,
  repeat: shape.number,
  accept: shape.list(shape.text),
  signal: shape.satisfying("an AbortSignal", (value) => value instanceof AbortSignal),
});

/**
 * Runs an experiment as `chaos run` does, and resolves with its report, with its `verdict`. It rejects if the
 * experiment is invalid or its cluster does not start. By default each variant runs once, live, with seed 1, unless
 * the experiment says otherwise, and no file is written.
 * @param experiment the path of a file, or its fields, in which `apiVersion` and `kind` may be left out
 * @example
 * ```ts
 * import { runExperiment } from "sauropod";
 * const report = await runExperiment("examples/experiments/zone.yaml", { virtual: true });
 * console.log(report.green, report.variants[0]?.traffic[0]?.outageMs);
 * ```
 */
export async function runExperiment(
  experiment: string | Readonly<Record<string, unknown>>,
  options: ExperimentOptions = {},
): Promise<ExperimentReport> {
  const problem = shape.problemOf(optionsShape, options);
  if (problem !== null) throw new TypeError(`Invalid options of runExperiment: ${problem}`);
  const { signal, virtual, fullSimulation, cleanUp, accept = [], ...values } = options;
  const flags = Object.entries(values).flatMap(([name, value]) => value === undefined ? [] : [`--${name}=${value}`]);
  flags.push(...accept.map((code) => `--accept=${code}`));
  if (cleanUp) flags.push("--clean-up");
  if (fullSimulation) flags.push("--full-simulation");
  const isFile = typeof experiment === "string";
  // A bare word could be the name of a built-in scenario.
  const file = isFile ? experiment.replace(/^(?!\/)(?=-|[^./]*$)/, "./") : "-";
  const fields = isFile
    ? ""
    : JSON.stringify({ apiVersion: "sauropod.dev/v1alpha1", kind: "Experiment", ...experiment }, null, 2);
  const args = ["chaos", "run", file, "--output=json", ...virtual ? ["--virtual"] : [], ...flags];
  return await reportOfVerb(args, fields, signal);
}
