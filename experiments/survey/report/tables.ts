/** The tables of nodes, failed requests and ready pods, each of a bounded size. */
import { counted, type Table, timeText } from "../../report/text.ts";
import type { NodeRow } from "../node_table.ts";
import type { SurveyReport } from "../survey.ts";
import { downText, estimateMark, moreText, terminatedText } from "./sentences.ts";

export interface TitledTable {
  readonly title: string;
  readonly summary: string;
  readonly table: Table;
  /** These count the rows that the table leaves out. */
  readonly footnotes: readonly string[];
}

/** Lists the troubled nodes first. The others are only counted, unless `listsAll` is set. */
export function nodeTable(
  { nodes }: SurveyReport,
  { rowsMax, listsAll = false }: { readonly rowsMax: number; readonly listsAll?: boolean },
): TitledTable | undefined {
  if (nodes === undefined) return undefined;
  const listed = nodes.filter((each) => listsAll || troubleOf(each) > 0).sort((a, b) => troubleOf(b) - troubleOf(a));
  const others = nodes.length - listed.length;
  const rows = listed.slice(0, rowsMax).map((node) => [
    node.name + (node.isReady ? "" : " (not ready)"),
    node.zone || "-",
    drainText(node),
    fewOf(node.blockedBy, 2),
    drainText(node) === "not tried" ? "not tried" : fewOf(node.drainTakesDown, 2),
    node.isLossTried || node.losesControlPlane ? fewOf(lostWith(node), 2) : "not tried",
  ]);
  return {
    title: "Nodes",
    summary: nodesSummaryOf(nodes),
    table: [["node", "zone", "drains", "blocked by", "down in its drain", "down in its loss"], ...rows],
    footnotes: [
      ...footnotesOf(listed.length - rowsMax),
      ...others > 0 && rows.length > 0
        ? [`On ${counted(others, "other node")}, nothing that was tried is blocked or takes a workload down.`]
        : [],
    ],
  };
}

function drainText({ canDrain, mayBeDeniedBy, isReady }: NodeRow): string {
  if (canDrain === null) return mayBeDeniedBy === undefined ? "not tried" : "not judged";
  return !canDrain ? "no" : isReady ? "yes" : "pods stay Terminating";
}

export function lostWith({ losesControlPlane, takesDown }: NodeRow): string[] {
  return [...losesControlPlane ? ["the control plane"] : [], ...takesDown];
}

function troubleOf(
  { losesControlPlane, takesDown, drainTakesDown, canDrain, mayBeDeniedBy, isReady }: NodeRow,
): number {
  return (losesControlPlane ? 8 : 0) + (takesDown.length + drainTakesDown.length > 0 ? 4 : 0) +
    (canDrain === false || mayBeDeniedBy ? 2 : 0) + (isReady ? 0 : 1);
}

export function nodesSummaryOf(nodes: readonly NodeRow[]): string {
  const count = (label: string, test: (node: NodeRow) => boolean) => {
    const { length } = nodes.filter(test);
    return length === 0 ? [] : [`${length} ${label}`];
  };
  const drains = [
    ...count("blocked", ({ canDrain }) => canDrain === false),
    ...count("allowed with something down", (node) => node.canDrain === true && node.drainTakesDown.length > 0),
    ...count("allowed", (node) => node.canDrain === true && node.drainTakesDown.length === 0),
    ...["not judged", "not tried"].flatMap((label) => count(label, (node) => drainText(node) === label)),
  ];
  const losses = [
    ...count("with something down", (node) => lostWith(node).length > 0),
    ...count("with nothing down", (node) => node.isLossTried && lostWith(node).length === 0),
    ...count("not tried", (node) => !node.isLossTried && lostWith(node).length === 0),
  ];
  const all = [`${nodes.length} in all`, ...count("not ready", ({ isReady }) => !isReady)];
  return `${all.join(", ")}. Drains: ${drains.join(", ")}. Node failures: ${losses.join(", ")}.`;
}

export function outageTable({ outages, coverage, losses }: SurveyReport, rowsMax: number): TitledTable | undefined {
  if (losses === 0 || coverage.services.length === 0) return undefined;
  const rows = outages.map((outage) => {
    const { loss, traffic, gapMs, outageMs, failed, hasRecovered, causes, isEstimate } = outage;
    const mark = estimateMark(outage);
    const time = (ms: number) => (hasRecovered ? "" : "over ") + mark + timeText(ms);
    const cells = [traffic, gapMs < 1_000 ? "-" : time(gapMs), time(outageMs), mark + failed, causes.join(", ") || "-"];
    return { loss, cells, mayMerge: isEstimate === true };
  });
  return {
    title: "Outages",
    summary: rows.length === 0 ? "No request failed." : "The requests that failed, if lost machines hang.",
    ...mergedTable(["traffic", "gap", "outage", "failed", "cause"], rows, rowsMax),
  };
}

/** A running cluster's table shows what each loss takes from it now, and so leaves out the worst placements. */
export function impactTable({ impacts, triedLosses, isRunning, losses }: SurveyReport, rowsMax: number): TitledTable {
  const hidden = new Set(triedLosses.filter((each) => isRunning && each.isWorstPlacement).map(({ name }) => name));
  const rows = impacts.filter(({ loss }) => !hidden.has(loss)).map((impact) => {
    const { loss, namespace, workload, before, lowest, after, isEstimate } = impact;
    const times = [lowest > 0 ? "-" : downText(impact) || "not timed", terminatedText(impact) || "-"];
    const cells = [namespace, workload.replace(`/${namespace}/`, "/"), `${before}`, `${lowest}`, `${after}`, ...times];
    return { loss, cells, mayMerge: isEstimate === true || lowest > 0 };
  });
  const head = ["namespace", "workload", "ready before", "lowest", "at the end", "without a pod", "if terminated"];
  return {
    title: "Ready pods",
    summary: losses === 0
      ? "No loss was tried."
      : rows.length === 0
      ? "No loss took a ready pod."
      : "Lost machines hang. In the last column they are terminated, and their Nodes deleted.",
    ...mergedTable(head, rows, rowsMax),
  };
}

interface LossRow {
  readonly loss: string;
  readonly cells: readonly string[];
  readonly mayMerge: boolean;
}

/** Gives one row to the losses with equal cells, because an estimate repeats the figures of one run. */
function mergedTable(
  head: readonly string[],
  rows: readonly LossRow[],
  rowsMax: number,
): Pick<TitledTable, "table" | "footnotes"> {
  const groups = [...Map.groupBy(rows, (row) => row.mayMerge ? row.cells.join("\n") : row).values()];
  const merged = groups.slice(0, rowsMax).map((own) => [fewOf(own.map(({ loss }) => loss), 1), ...own[0]?.cells ?? []]);
  return { table: [["loss", ...head], ...merged], footnotes: footnotesOf(groups.slice(rowsMax).flat().length) };
}

export function fewOf(names: readonly string[], max: number): string {
  return (names.slice(0, max).join(", ") || "-") + (names.length > max ? ` and ${names.length - max} more` : "");
}

export function footnotesOf(hidden: number): string[] {
  return hidden > 0 ? [moreText(hidden)] : [];
}
