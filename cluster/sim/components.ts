import { startApiServer } from "../../apiserver/mod.ts";
import { omitUndefined } from "../../base/objects.ts";
import { startKubelet } from "../../kubelet/mod.ts";
import type { Component } from "../../platform/mod.ts";
import type { Member } from "../../store/mod.ts";
import type { PodRoutes } from "../operations/machines/mod.ts";
import type { ComponentKind } from "../model/mod.ts";
import {
  apiServerConfig,
  apiTransport,
  componentClient,
  connectMembers,
  type InstanceContext,
  kubeletConfig,
  startControllerManagerInstance,
  startFederationInstance,
  startMachinesInstance,
  startSchedulerInstance,
  startStoreInstance,
} from "../wiring/mod.ts";

/** A component that was started. */
export interface Running {
  readonly component: Component;
  /** The store member, if the component is one. */
  readonly member?: Member;
  /** Absent for what reports its role to the supervisor, or has none. */
  readonly leads?: () => boolean;
}

export interface SimSettings {
  /** The capacity of every node. */
  readonly capacity: Readonly<Record<string, string>>;
  /** Signatures end in an order that no seed decides, so by default a request for a token gets an error. */
  readonly tokenKeys?: Parameters<typeof apiServerConfig>[1] | undefined;
  /** Applied entries between two snapshots of a store member. */
  readonly snapshotEntries?: number | undefined;
}

type Start = (context: InstanceContext, settings: SimSettings) => Promise<Running> | Running;

/** Small: the simulated disk holds every byte of every member twice. */
const segmentBytes = 256 * 1024;

/** Simulated pods have no network, so there is nothing to route. */
const noRoutes: PodRoutes = { open: async () => null, close: async () => {}, admit: async () => {} };

/**
 * The kinds that the simulator runs, by the live cluster's wiring. The balancer, the proxy and the etcd gateway are not among
 * them: simulated connections carry whole messages and not bytes, and all hosts share one address space.
 */
export const simulatedKinds: Readonly<Partial<Record<ComponentKind, Start>>> = {
  async store(context, { snapshotEntries }) {
    const member = await startStoreInstance(
      context,
      omitUndefined({ segmentBytes, isAllRemote: true, snapshotEntries }),
    );
    return { component: member, member, leads: () => member.status().leaderId === context.instance.name };
  },
  async apiserver(context, { tokenKeys = { privateKeyPem: "", publicKeyPem: "" } }) {
    const config = apiServerConfig(context, tokenKeys);
    return { component: await startApiServer(config, context.platform, connectMembers(context)) };
  },
  "controller-manager": (context) => ({ component: startControllerManagerInstance(context, {}) }),
  scheduler(context) {
    const { scheduler } = startSchedulerInstance(context, {}, {});
    return { component: scheduler, leads: () => scheduler.isLeader };
  },
  federation: (context) => ({ component: startFederationInstance(context) }),
  kubelet(context, { capacity }) {
    const config = kubeletConfig(context);
    // JSON: the msgpack codec is loaded on first use by the event loop, at a moment that no seed decides.
    const client = componentClient("kubelet", apiTransport(context, { tls: config.tls }), "json");
    return { component: startKubelet({ ...config, runtime: "hollow", capacity }, { client, ...context.platform }) };
  },
  machines(context) {
    const readRequest = () => Promise.reject(new Error("The simulator cannot read certificate requests"));
    return { component: startMachinesInstance(context, noRoutes, { readRequest }) };
  },
};
