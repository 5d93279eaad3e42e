import type { ManifestObject, NodeSettings } from "../model/mod.ts";
import {
  CliError,
  defaultWaitMs,
  entriesOf,
  failedError,
  lockFile,
  readTextIfPresent,
  writeTextAtomic,
} from "../system/mod.ts";
import { dataDirectory, homeDirectory, layout } from "./home.ts";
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
export const markers: readonly string[] = [layout.creation, layout.removedSpec, layout.lifecycleLock];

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

/** The resources of the machine that a new cluster claims. Each is claimed once, after all checks have passed. */
export interface Claims {
  /** Takes the cluster's directory. @throws CliError when the name is taken */
  directory(): Promise<string>;
  /** Keeps a reservation until the cluster's processes listen, or have failed to. */
  hold(reservation: Disposable): void;
}
