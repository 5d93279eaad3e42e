import type { KubeObject } from "../../api/meta.ts";
import * as shape from "../../base/validation/shapes.ts";
import { omitUndefined } from "../../base/objects.ts";
import { isAlreadyExists, type RestClient } from "../../client/mod.ts";
import {
  assertNoAsyncLeaks,
  createWorld,
  type SimHost,
  type World,
  type WorldOptions,
} from "../../platform/sim/mod.ts";
import type { Member } from "../../store/mod.ts";
import { instancesOfKind, maxControlPlanes, maxWorkers, timersOf, timerWarnings } from "../model/mod.ts";
import { scaleControlPlanes, scaleWorkers } from "../operations/reshape/mod.ts";
import { autoAdvancingClient } from "./drive_client.ts";
import { SimulationDriver } from "./driver.ts";
import { type Duration, toMilliseconds } from "./duration.ts";
import { SimMachineSet, type SimMachineSetOptions } from "./fleet.ts";
import { callTimeoutMs, defaultCapacity, leaderWaitTimeoutMs, maxSimWorkers, reconfigureTimeoutMs } from "./limits.ts";
import { type Manifest, objectsOf, resourceOf } from "./manifests.ts";
import type { SimMachine } from "./process.ts";
import {
  checkScheduler,
  checkTimersAndZones,
  clusterOptions,
  type ProgramOptions,
  readProgramOptions,
  resolveVersionSettings,
  storedOptions,
} from "../options/mod.ts";
import { parseStoreFlags } from "../host/store/mod.ts";
import { usageError } from "../system/mod.ts";
import { type SimulatedOption, simulatedOptions } from "./simulated_options.ts";
import { SimLifecycle, type Within } from "./lifecycle.ts";
import { MachineSetChanges } from "./fleet_changes.ts";

/** The options of `up` mean what they do in a live cluster, and have the same defaults. */
export interface SimOptions extends Pick<ProgramOptions, SimulatedOption> {
  /** The seed that, together with the program's actions, determines everything that happens. */
  readonly seed: number;
  /** The capacity of every node. The default is 4 CPUs, 8 GiB and 110 pods. */
  readonly capacity?: Readonly<Record<string, string>>;
  /** Receives the components' log lines, stamped with virtual time. */
  readonly onLog?: (line: string) => void;
  /** Default "info". */
  readonly logLevel?: NonNullable<WorldOptions["logLevel"]>;
}

/** A machine name (`apiserver-0`, `worker-2`), or the current leader of a kind. */
export type ChaosTarget =
  | string
  | { readonly kind: "store" | "controller-manager" | "scheduler"; readonly leader: true };

export interface SimChaos {
  /**
   * Kills the process, losing unsynced data unless `keepDisk` is set. `silent` simulates a power loss, which peers
   * detect only by timeouts, and which ends a worker's containers. It stays down until `restart`.
   * Resolves with the machine's name.
   */
  kill(target: ChaosTarget, options?: { silent?: boolean; keepDisk?: boolean }): Promise<string>;
  /** Ends the process at once, and leaves it to the supervisor to restart it. Resolves with the machine's name. */
  crash(target: ChaosTarget): Promise<string>;
  /** Restarts a killed machine with its surviving disk. It does nothing to a running one. */
  restart(name: string): Promise<void>;
  /** Freezes the machine for the duration, while its clocks keep running. */
  pause(target: ChaosTarget, duration: Duration): Promise<string>;
  /**
   * Sets wall clocks forward or back. Monotonic clocks and `clock.nowMs` are unaffected.
   * @param names the machines, by default all
   */
  stepClock(direction: "forward" | "back", by: Duration, names?: readonly string[]): void;
  /** Drops all traffic between `names` and the other machines. */
  partition(names: readonly string[]): void;
  /** Ends every partition. */
  heal(): void;
  /**
   * Checks for leaks by keeping the current faults for two to five intervals. Rejects if this isolate's pending timers,
   * abort listeners or waiting promises grow in every interval after the first.
   */
  hold(interval: Duration): Promise<void>;
}

export interface SimClock {
  /** Virtual milliseconds since the world began. */
  readonly nowMs: number;
  advance(duration: Duration): Promise<void>;
}

export interface SimCounts {
  readonly controlPlanes?: number;
  readonly workers?: number;
}

