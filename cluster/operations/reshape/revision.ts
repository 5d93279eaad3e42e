import { writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { bumpRevision } from "../../../store/mod.ts";
import { revisionFile } from "../../directory/mod.ts";
import { readTextIfPresent, withLock } from "../../system/mod.ts";

/**
 * Chooses the first revision of a restored or recovered store, above any revision that an earlier store issued.
 *
 * The revision is the time in microseconds. No store writes a million times a second, so this works even if the earlier
 * cluster is gone or ran in another home. The last choice is recorded, in case the clock is set back.
 */
export async function reserveRevision(
  savedRevision: number,
  platform: Pick<Platform, "clock" | "disk" | "timers">,
): Promise<number> {
  const { path, lockPath } = revisionFile();
  return await withLock(lockPath, async () => {
    const highestKnown = Math.max(savedRevision, Number(await readTextIfPresent(path, platform.disk)) || 0);
    const microseconds = Math.floor(platform.clock.now()) * 1_000;
    const isUsable = microseconds > highestKnown && microseconds < Number.MAX_SAFE_INTEGER / 2;
    const revision = isUsable ? microseconds : bumpRevision(highestKnown);
    await writeText(platform.disk, path, `${revision}\n`);
    return revision;
  }, platform);
}
