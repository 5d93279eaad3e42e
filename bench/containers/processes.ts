import { procStatField } from "../../base/proc_stat.ts";

/**
 * This module measures the cost of short-lived processes: all that a cluster's components started, and their
 * descendants.
 */

const clockTicksPerSecond = 100;

interface Process {
  readonly parent: number;
  /** User and system time, seconds: of itself, and of children that have ended and were waited for. */
  readonly own: number;
  readonly ended: number;
}

function readProcesses(): Map<number, Process> {
  const found = new Map<number, Process>();
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      const stat = Deno.readTextFileSync(`/proc/${name}/stat`);
      const seconds = (number: number) => Number(procStatField(stat, number)) / clockTicksPerSecond;
      found.set(Number(name), {
        parent: Number(procStatField(stat, 4)),
        own: seconds(14) + seconds(15),
        ended: seconds(16) + seconds(17),
      });
    } catch {
      continue; // It ended meanwhile: its parent has its time.
    }
  }
  return found;
}

/** Pids of `roots` and of all below them. */
function treeOf(processes: ReadonlyMap<number, Process>, roots: Iterable<number>): Set<number> {
  const children = new Map<number, number[]>();
  for (const [pid, { parent }] of processes) children.set(parent, [...children.get(parent) ?? [], pid]);
  const tree = new Set<number>();
  const waiting = [...roots];
  for (let pid = waiting.pop(); pid !== undefined; pid = waiting.pop()) {
    if (tree.has(pid)) continue;
    tree.add(pid);
    waiting.push(...children.get(pid) ?? []);
  }
  return tree;
}

/**
 * CPU seconds so far by kind of component; `children` is all that they started and that is no component.
 * @param components pids by name, `kubelet-worker-1`
 * @param others whose processes count as children, too: a container runtime's
 */
export function cpuByKind(
  components: ReadonlyMap<string, number>,
  others: readonly number[],
): ReadonlyMap<string, number> {
  const processes = readProcesses();
  const kinds = new Map<string, number>([["children", 0]]);
  const add = (kind: string, seconds: number) => kinds.set(kind, (kinds.get(kind) ?? 0) + seconds);
  const known = new Set(components.values());
  for (const [name, pid] of components) add(name.replace(/-.*$/, ""), processes.get(pid)?.own ?? 0);
  for (const pid of treeOf(processes, [...known, ...others])) {
    const process = processes.get(pid);
    add("children", (process?.ended ?? 0) + (known.has(pid) ? 0 : process?.own ?? 0));
  }
  return kinds;
}

/** A process's memory that no other has: pages of its own, and the tables that find them. */
export function privateBytes(pid: number): number {
  try {
    const rollup = Deno.readTextFileSync(`/proc/${pid}/smaps_rollup`);
    const status = Deno.readTextFileSync(`/proc/${pid}/status`);
    return 1024 * (kilobytes(rollup, "Anonymous") + kilobytes(status, "VmPTE"));
  } catch {
    return 0;
  }
}

function kilobytes(text: string, field: string): number {
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, "m").exec(text)?.[1] ?? 0);
}

/** Pids of all that run such a program, by its path. The benchmark has a pid namespace of its own: they are its cluster's. */
export function pidsOf(programs: RegExp): number[] {
  const found: number[] = [];
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      if (programs.test(Deno.readLinkSync(`/proc/${name}/exe`))) found.push(Number(name));
    } catch {
      continue; // It has ended, or is the kernel's.
    }
  }
  return found;
}
