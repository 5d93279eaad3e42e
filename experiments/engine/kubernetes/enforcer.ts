/** Carries out a table of faults on Kubernetes's programs, their packets and their disks, and on the simulated nodes. */
import {
  type ComponentState,
  type Fault,
  type FaultEnforcer,
  type FaultFeed,
  type FaultTable,
  namesIn,
} from "../../../cluster/host/faults/mod.ts";
import { type NodeControl, ProcessFaultEnforcer } from "../../../cluster/host/supervisor/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { MemberDisks } from "./disks.ts";
import type { LaunchedKubernetes } from "./launcher.ts";
import type { ProgramNetwork } from "./network.ts";

export interface FaultableParts {
  readonly kubernetes: LaunchedKubernetes;
  readonly directory: string;
  readonly network: ProgramNetwork;
  readonly disks: MemberDisks;
  /** The simulated nodes follow it. */
  readonly feed: FaultFeed;
}

/** Simulated nodes have no containers, and their pods send no packets. */
const simulatedNodes: NodeControl = {
  containerProcesses: async () => [],
  powerOff: async () => {},
  breakPackets: async () => {},
  delayLapse: () => undefined,
};

export class ProgramFaultEnforcer implements FaultEnforcer, Disposable {
  readonly #parts: FaultableParts;
  readonly #processes: ProcessFaultEnforcer;
  #paused: ReadonlySet<string> = new Set();

  constructor(parts: FaultableParts, platform: Platform) {
    const { kubernetes: { pool }, directory } = parts;
    this.#parts = parts;
    this.#processes = new ProcessFaultEnforcer({ pool, directory, nodes: async () => simulatedNodes }, platform);
  }

  /** Packets vanish before a machine's programs are killed, so that nobody sees their connections close. */
  async prepare(table: FaultTable): Promise<ReadonlySet<string>> {
    const { network, disks } = this.#parts;
    this.#paused = namesIn(table, "component", "paused");
    const [stopped] = await Promise.all([this.#processes.prepare(table), network.enforce(table), disks.enforce(table)]);
    return stopped;
  }

  async enforce(table: FaultTable): Promise<void> {
    await Promise.all([this.#processes.enforce(table), this.#parts.feed.publish(table)]);
    await this.#parts.disks.dropUnsyncedWrites(table);
  }

  shutDownNodes(): Iterable<string> {
    return this.#parts.feed.shutDownNodes;
  }

  exitedComponents(): Iterable<string> {
    return this.#processes.exitedComponents();
  }

  async lapseOf({ links = [] }: Fault): Promise<string | undefined> {
    return links.some(({ delayMs, jitterMs }) => delayMs + jitterMs > 0)
      ? await this.#parts.network.delayLapse()
      : undefined;
  }

  states(): ComponentState[] {
    const { kubernetes } = this.#parts;
    return kubernetes.pool.statuses().map(({ name, pid, role, state }) => ({
      name,
      pid,
      role,
      state: pid !== null && this.#paused.has(name) ? "paused" : state,
      term: kubernetes.termOf(name),
    }));
  }

  [Symbol.dispose](): void {
    this.#processes.close();
  }
}
