import { asRecord } from "../../api/json_value.ts";
import { signalProcess } from "../../platform/deno/local/mod.ts";
import type { ProcessId } from "../../platform/mod.ts";
import { readTextIfPresent, tryRead, writeTransientFile } from "./files.ts";
import { hostSystem } from "./host.ts";
import { parseObjectOrEmpty } from "./json.ts";
import type { Command } from "./command.ts";

/** Finds and stops processes by PID, guarding against PID reuse. */

export { signalProcess };

/** The variable in which each process of a cluster describes it (`operations/control/cluster_mark.ts`). */
export const markVariable = "SAUROPOD_CLUSTER";

/** Makes this process of a cluster identifiable to others. It comes first in every entry. */
export function registerProcess(): void {
  hostSystem.processes.register([markVariable]);
}

/** Starts a detached process in its own group, with its stdout and stderr appended to `log`. */
export function spawnDetached(
  { program, args }: Command,
  log: string,
  options: Pick<Deno.CommandOptions, "cwd" | "env"> = {},
): Deno.ChildProcess {
  // The shell opens the log with O_APPEND and execs the program, so crash traces are kept after the parent exits.
  return hostSystem.processes.spawn("sh", {
    args: ["-c", 'log=$1; shift; exec "$@" >>"$log" 2>&1', "sh", log, program, ...args],
    ...options,
    stdin: "null",
    stdout: "null",
    stderr: "null",
    detached: true,
  });
}

/** The process with this pid, or null if there is none. Without /proc, only the processes of clusters are found. */
export function identifyProcess(pid: number): ProcessId | null {
  return hostSystem.processes.identify(pid);
}

/** Returns the PIDs of all other processes that {@linkcode identify} finds. */
export function runningPids(): number[] {
  return hostSystem.processes.pids();
}

export function parseProcess(text: string | null): ProcessId | null {
  return asProcessId(parseObjectOrEmpty(text));
}

export function asProcessId(value: unknown): ProcessId | null {
  const { pid, startTime } = asRecord(value);
  return typeof pid === "number" && typeof startTime === "string" ? { pid, startTime } : null;
}

/** Writes the file that {@linkcode readRunningProcess} reads. */
export async function recordProcess(path: string, process: ProcessId | null): Promise<void> {
  await writeTransientFile(path, JSON.stringify(process) + "\n");
}

export async function readRunningProcess(path: string): Promise<ProcessId | null> {
  const process = parseProcess(await readTextIfPresent(path));
  return process !== null && isAlive(process) ? process : null;
}

/** Sends SIGKILL to this process only, leaving its children running. */
export async function killProcessOnly(process: ProcessId, withinMs: number): Promise<void> {
  if (isAlive(process)) signalProcess(process.pid, "SIGKILL");
  await waitForExit([process], withinMs);
}

export function isAlive(process: ProcessId): boolean {
  const now = identifyProcess(process.pid);
  return now !== null && (process.startTime === "" || now.startTime === process.startTime);
}

/** Returns whether a process runs an entry module, bundled or not, with `argument` as its only argument. */
export function runsEntry(pid: number, module: string, argument: string): boolean {
  const command = tryRead(`/proc/${pid}/cmdline`) ?? "";
  return ["js", "ts"].some((type) => command.endsWith(`/${module}.${type}\0${argument}\0`));
}

/** Sends SIGTERM to each process's group, and SIGKILL to those that remain after `graceMs`. */
export async function terminateProcesses(processes: readonly ProcessId[], graceMs: number): Promise<void> {
  const signalAll = (signal: Deno.Signal) => {
    for (const process of processes) {
      if (isAlive(process) && !signalProcess(-process.pid, signal)) signalProcess(process.pid, signal);
    }
  };
  signalAll("SIGTERM");
  signalAll("SIGCONT"); // A paused process could not handle SIGTERM.
  if (await waitForExit(processes, graceMs)) return;
  signalAll("SIGKILL");
  await waitForExit(processes, graceMs);
}

export async function waitForExit(processes: readonly ProcessId[], withinMs: number): Promise<boolean> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    if (!processes.some(isAlive)) return true;
    if (performance.now() > deadline) return false;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

/** Returns a process's proportional set size (PSS) in bytes, or 0 if it is unknown. */
export function residentBytes(pid: number): number {
  return Number(/^Pss:\s+(\d+) kB/m.exec(tryRead(`/proc/${pid}/smaps_rollup`) ?? "")?.[1] ?? 0) * 1024;
}

/** Handles signals, by default SIGINT and SIGTERM, until the result is disposed. */
export function onSignals(handler: () => void, signals: readonly Deno.Signal[] = ["SIGINT", "SIGTERM"]): Disposable {
  for (const signal of signals) Deno.addSignalListener(signal, handler);
  return { [Symbol.dispose]: () => signals.forEach((signal) => Deno.removeSignalListener(signal, handler)) };
}
