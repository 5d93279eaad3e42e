import { createHash } from "node:crypto";
import { junitSuite, type TestCase } from "../../report/formats.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import { openOnChecks } from "../analysis/touched_figures.ts";
import { runTitle, verdictReason, verdictText } from "./tables.ts";

/** The name of an experiment that was piped in, or passed by a program. */
export const standardInput = "standard input";

/** Returns a suite with a case for each run and each expectation. */
export function experimentJunit(report: ExperimentReport): string {
  const failureOf = (lines: readonly string[]) =>
    lines[0] === undefined ? {} : { failure: { message: lines[0], text: lines.join("\n") } };
  const cases: TestCase[] = [
    ...report.runs.map((run) => ({
      classname: "run",
      name: runTitle(run),
      ...run.setup.system !== "virtual" && { seconds: run.durationMs / 1_000 },
      output: [...run.checks, ...new Set(run.caveats.map(({ text }) => text))],
      ...failureOf([
        ...run.problems,
        ...new Set(openOnChecks(run, report).map(({ code, text }) => `inconclusive: ${text} [${code}]`)),
      ]),
    })),
    ...report.expectations.map((each) => {
      const found = verdictText(each, report);
      const message = each.verdict === "inconclusive" ? `inconclusive: ${found}` : found;
      return {
        classname: "expect",
        name: [each.variant, each.traffic, each.figure].filter((part) => part !== "").join(": "),
        ...each.ok ? { output: [found, ...each.caveats] } : failureOf([message, ...each.caveats]),
      };
    }),
    ...report.verdict === "no expectations"
      ? [{ classname: "expect", name: "no expectations", skipped: verdictReason(report), output: report.caveats }]
      : [],
    ...report.interrupted ? [{ classname: "run", name: "all runs", ...failureOf(["interrupted"]) }] : [],
  ];
  return junitSuite(suiteName(report), cases);
}

function suiteName({ file, source, clock, seed }: ExperimentReport): string {
  const digest = file === standardInput ? ` ${createHash("sha256").update(source).digest("hex").slice(0, 8)}` : "";
  return `${file}${digest} (${clock}, seed ${seed})`;
}
