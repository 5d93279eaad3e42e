import { Deque } from "../../base/deque.ts";
import type { ProcessLifetime } from "./life.ts";
import { type Links, nextResendMs } from "./links.ts";
import type { Scheduler } from "./scheduler.ts";

interface Segment {
  readonly payload: unknown;
  readonly bytes: number;
  /** The earliest arrival time, in virtual milliseconds. */
  readonly at: number;
}

export interface PipeWorld {
  readonly scheduler: Scheduler;
  readonly links: Links;
  /** A connection times out after delivering nothing for this long. */
  readonly stallTimeoutMs: number;
}

/**
 * One direction of a reliable connection. Segments arrive once and in order until it breaks. A partition delays them
 * until the first retransmission after it heals. A machine that has restarted responds with a reset.
 */
export class Pipe {
  readonly #world: PipeWorld;
  readonly #from: ProcessLifetime;
  readonly #to: ProcessLifetime;
  readonly #queue = new Deque<Segment>();
  #lastAt = 0;
  /** The time at which the last queued segment finishes transmitting. */
  #sentAt = 0;
  #armed = false;
  #paused = false;
  #closed = false;
  #stalledSince: number | null = null;
  #undeliveredBytes = 0;
  onDeliver: (payload: unknown) => void = () => {};
  /** Called on the sending side after each delivery, when {@linkcode undeliveredBytes} has decreased. */
  onDrained: () => void = () => {};
  /** Called at most once, when the connection breaks. */
  onBroken: (reason: string) => void = () => {};

  constructor(world: PipeWorld, from: ProcessLifetime, to: ProcessLifetime) {
    this.#world = world;
    this.#from = from;
    this.#to = to;
  }

  get undeliveredBytes(): number {
    return this.#undeliveredBytes;
  }

  send(payload: unknown, bytes: number): void {
    if (this.#closed) return;
    const { scheduler, links } = this.#world;
    const { from, to } = this.#names();
    if (links.resets(from, to)) return this.#break("connection reset");
    this.#sentAt = Math.max(this.#sentAt, scheduler.nowMs) + links.transmitMs(from, to, bytes);
    this.#lastAt = Math.max(this.#lastAt, this.#sentAt + links.delay(from, to));
    this.#queue.push({ payload, bytes, at: this.#lastAt });
    this.#undeliveredBytes += bytes;
    this.#arm();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#arm();
  }

  close(): void {
    this.#closed = true;
    this.#undeliveredBytes = 0;
    this.#queue.clear();
  }

  #arm(): void {
    const head = this.#queue.at(0);
    if (head === undefined || this.#armed || this.#closed || this.#paused) return;
    this.#armed = true;
    const { from, to } = this.#names();
    const at = Math.max(head.at, this.#world.links.cloggedUntil(from, to), this.#to.machine.stalledUntilMs);
    this.#world.scheduler.schedule(at - this.#world.scheduler.nowMs, "deliver", () => {
      this.#armed = false;
      this.#deliver();
    }, head.bytes);
  }

  #names(): { from: string; to: string } {
    return { from: this.#from.machine.name, to: this.#to.machine.name };
  }

  #deliver(): void {
    if (this.#closed || this.#paused) return;
    const { links, scheduler } = this.#world;
    const { from, to } = this.#names();
    const machine = this.#to.machine;
    if (links.blocked(from, to) || (!this.#to.alive && !machine.answering)) return this.#scheduleRetransmit();
    this.#stalledSince = null;
    if (!this.#to.alive) return this.#break("connection reset by a restarted peer");
    const late = Math.max(links.cloggedUntil(from, to), machine.stalledUntilMs);
    if (late > scheduler.nowMs) return this.#arm();
    const segment = this.#queue.shift();
    if (segment === undefined) return;
    this.#undeliveredBytes -= segment.bytes;
    this.#arm();
    this.onDeliver(segment.payload);
    if (this.#from.alive) this.onDrained();
  }

  #scheduleRetransmit(): void {
    const { scheduler, stallTimeoutMs } = this.#world;
    const lostMs = scheduler.nowMs - (this.#stalledSince ??= scheduler.nowMs);
    if (lostMs >= stallTimeoutMs) return this.#break("timed out");
    this.#armed = true;
    // The extra millisecond prevents rounding from repeating the same retransmission.
    scheduler.schedule(Math.min(nextResendMs(lostMs), stallTimeoutMs - lostMs) + 1, "resend", () => {
      this.#armed = false;
      this.#deliver();
    });
  }

  #break(reason: string): void {
    if (this.#closed) return;
    this.close();
    this.onBroken(reason);
  }
}
