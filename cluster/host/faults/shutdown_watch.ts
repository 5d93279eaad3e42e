/** Notices when a stage of a planned shutdown is over. */
import type { Platform, Timer } from "../../../platform/mod.ts";
import { namesIn } from "./queries.ts";
import { shutdownMarginMs } from "./shutdown.ts";
import { type Fault, faultKeyOf, type FaultTable } from "./table.ts";

const pollMs = 50;

interface ShutdownWatchDeps extends Pick<Platform, "clock" | "timers"> {
  /** Returns the nodes whose kubelets have ended their pods. */
  readonly shutDownNodes: () => ReadonlySet<string>;
  readonly exitedComponents: () => ReadonlySet<string>;
  readonly onOver: () => void;
}

/** It has a timer only while something is shutting down. */
export class ShutdownWatch {
  readonly #deps: ShutdownWatchDeps;
  /** When each stage is over at the latest, on the monotonic clock, by {@linkcode stageKeyOf}. */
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
      const key = stageKeyOf(fault);
      const { regularMs, criticalMs } = fault.shutdown;
      return [[key, this.#deadlines.get(key) ?? clock.monotonic() + regularMs + criticalMs + shutdownMarginMs]];
    }));
    const check = () => {
      this.#timer = timers.schedule(pollMs, check);
      if (this.overIn(table).length > 0) onOver();
    };
    if (this.#deadlines.size > 0) this.#timer = timers.schedule(pollMs, check);
  }

  /** Returns the shutdowns whose nodes have ended their pods or have no power anyway, whose components have exited, or whose time is over. */
  overIn(table: FaultTable): Fault[] {
    if (this.#deadlines.size === 0) return [];
    const ready = namesIn(table, "node", "off").union(this.#deps.shutDownNodes());
    const exited = this.#deps.exitedComponents();
    const nowMs = this.#deps.clock.monotonic();
    return table.faults.filter((fault) => {
      if (fault.shutdown === undefined) return false;
      const { nodes, components = [] } = fault.shutdown;
      return nodes.every((node) => ready.has(node)) && components.every((name) => exited.has(name)) ||
        nowMs >= (this.#deadlines.get(stageKeyOf(fault)) ?? Infinity);
    });
  }
}

function stageKeyOf(fault: Fault): string {
  return `${faultKeyOf(fault)} ${fault.shutdown?.components === undefined ? "pods" : "components"}`;
}
