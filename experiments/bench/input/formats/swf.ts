/**
 * The Standard Workload Format of the Parallel Workloads Archive, version 2.2.
 * @see https://www.cs.huji.ac.il/labs/parallel/workload/swf.html
 */
import { parseAmount } from "../cells.ts";
import { titled, type TraceFormat } from "./format.ts";

const titles = [
  "job",
  "submit_time",
  "wait_time",
  "run_time",
  "allocated_processors",
  "average_cpu_time",
  "used_memory",
  "requested_processors",
  "requested_time",
  "requested_memory",
  "status",
  "user",
  "group",
  "executable",
  "queue",
  "partition",
  "preceding_job",
  "think_time",
];

/** Some simulators add a few fields. A row of the Grid Workloads Format begins alike, but has 29. */
const row = /^(-?[\d.]+\s+){17}-?[\d.]+(\s+\S+){0,10}$/;
const missing = /^-1(\.0*)?$/;
const missingOrZero = /^(-1|0)(\.0*)?$/;

function headerNumber(head: string, name: string): number | undefined {
  return Number(new RegExp(`^;[ \\t]*${name}:[ \\t]*(\\d{1,9})\\b`, "m").exec(head)?.[1]) || undefined;
}

export const swf: TraceFormat = {
  name: "swf",
  label: "the Standard Workload Format",
  isBatch: true,
  signature: [["allocated_processors"], ["run_time"], ["submit_time"]],
  headerless: { titles, delimiter: " ", row },
  comment: ";",
  empty: missing,
  cpusOf: (head) => headerNumber(head, "MaxProcs") ?? headerNumber(head, "MaxNodes"),
  columns: {
    name: titled("job"),
    user: titled("user"),
    arrival: [{ title: "submit_time", unit: "s" }],
    wait: [{ title: "wait_time", unit: "s" }],
    duration: [{ title: "run_time", unit: "s" }],
    estimate: [{ title: "requested_time", unit: "s" }],
    cpu: [
      { title: "allocated_processors", parse: (text) => parseAmount(text, "cpu") || undefined },
      { title: "requested_processors" },
    ],
    // The header does not give the machine's memory, and studies of these logs schedule processors alone.
    memory: ["requested_memory", "used_memory"].map((title) => ({ title, unit: "kib", per: "cpu", isOnRequest: true })),
  },
  leftOut: [
    // A job that was swapped out has a line for each part, beside the line for the whole.
    { reason: "parts of jobs that were swapped out", when: { status: /^[234]$/ } },
    { reason: "jobs that never ran", when: { status: /^5$/, run_time: missingOrZero } },
    { reason: "jobs without a run time", when: { run_time: missing } },
    {
      reason: "jobs without processors",
      when: { allocated_processors: missingOrZero, requested_processors: missingOrZero },
    },
  ],
};
