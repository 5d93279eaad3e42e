import { invariant } from "../../base/assert.ts";
import { Heap } from "../../base/heap.ts";
import { createRunTurn } from "./event_loop.ts";

interface Task {
  readonly at: number;
  readonly id: number;
  readonly label: string;
  readonly detail: number;
  run: (() => void) | null;
}

export interface TaskHandle {
  cancel(): void;
}

/** A running 64-bit hash of simulation events, similar to FNV-1a. Equal seeds must produce equal hashes. */
class TraceHash {
  #low = 0x811c9dc5 | 0;
  #high = 0xcbf29ce4 | 0;
  readonly #float = new Float64Array(1);
  readonly #words = new Uint32Array(this.#float.buffer);
  /** Caches the hash of each label, since there are only a few. */
  readonly #labels = new Map<string, number>();

  addNumber(value: number): void {
    this.#float[0] = value;
    this.#addWord(this.#words[0] as number);
    this.#addWord(this.#words[1] as number);
  }

  addLabel(label: string): void {
    let hash = this.#labels.get(label);
    if (hash === undefined) {
      hash = 0x811c9dc5 | 0;
      for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
      this.#labels.set(label, hash);
    }
    this.#addWord(hash);
  }

  digest(): string {
    return [this.#high, this.#low].map((word) => (word >>> 0).toString(16).padStart(8, "0")).join("");
  }

  #addWord(word: number): void {
    this.#low = Math.imul(this.#low ^ word, 0x01000193);
    this.#high = Math.imul(this.#high ^ (word >>> 15) ^ this.#low, 0x85ebca6b);
  }
}

/** A smaller delay could vanish in floating-point addition, and a sleep until a deadline would then loop forever. */
const shortestDelayMs = 1e-3;

/** More tasks and clock reads than this in one virtual millisecond indicate a busy loop. */
const spinLimit = 1_000_000;

/** Thrown when a component loops without advancing virtual time. On a real machine it would hang. */
class SpinError extends Error {
  override readonly name = "SpinError";
}

/** The virtual clock and the queue of future tasks, ordered by time and then by scheduling order. */
export class Scheduler {
  readonly trace = new TraceHash();
  readonly #queue = new Heap<Task>((a, b) => a.at < b.at || (a.at === b.at && a.id < b.id));
  readonly #runTurn = createRunTurn();
  #nowMs = 0;
  #nextId = 0;
  #executed = 0;
  #running = false;
  /** The tasks and clock reads since `#busySinceMs`, which is less than a virtual millisecond ago. */
  #busy = 0;
  #busySinceMs = 0;
  #lastReader = "the driver";

  /** Virtual milliseconds since the world began. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get executed(): number {
    return this.#executed;
  }

  /** Detects busy loops in the microtask queue. Timer loops are detected after each task. @throws SpinError */
  clockRead(machine: string): void {
    if (!this.#running) return;
    this.#lastReader = machine;
    if (++this.#busy > 2 * spinLimit) throw this.#spin();
  }

  #spin(): SpinError {
    return new SpinError(`${this.#lastReader} spins at virtual time ${this.#nowMs} ms: it works and no time passes`);
  }

  /** Schedules a task. `label`, a constant string, and `detail` are added to the trace hash. */
  schedule(delayMs: number, label: string, run: () => void, detail = 0): TaskHandle {
    invariant(!Number.isNaN(delayMs), `A delay must be a number (${label})`);
    const task: Task = {
      at: this.#nowMs + (delayMs > 0 ? Math.max(shortestDelayMs, delayMs) : 0),
      id: this.#nextId++,
      label,
      detail,
      run,
    };
    this.#queue.push(task);
    return { cancel: () => void (task.run = null) };
  }

  /**
   * Runs tasks, each with all its microtasks, until `predicate` holds, and returns true. It is checked first and after
   * every task. If no task is left up to `limitMs`, it advances to that time and returns false. An error in a task ends
   * the run.
   */
  async runUntil(predicate: () => boolean, limitMs: number): Promise<boolean> {
    invariant(!this.#running, "The world is already running: only its driver may run it");
    this.#running = true;
    try {
      let held: boolean | null = null;
      const executedBefore = this.#executed;
      const step = () => {
        // The last task is judged only now, because its microtasks have run since.
        if (this.#executed > executedBefore && ++this.#busy > spinLimit) throw this.#spin();
        held = this.#runTask(predicate, limitMs);
        return held === null;
      };
      while (held === null) await this.#runTurn(step);
      return held;
    } finally {
      this.#running = false;
    }
  }

  /** Runs the next task and returns null, or else returns the result of `runUntil`. */
  #runTask(predicate: () => boolean, limitMs: number): boolean | null {
    if (predicate()) return true;
    let next = this.#queue.peek();
    while (next !== undefined && next.run === null) {
      this.#queue.pop();
      next = this.#queue.peek();
    }
    if (next === undefined || next.at > limitMs) {
      this.#nowMs = Math.max(this.#nowMs, Number.isFinite(limitMs) ? limitMs : 0);
      return false;
    }
    this.#queue.pop();
    this.#nowMs = next.at;
    this.#executed++;
    this.trace.addNumber(next.at);
    this.trace.addLabel(next.label);
    this.trace.addNumber(next.detail);
    if (next.at >= this.#busySinceMs + 1) {
      this.#busy = 0;
      this.#busySinceMs = next.at;
    }
    next.run?.();
    return null;
  }
}
