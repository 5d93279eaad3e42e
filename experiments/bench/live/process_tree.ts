/** Finds all processes of a shell command, also those that have left its process group. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { procStatField } from "../../../base/proc_stat.ts";
import { hostSystem } from "../../../cluster/system/mod.ts";
import { cpuSecondsWithChildren } from "../../engine/measurement/cpu_time.ts";

/** The command inherits an open file under this descriptor, by which a daemon is known that has lost its parent. */
export const markerDescriptor = 9;

interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly seconds: number;
}

function ifAlive<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function listProcesses(): ProcessInfo[] {
  return readdirSync("/proc").filter((name) => /^\d+$/.test(name)).flatMap((name) => {
    const stat = ifAlive(() => readFileSync(`/proc/${name}/stat`, "utf8"));
    if (stat === undefined) return [];
    const field = (number: number) => Number(procStatField(stat, number));
    return { pid: Number(name), parent: field(4), group: field(5), seconds: cpuSecondsWithChildren(stat) };
  });
}

export class ProcessTree {
  readonly #leader: number;
  readonly #markerFile: string;
  #members = new Map<number, ProcessInfo>();
  /** The last known time of the processes that have ended, and that no member could wait for. */
  #endedSeconds = 0;

  constructor(leader: number, markerFile: string) {
    this.#leader = leader;
    this.#markerFile = markerFile;
  }

  /** Without /proc, the time is NaN and only the leader's group is known. */
  scan(): { readonly groups: readonly number[]; readonly cpuSeconds: number } {
    if (!hostSystem.hasProcfs) return { groups: [this.#leader], cpuSeconds: NaN };
    const all = listProcesses();
    const children = Map.groupBy(all, ({ parent }) => parent);
    const isMember = ({ pid, group }: ProcessInfo) =>
      group === this.#leader || ifAlive(() => readlinkSync(`/proc/${pid}/fd/${markerDescriptor}`)) === this.#markerFile;
    const members = new Map(all.filter(isMember).map((each) => [each.pid, each]));
    // The iteration also visits the entries that it adds.
    for (const pid of members.keys()) for (const child of children.get(pid) ?? []) members.set(child.pid, child);
    const isCounted = (pid: number): boolean => {
      const before = this.#members.get(pid);
      return members.has(pid) || before !== undefined && isCounted(before.parent);
    };
    for (const { pid, seconds } of this.#members.values()) if (!isCounted(pid)) this.#endedSeconds += seconds;
    this.#members = members;
    return {
      groups: [...new Set(members.values().map(({ group }) => group))].filter((group) => group > 1),
      cpuSeconds: members.values().reduce((sum, { seconds }) => sum + seconds, this.#endedSeconds),
    };
  }
}
