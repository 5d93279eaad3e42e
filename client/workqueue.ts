import { backoffMs } from "../base/backoff.ts";
import { Deque } from "../base/deque.ts";
import type { Clock, Log, Timer, Timers } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import { isUnexpected, stackOf } from "./object_failure.ts";
import type { WorkQueueMetrics } from "./workqueue_metrics.ts";

/**
 * A work queue with client-go's guarantees: a key is processed by one worker at a time, pending duplicates are merged,
 * and a key added during processing is requeued after `done`. It yields to the event loop periodically so that I/O is
 * not starved. Its size is bounded by the number of distinct keys.
 */
export interface WorkQueue<K> {
  add(key: K): void;
  /** Adds the key after `delayMs`. If it is already scheduled, the earlier time wins. */
  addAfter(key: K, delayMs: number): void;
  /** Adds the key after a delay that doubles with each call until `forget`. */
  addRateLimited(key: K): void;
  forget(key: K): void;
  /** Returns the number of `addRateLimited` calls since the last `forget`. */
  requeues(key: K): number;
  /** Waits for the next key. Resolves to undefined once the queue is shut down and empty. */
  get(): Promise<K | undefined>;
  /** Must be called once for each key returned by `get`. */
  done(key: K): void;
  /** The number of queued keys. */
  readonly length: number;
  /** Stops accepting keys. Those already queued can still be taken. */
  shutdown(): void;
}

export interface WorkQueueOptions {
  /** The delay after a key's first failure. Defaults to 5 ms. */
  readonly baseDelayMs?: number;
  /** The longest delay after a failure. Defaults to 60 s. */
  readonly maxDelayMs?: number;
  /** If omitted, no metrics are recorded. */
  readonly metrics?: WorkQueueMetrics;
}

/**
 * Creates a queue like client-go's, which holds each key once and never hands one to two workers at a time. By default
 * a key that failed is retried after 5 ms, and that delay doubles up to 60 s.
 * @typeParam K compared as Map keys are: use strings or numbers
 * @example
 * ```ts
 * import { createNodePlatform } from "sauropod/node";
 * const queue = createWorkQueue<string>(createNodePlatform({ component: "mine" }));
 * queue.add("default/web");
 * queue.addAfter("default/db", 5_000);
 * ```
 */
export function createWorkQueue<K>(
  deps: { readonly timers: Timers; readonly clock: Clock },
  options: WorkQueueOptions = {},
): WorkQueue<K> {
  return new Queue<K>(deps, options);
}

class Queue<K> implements WorkQueue<K> {
  readonly #timers: Timers;
  readonly #clock: Clock;
  readonly #baseDelayMs: number;
  readonly #maxDelayMs: number;
  readonly #metrics: WorkQueueMetrics | undefined;
  /** Invariant: `#queue` holds exactly the keys of `#dirty` that are not in `#processing`. */
  readonly #queue = new Deque<K>();
  /** These two map each key to the monotonic time at which it was added or dequeued, respectively. */
  readonly #dirty = new Map<K, number>();
  readonly #processing = new Map<K, number>();
  readonly #waiters = new Deque<(key: K | undefined) => void>();
  readonly #delayed = new Map<K, { at: number; timer: Timer }>();
  readonly #failures = new Map<K, number>();
  #isShutDown = false;
  /** Keys handed out since `#nextTurn` last fired. */
  #dispatchedCount = 0;
  #nextTurn: Timer | null = null;