/** A whole cluster in one isolate on virtual time. Each awaited call advances the simulation until it completes. */
export interface SimCluster extends AsyncDisposable {
  readonly seed: number;
  /** The administrator's client, which uses all apiservers. */
  readonly client: RestClient;
  readonly clock: SimClock;
  readonly chaos: SimChaos;
  readonly machines: readonly SimMachine[];
  /** Creates each object, or merges it into the existing one. */
  apply(manifest: Manifest): Promise<void>;
  /** Waits for `deploy/web`, `ds/NAME`, `sts/NAME`, `rs/NAME`, `pod/NAMESPACE/NAME`, `node/worker-1`. */
  ready(target: string, options?: Within): Promise<void>;
  /** Polls `check` every 50 ms until it returns true. An API error counts as false. */
  until(check: () => boolean | Promise<boolean>, options?: Within): Promise<void>;
  /** Simulates `cluster scale`. Resolves when the new instances are ready and the removed ones are gone. */
  scale(counts: SimCounts): Promise<void>;
  /** Simulates `join` on another machine. Resolves when its Node, which has this name, is Ready. */
  join(node: string): Promise<void>;
  /** Simulates `upgrade` on every machine: a new supervisor replaces each process in turn. */
  upgrade(): Promise<void>;
  /** Returns a client that uses only the named apiserver. */
  clientOf(apiServer: string): RestClient;
  /** Returns the running store members. */
  members(): Member[];
  /** Returns a hash of the run, which is the same for the same seed and program in any process. */
  traceHash(): string;
}

function checkCounts({ controlPlanes = 3, workers = 3 }: SimCounts, workersMax: number): void {
  if (!Number.isInteger(controlPlanes) || controlPlanes % 2 === 0 || controlPlanes > maxControlPlanes) {
    throw new RangeError(`Invalid controlPlanes ${controlPlanes}: must be an odd number up to ${maxControlPlanes}`);
  }
  if (!Number.isInteger(workers) || workers < 1 || workers > workersMax) {
    throw new RangeError(`Invalid workers ${workers}: must be a whole number from 1 to ${workersMax}`);
  }
}

/** @throws RangeError for the seed and the counts, and CliError for any other option */
export async function readSimOptions(options: SimOptions): Promise<SimMachineSetOptions> {
  const { seed, capacity = defaultCapacity } = options;
  if (!Number.isSafeInteger(seed)) throw new RangeError(`Invalid seed ${seed}: must be a whole number`);
  const counts = { controlPlanes: Number(options.controlPlanes ?? 3), workers: Number(options.workers ?? 3) };
  checkCounts(counts, maxWorkers);
  const table = Object.fromEntries(simulatedOptions.map((name) => [name, clusterOptions[name]]));
  const values = readProgramOptions("Cluster.sim", options, table, {
    seed: shape.number,
    capacity: shape.map(shape.text),
    onLog: shape.callback,
    logLevel: shape.oneOf(["debug", "info", "warn", "error"]),
  });
  checkTimersAndZones(values);
  const { kubernetesVersion, featureGates, timers = "fast", schedulerConfig } = values;
  for (const warning of timerWarnings(timersOf(timers, values.timerOverrides))) console.warn(`warning: ${warning}`);
  const schedulerProfiles = schedulerConfig === undefined
    ? undefined
    : await (await import("../compat/scheduler/mod.ts")).readSchedulerProfiles(schedulerConfig, console.warn);
  checkScheduler({ ...values, schedulerProfiles });
  if (schedulerProfiles?.some(({ userPlugins = [], extenders = [] }) => userPlugins.length + extenders.length > 0)) {
    throw usageError(`Cannot use ${schedulerConfig}: the simulator runs no extenders and no plug-ins of your own`);
  }
  return {
    ...storedOptions(values),
    ...resolveVersionSettings({ kubernetesVersion, featureGates }, console.warn),
    ...omitUndefined({ schedulerProfiles }),
    ...counts,
    storeOptions: parseStoreFlags(values),
    timers,
    capacity,
  };
}

/** Starts a simulated cluster. Resolves when every component serves and every node is Ready. */
export async function startSimCluster(options: SimOptions): Promise<SimCluster> {
  const settings = await readSimOptions(options);
  const { seed, onLog, logLevel = "info" } = options;
  const world = createWorld({ seed, ...(onLog === undefined ? {} : { logSink: onLog, logLevel }) });
  const fleet = new SimMachineSet(world, settings);
  const cluster = new Simulation(world, new SimulationDriver(world), fleet);
  await cluster.start();
  return cluster;
}

export class Simulation implements SimCluster {
  readonly client: RestClient;
  readonly clock: SimClock;
  readonly chaos: SimChaos;
  readonly #world: World;
  readonly #fleet: SimMachineSet;
  readonly #changes: MachineSetChanges;
  readonly #lifecycle: SimLifecycle;
  readonly #driver: SimulationDriver;
  readonly #admin: SimHost;
  readonly #client: RestClient;

