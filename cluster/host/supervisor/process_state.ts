import { procStatField } from "../../../base/proc_stat.ts";
import type { ProcessId } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { hostSystem, signalProcess, tryRead } from "../../system/mod.ts";
import type { ThreadSample } from "./watchdog.ts";

/** Reads a component's process state from /proc, and pauses it without triggering the supervisor's watchdog. */

/** /proc counts time in USER_HZ, which is 100 on every architecture that Deno runs on. */
const msPerTick = 10;

/** A component's process. `directory` is the cluster's data directory. */
export interface ComponentProcess {
  readonly directory: string;
  readonly name: string;
  readonly pid: number;
  /** Stands in for signals to a component that shares its process. */
  readonly signal?: ((signal: "SIGSTOP" | "SIGCONT") => void) | undefined;
}

function pauseMarker({ directory, name }: ComponentProcess): string {
  return `${directory}/${clusterPaths.run}/${name}.paused`;
}

/** Writes a marker, so that the watchdog ignores the pause, and sends SIGSTOP. Returns false if the process is gone. */
export function pauseProcess(process: ComponentProcess): boolean {
  Deno.writeTextFileSync(pauseMarker(process), `${process.pid}\n`);
  return send(process, "SIGSTOP");
}

/** Sends SIGCONT and removes the pause marker. This is harmless if the process is not paused. */
export function resumeProcess(process: ComponentProcess): void {
  send(process, "SIGCONT");
  if (tryRead(pauseMarker(process)) !== null) Deno.removeSync(pauseMarker(process));
}

function send(process: ComponentProcess, signal: "SIGSTOP" | "SIGCONT"): boolean {
  if (process.signal === undefined) return signalProcess(process.pid, signal);
  process.signal(signal);
  return true;
}

/** Returns whether the process is stopped by a signal, or has exited. It needs /proc. */
export function isStopped(pid: number): boolean {
  const stat = tryRead(`/proc/${pid}/stat`);
  return stat === null || procStatField(stat, 3) === "T";
}

/** Like {@linkcode isStopped}, but without /proc it knows of the pauses that {@linkcode pauseProcess} made. */
export function isPaused(process: ComponentProcess): boolean {
  return hostSystem.hasProcfs ? isStopped(process.pid) : hasPauseMarker(process);
}

export function hasPauseMarker(process: ComponentProcess): boolean {
  return tryRead(pauseMarker(process)) === String(process.pid);
}

/** Samples the main thread's state, or returns null if it has exited. Without /proc, it counts as blocked. */
export function sampleMainThread(process: ComponentProcess): ThreadSample | null {
  if (!hostSystem.hasProcfs) return { state: "S", cpuMs: 0, isPaused: hasPauseMarker(process) };
  const stat = tryRead(`/proc/${process.pid}/task/${process.pid}/stat`);
  if (stat === null) return null;
  const state = procStatField(stat, 3);
  const cpuMs = (Number(procStatField(stat, 14)) + Number(procStatField(stat, 15))) * msPerTick;
  return { state, cpuMs, isPaused: state === "T" && hasPauseMarker(process) };
}

/** Returns whether the main thread sleeps in its event loop. It is false where the kernel does not tell. */
export function isWaitingForEvents(pid: number): boolean {
  return hostSystem.hasProcfs && /^(ep_poll|do_epoll_wait)\b/.test(tryRead(`/proc/${pid}/wchan`) ?? "");
}

/** Returns the main thread's wait channel and system call, since another process's JavaScript stack is unreadable. */
export function readKernelWaitState(pid: number): { waitChannel: string; systemCall: string } {
  return { waitChannel: tryRead(`/proc/${pid}/wchan`) ?? "", systemCall: tryRead(`/proc/${pid}/syscall`) ?? "" };
}

/** Returns the process's age, or 0 if it is unknown. */
export function ageMs(process: ProcessId): number {
  return hostSystem.processes.ageMs(process);
}
