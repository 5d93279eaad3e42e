import { Deque } from "../../base/deque.ts";

export interface QueueConfig {
  readonly queues: number;
  /** The number of queues assigned to each flow. A request joins the shortest of them. */
  readonly handSize: number;
  readonly lengthLimit: number;
}

export interface QueuedRequest {
  /** Called once, when the request has a seat. */
  readonly start: () => void;
  /** False once the request has been dispatched or canceled. */
  waiting: boolean;
  /** The request's virtual start time. */
  readonly tag: number;
  readonly queue: Queue;
}

interface Queue {
  readonly requests: Deque<QueuedRequest>;
  length: number;
  /** The virtual finish time of the most recently added request. */
  finish: number;
}

/**
 * The fair queue of one priority level. Shuffle sharding assigns each flow a few queues, so a heavy flow rarely blocks
 * another. Queues are served by start-time fair queueing at a cost of one per request (upstream uses seat-seconds).
 * Requests within one flow may be reordered.
 * @see KEP-1040; Goyal, Vin, Cheng: Start-time fair queueing (SIGCOMM 1996)
 */
export class FairQueue {
  readonly #queues: Queue[];
  readonly #config: QueueConfig;
  #virtualTime = 0;
  #waitingCount = 0;

  constructor(shape: QueueConfig) {
    this.#config = shape;
    this.#queues = Array.from(
      { length: shape.queues },
      () => ({ requests: new Deque<QueuedRequest>(), length: 0, finish: 0 }),
    );
  }

  get waiting(): number {
    return this.#waitingCount;
  }

  /** Enqueues a request, or returns null if the flow's queues are full. `flow` is a 32-bit flow hash. */
  add(flow: number, start: () => void): QueuedRequest | null {
    const queue = this.#shortestQueue(flow);
    if (queue.length >= this.#config.lengthLimit) return null;
    const tag = Math.max(this.#virtualTime, queue.finish);
    queue.finish = tag + 1;
    const request = { start, waiting: true, tag, queue };
    queue.requests.push(request);
    queue.length++;
    this.#waitingCount++;
    return request;
  }

  giveUp(request: QueuedRequest): void {
    if (!request.waiting) return;
    request.waiting = false;
    this.#waitingCount--;
    // All requests have the same timeout, so a canceled one is at the front of its queue.
    this.#skip(request.queue);
  }

  /** Dispatches the request with the earliest virtual start time. Returns false if none is queued. */
  next(): boolean {
    if (this.#waitingCount === 0) return false;
    let best: Queue | null = null;
    let bestTag = Infinity;
    for (const queue of this.#queues) {
      const tag = this.#skip(queue)?.tag ?? Infinity;
      if (tag < bestTag) {
        best = queue;
        bestTag = tag;
      }
    }
    const request = best?.requests.shift();
    if (best === null || request === undefined) return false;
    best.length--;
    this.#waitingCount--;
    this.#virtualTime = request.tag;
    request.waiting = false;
    request.start();
    return true;
  }

  /** Drops canceled requests from the front of the queue and returns the first remaining one. */
  #skip(queue: Queue): QueuedRequest | undefined {
    for (;;) {
      const first = queue.requests.at(0);
      if (first === undefined || first.waiting) return first;
      queue.requests.shift();
      queue.length--;
    }
  }

  #shortestQueue(flow: number): Queue {
    let best: Queue | null = null;
    for (const index of dealHand(flow, this.#config.queues, this.#config.handSize)) {
      const queue = this.#queues[index] as Queue;
      this.#skip(queue);
      if (best === null || queue.length < best.length) best = queue;
    }
    return best as Queue;
  }
}

/** Picks `size` distinct queue indexes below `deck`, deterministically for each flow. */
export function dealHand(flow: number, deck: number, size: number): number[] {
  const dealt: number[] = [];
  let state = flow >>> 0;
  for (let i = 0; i < Math.min(size, deck); i++) {
    // Advance a splitmix32 generator for each pick.
    state = (state + 0x9e3779b9) >>> 0;
    let mixed = state ^ (state >>> 16);
    mixed = Math.imul(mixed, 0x21f0aaad);
    mixed ^= mixed >>> 15;
    mixed = Math.imul(mixed, 0x735a2d97);
    mixed ^= mixed >>> 15;
    let card = (mixed >>> 0) % (deck - i);
    // Map the number to an index that has not been picked yet.
    for (const taken of [...dealt].sort((a, b) => a - b)) if (card >= taken) card++;
    dealt.push(card);
  }
  return dealt;
}

/** Returns the FNV-1a hash of the FlowSchema name and the distinguisher. */
export function flowHash(schema: string, distinguisher: string): number {
  let hash = 0x811c9dc5;
  for (const part of [schema, distinguisher]) {
    for (let i = 0; i < part.length; i++) hash = Math.imul(hash ^ part.charCodeAt(i), 0x01000193);
    hash = Math.imul(hash ^ 0xff, 0x01000193);
  }
  return hash >>> 0;
}
