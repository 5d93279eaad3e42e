/** Saves one scheduled backup, and then removes the oldest. argv: the cluster's name. */
import { errorMessage } from "../../base/errors.ts";
import { saveCluster } from "../operations/backup/save.ts";
import {
  backupDirectory,
  pruneBackups,
  removeTempFiles,
  scheduledBackupPath,
} from "../operations/control/backup_schedule.ts";
import { cliPlatform } from "../host/access/tool_platform.ts";
import { requireSpec } from "../directory/spec_file.ts";

async function save(name: string): Promise<void> {
  const platform = cliPlatform();
  const spec = await requireSpec(name);
  const path = scheduledBackupPath(spec, platform.clock.now());
  await platform.disk.mkdir(backupDirectory(spec));
  await removeTempFiles(spec, platform.disk);
  await saveCluster({ name, path, withImages: false }, platform);
  if (spec.backupSchedule) await pruneBackups(spec, path, spec.backupSchedule.keep, platform.disk);
}

if (import.meta.main) {
  Deno.exit(await save(Deno.args[0] ?? "").then(() => 0, (error) => (console.error(errorMessage(error)), 1)));
}
