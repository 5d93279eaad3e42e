import { fromUtf8 } from "../../../base/bytes.ts";
import { rootUpperDirectory } from "../../../base/mountinfo.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Disk, Platform, Processes } from "../../../platform/mod.ts";
import * as limits from "../../limits.ts";

/** Returns the PIDs whose environment contains `NAME=value`. Other users' processes are not visible. */
export function findPidsByEnv(disk: Disk, name: string, value: string): Promise<number[]> {
  return findPids(disk, "environ", (text) => `\0${text}`.includes(`\0${name}=${value}\0`));
}

/** Returns the PIDs whose root is the overlay with this upper directory, whatever their user, parent and environment. */
export function findPidsByRoot(disk: Disk, upperDirectory: string): Promise<number[]> {
  return findPids(disk, "mountinfo", (text) => rootUpperDirectory(text) === upperDirectory);
}

async function findPids(disk: Disk, file: string, matches: (text: string) => boolean): Promise<number[]> {
  const found: number[] = [];
  for (const pid of await disk.list("/proc").catch(() => [])) {
    if (!/^\d+$/.test(pid)) continue;
    // The file is unreadable if the process has exited or belongs to another user.
    const bytes = await disk.readFile(`/proc/${pid}/${file}`).catch(() => null);
    if (bytes !== null && matches(fromUtf8(bytes))) found.push(Number(pid));
  }
  return found;
}

/**
 * Kills what `find` returns until it returns nothing, since a process may fork just before it dies.
 * @return the processes that remain at the deadline
 */
export async function killUntilGone(
  deps: Pick<Platform, "clock" | "timers">,
  find: () => Promise<number[]>,
  kill: (pids: readonly number[]) => Promise<void>,
): Promise<number[]> {
  let pids: number[] = [];
  await poll(deps, { timeoutMs: limits.killWaitMs, intervalMs: 10 }, async () => {
    pids = await find();
    if (pids.length > 0) await kill(pids);
    return pids.length === 0;
  });
  return pids;
}

/** Runs a program to completion, discarding its output, and returns its exit code. */
export async function runProgram(processes: Processes, program: string, args: readonly string[]): Promise<number> {
  const child = processes.spawn(program, { args, env: { PATH: defaultPath }, cwd: "/", stdin: "null" });
  await Promise.all([child.stdout.cancel(), child.stderr.cancel()]);
  return (await child.exited).code;
}

export const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Signals non-child processes, or groups for negative PIDs, with the shell's `kill`. Exited ones are ignored. */
export async function signalProcesses(processes: Processes, targets: readonly number[], name: string): Promise<void> {
  if (targets.length === 0) return;
  await runProgram(processes, "/bin/sh", [
    "-c",
    'name=$1; shift; kill -s "$name" -- "$@"',
    "sh",
    name,
    ...targets.map(String),
  ]);
}
