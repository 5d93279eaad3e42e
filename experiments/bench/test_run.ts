/** Runs a benchmark for a test, and returns its report and its files. */
import { runBench } from "../bench_command.ts";
import type { BenchReport } from "./report/types.ts";
import type { BenchOptions } from "./setup.ts";

export interface Outcome {
  readonly report: BenchReport;
  readonly files: Readonly<Record<string, string>>;
  /** The cells of `pods.csv` from `arrived_ms` to `preempted`, by the pod's name. */
  readonly pods: Readonly<Record<string, string>>;
}

/** Runs in virtual time. The inputs are written to files, which their names assign to options; a policy may name one too. */
export async function bench(
  inputs: Readonly<Record<string, string>>,
  options: BenchOptions = {},
  signal = new AbortController().signal,
): Promise<Outcome> {
  const directory = await Deno.makeTempDir();
  try {
    for (const [name, text] of Object.entries(inputs)) await Deno.writeTextFile(`${directory}/${name}`, text);
    const pathOf = (...names: string[]) => names.filter((name) => name in inputs).map((name) => `${directory}/${name}`);
    const report = await runBench({
      virtual: true,
      out: `${directory}/out`,
      schedulerConfig: pathOf("config.yaml"),
      input: pathOf("pods.csv", "pods.yaml")[0],
      nodesFile: pathOf("nodes.csv", "nodes.yaml")[0],
      ...options,
      ...options.policy && { policy: options.policy.map((word) => pathOf(word)[0] ?? word) },
    }, { signal, onStatus: () => {}, onFinished: () => {} });
    const files = Object.fromEntries(
      [...Deno.readDirSync(`${directory}/out`)].map((
        { name },
      ) => [name, Deno.readTextFileSync(`${directory}/out/${name}`)]),
    );
    const rows = files["pods.csv"]?.trim().split("\n").slice(1).map((line) => line.split(",")) ?? [];
    return { report, files, pods: Object.fromEntries(rows.map((cells) => [cells[1], cells.slice(2, 8).join(" ")])) };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
