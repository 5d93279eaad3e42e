/** Adds up the CPU time of a cluster, of this process and of the machine while pods are measured. */
import type { Clock } from "../../../platform/mod.ts";
import { cpuSeconds, machineTicks } from "../../engine/measurement/cpu_time.ts";
import type { CpuUse } from "../report/latency_types.ts";

/** Adds up the processes whose names begin with `prefix`. */
export function totalOf(byProcess: ReadonlyMap<string, number>, prefix = ""): number {
  return byProcess.entries().reduce((sum, [name, value]) => sum + (name.startsWith(prefix) ? value : 0), 0);
}

export class CpuMeter {
  /** The CPU seconds of each process of the cluster. */
  readonly spentSeconds: Map<string, number> = new Map();
  readonly #readProcesses: (() => ReadonlyMap<string, number>) | undefined;
  readonly #clock: Clock;
  readonly #seconds = { elapsed: 0, generator: 0 };
  readonly #machineTicks = { busy: 0, all: 0 };

  /** @param readProcesses is undefined if the cluster is not on this machine */
  constructor(readProcesses: (() => ReadonlyMap<string, number>) | undefined, clock: Clock) {
    this.#readProcesses = readProcesses;
    this.#clock = clock;
  }

  set(isOn: boolean): void {
    if (this.#readProcesses === undefined) return;
    const sign = isOn ? -1 : 1;
    for (const [name, seconds] of this.#readProcesses()) {
      this.spentSeconds.set(name, (this.spentSeconds.get(name) ?? 0) + sign * seconds);
    }
    const { busy, all } = machineTicks();
    this.#seconds.elapsed += sign * this.#clock.monotonic() / 1_000;
    this.#seconds.generator += sign * cpuSeconds(Deno.pid);
    this.#machineTicks.busy += sign * busy;
    this.#machineTicks.all += sign * all;
  }

  use(): CpuUse {
    const { elapsed, generator } = this.#seconds;
    const { busy, all } = this.#machineTicks;
    const known = (value: number) => Number.isFinite(value) ? Math.round(100 * value) / 100 : null;
    // A container may be allowed only some of the cores that /proc/stat counts.
    const ownShare = (totalOf(this.spentSeconds) + generator) / elapsed / navigator.hardwareConcurrency;
    return {
      machine: known(Math.min(1, Math.max(busy / all, ownShare))),
      generator: known(generator / elapsed),
      scheduler: known(totalOf(this.spentSeconds, "scheduler") / elapsed),
    };
  }
}
