/** The clients and watchers of traffic to the API. They use ConfigMaps in a new namespace, on all apiservers. */
import type { KubeObject } from "../../../api/meta.ts";
import { configMaps, namespaces, nodes } from "../../../api/resources.ts";
import { createRestClient, createTransport, isNotFound, type RestClient } from "../../../client/mod.ts";
import { apiServerUrls, balancerUrl, type ClusterSpec, isRootless } from "../../../cluster/model/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import { apiRegisters } from "./api_registers.ts";
import * as limits from "./limits.ts";
import { startProbes } from "./probes.ts";
import type { RegisterUsers } from "./users.ts";
import { watchConfigMaps } from "./watchers.ts";

export function apiUsers(urls: readonly string[], tls: Partial<TlsIdentity>, platform: Platform): RegisterUsers {
  const namespace = `chaos-${platform.random.uuid().slice(0, 8)}`;
  const { clients, pinned, admin, close } = connect(urls, tls, platform);
  return {
    clients: clients.map((client) => apiRegisters(client, namespace)),
    async watchers() {
      await admin.create<KubeObject>(namespaces, { metadata: { name: namespace } });
      const from = (await admin.list(configMaps, { namespace })).metadata.resourceVersion ?? "";
      return pinned.map((client) => ({ from, ...watchConfigMaps(client, namespace) }));
    },
    // No replay: the watch cache keeps only a window of history, and the watchers already cover the apiservers.
    replay: () => Promise.resolve(null),
    startProbes: (kind) => startProbes({ kind, namespace, nodeName: namespace }, { ...platform, client: admin }),
    close: () => cleanUp(namespace, admin, platform).finally(close),
  };
}

/** The host reaches a rootless cluster through one port forward, which leads to the balancer. */
export function reachableApiUrls(spec: ClusterSpec): string[] {
  return apiServerUrls(spec).map((url) => isRootless(spec) ? balancerUrl(spec) : url);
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
