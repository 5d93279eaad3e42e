import type { Clock, Millis, Platform, Timers } from "../mod.ts";
import { retransmitMs } from "./limits.ts";

/** The injected faults of one direction of one link, in the simulator's terms (`platform/sim/links.ts`). */
export interface LinkCondition {
  /** Blackholes the link. As with TCP, sent data waits until the link is restored. */
  readonly cut: boolean;
  readonly delayMs: Millis;
  /** The maximum extra delay, uniformly distributed. */
  readonly jitterMs: Millis;
  /** The fraction of segments that are lost. A reliable stream retransmits each after 200 ms. */
  readonly lossRate: number;
}

/** Returns the condition of a link that has both faults. */
export function combineConditions(a: LinkCondition, b: LinkCondition): LinkCondition {
  return {
    cut: a.cut || b.cut,
    delayMs: a.delayMs + b.delayMs,
    jitterMs: a.jitterMs + b.jitterMs,
    lossRate: 1 - (1 - a.lossRate) * (1 - b.lossRate),
  };
}

/** The condition applies to data that `from` sends to `to`, whichever of the two dialled. */
export interface LinkRule extends LinkCondition {
  readonly from: string;
  readonly to: string;
}

/** The current faults of one direction of a link. Senders check `condition` first, which is null without faults. */
export class LinkDirection {
  #condition: LinkCondition | null = null;
  readonly #deps: Pick<Platform, "timers" | "random">;
  readonly #changed = new Set<() => void>();

  constructor(deps: Pick<Platform, "timers" | "random">) {
    this.#deps = deps;
  }

  get condition(): LinkCondition | null {
    return this.#condition;
  }

  set(condition: LinkCondition | null): void {
    this.#condition = condition;
    for (const notify of [...this.#changed]) notify();
  }

  /** Calls `notify` when the condition changes. Returns a function that unsubscribes. */
  onChange(notify: () => void): () => void {
    this.#changed.add(notify);
    return () => void this.#changed.delete(notify);
  }

  /** Returns a random delay for the next segment, including any retransmission. */
  drawDelayMs(): Millis {
    const condition = this.#condition;
    if (condition === null) return 0;
    const { random } = this.#deps;
    const lost = condition.lossRate > 0 && random.next() < condition.lossRate;
    return condition.delayMs + condition.jitterMs * random.next() + (lost ? retransmitMs : 0);
  }

  /** Waits until one segment would arrive, or rejects on abort. Concurrent calls may resolve in any order. */
  async pass(signal?: AbortSignal | null): Promise<void> {
    for (;;) {
      signal?.throwIfAborted();
      if (this.#condition === null) return;
      if (!this.#condition.cut) break;
      await this.#change(signal ?? null);
    }
    const delayMs = this.drawDelayMs();
    if (delayMs > 0) await this.#deps.timers.sleep(delayMs, signal ?? undefined);
  }

  #change(signal: AbortSignal | null): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        unsubscribe();
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const unsubscribe = this.onChange(done);
      signal?.addEventListener("abort", done, { once: true });
    });
  }
}

/** Both directions, seen from the process that dials. */
export interface Link {
  readonly out: LinkDirection;
  readonly in: LinkDirection;
}

export interface LinkFaultsConfig {
  readonly self: string;
  /** Maps an address (`unix:...`, `tcp:host:port`) to its component, or to null if faults never apply to it. */
  readonly nameOf: (address: string) => string | null;
}

/** The dialer injects a link's faults in both directions, because a Unix socket's listener cannot identify its peer. */
export class LinkFaults {
  readonly #config: LinkFaultsConfig;
  readonly #deps: Pick<Platform, "clock" | "timers" | "random">;
  readonly #links = new Map<string, Link>();
  #rules: readonly LinkRule[] = [];

  constructor(
    config: LinkFaultsConfig,
    deps: Pick<Platform, "clock" | "timers" | "random">,
  ) {
    this.#config = config;
    this.#deps = deps;
  }

  get clock(): Clock {
    return this.#deps.clock;
  }

  get timers(): Timers {
    return this.#deps.timers;
  }

  /** Replaces all rules, also for open connections. The last matching rule for a direction wins. */
  set(rules: readonly LinkRule[]): void {
    this.#rules = rules;
    for (const [name, link] of this.#links) this.#apply(name, link);
  }

  /** Returns the link to the component at `address`, or null. A component's addresses share one link. */
  to(address: string): Link | null {
    const name = this.#config.nameOf(address);
    if (name === null) return null;
    const known = this.#links.get(name);
    if (known !== undefined) return known;
    const link = { out: new LinkDirection(this.#deps), in: new LinkDirection(this.#deps) };
    this.#links.set(name, link);
    this.#apply(name, link);
    return link;
  }

  #apply(name: string, link: Link): void {
    const { self } = this.#config;
    const rule = (from: string, to: string) =>
      this.#rules.findLast((each) => each.from === from && each.to === to) ?? null;
    const changes: [LinkDirection, LinkCondition | null][] = [
      [link.out, rule(self, name)],
      [link.in, rule(name, self)],
    ];
    for (const [direction, condition] of changes) if (direction.condition !== condition) direction.set(condition);
  }
}
