/** Clusters that still run although their directory was deleted or moved. Nothing here acts without a user's command. */
import { basename, dirname, join } from "node:path";
import { shellWord } from "../../../base/shell.ts";
import { entriesOf, fieldsOf, notReadyError, tryRead, writeTextAtomic } from "../../system/mod.ts";
import { dataDirectory, layout, writeSpec } from "../../directory/mod.ts";
import { type MarkedCluster, markedClusters, workingDirectories } from "./cluster_mark.ts";

export interface Displacement {
  readonly name: string;
  readonly cause: string;
  /** The command that cures it. */
  readonly cure: string;
}

export interface RunningClusters {
  /** The clusters that were started in the directory, or whose directory was moved there. */
  readonly own: readonly MarkedCluster[];
  /** If the directory is a copy, the directory of the original, which runs. The copy's pid files name its processes. */
  readonly original: string | null;
}

/** Finds the processes that belong to the directory of this name in this home. The directory need not exist. */
export function runningClustersOf(name: string, marked = markedClusters()): RunningClusters {
  const directory = dataDirectory(name);
  const { clusterId, slice } = specFieldsIn(directory);
  const own: MarkedCluster[] = [];
  let original: string | null = null;
  for (const cluster of marked) {
    const isSame = cluster.spec.name === name && cluster.spec.clusterId === clusterId && cluster.spec.slice === slice;
    if (wasStartedIn(cluster, directory)) own.push(cluster);
    else if (!isIn(cluster, cluster.directory) && (isSame || wasLastIn(cluster, directory))) own.push(cluster);
    else if (isSame) original = cluster.directory;
  }
  return { own, original };
}

/** Why the cluster of this name cannot go on as it runs, or null if its directory is where it was started. */
export function displacementOf(name: string, marked = markedClusters()): Displacement | null {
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
    const fate = movedTo === undefined ? "was deleted or is out of reach" : `was renamed to ${movedTo}`;
    const cause = `Cluster "${name}" still runs, but its directory ${cluster.directory} ${fate}`;
    return { name, cause, cure: `deno task cluster down --name ${name}` };
  }
  const cause = `The directory of cluster "${name}" was moved from ${cluster.directory} to ${movedTo} while it ran`;
  const start = `deno task cluster start --name ${name}`;
  return { name, cause, cure: movedTo === directory ? start : `${inHomeOf(movedTo)} ${start}` };
}

/** Where the cluster's directory is now, if it has stayed on its file system. */
export function currentDirectoryOf(cluster: MarkedCluster): string | undefined {
  return workingDirectories(cluster).find((path) => isIn(cluster, path));
}

/** Every such cluster of this home, sorted by name. */
export function displacements(): Displacement[] {
  const marked = markedClusters();
  const names = [...new Set(marked.map(({ spec }) => spec.name))].sort();
  return names.flatMap((name) => displacementOf(name, marked) ?? []);
}

/** @throws CliError that names the cause and the cure */
export function requireInPlace(name: string): void {
  const found = displacementOf(name);
  if (found !== null) throw notReadyError(found.cause, { hint: found.cure });
}

/**
 * Makes the remains of a deleted directory a cluster again, from the mark. `down` then removes it like any other, and a second
 * `down` finishes one that was killed. A directory with anybody else's files is left as it is.
 */
export async function restoreFromMark({ spec, ca }: MarkedCluster): Promise<void> {
  const directory = dataDirectory(spec.name);
  if (specFieldsIn(directory).clusterId !== undefined || !await holdsOnlyRemains(directory)) return;
  await Deno.mkdir(`${directory}/${layout.pki}`, { recursive: true, mode: 0o700 });
  await writeTextAtomic(`${directory}/${layout.pki}/ca.crt`, ca);
  await writeSpec(directory, spec);
}

/** Whether a directory is absent, or has only what a running cluster creates again after a deletion or a move. */
export async function holdsOnlyRemains(directory: string): Promise<boolean> {
  const remains: readonly string[] = [
    "data",
    layout.run,
    layout.logs,
    layout.volumes,
    layout.pki,
    layout.lifecycleLock,
  ];
  return (await entriesOf(directory) ?? []).every((entry) => remains.includes(entry) || entry === layout.specLock);
}

/** Whether `directory` is the one that the cluster was started in, under any of its names. */
export function wasStartedIn(cluster: MarkedCluster, directory: string): boolean {
  if (cluster.directory === withoutLinks(directory)) return true;
  try {
    const [first, second] = [Deno.statSync(cluster.directory), Deno.statSync(directory)];
    return first.dev === second.dev && first.ino === second.ino;
  } catch {
    return false;
  }
}

/** Whether the cluster was started through a link of this name, or was moved to this directory before that was deleted. */
function wasLastIn(cluster: MarkedCluster, directory: string): boolean {
  if (cluster.namedDirectory === directory) return true;
  return cluster.spec.name === basename(directory) &&
    workingDirectories(cluster).includes(`${withoutLinks(directory)} (deleted)`);
}

function isIn({ spec }: MarkedCluster, directory: string): boolean {
  const text = tryRead(`${directory}/${layout.spec}`);
  // A damaged spec is a different problem, with a message of its own.
  return text !== null && (fieldsOf(text).clusterId ?? spec.clusterId) === spec.clusterId;
}

function specFieldsIn(directory: string): Readonly<Record<string, unknown>> {
  return fieldsOf(tryRead(`${directory}/${layout.spec}`));
}

/** Resolves the links in that part of a path which exists. */
export function withoutLinks(path: string): string {
  try {
    return Deno.realPathSync(path);
  } catch {
    return dirname(path) === path ? path : join(withoutLinks(dirname(path)), basename(path));
  }
}

function inHomeOf(directory: string): string {
  return `SAUROPOD_HOME=${shellWord(dirname(directory))}`;
}
