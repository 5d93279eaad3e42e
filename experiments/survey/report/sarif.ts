/** The findings in SARIF 2.1.0, which code scanning shows at their lines. */
import { isAbsolute, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import type { Finding, SurveyReport } from "../survey.ts";
import { causes } from "../causes/mod.ts";
import * as words from "./sentences.ts";

function ruleIdOf(cause: string): string {
  return cause.toLowerCase().replaceAll(" ", "-");
}

export function surveySarif(report: SurveyReport, out: string): string {
  const rules = causes.map(({ name: cause, meaning: text }) => ({
    id: ruleIdOf(cause),
    shortDescription: { text: cause },
    fullDescription: { text },
  }));
  const run = {
    tool: { driver: { name: "Sauropod survey", version: report.version, rules } },
    invocations: [{
      executionSuccessful: report.isComplete,
      toolExecutionNotifications: report.coverage.notCovered.map((text) => ({
        level: "note",
        message: { text: plain(text) },
      })),
    }],
    results: report.findings.map((finding) => resultOf(finding, out)),
  };
  return JSON.stringify(
    { $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs: [run] },
    null,
    2,
  ) + "\n";
}

/** In a SARIF message, square brackets would make a link. */
function plain(text: string): string {
  return text.replace(/[[\]\\]/g, "\\$&");
}

function resultOf(finding: Finding, out: string): object {
  const { object, cause, severity, file, line, explanation, remedy, accepted } = finding;
  const text = [`${object}: ${explanation}`, words.seenText(finding), remedy, words.patchText(finding, out)].join(" ")
    .trim();
  return {
    ruleId: ruleIdOf(cause),
    ruleIndex: causes.findIndex(({ name }) => name === cause),
    level: severity,
    message: { text: plain(text) },
    locations: [{
      physicalLocation: { artifactLocation: { uri: uriOf(file) }, region: { startLine: line ?? 1 } },
      logicalLocations: [{ fullyQualifiedName: object, kind: "resource" }],
    }],
    partialFingerprints: { "objectAndCause/v1": `${object} ${cause}` },
    ...accepted !== null && { suppressions: [{ kind: "external", ...accepted && { justification: accepted } }] },
  };
}

/** Code scanning resolves a relative path against the repository, where the command is taken to run. */
function uriOf(file: string): string {
  const path = relative(".", file) || ".";
  if (path.split(sep)[0] === ".." || isAbsolute(path)) return pathToFileURL(file).href;
  return path.split(sep).map(encodeURIComponent).join("/");
}
