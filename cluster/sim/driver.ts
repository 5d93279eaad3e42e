import { installTripwires, type Tripwires, type World } from "../../platform/sim/portable.ts";

interface Job {
  settled: boolean;
  readonly limitMs: number;
}

/**
 * Runs the simulation while a caller is awaiting it, so that programs can simply `await` simulated operations.
 * Concurrent calls run concurrently, and virtual time stops while none is pending. Real timers and other ambient
 * effects throw while the simulation runs, but are allowed between calls.
 */
export class SimulationDriver {
  readonly #world: World;
  readonly #jobs = new Set<Job>();
  #currentRun: Promise<void> | null = null;
  #tripwires: Tripwires | null = null;

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * Calls `begin` immediately, and runs the simulation until its result settles.
   * @param limitMs the timeout in virtual milliseconds
   * @throws Error on timeout. The work is not cancelled.
   */
  async drive<T>(begin: () => Promise<T>, limitMs: number, what: string): Promise<T> {
    this.#tripwires ??= installTripwires();
    const job: Job = { settled: false, limitMs: this.#world.nowMs + limitMs };
    this.#jobs.add(job);
    try {
      const work = begin();
      const settle = () => void (job.settled = true);
      work.then(settle, settle);
      await this.#until(job);
      if (!job.settled) throw new Error(`${what}: not settled after ${limitMs} ms (seed ${this.#world.seed})`);
      return await work;
    } finally {
      this.#jobs.delete(job);
      if (this.#jobs.size === 0) this.#removeTripwires();
    }
  }

  async advance(ms: number): Promise<void> {
    const job: Job = { settled: false, limitMs: this.#world.nowMs + ms };
    this.#tripwires ??= installTripwires();
    this.#jobs.add(job);
    try {
      await this.#until(job);
    } finally {
      this.#jobs.delete(job);
      if (this.#jobs.size === 0) this.#removeTripwires();
    }
  }

  async #until(job: Job): Promise<void> {
    const isOver = () => job.settled || this.#world.nowMs >= job.limitMs;
    do {
      this.#currentRun ??= this.#runOnce();
      await this.#currentRun;
    } while (!isOver());
  }

  /** Runs the simulation until the first job settles or times out. */
  async #runOnce(): Promise<void> {
    const limitMs = Math.min(...[...this.#jobs].map((job) => job.limitMs));
    try {
      await this.#world.runUntil(() => this.#anySettled(), limitMs);
    } finally {
      this.#currentRun = null;
    }
  }

  #anySettled(): boolean {
    for (const job of this.#jobs) if (job.settled) return true;
    return false;
  }

  #removeTripwires(): void {
    this.#tripwires?.restore();
    this.#tripwires = null;
  }
}
