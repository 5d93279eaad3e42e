/** Keeps resources that no pod requests out of the text and the page, where "CPU stranded 91 %" would only mislead. */
import type { BenchReport, BenchRun } from "./types.ts";

const resourceWords = { cpu: "CPU", memory: "memory", gpu: "GPUs" } as const;
const resources = ["gpu", "cpu", "memory"] as const;
type Resource = typeof resources[number];

function isRequested(resource: Resource, runs: readonly BenchRun[]): boolean {
  return runs.some(({ usage }) =>
    usage[`allocated_${resource}`].peak > 0 || resource !== "memory" && usage[`arrived_${resource}`].peak > 0
  );
}

/** Returns the resource that plots show: GPUs if a pod requests any, and else CPU or memory. */
export function mainResourceOf(runs: readonly BenchRun[]): { resource: Resource; words: string } | undefined {
  const resource = resources.find((each) => isRequested(each, runs));
  return resource && { resource, words: resourceWords[resource] };
}

export function withoutUnrequested(report: BenchReport): BenchReport {
  const hidden = new Map(Array.from(Map.groupBy(report.runs, ({ workload }) => workload), ([workload, runs]) => [
    workload,
    resources.filter((each) => !isRequested(each, runs))
      .flatMap((each) => [`${resourceWords[each]} allocated`, `${resourceWords[each]} stranded`]),
  ]));
  const isShown = (workload: string, figure: string) => !hidden.get(workload)?.includes(figure.split(",")[0] ?? "");
  return {
    ...report,
    summaries: report.summaries.map((each) => ({
      ...each,
      figures: each.figures.filter(({ name }) => isShown(each.workload, name)),
    })),
    comparisons: report.comparisons.filter(({ workload, figure }) => isShown(workload, figure)),
  };
}