  constructor(deps: { readonly timers: Timers; readonly clock: Clock }, options: WorkQueueOptions) {
    this.#timers = deps.timers;
    this.#clock = deps.clock;
    this.#baseDelayMs = options.baseDelayMs ?? limits.requeueBaseMs;
    this.#maxDelayMs = options.maxDelayMs ?? limits.requeueMaxMs;
    this.#metrics = options.metrics;
    const queue = this.#queue;
    this.#metrics?.show({
      get length() {
        return queue.size;
      },
      startedAt: () => this.#processing.values(),
    });
  }

  get length(): number {
    return this.#queue.size;
  }

  add(key: K): void {
    if (this.#isShutDown || this.#dirty.has(key)) return;
    this.#dirty.set(key, this.#clock.monotonic());
    this.#metrics?.adds.add();
    if (this.#processing.has(key)) return;
    this.#queue.push(key);
    this.#dispatch();
  }

  addAfter(key: K, delayMs: number): void {
    if (this.#isShutDown) return;
    if (delayMs <= 0) return this.add(key);
    const at = this.#clock.monotonic() + delayMs;
    const existingDelay = this.#delayed.get(key);
    if (existingDelay !== undefined) {
      if (existingDelay.at <= at) return;
      existingDelay.timer.cancel();
    }
    const timer = this.#timers.schedule(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { at, timer });
  }

  addRateLimited(key: K): void {
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    if (!this.#isShutDown) this.#metrics?.retries.add();
    this.addAfter(key, backoffMs({ initialMs: this.#baseDelayMs, maxMs: this.#maxDelayMs }, failures));
  }

  forget(key: K): void {
    this.#failures.delete(key);
  }

  requeues(key: K): number {
    return this.#failures.get(key) ?? 0;
  }

  get(): Promise<K | undefined> {
    const { promise, resolve } = Promise.withResolvers<K | undefined>();
    this.#waiters.push(resolve);
    this.#dispatch();
    return promise;
  }

  done(key: K): void {
    const startedAt = this.#processing.get(key);
    this.#processing.delete(key);
    if (startedAt !== undefined) this.#metrics?.worked.observe((this.#clock.monotonic() - startedAt) / 1000);
    if (!this.#dirty.has(key)) return;
    this.#queue.push(key);
    this.#dispatch();
  }

  shutdown(): void {
    this.#isShutDown = true;
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    this.#nextTurn?.cancel();
    this.#dispatch();
  }

  #dispatch(): void {
    while (this.#waiters.size > 0 && (this.#isShutDown || this.#dispatchedCount < limits.keysBeforeYield)) {
      const key = this.#queue.shift();
      if (key === undefined) {
        if (this.#isShutDown) this.#waiters.shift()?.(undefined);
        else return;
        continue;
      }
      const now = this.#clock.monotonic();
      this.#metrics?.queued.observe((now - (this.#dirty.get(key) ?? now)) / 1000);
      this.#dirty.delete(key);
      this.#processing.set(key, now);
      this.#waiters.shift()?.(key);
      this.#countDispatched();
    }
  }

  /** Starts the reset timer at half the limit, so that workers that yield for I/O are never throttled. */
  #countDispatched(): void {
    if (++this.#dispatchedCount !== limits.keysBeforeYield / 2 || this.#isShutDown) return;
    this.#nextTurn = this.#timers.schedule(0, () => {
      this.#dispatchedCount = 0;
      this.#dispatch();
    });
  }
}

/**
 * Runs `workers` concurrent loops of `process` until the queue is shut down. On failure the error is logged and the key
 * is requeued with backoff; on success its backoff is reset.
 * @example
 * ```ts
 * import { createNodePlatform } from "sauropod/node";
 * const platform = createNodePlatform({ component: "mine" });
 * const queue = createWorkQueue<string>(platform);
 * await runWorkers(queue, 4, async (key) => console.log(`Reconciling ${key}`), platform.log);
 * ```
 */
export async function runWorkers<K>(
  queue: WorkQueue<K>,
  workers: number,
  process: (key: K) => Promise<void>,
  log: Log,
): Promise<void> {
  async function work(): Promise<void> {
    for (;;) {
      const key = await queue.get();
      if (key === undefined) return;
      await processKey(queue, key, process, log);
    }
  }
  await Promise.all(Array.from({ length: workers }, work));
}

/** Processes a key that `get` has returned, and queues it again with back-off if that fails. */
export async function processKey<K>(
  queue: WorkQueue<K>,
  key: K,
  process: (key: K) => Promise<void>,
  log: Log,
): Promise<void> {
  try {
    await process(key);
    queue.forget(key);
  } catch (error) {
    const fields = { key: String(key), requeues: queue.requeues(key) };
    if (isUnexpected(error)) log.error("cannot process a key", { ...fields, error: stackOf(error) });
    else log.debug("will try again", { ...fields, error: String(error) });
    queue.addRateLimited(key);
  } finally {
    queue.done(key);
  }
}
