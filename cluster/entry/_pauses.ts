import { recordPauses } from "../../platform/deno/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { pauseFileOf, pauseFlushMs, pausesEnvVar } from "../model/pause_files.ts";

/** In a cluster that `bench` has started, returns a platform that appends the process's pauses to a file. */
export async function withPauseFile(name: string, platform: Platform): Promise<Platform> {
  if (!Deno.env.has(pausesEnvVar)) return platform;
  let lines = "";
  function flush(): void {
    Deno.writeTextFile(pauseFileOf(name), lines, { append: true })
      .catch((error) => platform.log.warn("cannot record pauses", { error: String(error) }));
    lines = "";
  }
  return await recordPauses(platform, ([kind, endedAtMs, tookMs]) => {
    if (lines === "") platform.timers.schedule(pauseFlushMs, flush);
    lines += `${kind} ${endedAtMs.toFixed(1)} ${tookMs.toFixed(1)}\n`;
  });
}
