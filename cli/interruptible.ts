import { errorsOf } from "../base/errors.ts";
import { CliError, exitCode, onSignals } from "../cluster/system/mod.ts";
import { printCliError, printProgress } from "./output.ts";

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
  return await body(stop.signal).catch((error) => {
    if (!stop.signal.aborted) throw error;
    // The user must learn what a failed clean-up has left.
    for (const each of errorsOf(error)) {
      if (each instanceof CliError && each.code !== exitCode.interrupted) printCliError(each);
    }
    return exitCode.interrupted;
  });
}
