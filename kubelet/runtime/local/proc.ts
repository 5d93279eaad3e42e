import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk, Processes } from "../../../platform/mod.ts";

/** Returns the PIDs whose environment contains `NAME=value`. Other users' processes are not visible. */
export async function findPidsByEnv(disk: Disk, name: string, value: string): Promise<number[]> {
  const envEntry = `${name}=${value}\0`;
  const found: number[] = [];
  let names: string[];
  try {
    names = await disk.list("/proc");
  } catch {
    return found;
  }
  for (const pid of names) {
    if (!/^\d+$/.test(pid)) continue;
    try {
      if (`\0${fromUtf8(await disk.readFile(`/proc/${pid}/environ`))}`.includes(`\0${envEntry}`)) {
        found.push(Number(pid));
      }
    } catch {
      continue; // The process has exited or belongs to another user.
    }
  }
  return found;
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
