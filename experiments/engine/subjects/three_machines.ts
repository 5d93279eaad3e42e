/** A cluster on three machines that are network namespaces. Machine N is the target `control-plane-N`. */
import { resolve } from "node:path";
import { createRestClient, createTransport } from "../../../client/mod.ts";
import { clusterPaths, ensureHome } from "../../../cluster/directory/mod.ts";
import {
  type ComponentState,
  type FaultableCluster,
  type FaultEnforcer,
  type FaultTable,
  namesIn,
} from "../../../cluster/host/faults/mod.ts";
import type { ClusterSpec } from "../../../cluster/model/mod.ts";
import { objectListers } from "../../../cluster/operations/control/mod.ts";
import { failedError } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { apiUsers } from "../clients/api_users.ts";
import { requestTimeoutMs } from "../clients/limits.ts";
import { hasBecomeLeader, type MemberLogEvent } from "../recording/rows.ts";
import { apiPort, type Machine, MachineNetwork, removeMachines } from "./machines.ts";
import { readMemberLogEvents } from "./member_log.ts";
import { inProcessFaults, type Subject } from "./subject.ts";

/** The environment variable that passes the parent command's network namespace to the experiment's process. */
export const outerNetworkVariable = "SAUROPOD_OUTER_NETWORK";

export function ownNetwork(): string {
  return Deno.readLinkSync("/proc/self/ns/net");
}

/** Whether this process was given a network namespace, in which it may create a bridge. */
export function hasOwnNetwork(): boolean {
  const outer = Deno.env.get(outerNetworkVariable);
  return outer !== undefined && outer !== ownNetwork();
}

/** Locks the machines' directory, and removes what a run that was killed has left there. @throws CliError */
export async function claimDirectory(): Promise<{ directory: string; lock: Deno.FsFile }> {
  // The leading dot keeps this from colliding with a cluster name.
  const directory = resolve(await ensureHome(), ".machine-loss");
  const lock = await Deno.open(`${directory}.lock`, { create: true, write: true, mode: 0o600 });
  if (!await lock.tryLock(true)) throw failedError("Another machine-loss experiment is running, or still cleaning up");
  await removeMachines(directory);
  return { directory, lock };
}

/** @param signal aborts the machines' commands @throws CliError unless the process has a network of its own */
export async function machinesSubject(
  { spec, instances }: Pick<FaultableCluster, "spec" | "instances">,
  signal: AbortSignal,
  platform: Platform,
): Promise<Subject> {
  if (!hasOwnNetwork()) throw failedError("Machines are made only in a network namespace that chaos run has created");
  await using stack = new AsyncDisposableStack();
  const { directory, lock } = await claimDirectory();
  stack.use(lock);
  const network = stack.use(await MachineNetwork.make(directory, signal));
  const machines = await network.addCluster("--control-planes", "1", "--addons", "none", "--timers", spec.timers);
  const members = await Promise.all(machines.map(async (machine, i) => {
    const own: ClusterSpec = JSON.parse(await Deno.readTextFile(`${machine.directory}/${clusterPaths.spec}`));
    const log = (sinceWallMs: number) => readMemberLogEvents(own, sinceWallMs, machine.directory);
    return { name: `store-${i}`, machine, log, timers: own.timers };
  }));
  const urls = machines.map(({ address }) => `https://${address}:${apiPort}`);
  const tls = machines[0].tls();
  const transport = createTransport({ endpoints: urls, tls, requestTimeoutMs }, platform);
  stack.defer(() => transport.close());
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-experiment" });
  const power = new PowerSwitches(new Map(members.map(({ name, machine }) => [name, machine])), platform);
  const cluster: FaultableCluster = {
    // `up` replaces timers that are too fast for a network.
    spec: { ...spec, timers: members[0]?.timers ?? spec.timers, name: "machines", workers: machines.length },
    instances: instances.filter(({ kind }) => kind === "store"),
    // A machine's supervisor can only be asked by starting a command on it, which is too slow to time an election.
    states: () =>
      Promise.all(members.map(async ({ name, machine, log }): Promise<ComponentState> => {
        if (power.isOff(machine)) return { name, pid: null, role: "", state: "off" };
        const leads = (await log(0)).slice(-1).some(hasBecomeLeader);
        return { name, pid: 0, role: leads ? "leader" : "", state: "ready" };
      })),
    ...objectListers(client),
  };
  const changeFaults = inProcessFaults(power, { ...cluster, client }, platform);
  const cleanUp = stack.move();
  return {
    system: "live",
    title: "three machines",
    // Each state is parsed from the logs of the members.
    rolePeriodMs: 1_000,
    isShared: false,
    platform,
    client,
    transport,
    cluster,
    dial: null,
    isSimulated: () => true,
    changeFaults: async (change) => ({ ...await changeFaults(change), appliedAtMs: power.lostAtMs }),
    registers: () => apiUsers(urls, tls, platform),
    async memberLog(sinceWallMs): Promise<MemberLogEvent[]> {
      const logs = await Promise.all(members.map(({ log }) => log(sinceWallMs)));
      return logs.flat().sort((a, b) => a.atMs - b.atMs);
    },
    drive: (work) => work(),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** Switches a machine off for as long as the table of faults has its member of the store off. */
class PowerSwitches implements FaultEnforcer {
  readonly #byMember: ReadonlyMap<string, Machine>;
  readonly #platform: Platform;
  readonly #off = new Set<Machine>();
  /** When the link of a machine last went down, on the wall clock. */
  lostAtMs: number | undefined;

  constructor(byMember: ReadonlyMap<string, Machine>, platform: Platform) {
    this.#byMember = byMember;
    this.#platform = platform;
  }

  isOff(machine: Machine): boolean {
    return this.#off.has(machine);
  }

  async prepare(table: FaultTable): Promise<ReadonlySet<string>> {
    const wanted = namesIn(table, "component", "off");
    for (const [name, machine] of this.#byMember) {
      if (wanted.has(name) && !this.isOff(machine)) await this.#switchOff(machine);
      else if (!wanted.has(name) && this.isOff(machine)) await this.#switchOn(machine);
    }
    return wanted;
  }

  /** No component learns of the table, so nothing is left to do afterwards. */
  async enforce(): Promise<void> {}

  /** The link goes down before the processes die, so that nobody sees a connection close. */
  async #switchOff(machine: Machine): Promise<void> {
    this.#off.add(machine);
    await machine.setLink("down");
    this.lostAtMs = this.#platform.clock.now();
    await machine.killProcesses();
  }

  async #switchOn(machine: Machine): Promise<void> {
    const { code, stderr } = await machine.powerOn();
    if (code !== 0) throw failedError(`Machine ${machine.name} did not start again:\n${stderr}`);
    this.#off.delete(machine);
    if (this.#off.size === 0) await machine.untilSurvivesAnyLoss();
  }
}
