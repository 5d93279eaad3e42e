/** Starts a program of the user's on this machine. None of its process group outlives it, or the run. */
import { must } from "../../../base/assert.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import { type ChildProcess, ProcessError } from "../../../platform/mod.ts";
import type { Subject } from "../subjects/subject.ts";

/** A daemon that has left the command's process group may hold its output open for ever. */
const drainOutputMs = 1_000;

export type OnOutput = (stream: "stdout" | "stderr", bytes: Uint8Array) => void;

export interface HostCommand {
  readonly command: readonly string[];
  readonly directory: string;
  /** The variables that are added to the inherited ones, or replace them. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface HostProcess {
  /** Signals the whole group. */
  signal(signal: Parameters<ChildProcess["kill"]>[0]): void;
  /** Resolves with the exit code, when the group is gone and its output has been read. */
  readonly ended: Promise<number>;
}

/** @throws CliError if the program cannot be started */
export function startHostProcess(
  { command: [program = "", ...args], directory, env: own }: HostCommand,
  { platform, access, cluster }: Pick<Subject, "platform" | "access" | "cluster">,
  onOutput: OnOutput,
): HostProcess {
  const { kubeconfig, environment, runIfKilled } = must(access, "the plan allows commands only on a live cluster");
  // Clients prefer these variables to KUBECONFIG, so a run in a pod could reach the cluster around it.
  const inherited = Object.entries(environment()).filter(([name]) => !/^KUBERNETES_(SERVICE|MASTER)/.test(name));
  const env = { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfig, SAUROPOD_NAME: cluster.spec.name, ...own };
  const path = program.includes("/") && !program.startsWith("/") ? `${directory}/${program}` : program;
  let child: ChildProcess;
  try {
    child = platform.processes.spawn(path, { args, env, cwd: directory, stdin: "null" });
  } catch (cause) {
    if (!(cause instanceof ProcessError)) throw cause;
    throw notReadyError(cause.message, { cause });
  }
  const killGroup = { program: "/bin/sh", args: ["-c", 'kill -s KILL -- "-$0" 2>/dev/null', `${child.pid}`] };
  const killed = Promise.withResolvers<void>();
  let isTerminating = false;
  let isGone = false;

  async function follow(): Promise<number> {
    await using _watcher = runIfKilled(killGroup);
    const drained = new AbortController();
    const reading = Promise.all(
      (["stdout", "stderr"] as const).map((stream) =>
        child[stream].pipeTo(new WritableStream({ write: (bytes) => onOutput(stream, bytes) }), {
          signal: drained.signal,
        })
          .catch(() => {})
      ),
    );
    const { code } = await child.exited;
    // SIGTERM ends a shell at once, while the program that it has started is still shutting down.
    if (isTerminating) await Promise.race([reading, killed.promise]);
    isGone = true;
    // Processes that the command has left in the background end with it.
    await platform.processes.spawn(killGroup.program, {
      args: killGroup.args,
      env,
      cwd: "/",
      stdin: "null",
      ownGroup: false,
    }).exited;
    await raceTimeout(platform.timers, drainOutputMs, reading, () => drained.abort());
    return code;
  }

  return {
    signal(signal) {
      isTerminating ||= signal === "SIGTERM";
      if (signal === "SIGKILL") killed.resolve();
      if (!isGone) child.kill(signal);
    },
    ended: follow(),
  };
}
