/** The survey's report as text and as files. */
import { cliInvocation, withOwnCommand } from "../../cluster/system/mod.ts";
import { modelNote, virtualNote } from "../engine/analysis/notes.ts";
import { junitSuite, type TestCase } from "../engine/common/formats.ts";
import { escapeHtml, htmlPage, htmlTable } from "../engine/common/page.ts";
import { assumptionLines, assumptionsHtml } from "../engine/report/assumptions.ts";
import { counted, setupText, type Table, timeText } from "../engine/report/tables.ts";
import { oneLine, tableText } from "../engine/report/text.ts";
import type { Finding, Outage, SurveyReport } from "./survey.ts";

const outagesShown = 12;

function outageTable(outages: readonly Outage[]): Table {
  return [
    ["loss", "traffic", "gap", "outage", "failed", "cause"],
    ...outages.map(({ loss, traffic, gapMs, outageMs, failed, hasRecovered, causes }) => {
      const time = (ms: number) => (hasRecovered ? "" : "over ") + timeText(ms);
      return [loss, traffic, gapMs < 1_000 ? "-" : time(gapMs), time(outageMs), `${failed}`, causes.join(", ") || "-"];
    }),
  ];
}

function headOf({ files, losses, runs, seed, setup }: SurveyReport): string[] {
  return [
    virtualNote,
    `${files.join(", ")}: ${losses} losses with seed ${seed}, in ${counted(runs, "run")}`,
    ...setup === null ? [] : [setupText(setup)],
  ];
}

function notesOf({ unmeasured, notTriedInRollouts, outages, notes }: SurveyReport): string[] {
  return [
    ...outages.some(({ loss, causes }) => causes.length === 0 || loss.startsWith("loss of"))
      ? [
        "An outage without a cause is Kubernetes's own: a lost pod gets its share of the requests until its node is NotReady. " +
        "That part of an outage remains when its cause is mended.",
      ]
      : [],
    ...unmeasured.length > 0
      ? [
        `Not measured, since traffic needs a Service with a TCP port and a Deployment, StatefulSet or DaemonSet: ${
          unmeasured.join(", ")
        }.`,
      ]
      : [],
    ...notTriedInRollouts.length > 0
      ? [
        `${counted(notTriedInRollouts.length, "workload")} that a single loss takes down went through no loss in a ` +
        "rollout. Run the survey again when those findings are mended.",
      ]
      : [],
    ...notes,
    modelNote,
  ];
}

function findingLines(
  { object, file, cause, explanation, remedy, losses, experiment }: Finding,
  out: string,
): string[] {
  const more = losses.length > 1 ? ` and ${losses.length - 1} more` : "";
  return [
    `${object} (${file}): ${cause}`,
    `${explanation} ${remedy}`,
    `Seen in the ${losses[0]}${more}. To repeat it live: deno task cluster chaos run ${out}/${experiment.name}`,
  ].map(oneLine);
}

function conclusionOf({ findings, interrupted }: SurveyReport): string {
  const found = findings.length === 0 ? "No weakness found" : `${counted(findings.length, "finding")}`;
  return found + (interrupted ? " before the survey was interrupted." : ".");
}

export function surveyText(report: SurveyReport, out: string): string {
  const { outages, findings } = report;
  const touched = new Set(findings.map(({ object }) => object));
  const more = outages.length > outagesShown ? `\nand ${outages.length - outagesShown} more` : "";
  return [
    headOf(report).map(oneLine).join("\n"),
    outages.length === 0 ? "No request failed." : tableText(outageTable(outages.slice(0, outagesShown))) + more,
    assumptionLines(report.assumptions, { touched }).map(oneLine).join("\n"),
    notesOf(report).map(oneLine).join("\n"),
    ...findings.map((finding, i) => `${i + 1}. ${findingLines(finding, out).join("\n   ")}`),
    conclusionOf(report),
  ].filter((part) => part !== "").join("\n\n");
}

/** Returns the files of the reports by name. */
export function surveyFiles(report: SurveyReport, out: string): Record<string, string> {
  const paragraph = (text: string) => `<p>${escapeHtml(text)}</p>`;
  const html = [
    ...headOf(report).map(paragraph),
    `<h1 class="${report.green ? "good" : "bad"}">${conclusionOf(report)}</h1>`,
    ...report.findings.flatMap((finding) => {
      const [title = "", ...lines] = findingLines(finding, out);
      return [`<h2>${escapeHtml(title)}</h2>`, ...lines.map(paragraph)];
    }),
    "<h2>Outages</h2>",
    htmlTable(outageTable(report.outages), "words"),
    ...notesOf(report).map(paragraph),
    ...assumptionsHtml(report.assumptions),
  ];
  return {
    "report.json": JSON.stringify(report, null, 2) + "\n",
    "report.html": withOwnCommand(htmlPage("Survey", html.join("\n")), cliInvocation()),
    "junit.xml": withOwnCommand(surveyJunit(report, out), cliInvocation()),
  };
}

/** Every check is a case, so that a finding which is mended turns green in a CI server instead of vanishing. */
function surveyJunit(report: SurveyReport, out: string): string {
  const { files, seed, setup, findings, checks, interrupted } = report;
  const cases = checks.map(({ object, cause }): TestCase => {
    const finding = findings.find((each) => each.object === object && each.cause === cause);
    const names = { classname: object, name: cause };
    if (finding === undefined) return { ...names, ...interrupted && { skipped: "the survey was interrupted" } };
    return { ...names, failure: { message: finding.explanation, text: findingLines(finding, out).join("\n") } };
  });
  const whole = {
    classname: "survey",
    name: "every loss was tried",
    output: notesOf(report),
    ...interrupted && { failure: { message: "interrupted", text: "" } },
  };
  const cluster = setup === null ? "" : `${setupText(setup)}, `;
  return junitSuite(`survey ${files.join(", ")} (${cluster}seed ${seed})`, [whole, ...cases]);
}
