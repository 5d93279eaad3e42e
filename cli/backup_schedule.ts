/** Implements `cluster backup schedule` and `cluster backup list`. */
import { failedError, hostPlatform, requireLinux, usageError } from "../cluster/system/mod.ts";
import {
  awaitHangingSave,
  backupDirectory,
  createLiveControl,
  queryStatus,
  scheduledBackups,
} from "../cluster/operations/control/mod.ts";
import { changeSettings } from "../cluster/operations/machines/mod.ts";
import type { BackupSchedule, ClusterSpec } from "../cluster/model/mod.ts";
import { formatFileSize, ok, print, printProgress, table } from "./output.ts";

const minIntervalMs = 60_000;

/** The backup section of `status -o json`. Scripts rely on this shape. */
export interface ScheduledBackups extends BackupSchedule {
  readonly newest: { readonly file: string; readonly savedAt: string } | null;
}

function intervalText(everyMs: number): string {
  const minutes = Math.round(everyMs / 60_000);
  return minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`;
}

function describeSchedule(spec: ClusterSpec, schedule: BackupSchedule | null): string {
  if (schedule === null) return `Cluster "${spec.name}" saves no scheduled backups`;
  const interval = intervalText(schedule.everyMs);
  return `Cluster "${spec.name}" saves a backup every ${interval} in ${
    backupDirectory(spec)
  }, and keeps ${schedule.keep}`;
}

/** Sets the backup schedule. Null turns scheduled backups off. */
export async function setBackupSchedule(spec: ClusterSpec, backupSchedule: BackupSchedule | null): Promise<void> {
  if (backupSchedule !== null) {
    requireLinux("A backup");
    if (backupSchedule.everyMs < minIntervalMs) throw usageError("--every must be at least 1m");
    if (spec.store !== undefined) throw failedError(`The store of cluster "${spec.name}" is an external etcd`);
  }
  const control = createLiveControl(spec.name);
  await changeSettings(control, () => ({ backupSchedule }));
  if (backupSchedule === null && await queryStatus(spec.name, control.platform) !== null) {
    await awaitHangingSave(spec, control.platform);
  }
  ok(describeSchedule(spec, backupSchedule));
}

/** Returns the backup line of `status`. A backup is overdue when the newest is over two intervals old. */
export function backupStatusLine({ everyMs, newest }: ScheduledBackups, nowMs: number): string {
  const schedule = `Backups: every ${intervalText(everyMs)}`;
  if (newest === null) return `${schedule}; none was found on this machine`;
  const overdue = nowMs - Date.parse(newest.savedAt) > 2 * everyMs ? " (OVERDUE: see logs supervisor)" : "";
  return `${schedule}; the newest on this machine is of ${newest.savedAt}${overdue}`;
}

/** Finds the newest backup that is not future-dated. Read errors are reported separately, as host problems. */
export async function readBackupStatus(
  spec: ClusterSpec,
  schedule: BackupSchedule,
  nowMs: number,
): Promise<ScheduledBackups> {
  const last = (await scheduledBackups(spec, hostPlatform.disk).catch(() => [])).findLast(({ savedAtMs }) =>
    savedAtMs <= nowMs
  );
  const newest = last === undefined ? null : { file: last.path, savedAt: new Date(last.savedAtMs).toISOString() };
  return { ...schedule, newest };
}

export async function list(spec: ClusterSpec): Promise<void> {
  const rows = await Promise.all((await scheduledBackups(spec, hostPlatform.disk)).map(async ({ path, savedAtMs }) => [
    new Date(savedAtMs).toISOString(),
    formatFileSize((await Deno.stat(path)).size),
    path,
  ]));
  printProgress(describeSchedule(spec, spec.backupSchedule ?? null));
  if (rows.length > 0) print(table(["SAVED", "SIZE", "FILE"], rows));
}
