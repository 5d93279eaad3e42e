/** The core of the delay relay, which decides when each queued packet continues. */
import type { QueuedPacket } from "./queue_messages.ts";

/** The delay of the packets in one queue. */
export interface QueueDelay {
  readonly queue: number;
  readonly delayMs: number;
  /** The largest random delay on top of `delayMs`. */
  readonly jitterMs: number;
}

interface Lane {
  delay: QueueDelay;
  lastId: number;
  readonly held: { readonly id: number; readonly dueAtMs: number }[];
}

/** Packets leave each queue in the order of their arrival, so one with little jitter may wait for one with more. */
export class DelayLine {
  readonly #lanes = new Map<number, Lane>();
  readonly #packetsMax: number;
  #overflowCount = 0;

  /** @param packetsMax the most packets that a queue holds. Beyond it, the oldest continue early. */
  constructor(packetsMax: number) {
    this.#packetsMax = packetsMax;
  }

  /** The number of packets that continued early, or that the kernel dropped because it could not announce them. */
  get overflowCount(): number {
    return this.#overflowCount;
  }

  /** The time at which the next packet is due, or Infinity. */
  get nextDueAtMs(): number {
    return Math.min(...this.#lanes.values().map(({ held }) => held[0]?.dueAtMs ?? Infinity));
  }

  has(queue: number): boolean {
    return this.#lanes.has(queue);
  }

  /** Sets the delay of the packets that a queue gets from now on. */
  configure(delay: QueueDelay): void {
    this.#lanes.getOrInsert(delay.queue, { delay, lastId: 0, held: [] }).delay = delay;
  }

  /** @param random a number from 0 to 1 */
  hold({ queue, id }: QueuedPacket, nowMs: number, random: number): void {
    const lane = this.#lanes.get(queue);
    if (lane === undefined) return;
    this.#overflowCount += (id - lane.lastId - 1) >>> 0;
    lane.lastId = id;
    lane.held.push({ id, dueAtMs: nowMs + lane.delay.delayMs + random * lane.delay.jitterMs });
  }

  /** Removes the packets that are due. @returns the last such packet of each queue */
  takeDue(nowMs: number): QueuedPacket[] {
    const last: QueuedPacket[] = [];
    for (const [queue, { held }] of this.#lanes) {
      const firstWaiting = held.findIndex(({ dueAtMs }) => dueAtMs > nowMs);
      const dueCount = firstWaiting === -1 ? held.length : firstWaiting;
      const count = Math.max(dueCount, held.length - this.#packetsMax);
      this.#overflowCount += count - dueCount;
      const packet = held.splice(0, count).at(-1);
      if (packet !== undefined) last.push({ queue, id: packet.id });
    }
    return last;
  }
}
