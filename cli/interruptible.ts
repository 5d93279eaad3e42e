import { CliError, exitCode, isLauncherGone, onSignals, wasLaunched } from "../cluster/system/mod.ts";
import { printProgress } from "./output.ts";

const launcherPollMs = 100;

/**
 * Sends this process a SIGTERM once the Node process that launched it is gone, because that cannot forward a SIGKILL.
 * The command would otherwise go on to delete or replace data.
 */
export function endWithLauncher(): void {
  if (!wasLaunched) return;
  const timer = setInterval(() => {
    if (!isLauncherGone()) return;
    clearInterval(timer);
    Deno.kill(Deno.pid, "SIGTERM");
  }, launcherPollMs);
  Deno.unrefTimer(timer);
}

/** Runs `body` with a signal that Ctrl-C or SIGTERM aborts, and always awaits it, so that it can clean up. */
export async function runInterruptible(
  body: (signal: AbortSignal) => Promise<number>,
  cleanUp = "healing what was broken",
): Promise<number> {
  const stop = new AbortController();
  using _signals = onSignals(() => {
    if (!stop.signal.aborted) printProgress(`Interrupted: ${cleanUp}`);
    stop.abort(new CliError(exitCode.interrupted, "Interrupted"));
  });
  return await body(stop.signal).catch((error) => stop.signal.aborted ? exitCode.interrupted : Promise.reject(error));
}
