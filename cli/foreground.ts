import { onSignals, systemFailure, usageError } from "../cluster/system/mod.ts";

/** Runs a program on this terminal and resolves to its exit code. @param env extra environment variables */
export async function runInForeground(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<number> {
  let child: Deno.ChildProcess;
  // The SIGTERM handler is installed before the spawn, so that an early signal cannot orphan the child. The SIGINT and
  // SIGHUP handlers are installed after it, so that the child inherits an ignored disposition.
  using _terminate = onSignals(() => child.kill("SIGTERM"), ["SIGTERM"]);
  try {
    child = new Deno.Command(program, { args: [...args], env, stdin: "inherit" }).spawn();
  } catch (cause) {
    const reason = cause instanceof Deno.errors.NotFound ? "there is no such program" : systemFailure(cause).reason;
    throw usageError(`Cannot run ${program}: ${reason}`, { cause });
  }
  // The terminal already sends Ctrl-C to the whole foreground process group.
  using _interrupt = onSignals(() => {}, ["SIGINT"]);
  // SIGHUP is forwarded unchanged, so that a child under nohup ignores it.
  using _hangUp = onSignals(() => child.kill("SIGHUP"), ["SIGHUP"]);
  return (await child.status).code;
}
