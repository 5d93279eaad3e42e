/** The text of an answer: the verdict, its findings, and a few figures. The page has the rest. */
import { must } from "../../../base/assert.ts";
import { type BenchReport, labelOf, provenanceText } from "../../bench/mod.ts";
import type { Assumption } from "../../input/mod.ts";
import type { CapacityAnswer, NodeResult } from "../../model/answer_types.ts";
import { someOf } from "../../objects/objects.ts";
import { counted, defaultTextWidth, oneLine, type Table, tableText, wrapped } from "../../report/text.ts";
import * as tables from "./tables.ts";

const maxRows = 25;
/** The text has room for this many findings of one kind, and for this many names in each. */
const maxFindings = 4;
const namesShown = 3;
/** The text about an added application fits one screen. */
const maxApplicationLines = 25;
const maxAssumptions = { ofApplication: 2, otherwise: 12 };
const listedElsewhere = "--out and -o json list";
/** A larger cluster gets a character for each node instead of a line. */
const maxNodeLines = 40;
const barWidth = 10;
const levels = "▁▂▃▄▅▆▇█";
const nodesPerLine = 100;

function shortTable(table: Table | null, isNumber: (column: number) => boolean = () => false, rows = maxRows): string {
  if (table === null) return "";
  const more = table.length - 1 - rows;
  return tableText(table.slice(0, rows + 1), isNumber) +
    (more > 0 ? `\nand ${more} more, which ${listedElsewhere}` : "");
}

function bar(share: number | null): string {
  if (share === null) return "";
  const filled = Math.min(barWidth, Math.round(share * barWidth));
  return `${"█".repeat(filled)}${"░".repeat(barWidth - filled)} ${tables.percentText(share)}`;
}

/** Draws how full each node is. */
function nodePicture(nodes: readonly NodeResult[], width: number): string {
  if (nodes.length === 0) return "";
  const resources = tables.resourcesIn(nodes);
  const sharesOf = (node: NodeResult) => resources.map((name) => tables.shareOf(node, node.requested, name));
  const pools = [...Map.groupBy(nodes, ({ pool }) => pool)].sort(([a], [b]) => a < b ? -1 : 1);
  if (nodes.length <= maxNodeLines) {
    const rows = pools.flatMap(([, own]) => own).map((
      node,
    ) => [node.name, node.zone || "-", ...sharesOf(node).map(bar)]);
    return tableText([["node", "zone", ...resources.map(tables.resourceTitle)], ...rows]);
  }
  const lines = pools.flatMap(([pool, own]) => {
    const fullness = own.map((node) => Math.max(...sharesOf(node).map((share) => share ?? 0))).sort((a, b) => b - a);
    const text = fullness.map((share) => levels.charAt(Math.min(levels.length - 1, Math.floor(share * levels.length))))
      .join("");
    return [
      `${oneLine(pool)}:`,
      ...text.match(new RegExp(`.{1,${Math.max(1, Math.min(nodesPerLine, width - 2))}}`, "g"))?.map((line) =>
        `  ${line}`
      ) ?? [],
    ];
  });
  return ["Each mark is a node, as high as its most requested resource is full.", ...lines].join("\n");
}

/** Returns the verdict with as many of its sentences as fit on one line, and the sentences that are left. */
function headlineOf(answer: CapacityAnswer, width: number): { headline: string; rest: readonly string[] } {
  const lineWith = (count: number) =>
    oneLine([tables.verdictWord(answer), ...answer.sentences.slice(0, count)].join(" "));
  const overflow = answer.sentences.findIndex((_, i) => lineWith(i + 1).length > width);
  const count = overflow < 0 ? answer.sentences.length : overflow;
  return { headline: lineWith(count), rest: answer.sentences.slice(count) };
}

/** Returns the first few of some findings, and says how many it leaves out. */
function firstOf(findings: readonly string[], what: string): string[] {
  const more = findings.length - maxFindings;
  return more > 1
    ? [...findings.slice(0, maxFindings), `${more} more ${what}, which ${listedElsewhere}.`]
    : [...findings];
}

