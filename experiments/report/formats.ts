/** The machine-readable formats that all reports write. */
import { doubtText, isOpen, type ReportedDoubt } from "./doubts.ts";
import { escapeHtml } from "./page.ts";

/** Formats one row as RFC 4180 has it. A text that a spreadsheet would take for a formula gets a leading apostrophe. */
export function csvLine(cells: readonly (string | number | boolean)[]): string {
  const texts = cells.map((cell) => typeof cell === "string" ? cell.replace(/^[=+\-@\t\r]/, "'$&") : `${cell}`);
  return texts.map((each) => /[",\r\n]/.test(each) ? `"${each.replaceAll('"', '""')}"` : each).join(",") + "\n";
}

export interface TestCase {
  readonly classname: string;
  readonly name: string;
  /** Real time, which CI servers add up and chart. A run in virtual time has none. */
  readonly seconds?: number;
  /** Why the case was not judged. */
  readonly skipped?: string;
  /** Lines that a CI server shows with the case, even if it passed. */
  readonly output?: readonly string[];
  readonly failure?: { readonly message: string; readonly text: string };
}

/** Returns a failed case for each code of the doubts that are not accepted. */
export function doubtCases(doubts: readonly ReportedDoubt[]): TestCase[] {
  return [...Map.groupBy(doubts.filter(isOpen), ({ code }) => code)].map(([code, own]) => ({
    classname: "doubt",
    name: code,
    failure: { message: `inconclusive: ${code}`, text: own.map(doubtText).join("\n") },
  }));
}

/**
 * Formats a suite. Jenkins merges suites of one name, and cases of one class and name, across all files of a job. So the
 * name must tell the input apart from others, and it becomes the package of every class, which ends at a dot.
 */
export function junitSuite(suite: string, cases: readonly TestCase[]): string {
  // deno-lint-ignore no-control-regex -- XML 1.0 cannot hold these characters, even escaped
  const escape = (text: string) => escapeHtml(text.toWellFormed().replace(/[\x00-\x08\x0b-\x1f\ufffe\uffff]/g, "?"));
  const prefix = suite.replaceAll(".", "_");
  const lines = cases.map(({ classname, name, seconds, failure, skipped, output = [] }) => {
    const start = `  <testcase classname="${escape(`${prefix}.${classname}`)}" name="${escape(name)}"${
      seconds === undefined ? "" : ` time="${seconds.toFixed(3)}"`
    }`;
    const content = [
      failure === undefined ? "" : `<failure message="${escape(failure.message)}">${escape(failure.text)}</failure>`,
      skipped === undefined ? "" : `<skipped message="${escape(skipped)}"/>`,
      output.length === 0 ? "" : `<system-out>${escape(output.join("\n"))}</system-out>`,
    ].join("");
    return content === "" ? `${start}/>` : `${start}>${content}</testcase>`;
  });
  const count = (outcome: "failure" | "skipped") => cases.filter((each) => each[outcome] !== undefined).length;
  const counts = `tests="${cases.length}" failures="${count("failure")}" errors="0" skipped="${count("skipped")}"`;
  const head = `<testsuite name="${escape(suite)}" ${counts}>`;
  return ['<?xml version="1.0" encoding="UTF-8"?>', head, ...lines, "</testsuite>", ""].join("\n");
}
