/** Detects clusters that are still running although their directory was deleted or moved. It never acts on its own. */
import { basename, dirname } from "node:path";
import { shellWord } from "../../../base/shell.ts";
import { writeText } from "../../../platform/files.ts";
import type { Disk } from "../../../platform/mod.ts";
import {
  exists,
  isSameFile,
  listDirectory,
  notReadyError,
  parseObjectOrEmpty,
  resolveSymlinks,
  tryRead,
} from "../../system/mod.ts";
import { clusterPaths, dataDirectory, writeSpec } from "../../directory/mod.ts";
import { findMarkedClusters, type MarkedCluster, workingDirectories } from "./cluster_mark.ts";

export interface DirectoryProblem {
  readonly name: string;
  readonly cause: string;
  readonly cure: string;
}

export interface RunningClusters {
  /** The clusters that were started in the directory, or whose directory was moved there. */
  readonly own: readonly MarkedCluster[];
  /** If the directory is a copy of a running cluster, the original's directory. The pid files refer to the original. */
  readonly original: string | null;
}

/** Finds the processes that belong to the directory of this name in this home. The directory need not exist. */
export function runningClustersOf(name: string, marked = findMarkedClusters()): RunningClusters {
  const directory = dataDirectory(name);
  const { clusterId, slice } = specFieldsIn(directory);
  const matchingClusters: MarkedCluster[] = [];
  let original: string | null = null;
  for (const cluster of marked) {
    const isSame = cluster.spec.name === name && cluster.spec.clusterId === clusterId && cluster.spec.slice === slice;
    if (wasStartedIn(cluster, directory)) matchingClusters.push(cluster);
    else if (!isIn(cluster, cluster.directory) && (isSame || wasLastIn(cluster, directory))) {
      matchingClusters.push(cluster);
    } else if (isSame) original = cluster.directory;
  }
  return { own: matchingClusters, original };
}

/** Describes how the cluster's directory was moved, copied or deleted, or returns null if it is in place. */
export function directoryProblemOf(name: string, marked = findMarkedClusters()): DirectoryProblem | null {
  const directory = dataDirectory(name);
  const { own, original } = runningClustersOf(name, marked);
  if (original !== null) {
    const cause = `${directory} is a copy of ${original}, and the cluster runs there`;
    return { name, cause, cure: `${inHomeOf(original)} deno task cluster stop --name ${name}` };
  }
  const cluster = own.find((each) => !isIn(each, each.directory) || !wasStartedIn(each, directory));
  if (cluster === undefined) return null;
  const movedTo = isIn(cluster, directory) ? directory : currentDirectoryOf(cluster);
  if (movedTo === undefined || basename(movedTo) !== name) {
    const whereText = movedTo === undefined ? "was deleted or is out of reach" : `was renamed to ${movedTo}`;
    const cause = `Cluster "${name}" still runs, but its directory ${cluster.directory} ${whereText}`;
    return { name, cause, cure: `deno task cluster down --name ${name}` };
  }
  const cause = `The directory of cluster "${name}" was moved from ${cluster.directory} to ${movedTo} while it ran`;
  const start = `deno task cluster start --name ${name}`;
  return { name, cause, cure: movedTo === directory ? start : `${inHomeOf(movedTo)} ${start}` };
}

/** Returns the cluster's current directory, if it was moved only within its filesystem. */
export function currentDirectoryOf(cluster: MarkedCluster): string | undefined {
  return workingDirectories(cluster).find((path) => isIn(cluster, path));
}

/** Returns all displaced clusters of this home, sorted by name. */
export function listDirectoryProblems(): DirectoryProblem[] {
  const marked = findMarkedClusters();
  const names = [...new Set(marked.map(({ spec }) => spec.name))].sort();
  return names.flatMap((name) => directoryProblemOf(name, marked) ?? []);
}

/** @throws CliError with the cause and the fix if the cluster's directory is displaced */
export function requireDirectoryInPlace(name: string): void {
  const found = directoryProblemOf(name);
  if (found !== null) throw notReadyError(found.cause, { hint: found.cure });
}

/** Recreates a deleted directory's spec and CA, so that `down` works and can be retried. Unrelated files prevent it. */
export async function restoreSpecFromMarker({ spec, ca }: MarkedCluster, disk: Disk): Promise<void> {
  const directory = dataDirectory(spec.name);
  if (specFieldsIn(directory).clusterId !== undefined || !await hasOnlyLeftoverFiles(directory, disk)) return;
  await disk.mkdir(`${directory}/${clusterPaths.pki}`);
  await writeText(disk, `${directory}/${clusterPaths.pki}/ca.crt`, ca);
  await writeSpec(directory, spec, disk);
}

/** Whether a directory is absent, or has only what a running cluster creates again after a deletion or a move. */
export async function hasOnlyLeftoverFiles(directory: string, disk: Disk): Promise<boolean> {
  const { run, logs, volumes, pki, lifecycleLock, specLock } = clusterPaths;
  const leftovers = ["data", run, logs, volumes, pki, lifecycleLock, specLock];
  return (await listDirectory(directory, disk) ?? []).every((entry) => leftovers.includes(entry));
}

/** Returns whether `directory` is, by any path, the one that the cluster was started in. */
export function wasStartedIn(cluster: MarkedCluster, directory: string): boolean {
  return cluster.directory === resolveSymlinks(directory) || isSameFile(cluster.directory, directory);
}

/** Returns whether the cluster was started through a symlink at this path, or was moved here and then deleted. */
function wasLastIn(cluster: MarkedCluster, directory: string): boolean {
  if (cluster.namedDirectory === directory) return true;
  return cluster.spec.name === basename(directory) &&
    workingDirectories(cluster).includes(`${resolveSymlinks(directory)} (deleted)`);
}

function isIn({ spec }: MarkedCluster, directory: string): boolean {
  // A damaged or unreadable spec is a different problem, with a message of its own.
  return exists(`${directory}/${clusterPaths.spec}`) &&
    (specFieldsIn(directory).clusterId ?? spec.clusterId) === spec.clusterId;
}

function specFieldsIn(directory: string): Readonly<Record<string, unknown>> {
  return parseObjectOrEmpty(tryRead(`${directory}/${clusterPaths.spec}`));
}

function inHomeOf(directory: string): string {
  return `SAUROPOD_HOME=${shellWord(dirname(directory))}`;
}
