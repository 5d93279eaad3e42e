/** Carries out a table of faults on Kubernetes's programs, their packets and their disks, and on the simulated nodes. */
import {
  type ComponentState,
  type Fault,
  type FaultEnforcer,
  type FaultFeed,
  type FaultTable,
  namesIn,
} from "../../../cluster/host/faults/mod.ts";
import { type InstancePool, type NodeControl, ProcessFaultEnforcer } from "../../../cluster/host/supervisor/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { PeriodicWork } from "../observers/periodic.ts";
import type { MemberDisks } from "./disks.ts";
import type { LaunchedKubernetes } from "./launcher.ts";
import type { ProgramNetwork } from "./network.ts";

export interface FaultableParts {
  readonly kubernetes: Pick<LaunchedKubernetes, "termOf"> & {
    readonly pool: Pick<InstancePool, "statuses" | "hold" | "exitedNames">;
  };
  readonly directory: string;
  readonly network: Pick<ProgramNetwork, "enforce" | "delayLapse">;
  readonly disks: Pick<MemberDisks, "enforce" | "dropUnsyncedWrites">;
  /** The simulated nodes follow it. */
  readonly feed: FaultFeed;
}

/** A program that is started again during a pause or a starvation runs freely for up to this long. */
const refreshMs = 100;

/** Simulated nodes have no containers, and their pods send no packets. */
const simulatedNodes: NodeControl = {
  containerProcesses: async () => [],
  powerOff: async () => {},
  breakPackets: async () => {},
  delayLapse: () => undefined,
};

export class ProgramFaultEnforcer implements FaultEnforcer, AsyncDisposable {
  readonly #parts: FaultableParts;
  readonly #processes: ProcessFaultEnforcer;
  readonly #refreshing: PeriodicWork;
  #paused: ReadonlySet<string> = new Set();

  constructor(parts: FaultableParts, platform: Pick<Platform, "timers">) {
    const { kubernetes: { pool }, directory } = parts;
    this.#parts = parts;
    this.#processes = new ProcessFaultEnforcer({ pool, directory, nodes: async () => simulatedNodes }, platform);
    this.#refreshing = new PeriodicWork(platform.timers);
    this.#refreshing.every(refreshMs, () => this.#processes.refresh());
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

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#refreshing[Symbol.asyncDispose]();
    this.#processes.close();
  }
}
