/** Reads the table of a trace's jobs, in any of its formats, as pods. */
import type { Node } from "../../../api/gen/types.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { CliError, usageError } from "../../../cluster/system/mod.ts";
import type { DoubtCode } from "../../report/doubts.ts";
import * as limits from "../limits.ts";
import type { TableReading, TraceTotals } from "../report/reading_types.ts";
import { type PodField, podFields } from "./columns.ts";
import type { FieldReader } from "./field_reader.ts";
import type { TraceFormat } from "./formats/format.ts";
import { generic } from "./formats/generic.ts";
import { traceFormats } from "./formats/mod.ts";
import { GangMinimums } from "./gang_minimums.ts";
import { JobAttempts } from "./job_attempts.ts";
import { emptyTableError, labelText, objectName, sharedReaders } from "./shared_fields.ts";
import { FatalRowError, type InputTable, openTable, type TableOptions } from "./table.ts";
import { parseTolerations } from "./taint_cells.ts";
import { type JobAmounts, type JobRow, type PodKind, TraceRows } from "./trace_rows.ts";
import { capacityOf, splitSizeOf, totalsOf } from "./trace_totals.ts";
import { UsableNodes } from "./usable_nodes.ts";
import type { PodList } from "./workload.ts";

type Cells = readonly string[];
type TraceTable = InputTable<PodField, TraceFormat>;
type SharedReaders = ReturnType<typeof sharedReaders>;

/** A batch system may take this long to end a job at its time limit. */
const overrunGraceMs = 600_000;

export interface TraceOptions extends TableOptions {
  /** The name of a format. Without it, the format is recognised. */
  readonly format?: string | undefined;
}

export interface Trace {
  readonly format: TraceFormat;
  readonly mappedFields: readonly string[];
  /** The number of CPUs of the recorded machine, if the file names it. */
  readonly machineCpus: number | undefined;
  has(field: PodField): boolean;
  /** Returns the pods in the order of the file. The nodes decide how a job without a number of nodes is split. */
  read(nodes: readonly Node[], splitsJobs?: boolean): { readonly pods: PodList; readonly reading: TableReading };
}

/** Returns whether a text is a trace that would otherwise be taken for manifests, because it is JSON. */
export function isJsonTrace(head: string): boolean {
  return traceFormats.some(({ conversion }) => conversion?.head.test(head));
}

/** Reads a trace as far as its header. @throws CliError, as `read` does */
export function openTrace(text: string, options: TraceOptions): Trace {
  const head = text.slice(0, limits.maxHeaderLength);
  const named = traceFormats.filter(({ name }) => name === (options.format ?? name));
  const converted = named.find(({ conversion }) => conversion && (named.length === 1 || conversion.head.test(head)));
  const kind = { fields: podFields, formats: converted ? [converted] : named, isConverted: converted !== undefined };
  const table: TraceTable = openTable(converted ? convert(text, converted, options.file) : text, options, kind);
  const { format, mappedFields } = table;
  const lacking = format.needs?.fields.find((any) =>
    any.every((field) => table.columnsOf(field).length === 0 && options.mapping?.[field] === undefined)
  );
  if (lacking !== undefined) {
    const own = options.format === undefined ? asGenericTable(text, options) : null;
    if (own !== null && own.mappedFields.length >= mappedFields.length) return own;
    // A user who names the column of CPUs has chosen the columns that matter.
    if (!table.columnsOf("cpu")[0]?.isMapped) {
      const titles = lacking.flatMap((field) => format.columns[field] ?? []).map(({ title }) => title);
      throw usageError(`Cannot use ${options.file} as ${format.label}: it has no column ${titles.join(" or ")}`, {
        hint: format.needs?.hint ?? "",
      });
    }
  }
  return {
    format,
    mappedFields,
    machineCpus: format.cpusOf?.(head),
    has: (field) => table.columnsOf(field).length > 0,
    read: (nodes, splitsJobs = format.isBatch ?? false) => readJobs(table, nodes, splitsJobs),
  };
}

/** A table of the user's own may have a few titles of a known format. Returns null if it is no such table. */
function asGenericTable(text: string, options: TraceOptions): Trace | null {
  try {
    return openTrace(text, { ...options, format: generic.name });
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return null;
  }
}

