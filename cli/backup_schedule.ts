/** `cluster backup schedule` and `cluster backup list`. */
import { backupDirectory, scheduledBackups } from "../cluster/backup/schedule.ts";
import { failedError, usageError } from "../cluster/errors.ts";
import { liveControl } from "../cluster/lifecycle/lifecycle.ts";
import { changeSettings } from "../cluster/machines/follower.ts";
import type { BackupSchedule, ClusterSpec } from "../cluster/model/spec.ts";
import { megabytes, ok, print, progress, table } from "./output.ts";

const minIntervalMs = 60_000;

function described(spec: ClusterSpec, schedule: BackupSchedule | null): string {
  if (schedule === null) return `Cluster "${spec.name}" saves no scheduled backups`;
  const minutes = Math.round(schedule.everyMs / 60_000);
  const interval = minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`;
  return `Cluster "${spec.name}" saves a backup every ${interval} in ${
    backupDirectory(spec)
  }, and keeps ${schedule.keep}`;
}

/** @param backupSchedule null: none */
export async function schedule(spec: ClusterSpec, backupSchedule: BackupSchedule | null): Promise<void> {
  if (backupSchedule !== null) {
    if (backupSchedule.everyMs < minIntervalMs) throw usageError("--every must be at least 1m");
    if (spec.store !== undefined) throw failedError(`The store of cluster "${spec.name}" is an external etcd`);
  }
  await changeSettings(liveControl(spec.name), () => ({ backupSchedule }));
  ok(described(spec, backupSchedule));
}

export async function list(spec: ClusterSpec): Promise<void> {
  const rows = await Promise.all((await scheduledBackups(spec)).map(async ({ path, savedAtMs }) => [
    new Date(savedAtMs).toISOString(),
    megabytes((await Deno.stat(path)).size),
    path,
  ]));
  progress(described(spec, spec.backupSchedule ?? null));
  if (rows.length > 0) print(table(["SAVED", "SIZE", "FILE"], rows));
}
