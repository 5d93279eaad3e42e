/**
 * Microsoft's Philly trace: `cluster_job_log`, which is JSON, and `cluster_machine_list`.
 * @see https://github.com/msr-fiddle/philly-traces
 */
import { ValueError } from "../../../../base/values/mod.ts";
import { parseAmount, textOf } from "../cells.ts";
import { titled, type TraceFormat } from "./format.ts";

function member(value: unknown, key: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;
}

function listIn(value: unknown, key: string): readonly unknown[] {
  const list = member(value, key);
  return Array.isArray(list) ? list : [];
}

function textIn(value: unknown, key: string): string {
  const text = member(value, key);
  return typeof text === "string" || typeof text === "number" ? textOf(`${text}`).replace(/\s+/g, " ") : "";
}

/** Returns the seconds that the attempts ran in all. A time that cannot be read is returned, and makes a bad row. */
function runTimeOf(attempts: readonly unknown[]): string {
  let totalMs = 0;
  for (const attempt of attempts) {
    const start = textIn(attempt, "start_time");
    const end = textIn(attempt, "end_time");
    if (start === "" || end === "") continue;
    try {
      totalMs += parseAmount(end, "time") - parseAmount(start, "time");
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return `${start} to ${end}`;
    }
  }
  return `${totalMs / 1_000}`;
}

const head = "jobid,user,vc,status,submitted_time,start_time,end_time,run_time,machines,gpus";

function rowOf(job: unknown): string {
  const attempts = listIn(job, "attempts");
  const started = attempts.filter((attempt) => textIn(attempt, "start_time") !== "");
  const machines = started.map((attempt) => listIn(attempt, "detail")).find(({ length }) => length > 0) ?? [];
  return [
    ...["jobid", "user", "vc", "status", "submitted_time"].map((key) => textIn(job, key)),
    textIn(started[0], "start_time"),
    textIn(attempts.at(-1), "end_time"),
    runTimeOf(started),
    `${machines.length}`,
    `${machines.reduce<number>((sum, machine) => sum + listIn(machine, "gpus").length, 0)}`,
  ].map((cell) => /[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell).join();
}

/** @throws ValueError */
function toTable(text: string): string {
  let jobs: unknown;
  try {
    jobs = JSON.parse(text);
  } catch (cause) {
    throw new ValueError(`it is not JSON (${cause instanceof Error ? cause.message : cause})`);
  }
  return [head, ...[jobs].flat().map(rowOf)].join("\n");
}

const name = "philly";

export const philly: TraceFormat = {
  name,
  label: "Philly's job log",
  isBatch: true,
  conversion: { head: /^(?=\s*[[{])(?=[^]*"jobid"\s*:)(?=[^]*"attempts"\s*:)/, toTable },
  signature: [["jobid"], ["submitted_time"], ["run_time"], ["machines"]],
  columns: {
    name: titled("jobid"),
    user: titled("user"),
    arrival: titled("submitted_time"),
    start: titled("start_time"),
    duration: [{ title: "run_time", unit: "s" }],
    nodes: titled("machines"),
    gpu: titled("gpus"),
  },
  leftOut: [
    { reason: "jobs that never ran", when: { start_time: /^$/ } },
    { reason: "jobs that had not ended", when: { end_time: /^$/ } },
    { reason: "jobs without GPUs", when: { gpus: /^0$/ } },
  ],
  notes: ["A job runs once, for the sum of its attempts' times, with the machines and GPUs of its first attempt."],
  nodes: {
    name,
    label: "Philly's machine list",
    signature: [["machineId"], ["number of GPUs"]],
    headerless: { titles: ["machineId", "number of GPUs", "single GPU mem"], delimiter: ",", row: /^m\d+,\d+, *\d+GB/ },
    columns: { name: titled("machineId"), gpu: titled("number of GPUs") },
  },
};
