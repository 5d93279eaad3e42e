/** Backups that the supervisor saves by itself. Their directory says when one is due, so a restart loses nothing. */
import { basename } from "node:path";
import { nextDelayMs } from "../../../base/backoff.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory, denoRun, homeDirectory, layout, ownProgram } from "../../directory/mod.ts";
import { entriesOf, readTextIfPresent, systemFailure, tryRead, writeTextAtomic } from "../../system/mod.ts";
import { type ClusterSpec, isWorkerOnly } from "../../model/mod.ts";

const checkMs = 10_000;
/** The first retry is quick, for a cluster that was restarting. Later ones are rare, because each attempt pauses pods. */
const retryBackoff = { initialMs: 15_000, maxMs: 600_000 };

type Identity = Pick<ClusterSpec, "name" | "clusterId">;

export interface ScheduledBackup {
  readonly path: string;
  readonly savedAtMs: number;
}

/** Beside the cluster's directory, so that `down` keeps it. No cluster can have that name. */
export function backupDirectory({ name }: Identity): string {
  return `${homeDirectory()}/.backups/${name}`;
}

/** With the ID, so that a new cluster of the same name never rotates its predecessor's backups out. */
function prefixOf(spec: Identity): string {
  return `${backupDirectory(spec)}/${spec.clusterId.slice(0, 8)}-`;
}

export function scheduledPath(spec: Identity, nowMs: number): string {
  return `${prefixOf(spec)}${new Date(nowMs).toISOString().replace(/\.\d+/, "").replaceAll(":", ".")}.backup`;
}

async function ownFiles(spec: Identity): Promise<string[]> {
  const paths = (await entriesOf(backupDirectory(spec)) ?? []).map((name) => `${backupDirectory(spec)}/${name}`);
  return paths.filter((path) => path.startsWith(prefixOf(spec))).sort();
}

/** Exists only while the names do not sort in the order of saving, because the clock was set back. One name a line. */
function orderPath(spec: Identity): string {
  return `${backupDirectory(spec)}/.${spec.clusterId.slice(0, 8)}.order`;
}

/** The oldest first. A file that was renamed is not among them. */
export async function scheduledBackups(spec: Identity): Promise<ScheduledBackup[]> {
  const order = (await readTextIfPresent(orderPath(spec)))?.split("\n") ?? [];
  const rank = (path: string) => order.includes(basename(path)) ? order.indexOf(basename(path)) : order.length;
  return (await ownFiles(spec)).toSorted((a, b) => rank(a) - rank(b)).flatMap((path) => {
    const savedAtMs = Date.parse(path.slice(prefixOf(spec).length, -".backup".length).replaceAll(".", ":"));
    return Number.isFinite(savedAtMs) && path === scheduledPath(spec, savedAtMs) ? [{ path, savedAtMs }] : [];
  });
}

/** Backups from the future do not count: a clock that was wrong once must not suspend the schedule. */
export function isDue(backups: readonly ScheduledBackup[], everyMs: number, nowMs: number): boolean {
  return !backups.some(({ savedAtMs }) => savedAtMs <= nowMs && nowMs - savedAtMs < everyMs);
}

/** Removes the oldest backups beyond `keep`. @param newest was just saved, and stays */
export async function prune(spec: Identity, newest: string, keep: number): Promise<void> {
  const others = (await scheduledBackups(spec)).map(({ path }) => path).filter((path) => path !== newest);
  const surplus = others.slice(0, Math.max(0, others.length - (keep - 1)));
  for (const path of surplus) await Deno.remove(path);
  const order = [...others.slice(surplus.length), newest].map((path) => basename(path));
  if (order.join() === order.toSorted().join()) await Deno.remove(orderPath(spec)).catch(() => {});
  else await writeTextAtomic(orderPath(spec), order.join("\n"));
}

/** A killed save has left its draft under a name that never comes again. */
export async function removeDrafts(spec: Identity): Promise<void> {
  for (const path of await ownFiles(spec)) if (/\.backup\.\w{8}\.tmp$/.test(path)) await Deno.remove(path);
}

/** Says why the scheduled backups of a running cluster do not work, or returns null. */
export async function backupProblem(spec: Identity): Promise<{ readonly cause: string; readonly cure: string } | null> {
  const cure = `check that ${backupDirectory(spec)} is a writable directory with free space; ` +
    `a failed backup is tried again within ${retryBackoff.maxMs / 60_000} minutes`;
  const unreadable = await scheduledBackups(spec).then(() => null, systemFailure);
  if (unreadable !== null) return { cause: `The scheduled backups cannot be read: ${unreadable.reason}`, cure };
  const failure = tryRead(`${dataDirectory(spec.name)}/${layout.backupFailure}`);
  return failure === null ? null : { cause: `The last scheduled backup failed: ${failure}`, cure };
}

/**
 * Runs in the supervisor, whose working directory is the cluster's, until `signal` aborts. Each save has a process of its
 * own, since it blocks while it copies.
 */
export async function runBackupSchedule(
  readSpec: () => ClusterSpec,
  signal: AbortSignal,
  { clock, timers, log }: Pick<Platform, "clock" | "timers" | "log">,
): Promise<void> {
  async function saveIfDue(): Promise<void> {
    const spec = readSpec();
    if (!spec.backupSchedule || isWorkerOnly(spec) || spec.isRemoved === true) return;
    if (!isDue(await scheduledBackups(spec), spec.backupSchedule.everyMs, clock.now())) return;
    const { program, args } = denoRun(ownProgram, [], ownProgram.file("cluster/entry/scheduled_backup.ts"), spec.name);
    const { success, code, stderr } = await new Deno.Command(program, { args: [...args], signal }).output();
    if (!success) throw new Error(fromUtf8(stderr).trim() || `its process ended with code ${code}`);
    log.info("saved a scheduled backup", { directory: backupDirectory(spec) });
  }
  let retryMs: number | undefined;
  while (await timers.sleep(retryMs ?? checkMs, signal).then(() => true, () => false)) {
    try {
      await saveIfDue();
      retryMs = undefined;
      await Deno.remove(layout.backupFailure).catch(() => {});
    } catch (error) {
      if (signal.aborted) return;
      retryMs = nextDelayMs(retryBackoff, retryMs);
      log.error("a scheduled backup failed", { error: String(error) });
      // The write fails on a full disk, which `status` reports by itself.
      await writeTextAtomic(layout.backupFailure, errorMessage(error)).catch(() => {});
    }
  }
}