function convert(text: string, { conversion, label }: TraceFormat, file: string): string {
  try {
    return conversion?.toTable(text) ?? text;
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    throw usageError(`Cannot use ${file} as ${label}: ${cause.message}`, { cause });
  }
}

function readJobs(table: TraceTable, nodes: readonly Node[], splitsJobs: boolean): ReturnType<Trace["read"]> {
  const shared = sharedReaders(table);
  const usable = new UsableNodes(nodes);
  const amountsOf = amountsReader(table, shared, splitsJobs ? usable : null);
  const timesOf = timesReader(table);
  const kindOf = kindReader(table, shared);
  const user = table.field("user");
  const rows = new TraceRows();
  let splitJobs = 0;
  const hasIds = table.format.mayRepeatJobs && table.columnsOf("name").some(({ isMapped }) => !isMapped);
  const attempts = new JobAttempts();
  const restartsIndex = table.indexOf(table.format.restartsTitle);
  let components = 0;
  let overruns = 0;
  const minimums = new GangMinimums();
  table.forEach((cells, start, end) => {
    const times = timesOf(cells);
    if (times === null) return "jobs that never ran";
    const kind = kindOf(cells);
    const { size, cpu, memory, gpuMilli, sharesGpus, isSplit } = amountsOf(cells, kind);
    const name = shared.name(cells);
    const copies = shared.copies(cells);
    if (copies === 0) return "rows with a count of 0";
    if (size === 0) return "jobs without nodes";
    // A name that ends with a plus sign was cut short, and may stand for several jobs.
    const isIdentified = hasIds && !name.endsWith("+");
    const wasRestarted = restartsIndex !== undefined && Number(cells[restartsIndex]) > 0;
    const attempt = isIdentified ? attempts.add(name, times, wasRestarted) : 1;
    if (attempt === null) return "repetitions of an earlier row's job";
    if (rows.pods + copies * size > limits.maxVirtualPods) {
      throw new FatalRowError(`too many pods: the limit is ${limits.maxVirtualPods}`);
    }
    if (isSplit) splitJobs += copies;
    const { arrivalMs, lifetimeMs, estimateMs, recordedWaitMs } = times;
    if (lifetimeMs > (estimateMs ?? Infinity) + overrunGraceMs) overruns++;
    const whole = isIdentified && !kind.group ? table.format.componentOf?.exec(name)?.[0] : undefined;
    if (whole !== undefined) components++;
    usable.countRow(kind);
    minimums.add(kind, kind.group ? size * copies : size);
    rows.add({
      name,
      user: user.text(cells),
      copies,
      size,
      cpu,
      memory,
      gpuMilli,
      sharesGpus,
      kind: whole === undefined ? kind : { ...kind, group: `${whole}a${attempt}`, groupText: whole },
      arrivalMs,
      lifetimeMs,
      estimateMs,
      recordedWaitMs,
      start,
      end,
    });
    return undefined;
  });
  const reading = table.reading();
  if (rows.count === 0) throw emptyTableError(reading, "pod");
  refuseSerialDates(table, rows, reading.file);

  const { totals, staggered, oversizedWork } = totalsOf(rows, capacityOf(nodes));
  const uses = (field: PodField) => reading.columns.some((column) => column.field === field);
  const { overrunHint } = table.format;
  const hasOverruns = overrunHint !== undefined && overruns > 0 && !uses("duration") && !uses("suspended");
  const ofNodes = usable.remarks();
  const coded = (code: DoubtCode, texts: readonly string[]) => texts.map((text) => ({ code, text }));
  const doubts = [
    ...coded("column-not-read", reading.warnings),
    ...coded("trace-incomplete", [
      ...hasOverruns ? [`Jobs that lasted far beyond their time limit: ${overruns}. ${overrunHint}`] : [],
      ...attempts.warnings(),
    ]),
    ...coded("gang-changed", minimums.warnings()),
    ...coded("nodes-unusable", ofNodes.warnings),
  ];
  const warnings = doubts.map(({ text }) => text);
  const codes = doubts.length > 0 && { warningCodes: doubts.map(({ code }) => code) };
  const notes = [
    ...reading.notes,
    uses("start") && !uses("arrival") && "No column has the arrivals, so each job arrives at its recorded start.",
    uses("end") && uses("arrival") && `A duration is the end minus the ${uses("start") ? "start" : "arrival"}.`,
    uses("suspended") && "The time for which a job was suspended is taken off its duration.",
    ...attempts.notes(),
    components > 0 && `Components of heterogeneous jobs, which start together as gangs: ${components}.`,
    ...ofNodes.notes,
    splitJobs > 0 && `Jobs that are larger than a node, and are split into gangs: ${splitJobs}.`,
    staggered > 0 &&
    `Gangs whose pods arrive at different times, and wait for the last: ${staggered}. --columns group= ignores the column.`,
    totals.oversizedJobs > 0 && oversizedNote(totals, oversizedWork, !splitsJobs && !uses("nodes")),
  ].filter((note) => typeof note === "string");
  return {
    pods: rows.toPodList(uses("arrival") || uses("start"), (start, end) => table.cellsBetween(start, end)),
    reading: { ...reading, notes, warnings, ...codes, holds: "jobs", jobs: totals, nodes: null },
  };
}

