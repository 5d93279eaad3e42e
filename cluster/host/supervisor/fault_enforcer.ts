import { Mutex } from "../../../platform/async/mod.ts";
import type { Platform, ProcessId, Timer } from "../../../platform/mod.ts";
import {
  delaysPackets,
  type Fault,
  type FaultEnforcer,
  faultKeyOf,
  type FaultTable,
  holdsOf,
  namesIn,
  noFaults,
  type Outage,
  outagesOf,
  type PacketFault,
  packetFaultsOf,
  powerLossesOf,
  starvationPeriodMs,
} from "../faults/mod.ts";
import { identifyProcess, isAlive, signalProcess } from "../../system/mod.ts";
import type { InstancePool } from "./pool.ts";
import { pauseProcess, resumeProcess } from "./process_state.ts";
import type { ComponentSignal } from "./shared_protocol.ts";

/** The operations on the machine that the faults of nodes and pods need. */
export interface NodeControl {
  /** Returns the processes in the containers of a node, or of one pod on it. */
  containerProcesses(node: string, podUid?: string): Promise<ProcessId[]>;
  /** Ends a node's containers and sandboxes, and removes what a loss of power would: their mounts and cgroups. */
  powerOff(node: string, options: Pick<Outage, "hasSynced">): Promise<void>;
  /** Replaces the losses and delays of the pods' packets. */
  breakPackets(faults: readonly PacketFault[]): Promise<void>;
  /** Says how the present delays of packets have failed for a time, if they have. */
  delayLapse(): string | undefined;
}

/** Each write of the rules starts a process, so only every fifth refresh writes them again. */
const refreshesPerRewrite = 5;

type ComponentPool = Pick<InstancePool, "statuses" | "hold" | "exitedNames">;

export interface FaultEnforcerConfig {
  readonly pool: ComponentPool;
  readonly directory: string;
  readonly nodes: () => Promise<NodeControl>;
  /** Returns the function that stands in for signals to a component of a shared process, and null for any other. */
  readonly sharedSignaller?: (component: string) => ((signal: ComponentSignal) => void) | null;
}

/** A process, or one component of a shared process, which a real signal would hit together with the others. */
interface Target extends ProcessId {
  readonly component?: string;
  readonly signal?: (signal: ComponentSignal) => void;
}

interface Suspension {
  readonly outage: Outage;
  processes: readonly Target[];
  /** The next signal to a starved process. */
  timer?: Timer;
}

/** Carries out faults on this machine's processes and packets. */
export class ProcessFaultEnforcer implements FaultEnforcer {
  readonly #pool: ComponentPool;
  readonly #directory: string;
  readonly #loadNodeControl: () => Promise<NodeControl>;
  readonly #sharedSignaller: FaultEnforcerConfig["sharedSignaller"];
  readonly #deps: Pick<Platform, "timers">;
  readonly #suspensions = new Map<string, Suspension>();
  /** The processes of each node that has lost power. They are stopped until they are killed. */
  readonly #frozen = new Map<string, readonly ProcessId[]>();
  /** The outages that act once, and have done so. */
  readonly #done = new WeakSet<Outage>();
  /** The faults whose packets the kernel drops or delays. */
  #withPackets: FaultTable = noFaults;
  readonly #packetMutex = new Mutex();
  #refreshCount = 0;
  #table = noFaults;
  #isClosed = false;

  constructor(
    config: FaultEnforcerConfig,
    deps: Pick<Platform, "timers">,
  ) {
    this.#pool = config.pool;
    this.#directory = config.directory;
    this.#loadNodeControl = config.nodes;
    this.#sharedSignaller = config.sharedSignaller;
    this.#deps = deps;
  }

