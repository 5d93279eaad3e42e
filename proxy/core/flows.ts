import type { Endpoint } from "./table.ts";

/** A UDP flow from one client to one Service port, and its chosen endpoint. */
export interface Flow {
  /** The key identifies the binding and the client together. */
  readonly key: string;
  /** The `ip:port` that the client sends to. */
  readonly binding: string;
  readonly endpoint: Endpoint;
}

/** An LRU table of flows, so that eviction and idle expiry need no scan. Times are monotonic milliseconds. */
export class FlowTable<F extends Flow> {
  readonly #bound: number;
  readonly #idleMs: number;
  readonly #flows = new Map<string, { readonly flow: F; usedMs: number }>();

  constructor(bound: number, idleMs: number) {
    this.#bound = bound;
    this.#idleMs = idleMs;
  }

  get size(): number {
    return this.#flows.size;
  }

  values(): IteratorObject<F> {
    return this.#flows.values().map(({ flow }) => flow);
  }

  use(key: string, now: number): F | null {
    const known = this.#flows.get(key);
    if (known === undefined) return null;
    known.usedMs = now;
    this.#flows.delete(key);
    this.#flows.set(key, known);
    return known.flow;
  }

  /** @returns the flow that was evicted for it, if any */
  add(flow: F, now: number): F | null {
    this.#flows.set(flow.key, { flow, usedMs: now });
    if (this.#flows.size <= this.#bound) return null;
    for (const [key, oldest] of this.#flows) {
      this.#flows.delete(key);
      return oldest.flow;
    }
    return null;
  }

  expire(now: number): F[] {
    const expired: F[] = [];
    for (const [key, { flow, usedMs }] of this.#flows) {
      if (now - usedMs < this.#idleMs) break;
      this.#flows.delete(key);
      expired.push(flow);
    }
    return expired;
  }

  /** Removes and returns the flows for which `keep` is false. */
  retain(keep: (flow: F) => boolean): F[] {
    const dropped: F[] = [];
    for (const [key, { flow }] of this.#flows) {
      if (keep(flow)) continue;
      this.#flows.delete(key);
      dropped.push(flow);
    }
    return dropped;
  }
}
