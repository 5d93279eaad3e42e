import { DiskError, type Platform } from "../platform/mod.ts";
import type { ManifestObject } from "./config/apply_objects.ts";
import type { NodeSettings } from "./config/types.ts";
import { defaultWaitMs } from "./deadlines.ts";
import { entriesOf } from "./host/files.ts";
import { removeInUserNamespace } from "./rootless/namespace_root.ts";
import { CliError, failedError, systemFailure } from "./errors.ts";
import { dataDirectory, homeDirectory, layout, lockFile, readTextIfPresent, writeTextAtomic } from "./home.ts";
import { isClusterName } from "./spec_file.ts";

/**
 * The life cycle of a cluster's directory. A command may be killed at any point, so the files alone tell whether a
 * directory holds a cluster, the remains of an interrupted command, or somebody else's data.
 */

/** The settings and objects that `up` applies to a new cluster once it runs. */
export interface Bootstrap {
  readonly nodes: readonly NodeSettings[];
  readonly objects: readonly ManifestObject[];
}

/** How far the creation of a cluster has come; `layout.creation` holds it until the cluster is complete. */
export type Creation =
  /** Files are being written. No process has run, so there is no data to lose. */
  | { readonly step: "prepare" }
  /** All files are there: `start` can finish it. */
  | ({ readonly step: "start" } & Bootstrap);

export type DirectoryState =
  | "absent"
  /** A cluster, though its spec may be damaged or lost. */
  | "cluster"
  /** Left by an `up` that was interrupted before anything ran, or by an interrupted `down`. */
  | "discardable"
  /** Not made by this program: never changed or removed. */
  | "foreign";

/** Removed last, so that a half-removed directory is still recognized. */
const markers: readonly string[] = [layout.creation, layout.removedSpec, layout.lifecycleLock];

export async function directoryState(name: string): Promise<DirectoryState> {
  const entries = await entriesOf(dataDirectory(name));
  if (entries === null) return "absent";
  const has = (entry: string) => entries.includes(entry);
  if (has(layout.removedSpec) || entries.every((entry) => isScratch(entry))) return "discardable";
  // An earlier release knows nothing of the marker, and may have started the cluster since.
  if (!has(layout.logs) && (await readCreation(name))?.step === "prepare") return "discardable";
  const hasAuthority = await entriesOf(`${dataDirectory(name)}/${layout.pki}`).then((files) =>
    files?.includes("sa.key")
  );
  return has(layout.spec) || markers.some(has) || hasAuthority === true ? "cluster" : "foreign";
}

function isScratch(entry: string): boolean {
  return entry === layout.lifecycleLock || (entry.startsWith(layout.creation) && entry.endsWith(".tmp"));
}

/** Every directory that `down --all` removes, sorted: also half-made, half-removed and damaged clusters. */
export async function clusterDirectories(): Promise<string[]> {
  const names: string[] = [];
  for (const name of (await entriesOf(homeDirectory()) ?? []).filter(isClusterName).sort()) {
    // An empty directory may be anyone's.
    if ((await entriesOf(dataDirectory(name)).catch(() => null) ?? []).length === 0) continue;
    if (await directoryState(name) !== "foreign") names.push(name);
  }
  return names;
}

/** Held while a command creates, starts, stops, restores or removes a cluster. It ends with the process. */
export interface LifecycleLock extends Disposable {
  /** False once the directory has been removed, even if another one has taken its name. */
  isCurrent(): Promise<boolean>;
}

/** @throws DeadlineError when another command holds it for longer than `waitMs` */
export async function lockLifecycle(name: string, waitMs = defaultWaitMs): Promise<LifecycleLock> {
  const path = `${dataDirectory(name)}/${layout.lifecycleLock}`;
  const file = await lockFile(path, `another command that starts, stops or removes cluster "${name}"`, waitMs);
  return {
    // The open file keeps its inode number from being reused.
    isCurrent: async () => (await Deno.stat(path).catch(() => null))?.ino === (await file.stat()).ino,
    [Symbol.dispose]: () => file.close(),
  };
}

