/** Carries out a table of faults in the simulator, as the supervisor and the components do in a live cluster. */
import type { Platform, Timer } from "../../platform/mod.ts";
import type { SimHost, World } from "../../platform/sim/mod.ts";
import type { FaultEnforcer, FaultTable } from "../host/faults/mod.ts";
import { clockConditionOf, holdsOf, namesIn, outagesOf, starvationPeriodMs } from "../host/faults/mod.ts";
import type { SimSupervisor } from "./supervisor.ts";

export class SimFaultEnforcer implements FaultEnforcer {
  readonly #world: World;
  readonly #supervisor: SimSupervisor;
  readonly #admin: SimHost;
  readonly #timers: Platform["timers"];
  readonly #offsets = new Map<SimHost, number>();
  #stallTimer: Timer | undefined;

  /** @param admin the host of the cluster's clients, which has the faults of the balancer's links */
  constructor(world: World, supervisor: SimSupervisor, admin: SimHost) {
    this.#world = world;
    this.#supervisor = supervisor;
    this.#admin = admin;
    this.#timers = admin.platform.timers;
  }

  async prepare(): Promise<ReadonlySet<string>> {
    return new Set();
  }

  shutDownNodes(): Iterable<string> {
    return this.#supervisor.shutDownNodes();
  }

  exitedComponents(): Iterable<string> {
    return this.#supervisor.pool.exitedNames();
  }

  async enforce(table: FaultTable): Promise<void> {
    const processes = this.#supervisor.processesByInstance;
    const hostOf = (name: string) => name === "balancer" ? this.#admin : processes.get(name)?.host;
    const { network } = this.#world;
    const { abridged } = this.#supervisor;
    network.heal();
    network.resetLinks();
    for (const { cut, delayMs, jitterMs, lossRate, ...ends } of table.links) {
      const from = hostOf(ends.from)?.name;
      const to = hostOf(ends.to)?.name;
      if (from === undefined || to === undefined) continue;
      if (cut) network.partitionOneWay([from], [to]);
      // The shared apiserver of an abridged simulation calls the kubelets from a host of its own.
      if (cut && abridged && ends.from === "apiserver-0") network.partitionOneWay([abridged.host.name], [to]);
      if (cut) continue;
      network.setLink(from, to, { lossRate, ...delayMs + jitterMs > 0 && { delayMs, jitterMs } });
    }
    for (const [name, { host }] of processes) {
      const { offsetMs = 0, drift = 0 } = clockConditionOf(table, name) ?? {};
      host.jumpWallClock(offsetMs - (this.#offsets.get(host) ?? 0));
      host.setClockRate(1 + drift);
      this.#offsets.set(host, offsetMs);
    }
    abridged?.follow(table);
    await this.#supervisor.publishFaults(table);
    for (const name of namesIn(table, "component", "killed")) processes.get(name)?.exit(137);
    await this.#supervisor.pool.hold(holdsOf(table));
    this.#stallTimer?.cancel();
    for (const process of processes.values()) process.stall(0);
    this.#keepStalling(table);
  }

  /** A stall cannot be shortened, so a pause is a series of overlapping ones. */
  #keepStalling(table: FaultTable): void {
    const outages = [...outagesOf(table, "component", "starved"), ...outagesOf(table, "component", "paused")];
    for (const { name, state, share = 0 } of outages) {
      this.#supervisor.processesByInstance.get(name)?.stall(
        starvationPeriodMs * (state === "paused" ? 1.1 : 1 - share),
      );
    }
    if (outages.length > 0) {
      this.#stallTimer = this.#timers.schedule(starvationPeriodMs, () => this.#keepStalling(table));
    }
  }
}
