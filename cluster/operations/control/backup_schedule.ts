/** The supervisor's scheduled backups. The saved files determine when one is due, so restarts are harmless. */
import { basename, dirname } from "node:path";
import { nextDelayMs } from "../../../base/backoff.ts";
import { errorMessage } from "../../../base/errors.ts";
import { abortAfter, poll } from "../../../platform/async/mod.ts";
import { writeText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory, denoRunCommand, homeDirectory, ownProgram } from "../../directory/mod.ts";
import {
  failedError,
  listDirectory,
  notReadyError,
  readTextIfPresent,
  runCommand,
  systemFailure,
  tryRead,
} from "../../system/mod.ts";
import { type ClusterSpec, isWorkerOnly } from "../../model/mod.ts";

const checkMs = 10_000;
/** The first retry is quick, for a cluster that was restarting. Later ones are rare, because each attempt pauses pods. */
const retryBackoff = { initialMs: 15_000, maxMs: 600_000 };

/** A save is reported as hanging after this long, or after one interval if that is shorter. */
const hangingMs = 600_000;
/** A save is killed after this long, or after one interval if that is longer, so that its lock and pods are released. */
const abandonMs = 3_600_000;
/** A running save is killed this soon after the schedule is turned off. */
const offCheckMs = 1_000;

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
  const directory = backupDirectory(spec);
  const names = await listDirectory(directory, disk);
  if (names === null) await refuseDanglingLink(directory, disk);
  return (names ?? []).map((name) => `${directory}/${name}`).filter((path) => path.startsWith(prefixOf(spec))).sort();
}

/** Tells a directory that has not been made yet from a link to a disk that is absent. */
async function refuseDanglingLink(directory: string, disk: Disk): Promise<void> {
  for (const path of [dirname(directory), directory]) {
    if (await disk.inspect(path) === null || await disk.stat(path) !== null) continue;
    throw failedError(`${path} is a link to ${await disk.readLink(path)}, which does not exist`);
  }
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
  for (const path of await ownFiles(spec, disk)) if (/\.backup\.\w{8}\.(.+\.)?tmp$/.test(path)) await disk.remove(path);
}

function hangingSince({ name }: Identity): string | null {
  return tryRead(`${dataDirectory(name)}/${clusterPaths.backupHanging}`);
}

function hungDiskHint(spec: Identity): string {
  return `its process has not ended: check the disks of ${backupDirectory(spec)} and of the volumes`;
}

/** Waits until the supervisor has killed a hanging save, after the schedule was turned off. @throws CliError */
export async function awaitHangingSave(spec: Identity, platform: Platform): Promise<void> {
  if (await poll(platform, { timeoutMs: checkMs, intervalMs: 100 }, async () => hangingSince(spec) === null)) return;
  throw notReadyError("The schedule is off, but a backup still runs", { hint: hungDiskHint(spec) });
}

/** Returns why a running cluster's scheduled backups are failing, or null if they are not. */
export async function backupProblem(
  spec: Identity & Pick<ClusterSpec, "backupSchedule">,
  disk: Disk,
): Promise<{ readonly cause: string; readonly cure: string } | null> {
  const started = hangingSince(spec);
  if (started !== null) {
    return {
      cause:
        `The scheduled backup of ${started} has not finished, and the containers that write to volumes may be paused`,
      cure: spec.backupSchedule
        ? `wait, or end it with deno task cluster backup schedule --off --name ${spec.name}`
        : hungDiskHint(spec),
    };
  }
  if (!spec.backupSchedule) return null;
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
    const reportMs = Math.min(everyMs, hangingMs);
    const killMs = Math.max(everyMs, abandonMs);
    const started = new Date(clock.now()).toISOString();
    let reported: Promise<void> | undefined;
    const timer = timers.schedule(reportMs, () => {
      log.error("a scheduled backup has not finished", { started });
      reported = writeText(disk, clusterPaths.backupHanging, started).catch(() => {});
    });
    using deadline = abortAfter(timers, killMs);
    const ended = new AbortController();
    const turnedOff = whenTurnedOff(ended.signal);
    // A hanging save may not act on SIGTERM, and a killed one leaves only its temporary file.
    const { code, stderr } = await runCommand(
      command,
      platform,
      undefined,
      AbortSignal.any([signal, deadline.signal, turnedOff]),
    ).finally(() => (timer.cancel(), ended.abort()));
    await reported;
    await disk.remove(clusterPaths.backupHanging).catch(() => {});
    if (code !== 0) await removeTempFiles(spec, disk).catch(() => {});
    if (turnedOff.aborted) return;
    if (deadline.signal.aborted) throw new Error(`it began at ${started}, hung, and was ended`);
    if (code !== 0) throw new Error(stderr.trim() || `its process ended with code ${code}`);
    log.info("saved a scheduled backup", { directory: backupDirectory(spec) });
  }
  /** Returns a signal that aborts if the schedule is turned off before `until` aborts. */
  function whenTurnedOff(until: AbortSignal): AbortSignal {
    const off = new AbortController();
    // A spec that cannot be read does not end the save.
    const isOff = () => Promise.try(() => !readSpec().backupSchedule).catch(() => false);
    void (async () => {
      while (await timers.sleep(offCheckMs, until).then(() => true, () => false)) if (await isOff()) return off.abort();
    })();
    return off.signal;
  }
  async function recordFailure(message: string): Promise<void> {
    log.error("a scheduled backup failed", { error: message });
    // This write fails on a full disk, which `status` reports separately.
    await writeText(disk, clusterPaths.backupFailure, message).catch(() => {});
  }
  await disk.remove(clusterPaths.backupHanging).catch(() => {});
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
