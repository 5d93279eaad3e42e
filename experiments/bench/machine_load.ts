/** Samples how much of the machine's CPU time goes to other programs while a live benchmark runs. */
import { fromUtf8 } from "../../base/bytes.ts";
import { procStatField } from "../../base/proc_stat.ts";
import type { Platform } from "../../platform/mod.ts";
import { machineTicksIn } from "../engine/measurement/cpu_time.ts";
import { mean } from "../report/statistics.ts";

/** The shares of all cores that processes outside the benchmark used. */
export interface OtherLoad {
  readonly mean: number;
  readonly peak: number;
  /** The share of the samples in which they used more than `busyShare`. */
  readonly busyTime: number;
}

export const busyShare = 0.25;
const intervalMs = 2_000;

type ProcFiles = Pick<Platform["disk"], "list" | "readFile">;

export class LoadSampler {
  readonly #disk: ProcFiles;
  /** A process stays ours when its parent exits, and one that is not ours is read only once. */
  readonly #isOwn: Map<string, boolean>;
  readonly #shares: number[] = [];
  #last: { all: number; busy: number; own: number } | null = null;

  /** @param pid the process that, with its descendants, is the benchmark */
  constructor(disk: ProcFiles, pid: number) {
    this.#disk = disk;
    this.#isOwn = new Map([[`${pid}`, true]]);
  }

  /** Samples until the run has ended, and returns its result. */
  async during<T>(run: Promise<T>, timers: Platform["timers"]): Promise<T> {
    const ended = new AbortController();
    this.#last = null;
    const sampleUntilEnded = async () => {
      while (!ended.signal.aborted) {
        await this.sample();
        await timers.sleep(intervalMs, ended.signal).catch(() => {});
      }
    };
    const [result] = await Promise.all([run.finally(() => ended.abort()), sampleUntilEnded()]);
    return result;
  }

  async sample(): Promise<void> {
    const own = await this.#ownTicks();
    const { all, busy } = machineTicksIn(await this.#read("stat"));
    const last = this.#last;
    this.#last = { all, busy, own };
    // An orphan takes its time with it when it exits, and then the interval says nothing.
    if (last === null || all <= last.all || own < last.own) return;
    this.#shares.push(Math.max(0, (busy - last.busy - (own - last.own)) / (all - last.all)));
  }

  /** Returns null if nothing was sampled, as on a system without /proc. */
  result(): OtherLoad | null {
    const shares = this.#shares;
    if (shares.length === 0) return null;
    const busyTime = mean(shares.map((share) => Number(share > busyShare)));
    return { mean: mean(shares), peak: shares.reduce((a, b) => Math.max(a, b)), busyTime };
  }

  #read(path: string): Promise<string> {
    return this.#disk.readFile(`/proc/${path}`).then(fromUtf8, () => "");
  }

  /** Returns the time of our processes, and of the children that they have waited for. */
  async #ownTicks(): Promise<number> {
    const pids = new Set((await this.#disk.list("/proc").catch(() => [])).filter((name) => /^\d+$/.test(name)));
    for (const pid of this.#isOwn.keys()) if (!pids.has(pid) && pids.size > 0) this.#isOwn.delete(pid);
    const stats = new Map<string, string>();
    for (const pid of pids) if (this.#isOwn.get(pid) !== false) stats.set(pid, await this.#read(`${pid}/stat`));
    const children = Map.groupBy(stats.keys(), (pid) => procStatField(stats.get(pid) ?? "", 4));
    const own = new Set(stats.keys().filter((pid) => this.#isOwn.get(pid)));
    let ticks = 0;
    // The loop also visits what it adds.
    for (const pid of own) {
      for (const child of children.get(pid) ?? []) own.add(child);
      for (const field of [14, 15, 16, 17]) ticks += Number(procStatField(stats.get(pid) ?? "", field)) || 0;
    }
    for (const pid of stats.keys()) this.#isOwn.set(pid, own.has(pid));
    return ticks;
  }
}
