/** A cluster in the simulator, with the real components on virtual time. */
import { storageClasses } from "../../../api/resources.ts";
import { defaultStorageClass } from "../../../api/volume_binding.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { applyFaultChange, type FaultableCluster, faultKinds } from "../../../cluster/host/faults/mod.ts";
import { parseStoreFlags } from "../../../cluster/host/store/portable.ts";
import {
  apiServerUrls,
  type ClusterSpec,
  instancesOf,
  isShapeField,
  memberDetail,
  memberRole,
  storeClientAddresses,
  timersOf,
} from "../../../cluster/model/mod.ts";
import { objectListers } from "../../../cluster/operations/control/portable.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { applyNodeSettings, readCloudRequest } from "../../../cluster/operations/lifecycle/portable.ts";
import {
  formatCpus,
  formatMemory,
  resolveVersionSettings,
  storedOptions,
  storeOptionNames,
} from "../../../cluster/options/portable.ts";
import { whyFaultsNeedFull } from "../../../cluster/sim/abridged/coverage.ts";
import { simComponentStarters } from "../../../cluster/sim/components.ts";
import { SimulationDriver } from "../../../cluster/sim/driver.ts";
import { SimFaultEnforcer } from "../../../cluster/sim/faults.ts";
import { SimMachineSet } from "../../../cluster/sim/fleet.ts";
import { SimLifecycle } from "../../../cluster/sim/lifecycle.ts";
import { maxSimWorkers } from "../../../cluster/sim/limits.ts";
import { firstUidOf } from "../../../cluster/sim/repeatable.ts";
import { simulatedOptions } from "../../../cluster/sim/simulated_options.ts";
import { machineBootMs } from "../../../cluster/sim/worker_pool.ts";
import type { ContainerModel } from "../../../kubelet/portable.ts";
import { createWorld, type World } from "../../../platform/sim/portable.ts";
import { simulatedNodeSize } from "../../input/limits.ts";
import { apiUsers } from "../clients/api_users.ts";
import { connectAddresses, storeUsers } from "../clients/store_users.ts";
import { isStoreNemesis } from "../experiment_file/steps.ts";
import type { ClusterDescription, Step, Variant } from "../experiment_file/types.ts";
import { readModelledMetrics } from "./modelled_metrics.ts";
import { startOwnBalancer } from "./own_balancer.ts";
import { inProcessFaults, type ProgramModel, type SimulationFacts, type Subject } from "./subject.ts";

/** The fields of `cluster` that the simulator follows, and those that only say how a live cluster runs. */
const followedFields: readonly string[] = [
  ...simulatedOptions,
  "cloud",
  "minWorkers",
  "maxWorkers",
  "nodes",
  "nodeCpus",
  "nodeMemory",
  "nodePods",
  "nodeResources",
];
export const liveFields: readonly string[] = [
  "name",
  "wait",
  "runtime",
  "proxyMode",
  "port",
  "ports",
  "images",
  "addons",
  "registry",
];

/** Returns why the simulator cannot stand for this cluster. */
export function virtualProblems({ request, given }: ClusterDescription): string[] {
  const { workers, nodes = [], schedulerProfiles = [] } = request;
  const others = given.filter((name) => ![...followedFields, ...liveFields].includes(name));
  return [
    ...others.map((name) =>
      `the simulator has no ${name}${name === "hollowNodes" ? ", but all its workers are simulated" : ""}`
    ),
    ...workers < 1 || workers > maxSimWorkers ? [`the simulator takes 1 to ${maxSimWorkers} workers`] : [],
    ...nodes.some(({ isHollow, options = {} }) => isHollow || !Object.keys(options).every(isShapeField))
      ? ["the simulator's nodes take no hollow, mounts, podPidsLimit, evictionHard or seccompDefault"]
      : [],
    ...schedulerProfiles.some(({ userPlugins = [], extenders = [] }) => userPlugins.length + extenders.length > 0)
      ? ["the simulator runs no extenders and no plug-ins of your own"]
      : [],
  ];
}

/**
 * Returns the cluster as faults see it: with the addresses of a pod network, but simulated pods, and only the components
 * that the simulator runs. The links of the balancer are those of the run's own clients.
 */
export function withSimulatedPods(spec: ClusterSpec): Pick<FaultableCluster, "spec" | "instances"> {
  const instances = instancesOf(spec).filter(({ kind }) => kind in simComponentStarters || kind === "balancer");
  return { spec: { ...spec, runtime: "hollow" }, instances };
}

export function simulatedCapacity(
  { nodeCpus = simulatedNodeSize.cpuMillis, nodeMemory = simulatedNodeSize.memoryBytes }: UpRequest,
): Record<string, string> {
  return { cpu: `${formatCpus(nodeCpus)}`, memory: formatMemory(nodeMemory), pods: "110" };
}

/** An abridged simulation has met a fault that only the full one can stand for. The message says which. */
export class NeedsFullSimulation extends Error {
  override readonly name = "NeedsFullSimulation";
}

/** Returns why a file needs the full simulation, as far as that shows before it runs, or null. */
export function whyFileNeedsFull({ cluster, traffic, setup = [], steps }: Variant): string | null {
  const measured = traffic.find(({ kind }) => kind !== "service" && kind !== "ingress" && kind !== "workload");
  if (measured !== undefined) return `the run has ${measured.kind} traffic`;
  if (storeOptionNames.some((name) => cluster?.given.includes(name))) return "the file sets an option of the store";
  if (needsFaultyDisks([...setup, ...steps])) return "a fault may reach a disk";
  return null;
}

