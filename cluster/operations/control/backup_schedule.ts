/** The supervisor's scheduled backups. The saved files determine when one is due, so restarts are harmless. */
import { basename } from "node:path";
import { nextDelayMs } from "../../../base/backoff.ts";
import { errorMessage } from "../../../base/errors.ts";
import { abortAfter } from "../../../platform/async/mod.ts";
import { writeText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory, denoRunCommand, homeDirectory, ownProgram } from "../../directory/mod.ts";
import { listDirectory, readTextIfPresent, runCommand, systemFailure, tryRead } from "../../system/mod.ts";
import { type ClusterSpec, isWorkerOnly } from "../../model/mod.ts";

const checkMs = 10_000;
/** The first retry is quick, for a cluster that was restarting. Later ones are rare, because each attempt pauses pods. */
const retryBackoff = { initialMs: 15_000, maxMs: 600_000 };

/** A save is reported as hanging after this long, or after one interval if that is shorter. */
const hangingMs = 600_000;
/** A save is killed after this long, or after one interval if that is longer, so that its lock and pods are released. */
const abandonMs = 3_600_000;

type Identity = Pick<ClusterSpec, "name" | "clusterId">;

export interface ScheduledBackup {
  readonly path: string;
  readonly savedAtMs: number;
}

/** Backups are kept outside the cluster's directory, so that they survive `down`. */
export function backupDirectory({ name }: Identity): string {
  return `${homeDirectory()}/.backups/${name}`;
}

/** The prefix includes the ID, so that a new cluster of the same name never prunes its predecessor's backups. */
function prefixOf(spec: Identity): string {
  return `${backupDirectory(spec)}/${spec.clusterId.slice(0, 8)}-`;
}

export function scheduledBackupPath(spec: Identity, nowMs: number): string {
  return `${prefixOf(spec)}${new Date(nowMs).toISOString().replace(/\.\d+/, "").replaceAll(":", ".")}.backup`;
}

async function ownFiles(spec: Identity, disk: Disk): Promise<string[]> {
  const paths = (await listDirectory(backupDirectory(spec), disk) ?? []).map((name) =>
    `${backupDirectory(spec)}/${name}`
  );
  return paths.filter((path) => path.startsWith(prefixOf(spec))).sort();
}

/** The file that lists backups in save order. It exists only if a clock change made their names sort wrongly. */
function orderPath(spec: Identity): string {
  return `${backupDirectory(spec)}/.${spec.clusterId.slice(0, 8)}.order`;
}

/** Returns the scheduled backups, oldest first. Renamed files are ignored. */
export async function scheduledBackups(spec: Identity, disk: Disk): Promise<ScheduledBackup[]> {
  const order = (await readTextIfPresent(orderPath(spec), disk))?.split("\n") ?? [];
  const rank = (path: string) => order.includes(basename(path)) ? order.indexOf(basename(path)) : order.length;
  return (await ownFiles(spec, disk)).toSorted((a, b) => rank(a) - rank(b)).flatMap((path) => {
    const savedAtMs = Date.parse(path.slice(prefixOf(spec).length, -".backup".length).replaceAll(".", ":"));
    return Number.isFinite(savedAtMs) && path === scheduledBackupPath(spec, savedAtMs) ? [{ path, savedAtMs }] : [];
  });
}

/** Backups with future timestamps are ignored, so that a wrong clock cannot suspend the schedule. */
export function isBackupDue(backups: readonly ScheduledBackup[], everyMs: number, nowMs: number): boolean {
  return !backups.some(({ savedAtMs }) => savedAtMs <= nowMs && nowMs - savedAtMs < everyMs);
}

