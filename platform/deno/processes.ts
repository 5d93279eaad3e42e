import { errorMessage } from "../../base/errors.ts";
import { ProcessError, type Processes } from "../mod.ts";

function processError(error: unknown, program: string): ProcessError {
  const message = `Cannot start ${program}: ${errorMessage(error)}`;
  if (error instanceof Deno.errors.NotFound) return new ProcessError("notFound", message, { cause: error });
  if (error instanceof Deno.errors.PermissionDenied || error instanceof Deno.errors.NotCapable) {
    return new ProcessError("permission", message, { cause: error });
  }
  return new ProcessError("other", message, { cause: error });
}

function start(program: string, options: Deno.CommandOptions): Deno.ChildProcess {
  try {
    return new Deno.Command(program, options).spawn();
  } catch (error) {
    throw processError(error, program);
  }
}

/** Spawns child processes. By default each leads a process group, so that `kill` also reaches its descendants. */
export function createProcesses(): Processes {
  return {
    spawn(program, options) {
      // With a process group Deno uses fork, which copies all of the parent's page tables.
      const ownGroup = options.ownGroup ?? true;
      const child = start(program, {
        args: [...options.args],
        env: { ...options.env },
        clearEnv: true,
        cwd: options.cwd,
        stdin: options.stdin,
        stdout: "piped",
        stderr: "piped",
        detached: ownGroup,
      });
      return {
        pid: child.pid,
        stdin: options.stdin === "piped" ? child.stdin : null,
        stdout: child.stdout,
        stderr: child.stderr,
        exited: child.status.then((status) => ({ code: status.code, signal: status.signal })),
        kill(signal) {
          try {
            Deno.kill(ownGroup ? -child.pid : child.pid, signal);
          } catch (error) {
            // ESRCH: the whole group has gone. Deno reports it as NotFound, or as a TypeError in some versions.
            // Darwin reports EPERM for a group that has only zombies.
            const gone = error instanceof Deno.errors.NotFound ||
              (Deno.build.os === "darwin" && error instanceof Deno.errors.PermissionDenied) ||
              (error instanceof Error && /ESRCH|No such process/i.test(error.message));
            if (!gone) {
              throw new ProcessError("other", `Cannot signal ${ownGroup ? "group" : "process"} ${child.pid}`, {
                cause: error,
              });
            }
          }
        },
      };
    },
  };
}
