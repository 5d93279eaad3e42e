import { getPath, items, text } from "../../api/json_value.ts";
import { table } from "../../cli/output.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { readUserFile } from "../../cluster/system/user_file.ts";
import { htmlTable } from "../../experiments/report/page.ts";
import { mean } from "../../experiments/report/statistics.ts";
import { type Curve, latencyPlot } from "../report.ts";

export interface WorkloadResult {
  readonly name: string;
  readonly subject: string;
  readonly podsPerSecond: number;
  readonly createToBoundMs: { readonly p50: number; readonly p99: number };
  readonly curve: Curve["points"];
}

const head = ["WORKLOAD", "SCHEDULER", "PODS/S", "RUNS", "OF THE FIRST", "P50 MS", "P99 MS"];

function rowsOf(all: readonly WorkloadResult[]): string[][] {
  const rate = (runs: readonly WorkloadResult[] = []) => mean(runs.map(({ podsPerSecond }) => podsPerSecond));
  return [...Map.groupBy(all, ({ name }) => name)].flatMap(([name, alike]) =>
    [...Map.groupBy(alike, ({ subject }) => subject)].map(([subject, runs], _, [first]) => [
      name,
      subject,
      rate(runs).toFixed(0),
      runs.map(({ podsPerSecond }) => podsPerSecond).join(", "),
      (rate(runs) / rate(first?.[1])).toFixed(2),
      ...(["p50", "p99"] as const).map((at) => mean(runs.map((run) => run.createToBoundMs[at])).toFixed(0)),
    ])
  );
}

export function comparisonText(all: readonly WorkloadResult[]): string {
  return table(head, rowsOf(all));
}

export function comparisonSections(all: readonly WorkloadResult[]): string[] {
  const plots = [...Map.groupBy(all, ({ name }) => name)].map(([name, runs]) =>
    latencyPlot(`${name}: created to bound`, runs.map(({ subject, curve }) => ({ name: subject, points: curve })))
  );
  return [htmlTable([head, ...rowsOf(all)]), ...plots];
}

/** Reads the runs that `--out DIRECTORY` saved, and prefixes their subjects with the directory's name. */
export async function readRuns(directory: string): Promise<WorkloadResult[]> {
  const file = `${directory}/workloads.json`;
  const throwUnusable = (): never => {
    throw new CliError(exitCode.usage, `Cannot use ${file}: it is not what --out writes for workloads`);
  };
  const number = (value: unknown, ...path: string[]) => {
    const found = getPath(value, ...path);
    return typeof found === "number" ? found : throwUnusable();
  };
  const savedReport: unknown = await new Response(await readUserFile(file)).json().catch(throwUnusable);
  const runs = items(getPath(savedReport, "workloads")).map((run) => ({
    name: text(getPath(run, "name")),
    subject: `${directory.split("/").findLast(Boolean)}: ${text(getPath(run, "subject"))}`,
    podsPerSecond: number(run, "podsPerSecond"),
    createToBoundMs: { p50: number(run, "createToBoundMs", "p50"), p99: number(run, "createToBoundMs", "p99") },
    curve: items(getPath(run, "curve")).map((point) => ({
      percentile: number(point, "percentile"),
      ms: number(point, "ms"),
    })),
  }));
  return runs.length > 0 ? runs : throwUnusable();
}
