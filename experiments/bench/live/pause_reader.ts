/** Collects the pauses of a live run's processes. */
import { dataDirectory } from "../../../cluster/directory/mod.ts";
import { pauseFileOf, pauseFlushMs } from "../../../cluster/model/mod.ts";
import { tryRead } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Pause, PauseKind } from "../../../platform/pauses.ts";

export async function readPauses(
  cluster: string,
  processes: Iterable<string>,
  { timers }: Pick<Platform, "timers">,
): Promise<Map<string, Pause[]>> {
  await timers.sleep(1.2 * pauseFlushMs);
  return new Map(Array.from(processes, (name) => {
    // The last line is empty, or is being written.
    const lines = (tryRead(`${dataDirectory(cluster)}/${pauseFileOf(name)}`) ?? "").split("\n").slice(0, -1);
    const fields = lines.map((line) => line.split(" "));
    return [name, fields.map(([kind, endedAtMs, tookMs]) => [kind as PauseKind, Number(endedAtMs), Number(tookMs)])];
  }));
}
