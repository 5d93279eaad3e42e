/** Tells whether the npm package's launcher has started this process, and is gone. */

const isLaunchersChild = () => Deno.env.get("SAUROPOD_LAUNCHER_PID") === String(Deno.ppid);

/** The entry point loads this module first, because the launcher may be killed while the other modules load. */
export const wasLaunched: boolean = isLaunchersChild();

export function isLauncherGone(): boolean {
  return wasLaunched && !isLaunchersChild();
}
