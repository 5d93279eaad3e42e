/** Runs `bench --virtual` on the objects of a cluster's dump, which tests/kit/objects.ts builds. */
import { must } from "../../base/assert.ts";
import { runBench } from "../bench_command.ts";
import type { CapacityAnswer } from "../model/answer_types.ts";
import type { BenchReport } from "./report/types.ts";
import type { BenchOptions } from "./setup.ts";

export function answerIn({ report }: BenchOutcome): CapacityAnswer {
  return must(report.capacity[0], "a question was answered");
}

export interface BenchOutcome {
  readonly report: BenchReport;
  /** The name and the node, or "", of each row of pods.csv. */
  readonly placed: readonly (readonly [name: string, node: string])[];
  readonly html: string;
}

/** @param files the other files, whose paths `options` gets */
export async function benchOn(
  objects: readonly object[],
  options: BenchOptions | ((directory: string) => BenchOptions) = {},
  files: Readonly<Record<string, string | readonly object[]>> = {},
): Promise<BenchOutcome> {
  const directory = await Deno.makeTempDir();
  try {
    for (const [name, content] of Object.entries({ "in.yaml": objects, ...files })) {
      const text = typeof content === "string" ? content : content.map((each) => JSON.stringify(each)).join("\n---\n");
      await Deno.writeTextFile(`${directory}/${name}`, text);
    }
    const own = typeof options === "function" ? options(directory) : options;
    const report = await runBench(
      { input: `${directory}/in.yaml`, virtual: true, out: `${directory}/out`, ...own },
      { signal: new AbortController().signal, onStatus() {}, onFinished() {} },
    );
    const rows = (await Deno.readTextFile(`${directory}/out/pods.csv`)).trim().split("\n").slice(1);
    const placed = rows.map((row) => row.split(",")).map((cells) => [cells[1] ?? "", cells[5] ?? ""] as const);
    return { report, placed, html: await Deno.readTextFile(`${directory}/out/report.html`) };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
