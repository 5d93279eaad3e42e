import { type BenchReport, labelOf, provenanceText } from "../../bench/mod.ts";
import type { Assumption } from "../../input/mod.ts";
import type { CapacityAnswer, NodeResult } from "../../model/answer_types.ts";
import { oneLine, type Table, tableText } from "../../report/text.ts";
import * as tables from "./tables.ts";

const maxRows = 25;
/** A larger cluster gets a character for each node instead of a line. */
const maxNodeLines = 40;
const barWidth = 10;
const levels = "▁▂▃▄▅▆▇█";
const nodesPerLine = 100;

function shortTable(table: Table | null, isNumber: (column: number) => boolean = () => false): string {
  if (table === null) return "";
  const more = table.length - 1 - maxRows;
  return tableText(table.slice(0, maxRows + 1), isNumber) +
    (more > 0 ? `\nand ${more} more, which --out and -o json list` : "");
}

/** Returns one row for all objects of which the same is assumed. */
function merged(assumptions: readonly Assumption[]): Assumption[] {
  return [...Map.groupBy(assumptions, ({ assumed }) => assumed).values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : others.length === 0 ? first : { ...first, field: `and ${others.length} more` }
  );
}

function bar(share: number | null): string {
  if (share === null) return "";
  const filled = Math.min(barWidth, Math.round(share * barWidth));
  return `${"█".repeat(filled)}${"░".repeat(barWidth - filled)} ${tables.percentText(share)}`;
}

/** Draws how full each node is. */
function nodePicture(nodes: readonly NodeResult[]): string {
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
      ...text.match(new RegExp(`.{1,${nodesPerLine}}`, "g"))?.map((line) => `  ${line}`) ?? [],
    ];
  });
  return ["Each mark is a node, as high as its most requested resource is full.", ...lines].join("\n");
}

function answerText(answer: CapacityAnswer): string[] {
  const isReplay = answer.changes.every(({ from }) => from === null) && answer.pods.placed === 0;
  const pools = tables.poolTable(answer);
  return [
    shortTable(pools, (column) => column > 0 && column < (pools[0]?.length ?? 0) - 1),
    nodePicture(answer.nodes),
    // When all is placed anew, that a workload has moved says nothing.
    answer.fewestNodes === null ? shortTable(tables.workloadTable(answer, !isReplay), (column) => column > 0) : "",
    shortTable(tables.preemptionTable(answer)),
    shortTable(tables.budgetTable(answer)),
    shortTable(tables.problemTable(answer)),
    tables.caveatsOf(answer).map(oneLine).join("\n"),
    tables.verdictText(answer),
  ];
}

export function capacityText(report: BenchReport): string {
  const answers = report.capacity.map((each) => ({ ...each, scheduler: labelOf(report, each.scheduler) }));
  const isSeveral = answers.length > 1;
  return [
    [provenanceText(report), tables.scopeNote, ...report.notes].map(oneLine).join("\n"),
    shortTable(tables.assumptionTable(merged(report.assumptions))),
    ...tables.worstRuns(answers).flatMap((answer) => [
      isSeveral ? oneLine(`With ${answer.scheduler}, seed ${answer.seed}:`) : "",
      ...answerText(answer),
    ]),
    isSeveral ? shortTable(tables.runTable(answers)) : "",
    tables.failuresOf(report).map(oneLine).join("\n"),
  ].filter((part) => part !== "").join("\n\n");
}
