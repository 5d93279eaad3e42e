/** The tables of jobs that the text and the page of a benchmark share. */
import { counted, type Table } from "../../report/text.ts";
import { type Grouping, groupings, type JobFigures, type JobSummary, type JobTimes } from "./job_types.ts";
import { timeWriterFor, valueText } from "./tables.ts";
import type { BenchSummary, Unit } from "./types.ts";

interface Column {
  readonly scheduler: string;
  readonly jobs: JobSummary;
}

function columnsOf(summaries: readonly BenchSummary[]): Column[] {
  return summaries.flatMap(({ scheduler, jobs }) => jobs === null ? [] : { scheduler, jobs });
}

/** Returns the overall figures with a column for each scheduler, and one for the trace's own waits. */
export function jobTable(summaries: readonly BenchSummary[]): Table | null {
  const columns = columnsOf(summaries);
  if (columns.length === 0) return null;
  const recorded = columns[0]?.jobs.recorded ?? null;
  const row = (name: string, text: (jobs: JobSummary) => string, ofRecorded = "") => [
    name,
    ...columns.map(({ jobs }) => text(jobs)),
    ...recorded === null ? [] : [ofRecorded],
  ];
  const countIfAny = (name: string, of: (jobs: JobFigures) => number) =>
    columns.some(({ jobs }) => of(jobs) > 0) ? [row(name, (jobs) => valueText(of(jobs), "count"))] : [];
  const spread = (name: string, key: keyof JobTimes, unit: Unit, points: readonly (keyof JobTimes["waitMs"])[]) =>
    points.map((at) =>
      row(`${name}, ${at}`, (jobs) => valueText(jobs[key][at], unit), valueText(recorded?.[key][at], unit))
    );
  const hasInterval = columns.some(({ jobs: { meanWaitIntervalMs: ms } }) => ms !== null && ms[0] !== ms[1]);
  const intervalText = ({ meanWaitIntervalMs }: JobSummary) =>
    meanWaitIntervalMs?.map((ms) => valueText(Math.max(0, ms), "ms")).join(" to ") ?? "-";
  const utilisation = (name: string, key: "cpuUtilisation" | "gpuUtilisation") =>
    columns.some(({ jobs }) => jobs[key]) ? [row(`${name} utilisation`, (jobs) => valueText(jobs[key], "share"))] : [];
  const recordedJobs = (recorded?.waitMs.count ?? 0) / (summaries[0]?.runs ?? 1);
  return [
    ["", ...columns.map(({ scheduler }) => scheduler), ...recorded === null ? [] : ["as recorded"]],
    row("jobs", ({ jobs }) => valueText(jobs, "count"), valueText(recordedJobs, "count")),
    ...countIfAny("too large, and left out", ({ tooLarge }) => tooLarge),
    ...countIfAny("unplaceable, and left out", ({ unplaceable }) => unplaceable),
    ...countIfAny("never started", ({ neverStarted }) => neverStarted),
    ...countIfAny("preempted or never ended", ({ unfinished }) => unfinished),
    ...countIfAny("started later than first held", ({ late }) => late),
    ...spread("wait", "waitMs", "ms", ["mean"]),
    ...hasInterval ? [row("its 95 % interval", intervalText)] : [],
    ...spread("wait", "waitMs", "ms", ["p50", "p90", "p99", "max"]),
    ...spread("completion time", "completionMs", "ms", ["mean", "p50", "p99"]),
    ...spread("bounded slowdown", "boundedSlowdown", "ratio", ["mean", "p50", "p99"]),
    row("makespan", ({ makespanMs }) => valueText(makespanMs, "ms")),
    ...utilisation("CPU", "cpuUtilisation"),
    ...utilisation("GPU", "gpuUtilisation"),
  ];
}

const groupTitles: Readonly<Record<Grouping, string>> = { byUser: "user", bySize: "size", byPriority: "priority" };

export interface GroupTable {
  readonly title: string;
  readonly table: Table;
}

/** The means that a table of groups can show. */
export const groupMeans = {
  waitMs: { words: "wait", unit: "ms" },
  boundedSlowdown: { words: "bounded slowdown", unit: "ratio" },
  completionMs: { words: "completion time", unit: "ms" },
} as const;

