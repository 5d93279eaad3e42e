import { categories } from "./categories.ts";
import { isExcused } from "./excuses.ts";
import { recorded } from "./recorded.ts";
import type { Result } from "./suite.ts";
import type { Target } from "./target.ts";

const detailLengthMax = 2_000;

/** The cases with a difference that no listed deviation explains. */
export function unexplained(results: readonly Result[], target?: Target): Result[] {
  return results.map(({ differences, ...result }) => ({
    ...result,
    differences: differences.filter((each) => !isExcused({ ...result, ...each }, recorded, target?.kubernetesVersion)),
  })).filter(({ differences }) => differences.length > 0);
}

/** A Markdown table with a row for each group. */
export function table(results: readonly Result[]): string {
  const columns = ["cases", "invalid", "alike", ...categories];
  const row = (name: string, cases: readonly Result[]) => {
    const counts = Map.groupBy(cases, columnOf);
    const invalid = cases.filter(({ refused }) => refused).length;
    return [name, cases.length, invalid, ...columns.slice(2).map((column) => counts.get(column)?.length ?? "")];
  };
  const groups = [...Map.groupBy(results, ({ group }) => group)].map(([name, cases]) => row(name, cases));
  const rows = [["", ...columns], ...groups, row("all", results)].map((cells) => cells.map(String));
  const widths = rows[0]?.map((_, i) => Math.max(3, ...rows.map((cells) => cells[i]?.length ?? 0))) ?? [];
  rows.splice(1, 0, widths.map((width, i) => "-".repeat(width - 1) + (i === 0 ? "-" : ":")));
  const pad = (cell: string, i: number) => i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0);
  return rows.map((cells) => `| ${cells.map(pad).join(" | ")} |`).join("\n");
}

function columnOf({ differences }: Result): string {
  return categories.find((category) => differences.some((each) => each.category === category)) ?? "alike";
}

/** One line for each distinct difference, with the number of cases that have it and the first of them. */
export function listing(results: readonly Result[]): string[] {
  const all = results.flatMap((result) => result.differences.map((difference) => ({ result, ...difference })));
  const shape = (detail: string) => detail.replace(/value: ("(?:[^"\\]|\\.)*"|-?\d+)|\d+/g, "");
  return [...Map.groupBy(all, ({ category, detail }) => `${category} ${shape(detail)}`).values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ result: { group, name }, category, detail }) =>
      `${category} x${alike.length} ${group}: ${name}\n    ${detail.slice(0, detailLengthMax)}`
    )
  );
}
