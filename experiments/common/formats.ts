/** The machine-readable formats that all reports write. */
import { escapeHtml } from "./plot.ts";

/** Formats one row as RFC 4180 has it. A text that a spreadsheet would take for a formula gets a leading apostrophe. */
export function csvLine(cells: readonly (string | number | boolean)[]): string {
  const texts = cells.map((cell) => typeof cell === "string" ? cell.replace(/^[=+\-@\t\r]/, "'$&") : `${cell}`);
  return texts.map((each) => /[",\r\n]/.test(each) ? `"${each.replaceAll('"', '""')}"` : each).join(",") + "\n";
}

export interface TestCase {
  readonly classname: string;
  readonly name: string;
  readonly seconds?: number;
  readonly failure?: { readonly message: string; readonly text: string };
}

export function junitSuite(suite: string, cases: readonly TestCase[]): string {
  // deno-lint-ignore no-control-regex -- XML 1.0 cannot hold these characters, even escaped
  const escape = (text: string) => escapeHtml(text.toWellFormed().replace(/[\x00-\x08\x0b-\x1f\ufffe\uffff]/g, "?"));
  const lines = cases.map(({ classname, name, seconds, failure }) => {
    const start = `  <testcase classname="${escape(classname)}" name="${escape(name)}"${
      seconds === undefined ? "" : ` time="${seconds.toFixed(3)}"`
    }`;
    return failure === undefined
      ? `${start}/>`
      : `${start}><failure message="${escape(failure.message)}">${escape(failure.text)}</failure></testcase>`;
  });
  const failures = cases.filter(({ failure }) => failure !== undefined).length;
  const head = `<testsuite name="${escape(suite)}" tests="${cases.length}" failures="${failures}" errors="0">`;
  return ['<?xml version="1.0" encoding="UTF-8"?>', head, ...lines, "</testsuite>", ""].join("\n");
}