/** Workloads that lack a node for the same reason share a line. */
function problemLines(answer: CapacityAnswer): string[] {
  const [, ...rows] = tables.problemTable(answer) ?? [];
  const lines = Array.from(Map.groupBy(rows, ([, , why]) => why), ([why, own]) => {
    const names = own.map(([workload, count]) => `${workload} (${count} pods)`);
    return `Not placed: ${someOf(names, namesShown)}: ${why}`;
  });
  return firstOf(lines, "reasons why pods have no node");
}

/** Victims with the same fate share a line. */
function preemptionLines(answer: CapacityAnswer): string[] {
  const [, ...rows] = tables.preemptionTable(answer) ?? [];
  return Array.from(Map.groupBy(rows, ([, , , fate]) => fate), ([fate, own]) => {
    const names = own.map(([pod, , by]) => `${pod} (by ${by})`);
    return `${own.length === 1 ? "This preempted pod" : "Each of these preempted pods"} ${fate}: ${
      someOf(names, namesShown)
    }.`;
  });
}

/** Budgets with the same effect share a line. */
function budgetLines(answer: CapacityAnswer): string[] {
  const [, ...rows] = tables.budgetTable(answer) ?? [];
  return Array.from(Map.groupBy(rows, (row) => row.at(-1)), ([effect, own]) => {
    const names = own.map(([budget, evicted, allowed]) => `${budget} (${evicted} evicted, ${allowed} allowed)`);
    return `${own.length === 1 ? "Disruption budget" : "Disruption budgets"} ${someOf(names, namesShown)}: ${effect}.`;
  });
}

/**
 * Returns the answer, and below it a line for each finding. Lost data comes first, and then what keeps pods from
 * running.
 * @param room the lines that this may take at the default width. Lost data and the first other finding are always
 * shown, and so is admission that was not run.
 */
function findingsText(answer: CapacityAnswer, failures: readonly string[], width: number, room: number): string {
  const { headline, rest } = headlineOf(answer, width);
  // A first sentence that is too long for the line still belongs to the answer.
  const isBare = rest.length === answer.sentences.length;
  // If all pods of the question have nodes, those without one are other people's, and matter least.
  const areAllPlaced = answer.pods.unfit + answer.pods.lost + answer.pods.unchecked === 0;
  const { losses = [], others = [] } = Object.groupBy(
    rest.slice(Number(isBare)),
    (each) => answer.lostData?.includes(each) ? "losses" : "others",
  );
  const findings = [
    ...failures,
    ...areAllPlaced ? [] : problemLines(answer),
    ...preemptionLines(answer),
    ...budgetLines(answer),
    ...others,
    ...areAllPlaced ? problemLines(answer) : [],
    ...tables.caveatsOf(answer),
  ];
  const opening = isBare ? `${headline} ${rest[0] ?? ""}` : headline;
  const textWith = (count: number, columns: number) => {
    const shown = findings.filter((each, i) => i < count || answer.uncheckedAdmission?.includes(each));
    const hidden = findings.length - shown.length;
    const more = hidden > 0 ? [`${counted(hidden, "more finding")}, which ${listedElsewhere}.`] : [];
    const lines = [...losses, ...shown, ...more].map((each) => wrapped("- ", each, columns));
    return [wrapped("", opening, columns), ...lines].join("\n");
  };
  let count = findings.length;
  while (count > 1 && linesIn(textWith(count, defaultTextWidth)) > room) count--;
  return textWith(count, width);
}

function linesIn(text: string): number {
  return text.split("\n").length;
}

