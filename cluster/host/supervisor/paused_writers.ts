/** Records the processes that a backup has stopped, so that they are resumed even if all of the backup's own are killed. */
import { items } from "../../../api/json_value.ts";
import type { ProcessId } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import {
  asProcessId,
  exists,
  identifyProcess,
  isAlive,
  parseObjectOrEmpty,
  signalProcess,
  tryRead,
  writeTransientFile,
} from "../../system/mod.ts";
import { isStopped } from "./process_state.ts";

function pathOf(directory: string): string {
  return `${directory}/${clusterPaths.pausedWriters}`;
}

/** Records that this process is about to stop `writers`. */
export function recordPausedWriters(directory: string, writers: readonly ProcessId[]): Promise<void> {
  return writeTransientFile(pathOf(directory), JSON.stringify({ backup: identifyProcess(Deno.pid), writers }) + "\n");
}

export function forgetPausedWriters(directory: string): Promise<void> {
  return Deno.remove(pathOf(directory)).catch(() => {});
}

/** Returns the recorded processes that still exist, or null unless the backup that stopped them has ended. */
function abandonedWriters(directory: string): ProcessId[] | null {
  if (!exists(pathOf(directory))) return null;
  const record = parseObjectOrEmpty(tryRead(pathOf(directory)));
  const backup = asProcessId(record["backup"]);
  if (backup !== null && isAlive(backup)) return null;
  return items(record["writers"]).flatMap((each) => asProcessId(each) ?? []).filter(isAlive);
}

/** Returns the PID of a backup that has stopped its writers and is suspended itself, as by Ctrl-Z, or else null. */
export function findSuspendedBackup(directory: string): number | null {
  const backup = asProcessId(parseObjectOrEmpty(tryRead(pathOf(directory)))["backup"]);
  return backup !== null && isAlive(backup) && isStopped(backup.pid) ? backup.pid : null;
}

export function hasAbandonedWriters(directory: string): boolean {
  return abandonedWriters(directory)?.some(({ pid }) => isStopped(pid)) ?? false;
}

/** Resumes the processes of a backup that has ended. @returns whether there was one */
export async function resumeAbandonedWriters(directory: string): Promise<boolean> {
  const writers = abandonedWriters(directory);
  if (writers === null) return false;
  for (const { pid } of writers) signalProcess(pid, "SIGCONT");
  await forgetPausedWriters(directory);
  return true;
}
