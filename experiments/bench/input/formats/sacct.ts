/**
 * The output of Slurm's `sacct`, with `--parsable2`, `--parsable` or in columns of fixed width.
 * @see https://slurm.schedmd.com/sacct.html, "Job Accounting Fields"
 */
import { ValueError } from "../../../../base/values/mod.ts";
import { parseAmount } from "../cells.ts";
import { type Source, titled, type TraceFormat } from "./format.ts";

const suffixes = ["", "K", "M", "G", "T", "P"];

/** Parses a number with one of Slurm's suffixes, which are powers of 1,024 for counts as well as for memory. */
function scaled(text: string, defaultSuffix = ""): number {
  const [, digits, suffix] = /^(\d+(?:\.\d+)?)([KMGTP]?)$/i.exec(text) ?? [];
  if (digits === undefined) throw new ValueError("is not an amount as Slurm writes it, such as 16 or 1.50K");
  return Math.round(Number(digits) * 1_024 ** suffixes.indexOf(suffix?.toUpperCase() || defaultSuffix));
}

/** A job that was given nothing has a count of 0, and the next column may know what it asked for. */
function counts(factor: number, ...titles: string[]): Source[] {
  return titles.map((title) => ({ title, parse: (text) => factor * scaled(text) || undefined }));
}

