/** Turns the input of `bench`, a file or flags, into workloads. */
import { usageError } from "../../../cluster/system/mod.ts";
import { kubeconfigFlagOf } from "../../input/kubeconfig_source.ts";
import type { ManifestOptions } from "../../input/mod.ts";
import type { BenchInput } from "./cases.ts";
import { drawnCases } from "./drawn_cases.ts";
import { type InputFile, readInputFile, readKubeconfigCluster } from "./files.ts";
import { type InputOptions, refuse, withoutUnsetSwitches } from "./options.ts";
import { readPerfCases } from "./perf_cases.ts";
import { traceCases } from "./trace_cases.ts";

/** @throws CliError for a bad file, or a flag that does not apply to it */
export async function readInput(options: InputOptions): Promise<BenchInput> {
  return await casesOf(await readSource(options), options);
}

/** Reads the file or the cluster that is the input, or returns null if there is none. @throws CliError */
export async function readSource(given: InputOptions): Promise<InputFile | null> {
  const options = withoutUnsetSwitches(given);
  const { kubeconfig, context } = options;
  const clusterFlag = kubeconfigFlagOf(options);
  if (clusterFlag !== undefined && options.input !== undefined) {
    throw usageError(`${clusterFlag} goes without a file: either it or ${options.input} is the input`, {
      hint: `to add an application to the cluster, give --add ${options.input}`,
    });
  }
  const manifestOptions = await manifestOptionsOfInput(options);
  return clusterFlag !== undefined
    ? await readKubeconfigCluster(kubeconfig, context, Boolean(options.add?.length))
    : options.input === undefined
    ? null
    : await readInputFile(options.input, (options.format ?? options.header) !== undefined, manifestOptions);
}

/** @throws CliError for a bad file, or a flag that does not apply to it */
export async function casesOf(input: InputFile | null, given: InputOptions): Promise<BenchInput> {
  const options = withoutUnsetSwitches(given);
  if (input?.format !== "manifests") {
    refuse(
      options,
      input?.format === "scheduler_perf" ? ["namespace", "recursive"] : ["recursive"],
      "is for manifests",
    );
  }
  if (input?.format === "scheduler_perf") return await readPerfCases(input.file, options);
  refuse(options, ["only", "labels"], "chooses among the cases of a scheduler_perf file");
  if (input !== null) refuse(options, ["requests"], `goes without a file: ${input.file} has the pods`);
  if (options.inflate !== undefined) {
    refuse(options, ["lifetime", "speed", "loadFactor"], "goes without --inflate, where no pod ends");
  }
  return await (input?.format === "table" ? traceCases(input, options) : drawnCases(input, options));
}

/** Returns the options that apply to the input rather than to `--add`. @throws CliError if they apply to neither */
async function manifestOptionsOfInput(options: InputOptions): Promise<ManifestOptions> {
  const { add = [], input, values, set, setString, releaseName, resetValues, recursive } = options;
  if ((values ?? set ?? setString ?? releaseName) !== undefined || resetValues) {
    const { requireChartForValues } = await import("../../input/mod.ts");
    await requireChartForValues(add.length > 0 || input === undefined ? add : [input], options);
  }
  return add.length > 0 ? { recursive, isForInstallation: true } : options;
}
