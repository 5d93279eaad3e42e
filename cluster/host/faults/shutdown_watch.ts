/** Notices when the nodes of a planned shutdown may be switched off. */
import type { Platform, Timer } from "../../../platform/mod.ts";
import { namesIn } from "./queries.ts";
import { shutdownMarginMs } from "./shutdown.ts";
import { type Fault, faultKeyOf, type FaultTable } from "./table.ts";

const pollMs = 50;

interface ShutdownWatchDeps extends Pick<Platform, "clock" | "timers"> {
  /** Returns the nodes whose kubelets have ended their pods. */
  readonly shutDownNodes: () => ReadonlySet<string>;
  readonly onOver: () => void;
}

/** It has a timer only while a node is shutting down. */
export class ShutdownWatch {
  readonly #deps: ShutdownWatchDeps;
  /** When each shutdown is over at the latest, on the monotonic clock, by {@linkcode faultKeyOf}. */
  #deadlines = new Map<string, number>();
  #timer: Timer | undefined;

  constructor(deps: ShutdownWatchDeps) {
    this.#deps = deps;
  }

  /** Is called with each new table. */
  follow(table: FaultTable): void {
    const { clock, timers, onOver } = this.#deps;
    this.#timer?.cancel();
    this.#deadlines = new Map(table.faults.flatMap((fault) => {
      if (fault.shutdown === undefined) return [];
      const key = faultKeyOf(fault);
      const { regularMs, criticalMs } = fault.shutdown;
      return [[key, this.#deadlines.get(key) ?? clock.monotonic() + regularMs + criticalMs + shutdownMarginMs]];
    }));
    const check = () => {
      this.#timer = timers.schedule(pollMs, check);
      if (this.overIn(table).length > 0) onOver();
    };
    if (this.#deadlines.size > 0) this.#timer = timers.schedule(pollMs, check);
  }

  /** Returns the shutdowns whose nodes have ended their pods, have no power anyway, or have run out of time. */
  overIn(table: FaultTable): Fault[] {
    if (this.#deadlines.size === 0) return [];
    const ready = namesIn(table, "node", "off").union(this.#deps.shutDownNodes());
    const nowMs = this.#deps.clock.monotonic();
    return table.faults.filter((fault) =>
      fault.shutdown !== undefined &&
      (fault.shutdown.nodes.every((node) => ready.has(node)) ||
        nowMs >= (this.#deadlines.get(faultKeyOf(fault)) ?? Infinity))
    );
  }
}
