import { invariant } from "../../base/assert.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { createLog, type LogLevel } from "../log.ts";
import { createMetrics } from "../metrics.ts";
import type { Clock, Platform, Random, Timers } from "../mod.ts";
import { createSleep } from "../sleep.ts";
import { createSimDatagrams, type SimDatagramSockets } from "./datagrams.ts";
import { type DiskFaults, SimDisk } from "./disk.ts";
import { createSimFrames } from "./frames.ts";
import { createSimHttpClient } from "./http_client.ts";
import { serveSimHttp } from "./http_server.ts";
import { DriftingClock, type Machine, ProcessLifetime } from "./life.ts";
import { type LinkOptions, Links } from "./links.ts";
import { SimNetwork } from "./network.ts";
import { createSimProcesses, type SimProgram } from "./processes.ts";
import { Scheduler } from "./scheduler.ts";
import { createSimStreams } from "./streams.ts";
import { serveAmbientFrom } from "./tripwires.ts";

export interface WorldOptions {
  /** Any safe integer. The seed and the driver's actions fully determine the run. */
  readonly seed: number;
  /** Wall clock at virtual time 0, milliseconds since the epoch. Default 2026-01-01. */
  readonly epochMs?: number;
  /** Default 127 s, as on Linux (tcp_syn_retries). */
  readonly dialTimeoutMs?: number;
  /** A connection breaks after delivering nothing for this long. Default 925 s, as on Linux (tcp_retries2). */
  readonly stallTimeoutMs?: number;
  /** Default "warn". */
  readonly logLevel?: LogLevel;
  /** Default: lines are dropped. */
  readonly logSink?: (line: string) => void;
}

export interface SimHost {
  readonly name: string;
  /** The platform of the running process. Reading it throws between a crash and {@linkcode restart}. */
  readonly platform: Platform;
  readonly running: boolean;
  readonly disk: SimDisk;
  readonly diskFaults: DiskFaults;
  readonly programs: Map<string, SimProgram>;
  /**
   * Kills the process. Its timers, connections and unsynced data are lost, and its pending promises never settle. Peers
   * see a reset, unless `silent` (power loss) makes their packets vanish instead. With `keepDisk` only the process
   * dies, so the kernel still writes back its unsynced data.
   */
  crash(options?: { silent?: boolean; keepDisk?: boolean }): void;
  /** Starts a new process with the disk content that survived. */
  restart(): Platform;
  /** Freezes the host for `durationMs`, as a GC pause would. Its clocks keep running. */
  stall(durationMs: number): void;
  /** Steps the wall clock without affecting the monotonic clock. */
  jumpWallClock(byMs: number): void;
  /** Sets the local milliseconds that pass per virtual millisecond. For example, 1.01 runs fast. */
  setClockRate(rate: number): void;
}

export interface SimNetworkControl {
  setDefaultLink(options: Partial<LinkOptions>): void;
  /** Configures one direction of a link. */
  setLink(from: string, to: string, options: Partial<LinkOptions>): void;
  resetLinks(): void;
  /** Blocks traffic between the two groups in both directions. */
  partition(groupA: readonly string[], groupB: readonly string[]): void;
  partitionOneWay(from: readonly string[], to: readonly string[]): void;
  /** Holds all traffic for `durationMs`, and then delivers it in order. */
  clog(from: string, to: string, durationMs: number): void;
  /** Removes all partitions and clogs. Connections resume at their next retransmission. */
  heal(): void;
}

export interface World {
  readonly seed: number;
  /** Virtual milliseconds. */
  readonly nowMs: number;
  readonly executed: number;
  /** Timers of running processes that have neither fired nor been cancelled. */
  readonly pendingTimers: number;
  readonly network: SimNetworkControl;
  /** The test driver's random generator, which is independent of the hosts' generators. */
  readonly random: Prng;
  host(name: string): SimHost;
  /** Schedules `fn` in virtual time for the test driver, independently of any host. */
  schedule(delayMs: number, fn: () => void): void;
  run(untilMs: number): Promise<void>;
  /** Runs until `predicate` holds or virtual time reaches `limitMs`. Returns whether it held. */
  runUntil(predicate: () => boolean, limitMs: number): Promise<boolean>;
  /** Runs until `work` settles and returns its result. Throws if virtual time reaches `limitMs` first. */
  complete<T>(work: Promise<T>, limitMs?: number): Promise<T>;
  /** Returns a 16-digit hex hash of the run so far, which is equal for equal seeds and drivers. */
  traceHash(): string;
}

