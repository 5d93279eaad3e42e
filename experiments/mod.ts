/** Experiments for programs. */
import type { ExperimentReport } from "./analysis/report.ts";
import type { ExperimentOptions } from "./run_experiment.ts";

export type { ExperimentReport } from "./analysis/report.ts";
export type { ExperimentOptions, ExperimentProgress } from "./run_experiment.ts";

/**
 * Runs an experiment as `chaos run` does, and resolves with its report, whose `green` is the verdict.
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
  // The pipeline is loaded on first use, because most programs only start clusters.
  return await (await import("./for_programs.ts")).runForProgram(experiment, options);
}