function needsFaultyDisks(steps: readonly Step[]): boolean {
  return steps.some((step) =>
    isStoreNemesis(step) || step.kind === "fault" && faultKinds[step.request.verb].needsFaultyDisks
  );
}

export interface VirtualOptions {
  readonly isAbridged?: boolean | undefined;
  /** Lets autoscalers see the usage that the pods' annotations state. */
  readonly hasMetrics?: boolean;
  /** The entries between two snapshots of the store, which free its log. */
  readonly snapshotEntries?: number;
  /** Makes it a cluster for a person to explore: programs run, no object is left out, and nodes have their own range. */
  readonly model?: ContainerModel & ProgramModel;
}

export interface VirtualSubject extends Subject {
  readonly simulation: SimulationFacts;
  /** A caller that paces virtual time runs this instead of calling `drive`. */
  readonly world: World;
}

/** The faults of an abridged subject may throw {@linkcode NeedsFullSimulation}. */
export async function virtualSubject(
  request: UpRequest,
  steps: readonly Step[],
  seed: number,
  { isAbridged = false, hasMetrics = false, snapshotEntries, model }: VirtualOptions = {},
): Promise<VirtualSubject> {
  const world = createWorld({ seed });
  const { controlPlanes, workers, timers, schedulerProfiles, nodes = [] } = request;
  const hasFaultyDisks = needsFaultyDisks(steps);
  const fleet: SimMachineSet = new SimMachineSet(world, {
    ...storedOptions(request),
    ...resolveVersionSettings(request),
    ...omitUndefined({
      schedulerProfiles,
      snapshotEntries,
      workerNames: request.workerNames,
      controlPlaneWorkers: request.controlPlaneWorkers,
      cloud: readCloudRequest(request),
    }),
    workerOptions: Object.fromEntries(nodes.flatMap(({ options }, i) => options ? [[i + 1, options]] : [])),
    workerLabels: nodes.map(({ labels }) => labels),
    controlPlanes,
    workers,
    timers,
    // Members can come to differ only if a disk fails, so only then are their hashes compared by default.
    storeOptions: { ...!hasFaultyDisks && { corruptCheckMs: 0 }, ...omitUndefined(parseStoreFlags(request)) },
    capacity: simulatedCapacity(request),
    hasFaultyDisks,
    ...model && { containerModel: model, writesAllObjects: true, nodePrefix: "192.168" },
    isRepeatable: true,
    isAbridged,
    readMetrics: hasMetrics ? (path) => readModelledMetrics(path, client, platform.clock) : undefined,
  });
  const driver = new SimulationDriver(world);
  await using stack = new AsyncDisposableStack();
  await stack.use(new SimLifecycle(driver, fleet, fleet.first.adminAccess().client)).start();
  const { first: supervisor, admin: { platform } } = fleet;
  const { spec } = supervisor;
  const { client, transport } = supervisor.adminAccess();
  const tls = supervisor.identity("admin");
  const drive = <T>(work: () => Promise<T>) => driver.drive(work, Number.MAX_SAFE_INTEGER / 2, "the experiment");
  await drive(async () => {
    await client.create(storageClasses, defaultStorageClass);
    await applyNodeSettings(spec, nodes, client);
  });
  // The autoscaler changes the spec.
  const topologies = new WeakMap<ClusterSpec, ReturnType<typeof withSimulatedPods>>();
  const topology = () => topologies.getOrInsertComputed(supervisor.spec, withSimulatedPods);
  const cluster: FaultableCluster = {
    get spec() {
      return topology().spec;
    },
    get instances() {
      return topology().instances;
    },
    states: async () =>
      supervisor.pool.statuses().map((status) => {
        const process = supervisor.processesByInstance.get(status.name);
        const member = process?.current?.member;
        if (member === undefined) return { ...status, role: process?.leads ? "leader" : "" };
        const own = member.status();
        return { ...status, role: memberRole(own), detail: memberDetail(own, member.raftStatus()) };
      }),
    ...objectListers(client),
  };
  const enforcer = new SimFaultEnforcer(world, supervisor, fleet.admin);
  const changeFaults = inProcessFaults(enforcer, { ...cluster, client }, platform, topology);
  const cleanUp = stack.move();
  return {
    system: "virtual",
    world,
    isShared: false,
    simulation: {
      programs: model,
      isAbridged,
      machineBootMs: spec.cloud?.workers ? machineBootMs[timers] : undefined,
      hasFlawlessDisks: !hasFaultyDisks,
      firstUidOf: (info, namespace, name) => firstUidOf(seed, info, `${namespace}/${name}`),
    },
    platform,
    client,
    transport,
    cluster,
    dial: null,
    isSimulated: () => true,
    async changeFaults(change) {
      if (isAbridged && change?.kind === "add") {
        const { table } = await changeFaults(null);
        const reason = whyFaultsNeedFull(applyFaultChange(table, change, platform.clock.now()), spec);
        if (reason !== null) throw new NeedsFullSimulation(reason);
      }
      return await changeFaults(change);
    },
    registers: (kind) =>
      kind === "api"
        ? apiUsers(apiServerUrls(spec), tls, platform)
        : storeUsers(connectAddresses(storeClientAddresses(spec), platform), platform),
    balancer() {
      const apiServers = cluster.instances.filter(({ kind }) => kind === "apiserver");
      const backends = apiServers.map(({ name, address }) => ({ name, url: address }));
      return startOwnBalancer({ backends, tls, timers: timersOf(spec.timers, spec.timerOverrides).balancer }, platform);
    },
    connectStore: () => connectAddresses(storeClientAddresses(spec), platform),
    drive,
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
