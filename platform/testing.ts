/** Test helpers for manually advanced time and seeded randomness. */
import { Heap } from "../base/heap.ts";
import { prng } from "../base/prng.ts";
import type { Clock, FrameConnection, Random, Timer, Timers } from "./mod.ts";
import { createSleep } from "./sleep.ts";

interface Task {
  readonly at: number;
  readonly id: number;
  run: (() => void) | null;
}

/** A fake clock whose timers fire as it is advanced. */
export class VirtualTime implements Clock, Timers {
  /** Aliases, so that this object can be passed as the `clock` and `timers` of a platform. */
  readonly clock: Clock = this;
  readonly timers: Timers = this;
  readonly sleep = createSleep((delayMs, run) => this.schedule(delayMs, run));
  readonly #tasks = new Heap<Task>((a, b) => a.at < b.at || (a.at === b.at && a.id < b.id));
  readonly #start: number;
  #elapsed = 0;
  #ids = 0;
  #pending = 0;

  /** @param start milliseconds since the epoch */
  constructor(start = Date.UTC(2026, 0, 1)) {
    this.#start = start;
  }

  get pending(): number {
    return this.#pending;
  }

  now(): number {
    return this.#start + this.#elapsed;
  }

  monotonic(): number {
    return this.#elapsed;
  }

  schedule(delayMs: number, run: () => void): Timer {
    const task: Task = { at: this.#elapsed + Math.max(0, delayMs), id: this.#ids++, run };
    this.#tasks.push(task);
    this.#pending++;
    return { cancel: () => void this.#take(task) };
  }

  /** Advances by `ms`, firing due timers in order and letting promises settle in between. */
  async advance(ms: number): Promise<void> {
    const end = this.#elapsed + ms;
    await settle();
    while (this.#runNext(end)) await settle();
    this.#elapsed = end;
    await settle();
  }

  /** Like `advance`, but synchronous: no promise callbacks run in between. */
  skip(ms: number): void {
    const end = this.#elapsed + ms;
    while (this.#runNext(end));
    this.#elapsed = end;
  }

  /** Fires the next timer, however far away it is. */
  skipToNext(): void {
    this.#runNext(Infinity);
  }

  #runNext(end: number): boolean {
    for (let next = this.#tasks.peek(); next !== undefined && next.at <= end; next = this.#tasks.peek()) {
      this.#tasks.pop();
      const run = this.#take(next);
      if (run === null) continue;
      this.#elapsed = Math.max(this.#elapsed, next.at);
      run();
      return true;
    }
    return false;
  }

  #take(task: Task): (() => void) | null {
    const { run } = task;
    if (run !== null) this.#pending--;
    task.run = null;
    return run;
  }
}

/** Runs pending microtasks, so that promise chains advance until they block. */
export async function settle(): Promise<void> {
  for (let i = 0; i < 200; i++) await Promise.resolve();
}

export function testRandom(seed: number): Random {
  const generator = prng(seed);
  const bytes = (length: number) => Uint8Array.from({ length }, () => generator.int(256));
  return {
    next: () => generator.next(),
    int: (bound) => generator.int(bound),
    bytes,
    uuid() {
      const hex = bytes(16).toHex();
      return [hex.slice(0, 8), hex.slice(8, 12), `4${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20)]
        .join("-");
    },
  };
}

/** Returns a connection that records what is sent. The test plays the other end by calling its callbacks. */
export function recordingConnection(): FrameConnection & {
  sent: Uint8Array[];
  isClosed: boolean;
  bufferedBytes: number;
} {
  return {
    peer: null,
    remote: "",
    sent: [],
    isClosed: false,
    bufferedBytes: 0,
    onFrame() {},
    onClose() {},
    send(frame) {
      if (!this.isClosed) this.sent.push(frame);
    },
    close() {
      this.isClosed = true;
    },
  };
}
