/** Holds the containers still that can write to what a backup saves. Signals work without root and without cgroups. */
import { utf8 } from "../../../base/bytes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { signalProcess, tryRead } from "../../system/mod.ts";
import { isStopped } from "../../host/supervisor/mod.ts";
import { readProcessTable } from "../control/mod.ts";

/** Reads process IDs, and continues them when its input ends: also when the command that paused them is killed. */
const continueAtEnd = 'pids=$(cat); [ -z "$pids" ] || kill -CONT $pids';
/** A line of mountinfo for a writable mount whose source is a volume, or lies in an isolated node's root. */
const savedMount = /^(\S+ ){3}\S*\/(volumes\/[^/ ]+|data\/kubelet-[^/ ]+\/root)(\/\S*)? \S+ rw/;
/** An emptyDir or a ConfigMap, which lies in `volumes/` of the pod's own directory. */
const podMount = /^(\S+ ){3}\S*\/data\/kubelet-[^/ ]+\/pods\//;
const stopMs = 2_000;

export class Pause implements AsyncDisposable {
  readonly #name: string;
  readonly #platform: Platform;
  readonly #guard = new Deno.Command("sh", {
    args: ["-c", continueAtEnd],
    stdin: "piped",
    stdout: "null",
    stderr: "null",
    // Out of reach of the terminal's Ctrl-C.
    detached: true,
  }).spawn();
  readonly #input = this.#guard.stdin.getWriter();

  /** @param name of the cluster */
  constructor(name: string, platform: Platform) {
    this.#name = name;
    this.#platform = platform;
  }

  /** Stops those that run now. A process may fork before it stops, so this repeats until it finds none. */
  async stopWriters(): Promise<void> {
    await poll(this.#platform, { timeoutMs: stopMs, intervalMs: 2 }, async () => {
      const running = writersOf(this.#name).filter((pid) => !isStopped(pid) && isLive(pid));
      await this.#input.write(utf8(running.map((pid) => `${pid}\n`).join("")));
      for (const pid of running) signalProcess(pid, "SIGSTOP");
      return running.length === 0;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close();
    await this.#guard.status;
  }
}

function isLive(pid: number): boolean {
  return !/^State:\s+Z/m.test(tryRead(`/proc/${pid}/status`) ?? "State: Z");
}

/** Parents before their children, so that no shell sees a job of its own stop. */
function writersOf(name: string): number[] {
  const { parents, marked } = readProcessTable(name);
  const children = Map.groupBy(parents.keys(), (pid) => parents.get(pid));
  const descendants = new Set(marked);
  for (const pid of descendants) for (const child of children.get(pid) ?? []) descendants.add(child);
  return [...descendants].filter((pid) => !marked.has(pid) && hasSavedMount(pid));
}

function hasSavedMount(pid: number): boolean {
  const lines = tryRead(`/proc/${pid}/mountinfo`)?.split("\n") ?? [];
  return lines.some((line) => savedMount.test(line) && !podMount.test(line));
}