function oversizedNote(totals: TraceTotals, work: { cpuHours: number; gpuHours: number }, maySplit: boolean): string {
  const resource = work.gpuHours > 0 ? "gpuHours" : "cpuHours";
  const percent = (100 * work[resource] / totals[resource]).toFixed(1);
  const share = work[resource] > 0 ? `, with ${percent} % of the ${resource === "gpuHours" ? "GPU" : "CPU"} hours` : "";
  const hint = maySplit ? " --split-jobs makes gangs of those that are larger than a node." : "";
  return `Jobs that are too large for these nodes, and can never run: ${totals.oversizedJobs}${share}.${hint}`;
}

/** A spreadsheet may save a date as the days since 1899, and those of the years 2000 to 2050 would pass for seconds. */
function refuseSerialDates(table: TraceTable, rows: TraceRows, file: string): void {
  const { originMs, spanMs, count } = rows;
  const [column] = [...table.columnsOf("arrival"), ...table.columnsOf("start")];
  if (column === undefined || column.unit || originMs < 36_526e3 || originMs + spanMs > 54_789e3) return;
  // Few times of day are whole thousandths of a day, whereas seconds seldom have more than three decimals.
  const isFine = (ms: number) => Math.abs(ms - Math.round(ms)) > 1e-3;
  if (!Array.from({ length: count }).some((_, i) => isFine(originMs + rows.at(i).arrivalMs))) return;
  throw usageError(`Cannot use ${file}: the numbers in ${column.title} could be seconds or a spreadsheet's dates`, {
    hint: `write dates as 2026-01-31T12:00:00, or say that they are seconds with --columns arrival=${column.title}:s`,
  });
}

/** Returns a function that reads a job's number of pods, and what they request together. */
function amountsReader(table: TraceTable, read: SharedReaders, splitsOver: UsableNodes | null) {
  const nodesField = table.field("nodes");
  const shareField = table.field("gpu_milli");
  function totalOf(field: FieldReader, cells: Cells, pods: number, cpu: number): number | undefined {
    const amount = field.amount(cells);
    const per = field.column?.per;
    if (amount === undefined || per === undefined) return amount;
    return Math.round(amount * (per === "pod" ? pods : cpu / 1_000));
  }
  return (cells: Cells, kind: PodKind): JobAmounts & { isSplit: boolean } => {
    const nodes = nodesField.amount(cells);
    if (nodes !== undefined && nodes < 0) throw new ValueError("the number of nodes is negative");
    const pods = nodes ?? 1;
    const cpu = totalOf(read.cpu, cells, pods, 0) ?? 0;
    const memory = totalOf(read.memory, cells, pods, cpu) ?? 0;
    const gpu = totalOf(read.gpu, cells, pods, cpu);
    const share = shareField.amount(cells);
    const gpuMilli = share === undefined ? gpu ?? 0 : Math.round((gpu ?? 1_000) * share / 1_000);
    const isShare = gpuMilli <= 1_000 * pods && gpuMilli % pods === 0;
    if (gpuMilli < 0 || gpuMilli % 1_000 !== 0 && !isShare) {
      throw new ValueError(`a pod takes whole GPUs or a share of one, not ${gpuMilli / 1_000 / pods}`);
    }
    const sharesGpus = pods > 1 && isShare && (read.gpu.column?.per === "pod" || gpuMilli % 1_000 !== 0);
    const job = { size: pods, cpu, memory, gpuMilli, sharesGpus, isSplit: false };
    if (nodes !== undefined || splitsOver === null || gpuMilli % 1_000 !== 0) return job;
    job.size = splitSizeOf(job, splitsOver.capacityFor(kind));
    job.isSplit = job.size > 1;
    return job;
  };
}

