import { type ProcessId, runningProcessOf } from "../process_id.ts";

/** Finds processes, and tells each from a later one that reuses its pid. */
export interface ProcessTable {
  /** Returns the process with this pid, or null if there is none that this table can identify. */
  identify(pid: number): ProcessId | null;
  /** Returns the pids of the other processes in the table. */
  pids(): number[];
  /** Returns a variable of the process's initial environment, or null if it is absent or unreadable. */
  variable(pid: number, name: string): string | null;
  /** Returns the process's real user ID, or null if it has exited. */
  uid(pid: number): number | null;
  /** Returns the process's age, or 0 if it is unknown. */
  ageMs(process: ProcessId): number;
  /** Starts a child that this process can identify at once, and others as soon as it has registered. */
  spawn(program: string, options: Deno.CommandOptions): Deno.ChildProcess;
  /** Lists this process in the table until it exits. @param variables those that others may read */
  register(variables: readonly string[]): void;
  /** Right after `register`, returns whether the parent exited while only it could identify this process. */
  wasOrphaned(): boolean;
}

/** /proc counts time in USER_HZ, which is 100 on every architecture that Deno runs on. */
const msPerTick = 10;

/** Linux's table, which has every process. @see proc(5) */
export const procfsTable: ProcessTable = {
  identify(pid) {
    try {
      return runningProcessOf(pid, Deno.readTextFileSync(`/proc/${pid}/stat`));
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return null;
      return signalProcess(pid, 0) ? { pid, startTime: "" } : null;
    }
  },
  pids() {
    try {
      return [...Deno.readDirSync("/proc")].map((entry) => Number(entry.name))
        .filter((pid) => Number.isSafeInteger(pid) && pid !== Deno.pid);
    } catch {
      return [];
    }
  },
  variable: (pid, name) =>
    readProc(`${pid}/environ`).split("\0").find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? null,
  uid(pid) {
    const uid = /^Uid:\s+(\d+)/m.exec(readProc(`${pid}/status`))?.[1];
    return uid === undefined ? null : Number(uid);
  },
  ageMs({ startTime }) {
    const uptime = readProc("uptime");
    return uptime === "" || startTime === "" ? 0 : parseFloat(uptime) * 1000 - Number(startTime) * msPerTick;
  },
  spawn: (program, options) => new Deno.Command(program, options).spawn(),
  // The kernel lists every process by itself.
  register() {},
  wasOrphaned: () => false,
};

/** Sends a signal. Returns false if the process is gone. A negative pid means a group, and signal 0 only probes. */
export function signalProcess(pid: number, signal: Deno.Signal | 0): boolean {
  try {
    // Deno's types allow only signal names, but its runtime accepts 0 as kill(2) does.
    Deno.kill(pid, signal as Deno.Signal);
    return true;
  } catch {
    return false;
  }
}

function readProc(path: string): string {
  try {
    return Deno.readTextFileSync(`/proc/${path}`);
  } catch {
    return "";
  }
}
