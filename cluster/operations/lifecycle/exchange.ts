/**
 * Exchanges the data of a stopped cluster for those of a backup, so that a kill at any point loses neither. All happens in
 * `restore/` of the cluster's directory:
 *
 * - `staging/` is being filled, and counts for nothing.
 * - Renaming it to `incoming/` commits. From then on, whoever takes the lifecycle lock finishes the exchange.
 * - `outgoing/` has what was replaced, until the cluster has started. Renaming it to `incoming/` goes back.
 */
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { namesIfDirectory, textIfPresent, withFile } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { emptyRecord, encodeRecord } from "../../model/mod.ts";
import { removeTree } from "../control/mod.ts";
import { failedError, tryRead } from "../../system/mod.ts";
import { dataDirectory, layout, parseSpec } from "../../directory/mod.ts";
import type { BringUpOptions } from "./wait_ready.ts";
import { recordSlice } from "../../host/network/mod.ts";

/** A test replaces the register of slices, which lies outside the cluster's directory. */
type Deps = Platform & { readonly recordSlice?: typeof recordSlice };

const directories = [layout.pki, layout.config, layout.volumes, "data", "members"] as const;

function pathsOf(name: string) {
  const root = dataDirectory(name);
  const work = `${root}/${layout.restore}`;
  return { root, work, staging: `${work}/staging`, incoming: `${work}/incoming`, outgoing: `${work}/outgoing` };
}

async function exists(disk: Disk, path: string): Promise<boolean> {
  return await disk.stat(path) !== null;
}

/** @throws CliError where one of them is a link or a mount point, which a rename would leave behind or fail on */
export async function requireExchangeable(name: string): Promise<void> {
  const root = await Deno.realPath(dataDirectory(name));
  const mountPoints = (tryRead("/proc/self/mountinfo") ?? "").split("\n").map((line) =>
    line.split(" ")[4]?.replaceAll(/\\(\d{3})/g, (_, octal) => String.fromCharCode(parseInt(octal, 8)))
  );
  for (const path of directories.map((each) => `${root}/${each}`)) {
    if (!mountPoints.includes(path) && (await Deno.lstat(path).catch(() => null))?.isSymlink !== true) continue;
    throw failedError(`Cannot replace ${path}: it is a link or a mount point`, {
      hint: "restore the backup in another SAUROPOD_HOME",
    });
  }
}

/** An empty directory for the new data. */
export async function makeStaging(name: string, platform: Platform): Promise<string> {
  const { staging } = pathsOf(name);
  await removeTree(staging, platform);
  await platform.disk.mkdir(staging);
  return staging;
}

export async function discardStaging(name: string, platform: Platform): Promise<void> {
  const { staging, work } = pathsOf(name);
  await removeTree(staging, platform);
  await platform.disk.remove(work).catch(() => {}); // only if it is empty
}

/** Puts the staged data in place. No process of the cluster runs. */
export async function commitStaging(name: string, platform: Deps): Promise<void> {
  const { root, work, staging, incoming, outgoing } = pathsOf(name);
  const { disk, random } = platform;
  // With every entry on both sides, the exchange is its own inverse.
  for (const side of [root, staging]) await completeEntries(side, disk);
  await withFile(disk, `${staging}/${layout.spec}`, {}, (file) => file.sync());
  for (const directory of [staging, root]) await disk.syncDirectory(directory);
  // An earlier restore was killed before its cluster had started: this may be the only copy of what it replaced.
  if (await exists(disk, outgoing)) await disk.rename(outgoing, `${work}/earlier-${random.uuid().slice(0, 8)}`);
  await disk.rename(staging, incoming);
  await finishExchange(name, platform);
}

async function completeEntries(directory: string, disk: Disk): Promise<void> {
  for (const each of directories) await disk.mkdir(`${directory}/${each}`);
  const record = `${directory}/${layout.configuration}`;
  if (!await exists(disk, record)) await disk.writeFileAtomic(record, utf8(encodeRecord(emptyRecord)));
}

/** Puts back what {@linkcode commitStaging} has replaced. No process of the cluster runs. */
export async function revertExchange(name: string, platform: Deps): Promise<void> {
  const { incoming, outgoing } = pathsOf(name);
  await finishExchange(name, platform);
  await platform.disk.rename(outgoing, incoming);
  await finishExchange(name, platform);
  await removeTree(outgoing, platform);
  await discardStaging(name, platform);
}

/** Whether a restore has committed, and its cluster has not started since. */
export async function isRestoreUnfinished(name: string, disk: Disk): Promise<boolean> {
  const { incoming, outgoing } = pathsOf(name);
  return await exists(disk, incoming) || await exists(disk, outgoing);
}

/** Finishes a committed exchange; otherwise does nothing. The caller holds the lifecycle lock. */
export async function finishExchange(name: string, deps: Deps): Promise<void> {
  const { disk } = deps;
  const { root, work, incoming, outgoing } = pathsOf(name);
  const entries = await namesIfDirectory(disk, incoming);
  if (entries === null) return;
  await disk.syncDirectory(work);
  await disk.mkdir(outgoing);
  await disk.syncDirectory(work);
  for (const entry of entries) {
    const [current, former] = [`${root}/${entry}`, `${outgoing}/${entry}`];
    if (entry === layout.spec) {
      // Copied: a directory without a spec is no cluster to `start`.
      const text = await textIfPresent(disk, current);
      if (text !== null) await disk.writeFileAtomic(former, utf8(text));
    } else if (await exists(disk, current) && !await exists(disk, former)) await disk.rename(current, former);
    // After a power loss, the second rename must not be there without the first.
    await disk.syncDirectory(outgoing);
    await disk.rename(`${incoming}/${entry}`, current);
  }
  await disk.syncDirectory(root);
  const path = `${root}/${layout.spec}`;
  const spec = await textIfPresent(disk, path).then((text) => parseSpec(text ?? "", path)).catch(() => null);
  if (spec !== null) await (deps.recordSlice ?? recordSlice)(name, spec.slice);
  await disk.remove(incoming);
  await disk.syncDirectory(work);
}

/** The cluster has started, so what a restore has replaced or left half-done is of no more use. */
export async function discardRestore(name: string, { onProgress }: BringUpOptions, platform: Platform): Promise<void> {
  const { work } = pathsOf(name);
  await removeTree(work, platform).catch((error) => {
    onProgress({ kind: "log", line: `The replaced data stay in ${work}: ${errorMessage(error)}` });
  });
}
