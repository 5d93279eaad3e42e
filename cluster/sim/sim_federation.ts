import { loadParser } from "../../api/cel/parse.ts";
import { loadRegexEngine } from "../../api/cel/patterns.ts";
import { hasCondition } from "../../api/conditions.ts";
import { must } from "../../base/assert.ts";
import { type Cluster, clusters, registrationObjects } from "../../federation/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { watermarkPath } from "../host/store_client/mod.ts";
import { apiServerUrls, hubControllers } from "../model/mod.ts";
import { SimulationDriver } from "./driver.ts";
import { SimMachineSet, type SimMachineSetOptions } from "./fleet.ts";
import { defaultCapacity } from "./limits.ts";
import { type SimCluster, type SimOptions, Simulation } from "./sim_cluster.ts";

export interface SimFederationOptions extends Pick<SimOptions, "seed" | "onLog" | "logLevel"> {
  /** The number of members, named member1, member2 and so on, in zones zone1, zone2 and so on. Defaults to 3. */
  readonly members?: number;
  /** The number of control planes by cluster name, including "hub". Defaults to 1. */
  readonly controlPlanes?: Readonly<Record<string, number>>;
  /** Creates cheap members with no nodes and few controllers, which store objects but run nothing. */
  readonly isNodeless?: boolean;
}

/** A hub and its members in one world. A machine's name begins with its cluster's: `member1/store-0`. */
export interface SimFederation extends AsyncDisposable {
  readonly hub: SimCluster;
  readonly members: ReadonlyMap<string, SimCluster>;
  /** Drops all traffic between the hub and these members, until any cluster's `chaos.heal()`. */
  cutOff(members: readonly string[]): void;
  /** Delays the traffic between the hub and a member in both directions. */
  slowDown(member: string, delayMs: number): void;
  /** Copies a single-control-plane cluster's store. Call the result, with the cluster powered off, to restore it. */
  backUp(cluster: string): () => void;
  register(member: string): Promise<void>;
}

/** Resolves when every member is Ready in the hub. */
export async function startSimFederation(options: SimFederationOptions): Promise<SimFederation> {
  const { seed, onLog, logLevel = "info", members: count = 3, controlPlanes = {}, isNodeless = false } = options;
  // Preload the modules that the hub's CRDs need, because loading takes real time.
  await Promise.all([loadParser(), loadRegexEngine()]);
  const world = createWorld({ seed, ...(onLog === undefined ? {} : { logSink: onLog, logLevel }) });
  const driver = new SimulationDriver(world);
  function create(
    name: string,
    index: number,
    shape: Pick<SimMachineSetOptions, "workers" | "controllers" | "federation">,
  ) {
    const among = { name, slice: 64 + index };
    const fleet = new SimMachineSet(world, {
      ...shape,
      among,
      controlPlanes: controlPlanes[name] ?? 1,
      timers: "fast",
      capacity: defaultCapacity,
    });
    return { name, fleet, cluster: new Simulation(world, driver, fleet) };
  }
  const first = create("hub", 0, {
    workers: 0,
    controllers: hubControllers,
    federation: { role: "hub", members: [] },
  });
  const hub = first.cluster;
  const shape = isNodeless ? { workers: 0, controllers: ["namespace", "pvc-protection"] } : { workers: 1 };
  const members = Array.from({ length: count }, (_, i) => create(`member${i + 1}`, i + 1, shape));
  const all = [hub, ...members.map(({ cluster }) => cluster)];
  await Promise.all(all.map((cluster) => cluster.start()));

  async function register(name: string): Promise<void> {
    const index = members.findIndex((each) => each.name === name);
    const machine = must(members[index], `${name} is a member`).fleet.first;
    const credentials = { endpoints: apiServerUrls(machine.spec), tls: machine.identity("admin") };
    const { cluster, secret } = registrationObjects({ name, zones: [`zone${index + 1}`], credentials });
    // With several control planes, the hub is ready before its leader has installed the CRDs.
    await hub.until(async () => Boolean(await hub.client.list(clusters)));
    await hub.apply(secret);
    await hub.client.create(clusters, cluster);
  }
  for (const { name } of members) await register(name);
  await hub.until(async () =>
    (await hub.client.list<Cluster>(clusters)).items.every((each) =>
      hasCondition(each, "Ready") && each.status?.nodeSummary
    )
  );

  const byName = new Map<string, SimCluster>(members.map(({ name, cluster }) => [name, cluster]));
  const hostsOf = ({ machines }: SimCluster) => machines.map(({ name }) => name);
  const hostsOfMember = (name: string) => hostsOf(must(byName.get(name), `${name} is a member`));
  return {
    hub,
    members: byName,
    cutOff: (names) => world.network.partition(hostsOf(hub), names.flatMap(hostsOfMember)),
    slowDown(member, delayMs) {
      for (const hubHost of hostsOf(hub)) {
        for (const memberHost of hostsOfMember(member)) {
          world.network.setLink(hubHost, memberHost, { delayMs });
          world.network.setLink(memberHost, hubHost, { delayMs });
        }
      }
    },
    backUp(cluster) {
      const { disk } = world.host(`${cluster}/store-0`);
      // Copy the watermark too, or the store would reject its older log.
      const { spec } = must([first, ...members].find(({ name }) => name === cluster), `${cluster} exists`).fleet.first;
      const directories = ["data/store-0", watermarkPath(".", spec, "store-0").replace(/\/[^/]*$/, "")];
      const copies = directories.map((directory) => [directory, disk.copyFiles(directory)] as const);
      return () => copies.forEach(([directory, files]) => disk.replaceFiles(directory, files));
    },
    register,
    async [Symbol.asyncDispose]() {
      for (const cluster of all) await cluster[Symbol.asyncDispose]();
    },
  };
}
