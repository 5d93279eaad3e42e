/**
 * Records the commands that change a running cluster, from their first effect to their last. A cluster on which one was
 * interrupted usually looks healthy, so only the record lets `status` say that the change is incomplete.
 */
import { basename } from "node:path";
import { shownWord } from "../../base/shell.ts";
import { removeDurably, writeText } from "../../platform/files.ts";
import type { Disk, ProcessId } from "../../platform/mod.ts";
import {
  asProcessId,
  CliError,
  homeDirectory,
  identifyProcess,
  isAlive,
  isDiskFull,
  listDirectory,
  parseObjectOrEmpty,
  readTextIfPresent,
  toAbsolutePath,
} from "../system/mod.ts";
import { clusterPaths } from "./paths.ts";

export interface UnfinishedCommand {
  /** The verb, such as `node remove`. A run of it that succeeds ends the record, whatever its arguments. */
  readonly verb: string;
  /** The arguments that repeat it, quoted for a shell, or null if it must not be repeated, and `start` finishes it. */
  readonly repetition: string | null;
  /** Whether the change must be completed. Its record then outlasts a failure of the command, and `start`. */
  readonly isMandatory?: boolean;
  /** Whether the record cannot be parsed, so that only its file's name tells the verb. */
  readonly isDamaged?: boolean;
}

/** Once one of these has told the cluster, that removes the machine by itself, and `start` does not bring it back. */
export const departures: readonly string[] = ["leave", "down"];

function pathOf(directory: string, verb: string): string {
  return `${directory}/${clusterPaths.unfinished}/${verb.replaceAll(" ", "-")}.json`;
}

export async function recordUnfinished(directory: string, command: UnfinishedCommand, disk: Disk): Promise<void> {
  try {
    await disk.mkdir(`${directory}/${clusterPaths.unfinished}`);
    const text = JSON.stringify({ ...command, process: identifyProcess(Deno.pid) }) + "\n";
    await writeText(disk, pathOf(directory, command.verb), text);
  } catch (error) {
    // The command may be the one that makes room, such as the removal of a node.
    if (command.isMandatory || !isDiskFull(error)) throw error;
  }
}

/**
 * Returns this process's arguments as a {@linkcode UnfinishedCommand.repetition}. They name the cluster and have
 * absolute paths, because the shell that repeats them may choose another cluster, or be in another directory.
 * @param files the arguments that are paths
 */
export function ownArguments(cluster: string, files: readonly string[] = [], args = Deno.args): string {
  const words = [...args];
  for (const file of files) {
    // A verb or the cluster may have the same name as the file.
    const at = args.findLastIndex((word, index) => word === file && args[index - 1] !== "--name");
    if (at >= 0) words[at] = toAbsolutePath(file);
  }
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  const isNamed = words.slice(0, end).some((word) => /^--name(=|$)/.test(word));
  return (isNamed ? words : words.toSpliced(end, 0, "--name", cluster)).map(shownWord).join(" ");
}

/** Runs `change` under a record. A command that is not mandatory explains its own failure, and then leaves none. */
export async function withUnfinishedRecord<T>(
  { directory, disk }: { readonly directory: string; readonly disk: Disk },
  command: UnfinishedCommand,
  change: () => Promise<T>,
): Promise<T> {
  const path = pathOf(directory, command.verb);
  const earlier = await readTextIfPresent(path, disk);
  await recordUnfinished(directory, command, disk);
  const result = await change().catch(async (error) => {
    if (error instanceof CliError && !command.isMandatory) {
      const { repetition, process } = parseObjectOrEmpty(earlier);
      // The repetition of a command that had nearly finished is refused, as is the removal of a node that is gone.
      const isRepetition = repetition !== null && repetition === command.repetition;
      const isMoot = isRepetition && !isRunning(asProcessId(process)) && error.isTargetAbsent;
      // The earlier command may have finished meanwhile, and has then removed the file.
      const isStillOpen = earlier !== null && !isMoot && await disk.stat(path) !== null;
      await (isStillOpen ? writeText(disk, path, earlier) : removeDurably(disk, path)).catch(() => {});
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
    const text = await readTextIfPresent(`${records}/${file}`, disk);
    if (text === null) continue; // The command has finished meanwhile.
    const { verb, repetition, isMandatory, process } = parseObjectOrEmpty(text);
    if (typeof verb !== "string" || (repetition !== null && typeof repetition !== "string")) {
      found.push({ verb: basename(file, ".json").replaceAll("-", " "), repetition: null, isDamaged: true });
    } else if (isMandatory === true) found.push({ verb, repetition, isMandatory });
    else if (!isRunning(asProcessId(process))) found.push({ verb, repetition });
  }
  return found;
}

/** Returns a whole command line. It names a home that a variable has chosen, since another has other clusters. */
export function commandInThisHome(args: string): string {
  const home = Deno.env.get("SAUROPOD_HOME") ? `SAUROPOD_HOME=${shownWord(homeDirectory())} ` : "";
  return `${home}deno task cluster ${args}`;
}

/** Says that a command has not finished, and what to do. */
export function describeUnfinished(
  cluster: string,
  { verb, repetition, isMandatory, isDamaged }: UnfinishedCommand,
): { readonly cause: string; readonly cure: string } {
  const start = `start --name ${cluster}`;
  if (isDamaged) {
    return {
      cause: `The command "${verb}" has not finished, and the record of its arguments is damaged`,
      cure: `repeat it if it was interrupted, or deno task cluster ${start} drops the record`,
    };
  }
  const mayBeDropped = !isMandatory && repetition !== null && !departures.includes(verb);
  const otherwise = mayBeDropped ? `; ${start} keeps only what it has done so far` : "";
  // A command that adds something each time may not have recorded its addition yet.
  const condition = repetition === null && verb.endsWith(" add") ? ", unless it had not changed anything yet" : "";
  return {
    cause: `The command "${verb}" has not finished`,
    cure: `if it was interrupted, ${commandInThisHome(repetition ?? start)} finishes it${condition}${otherwise}`,
  };
}

function isRunning(process: ProcessId | null): boolean {
  return process !== null && isAlive(process);
}

export async function forgetUnfinished(directory: string, verb: string, disk: Disk): Promise<void> {
  await removeDurably(disk, pathOf(directory, verb));
}