const defaultEpochMs = 1_767_225_600_000;

export function createSimRandom(random: Prng): Random {
  function bytes(length: number): Uint8Array<ArrayBuffer> {
    const all = new Uint8Array(length);
    for (let i = 0; i < length; i++) all[i] = random.int(256);
    return all;
  }
  return {
    next: () => random.next(),
    int: (bound) => random.int(bound),
    bytes,
    uuid() {
      const raw = bytes(16);
      raw[6] = ((raw[6] as number) & 0x0f) | 0x40;
      raw[8] = ((raw[8] as number) & 0x3f) | 0x80;
      const hex = Array.from(raw, (byte) => byte.toString(16).padStart(2, "0")).join("");
      return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
    },
  };
}

function createSimTimers(life: ProcessLifetime): Timers {
  function schedule(delayMs: number, fn: () => void): { cancel(): void } {
    let isPending = true;
    function end(): void {
      if (isPending) life.pendingTimers--;
      isPending = false;
    }
    life.pendingTimers++;
    const task = life.schedule(Math.max(0, delayMs) / life.machine.time.rate, "timer", () => (end(), fn()));
    return { cancel: () => (end(), task.cancel()) };
  }
  return { schedule, sleep: createSleep(schedule) };
}

class SimWorld implements World {
  readonly seed: number;
  readonly random: Prng;
  readonly network: SimNetworkControl;
  readonly #options: WorldOptions;
  readonly #scheduler: Scheduler;
  readonly #links: Links;
  readonly #net: SimNetwork;
  readonly #datagramSockets: SimDatagramSockets = { bound: new Map(), nextPort: 30_000 };
  readonly #hostSeeds: Prng;
  readonly #machines: Machine[] = [];
  readonly #hosts = new Map<string, SimHost>();