/** Parses `[DD-[HH:]]MM:SS`. */
function spanMs(text: string): number {
  const [, days = 0, hours = 0, minutes, seconds] = /^(?:(\d+)-)?(?:(\d+):)?(\d+):(\d\d(?:\.\d+)?)$/.exec(text) ?? [];
  if (minutes === undefined) throw new ValueError("is not a time as Slurm writes it, such as 1-02:00:00");
  return (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
}

/** Scripts often turn this column into seconds, and keep its title. */
function elapsedMs(text: string): number {
  return text.includes(":") ? spanMs(text) : parseAmount(text, "time");
}

/** Without `--parsable2`, sacct cuts a long value and ends it with a plus. */
function isCut(text: string): boolean {
  return text.endsWith("+");
}

/** Returns a source for one resource in a list such as `cpu=4,mem=16G,node=1`. */
function tres(title: string, resource: string, amountOf: (text: string) => number): Source {
  const entry = new RegExp(`(?:^|,)${resource}=([^,]*)`);
  return {
    title,
    parse(text) {
      if (!text.includes("=") && !isCut(text)) throw new ValueError("is not a list of resources, such as cpu=4,node=1");
      const value = entry.exec(text)?.[1];
      return value === undefined || isCut(value) ? undefined : amountOf(value);
    },
  };
}

/** `gres/gpu=2` is the total, of which `gres/gpu:a100=2` is a part. Some sites account only for the parts. */
function gpuMilliOf(text: string): number {
  if (isCut(text)) throw new ValueError("is cut off, and may hide GPUs: export with sacct --parsable2");
  const entries = text.includes("gpu") ? [...text.matchAll(/(?:^|,)gres\/gpu(:[^=,]*)?=([^,]*)/g)] : [];
  const total = entries.filter(([, type]) => type === undefined);
  return (total.length > 0 ? total : entries).reduce((sum, [, , count = ""]) => sum + 1_000 * scaled(count), 0);
}

/** Slurm before 20.11 has `gpu:2` or `gpu:v100:2` in columns of their own. */
function gresMilliOf(text: string): number {
  return text.split(",").reduce((sum, entry) => {
    const [name, ...rest] = entry.split(":");
    return name === "gpu" ? sum + 1_000 * Number(/^\d+$/.exec(rest.at(-1) ?? "")?.[0] ?? 1) : sum;
  }, 0);
}

const cores = (text: string) => 1_000 * scaled(text);
const bytes = (text: string) => scaled(text, "M");

/** Slurm before 21.08 ends ReqMem with `c` if it is for each CPU, and with `n` if it is for each node. */
function requestedMemory(ending: string): Source {
  return {
    title: "ReqMem",
    parse: (text) => text.endsWith(ending) ? bytes(text.slice(0, text.length - ending.length)) : undefined,
  };
}

const zeroTime = /^(00:)?00:00$/;
const noTime = /^(None|Unknown)$/i;
const time = /^(\d{4}-\d\d-\d\dT[\d:]+|\d{9,}|None|Unknown)$/;
const span = /^[\d-]+:[\d:.]+$/;
const count = /^[\d.]+[KM]?$/;
const resources = /^(\w[^=]*=.*)?$/;
const step = "steps of jobs";
const neverRan = "jobs that never ran";
const notEnded = "jobs that had not ended";

export const sacct: TraceFormat = {
  name: "sacct",
  label: "the output of Slurm's sacct",
  isBatch: true,
  // An export lists every job that was alive in its period, so those of two periods overlap.
  mayRepeatJobs: true,
  componentOf: /^\d+(?=\+\d+$)/,
  restartsTitle: "Restarts",
  overrunHint: "If they were suspended, that time counts as work here: export the column Elapsed too.",
  signature: [["JobID", "JobIDRaw", "Submit"], ["AllocTRES", "ReqTRES", "AllocCPUS", "NCPUS", "ReqCPUS"]],
  needs: {
    fields: [["name"], ["arrival", "start"], ["duration", "end"]],
    hint:
      "export with sacct --allusers --duplicates --parsable2 --format JobID,User,Submit,Start,End,Elapsed,Timelimit,State,AllocTRES",
  },
  empty: /^(Unknown|UNLIMITED|Partition_Limit|Partition\+|INVALID|\d*\?)$/i,
  columns: {
    name: titled("JobID", "JobIDRaw"),
    user: titled("User", "UID"),
    // A job that is held, or waits for another, is not in the queue until it is eligible.
    arrival: titled("Eligible", "Submit"),
    start: titled("Start"),
    duration: [{ title: "ElapsedRaw", unit: "s" }, { title: "Elapsed", parse: elapsedMs }],
    end: titled("End"),
    suspended: [{ title: "Suspended", parse: elapsedMs }],
    estimate: [{ title: "Timelimit", parse: spanMs }, { title: "TimelimitRaw", unit: "m" }],
    nodes: [
      tres("AllocTRES", "node", scaled),
      ...counts(1, "AllocNodes", "NNodes"),
      tres("ReqTRES", "node", scaled),
      ...counts(1, "ReqNodes"),
    ],
    cpu: [
      tres("AllocTRES", "cpu", cores),
      ...counts(1_000, "AllocCPUS", "NCPUS"),
      tres("ReqTRES", "cpu", cores),
      ...counts(1_000, "ReqCPUS"),
    ],
    memory: [
      tres("AllocTRES", "mem", bytes),
      { ...requestedMemory("c"), per: "cpu" } as const,
      { ...requestedMemory("n"), per: "pod" } as const,
      requestedMemory(""),
      tres("ReqTRES", "mem", bytes),
    ].map((source) => ({ ...source, notation: "M is MiB" })),
    gpu: [
      { title: "AllocGRES", parse: (text) => gresMilliOf(text) || undefined },
      { title: "AllocTRES", parse: gpuMilliOf },
      { title: "ReqTRES", parse: gpuMilliOf },
      { title: "ReqGRES", parse: gresMilliOf, per: "pod" },
    ],
  },
  leftOut: [
    { reason: step, when: { JobID: /^\d[\d_+]*\./ } },
    { reason: step, when: { JobIDRaw: /^\d+\./ } },
    // A long ID is cut before its dot, and only a job has a user or a partition.
    { reason: step, when: { JobID: /\+$/, User: /^$/ } },
    { reason: step, when: { JobID: /\+$/, Partition: /^$/ } },
    { reason: neverRan, when: { State: /^(PENDING|PD)$/i } },
    { reason: neverRan, when: { Start: noTime } },
    { reason: neverRan, when: { NodeList: /^None assi/i } },
    { reason: neverRan, when: { State: /^CA/i, Elapsed: zeroTime } },
    { reason: neverRan, when: { State: /^CA/i, ElapsedRaw: /^0$/ } },
    // Older versions of Slurm record the time of the cancellation as the start.
    { reason: neverRan, when: { State: /^CA/i }, equal: ["Start", "End"] },
    { reason: notEnded, when: { State: /^(RUNNING|R|SUSPENDED|S)$/i } },
    { reason: notEnded, when: { End: noTime } },
  ],
  unquoted: {
    delimiter: "|",
    freeText: ["JobName", "SubmitLine", "Constraints", "Comment", "AdminComment", "WorkDir"],
    shapes: {
      JobID: /^\d\S*$/,
      JobIDRaw: /^\d\S*$/,
      User: /^\S*$/,
      State: /^[A-Z_]+( by \d+)?$/,
      Submit: time,
      Eligible: time,
      Start: time,
      End: time,
      Elapsed: span,
      ElapsedRaw: count,
      Timelimit: /^(|[\d-]+:[\d:]+|UNLIMITED|Partition_Limit|INVALID)$/,
      TimelimitRaw: /^(\d*|UNLIMITED|Partition_Limit|INVALID)$/,
      Suspended: span,
      UserCPU: span,
      UID: /^\d*$/,
      ReqMem: /^(\d\S*)?$/,
      ReqCPUS: count,
      AllocNodes: count,
      NCPUS: count,
      AllocCPUS: count,
      NNodes: count,
      AllocTRES: resources,
      ReqTRES: resources,
    },
  },
};