/** The text of a question about an application leaves the nodes and the workloads to the page. */
function clusterTables(answer: CapacityAnswer, isAboutApplication: boolean, width: number): string[] {
  const pools = tables.poolTable(answer);
  // The last column, with the zones, is the first to go if the table is too wide.
  const isNumber = (column: number) => column > 0 && column < (pools[0]?.length ?? 0) - 1;
  const poolText = (table: Table) => shortTable(table, isNumber, isAboutApplication ? maxFindings : maxRows);
  const isWide = poolText(pools).split("\n").some((line) => line.length > width);
  const shownPools = poolText(isWide ? pools.map((row) => row.slice(0, -1)) : pools);
  if (isAboutApplication) return [shownPools];
  const isReplay = answer.changes.every(({ from }) => from === null) && answer.pods.placed === 0;
  return [
    shownPools,
    nodePicture(answer.nodes, width),
    // When all is placed anew, that a workload has moved says nothing.
    answer.fewestNodes === null ? shortTable(tables.workloadTable(answer, !isReplay), (column) => column > 0) : "",
  ];
}

/** Says what the answer rests on. The assumptions about the workloads that change come first. */
function scopeText(report: BenchReport, width: number): string {
  const touched = new Set(report.capacity.flatMap(({ changes }) => changes.map(({ workload }) => workload)));
  const isTouched = ({ object }: Assumption) => Number(touched.has(object));
  const sorted = report.assumptions.toSorted((a, b) => isTouched(b) - isTouched(a));
  const kinds = [...Map.groupBy(sorted, ({ assumed }) => assumed)];
  const shown = kinds.slice(0, report.options.add ? maxAssumptions.ofApplication : maxAssumptions.otherwise);
  const assumed = shown.map(([text, own]) =>
    `Assumed of ${someOf([...new Set(own.map(({ object }) => object))], 1)}: ${text}`
  );
  const hidden = kinds.slice(shown.length).flatMap(([, own]) => own).length;
  const more = hidden > 0
    ? ` There ${hidden === 1 ? "is" : "are"} ${counted(hidden, "more assumption")}, which ${listedElsewhere}.`
    : "";
  return [...report.notes, ...assumed, `${tables.scopeNote(report)}${more} ${provenanceText(report)}.`]
    .map((each) => wrapped("", each, width)).join("\n");
}

/** Opens the text of several runs with the worst of their verdicts. */
function severalText(answers: BenchReport["capacity"]): string {
  const having = (verdict: CapacityAnswer["verdict"]) => answers.filter((each) => each.verdict === verdict);
  const worst = [having("does not fit"), having("unknown")].find((own) => own.length > 0) ?? answers;
  const word = tables.verdictWord(must(worst[0], "there are answers"));
  const whose = new Set(answers.map(({ scheduler }) => scheduler)).size > 1 ? " of each scheduler" : "";
  return `${word} That is the answer of ${worst.length} of ${answers.length} runs. The worst run${whose} follows.`;
}

/** The text opens with the answer. That of a single run is its last line too, which programs read. */
export function capacityText(report: BenchReport, width = defaultTextWidth): string {
  const answers = report.capacity.map((each) => ({ ...each, scheduler: labelOf(report, each.scheduler) }));
  const [only] = answers.length === 1 ? answers : [];
  const failures = tables.failuresOf(report);
  const isAboutApplication = report.options.add !== undefined && !report.options.fewestNodes;
  const roomFor = (answer: CapacityAnswer) => {
    const others = [
      ...clusterTables(answer, true, defaultTextWidth),
      scopeText(report, defaultTextWidth),
      "the last line",
    ];
    // An empty line precedes each of those parts.
    return maxApplicationLines - linesIn(others.join("\n\n")) - 1;
  };
  return [
    only
      ? ""
      : [wrapped("", severalText(answers), width), ...failures.map((each) => wrapped("- ", each, width))].join("\n"),
    ...tables.worstRuns(answers).flatMap((answer) => [
      only ? "" : wrapped("", `With ${answer.scheduler}, seed ${answer.seed}:`, width),
      findingsText(answer, only ? failures : [], width, isAboutApplication ? roomFor(answer) : Infinity),
      ...clusterTables(answer, isAboutApplication, width),
    ]),
    scopeText(report, width),
    only ? headlineOf(only, width).headline : shortTable(tables.runTable(answers)),
    failures.map(oneLine).join("\n"),
  ].filter((part) => part !== "").join("\n\n");
}
