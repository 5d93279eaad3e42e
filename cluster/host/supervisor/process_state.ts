import { procStatField } from "../../../base/proc_stat.ts";
import type { ProcessId } from "../../../platform/mod.ts";
import { layout } from "../../directory/mod.ts";
import { signalProcess, tryRead } from "../../system/mod.ts";
import type { ThreadSample } from "./watchdog.ts";

/**
 * This module reads a component's process state from /proc, and pauses the process in a way that the supervisor
 * respects.
 */

/** /proc counts time in USER_HZ, which is 100 on every architecture that Deno runs on. */
const msPerTick = 10;

/** A component's process. `directory` is the cluster's. */
export interface ComponentProcess {
  readonly directory: string;
  readonly name: string;
  readonly pid: number;
}

function pauseMarker({ directory, name }: ComponentProcess): string {
  return `${directory}/${layout.run}/${name}.paused`;
}

/** SIGSTOP, after a marker that keeps the supervisor from taking it for a hang. False: there is no such process. */
export function pauseProcess(process: ComponentProcess): boolean {
  Deno.writeTextFileSync(pauseMarker(process), `${process.pid}\n`);
  return signalProcess(process.pid, "SIGSTOP");
}

/** Harmless to a process that runs. */
export function resumeProcess(process: ComponentProcess): void {
  signalProcess(process.pid, "SIGCONT");
  if (tryRead(pauseMarker(process)) !== null) Deno.removeSync(pauseMarker(process));
}

/** Whether the process is stopped by a signal. Where there is no /proc: assume so. */
export function isStopped(pid: number): boolean {
  const stat = tryRead(`/proc/${pid}/stat`);
  return stat === null || procStatField(stat, 3) === "T";
}

/** Null: the process has ended, or there is no /proc. */
export function sampleMainThread(process: ComponentProcess): ThreadSample | null {
  const stat = tryRead(`/proc/${process.pid}/task/${process.pid}/stat`);
  if (stat === null) return null;
  const state = procStatField(stat, 3);
  const cpuMs = (Number(procStatField(stat, 14)) + Number(procStatField(stat, 15))) * msPerTick;
  return { state, cpuMs, isPaused: state === "T" && tryRead(pauseMarker(process)) === String(process.pid) };
}

/** Where the kernel says that the main thread is. The JavaScript stack of another process cannot be read. */
export function kernelPosition(pid: number): { waitChannel: string; systemCall: string } {
  return { waitChannel: tryRead(`/proc/${pid}/wchan`) ?? "", systemCall: tryRead(`/proc/${pid}/syscall`) ?? "" };
}

/** For how long the process has existed; 0 where that is unknown. */
export function ageMs({ startTime }: ProcessId): number {
  const uptime = tryRead("/proc/uptime");
  return uptime === null || startTime === "" ? 0 : parseFloat(uptime) * 1000 - Number(startTime) * msPerTick;
}