  constructor(options: WorldOptions) {
    const root = prng(options.seed);
    this.seed = options.seed;
    this.#options = options;
    this.#scheduler = new Scheduler();
    this.random = root.fork();
    this.#links = new Links(root.fork());
    this.#hostSeeds = root.fork();
    this.#net = new SimNetwork({
      scheduler: this.#scheduler,
      links: this.#links,
      dialTimeoutMs: options.dialTimeoutMs ?? 127_000,
      stallTimeoutMs: options.stallTimeoutMs ?? 925_000,
    });
    this.network = this.#networkControl();
  }

  get nowMs(): number {
    return this.#scheduler.nowMs;
  }

  get executed(): number {
    return this.#scheduler.executed;
  }

  get pendingTimers(): number {
    return this.#machines.reduce((sum, { life }) => sum + (life?.pendingTimers ?? 0), 0);
  }

  host(name: string): SimHost {
    return this.#hosts.getOrInsertComputed(name, () => this.#createHost(name, this.#hosts.size));
  }

  schedule(delayMs: number, fn: () => void): void {
    this.#scheduler.schedule(delayMs, "driver", fn);
  }

  async run(untilMs: number): Promise<void> {
    await this.#scheduler.runUntil(() => false, untilMs);
  }

  runUntil(predicate: () => boolean, limitMs: number): Promise<boolean> {
    return this.#scheduler.runUntil(predicate, limitMs);
  }

  async complete<T>(work: Promise<T>, limitMs = this.nowMs + 60_000): Promise<T> {
    let settled = false;
    const done = (): void => void (settled = true);
    work.then(done, done);
    const inTime = await this.runUntil(() => settled, limitMs);
    if (!inTime) throw new Error(`Not settled by virtual time ${limitMs} ms (seed ${this.seed})`);
    return await work;
  }

  traceHash(): string {
    return this.#scheduler.trace.digest();
  }

  #networkControl(): SimNetworkControl {
    const links = this.#links;
    function block(from: readonly string[], to: readonly string[]): void {
      for (const a of from) for (const b of to) if (a !== b) links.block(a, b);
    }
    return {
      setDefaultLink: (options) => links.setDefault(options),
      setLink: (from, to, options) => links.set(from, to, options),
      resetLinks: () => links.clearOptions(),
      partition(groupA, groupB) {
        block(groupA, groupB);
        block(groupB, groupA);
      },
      partitionOneWay: block,
      clog: (from, to, durationMs) => links.clog(from, to, this.nowMs + durationMs),
      heal: () => links.unblockAll(),
    };
  }

  #createHost(name: string, index: number): SimHost {
    const seeds = this.#hostSeeds.fork();
    const disk = new SimDisk(seeds.fork());
    const programs = new Map<string, SimProgram>();
    const machine: Machine = {
      name,
      index,
      ip: `10.0.${index >> 8}.${index & 255}`,
      time: new DriftingClock(),
      wallOffsetMs: 0,
      stalledUntilMs: 0,
      answering: true,
      life: null,
    };
    this.#machines.push(machine);
    const scheduler = this.#scheduler;
    let platform: Platform | null = null;
    const start = (): Platform => {
      invariant(machine.life === null, `${name} is running already`);
      machine.life = new ProcessLifetime(machine, scheduler, seeds.fork());
      machine.answering = true;
      platform = this.#createPlatform(machine, machine.life, disk, programs);
      return platform;
    };
    start();
    return {
      name,
      get platform() {
        invariant(platform !== null, `${name} has crashed`);
        return platform;
      },
      get running() {
        return machine.life !== null;
      },
      disk,
      diskFaults: disk.faults,
      programs,
      crash(options = {}) {
        const { silent = false, keepDisk = false } = options;
        machine.answering = !silent;
        machine.stalledUntilMs = 0;
        machine.life?.end(silent);
        machine.life = null;
        platform = null;
        disk.crash(keepDisk);
      },
      restart: start,
      stall: (durationMs) => void (machine.stalledUntilMs = scheduler.nowMs + durationMs),
      jumpWallClock: (byMs) => void (machine.wallOffsetMs += byMs),
      setClockRate: (rate) => machine.time.setRate(scheduler.nowMs, rate),
    };
  }

  #createPlatform(
    machine: Machine,
    life: ProcessLifetime,
    disk: SimDisk,
    programs: ReadonlyMap<string, SimProgram>,
  ): Platform {
    const epochMs = this.#options.epochMs ?? defaultEpochMs;
    const monotonic = () => {
      this.#scheduler.clockRead(machine.name);
      return machine.time.at(life.nowMs);
    };
    const clock: Clock = { now: () => Math.floor(epochMs + monotonic() + machine.wallOffsetMs), monotonic };
    const log = createLog({
      component: machine.name,
      level: this.#options.logLevel ?? "warn",
      now: () => epochMs + this.nowMs,
      sink: this.#options.logSink ?? (() => {}),
    });
    return {
      clock,
      timers: createSimTimers(life),
      random: createSimRandom(life.random),
      disk: disk.mount(life),
      network: {
        frames: createSimFrames(life, this.#net),
        streams: createSimStreams(life, this.#net),
        datagrams: createSimDatagrams(life, {
          sockets: this.#datagramSockets,
          links: this.#links,
          scheduler: this.#scheduler,
        }),
        http: {
          serve: async (options) => serveSimHttp(life, this.#net, options, log),
          client: (options) => createSimHttpClient(life, this.#net, options),
        },
      },
      processes: createSimProcesses(life, programs),
      log,
      metrics: createMetrics(),
    };
  }
}

/** Creates a deterministic simulation. Drive it with `run`, `runUntil` or `complete`, one call at a time. */
export function createWorld(options: WorldOptions): World {
  // The platform of an earlier world must not hide an ambient effect in this one.
  serveAmbientFrom(undefined);
  return new SimWorld(options);
}
