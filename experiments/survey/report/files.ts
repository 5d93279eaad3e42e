/** The survey's report as files. */
import { cliInvocation, withOwnCommand } from "../../../cluster/system/mod.ts";
import { setupText } from "../../engine/report/tables.ts";
import { doubtCases, junitSuite, type TestCase } from "../../report/formats.ts";
import { isFailing, type SurveyReport } from "../survey.ts";
import { surveyHtml } from "./html.ts";
import { surveyMarkdown } from "./markdown.ts";
import { surveySarif } from "./sarif.ts";
import * as words from "./sentences.ts";

/** Returns the files of the reports by name. */
export function surveyFiles(report: SurveyReport, out: string): Record<string, string> {
  return {
    "report.json": JSON.stringify(report, null, 2) + "\n",
    ...surveyPage(report, out),
    "junit.xml": withOwnCommand(surveyJunit(report, out), cliInvocation()),
    "report.sarif": surveySarif(report, out),
    "summary.md": surveyMarkdown(report, out),
  };
}

export function surveyPage(report: SurveyReport, out: string): Record<string, string> {
  return { "report.html": withOwnCommand(surveyHtml(report, out), cliInvocation()) };
}

/** Every check is a case, so that a finding which is mended turns green in a CI server instead of vanishing. */
function surveyJunit(report: SurveyReport, out: string): string {
  const { seed, setup, checks, interrupted, isComplete, failOn } = report;
  const findings = new Map(report.findings.map((each) => [`${each.object} ${each.cause}`, each]));
  const cases = checks.map(({ object, cause }): TestCase => {
    const finding = findings.get(`${object} ${cause}`);
    const names = { classname: object, name: cause };
    if (finding === undefined) return { ...names, ...interrupted && { skipped: "the survey was interrupted" } };
    const lines = [`${finding.severity}: ${words.sourceText(finding)}`, ...words.findingLines(finding, out)];
    if (isFailing(finding, failOn)) {
      return { ...names, failure: { message: finding.explanation, text: lines.join("\n") } };
    }
    const skipped = finding.accepted === null ? `warning: ${finding.explanation}` : `accepted: ${finding.accepted}`;
    return { ...names, skipped, output: lines };
  });
  const whole = {
    classname: "survey",
    name: "every loss was tried",
    output: [words.scopeOf(report), ...words.caveatsOf(report).flatMap(({ title, items }) => [`${title}:`, ...items])],
    ...!isComplete && { failure: { message: interrupted ? "interrupted" : "incomplete", text: "" } },
  };
  const cluster = setup === null ? "" : `${setupText(setup)}, `;
  return junitSuite(`survey ${words.inputText(report)} (${cluster}seed ${seed})`, [
    whole,
    ...doubtCases(report.doubts),
    ...cases,
  ]);
}
