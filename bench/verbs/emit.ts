import { parseIntegerBetween, parseNameList, ValueError } from "../../base/values/mod.ts";
import { outputFlag } from "../../cli/flags.ts";
import { print, printProgress } from "../../cli/output.ts";
import type { Flags } from "../../cluster/model/flag_types.ts";
import type { LatencyHistogram, LatencySummary } from "../../experiments/report/histogram.ts";

/** Every benchmark has these flags for its result. */

export const outputFlags = {
  output: outputFlag,
  out: { value: "<directory>", help: "write JSON, .hgrm histograms and an HTML page there" },
} as const satisfies Flags;

export const controlPlanesFlag = {
  value: "<n>",
  help: "stores, apiservers, schedulers, controller managers",
  parse: count(1, 7),
  default: 3,
} as const;

export const profileFlag = {
  value: "<directory>",
  help: "take a CPU profile of each process; read one with bench/profile.ts",
} as const;

export const log = printProgress;

/** Prints `result` as JSON or with `text`, and writes the report files if `--out` is set. */
export async function emitResult(
  flags: { readonly output: "text" | "json"; readonly out: string | undefined },
  result: { readonly benchmark: string },
  text: () => string,
  latencies: Readonly<Record<string, LatencyHistogram>> = {},
  sections?: readonly string[],
): Promise<void> {
  if (flags.out !== undefined) {
    const { writeReport } = await import("../report.ts");
    for (const file of await writeReport(flags.out, result.benchmark, result, latencies, sections)) {
      log(`wrote ${file}`);
    }
  }
  print(flags.output === "json" ? JSON.stringify(result, null, 2) : text());
}

export function line(name: string, { p50, p90, p99, max }: LatencySummary, unit: string): string {
  return `${name.padEnd(16)} p50 ${p50}  p90 ${p90}  p99 ${p99}  max ${max} ${unit}`;
}

export function count(low: number, high: number): (text: string) => number {
  return (text) => parseIntegerBetween(text, low, high);
}

export function subsetParser<N extends string>(names: readonly N[]): (text: string) => readonly N[] {
  return (text) =>
    parseNameList(text).map((name) => {
      const known = names.find((each) => each === name);
      if (known === undefined) throw new ValueError(`Must be some of ${names.join(",")}.`);
      return known;
    });
}