/** Returns a table for each grouping that has several groups. Each cell has the given means of one group and scheduler. */
export function groupTables(
  summaries: readonly BenchSummary[],
  means: readonly (keyof JobTimes)[],
  maxRows: number,
): GroupTable[] {
  const columns = columnsOf(summaries);
  return groupings.flatMap((grouping) => {
    const groups = columns[0]?.jobs[grouping] ?? [];
    if (groups.length === 0) return [];
    const onlyTime = means.length === 1 ? means.find((key) => groupMeans[key].unit === "ms") : undefined;
    const timeText = timeWriterFor(
      columns.flatMap(({ jobs }) => jobs[grouping].map((group) => onlyTime && group[onlyTime].mean)),
    );
    const meansText = (times: JobTimes | null | undefined) =>
      onlyTime
        ? timeText(times?.[onlyTime].mean)
        : means.map((key) => valueText(times?.[key].mean, groupMeans[key].unit)).join(" / ");
    const byName = columns.map(({ jobs }) => new Map(jobs[grouping].map((group) => [group.name, group])));
    const hasRecorded = groups.some(({ recorded }) => recorded !== null);
    const used = groups.some(({ gpuUtilisation }) => gpuUtilisation) ? "gpuUtilisation" : "cpuUtilisation";
    const allUse = groups.reduce((sum, group) => sum + (group[used] ?? 0), 0);
    const rows = groups.slice(0, grouping === "bySize" ? Infinity : maxRows).map((group) => [
      group.name || "(none)",
      valueText(group.jobs, "count"),
      valueText(allUse > 0 ? (group[used] ?? 0) / allUse : null, "share"),
      ...byName.map((own) => meansText(own.get(group.name))),
      ...hasRecorded ? [meansText(group.recorded)] : [],
    ]);
    const head = [groupTitles[grouping], "jobs", `of ${used === "gpuUtilisation" ? "GPU" : "CPU"} time`];
    const shown = rows.length === groups.length ? "" : ` (${rows.length} of ${groups.length}; report.json has all)`;
    return {
      title: `Mean ${means.map((key) => groupMeans[key].words).join(" / ")}, by ${groupTitles[grouping]}${shown}`,
      table: [[...head, ...columns.map(({ scheduler }) => scheduler), ...hasRecorded ? ["as recorded"] : []], ...rows],
    };
  });
}

/** Returns the notes that qualify the figures of jobs. @param queued the names of the schedulers that have a queue */
export function jobNotes(summaries: readonly BenchSummary[], queued: readonly { name: string; queue?: string }[]) {
  const all = columnsOf(summaries);
  const jobsOf = (counts: (queue: string | undefined) => boolean) =>
    all.find(({ scheduler }) => queued.some(({ name, queue }) => name === scheduler && counts(queue)))?.jobs;
  const estimating = jobsOf((queue) => queue !== "fcfs" && queue !== "drf");
  const jobs = (count: number) => counted(Math.round(count), "job");
  const holding = all.find(({ jobs }) => jobs.held > 0)?.jobs;
  const tooLarge = all[0]?.jobs.tooLarge ?? 0;
  const notes = [
    tooLarge > 0 &&
    `The figures of jobs leave out ${
      jobs(tooLarge)
    } for which even the empty cluster has too little room, or no suitable node.`,
    all.some(({ jobs }) => jobs.neverStarted > 0) &&
    "Some jobs never started. The waits are only those of the others, so they do not tell which scheduler is better.",
    all.some(({ jobs }) => jobs.unplaceable > 0) &&
    "An unplaceable job found no nodes even on the empty cluster. A taint or a filter may rule it out, or its pods, placed one by one, might fit in another order.",
    queued.length > 0 &&
    "A queue policy preempts nothing and kills no job at its time limit. It has no partitions, quotas or dependencies.",
    estimating !== undefined && estimating.withoutEstimate > 0 &&
    `For ${
      jobs(estimating.withoutEstimate)
    } without an estimate, the queue knows the real duration, as no real scheduler does.`,
    holding !== undefined && holding.pastEstimate > 0 &&
    `${jobs(holding.pastEstimate)} ran for longer than estimated, which can delay a job that room is held for.`,
    jobsOf((queue) => queue === "drf")?.byUser.length === 0 &&
    "All jobs have the same user, or none, so drf is first come, first served.",
    all.some(({ jobs }) => jobs.recorded !== null) &&
    "The recorded waits come from the real cluster, with its own policy and with whatever the trace leaves out.",
    all.some(({ jobs: { recorded, waitMs } }) => recorded !== null && recorded.waitMs.count < waitMs.count) &&
    "Only some jobs have a recorded wait, so the recorded figures are not of the same jobs as the replay's.",
  ];
  return notes.filter((note) => typeof note === "string");
}
