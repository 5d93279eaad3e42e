import { poll } from "../../../platform/async/mod.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps, namespaces, nodes } from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { createRestClient, createTransport, isNotFound } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { apiServerUrls } from "../../../cluster/model/topology.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import { adminTls } from "../../../cluster/host/access/api_access.ts";
import { readElectionLease } from "../../../cluster/host/access/election_lease.ts";
import type { ComponentKind } from "../../../cluster/model/components.ts";
import { requireScheduler } from "../../../cluster/options/mod.ts";
import { balancerUrl } from "../../../cluster/model/addresses.ts";
import { type ClusterSpec, isRootless } from "../../../cluster/model/spec.ts";
import { apiRegisters } from "../clients/api_registers.ts";
import { type Election, FaultInjector } from "./fault_injector.ts";
import type { Scenario } from "./scenarios.ts";
import * as limits from "../clients/limits.ts";
import { startProbes } from "../clients/probes.ts";
import type { RegisterUsers, SystemUnderTest } from "./subject.ts";
import { watchConfigMaps } from "../clients/watchers.ts";

const electedKinds: Readonly<Partial<Record<Scenario, ComponentKind>>> = {
  "scheduler-kill": "scheduler",
  "controller-kill": "controller-manager",
};

/** Returns a subject that tests a cluster through its API, by writing and watching ConfigMaps on all apiservers. */
export function apiSubject(spec: ClusterSpec, platform: Platform): SystemUnderTest {
  const { clock, timers } = platform;
  const { users, namespace, admin, close } = apiClientsAndWatchers(reachableApiUrls(spec), adminTls(spec), platform);
  const faultInjector = new FaultInjector(spec, platform);
  return {
    ...users,
    title: "sauropod, through the API",
    timers: spec.timers,
    awaitRecovery: () => faultInjector.awaitRecovery(),
    inject: (scenario, draw, signal) => faultInjector.inject(scenario, electionOf(scenario, admin), draw, signal),
    async probes(scenario) {
      if (electedKinds[scenario] === undefined) return null;
      if (scenario === "scheduler-kill") requireScheduler(spec);
      const kind = scenario === "scheduler-kill" ? "bind" : "reconcile";
      return await startProbes({ kind, namespace, nodeName: namespace }, { client: admin, clock, timers });
    },
    async close() {
      await faultInjector.healAll();
      await cleanUp(namespace, admin, platform);
      close();
    },
  };
}

/** Returns the clients and watchers of a subject. They use ConfigMaps in a new namespace on the given apiservers. */
export function apiClientsAndWatchers(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform) {
  const namespace = `chaos-${platform.random.uuid().slice(0, 8)}`;
  const { clients, pinned, admin, close } = connect(urls, tls, platform);
  const users: Pick<SystemUnderTest, "clients" | "watchers" | "replay"> = {
    clients: clients.map((client) => apiRegisters(client, namespace)),
    async watchers() {
      await admin.create<KubeObject>(namespaces, { metadata: { name: namespace } });
      const from = (await admin.list(configMaps, { namespace })).metadata.resourceVersion ?? "";
      return pinned.map((client) => ({ from, ...watchConfigMaps(client, namespace) }));
    },
    // No replay: the watch cache keeps only a window of history, and the watchers already cover the apiservers.
    replay: () => Promise.resolve(null),
  };
  return { users, namespace, admin, close };
}

/** Like {@linkcode apiClientsAndWatchers}, but `close` also removes the namespace. */
export function apiUsers(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform): RegisterUsers {
  const { users, namespace, admin, close } = apiClientsAndWatchers(urls, tls, platform);
  return { ...users, close: () => cleanUp(namespace, admin, platform).finally(close) };
}

/** The host reaches a rootless cluster through one port forward, which leads to the balancer. */
export function reachableApiUrls(spec: ClusterSpec): string[] {
  return apiServerUrls(spec).map((url) => isRootless(spec) ? balancerUrl(spec) : url);
}

function electionOf(scenario: Scenario, client: RestClient): Election | null {
  const kind = electedKinds[scenario];
  if (kind === undefined) return null;
  const read = () => readElectionLease(kind, client);
  return {
    holder: async () => (await read())?.holderIdentity ?? "",
    async successor(sinceWall) {
      const spec = await read();
      return (parseTime(spec?.renewTime ?? "") ?? 0) > sinceWall ? spec?.holderIdentity ?? "" : "";
    },
  };
}

/**
 * Creates clients that each start on a different apiserver and fail over: `clients` for the load and `pinned` for
 * watchers. `admin` is for everything else.
 */
function connect(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform) {
  const options = { tls, requestTimeoutMs: limits.requestTimeoutMs };
  const rotated = (i: number) => [...urls.slice(i), ...urls.slice(0, i)];
  // Makes each transport start with its first endpoint instead of a random one.
  const first = { ...platform, random: { next: () => platform.random.next(), int: () => 0 } };
  const transports = [...urls, ...urls, ""].map((_, i) => {
    return createTransport({ ...options, endpoints: rotated(i % urls.length) }, first);
  });
  const clients: RestClient[] = transports.map((transport) =>
    createRestClient(transport, { encoding: "json", userAgent: "sauropod-chaos" })
  );
  const admin = clients.pop();
  if (admin === undefined) throw new Error("unreachable: there is always one transport");
  return {
    clients: clients.slice(0, urls.length),
    pinned: clients.slice(urls.length),
    admin,
    close: () => transports.forEach((transport) => transport.close()),
  };
}

/** Removes the experiment's objects; waits until the namespace is gone. Never throws: there may be nothing to remove. */
async function cleanUp(namespace: string, client: RestClient, platform: Platform): Promise<void> {
  await client.delete(nodes, namespace).catch(() => {});
  await client.delete(namespaces, namespace).catch(() => {});
  const isGone = () => client.get(namespaces, namespace).then(() => false, isNotFound);
  await poll(platform, { timeoutMs: limits.cleanUpMs, intervalMs: 50 }, isGone);
}
