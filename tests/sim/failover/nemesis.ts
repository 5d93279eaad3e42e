import type { Prng } from "../../../base/prng.ts";
import { bumpRevision, readBackupState, saveBackup } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import { memberIds } from "../cluster.ts";
import type { ControlPlane } from "./control_plane.ts";
import { ignoreStoreError } from "./helpers.ts";
import { changeMembers } from "./member_changes.ts";

type Role = "member" | "apiserver" | "client";

interface MachineFault {
  readonly hits: readonly Role[];
  /** Starts the fault, and returns what ends it. */
  readonly begin: (victim: string, durationMs: number) => () => void;
}

export interface NemesisOptions {
  readonly durationMs: number;
  /** The longest fault. It must exceed the timeouts that the judge's promises rest on. */
  readonly faultMsMax: number;
  /** The share of seeds that have restores. Default 0.3. */
  readonly restoreShare?: number;
  /** Faults that only this judge knows. */
  readonly ownFaults?: Readonly<Record<string, () => Promise<unknown>>>;
}

/** Brings faults over a control plane and its clients. Each seed uses some kinds only, so that seeds differ in kind. */
export class Nemesis {
  /** How often each kind of fault has struck. */
  readonly counts: Record<string, number> = {};
  readonly #plane: ControlPlane;
  readonly #random: Prng;
  readonly #pausedUntilMs = new Map<string, number>();
  readonly #cuts = new Set<{ readonly from: readonly string[]; readonly to: readonly string[] }>();
  readonly #healers = new Set<() => void>();
  #backups = 0;
  #isActive = false;

  constructor(plane: ControlPlane) {
    this.#plane = plane;
    this.#random = plane.world.random.fork();
  }

