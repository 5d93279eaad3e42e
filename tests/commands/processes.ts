/** Finds and signals the processes of a test, by /proc alone. */
import { tryRead } from "../../cluster/system/files.ts";
import { signalProcess } from "../../cluster/system/processes.ts";

function statFields(pid: number): string[] {
  const stat = tryRead(`/proc/${pid}/stat`) ?? "";
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

/** Returns the letter of a process's state, such as `T` if it is stopped, or null if it has ended. */
export function stateOfProcess(pid: number): string | null {
  const [state = ""] = statFields(pid);
  return ["", "Z", "X"].includes(state) ? null : state;
}

/** Returns the living processes that `isRoot` selects, and all their descendants. */
export function processTrees(isRoot: (pid: number) => boolean): number[] {
  const all = [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter((pid) =>
    pid > 0 && pid !== Deno.pid
  );
  const children = Map.groupBy(all, (pid) => Number(statFields(pid)[1]));
  const found = new Set(all.filter(isRoot));
  for (const pid of found) for (const child of children.get(pid) ?? []) found.add(child);
  return [...found].filter((pid) => stateOfProcess(pid) !== null);
}

/** Returns the commands, components and containers of a home. A container is known by the layers of its root. */
export function processesOfHome(home: string): number[] {
  const rootOf = (pid: number) => /^\S+ \S+ \S+ \S+ \/ .* - overlay .*/m.exec(tryRead(`/proc/${pid}/mountinfo`) ?? "");
  return processTrees((pid) => `${tryRead(`/proc/${pid}/environ`)} ${rootOf(pid)}`.includes(`${home}/clusters`));
}

export function signalAll(pids: readonly number[], signal: Deno.Signal): void {
  for (const pid of pids) signalProcess(pid, signal);
}
