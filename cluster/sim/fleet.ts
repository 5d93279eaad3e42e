import { createSimAuthority, type SimHost, type World } from "../../platform/sim/portable.ts";
import type { Member } from "../../store/mod.ts";
import { apiServerPort, type ClusterSpec, type StoredOptions } from "../model/mod.ts";
import { AbridgedControlPlane } from "./abridged/control_plane.ts";
import { type SimKind, SimProcess } from "./process.ts";
import { createObjectRandom, startTimes } from "./repeatable.ts";
import { type SimEnvironment, SimSupervisor } from "./supervisor.ts";

export interface SimMachineSetOptions
  extends
    StoredOptions,
    Pick<SimEnvironment, "containerModel" | "writesAllObjects">,
    Pick<ClusterSpec, "controlPlanes" | "workers" | "timers" | "federation" | "storeOptions" | "cloud" | "nodePrefix">,
    Pick<ClusterSpec, "controlPlaneWorkers">,
    Pick<ClusterSpec, "kubernetesVersion" | "featureGates" | "schedulerProfiles" | "workerNames" | "workerOptions"> {
  readonly capacity: SimEnvironment["capacity"];
  readonly workerLabels?: SimEnvironment["workerLabels"];
  readonly tokenKeys?: SimEnvironment["tokenKeys"];
  readonly readMetrics?: SimEnvironment["readMetrics"];
  readonly snapshotEntries?: number;
  readonly hasFaultyDisks?: boolean;
  /** Lets the world's seed alone decide names, leaders and the phases of timers, as `repeatable.ts` explains. */
  readonly isRepeatable?: boolean;
  /** Runs one apiserver without Raft for all control planes. Those then cannot be changed. */
  readonly isAbridged?: boolean;
  /** Set if several clusters share a world: this one's name, and the second octet of its addresses. */
  readonly among?: { readonly name: string; readonly slice: number };
}

/** All machines of a simulated cluster. */
export class SimMachineSet {
  /** The machine with the control planes. */
  readonly first: SimSupervisor;
  readonly admin: SimHost;
  readonly #site: SimEnvironment;
  readonly #joined: SimSupervisor[] = [];

  constructor(
    world: World,
    {
      capacity,
      workerLabels,
      tokenKeys,
      readMetrics,
      snapshotEntries,
      hasFaultyDisks,
      containerModel,
      writesAllObjects,
      isRepeatable,
      isAbridged,
      among,
      ...shape
    }: SimMachineSetOptions,
  ) {
    const { name, slice } = among ?? { name: "sim", slice: 64 };
    const prefix = among === undefined ? "" : `${name}/`;
    this.admin = world.host(`${prefix}admin`);
    this.#site = {
      world,
      authority: createSimAuthority(name),
      platform: this.admin.platform,
      prefix,
      capacity,
      workerLabels,
      tokenKeys,
      readMetrics,
      snapshotEntries,
      hasFaultyDisks,
      containerModel,
      writesAllObjects,
      ...isRepeatable && {
        objectRandom: createObjectRandom(world.seed),
        startsAtMs: startTimes(world.seed, shape.controlPlanes),
      },
      abridged: isAbridged
        ? new AbridgedControlPlane(world.host(`${prefix}api`), () => this.first.members())
        : undefined,
    };
    // Hosts get their seeds in order, and those of the components must be the same in both kinds of simulation.
    if (isRepeatable) world.host(`${prefix}api`);
    this.first = new SimSupervisor(this.#site, {
      version: 1,
      name,
      clusterId: name,
      ...shape,
      hollowNodes: 0,
      // This only selects pod-network addressing. The kubelets still use the hollow runtime.
      runtime: "container",
      podCidr: `10.${among?.slice ?? 244}.0.0/16`,
      serviceCidr: "10.96.0.0/16",
      slice,
      port: apiServerPort,
    });
  }

  get machines(): readonly SimProcess[] {
    return [this.first, ...this.#joined].flatMap(({ processes }) => processes);
  }

  get ready(): boolean {
    return this.machines.every(({ ready }) => ready);
  }

  members(): Member[] {
    return [this.first, ...this.#joined].flatMap((machine) => machine.members());
  }

  /** Returns the name of the leading machine. If two claim leadership, the one with the higher term wins. */
  leader(kind: SimKind): string | null {
    const leading = this.machines.filter((machine) => machine.kind === kind && machine.leads);
    const term = (machine: SimProcess) => machine.current?.member?.status().term ?? 0;
    return leading.toSorted((a, b) => term(b) - term(a))[0]?.name ?? null;
  }

  /** @throws RangeError */
  machine(name: string): SimProcess {
    const found = this.machines.find((each) => each.name === name);
    if (found !== undefined) return found;
    throw new RangeError(`No machine "${name}": there are ${this.machines.map((each) => each.name).join(", ")}`);
  }

  /** Kills a process, which stays down. If that is `silent`, a worker's containers end with it. */
  kill(name: string, options: { silent?: boolean; keepDisk?: boolean }): void {
    const process = this.machine(name);
    if (options.silent) { for (const each of [this.first, ...this.#joined]) each.notePowerLoss(process); }
    process.powerOff(options);
  }

  /** The machines that have joined the first. */
  get joined(): readonly SimSupervisor[] {
    return this.#joined;
  }

  /** Adds a machine, whose components are not started yet. */
  addMachine(spec: ClusterSpec): SimSupervisor {
    const machine = new SimSupervisor(this.#site, spec);
    this.#joined.push(machine);
    return machine;
  }

  /** Powers off every machine and stops all restarts. */
  end(): void {
    for (const { pool } of [this.first, ...this.#joined]) pool.abandon();
    for (const machine of this.machines) machine.powerOff({});
  }
}
