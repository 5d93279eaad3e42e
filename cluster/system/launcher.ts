/** Ties a command to the process that has started it: the npm package's launcher, or the same command outside a user namespace. */

const pollMs = 100;

/** Unlike the launcher's variable, this one is not inherited further, so it also shows a parent that died early. */
export const parentPidVariable = "SAUROPOD_PARENT_PID";

/**
 * Sends this process a SIGTERM once its launcher is gone, because that cannot forward a SIGKILL. The command would
 * otherwise go on to delete or replace data. Call it before loading the verbs, which takes a while.
 */
export function endWithLauncher(): void {
  const parent = Deno.env.get(parentPidVariable);
  Deno.env.delete(parentPidVariable);
  const launcher = parent ?? Deno.env.get("SAUROPOD_LAUNCHER_PID");
  const isLaunchersChild = () => launcher === String(Deno.ppid);
  if (parent === undefined && !isLaunchersChild()) return;
  const timer = setInterval(() => {
    if (isLaunchersChild()) return;
    clearInterval(timer);
    Deno.kill(Deno.pid, "SIGTERM");
  }, pollMs);
  Deno.unrefTimer(timer);
}
