import { type ServerDeps, startApiServer } from "../../apiserver/mod.ts";
import { must } from "../../base/assert.ts";
import { omitUndefined } from "../../base/objects.ts";
import { type ControllerManagerConfig, simulatedVolumes } from "../../controllers/mod.ts";
import { type ContainerModel, quantitiesOf, startKubelet } from "../../kubelet/portable.ts";
import type { Component } from "../../platform/mod.ts";
import type { Member } from "../../store/mod.ts";
import type { PodRoutes } from "../operations/machines/mod.ts";
import type { ComponentKind } from "../model/mod.ts";
import type { InstanceContext } from "../wiring/mod.ts";
import {
  apiServerConfig,
  apiTransport,
  connectToStore,
  instanceClient,
  kubeletClients,
  kubeletConfig,
  shutdownRequestsOf,
  simulatedFaultsOf,
  startCloudInstance,
  startControllerManagerInstance,
  startFederationInstance,
  startMachinesInstance,
  startSchedulerInstance,
  startStoreInstance,
} from "../wiring/portable.ts";
import { deleteRemovedNode } from "../operations/control/portable.ts";
import { localCloud } from "../operations/reshape/portable.ts";
import type { SimWorkerPool } from "./worker_pool.ts";

export interface RunningComponent {
  readonly component: Component;
  readonly member?: Member;
  /** Absent for components that report their role to the supervisor or have none. */
  readonly leads?: () => boolean;
}

export interface SimSettings {
  readonly capacity: Readonly<Record<string, string>>;
  /** The labels of each worker. Those of the architecture, the operating system and the host name win over its kubelet's. */
  readonly workerLabels?: readonly Readonly<Record<string, string>>[] | undefined;
  /** Unset by default, so token requests fail, because asynchronous signing would break determinism. */
  readonly tokenKeys?: Parameters<typeof apiServerConfig>[1] | undefined;
  readonly objectRandom?: ServerDeps["objectRandom"];
  readonly readMetrics?: ControllerManagerConfig["readMetrics"];
  /** Applied entries between two snapshots of a store member. */
  readonly snapshotEntries?: number | undefined;
  readonly containerModel?: ContainerModel | undefined;
  /** Makes an abridged simulation write what only a person reads: all Events, Endpoints and the default roles. */
  readonly writesAllObjects?: boolean | undefined;
}

type Start = (
  context: InstanceContext,
  settings: SimSettings,
  workers: SimWorkerPool,
) => Promise<RunningComponent> | RunningComponent;

/** Segments are small, because the simulated disk keeps two copies of every byte in memory. */
const segmentBytes = 256 * 1024;

/** A kubelet sets these labels itself. The others are set through the API, since a kubelet may not set them all. */
const kubeletsOwnLabel = /^(beta\.)?kubernetes\.io\/(arch|os|hostname)$/;

/** Simulated pods have no network, so there is nothing to route. */
const noRoutes: PodRoutes = { open: async () => null, close: async () => {}, admit: async () => {} };

/**
 * The component kinds that the simulator runs, using the live cluster's wiring. The balancer, proxy and etcd gateway
 * are excluded, because simulated connections carry messages rather than bytes and all hosts share one address space.
 */
export const simComponentStarters: Readonly<Partial<Record<ComponentKind, Start>>> = {
  async store(context, { snapshotEntries }) {
    const member = await startStoreInstance(
      context,
      omitUndefined({ segmentBytes, isAllRemote: true, snapshotEntries }),
    );
    return { component: member, member, leads: () => member.status().leaderId === context.instance.name };
  },
  async apiserver(context, { objectRandom, tokenKeys = { privateKeyPem: "", publicKeyPem: "" } }) {
    const config = apiServerConfig(context, tokenKeys);
    return { component: await startApiServer(config, context.platform, connectToStore(context), { objectRandom }) };
  },
  "controller-manager": (context, { readMetrics }) => ({
    component: startControllerManagerInstance(context, { localVolumes: simulatedVolumes, readMetrics }),
  }),
  scheduler(context) {
    const { scheduler } = startSchedulerInstance(context, {}, {});
    return { component: scheduler, leads: () => scheduler.isLeader };
  },
  cloud(context, _settings, workers) {
    const tls = context.identity("controller-manager");
    const client = instanceClient(context, { name: "cloud", tls }, apiTransport(context, { tls }));
    const provider = localCloud(must(context.spec.cloud, "it is planned for a cloud"), {
      readSpec: context.currentSpec,
      faults: context.faults,
      addWorkers: (numbers) => workers.add(numbers),
      async removeWorkers(names) {
        await workers.remove(names);
        for (const name of names) await deleteRemovedNode(client, name);
      },
    });
    return { component: startCloudInstance(context, provider, client) };
  },
  federation: (context) => ({ component: startFederationInstance(context) }),
  kubelet(context, { capacity: common, workerLabels, containerModel }) {
    const config = kubeletConfig(context);
    // Use JSON, because the msgpack codec loads asynchronously, which would break determinism.
    const identity = { name: "kubelet", tls: config.tls };
    const deps = {
      ...kubeletClients(context, config, (transport) => instanceClient(context, identity, transport)),
      ...context.platform,
      containerModel,
      simulatedFaults: simulatedFaultsOf(context.faults),
      shutdownRequests: shutdownRequestsOf(context.faults),
    };
    const capacity = { ...common, ...quantitiesOf(config.size), ...config.capacity };
    const given = Object.entries(workerLabels?.[(context.instance.worker?.number ?? 0) - 1] ?? {});
    const labels = { ...config.labels, ...Object.fromEntries(given.filter(([key]) => kubeletsOwnLabel.test(key))) };
    return { component: startKubelet({ ...config, runtime: "hollow", capacity, labels }, deps) };
  },
  machines(context) {
    const readRequest = () => Promise.reject(new Error("The simulator cannot read certificate requests"));
    return { component: startMachinesInstance(context, noRoutes, { readRequest }) };
  },
};
