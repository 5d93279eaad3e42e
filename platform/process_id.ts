import { fromUtf8 } from "../base/bytes.ts";
import { procStatField } from "../base/proc_stat.ts";

interface ProcReader {
  readFile(path: string): Promise<Uint8Array>;
}

/** Identifies a process. The start time tells it from a later process that reuses the pid. */
export interface ProcessId {
  readonly pid: number;
  /** Clock ticks since boot (field 22 of /proc/PID/stat), milliseconds since the epoch without /proc, or "" if unknown. */
  readonly startTime: string;
}

/** Identifies a process from the text of its /proc/PID/stat. Returns null for a zombie, which has already exited. */
export function runningProcessOf(pid: number, stat: string): ProcessId | null {
  return ["Z", "X"].includes(procStatField(stat, 3)) ? null : { pid, startTime: procStatField(stat, 22) };
}

/** Identifies the process that has `pid` now, even a zombie. If there is none, the start time is "". */
export async function readProcessId(disk: ProcReader, pid: number): Promise<ProcessId> {
  return { pid, startTime: procStatField(await readStat(disk, pid) ?? "", 22) };
}

export async function isAlive(disk: ProcReader, { pid, startTime }: ProcessId): Promise<boolean> {
  const stat = await readStat(disk, pid);
  return stat !== null && runningProcessOf(pid, stat)?.startTime === startTime;
}

function readStat(disk: ProcReader, pid: number): Promise<string | null> {
  return disk.readFile(`/proc/${pid}/stat`).then(fromUtf8, () => null);
}
