/** The clients and watchers of traffic to the API. They use ConfigMaps in a new namespace, on all apiservers. */
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps, namespaces, nodes } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { type ClosableTransport, createTransport, isNotFound, type RestClient } from "../../../client/mod.ts";
import { apiServerUrls, balancerUrl, type ClusterSpec, isRootless } from "../../../cluster/model/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import type { GuestRules } from "./guest_rules.ts";
import { apiRegisters } from "./api_registers.ts";
import {
  balancedConnections,
  type Connections,
  restClientOver,
  singleConnection,
  withoutOverflow,
} from "./connections.ts";
import * as limits from "./limits.ts";
import type { RegisterUsers } from "./users.ts";
import { watchConfigMaps } from "./watchers.ts";

interface ApiClients {
  readonly clients: readonly RestClient[];
  readonly pinned: readonly RestClient[];
  readonly connections: Connections;
  close(): void;
}

/** Returns users that know all apiservers, and move between them by themselves. */
export function apiUsers(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform): RegisterUsers {
  return usersOver(connect(urls, tls, platform), platform, { leavesObjects: false });
}

/** Returns users of somebody's cluster, which has one address. */
export function guestUsers(
  connect: (options: { requestTimeoutMs: number }) => ClosableTransport,
  guest: GuestRules,
  platform: Platform,
): RegisterUsers {
  const transport = connect({ requestTimeoutMs: limits.requestTimeoutMs });
  const client = restClientOver(transport);
  const clients = {
    clients: [client],
    pinned: [client],
    connections: singleConnection(client),
    close: transport.close,
  };
  return usersOver(clients, platform, { leavesObjects: true, guest });
}

interface NamespaceOptions {
  /** Saves the wait for the namespace's deletion, if the subject's disposal removes it. */
  readonly leavesObjects: boolean;
  readonly guest?: GuestRules | undefined;
}

/** Returns users that know only the balancer, as those of a kubeconfig do. */
export async function balancedUsers(
  connect: () => ClosableTransport,
  { apiServers, ...options }: NamespaceOptions & { readonly apiServers: number },
  platform: Platform,
): Promise<RegisterUsers> {
  const connectOnce = () => withoutOverflow(connect(), platform);
  const connections = await balancedConnections(connectOnce, apiServers);
  // The load has connections of its own, because a heavy one would use up the streams that the probes need.
  const ofLoad = await balancedConnections(connectOnce, apiServers);
  const close = () => [connections, ofLoad].forEach((each) => each[Symbol.dispose]());
  return usersOver({ clients: ofLoad.kept, pinned: connections.kept, connections, close }, platform, options);
}

function usersOver(
  { clients, pinned, connections, close }: ApiClients,
  platform: Platform,
  { leavesObjects, guest }: NamespaceOptions,
): RegisterUsers {
  const namespace = `chaos-${platform.random.uuid().slice(0, 8)}`;
  const admin = must(connections.kept[0], "there is a connection");
  return {
    clients: clients.map((client) => apiRegisters(client, namespace)),
    async watchers() {
      await admin.create<KubeObject>(namespaces, { metadata: { ...guest?.metadata, name: namespace } });
      const from = (await admin.list(configMaps, { namespace })).metadata.resourceVersion ?? "";
      return pinned.map((client) => ({ from, ...watchConfigMaps(client, namespace) }));
    },
    // No replay: the watch cache keeps only a window of history, and the watchers already cover the apiservers.
    replay: () => Promise.resolve(null),
    probing: { namespace, connections },
    close: async () => leavesObjects ? close() : await cleanUp(namespace, admin, platform).finally(close),
  };
}

/** The host reaches a rootless cluster through one port forward, which leads to the balancer. */
export function reachableApiUrls(spec: ClusterSpec): string[] {
  return apiServerUrls(spec).map((url) => isRootless(spec) ? balancerUrl(spec) : url);
}

/**
 * Creates clients that each start on a different apiserver and fail over: `clients` for the load and `pinned` for
 * watchers. `connections` is for everything else.
 */
function connect(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform): ApiClients {
  const options = { tls, requestTimeoutMs: limits.requestTimeoutMs };
  const rotated = (i: number) => [...urls.slice(i), ...urls.slice(0, i)];
  // Makes each transport start with its first endpoint instead of a random one.
  const first = { ...platform, random: { next: () => platform.random.next(), int: () => 0 } };
  const transports = [...urls, ...urls, ""].map((_, i) => {
    return createTransport({ ...options, endpoints: rotated(i % urls.length) }, first);
  });
  const clients: RestClient[] = transports.map(restClientOver);
  const admin = clients.pop();
  if (admin === undefined) throw new Error("unreachable: there is always one transport");
  return {
    clients: clients.slice(0, urls.length),
    pinned: clients.slice(urls.length),
    connections: singleConnection(admin),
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
