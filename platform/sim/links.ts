import type { Prng } from "../../base/prng.ts";

export interface LinkOptions {
  /** The one-way delay. */
  readonly delayMs: number;
  /** The maximum extra delay, uniformly distributed. */
  readonly jitterMs: number;
  /** The fraction of segments that are lost. Streams retransmit them after {@linkcode retransmitMs}. */
  readonly lossRate: number;
  /** The fraction of segments that reset their connection instead of arriving. */
  readonly resetRate: number;
  /** The bandwidth of one connection in one direction; absent means no limit. */
  readonly bytesPerMs?: number;
}

/** Linux's minimal retransmission timeout. */
const retransmitMs = 200;
/** Linux's initial SYN timeout, and its maximum retransmission timeout. */
export const synResendMs = 1_000;
const resendMsMax = 120_000;

/** Returns the delay until the next retransmission of data lost `lostMs` ago, with exponential back-off. */
export function nextResendMs(lostMs: number, initialMs = retransmitMs): number {
  let atMs = initialMs;
  for (let waitMs = initialMs; atMs <= lostMs; atMs += waitMs) waitMs = Math.min(2 * waitMs, resendMsMax);
  return atMs - lostMs;
}

const sameHost: LinkOptions = { delayMs: 0.02, jitterMs: 0.02, lossRate: 0, resetRate: 0 };
const defaultLink: LinkOptions = { delayMs: 0.1, jitterMs: 0.1, lossRate: 0, resetRate: 0 };

function key(from: string, to: string): string {
  return `${from}\n${to}`;
}

/** The state of every one-way link between two machines. */
export class Links {
  readonly #random: Prng;
  readonly #options = new Map<string, LinkOptions>();
  readonly #blocked = new Set<string>();
  readonly #cloggedUntil = new Map<string, number>();
  #default: LinkOptions = defaultLink;

  constructor(random: Prng) {
    this.#random = random;
  }

  setDefault(options: Partial<LinkOptions>): void {
    this.#default = { ...this.#default, ...options };
  }

  set(from: string, to: string, options: Partial<LinkOptions>): void {
    this.#options.set(key(from, to), { ...this.#of(from, to), ...options });
  }

  clearOptions(): void {
    this.#options.clear();
    this.#default = defaultLink;
  }

  block(from: string, to: string): void {
    this.#blocked.add(key(from, to));
  }

  unblockAll(): void {
    this.#blocked.clear();
    this.#cloggedUntil.clear();
  }

  blocked(from: string, to: string): boolean {
    return this.#blocked.size > 0 && this.#blocked.has(key(from, to));
  }

  clog(from: string, to: string, untilMs: number): void {
    this.#cloggedUntil.set(key(from, to), untilMs);
  }

  cloggedUntil(from: string, to: string): number {
    return this.#cloggedUntil.size === 0 ? 0 : this.#cloggedUntil.get(key(from, to)) ?? 0;
  }

  /** Returns a random delay for the next segment, including any retransmissions. */
  delay(from: string, to: string): number {
    const link = this.#of(from, to);
    let lostMs = 0;
    while (link.lossRate > 0 && lostMs < resendMsMax && this.#random.next() < link.lossRate) {
      lostMs += nextResendMs(lostMs);
    }
    return link.delayMs + link.jitterMs * this.#random.next() + lostMs;
  }

  transmitMs(from: string, to: string, bytes: number): number {
    return bytes / (this.#of(from, to).bytesPerMs ?? Infinity);
  }

  /** Returns a random delay for the next datagram, or null if it is lost. */
  datagramDelay(from: string, to: string): number | null {
    const link = this.#of(from, to);
    if (link.lossRate > 0 && this.#random.next() < link.lossRate) return null;
    return link.delayMs + link.jitterMs * this.#random.next();
  }

  resets(from: string, to: string): boolean {
    const { resetRate } = this.#of(from, to);
    return resetRate > 0 && this.#random.next() < resetRate;
  }

  #of(from: string, to: string): LinkOptions {
    const own = this.#options.size === 0 ? undefined : this.#options.get(key(from, to));
    return own ?? (from === to ? sameHost : this.#default);
  }
}