  /** Whether the machine is paused, or resumes in this instant and has not run its timers yet. */
  isPaused(host: string): boolean {
    return (this.#pausedUntilMs.get(host) ?? -Infinity) + 1 >= this.#plane.world.nowMs;
  }

  /** Runs the world under faults, and then heals them all. @throws Violation */
  async run({ durationMs, faultMsMax, restoreShare = 0.3, ownFaults = {} }: NemesisOptions): Promise<void> {
    const plane = this.#plane;
    const random = this.#random;
    const { world: { network }, watchFaults, repeatedMessages } = plane;
    const sometimes = (share: number, max: number) => random.next() < share ? random.next() * max : 0;
    this.#isActive = true;
    repeatedMessages.rate = sometimes(0.7, 0.6);
    watchFaults.stallRate = sometimes(0.8, 0.5);
    watchFaults.stallMsMax = faultMsMax;
    watchFaults.cutRate = sometimes(0.5, 0.2);
    const kinds = Object.entries(this.#machineFaults()).filter(() => random.next() < 0.7);
    const isolates = random.int(4) === 0;
    // The simulator has no TCP keepalive, so a reset that a partition swallows would leave a watch open for ever.
    const hasPartitions = isolates || kinds.some(([name]) => name.startsWith("partition"));
    const resetRate = hasPartitions ? 0 : sometimes(0.7, 0.02);
    network.setDefaultLink({ lossRate: sometimes(0.2, 0.02), resetRate });
    if (random.int(2) === 0) this.#spoilDisk(plane.cluster.leaderId() ?? memberIds[0], durationMs);
    if (isolates) plane.background(this.#isolateInTurn());
    else this.#repeat(durationMs / (3 + random.int(8)), () => this.#strike(kinds, faultMsMax));
    for (const [name, fault] of Object.entries({ compaction: () => this.#compact(), ...ownFaults })) {
      if (random.next() < 0.7) this.#repeat(durationMs / (2 + random.int(8)), () => this.#attempt(name, fault));
    }
    if (random.next() < restoreShare) plane.background(this.#restoreNowAndThen(durationMs / 4));
    if (random.next() < 0.3) {
      plane.background(changeMembers(plane, () => this.#isActive, (name, detail) => this.#count(name, detail)));
    }
    await plane.pass(durationMs);

    plane.log("all faults end");
    this.#isActive = false;
    repeatedMessages.rate = watchFaults.stallRate = watchFaults.cutRate = 0;
    for (const heal of this.#healers) heal();
    this.#healers.clear();
    network.heal();
    network.resetLinks();
  }

  #machineFaults(): Record<string, MachineFault> {
    const { world, cluster } = this.#plane;
    const random = this.#random;
    const everyRole: readonly Role[] = ["member", "apiserver", "client"];
    const crash = (victim: string) => {
      const options = { silent: random.int(3) === 0, keepDisk: random.int(2) === 0 };
      if (this.#roleOf(victim) === "member") cluster.crash(victim, options);
      else if (world.host(victim).running) world.host(victim).crash(options);
      return () => this.#plane.revive(victim);
    };
    return {
      crash: { hits: ["member", "apiserver"], begin: crash },
      // A supervisor starts a killed process again at once.
      restart: {
        hits: ["member", "apiserver"],
        begin: (victim) => {
          this.#healAfter(random.next() * 20, crash(victim));
          return () => {};
        },
      },
      pause: {
        hits: everyRole,
        begin: (victim, durationMs) => {
          const untilMs = Math.max(world.nowMs + durationMs, this.#pausedUntilMs.get(victim) ?? 0);
          world.host(victim).stall(untilMs - world.nowMs);
          this.#pausedUntilMs.set(victim, untilMs);
          return () => {};
        },
      },
      partition: { hits: everyRole, begin: (victim) => this.#partition(victim) },
      // A machine whose disk is attached over the network loses both at once.
      "partition with its disk": {
        hits: ["member"],
        begin: (victim, durationMs) => {
          const healers = [this.#partition(victim), this.#slowSyncs(victim, 3 * durationMs)];
          return () => healers.forEach((heal) => heal());
        },
      },
      "delayed messages": {
        hits: everyRole,
        begin: (victim, durationMs) => {
          for (const other of this.#hosts()) {
            if (random.int(2) === 0) world.network.clog(victim, other, random.next() * durationMs);
            if (random.int(2) === 0) world.network.clog(other, victim, random.next() * durationMs);
          }
          return () => {};
        },
      },
      "slow disk": { hits: ["member"], begin: (victim) => this.#slowSyncs(victim, 20 + random.int(600)) },
      "hung disk": { hits: ["member"], begin: (victim, durationMs) => this.#slowSyncs(victim, 3 * durationMs) },
    };
  }

  /** Gives a member a disk that is slow now and then. What adapts to such a disk then meets the other faults. */
  #spoilDisk(id: string, durationMs: number): void {
    const { diskFaults } = this.#plane.world.host(id);
    this.#count("bad disk", `of ${id}`);
    Object.assign(diskFaults, { syncSpikeRate: 0.3, syncSpikeMs: 700 });
    this.#healAfter(durationMs, () => void (diskFaults.syncSpikeRate = 0));
  }

  /** Hits one machine with up to three faults, which overlap. */
  #strike(kinds: readonly [string, MachineFault][], faultMsMax: number): void {
    const { world, cluster, apiServers, clientHosts } = this.#plane;
    const random = this.#random;
    const leader = [cluster.leaderId() ?? memberIds[0]];
    const groups = [leader, leader, cluster.ids(), apiServers, clientHosts].filter((group) => group.length > 0);
    const victim = pick(random, pick<readonly string[]>(random, groups));
    const possible = kinds.filter(([, { hits }]) => hits.includes(this.#roleOf(victim)));
    for (let left = possible.length === 0 ? 0 : 1 + random.int(3); left > 0; left--) {
      const [name, { begin }] = pick(random, possible);
      const durationMs = faultMsMax * (random.int(3) === 0 ? random.next() ** 4 : random.next());
      world.schedule(random.next() ** 2 * faultMsMax / 4, () => {
        if (!this.#isActive) return;
        this.#count(name, `of ${victim} for ${Math.round(durationMs)} ms`);
        this.#healAfter(durationMs, begin(victim, durationMs));
      });
    }
  }

  /**
   * Cuts off one member after another, with no other fault of a machine. The majority then goes on without it for
   * longer than leases and requests last, which overlapping faults seldom allow.
   */
  async #isolateInTurn(): Promise<void> {
    const { world, cluster } = this.#plane;
    const random = this.#random;
    const { timers } = world.host("operator").platform;
    for (await timers.sleep(500); this.#isActive; await timers.sleep(random.next() * 1_000)) {
      const victim = random.int(3) > 0 && cluster.leaderId() || pick(random, cluster.ids());
      const durationMs = 3_500 + random.next() * 1_000;
      // A leader whose disk hangs does not notice that it is cut off.
      if (random.int(3) > 0) this.#healAfter(durationMs, this.#slowSyncs(victim, 3 * durationMs));
      await timers.sleep(random.next() * 300);
      if (!this.#isActive) return;
      this.#count("long isolation", `of ${victim} for ${Math.round(durationMs)} ms`);
      this.#healAfter(durationMs, this.#partition(victim, { isComplete: true }));
      await timers.sleep(durationMs);
    }
  }

  #slowSyncs(victim: string, syncSpikeMs: number): () => void {
    const { diskFaults } = this.#plane.world.host(victim);
    Object.assign(diskFaults, { syncSpikeRate: 1, syncSpikeMs });
    return () => void (diskFaults.syncSpikeRate = 0);
  }

  /** Cuts the victim off, with some of the machines that are not members, in one direction or both. */
  #partition(victim: string, { isComplete = false } = {}): () => void {
    const { world: { network }, cluster } = this.#plane;
    const random = this.#random;
    const share = isComplete ? 0.5 : pick(random, [0, 0.5, 0.5]);
    const inside = this.#hosts().filter((host) =>
      host === victim || (this.#roleOf(host) !== "member" && random.next() < share)
    );
    // Sometimes the clients reach both sides, and so talk to a leader that no longer is one.
    const isAmongMembers = this.#roleOf(victim) === "member" && random.int(3) === 0;
    const outside = (isAmongMembers ? cluster.ids() : this.#hosts()).filter((host) => !inside.includes(host));
    const directions = [{ from: inside, to: outside }, { from: outside, to: inside }];
    const cuts = !isComplete && random.int(4) === 0 ? [pick(random, directions)] : directions;
    for (const cut of cuts) {
      this.#plane.log(`${cut.from} cannot reach ${cut.to}`);
      this.#cuts.add(cut);
      network.partitionOneWay(cut.from, cut.to);
    }
    return () => {
      for (const cut of cuts) this.#cuts.delete(cut);
      network.heal();
      for (const { from, to } of this.#cuts) network.partitionOneWay(from, to);
    };
  }

  /** Compacts at the revision of any change, but more often at a recent one. */
  async #compact(): Promise<void> {
    const { history: { changes }, operatorStore } = this.#plane;
    const change = changes.at(-1 - Math.floor(this.#random.next() ** 4 * changes.length));
    if (change !== undefined) await operatorStore.compact(change.revision);
  }

  async #restoreNowAndThen(meanMs: number): Promise<void> {
    const { world, cluster, history, operatorStore, apiServers } = this.#plane;
    const operator = world.host("operator");
    const wait = () => operator.platform.timers.sleep(this.#random.next() * 2 * meanMs);
    for (await wait(); this.#isActive; await wait()) {
      const path = `/backup-${++this.#backups}`;
      const target = { path, clusterId: "sim", note: "" };
      const backup = await saveBackup(operatorStore, target, operator.platform).catch(ignoreStoreError);
      if (backup === undefined) continue;
      await wait();
      const chooseRevision = () => bumpRevision(history.revision);
      const state = await readBackupState(operator.platform.disk, path, { chooseRevision });
      const restore = await cluster.prepareRestore(state, operator);
      if (!this.#isActive) return;
      this.#count("restore", `of revision ${backup.revision} as ${state.revision}`);
      restore();
      this.#plane.repeatedMessages.forget();
      history.restored(backup.revision, state.revision);
      // Our own restore restarts the apiservers. That of an external etcd need not.
      const stopped = this.#random.int(2) === 0 ? apiServers.filter((name) => world.host(name).running) : [];
      for (const name of stopped) world.host(name).crash();
      for (const name of [...memberIds, ...stopped]) {
        this.#healAfter(this.#random.next() * 300, () => this.#plane.revive(name));
      }
    }
  }

  #attempt(name: string, fault: () => Promise<unknown>): void {
    this.#count(name, "");
    this.#plane.background(fault().catch(ignoreStoreError));
  }

  #count(name: string, detail: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
    this.#plane.log(`fault: ${name} ${detail}`);
  }

  #healAfter(delayMs: number, heal: () => void): void {
    this.#healers.add(heal);
    this.#plane.world.schedule(delayMs, () => this.#healers.delete(heal) && heal());
  }

  #repeat(meanMs: number, action: () => void): void {
    this.#plane.world.schedule(-Math.log(1 - this.#random.next()) * meanMs, () => {
      if (!this.#isActive) return;
      action();
      this.#repeat(meanMs, action);
    });
  }

  #hosts(): string[] {
    return [...this.#plane.cluster.ids(), ...this.#plane.apiServers, ...this.#plane.clientHosts];
  }

  #roleOf(host: string): Role {
    if (this.#plane.apiServers.includes(host)) return "apiserver";
    return this.#plane.clientHosts.includes(host) ? "client" : "member";
  }
}
