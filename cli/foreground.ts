import { systemFailure, usageError } from "../cluster/errors.ts";
import { onSignals } from "../cluster/host/processes.ts";

/** Runs a program on this terminal, and resolves to its exit code. @param env in addition to this process's own */
export async function runInForeground(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<number> {
  let child: Deno.ChildProcess;
  try {
    child = new Deno.Command(program, { args: [...args], env, stdin: "inherit" }).spawn();
  } catch (cause) {
    const reason = cause instanceof Deno.errors.NotFound ? "there is no such program" : systemFailure(cause).reason;
    throw usageError(`Cannot run ${program}: ${reason}`, { cause });
  }
  // Ctrl-C reaches the whole foreground process group by itself.
  using _interrupt = onSignals(() => {}, ["SIGINT"]);
  using _terminate = onSignals(() => child.kill("SIGTERM"), ["SIGTERM"]);
  // As itself, so that a program under nohup ignores it.
  using _hangUp = onSignals(() => child.kill("SIGHUP"), ["SIGHUP"]);
  return (await child.status).code;
}
