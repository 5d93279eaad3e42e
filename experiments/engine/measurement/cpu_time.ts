/** Reads the CPU time of processes. Without /proc it is NaN, which JSON writes as null. */
import { readFileSync } from "node:fs";
import { procStatField } from "../../../base/proc_stat.ts";
import { hostSystem } from "../../../cluster/system/mod.ts";

/** USER_HZ is 100 on every Linux that Deno runs on. */
const clockTicksPerSecond = 100;

function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return "";
  }
}

function seconds(stat: string, ...fields: number[]): number {
  return fields.reduce((sum, field) => sum + Number(procStatField(stat, field)), 0) / clockTicksPerSecond;
}

/** Returns a process's user and system time, or 0 if it has exited. */
export function cpuSeconds(pid: number): number {
  return hostSystem.hasProcfs ? seconds(readProc(`${pid}/stat`), 14, 15) : NaN;
}

/** Returns the time of a process and of the children that it has waited for, from its /proc/PID/stat. */
export function cpuSecondsWithChildren(stat: string): number {
  return seconds(stat, 14, 15, 16, 17);
}

/** Returns the clock ticks of all cores together, and those in which they were not idle, from the text of /proc/stat. */
export function machineTicksIn(stat: string): { readonly all: number; readonly busy: number } {
  // The fields are user, nice, system, idle, iowait, irq, softirq and steal. Stolen time is another guest's.
  const ticks = stat.split(/\s+/, 9).slice(1).map(Number);
  const all = ticks.reduce((sum, each) => sum + each, 0);
  return { all, busy: all - (ticks[3] ?? 0) - (ticks[4] ?? 0) };
}

export function machineTicks(): ReturnType<typeof machineTicksIn> {
  return machineTicksIn(readProc("stat"));
}

const quiet = { windowMs: 500, busyShare: 0.3, maxWindows: 20 };

/**
 * Waits until some processes have used under 0.3 of a core for half a second, or for 10 s at most. Controllers go on
 * writing to new nodes for seconds, and that work would delay the first measured pods.
 */
export async function untilQuiet(
  spentSeconds: () => number | Promise<number>,
  sleep: (ms: number) => Promise<void>,
): Promise<void> {
  for (let i = 0; i < quiet.maxWindows; i++) {
    const before = await spentSeconds();
    await sleep(quiet.windowMs);
    const share = 1_000 * (await spentSeconds() - before) / quiet.windowMs;
    if (Number.isNaN(share) || share < quiet.busyShare) return;
  }
}