/** @throws CliError when a new cluster cannot have this name. Changes nothing. */
export async function requireUnusedName(name: string): Promise<void> {
  const state = await directoryState(name);
  if (state === "foreign") throw foreignDirectory(name);
  if (state !== "cluster") return;
  const isUnfinished = await readCreation(name) !== null;
  throw failedError(`A cluster named "${name}" already exists`, {
    hint: isUnfinished
      ? `its creation has not finished: deno task cluster start --name ${name} finishes it, down removes it`
      : `deno task cluster status --name ${name} shows it, start resumes it when stopped, down removes it`,
  });
}

export function foreignDirectory(name: string): CliError {
  return failedError(`${dataDirectory(name)} is not the directory of a cluster, and is left alone`, {
    hint: "choose another --name, or another SAUROPOD_HOME",
  });
}

/**
 * Takes the directory for a new cluster. Whoever holds the result has made all that is in it, and may remove it again.
 * @param tidy removes what an interrupted command has left outside the directory
 * @throws CliError when the name is taken
 */
export async function claimDirectory(
  name: string,
  tidy: () => Promise<void>,
  platform: Platform,
): Promise<LifecycleLock> {
  await requireUnusedName(name);
  const directory = dataDirectory(name);
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 }).catch((cause) => {
    const { reason } = systemFailure(cause);
    throw failedError(`Cannot make the data directory ${directory}: ${reason}`, { cause });
  });
  const lock = await lockLifecycle(name);
  // The command that held the lock may have made a cluster meanwhile, or removed the directory.
  if (!await lock.isCurrent()) {
    lock[Symbol.dispose]();
    return await claimDirectory(name, tidy, platform);
  }
  try {
    await requireUnusedName(name);
    await Deno.chmod(directory, 0o700);
    if ((await entriesOf(directory))?.includes(layout.spec)) await tidy();
    await emptyDirectory(directory, platform);
    await writeCreation(name, { step: "prepare" });
    await platform.disk.remove(`${directory}/${layout.removedSpec}`);
    return lock;
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

/** From here on the directory holds no cluster. A rename needs no free space, so it works on a full disk. */
export async function markRemoved(name: string): Promise<void> {
  const directory = dataDirectory(name);
  await Deno.rename(`${directory}/${layout.spec}`, `${directory}/${layout.removedSpec}`).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}

/** Idempotent. @throws when something is still mounted below it: that data is not the cluster's */
export async function removeDirectory(name: string, platform: Platform): Promise<void> {
  const directory = dataDirectory(name);
  await emptyDirectory(directory, platform);
  for (const marker of markers) await platform.disk.remove(`${directory}/${marker}`);
  // Not recursive: a new cluster may have taken the name since the lock file went.
  await Deno.remove(directory).catch(() => {});
}

async function emptyDirectory(directory: string, platform: Platform): Promise<void> {
  for (const entry of await entriesOf(directory) ?? []) {
    if (!markers.includes(entry)) await removeTree(`${directory}/${entry}`, platform);
  }
}

/** Removes what may hold files of containers. Idempotent. @throws when something is mounted below it */
export async function removeTree(path: string, { disk }: Platform): Promise<void> {
  await disk.remove(path, { recursive: true }).catch(async (error) => {
    // Files of rootless containers may belong to ids that only the user's namespaces have.
    const isDenied = error instanceof DiskError && error.kind === "permission";
    if (!isDenied || !await removeInUserNamespace(path)) throw error;
  });
}

/** Null: the cluster is complete. */
export async function readCreation(name: string): Promise<Creation | null> {
  const text = await readTextIfPresent(`${dataDirectory(name)}/${layout.creation}`);
  return text === null ? null : JSON.parse(text);
}

/** @param creation null: the cluster is complete */
export async function writeCreation(name: string, creation: Creation | null): Promise<void> {
  const path = `${dataDirectory(name)}/${layout.creation}`;
  if (creation === null) await Deno.remove(path);
  else await writeTextAtomic(path, JSON.stringify(creation) + "\n");
}
