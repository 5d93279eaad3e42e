import type { Platform, Timer } from "../mod.ts";
import { maxQueuedBytes } from "./limits.ts";
import type { LinkDirection } from "./links.ts";

interface DelayedItem {
  readonly bytes: number;
  readonly dueAt: number;
  readonly deliver: () => void;
}

/** The data in flight in one direction of a connection. It is delivered in order, as the link's faults allow. */
export class DelayQueue {
  readonly #direction: LinkDirection;
  readonly #deps: Pick<Platform, "clock" | "timers">;
  readonly #onOverflow: () => void;
  readonly #unsubscribe: () => void;
  #queued: DelayedItem[] = [];
  #queuedBytes = 0;
  #timer: Timer | null = null;
  #draining = false;

  constructor(
    direction: LinkDirection,
    deps: Pick<Platform, "clock" | "timers">,
    onOverflow: () => void,
  ) {
    this.#direction = direction;
    this.#deps = deps;
    this.#onOverflow = onOverflow;
    this.#unsubscribe = direction.onChange(() => this.#drain());
  }

  get heldBytes(): number {
    return this.#queuedBytes;
  }

  /** Schedules `deliver`. It runs synchronously if the link has no fault and nothing is queued. */
  pass(bytes: number, deliver: () => void): void {
    if (this.#direction.condition === null && this.#queued.length === 0) return deliver();
    const now = this.#deps.clock.monotonic();
    // Preserve order: data is never due before earlier data.
    const dueAt = Math.max(now + this.#direction.drawDelayMs(), this.#queued.at(-1)?.dueAt ?? 0);
    this.#queued.push({ bytes, dueAt, deliver });
    this.#queuedBytes += bytes;
    if (this.#queuedBytes > maxQueuedBytes) return this.#onOverflow();
    this.#drain();
  }

  /** Discards queued data. */
  close(): void {
    this.#unsubscribe();
    this.#timer?.cancel();
    this.#timer = null;
    this.#queued = [];
    this.#queuedBytes = 0;
  }

  #drain(): void {
    if (this.#draining) return; // deliver() may re-enter by sending more.
    this.#draining = true;
    this.#timer?.cancel();
    this.#timer = null;
    let next = this.#queued[0];
    while (next !== undefined && this.#direction.condition?.cut !== true) {
      const waitMs = next.dueAt - this.#deps.clock.monotonic();
      // Once the fault is cleared, delayed data is delivered immediately.
      if (waitMs > 0 && this.#direction.condition !== null) {
        this.#timer = this.#deps.timers.schedule(waitMs, () => this.#drain());
        break;
      }
      this.#queued.shift();
      this.#queuedBytes -= next.bytes;
      next.deliver();
      next = this.#queued[0];
    }
    this.#draining = false;
  }
}
