/**
 * A process table for systems without /proc. Each process holds an exclusive flock(2) on a file named PID-STARTTIME.
 * The kernel releases the lock when the process exits, so neither a reused pid nor a reboot can make a stranger pass
 * for it. Unlike a question on a socket, the lock also answers for a process that hangs or is stopped.
 */
import { asRecord, tryParseJson } from "../../base/json.ts";
import type { ProcessId } from "../process_id.ts";
import type { ProcessTable } from "./process_table.ts";

/** The parent chooses the start time, in milliseconds since the epoch, so that it and the child agree on it. */
const startVariable = "SAUROPOD_STARTED_AT";
const parentVariable = "SAUROPOD_STARTED_BY";

export function createLockTable(directory: () => string): ProcessTable {
  /** A child keeps its pid until this process has reaped it, so it needs no lock yet. */
  const children = new Map<number, ProcessId>();
  /** Deno closes a file, and so drops its lock, when nothing refers to it. */
  let ownLock: Deno.FsFile | undefined;
  const pathOf = ({ pid, startTime }: ProcessId) => `${directory()}/${pid}-${startTime}`;

  function entries(): ProcessId[] {
    return (unlessMissing(() => [...Deno.readDirSync(directory())]) ?? []).flatMap(({ name }) => {
      const [, pid, startTime] = /^([1-9]\d*)-(\d+)$/.exec(name) ?? [];
      return startTime === undefined ? [] : [{ pid: Number(pid), startTime }];
    });
  }

  /** Also removes the file of a process that has exited. That is safe, because a file is locked before it is named. */
  function isRunning(process: ProcessId): boolean {
    using file = unlessMissing(() => Deno.openSync(pathOf(process)));
    if (file === null) return false;
    // The lock is shared, so that two commands that ask at once do not take each other for the process.
    if (!file.tryLockSync(false)) return true;
    unlessMissing(() => Deno.removeSync(pathOf(process)));
    return false;
  }

  function registered(pid: number): ProcessId | null {
    return entries().find((each) => each.pid === pid && isRunning(each)) ?? null;
  }

  function withFile<T>(pid: number, read: (path: string) => T): T | null {
    const process = registered(pid);
    return process && unlessMissing(() => read(pathOf(process)));
  }

  return {
    identify: (pid) => children.get(pid) ?? registered(pid),
    pids: () => entries().filter(isRunning).map(({ pid }) => pid).filter((pid) => pid !== Deno.pid),
    variable(pid, name) {
      const value = asRecord(withFile(pid, (path) => tryParseJson(Deno.readTextFileSync(path))))[name];
      return typeof value === "string" ? value : null;
    },
    uid: (pid) => withFile(pid, (path) => Deno.statSync(path).uid),
    ageMs: ({ startTime }) => startTime === "" ? 0 : Math.max(0, Date.now() - Number(startTime)),
    spawn(program, options) {
      const startTime = String(Date.now());
      const env = { ...options.env, [startVariable]: startTime, [parentVariable]: String(Deno.pid) };
      const child = new Deno.Command(program, { ...options, env }).spawn();
      children.set(child.pid, { pid: child.pid, startTime });
      void child.status.then(() => children.delete(child.pid));
      return child;
    },
    wasOrphaned: () => (Deno.env.get(parentVariable) ?? String(Deno.ppid)) !== String(Deno.ppid),
    register(variables) {
      if (ownLock !== undefined) return;
      Deno.mkdirSync(directory(), { recursive: true, mode: 0o700 });
      // This removes the files that restarts leave behind.
      entries().forEach(isRunning);
      const path = pathOf({ pid: Deno.pid, startTime: Deno.env.get(startVariable) ?? String(Date.now()) });
      const values = Object.fromEntries(variables.map((name) => [name, Deno.env.get(name)]));
      Deno.writeTextFileSync(`${path}.tmp`, JSON.stringify(values), { mode: 0o600 });
      ownLock = Deno.openSync(`${path}.tmp`, { write: true });
      ownLock.lockSync(true);
      Deno.renameSync(`${path}.tmp`, path);
    },
  };
}

function unlessMissing<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound || error instanceof Deno.errors.NotADirectory) return null;
    throw error;
  }
}
