import type { Prng } from "../../base/prng.ts";
import type { Scheduler, TaskHandle } from "./scheduler.ts";

/** A clock that can run fast or slow. Changing its rate does not make it jump. */
export class DriftingClock {
  #baseVirtual = 0;
  #baseLocal = 0;
  #rate = 1;

  at(virtualMs: number): number {
    return this.#baseLocal + (virtualMs - this.#baseVirtual) * this.#rate;
  }

  get rate(): number {
    return this.#rate;
  }

  setRate(virtualMs: number, rate: number): void {
    this.#baseLocal = this.at(virtualMs);
    this.#baseVirtual = virtualMs;
    this.#rate = rate;
  }
}

/** The state of a simulated machine, which persists across process restarts. */
export interface Machine {
  readonly name: string;
  readonly index: number;
  readonly ip: string;
  readonly time: DriftingClock;
  /** Added to the wall clock, milliseconds. */
  wallOffsetMs: number;
  /** The machine's tasks are postponed until this virtual time. */
  stalledUntilMs: number;
  /** False after a silent crash, when packets to the machine are dropped instead of refused. */
  answering: boolean;
  life: ProcessLifetime | null;
}

/** One run of a process, from start to crash. A crash cancels its tasks, so its pending promises never settle. */
export class ProcessLifetime {
  readonly machine: Machine;
  readonly random: Prng;
  /** The number of timers that have neither fired nor been cancelled. */
  pendingTimers = 0;
  readonly #scheduler: Scheduler;
  readonly #onEnd = new Set<(silent: boolean) => void>();
  #alive = true;

  constructor(machine: Machine, scheduler: Scheduler, random: Prng) {
    this.machine = machine;
    this.random = random;
    this.#scheduler = scheduler;
  }

  get alive(): boolean {
    return this.#alive;
  }

  get nowMs(): number {
    return this.#scheduler.nowMs;
  }

  /** Schedules `run`. It is skipped if the process has crashed, and postponed while the machine is stalled. */
  schedule(delayMs: number, label: string, run: () => void): TaskHandle {
    if (!this.#alive) return { cancel: () => {} };
    const fire = (): void => {
      if (!this.#alive) return;
      const stallMs = this.machine.stalledUntilMs - this.#scheduler.nowMs;
      if (stallMs <= 0) return run();
      handle = this.#scheduler.schedule(stallMs, "stalled", fire, this.machine.index);
    };
    let handle = this.#scheduler.schedule(delayMs, label, fire, this.machine.index);
    return { cancel: () => handle.cancel() };
  }

  /** Registers a callback for when the process ends. Returns a function that unregisters it. */
  onEnd(callback: (silent: boolean) => void): () => void {
    this.#onEnd.add(callback);
    return () => void this.#onEnd.delete(callback);
  }

  end(silent: boolean): void {
    if (!this.#alive) return;
    this.#alive = false;
    for (const callback of [...this.#onEnd]) callback(silent);
    this.#onEnd.clear();
  }
}
