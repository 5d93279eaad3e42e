/** Says how the tables of the input were read, in the text and on the page. */
import { escapeHtml, htmlTable } from "../../report/page.ts";
import { counted, oneLine } from "../../report/text.ts";
import { notesOfReading } from "../input/reading_notes.ts";
import type { ColumnReading, TableReading, TraceTotals } from "./reading_types.ts";
import { durationText } from "./tables.ts";
import type { BenchReport } from "./types.ts";

/** The text lists this many unused columns, because sacct alone has over a hundred. */
const maxUnusedShown = 12;
const lineWidth = 120;

const recognitions: Readonly<Record<TableReading["recognisedBy"], string>> = {
  flag: "as --format says",
  titles: "by its titles",
  rows: "by the form of its rows",
  entries: "by the keys of its entries",
  numbers: "by the numbers in --columns",
};

/** A heading and its items. */
type Fact = readonly [heading: string, items: readonly string[]];

function titleOf({ file, formatLabel, recognisedBy, rows }: TableReading): string {
  return `${file}: ${counted(rows, "row")}, read as ${formatLabel} ${recognitions[recognisedBy]}`;
}

function meaningOf({ meaning, unit }: ColumnReading): string {
  return unit === "" ? meaning : `${meaning} (${unit})`;
}

function workOf({ jobs, pods, gangs, cpuHours, gpuHours, endlessPods, spanMs }: TraceTotals): string[] {
  const hours = (value: number) => Number(value < 1 ? value.toPrecision(2) : value.toFixed(1));
  return [
    `${counted(jobs, "job")} of ${counted(pods, "pod")}`,
    gangs > 0 && counted(gangs, "gang"),
    cpuHours > 0 && `${hours(cpuHours)} CPU hours`,
    gpuHours > 0 && `${hours(gpuHours)} GPU hours`,
    endlessPods > 0 && (endlessPods === pods ? "no durations" : `${counted(endlessPods, "pod")} without an end`),
    spanMs > 0 ? `arrivals over ${durationText(spanMs)}` : "all arrive at once",
  ].filter((item) => typeof item === "string");
}

function clusterText({ nodes, cpus, memoryBytes, gpus }: TraceTotals["cluster"]): string {
  const sums = [
    cpus > 0 && counted(Number(cpus.toFixed(1)), "CPU"),
    memoryBytes > 0 && `${Number((memoryBytes / 2 ** 30).toFixed(1))} GiB of memory`,
    gpus > 0 && counted(gpus, "GPU"),
  ].filter((item) => typeof item === "string");
  return `${nodes} with ${sums.join(", ") || "no resources"} in all`;
}

function loadOf({ load, spanMs }: Pick<TraceTotals, "load" | "spanMs">): string[] {
  const shares = ([["CPU", load.cpu], ["memory", load.memory], ["GPUs", load.gpu]] as const)
    .flatMap(([name, share]) => share ? `${name} ${(100 * share).toFixed(1)} %` : []);
  const basis = spanMs > 0 ? "over the time of the arrivals" : "if all run at once";
  return shares.length === 0 ? [] : [`${shares.join(", ")} of the nodes, ${basis}`];
}

/** Says in a line what work a trace was read as. */
export function workText({ file, jobs }: TableReading): string[] {
  return jobs === null ? [] : [`${file}: ${[...workOf(jobs), ...loadOf(jobs)].join("; ")}.`];
}

export function replayLoadText({ loads, tables }: BenchReport, workload: string): string[] {
  return loads.filter((each) => each.workload === workload).flatMap(({ factor, load }) =>
    loadOf({ load, spanMs: tables[0]?.jobs?.spanMs ?? 0 }).map((words) =>
      `The replay's load at factor ${factor}: ${words}.`
    )
  );
}

function factsOf(reading: TableReading, maxUnused: number): Fact[] {
  const { columns, unusedColumns, leftOut, jobs, nodes, notes, recognisedBy } = reading;
  const more = unusedColumns.length - maxUnused;
  const place = recognisedBy === "entries" ? "entry" : "line";
  const facts: Fact[] = [
    ["not used", [...unusedColumns.slice(0, maxUnused), ...more > 0 ? [`and ${more} more`] : []]],
    ["empty", columns.filter((each) => each.emptyCells > 0).map((each) => `${each.emptyCells} without ${each.field}`)],
    [
      "left out",
      leftOut.map(({ rows, reason, firstLine }) => `${reason} (${counted(rows, "row")}, from ${place} ${firstLine})`),
    ],
    ["work", jobs === null ? [] : workOf(jobs)],
    ["nodes", jobs === null ? [] : [clusterText(jobs.cluster)]],
    ["load", jobs === null ? [] : loadOf(jobs)],
    ["nodes", nodes === null ? [] : [`${nodes}`]],
    ...notes.map((note): Fact => ["note", [note]]),
  ];
  return facts.filter(([, items]) => items.length > 0);
}

/** Fills lines with the items, and breaks only between two of them. */
function factLines([heading, items]: Fact): string[] {
  const lines: string[] = [];
  for (const item of items.map(oneLine)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + item.length + 2 <= lineWidth) lines[lines.length - 1] = `${last}; ${item}`;
    else lines.push(`  ${(last === undefined ? heading : "").padEnd(10)}${item}`);
  }
  return lines;
}

export function readingText(reading: TableReading): string {
  const byTitle = Map.groupBy(reading.columns.filter(({ field }) => field !== ""), ({ title }) => title);
  const columns = [...byTitle].map(([title, own]) => `${title} = ${own.map(meaningOf).join(", ")}`);
  const tested = reading.columns.filter(({ field }) => field === "").map(({ title }) => title);
  const facts: Fact[] = [
    ["columns", [...columns, ...tested.length > 0 ? [`${tested.join(", ")} = which rows to leave out`] : []]],
    ...factsOf(reading, maxUnusedShown),
  ];
  return [oneLine(titleOf(reading)), ...facts.flatMap(factLines)].join("\n");
}

export function readingHtml(reading: TableReading): string {
  const columns = reading.columns.map(({ title, meaning, unit }) => [title, meaning, unit]);
  return [
    `<h3>${escapeHtml(titleOf(reading))}</h3>`,
    htmlTable([["column", "meaning", "unit"], ...columns], "words"),
    ...factsOf(reading, Infinity).map(([heading, items]) =>
      `<p><b>${heading}:</b> ${escapeHtml(items.join("; "))}</p>`
    ),
  ].join("\n");
}

/** Returns the report's notes without those that repeat how a table was read. */
export function otherNotes({ notes, tables }: Pick<BenchReport, "notes" | "tables">): string[] {
  const repeated = new Set(tables.flatMap(notesOfReading));
  return notes.filter((note) => !repeated.has(note));
}
