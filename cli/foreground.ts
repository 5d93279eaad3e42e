import { onSignals, systemFailure, usageError } from "../cluster/system/mod.ts";

/** Runs a program on this terminal, and resolves to its exit code. @param env in addition to this process's own */
export async function runInForeground(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<number> {
  let child: Deno.ChildProcess;
  // Before the start, or a signal right after it would leave the program running. The other two come later, so that the
  // program inherits it if they are ignored.
  using _terminate = onSignals(() => child.kill("SIGTERM"), ["SIGTERM"]);
  try {
    child = new Deno.Command(program, { args: [...args], env, stdin: "inherit" }).spawn();
  } catch (cause) {
    const reason = cause instanceof Deno.errors.NotFound ? "there is no such program" : systemFailure(cause).reason;
    throw usageError(`Cannot run ${program}: ${reason}`, { cause });
  }
  // Ctrl-C reaches the whole foreground process group by itself.
  using _interrupt = onSignals(() => {}, ["SIGINT"]);
  // As itself, so that a program under nohup ignores it.
  using _hangUp = onSignals(() => child.kill("SIGHUP"), ["SIGHUP"]);
  return (await child.status).code;
}
