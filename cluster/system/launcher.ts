/** Ties a command to the npm package's launcher, the Node process that has started it. */

const pollMs = 100;

const isLaunchersChild = () => Deno.env.get("SAUROPOD_LAUNCHER_PID") === String(Deno.ppid);

/**
 * Sends this process a SIGTERM once its launcher is gone, because that cannot forward a SIGKILL. The command would
 * otherwise go on to delete or replace data. Call it before loading the verbs, which takes a while.
 */
export function endWithLauncher(): void {
  if (!isLaunchersChild()) return;
  const timer = setInterval(() => {
    if (isLaunchersChild()) return;
    clearInterval(timer);
    Deno.kill(Deno.pid, "SIGTERM");
  }, pollMs);
  Deno.unrefTimer(timer);
}
