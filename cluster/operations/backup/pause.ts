/** Pauses the containers that can write to backed-up files. It uses signals, which need neither root nor cgroups. */
import { must } from "../../../base/assert.ts";
import { utf8 } from "../../../base/bytes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { ChildProcess, Platform, ProcessId } from "../../../platform/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import {
  hostEnvironment,
  identifyProcess,
  isAlive,
  isDiskFull,
  resolveSymlinks,
  signalProcess,
  tryRead,
} from "../../system/mod.ts";
import {
  forgetPausedWriters,
  isStopped,
  recordPausedWriters,
  resumeAbandonedWriters,
} from "../../host/supervisor/mod.ts";
import { findContainerProcesses, readProcessTable } from "../control/mod.ts";

/**
 * A script that reads PIDs and resumes them when its stdin closes, even if the command that paused them was killed. If
 * the script is killed too, the supervisor resumes them, though not one of an earlier release.
 */
const continueAtEnd =
  'trap "" HUP INT QUIT TERM; exec >/dev/null 2>&1; pids=$(cat); [ -z "$pids" ] || kill -CONT $pids';
/** Matches a mountinfo line for a writable mount of a volume or of an isolated node's root. */
const savedMount = /^(\S+ ){3}\S*\/(volumes\/[^/ ]+|data\/kubelet-[^/ ]+\/root)(\/\S*)? \S+ rw/;
const crashTestMount = /^(\S+ ){5}rw.* - fuse\.crash-test /;
/** Matches a mount of an emptyDir or ConfigMap, which is under the pod's own directory. */
const podMount = /^(\S+ ){3}\S*\/data\/kubelet-[^/ ]+\/pods\//;
const stopMs = 2_000;

export class WriterPause implements AsyncDisposable {
  readonly #name: string;
  readonly #platform: Platform;
  readonly #guard: ChildProcess;
  readonly #stopped: ProcessId[] = [];
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;

  constructor(name: string, platform: Platform) {
    this.#name = name;
    this.#platform = platform;
    // The shell that resumes the processes has its own process group, so the terminal's Ctrl-C does not kill it.
    const options = { args: ["-c", continueAtEnd], env: hostEnvironment(), cwd: "/", stdin: "piped" } as const;
    this.#guard = platform.processes.spawn("sh", options);
    this.#input = must(this.#guard.stdin, "stdin is piped").getWriter();
  }

  /** Stops all running writers. A process may fork before it stops, so this repeats until none is left. */
  async stopWriters(): Promise<void> {
    const directory = dataDirectory(this.#name);
    await resumeAbandonedWriters(directory);
    await poll(this.#platform, { timeoutMs: stopMs, intervalMs: 2 }, async () => {
      const running = writersOf(this.#name).filter((pid) => !isStopped(pid) && isLive(pid));
      if (running.length === 0) return true;
      this.#stopped.push(...running.flatMap((pid) => identifyProcess(pid) ?? []));
      // A full disk must not prevent a backup to another one, and the script needs no file.
      await recordPausedWriters(directory, this.#stopped).catch((error) => isDiskFull(error) || Promise.reject(error));
      await this.#input.write(utf8(running.map((pid) => `${pid}\n`).join("")));
      for (const pid of running) signalProcess(pid, "SIGSTOP");
      return false;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close().catch(() => {});
    await Promise.all([this.#guard.exited, this.#guard.stdout.cancel(), this.#guard.stderr.cancel()]);
    // The script may have been killed alone.
    for (const { pid } of this.#stopped.filter(isAlive)) if (isStopped(pid)) signalProcess(pid, "SIGCONT");
    await forgetPausedWriters(dataDirectory(this.#name));
  }
}

function isLive(pid: number): boolean {
  return !/^State:\s+Z/m.test(tryRead(`/proc/${pid}/status`) ?? "State: Z");
}

/** Returns the writers' PIDs, parents first, so that no shell sees one of its jobs stop. */
function writersOf(name: string): number[] {
  const { parents, marked } = readProcessTable(name);
  const children = Map.groupBy(parents.keys(), (pid) => parents.get(pid));
  const contained = findContainerProcesses([resolveSymlinks(dataDirectory(name))]);
  // The kubelet itself starts the processes of `kubectl exec`, probes and hooks, so they descend from no marked one.
  const entered = [...contained].filter((pid) => !contained.has(parents.get(pid) ?? 0));
  const descendants = new Set([...marked, ...entered]);
  for (const pid of descendants) for (const child of children.get(pid) ?? []) descendants.add(child);
  return [...descendants].filter((pid) => !marked.has(pid) && hasSavedMount(pid));
}

function hasSavedMount(pid: number): boolean {
  const lines = tryRead(`/proc/${pid}/mountinfo`)?.split("\n") ?? [];
  return lines.some((line) => savedMount.test(line) && !podMount.test(line) || crashTestMount.test(line));
}
