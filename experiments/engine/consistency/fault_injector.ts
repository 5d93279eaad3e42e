import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { ComponentStatus } from "../../../cluster/host/supervisor/control.ts";
import { CliError, exitCode } from "../../../cluster/system/errors.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { healFaults, injectFaults, liveFaultableCluster } from "../../../cluster/operations/control/faults.ts";
import { queryStatusAfterStandbys, requestFaultChange } from "../../../cluster/operations/control/processes.ts";
import { processesOf } from "../../../cluster/model/topology.ts";
import { storeMembers } from "../../../cluster/model/addresses.ts";
import { signalProcess } from "../../../cluster/system/processes.ts";
import type { ClusterSpec } from "../../../cluster/model/spec.ts";
import * as limits from "../clients/limits.ts";
import { type FaultRecord, readMemberLogEvents } from "./notes.ts";
import { isStoreScenario, type Scenario } from "./scenarios.ts";

export interface TargetProcess {
  readonly name: string;
  readonly pid: number;
}

export type Leader = { readonly at: number; readonly name: string };

/** Identifies the current and the next leader of a component whose leadership the supervisor does not track. */
export interface Election {
  holder(): Promise<string>;
  /** Returns a holder that has renewed the Lease since `sinceWall`, or "" if there is none yet. */
  successor(sinceWall: number): Promise<string>;
}

/** Injects faults into a live Sauropod cluster and tracks them so that they can be healed. */
export class FaultInjector {
  readonly #spec: ClusterSpec;
  readonly #platform: Platform;
  /** Identifies this run in the fault table, so that healing does not remove other runs' faults. */
  readonly #owner: string;
  readonly #paused = new Set<string>();
  #hasFaults = false;

  constructor(spec: ClusterSpec, platform: Platform) {
    this.#spec = spec;
    this.#platform = platform;
    this.#owner = `run-${platform.random.uuid().slice(0, 8)}`;
  }

