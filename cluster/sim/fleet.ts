import { isAlreadyExists } from "../../client/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { createSimAuthority, type SimHost, type World } from "../../platform/sim/mod.ts";
import type { Member } from "../../store/mod.ts";
import { applySpec, waitForComponents } from "../operations/control/mod.ts";
import {
  awaitPodCidr,
  joinedMachineSpec,
  makeNode,
  objectsForJoining,
  sharedSpec,
  workerNumberOf,
} from "../operations/machines/mod.ts";
import { apiServerPort, type ClusterSpec, type StoredOptions } from "../model/mod.ts";
import { applySpecChange, type ReconfigureContext, replaceComponents } from "../operations/reshape/mod.ts";
import { AbridgedControlPlane } from "./abridged/control_plane.ts";
import { callTimeoutMs } from "./limits.ts";
import { type SimKind, SimProcess } from "./process.ts";
import { createObjectRandom, startTimes } from "./repeatable.ts";
import { type SimEnvironment, SimSupervisor } from "./supervisor.ts";

export interface SimMachineSetOptions
  extends
    StoredOptions,
    Pick<ClusterSpec, "controlPlanes" | "workers" | "timers" | "federation" | "storeOptions">,
    Pick<ClusterSpec, "kubernetesVersion" | "featureGates" | "schedulerProfiles" | "workerNames" | "workerOptions"> {
  readonly capacity: SimEnvironment["capacity"];
  readonly workerLabels?: SimEnvironment["workerLabels"];
  readonly tokenKeys?: SimEnvironment["tokenKeys"];
  readonly readMetrics?: SimEnvironment["readMetrics"];
  readonly snapshotEntries?: number;
  readonly hasFaultyDisks?: boolean;
  /** Lets the world's seed alone decide names, leaders and the phases of timers, as `repeatable.ts` explains. */
  readonly isRepeatable?: boolean;
  /** Runs one apiserver without Raft for all control planes. The cluster's machines then cannot be changed. */
  readonly isAbridged?: boolean;
  /** Set if several clusters share a world: this one's name, and the second octet of its addresses. */
  readonly among?: { readonly name: string; readonly slice: number };
}

/** The prefix of the machines' addresses, which only identify them and are never dialed. */
const machinePrefix = "192.168.0";

/** All machines of a simulated cluster, and the commands that change them. */
export class SimMachineSet {
  /** The machine with the control planes. */
  readonly first: SimSupervisor;
  readonly admin: SimHost;
  readonly #site: SimEnvironment;
  readonly #joined: SimSupervisor[] = [];
  /** The counterpart of a live cluster's reshape lock. */
  readonly #reshapeMutex = new Mutex();

  constructor(
    world: World,
    {
      capacity,
      workerLabels,
      tokenKeys,
      readMetrics,
      snapshotEntries,
      hasFaultyDisks,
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

  /** Runs one of the live cluster's changes, such as `scaleWorkers`. */
  reshape(change: (reshaping: ReconfigureContext) => Promise<void>, machine = this.first): Promise<void> {
    return this.#reshapeMutex.run(async () => {
      const { control } = machine;
      await applySpec(control, callTimeoutMs);
      const client = machine.client(machine.spec.joined?.node ?? "admin");
      const logLine = (line: string) => control.platform.log.info(line);
      await change({ ...control, spec: machine.spec, client, waitMs: callTimeoutMs, report: logLine });
      // Simulated joined machines have no balancer, so they need the current control-plane count.
      for (const each of this.#joined) each.spec = { ...each.spec, controlPlanes: this.first.spec.controlPlanes };
    });
  }

  /** Upgrades one machine after the other, the control planes first. */
  async upgrade(): Promise<void> {
    for (const machine of [this.first, ...this.#joined]) {
      await this.reshape((reshaping) => replaceComponents(reshaping, machine.handOver(), true), machine);
    }
  }

  /** Simulates `join` after it has its certificate: registers a Node, gets a pod range, and starts components. */
  join(node: string): Promise<void> {
    return this.reshape(async (reshaping) => {
      const { platform } = this.#site;
      if (node === "admin" || this.machines.some(({ name }) => name === node)) {
        throw new RangeError(`The name "${node}" is taken`);
      }
      const listen = `${machinePrefix}.1`;
      await applySpecChange(reshaping, { listen });
      for (const [info, object] of objectsForJoining("", sharedSpec(reshaping.spec))) {
        await reshaping.client.create(info, object).catch((error) => isAlreadyExists(error) || Promise.reject(error));
      }
      const client = this.first.client(node);
      await makeNode(client, { name: node, address: `${machinePrefix}.${this.#joined.length + 2}` }, platform);
      const number = workerNumberOf(await awaitPodCidr(client, node, platform));
      const { name, port } = reshaping.spec;
      const joined = { node, number, server: `${listen}:${port}` };
      const machine = new SimSupervisor(
        this.#site,
        joinedMachineSpec(sharedSpec(reshaping.spec), { name, port, joined }),
      );
      this.#joined.push(machine);
      machine.startAll();
      await waitForComponents(machine.control, machine.pool.statuses().map(({ name }) => name), callTimeoutMs);
    });
  }

  /** Powers off every machine and stops all restarts. */
  end(): void {
    for (const { pool } of [this.first, ...this.#joined]) pool.abandon();
    for (const machine of this.machines) machine.powerOff({});
  }
}