  async prepare(table: FaultTable): Promise<ReadonlySet<string>> {
    if (this.#isClosed) return new Set();
    this.#table = table;
    this.#thawNodesWithPower();
    await this.#freezeNodesWithoutPower();
    const wanted = suspensionsOf(table);
    for (const [key, suspension] of this.#suspensions) if (!wanted.has(key)) this.#resume(key, suspension);
    const kinds = new Map(this.#pool.statuses().map(({ name, kind }) => [name, kind]));
    for (const outage of outagesOf(table, "component", "killed")) {
      if (this.#isFirstTime(outage)) signalAll(this.#processOf(outage.name), "SIGKILL");
    }
    // A failover is timed from now, so only the faults that need the broadcast wait for it.
    await this.#suspend(({ scope, name }) => scope === "component" && kinds.get(name) !== "proxy");
    // The rules of a healed fault go now. Those of a fault that has changed stay until its new ones replace them.
    const standing = new Set(table.faults.map(faultKeyOf));
    await this.#breakPackets({
      ...noFaults,
      faults: this.#withPackets.faults.filter((fault) => standing.has(faultKeyOf(fault))),
    });
    const paused = [...this.#suspensions.values()].map(({ outage }) => outage).filter(({ state }) =>
      state === "paused"
    );
    return new Set(paused.map(({ name }) => name));
  }

  async enforce(table: FaultTable): Promise<void> {
    if (this.#isClosed) return;
    // A process may have forked, or a container started, since the first search.
    await this.#freezeNodesWithoutPower();
    // Packets vanish first, so that nobody sees a killed container's connections close.
    await this.#breakPackets(table);
    await this.#pool.hold(holdsOf(table));
    await this.#suspend(() => true);
    // The end of a hold has started processes, which another fault may pause.
    await this.#suspendNewProcesses();
    // A volume goes on writing back until its node is off, so no node waits for another's slow kill.
    const poweringOff = outagesOf(table, "node", "off").filter((outage) => this.#isFirstTime(outage))
      .map(async (outage) => await (await this.#loadNodeControl()).powerOff(outage.name, outage));
    for (const result of await Promise.allSettled(poweringOff)) if (result.status === "rejected") throw result.reason;
    for (const outage of outagesOf(table, "pod", "killed")) {
      if (this.#isFirstTime(outage)) signalAll(await this.#processesOf(outage), "SIGKILL");
    }
  }

  /** Extends the faults to processes that have started since, and restores rules that another program has deleted. */
  async refresh(): Promise<void> {
    await this.#suspendNewProcesses();
    if (++this.#refreshCount % refreshesPerRewrite !== 0) return;
    await this.#packetMutex.run(async () => {
      const packets = packetFaultsOf(this.#withPackets);
      if (packets.length > 0 && !this.#isClosed) await (await this.#loadNodeControl()).breakPackets(packets);
    });
  }

  exitedComponents(): string[] {
    return this.#pool.exitedNames();
  }

  async lapseOf(fault: Fault): Promise<string | undefined> {
    return delaysPackets(fault) ? (await this.#loadNodeControl()).delayLapse() : undefined;
  }

  async #suspendNewProcesses(): Promise<void> {
    for (const [key, suspension] of [...this.#suspensions]) {
      const processes = await this.#processesOf(suspension.outage);
      // The fault may have been healed during the search, and nothing would resume these processes.
      if (this.#suspensions.get(key) !== suspension) continue;
      const known = new Set(suspension.processes.map(({ pid }) => pid));
      suspension.processes = processes;
      // A component that is replaced inside a shared process keeps its pid.
      const mayBeNew = processes.some(({ pid, component }) => component !== undefined || !known.has(pid));
      if (suspension.outage.state === "paused" && mayBeNew) this.#stop(suspension);
    }
  }

  /** Lets every process run again, so that it can be stopped gracefully, and ignores later tables. */
  close(): void {
    this.#isClosed = true;
    this.#table = noFaults;
    this.#thawNodesWithPower();
    for (const [key, suspension] of this.#suspensions) this.#resume(key, suspension);
  }

  /**
   * Stops the containers of all nodes that lose power at one instant. A database that ran on after its packets were cut
   * would have time to sync all that it had acknowledged.
   */
  async #freezeNodesWithoutPower(): Promise<void> {
    const outages = powerLossesOf(this.#table).filter((outage) => !this.#done.has(outage));
    const found = await Promise.all(
      outages.map(async (outage) => [outage.name, await this.#processesOf(outage)] as const),
    );
    if (this.#isClosed) return;
    for (const [node, processes] of found) this.#frozen.set(node, processes);
    signalAll(found.flatMap(([, processes]) => processes), "SIGSTOP");
  }

  /** Resumes the processes that are left if a loss of power has failed and was withdrawn. */
  #thawNodesWithPower(): void {
    const off = namesIn(this.#table, "node", "off");
    for (const [node, processes] of this.#frozen) {
      if (off.has(node)) continue;
      this.#frozen.delete(node);
      signalAll(this.#withoutPaused(processes), "SIGCONT");
    }
  }

  #isFirstTime(outage: Outage): boolean {
    return !this.#done.has(outage) && Boolean(this.#done.add(outage));
  }

  #breakPackets(table: FaultTable): Promise<void> {
    return this.#packetMutex.run(async () => {
      const packets = packetFaultsOf(table);
      const isChanged = JSON.stringify(packets) !== JSON.stringify(packetFaultsOf(this.#withPackets));
      if (isChanged) await (await this.#loadNodeControl()).breakPackets(packets);
      this.#withPackets = table;
    });
  }

  async #suspend(isDue: (outage: Outage) => boolean): Promise<void> {
    for (const [key, outage] of suspensionsOf(this.#table)) {
      if (this.#suspensions.has(key) || !isDue(outage)) continue;
      const suspension: Suspension = { outage, processes: await this.#processesOf(outage) };
      this.#suspensions.set(key, suspension);
      this.#stop(suspension);
      if (outage.scope === "component" || outage.state !== "paused") continue;
      // A process may have forked between the search and its signal.
      suspension.processes = await this.#processesOf(outage);
      this.#stop(suspension);
    }
  }

  #stop(suspension: Suspension): void {
    const { outage: { scope, name, state, share = 0 }, processes } = suspension;
    if (scope === "component" && state === "paused") {
      for (const target of processes) pauseProcess({ directory: this.#directory, name, ...target });
      return;
    }
    signalAll(processes, "SIGSTOP");
    if (state !== "starved") return;
    const { timers } = this.#deps;
    suspension.timer = timers.schedule(starvationPeriodMs * (1 - share), () => {
      signalAll(this.#withoutPaused(processes), "SIGCONT");
      suspension.timer = timers.schedule(starvationPeriodMs * share, () => this.#stop(suspension));
    });
  }

  #resume(key: string, { outage: { scope, name, state }, processes, timer }: Suspension): void {
    this.#suspensions.delete(key);
    timer?.cancel();
    const resumed = this.#withoutPaused(processes);
    if (scope !== "component" || state !== "paused") signalAll(resumed, "SIGCONT");
    else for (const target of resumed) resumeProcess({ directory: this.#directory, name, ...target });
  }

  /** Leaves out the processes that another fault keeps paused, such as a paused pod's on a starved node. */
  #withoutPaused(processes: readonly Target[]): Target[] {
    const paused = [...this.#suspensions.values()].flatMap((each) =>
      each.outage.state === "paused" ? each.processes : []
    );
    const keyOf = ({ pid, component }: Target) => component ?? pid;
    const keys = new Set([paused, ...this.#frozen.values()].flat().map(keyOf));
    return processes.filter((each) => !keys.has(keyOf(each)));
  }

  async #processesOf({ scope, name, node = "" }: Outage): Promise<readonly Target[]> {
    if (scope === "component") return this.#processOf(name);
    const control = await this.#loadNodeControl();
    return await (scope === "node" ? control.containerProcesses(name) : control.containerProcesses(node, name));
  }

  #processOf(component: string): Target[] {
    const pid = this.#pool.statuses().find(({ name }) => name === component)?.pid ?? null;
    const process = pid === null ? null : identifyProcess(pid);
    if (process === null) return [];
    const signal = this.#sharedSignaller?.(component) ?? null;
    return [signal === null ? process : { ...process, component, signal }];
  }
}

function suspensionsOf(table: FaultTable): Map<string, Outage> {
  const all = (["component", "node", "pod"] as const).flatMap((scope) => outagesOf(table, scope, "paused", "starved"));
  return new Map(all.map((outage) => [`${outage.scope} ${outage.name} ${outage.state} ${outage.share}`, outage]));
}

function signalAll(targets: readonly Target[], signal: ComponentSignal): void {
  for (const target of targets.filter(isAlive)) {
    if (target.signal === undefined) signalProcess(target.pid, signal);
    else target.signal(signal);
  }
}
