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

/** Resumes the recorded processes if the backup that stopped them has ended. @returns whether there was such a record */
export async function resumeAbandonedWriters(directory: string): Promise<boolean> {
  if (!exists(pathOf(directory))) return false;
  const record = parseObjectOrEmpty(tryRead(pathOf(directory)));
  const backup = asProcessId(record["backup"]);
  if (backup !== null && isAlive(backup)) return false;
  const writers = items(record["writers"]).flatMap((each) => asProcessId(each) ?? []);
  for (const { pid } of writers.filter(isAlive)) signalProcess(pid, "SIGCONT");
  await forgetPausedWriters(directory);
  return true;
}