  constructor(world: World, driver: SimulationDriver, fleet: SimMachineSet) {
    this.#world = world;
    this.#driver = driver;
    this.#fleet = fleet;
    this.#admin = fleet.admin;
    this.#client = this.#fleet.first.adminAccess().client;
    this.#changes = new MachineSetChanges(fleet);
    this.#lifecycle = new SimLifecycle(driver, fleet, this.#client);
    this.client = autoAdvancingClient(this.#client, this.#driver, callTimeoutMs);
    this.clock = {
      get nowMs() {
        return world.nowMs;
      },
      advance: (duration) => this.#driver.advance(toMilliseconds(duration)),
    };
    this.chaos = this.#chaos();
  }

  get seed(): number {
    return this.#world.seed;
  }

  get machines(): readonly SimMachine[] {
    return this.#fleet.machines;
  }

  start(): Promise<void> {
    return this.#lifecycle.start();
  }

  async apply(manifest: Manifest): Promise<void> {
    for (const object of await objectsOf(manifest)) {
      await this.#driver.drive(() => this.#applyOne(object), callTimeoutMs, `apply ${object.metadata?.name}`);
    }
  }

  async #applyOne(object: KubeObject): Promise<void> {
    const info = resourceOf(object);
    const { name = "", namespace: own } = object.metadata ?? {};
    const namespace = info.namespaced ? own ?? "default" : undefined;
    const namespaced = namespace === undefined ? object : { ...object, metadata: { ...object.metadata, namespace } };
    try {
      await this.#client.create(info, namespaced);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      await this.#client.patch(info, omitUndefined({ name, namespace }), "merge", namespaced);
    }
  }

  ready(target: string, options: Within = {}): Promise<void> {
    return this.#lifecycle.ready(target, options);
  }

  until(check: () => boolean | Promise<boolean>, options: Within = {}): Promise<void> {
    return this.#lifecycle.until(check, options);
  }

  async scale({ controlPlanes, workers }: SimCounts): Promise<void> {
    checkCounts(omitUndefined({ controlPlanes, workers }), maxSimWorkers);
    await this.#driver.drive(
      async () => {
        if (controlPlanes !== undefined) await this.#changes.reshape((it) => scaleControlPlanes(it, controlPlanes));
        if (workers !== undefined) await this.#changes.reshape((it) => scaleWorkers(it, workers, { force: false }));
      },
      reconfigureTimeoutMs,
      "scale",
    );
  }

  async join(node: string): Promise<void> {
    await this.#driver.drive(() => this.#changes.join(node), reconfigureTimeoutMs, `join ${node}`);
    await this.ready(`node/${node}`);
  }

  async upgrade(): Promise<void> {
    await this.#driver.drive(() => this.#changes.upgrade(), reconfigureTimeoutMs, "upgrade");
  }

  clientOf(apiServer: string): RestClient {
    const { first } = this.#fleet;
    const { name } = this.#fleet.machine(apiServer);
    const instance = instancesOfKind(first.spec, "apiserver").find((each) => each.name === name);
    if (instance === undefined) throw new RangeError(`${apiServer} is no apiserver`);
    return autoAdvancingClient(first.client("admin", [instance.address]), this.#driver, callTimeoutMs);
  }

  members(): Member[] {
    return this.#fleet.members();
  }

  traceHash(): string {
    return this.#world.traceHash();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#lifecycle[Symbol.dispose]();
  }

  /** Runs an external action on the simulation, with the tripwires installed and without advancing time. */
  async #inWorld<T>(what: string, act: () => Promise<T>): Promise<T> {
    return await this.#driver.drive(act, callTimeoutMs, what);
  }

  async #nameOf(target: ChaosTarget): Promise<string> {
    if (typeof target === "string") return this.#fleet.machine(target).name;
    let name = this.#fleet.leader(target.kind);
    if (name === null) {
      await this.until(() => (name = this.#fleet.leader(target.kind)) !== null, { within: leaderWaitTimeoutMs });
    }
    return this.#fleet.machine(name ?? "").name;
  }

  #chaos(): SimChaos {
    const { network } = this.#world;
    return {
      kill: async (target, options = {}) => {
        const name = await this.#nameOf(target);
        await this.#inWorld(`kill ${name}`, async () => this.#fleet.kill(name, options));
        return name;
      },
      crash: async (target) => {
        const name = await this.#nameOf(target);
        await this.#inWorld(`crash ${name}`, async () => this.#fleet.machine(name).exit(1));
        return name;
      },
      restart: (name) => this.#inWorld(`restart ${name}`, async () => this.#fleet.machine(name).powerOn()),
      pause: async (target, duration) => {
        const name = await this.#nameOf(target);
        this.#fleet.machine(name).stall(toMilliseconds(duration));
        return name;
      },
      stepClock: (direction, by, names) => {
        const all = [...this.machines.map(({ name }) => name), this.#admin.name];
        for (const name of names?.map((each) => this.#fleet.machine(each).name) ?? all) {
          this.#world.host(name).jumpWallClock((direction === "forward" ? 1 : -1) * toMilliseconds(by));
        }
      },
      partition: (names) => {
        for (const name of names) this.#fleet.machine(name);
        const others = [...this.machines.map(({ name }) => name), this.#admin.name].filter((name) =>
          !names.includes(name)
        );
        network.partition(names, others);
      },
      heal: () => network.heal(),
      hold: (interval) => assertNoAsyncLeaks(this.#world, () => this.clock.advance(interval)),
    };
  }
}
