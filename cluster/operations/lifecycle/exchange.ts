/**
 * Exchanges the data of a stopped cluster for those of a backup, so that a kill at any point loses neither. All happens in
 * `restore/` of the cluster's directory:
 *
 * - `staging/` is being filled, and counts for nothing.
 * - Renaming it to `incoming/` commits. From then on, whoever takes the lifecycle lock finishes the exchange.
 * - `outgoing/` has what was replaced, until the cluster has started. Renaming it to `incoming/` goes back.
 */
import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { emptyRecord, encodeRecord } from "../../model/mod.ts";
import { removeTree } from "../control/mod.ts";
import { entriesOf, exists, failedError, readTextIfPresent, tryRead, writeTextAtomic } from "../../system/mod.ts";
import { dataDirectory, layout, requireSpec } from "../../directory/mod.ts";
import type { BringUpOptions } from "./wait_ready.ts";
import { recordSlice } from "../../host/network/mod.ts";

const directories = [layout.pki, layout.config, layout.volumes, "data", "members"] as const;

function pathsOf(name: string) {
  const root = dataDirectory(name);
  const work = `${root}/${layout.restore}`;
  return { root, work, staging: `${work}/staging`, incoming: `${work}/incoming`, outgoing: `${work}/outgoing` };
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
  await Deno.mkdir(staging, { recursive: true, mode: 0o700 });
  return staging;
}

export async function discardStaging(name: string, platform: Platform): Promise<void> {
  const { staging, work } = pathsOf(name);
  await removeTree(staging, platform);
  await Deno.remove(work).catch(() => {}); // only if it is empty
}

/** Puts the staged data in place. No process of the cluster runs. */
export async function commitStaging(name: string, platform: Platform): Promise<void> {
  const { root, work, staging, incoming, outgoing } = pathsOf(name);
  // With every entry on both sides, the exchange is its own inverse.
  for (const side of [root, staging]) await completeEntries(side);
  const spec = await platform.disk.open(`${staging}/${layout.spec}`, {});
  await spec.sync().finally(() => spec.close());
  await platform.disk.syncDirectory(staging);
  // An earlier restore was killed before its cluster had started: this may be the only copy of what it replaced.
  if (exists(outgoing)) await Deno.rename(outgoing, `${work}/earlier-${platform.random.uuid().slice(0, 8)}`);
  await Deno.rename(staging, incoming);
  await finishExchange(name, platform);
}

async function completeEntries(directory: string): Promise<void> {
  for (const each of directories) await Deno.mkdir(`${directory}/${each}`, { recursive: true, mode: 0o700 });
  const record = `${directory}/${layout.configuration}`;
  if (!exists(record)) await writeTextAtomic(record, encodeRecord(emptyRecord));
}

/** Puts back what {@linkcode commitStaging} has replaced. No process of the cluster runs. */
export async function revertExchange(name: string, platform: Platform): Promise<void> {
  const { incoming, outgoing } = pathsOf(name);
  await finishExchange(name, platform);
  await Deno.rename(outgoing, incoming);
  await finishExchange(name, platform);
  await removeTree(outgoing, platform);
  await discardStaging(name, platform);
}

/** Whether a restore has committed, and its cluster has not started since. */
export function isRestoreUnfinished(name: string): boolean {
  const { incoming, outgoing } = pathsOf(name);
  return exists(incoming) || exists(outgoing);
}

/** Finishes a committed exchange; otherwise does nothing. The caller holds the lifecycle lock. */
export async function finishExchange(name: string, { disk }: Platform): Promise<void> {
  const { root, work, incoming, outgoing } = pathsOf(name);
  const entries = await entriesOf(incoming);
  if (entries === null) return;
  await Deno.mkdir(outgoing, { recursive: true, mode: 0o700 });
  await disk.syncDirectory(work);
  for (const entry of entries) {
    const [current, former] = [`${root}/${entry}`, `${outgoing}/${entry}`];
    if (entry === layout.spec) {
      // Copied: a directory without a spec is no cluster to `start`.
      const text = await readTextIfPresent(current);
      if (text !== null) await writeTextAtomic(former, text);
    } else if (exists(current) && !exists(former)) await Deno.rename(current, former);
    await Deno.rename(`${incoming}/${entry}`, current);
  }
  for (const directory of [outgoing, root]) await disk.syncDirectory(directory);
  const spec = await requireSpec(name).catch(() => null);
  if (spec !== null) await recordSlice(name, spec.slice);
  await Deno.remove(incoming);
}

/** The cluster has started, so what a restore has replaced or left half-done is of no more use. */
export async function discardRestore(name: string, { onProgress }: BringUpOptions, platform: Platform): Promise<void> {
  const { work } = pathsOf(name);
  await removeTree(work, platform).catch((error) => {
    onProgress({ kind: "log", line: `The replaced data stay in ${work}: ${errorMessage(error)}` });
  });
}
