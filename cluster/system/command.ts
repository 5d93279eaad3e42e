import type { Platform } from "../../platform/mod.ts";
import { hostEnvironment } from "./host.ts";

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  /** It replaces this process's environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** The text of its standard input. */
  readonly input?: string | undefined;
}

/** Runs a command in this process's environment and working directory. `signal` sends it SIGTERM. */
export async function runCommand(
  { program, args, env = hostEnvironment(), input }: Command,
  { processes }: Pick<Platform, "processes">,
  signal?: AbortSignal,
  /** Sends SIGKILL, which also ends a process that is stopped or ignores `signal`'s SIGTERM. */
  killSignal?: AbortSignal,
): Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }> {
  const stdin = input === undefined ? "null" : "piped";
  const child = processes.spawn(program, { args, env, cwd: ".", stdin, ownGroup: false });
  // A program that fails before it has read its input breaks the pipe, and its exit code tells of the failure.
  const written = child.stdin && new Blob([input ?? ""]).stream().pipeTo(child.stdin).catch(() => {});
  const terminate = () => child.kill("SIGTERM");
  signal?.addEventListener("abort", terminate);
  const kill = () => child.kill("SIGKILL");
  killSignal?.addEventListener("abort", kill);
  const output = Promise.all([new Response(child.stdout).text(), new Response(child.stderr).text()]);
  const { code } = await child.exited.finally(() => {
    signal?.removeEventListener("abort", terminate);
    killSignal?.removeEventListener("abort", kill);
  });
  await written;
  const [stdout, stderr] = await output;
  return { code, stdout, stderr };
}
