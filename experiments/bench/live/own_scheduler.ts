/** Runs a program of somebody's scheduler as a shell command, which finds the cluster through `KUBECONFIG`. */
import process from "node:process";
import type { Platform } from "../../../platform/mod.ts";
import { runIfKilled } from "../../engine/run_if_killed.ts";
import * as limits from "../limits.ts";
import { markerDescriptor, ProcessTree } from "./process_tree.ts";

export interface OwnScheduler extends AsyncDisposable {
  /** Aborts, with the end of a command's output as its reason, if the command ends by itself. */
  readonly ended: AbortSignal;
  cpuSeconds(): number;
  /** Returns the recent output of each command, by its name. */
  logs(): ReadonlyMap<string, string>;
}

export interface SchedulerCommand {
  /** It is empty for the only command of a scheduler. */
  readonly name: string;
  readonly script: string;
  /** These are added to the environment of this process. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Kills the process groups that the file `$0` lists, and the processes that have it open. */
const killScript = `
for group in $(cat "$0"); do kill -KILL "-$group"; done
for path in /proc/[0-9]*; do
  if [ "$path/fd/${markerDescriptor}" -ef "$0" ]; then kill -KILL "-\${path#/proc/}" "\${path#/proc/}"; fi
done
rm -f "$0"`;

export function lastLinesOf(log: string): string {
  const { lines, lineLength } = limits.logExcerpt;
  return log.trim().split("\n").slice(-lines).map((line) => line.slice(0, lineLength)).join(" ");
}

export function startOwnScheduler(
  { name, script, variables }: SchedulerCommand,
  { processes }: Platform,
): OwnScheduler {
  const inherited = Object.entries(process.env).flatMap(([name, value]) => value === undefined ? [] : [[name, value]]);
  const env = Object.fromEntries(inherited);
  const groupsFile = Deno.realPathSync(Deno.makeTempFileSync({ prefix: "sauropod-scheduler-" }));
  const killArgs = ["-c", killScript, groupsFile];
  const janitor = runIfKilled({ program: "/bin/sh", args: killArgs });
  const args = ["-c", `exec ${markerDescriptor}<"$0" && exec /bin/sh -c "$1"`, groupsFile, script];
  const child = processes.spawn("/bin/sh", { args, env: { ...env, ...variables }, cwd: process.cwd(), stdin: "null" });
  const tree = new ProcessTree(child.pid, groupsFile);
  function scan(): number {
    const { groups, cpuSeconds } = tree.scan();
    Deno.writeTextFileSync(groupsFile, groups.join(" "));
    return cpuSeconds;
  }
  scan();
  const ended = new AbortController();
  const disposed = new AbortController();
  let log = "";
  const drained = Promise.allSettled([child.stdout, child.stderr].map((stream) => {
    const decoder = new TextDecoder();
    function write(bytes: Uint8Array): void {
      log += decoder.decode(bytes, { stream: true });
      if (log.length > 2 * limits.keptLogLength) log = log.slice(-limits.keptLogLength);
    }
    return stream.pipeTo(new WritableStream({ write }), { signal: disposed.signal });
  }));
  const exited = Promise.all([child.exited, drained]).then(([{ code }]) => {
    const lastLines = lastLinesOf(log);
    ended.abort(
      new Error(`the scheduler's command ${name && `${name} `}ended with code ${code}${lastLines && `: ${lastLines}`}`),
    );
  });
  return {
    ended: ended.signal,
    cpuSeconds: scan,
    logs: () => new Map([[name, log.slice(-limits.keptLogLength)]]),
    async [Symbol.asyncDispose]() {
      scan();
      const killer = processes.spawn("/bin/sh", { args: killArgs, env, cwd: "/", stdin: "null" });
      await Promise.all([
        killer.exited,
        ...[killer.stdout, killer.stderr].map((each) => each.pipeTo(new WritableStream())),
      ]);
      child.kill("SIGKILL");
      disposed.abort();
      await exited;
      await janitor[Symbol.asyncDispose]();
    },
  };
}
