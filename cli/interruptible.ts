import { CliError, exitCode, isLauncherGone, onSignals, wasLaunched } from "../cluster/system/mod.ts";
import { printProgress } from "./output.ts";

const launcherPollMs = 100;
/** The number of handlers of {@linkcode onLauncherExit} that are in place. */
let launcherHandlers = 0;

/** Calls `handler` once the Node process that launched this one is gone, because that cannot forward a SIGKILL. */
export function onLauncherExit(handler: () => void): Disposable {
  const timer = wasLaunched ? setInterval(() => isLauncherGone() && handler(), launcherPollMs) : undefined;
  launcherHandlers++;
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      launcherHandlers--;
    },
  };
}

/**
 * Sends this process a SIGTERM once its launcher is gone, unless the command handles that itself. A user who kills the
 * launcher means the command, which would otherwise go on to delete or replace data.
 */
export function endWithLauncher(): void {
  if (!wasLaunched) return;
  const timer = setInterval(() => {
    if (!isLauncherGone()) return;
    clearInterval(timer);
    if (launcherHandlers === 0) Deno.kill(Deno.pid, "SIGTERM");
  }, launcherPollMs);
  Deno.unrefTimer(timer);
}

/** Runs `body` with a signal that Ctrl-C or SIGTERM aborts, and always awaits it, so that it can clean up. */
export async function runInterruptible(
  body: (signal: AbortSignal) => Promise<number>,
  cleanUp = "healing what was broken",
): Promise<number> {
  const stop = new AbortController();
  const interrupt = () => stop.abort(new CliError(exitCode.interrupted, "Interrupted"));
  using _signals = onSignals(() => {
    if (!stop.signal.aborted) printProgress(`Interrupted: ${cleanUp}`);
    interrupt();
  });
  using _launcher = onLauncherExit(interrupt);
  return await body(stop.signal).catch((error) => stop.signal.aborted ? exitCode.interrupted : Promise.reject(error));
}