/** Returns a function that reads a job's times. It gives null for a job that has a column of starts, and no start. */
function timesReader(table: TraceTable) {
  const read = {
    arrival: table.field("arrival"),
    start: table.field("start"),
    wait: table.field("wait"),
    duration: table.field("duration"),
    end: table.field("end"),
    suspended: table.field("suspended"),
    estimate: table.field("estimate"),
  };
  const { hasEarlierPods } = table.format;
  const arrivalTitle = read.arrival.title ?? read.start.title;
  const needsStart = read.start.title !== undefined && read.end.title !== undefined && !hasEarlierPods;
  return (cells: Cells): Pick<JobRow, "arrivalMs" | "lifetimeMs" | "estimateMs" | "recordedWaitMs"> | null => {
    const submitted = read.arrival.amount(cells);
    const start = read.start.amount(cells);
    const duration = read.duration.amount(cells);
    if (needsStart && start === undefined && duration === undefined) return null;
    const arrival = read.arrival.title === undefined ? start : submitted;
    if (arrival === undefined && arrivalTitle !== undefined && !hasEarlierPods) {
      throw new ValueError(`${arrivalTitle} is empty`);
    }
    const spanMs = duration ?? (read.end.amount(cells) ?? Infinity) - (start ?? arrival ?? 0);
    if (spanMs < 0) throw new ValueError(`the pod ends before it ${start === undefined ? "arrives" : "starts"}`);
    // A recorded duration, such as Slurm's Elapsed, is already without the suspended time.
    const lifetimeMs = duration ?? spanMs - (read.suspended.amount(cells) ?? 0);
    if (lifetimeMs < 0) throw new ValueError("the job is suspended for longer than it lasts");
    const waitMs = read.wait.amount(cells) ?? (start ?? NaN) - (submitted ?? NaN);
    return {
      arrivalMs: arrival ?? 0,
      lifetimeMs,
      estimateMs: read.estimate.amount(cells) || undefined,
      // A start can precede its arrival when the clocks go back, and then the wait is not known.
      recordedWaitMs: waitMs >= 0 ? waitMs : undefined,
    };
  };
}

/** Returns a function that reads a job's rare properties. It gives the same object for equal ones. */
function kindReader(table: TraceTable, shared: SharedReaders): (cells: Cells) => PodKind {
  const read = {
    priority: table.field("priority"),
    group: table.field("group"),
    minPods: table.field("min_pods"),
    node: table.field("pinned_node"),
    tolerations: table.field("tolerations"),
  };
  const kinds = new Map<string, PodKind>();
  return (cells) => {
    const model = shared.model.text(cells);
    const priority = read.priority.amount(cells) ?? 0;
    if (priority > 1e9 || priority < -(2 ** 31)) throw new ValueError(`the priority ${priority} is out of range`);
    const others = shared.others(cells);
    const groupText = read.group.text(cells);
    const node = read.node.text(cells);
    const tolerated = read.tolerations.text(cells);
    const minPods = read.minPods.amount(cells) ?? 0;
    if (minPods < 0) throw new ValueError("the gang's minimum is negative");
    const key = `${minPods}\0${model}\0${priority}\0${groupText}\0${node}\0${tolerated}\0${
      others ? JSON.stringify(others) : ""
    }`;
    return kinds.getOrInsertComputed(key, () => {
      const models = model.split(/[|,;]/).map((each) => labelText(each.trim())).filter((each) => each !== "");
      const name = objectName(groupText);
      // The hash keeps apart groups whose names differ only in characters that an object's name cannot have.
      const group = name === groupText ? name : `${name.slice(0, 40)}g${hashOf(groupText)}`;
      const tolerations = parseTolerations(tolerated);
      return { tolerations, models, priority, group, groupText, minPods, node: objectName(node), others };
    });
  };
}

/** Returns the FNV-1a hash of a text, in base 36. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36);
}
