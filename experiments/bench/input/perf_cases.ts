/** Makes the cases of a scheduler_perf file. */
import type { BenchInput } from "./cases.ts";
import { type InputOptions, refuse } from "./options.ts";

export async function readPerfCases(file: string, options: InputOptions): Promise<BenchInput> {
  refuse(
    options,
    [
      "nodesFile",
      "nodes",
      "nodeShape",
      "zones",
      "pods",
      "requests",
      "inflate",
      "columns",
      "speed",
      "skipBadRows",
      "loadFactor",
      "splitJobs",
    ],
    `goes without a scheduler_perf file: ${file} has its own nodes and pods`,
  );
  if (options.rate === undefined) refuse(options, ["arrivals"], "needs a --rate");
  const { readPerfConfig, withPacing } = await import("./perf/config.ts");
  const { loadFactor: _refused, ...perfOptions } = options;
  const { workloads, skipped, notes } = await readPerfConfig(file, perfOptions);
  const cases = workloads.map((each) => ({
    name: each.name,
    workloadFor: (seed: number) => withPacing(each, perfOptions, seed),
  }));
  return { cases, skipped, notes };
}
