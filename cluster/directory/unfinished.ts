/**
 * Records the commands that change a running cluster, from their first effect to their last. A cluster on which one was
 * interrupted usually looks healthy, so only the record lets `status` say that the change is incomplete.
 */
import { writeText } from "../../platform/files.ts";
import type { Disk, ProcessId } from "../../platform/mod.ts";
import {
  asProcessId,
  CliError,
  identifyProcess,
  isAlive,
  isDiskFull,
  listDirectory,
  parseObjectOrEmpty,
  readTextIfPresent,
} from "../system/mod.ts";
import { clusterPaths } from "./paths.ts";

export interface UnfinishedCommand {
  /** The verb, such as `node remove`. A run of it that succeeds ends the record, whatever its arguments. */
  readonly verb: string;
  /** The arguments of the command that finishes it, quoted for a shell. */
  readonly finishedBy: string;
  /** Whether the change must be completed. Its record then outlasts a failure of the command, and `start`. */
  readonly isMandatory?: boolean;
}

function pathOf(directory: string, verb: string): string {
  return `${directory}/${clusterPaths.unfinished}/${verb.replaceAll(" ", "-")}.json`;
}

/** Runs `change` under a record. A command that is not mandatory explains its own failure, and then leaves none. */
export async function withUnfinishedRecord<T>(
  { directory, disk }: { readonly directory: string; readonly disk: Disk },
  command: UnfinishedCommand,
  change: () => Promise<T>,
): Promise<T> {
  const path = pathOf(directory, command.verb);
  const earlier = await readTextIfPresent(path, disk);
  try {
    await disk.mkdir(`${directory}/${clusterPaths.unfinished}`);
    await writeText(disk, path, JSON.stringify({ ...command, process: identifyProcess(Deno.pid) }) + "\n");
  } catch (error) {
    // The command may be the one that makes room, such as the removal of a node.
    if (command.isMandatory || !isDiskFull(error)) throw error;
  }
  const result = await change().catch(async (error) => {
    if (error instanceof CliError && !command.isMandatory) {
      await (earlier === null ? disk.remove(path) : writeText(disk, path, earlier)).catch(() => {});
    }
    throw error;
  });
  await forgetUnfinished(directory, command.verb, disk);
  return result;
}

/** Returns the commands that have not finished. One that still runs is among them only if it is mandatory. */
export async function listUnfinished(directory: string, disk: Disk): Promise<UnfinishedCommand[]> {
  const records = `${directory}/${clusterPaths.unfinished}`;
  const found: UnfinishedCommand[] = [];
  for (const file of (await listDirectory(records, disk) ?? []).filter((each) => each.endsWith(".json"))) {
    const { verb, finishedBy, isMandatory, process } = parseObjectOrEmpty(
      await readTextIfPresent(`${records}/${file}`, disk),
    );
    if (typeof verb !== "string" || typeof finishedBy !== "string") continue;
    if (isMandatory === true) found.push({ verb, finishedBy, isMandatory });
    else if (!isRunning(asProcessId(process))) found.push({ verb, finishedBy });
  }
  return found;
}

function isRunning(process: ProcessId | null): boolean {
  return process !== null && isAlive(process);
}

export async function forgetUnfinished(directory: string, verb: string, disk: Disk): Promise<void> {
  if (await disk.stat(pathOf(directory, verb)) === null) return;
  await disk.remove(pathOf(directory, verb));
  await disk.syncDirectory(`${directory}/${clusterPaths.unfinished}`);
}