  async components(): Promise<readonly ComponentStatus[]> {
    const status = await queryStatusAfterStandbys(this.#spec.name, this.#platform);
    if (status !== null) return status.components;
    throw new CliError(exitCode.notReady, `Cluster "${this.#spec.name}" has no running supervisor`, {
      hint: `deno task cluster start --name ${this.#spec.name}`,
    });
  }

  kill({ name, pid }: TargetProcess): void {
    if (!signalProcess(pid, "SIGKILL")) throw new CliError(exitCode.notReady, `${name} is not running`);
  }

  async pause({ name }: Pick<TargetProcess, "name">): Promise<void> {
    this.#paused.add(name);
    await this.#inject({ verb: "pause", targets: [name], options: {} });
  }

  async resume(name: string): Promise<void> {
    if (this.#paused.delete(name)) await healFaults(this.#spec, { verb: "pause", target: name }, this.#platform);
  }

  /** Cuts the links between the named members of the store; clients still reach both sides. */
  async isolate(names: readonly string[], options: { oneWay: boolean }): Promise<void> {
    await this.#inject({ verb: "partition", targets: [names.join(","), "store"], options });
  }

  /** Adds latency and packet loss to every link between members. */
  async disturb(
    { delayMs, jitterMs, lossRate }: { delayMs: number; jitterMs: number; lossRate: number },
  ): Promise<void> {
    const targets = processesOf(this.#spec).filter(({ kind }) => kind === "store").map(({ name }) => name);
    await this.#inject({ verb: "delay", targets, options: { by: delayMs, jitter: jitterMs } });
    if (lossRate > 0) await this.#inject({ verb: "drop", targets, options: { share: lossRate } });
  }

  async fillDisk(component: string): Promise<void> {
    await this.#inject({ verb: "disk-full", targets: [component], options: {} });
  }

  async #inject(request: FaultRequest): Promise<void> {
    this.#hasFaults = true;
    await injectFaults(request, this.#owner, liveFaultableCluster(this.#spec, this.#platform), this.#platform);
  }

  get faulty(): boolean {
    return this.#hasFaults;
  }

  async healFaults(): Promise<void> {
    if (!this.#hasFaults) return;
    await requestFaultChange(this.#spec.name, { kind: "heal", owner: this.#owner }, this.#platform);
    this.#hasFaults = false;
  }

  /** Heals every fault of this run that is still in effect. Never rejects, since the cluster may be gone. */
  async healAll(): Promise<void> {
    for (const name of [...this.#paused]) await this.resume(name).catch(() => {});
    await this.healFaults().catch(() => {});
  }

  async awaitRecovery(): Promise<void> {
    let missing = "";
    await this.#waitFor((limit) => `Not back within ${limit}: ${missing || "no leader"}`, async () => {
      const all = await this.components();
      missing = all.filter((each) => !each.ready).map((each) => each.name).join(", ");
      return missing === "" &&
        (this.#spec.store !== undefined || all.some((each) => each.kind === "store" && each.role === "leader"));
    });
  }

  async #waitFor<T>(failure: (limit: string) => string, check: () => Promise<T | false>): Promise<T> {
    const found = await poll(this.#platform, { timeoutMs: limits.recoveryMaxMs, intervalMs: 50 }, check);
    if (found === undefined) throw new CliError(exitCode.notReady, failure(`${limits.recoveryMaxMs / 1_000} s`));
    return found;
  }

  /** Chooses the next target of the fault, and waits until there is one. */
  async choose(
    scenario: Scenario,
    election: Election | null,
    draw: (bound: number) => number,
  ): Promise<readonly [TargetProcess, ...TargetProcess[]]> {
    return await this.#waitFor((limit) => `${scenario}: nothing to hit within ${limit}`, async () => {
      const all = (await this.components()).filter((each) => each.ready);
      const holder = await election?.holder().catch(() => "");
      const apiServers = all.filter((each) => each.kind === "apiserver");
      const stores = all.filter((each) => each.kind === "store");
      const found = scenario === "apiserver-kill"
        ? apiServers.slice(draw(apiServers.length)).slice(0, 1)
        : scenario === "power-loss"
        ? (stores.length === storeMembers(this.#spec).length ? stores : [])
        : isStoreScenario(scenario)
        ? stores.filter((each) => each.role === "leader")
        : all.filter((each) => each.name === holder);
      const [first, ...rest] = found.flatMap(({ name, pid }) => pid === null ? [] : [{ name, pid }]);
      return first !== undefined && [first, ...rest] as const;
    });
  }

  async inject(
    scenario: Scenario,
    election: Election | null,
    draw: (bound: number) => number,
    signal: AbortSignal,
    onTarget: (name: string) => void = () => {},
  ): Promise<FaultRecord> {
    const { clock, timers } = this.#platform;
    const targets = await this.choose(scenario, election, draw);
    const [target] = targets;
    onTarget(target.name);
    const recoveryTimeout = new AbortController();
    // The supervisor needs several round trips to record a pause, so the signal that starts the clock is sent here.
    if (scenario === "pause-leader") signalProcess(target.pid, "SIGSTOP");
    const startWallMs = clock.now();
    const at = clock.monotonic();
    if (scenario === "pause-leader") await this.pause(target);
    else if (scenario === "partition-leader") await this.isolate([target.name], { oneWay: false });
    else for (const each of targets) this.kill(each);
    const observed = scenario === "apiserver-kill"
      ? Promise.resolve(null)
      : this.#awaitLeader(targets, election, startWallMs, recoveryTimeout.signal);
    const limit = timers.schedule(limits.recoveryMaxMs, () => recoveryTimeout.abort());
    const onAbort = () => recoveryTimeout.abort();
    signal.addEventListener("abort", onAbort, { once: true });
    try {
      if (scenario === "pause-leader" || scenario === "partition-leader") {
        await timers.sleep(limits.pauseMs, signal);
        await this.healFaults();
        await this.resume(target.name);
      }
      const newLeader = await observed;
      signal.throwIfAborted();
      const notes = isStoreScenario(scenario) ? await readMemberLogEvents(this.#spec, startWallMs) : [];
      return { target: targets.map((each) => each.name).join(", "), at, newLeader, notes };
    } finally {
      recoveryTimeout.abort();
      limit.cancel();
      signal.removeEventListener("abort", onAbort);
      await observed.catch(() => {});
    }
  }

  /** Waits for a new leader, which may be a restarted or re-elected target. Returns null on abort. */
  async #awaitLeader(
    targets: readonly TargetProcess[],
    election: Election | null,
    sinceWall: number,
    signal: AbortSignal,
  ): Promise<Leader | null> {
    const { clock, timers } = this.#platform;
    while (!signal.aborted) {
      const name = election === null ? await this.#newStoreLeader(targets) : await election.successor(sinceWall);
      if (name !== "") return { at: clock.monotonic(), name };
      await timers.sleep(limits.leaderPollMs, signal).catch(() => {});
    }
    return null;
  }

  async #newStoreLeader(targets: readonly TargetProcess[]): Promise<string> {
    const leader = (await this.components()).find((each) =>
      each.kind === "store" && each.role === "leader" &&
      !targets.some((target) => target.name === each.name && target.pid === each.pid)
    );
    return leader?.name ?? "";
  }
}
