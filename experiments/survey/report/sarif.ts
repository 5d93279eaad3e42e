/** The findings in SARIF 2.1.0, which code scanning shows at their lines. */
import { isAbsolute, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { sha256Hex } from "../../../platform/sha256.ts";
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
    help: {
      text:
        `${text} Each alert gives a remedy. To tolerate one, list its object and the cause "${cause}" in the file of --accept.`,
    },
  }));
  // GitHub ignores `suppressions` (github/codeql-action#1230), and would open an alert for an accepted finding.
  const open = report.findings.filter(({ accepted }) => accepted === null);
  const notes = [
    words.scopeOf(report),
    ...report.coverage.notCovered,
    ...words.acceptedLines(report).map((line) => `Accepted: ${line}`),
  ];
  const placeOf = ({ cause, file, line }: Finding) => `${cause} ${file} ${line}`;
  const byPlace = Map.groupBy(report.findings, placeOf);
  const run = {
    tool: { driver: { name: "Sauropod survey", version: report.version, rules } },
    invocations: [{
      executionSuccessful: report.isComplete,
      toolExecutionNotifications: notes.map((text) => ({
        level: "note",
        message: { text: plain(text) },
      })),
    }],
    results: open.map((finding) =>
      resultOf(finding, out, {
        isOfCluster: report.files.length === 0 || finding.file === report.cluster,
        isAlone: byPlace.get(placeOf(finding))?.length === 1,
      })
    ),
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

interface Origin {
  readonly isOfCluster: boolean;
  /** Whether no other finding of its cause has the same file and line. */
  readonly isAlone: boolean;
}

function resultOf(finding: Finding, out: string, { isOfCluster, isAlone }: Origin): object {
  const { object, cause, severity, file, line, explanation, remedy } = finding;
  // GitHub needs a path, and an object that an API has listed is not in the kubeconfig.
  const uri = uriOf(isOfCluster && line === null ? `cluster/${object}` : file);
  // GitHub tells alerts apart by `primaryLocationLineHash` alone. The upload action computes it from a manifest's
  // line, and warns of any other value, so a result has its own only if no such line identifies it.
  const hasOwnLine = isAlone && !isOfCluster && /\.(ya?ml|json)$/i.test(file);
  const identity = `${object} ${cause}`;
  const text = [`${object}: ${explanation}`, words.seenText(finding), remedy, words.patchText(finding, out)].join(" ")
    .trim();
  return {
    ruleId: ruleIdOf(cause),
    ruleIndex: causes.findIndex(({ name }) => name === cause),
    level: severity,
    message: { text: plain(text) },
    locations: [{
      physicalLocation: { artifactLocation: { uri }, region: { startLine: line ?? 1 } },
      logicalLocations: [{ fullyQualifiedName: object, kind: "resource" }],
    }],
    partialFingerprints: {
      "objectAndCause/v1": identity,
      ...!hasOwnLine && { primaryLocationLineHash: `${sha256Hex(identity).slice(0, 16)}:1` },
    },
  };
}

/** Code scanning resolves a relative path against the repository, where the command is taken to run. */
function uriOf(file: string): string {
  const path = relative(".", file) || ".";
  if (path.split(sep)[0] === ".." || isAbsolute(path)) return pathToFileURL(file).href;
  return path.split(sep).map(encodeURIComponent).join("/");
}
