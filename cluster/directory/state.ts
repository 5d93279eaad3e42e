import { parseWithBigints, stringifyWithBigints } from "../../api/codec/json.ts";
import { utf8 } from "../../base/bytes.ts";
import { removeDurably } from "../../platform/files.ts";
import type { Disk, Platform } from "../../platform/mod.ts";
import type { JoinedMachine, ManifestObject, NodeSettings } from "../model/mod.ts";
import {
  type CliError,
  failedError,
  type FileLock,
  listDirectory,
  lockFile,
  otherCommandWaitMs,
  readTextIfPresent,
} from "../system/mod.ts";
import { dataDirectory, homeDirectory } from "./home.ts";
import { clusterPaths } from "./paths.ts";
import { isClusterName, misnamedDirectoryError, readSpecFile } from "./spec_file.ts";

/**
 * Tracks the lifecycle of a cluster's directory. A command may be killed at any point, so the files alone must show
 * whether it holds a cluster, the leftovers of an interrupted command, or unrelated data.
 */

/** The settings and objects that `up` applies to a new cluster once it runs. */
export interface BootstrapConfig {
  readonly nodes: readonly NodeSettings[];
  readonly objects: readonly ManifestObject[];
}

/** The progress of a cluster's creation, stored in `clusterPaths.creation` until the cluster is complete. */
export type CreationProgress =
  /** Files are being written. No process has run, so there is no data to lose. A join may have made its Node. */
  | { readonly step: "prepare"; readonly joining?: Omit<JoinedMachine, "number"> }
  /** All files are written, so `start` can finish the creation. */
  | ({ readonly step: "start" } & BootstrapConfig);

export type DirectoryState =
  | "absent"
  /** A cluster, though its spec may be damaged or lost. */
  | "cluster"
  /** Left by an `up` that was interrupted before anything ran, or by an interrupted `down`. */
  | "discardable"
  /** Not created by Sauropod under this name, and therefore never modified or removed. */
  | "foreign";

/** These files are removed last, so that a half-removed directory is still recognized. */
export const markerFiles: readonly string[] = [
  clusterPaths.creation,
  clusterPaths.removedSpec,
  clusterPaths.lifecycleLock,
];

export async function directoryState(name: string, disk: Disk): Promise<DirectoryState> {
  const entries = await listDirectory(dataDirectory(name), disk);
  if (entries === null) return "absent";
  const has = (entry: string) => entries.includes(entry);
  const spec = await readSpecFile(name, disk).catch(() => null);
  if (spec !== null && spec.name !== name) return "foreign";
  if (has(clusterPaths.removedSpec) || entries.every((entry) => isScratch(entry))) return "discardable";
  const creation = await readCreationProgress(name, disk).catch(() => null);
  // Check for logs too, because an older release ignores creation.json and may have started the cluster.
  if (!has(clusterPaths.logs) && creation?.step === "prepare") return "discardable";
  // Only the content of cluster.json and creation.json is proof, because other programs use those names too.
  if (spec !== null || creation !== null || has(clusterPaths.lifecycleLock)) return "cluster";
  const pki = await listDirectory(`${dataDirectory(name)}/${clusterPaths.pki}`, disk).catch(() => null);
  return pki?.includes("sa.key") ? "cluster" : "foreign";
}

function isScratch(entry: string): boolean {
  return entry === clusterPaths.lifecycleLock || (entry.startsWith(clusterPaths.creation) && entry.endsWith(".tmp"));
}

/** Returns the sorted directories that `down --all` removes, including incomplete and damaged clusters. */
export async function clusterDirectories(disk: Disk): Promise<string[]> {
  const names: string[] = [];
  for (const name of (await listDirectory(homeDirectory(), disk) ?? []).filter(isClusterName).sort()) {
    // An empty directory may not be Sauropod's.
    if ((await listDirectory(dataDirectory(name), disk).catch(() => null) ?? []).length === 0) continue;
    if (await directoryState(name, disk) !== "foreign") names.push(name);
  }
  return names;
}

/** Taken while a command creates, starts, stops, restores or removes a cluster. @throws DeadlineError */
export function lockLifecycle(name: string, platform: Platform, waitMs = otherCommandWaitMs()): Promise<FileLock> {
  const holder = `another command that starts, stops or removes cluster "${name}"`;
  return lockFile(`${dataDirectory(name)}/${clusterPaths.lifecycleLock}`, holder, waitMs, platform);
}

/** Checks that a new cluster can use this name, without changing anything. @throws CliError if it cannot */
export async function requireUnusedName(name: string, disk: Disk): Promise<void> {
  const state = await directoryState(name, disk);
  if (state === "foreign") throw await foreignDirectoryError(name, disk);
  if (state !== "cluster") return;
  const isUnfinished = await readCreationProgress(name, disk) !== null;
  throw failedError(`A cluster named "${name}" already exists`, {
    hint: isUnfinished
      ? `its creation has not finished: deno task cluster start --name ${name} finishes it, down --name ${name} removes it`
      : `deno task cluster status --name ${name} shows it, start resumes it when stopped, down --name ${name} removes it`,
  });
}

export async function foreignDirectoryError(name: string, disk: Disk): Promise<CliError> {
  const spec = await readSpecFile(name, disk).catch(() => null);
  if (spec !== null) return misnamedDirectoryError(name, spec);
  return failedError(`${dataDirectory(name)} is not the directory of a cluster, and is left alone`, {
    hint: "choose another --name, or another SAUROPOD_HOME",
  });
}

/** Returns the creation progress, or null if the cluster is complete. */
export async function readCreationProgress(name: string, disk: Disk): Promise<CreationProgress | null> {
  const path = `${dataDirectory(name)}/${clusterPaths.creation}`;
  const text = await readTextIfPresent(path, disk);
  if (text === null) return null;
  try {
    const creation = parseWithBigints(text) as CreationProgress;
    if (creation.step === "prepare" || creation.step === "start") return creation;
    throw new Error("no step");
  } catch (cause) {
    const hint = `delete it if the cluster has been in use; otherwise deno task cluster down --name ${name}`;
    throw failedError(`Cannot read ${path}: it is damaged`, { hint, cause });
  }
}

/** Records the creation progress. Null marks the cluster as complete. */
export async function writeCreationProgress(
  name: string,
  creation: CreationProgress | null,
  disk: Disk,
): Promise<void> {
  const path = `${dataDirectory(name)}/${clusterPaths.creation}`;
  if (creation === null) await removeDurably(disk, path);
  else await disk.writeFileAtomic(path, utf8(stringifyWithBigints(creation) + "\n"));
}

/** The resources of the machine that a new cluster claims. Each is claimed once, after all checks have passed. */
export interface HostResourceClaims {
  /** Claims the cluster's directory. @throws CliError if the name is taken */
  directory(): Promise<string>;
  /** Holds a reservation until the cluster's processes are listening or have failed. */
  hold(reservation: Disposable): void;
}
