import { procStatField } from "../../base/proc_stat.ts";

/** Measures the cost of the short-lived processes that a cluster's components start, with their descendants. */

const clockTicksPerSecond = 100;

interface Process {
  readonly parent: number;
  /** User plus system CPU seconds of the process itself (`own`) and of its reaped children (`ended`). */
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
      continue; // The process exited, so its time is counted in its parent.
    }
  }
  return found;
}

function treeOf(processes: ReadonlyMap<number, Process>, roots: Iterable<number>): Set<number> {
  const children = new Map<number, number[]>();
  for (const [pid, { parent }] of processes) children.set(parent, [...children.get(parent) ?? [], pid]);
  const tree = new Set<number>();
  const pendingPids = [...roots];
  for (let pid = pendingPids.pop(); pid !== undefined; pid = pendingPids.pop()) {
    if (tree.has(pid)) continue;
    tree.add(pid);
    pendingPids.push(...children.get(pid) ?? []);
  }
  return tree;
}

/**
 * Returns CPU seconds so far by component kind. `children` covers all descendants that are not components.
 * @param components pids by component name, such as `kubelet-worker-1`
 * @param others more pids to count as children, such as a container runtime's
 */
export function cpuByProcessKind(
  components: ReadonlyMap<string, number>,
  others: readonly number[],
): ReadonlyMap<string, number> {
  const processes = readProcesses();
  const kinds = new Map<string, number>([["children", 0]]);
  const add = (kind: string, seconds: number) => kinds.set(kind, (kinds.get(kind) ?? 0) + seconds);
  const componentPids = new Set(components.values());
  for (const [name, pid] of components) add(name.replace(/-.*$/, ""), processes.get(pid)?.own ?? 0);
  for (const pid of treeOf(processes, [...componentPids, ...others])) {
    const process = processes.get(pid);
    add("children", (process?.ended ?? 0) + (componentPids.has(pid) ? 0 : process?.own ?? 0));
  }
  return kinds;
}

/** Returns a process's private memory: its anonymous pages and page tables. */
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

/** Returns the pids whose executable path matches. The benchmark's PID namespace contains only its own cluster. */
export function pidsOf(programs: RegExp): number[] {
  const found: number[] = [];
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      if (programs.test(Deno.readLinkSync(`/proc/${name}/exe`))) found.push(Number(name));
    } catch {
      continue; // The process has exited or is a kernel thread.
    }
  }
  return found;
}
