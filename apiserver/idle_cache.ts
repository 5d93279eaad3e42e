import type { Timer, Timers } from "../platform/mod.ts";

export interface Lazy<T> {
  get(): T;
  drop(): void;
}

interface Entry {
  readonly forget: () => void;
  /** Whether the value was used since the last sweep. */
  asked: boolean;
}

/** A cache for large values that can be recomputed. They are built on demand and evicted when idle. */
export class IdleEvictingCache {
  readonly #timers: Timers;
  readonly #idleMs: number;
  readonly #max: number;
  /** The entries that hold a value, oldest first. */
  readonly #entries = new Set<Entry>();
  #timer: Timer | null = null;

  /** A value is evicted one to two `idleMs` after its last use. At most `max` values are cached. */
  constructor(timers: Timers, { idleMs, max }: { readonly idleMs: number; readonly max: number }) {
    this.#timers = timers;
    this.#idleMs = idleMs;
    this.#max = max;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns a handle that calls `make` on first use and again after each eviction. */
  lazily<T extends object>(make: () => T): Lazy<T> {
    let value: T | null = null;
    const entry: Entry = { forget: () => value = null, asked: false };
    const get = () => {
      entry.asked = true;
      if (value !== null) return value;
      const computed = value = make();
      if (this.#entries.size >= this.#max) this.#evictOne();
      this.#entries.add(entry);
      this.#timer ??= this.#timers.schedule(this.#idleMs, () => this.#sweep());
      return computed;
    };
    return { get, drop: () => this.#drop(entry) };
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
    for (const entry of this.#entries) this.#drop(entry);
  }

  #sweep(): void {
    for (const entry of this.#entries) {
      if (entry.asked) entry.asked = false;
      else this.#drop(entry);
    }
    this.#timer = this.#entries.size === 0 ? null : this.#timers.schedule(this.#idleMs, () => this.#sweep());
  }

  /** Evicts the oldest entry not used since the last sweep, or else the oldest entry. */
  #evictOne(): void {
    let oldest: Entry | undefined;
    for (const entry of this.#entries) {
      oldest ??= entry;
      if (entry.asked) continue;
      oldest = entry;
      break;
    }
    if (oldest !== undefined) this.#drop(oldest);
  }

  #drop(entry: Entry): void {
    this.#entries.delete(entry);
    entry.forget();
  }
}
