import { CliError, usageError } from "../../system/portable.ts";

/** The maximum number of problems listed in one error. */
const maxReportedProblems = 20;

/** Builds the error for an invalid file. @param page the documentation page that describes the format */
export function configErrorOf(file: string, reading: { readonly problems: readonly string[] }, page: string): CliError {
  const problems = [...new Set(reading.problems)];
  const more = problems.length > maxReportedProblems ? [`and ${problems.length - maxReportedProblems} more`] : [];
  const lines = [...problems.slice(0, maxReportedProblems), ...more];
  return usageError(`Cannot use ${file}${lines.length === 1 ? ", " : ":\n   "}${lines.join("\n   ")}`, {
    hint: `${page} has the fields`,
  });
}
