/** The survey's report for a terminal: the verdict, and one paragraph for each cause. The page has the details. */
import { counted, defaultTextWidth, oneLine, wrapped } from "../../report/text.ts";
import { dataNotPersistent } from "../causes/data_not_persistent.ts";
import { causeNamed } from "../causes/mod.ts";
import { updateIncomplete } from "../causes/update_incomplete.ts";
import type { NodeRow } from "../node_table.ts";
import { type Finding, isFailing, type Overview, type SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";
import { fewOf, lostWith, nodesSummaryOf } from "./tables.ts";

/** A list in the text names this many objects, and counts the others. */
const namesShown = 3;
/** The text names its last findings without explaining them if it would otherwise have more lines than this. */
const maxLines = 40;

export interface TextOptions {
  /** The directory of the page and the findings' files. Without one, the text holds the patches themselves. */
  readonly out: string | null;
  /** Whether the page is written although there is no finding, as it is with `--out`. */
  readonly hasPage?: boolean;
  readonly width?: number;
}

type Report = SurveyReport & { readonly overview: Overview };

export function surveyText(report: Report, options: TextOptions): string {
  // Without a page, the text is the only place for an explanation.
  const [, ...later] = options.out === null ? [] : causesOf(report);
  const foldable = later.flatMap(([first]) => first?.cause ?? [])
    .filter((cause) => cause !== dataNotPersistent.name && cause !== updateIncomplete.name);
  const folded = new Set<string>();
  for (const cause of foldable.toReversed()) {
    if (textOf(report, { ...options, width: defaultTextWidth }, folded).split("\n").length <= maxLines) break;
    folded.add(cause);
  }
  return textOf(report, options, folded);
}

function risksData(finding: Finding, { overview }: Report): boolean {
  return overview.risks.get(finding) === "lost data";
}

/** An error already fails the survey, whereas "Passed" alone would suggest that the manifests can be applied. */
function doubtText(report: Report, shown: readonly Finding[]): string {
  if (!report.green && !words.isInconclusive(report)) return "";
  if (shown.some((each) => risksData(each, report))) return " The update may fail or lose data.";
  return shown.some(({ cause }) => cause === updateIncomplete.name) ? " The manifests may not apply as given." : "";
}

/**
 * Groups the findings that the text shows by their cause, with the most urgent first. The text explains only one
 * finding of a group, so the claims that an update may delete have a group of their own.
 */
function causesOf(report: Report): Finding[][] {
  const shown = report.findings.filter((each) => each.accepted === null && isShown(each, report));
  const ordered = shown.toSorted((a, b) => urgencyOf(b, report) - urgencyOf(a, report));
  return [...Map.groupBy(ordered, (each) => `${risksData(each, report)} ${each.cause}`).values()];
}

/** @param folded the causes that are only named */
function textOf(
  report: Report,
  { out, hasPage = false, width = defaultTextWidth }: TextOptions,
  folded: ReadonlySet<string>,
): string {
  const line = (text: string) => wrapped("", text, width);
  const labelled = (label: string, text: string) => text === "" ? [] : [wrapped(`${label}: `, text, width)];
  const groups = causesOf(report);
  const hidden = report.findings.filter((each) => each.accepted === null && !isShown(each, report));
  const doubt = doubtText(report, groups.flat());
  const isFolded = ([first]: readonly Finding[]) => folded.has(first?.cause ?? "");
  const opening = [
    line(`${words.outcomeOf(report)}: ${words.verdictOf(report)}${doubt} ${words.scopeOf(report)}`),
    line(words.headOf(report)),
    ...words.incompleteLines(report).map(line),
  ];
  const causes = groups.filter((own) => !isFolded(own)).flatMap(([first, ...others]) =>
    first === undefined ? [] : [
      ...labelled(first.severity, causeText(first, others)),
      ...out === null ? patchLines(first) : [],
    ]
  );
  const named = groups.filter(isFolded)
    .map((own) => `${own[0]?.cause} in ${fewOf(own.map(({ object }) => object), 1)} (${own[0]?.severity})`);
  causes.push(...labelled("More findings", named.length > 0 ? `${named.join("; ")}.` : ""));
  const rest = [
    ...words.doubtLines(report).flatMap((text) => labelled("Doubt", text)),
    ...labelled("Nodes", nodesText(report.nodes)),
    ...labelled("Accepted", acceptedText(report)),
    ...labelled("Not judged", listText(report.coverage.unjudged)),
    ...labelled("Not covered", `${[...report.overview.omissions, "the application's code"].join("; ")}.`),
    ...labelled("Details", detailsText(report, hidden.length, { out, hasPage })),
    ...out === null ? [] : repeatLines(groups.flat(), out),
  ];
  // Scripts read the last line, so it is never wrapped.
  const closing = [line(words.scopeOf(report) + doubt), words.conclusionOf(report)];
  return [opening, causes, rest, closing].filter(({ length }) => length > 0).map((lines) => lines.join("\n")).join(
    "\n\n",
  );
}

/** An informational warning is left to the page, unless it fails the survey or was asked for. */
function isShown(finding: Finding, { overview, failOn, only }: Report): boolean {
  return !overview.informational.has(finding) || isFailing(finding, failOn) ||
    only.some((word) => causeNamed(word)?.name === finding.cause);
}

/**
 * Lost data comes first. Then follow the rollouts and updates that fail, an update's other warnings on claims, the
 * other errors, an update's remaining warnings, and the rest.
 */
function urgencyOf(finding: Finding, report: Report): number {
  const { triedLosses, overview } = report;
  const { cause, severity, damage, losses } = finding;
  if (cause === dataNotPersistent.name || risksData(finding, report)) return 5;
  if (severity === "warning") return overview.risks.has(finding) ? 3 : Number(cause === updateIncomplete.name);
  const isStuck = damage === "stuck" && triedLosses.some(({ name, kind }) => kind === "rollout" && name === losses[0]);
  return isStuck || cause === updateIncomplete.name ? 4 : 2;
}

/** Explains the worst finding of a cause, and names the others. */
function causeText(first: Finding, others: readonly Finding[]): string {
  const { cause, object, explanation, remedy, severity } = first;
  const { alike = [], milder = [] } = Object.groupBy(others, (each) => each.severity === severity ? "alike" : "milder");
  const namesOf = (some: readonly Finding[]) => listText(some.map((each) => each.object));
  return [
    `${cause}: ${object} (${words.sourceText(first)}).`,
    explanation,
    words.downTimeText(first),
    remedy,
    alike.length > 0 ? `Also found in ${namesOf(alike)}` : "",
    milder.length > 0 ? `As a warning in ${namesOf(milder)}` : "",
  ].filter((each) => each !== "").join(" ");
}

function patchLines({ patch }: Finding): string[] {
  return patch === null
    ? []
    : ["  The survey has tested this patch:", ...patch.text.trimEnd().split("\n").map((each) => `    ${each}`)];
}

function listText(names: readonly string[]): string {
  return names.length === 0 ? "" : `${fewOf(names, namesShown)}.`;
}

function nodesText(nodes: readonly NodeRow[] | undefined): string {
  if (nodes === undefined) return "";
  const listed = (lead: string, test: (node: NodeRow) => boolean) => {
    const names = nodes.filter(test).map(({ name }) => name);
    return names.length === 0 ? [] : [`${lead} ${listText(names)}`];
  };
  const unjudged = [...new Set(nodes.flatMap(({ unjudgedBlockers = [] }) => unjudgedBlockers))];
  const bindings = [...new Set(nodes.flatMap(({ mayBeDeniedBy = [] }) => mayBeDeniedBy))];
  return [
    nodesSummaryOf(nodes),
    ...listed("The drain is blocked on", ({ canDrain }) => canDrain === false),
    ...unjudged.length > 0
      ? [`These blockers are outside the surveyed workloads, and do not count in the verdict: ${listText(unjudged)}`]
      : [],
    ...listed(
      `An admission policy (${fewOf(bindings, namesShown)}) may refuse the drain of`,
      ({ mayBeDeniedBy }) => mayBeDeniedBy !== undefined,
    ),
    ...listed("Something goes down with", (node) => lostWith(node).length + node.drainTakesDown.length > 0),
  ].join(" ");
}

function acceptedText({ findings, overview }: Report): string {
  const accepted = findings.filter((each) => each.accepted !== null).map(({ object, cause }) => `${object} (${cause})`);
  const lines = overview.unusedAcceptedLines.map(String);
  const unused = lines.length === 0 ? "" : `Remove the entries that match no finding, on line ${listText(lines)}`;
  return `${listText(accepted)} ${unused}`.trim();
}

/** Counts what the text leaves out, and says where that is. */
function detailsText(
  { findings, assumptions, excuses, notes }: Report,
  hidden: number,
  { out, hasPage }: TextOptions,
): string {
  const parts = [
    findings.length > 0 ? "each finding" : "each loss",
    hidden > 0 && counted(hidden, "more warning"),
    assumptions.length > 0 && counted(assumptions.length, "assumption"),
    notes.length > 0 && counted(notes.length, "note"),
    excuses.length > 0 && "the outages that count as harmless",
  ].filter((each) => each !== false);
  const place = out === null || findings.length === 0 && !hasPage
    ? "--out writes a page with"
    : `${out}/report.html has`;
  const patches = out === null ? 0 : findings.filter(({ patch }) => patch !== null).length;
  const remedies = patches === 0 ? "" : ` ${out}/remedies has tested patches for ${counted(patches, "finding")}.`;
  return `${place} ${new Intl.ListFormat("en-GB").format(parts)}.${remedies}`;
}

/** The command has a line of its own and is never wrapped, so that it can be pasted. */
function repeatLines(findings: readonly Finding[], out: string): string[] {
  const first = findings.find(({ experiment }) => experiment.whyNotShown === undefined);
  if (first === undefined) return [];
  return ["To repeat a finding, run its experiment:", `  ${oneLine(words.repeatCommand(first, out))}`];
}