/** Removes the oldest backups beyond `keep`. @param newest the backup just saved, which is always kept */
export async function pruneBackups(spec: Identity, newest: string, keep: number, disk: Disk): Promise<void> {
  const others = (await scheduledBackups(spec, disk)).map(({ path }) => path).filter((path) => path !== newest);
  const surplus = others.slice(0, Math.max(0, others.length - (keep - 1)));
  for (const path of surplus) await disk.remove(path);
  const order = [...others.slice(surplus.length), newest].map((path) => basename(path));
  if (order.join() === order.toSorted().join()) await disk.remove(orderPath(spec)).catch(() => {});
  else await writeText(disk, orderPath(spec), order.join("\n"));
}

/** Removes the temporary files of killed saves, which later saves would not overwrite. */
export async function removeTempFiles(spec: Identity, disk: Disk): Promise<void> {
  for (const path of await ownFiles(spec, disk)) if (/\.backup\.\w{8}\.tmp$/.test(path)) await disk.remove(path);
}

/** Returns why a running cluster's scheduled backups are failing, or null if they are not. */
export async function backupProblem(
  spec: Identity,
  disk: Disk,
): Promise<{ readonly cause: string; readonly cure: string } | null> {
  const remedy = `check that ${backupDirectory(spec)} is a writable directory with free space; ` +
    `a failed backup is tried again within ${retryBackoff.maxMs / 60_000} minutes`;
  const unreadable = await scheduledBackups(spec, disk).then(() => null, systemFailure);
  if (unreadable !== null) return { cause: `The scheduled backups cannot be read: ${unreadable.reason}`, cure: remedy };
  const failure = tryRead(`${dataDirectory(spec.name)}/${clusterPaths.backupFailure}`);
  return failure === null ? null : { cause: `The last scheduled backup failed: ${failure}`, cure: remedy };
}

/**
 * Runs the schedule in the supervisor until `signal` aborts. The working directory must be the cluster's. Each save
 * runs in a subprocess, because it blocks while copying.
 */
export async function runBackupSchedule(
  readSpec: () => ClusterSpec,
  signal: AbortSignal,
  platform: Platform,
): Promise<void> {
  const { clock, disk, timers, log } = platform;
  async function saveIfDue(): Promise<void> {
    const spec = readSpec();
    if (!spec.backupSchedule || isWorkerOnly(spec) || spec.isRemoved === true) return;
    if (!isBackupDue(await scheduledBackups(spec, disk), spec.backupSchedule.everyMs, clock.now())) return;
    const command = denoRunCommand(ownProgram, [], ownProgram.file("cluster/entry/scheduled_backup.ts"), spec.name);
    const { everyMs } = spec.backupSchedule;
    const [reportMs, killMs] = [Math.min(everyMs, hangingMs), Math.max(everyMs, abandonMs)];
    const started = new Date(clock.now()).toISOString();
    const hang = `it began at ${started} and has not finished; it is ended after ${
      Math.round(killMs / 60_000)
    } minutes`;
    let reported: Promise<void> | undefined;
    const timer = timers.schedule(reportMs, () => reported = recordFailure(hang));
    using deadline = abortAfter(timers, killMs);
    const { code, stderr } = await runCommand(command, platform, signal, deadline.signal).finally(() => timer.cancel());
    await reported;
    if (deadline.signal.aborted) throw new Error(`it began at ${started}, hung, and was ended`);
    if (code !== 0) throw new Error(stderr.trim() || `its process ended with code ${code}`);
    log.info("saved a scheduled backup", { directory: backupDirectory(spec) });
  }
  async function recordFailure(message: string): Promise<void> {
    log.error("a scheduled backup failed", { error: message });
    // This write fails on a full disk, which `status` reports separately.
    await writeText(disk, clusterPaths.backupFailure, message).catch(() => {});
  }
  let retryMs: number | undefined;
  while (await timers.sleep(retryMs ?? checkMs, signal).then(() => true, () => false)) {
    try {
      await saveIfDue();
      retryMs = undefined;
      await disk.remove(clusterPaths.backupFailure).catch(() => {});
    } catch (error) {
      if (signal.aborted) return;
      retryMs = nextDelayMs(retryBackoff, retryMs);
      await recordFailure(errorMessage(error));
    }
  }
}
