/** The objects that a test server in mode `full` has before it is ready. */
import type { ClusterRole, Node, ServiceCIDR } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { defaultStorageClass } from "../../../api/volume_binding.ts";
import { isAlreadyExists, type RestClient } from "../../../client/mod.ts";
import { pollUntil } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

const systemNamespaces = ["default", "kube-node-lease", "kube-public", "kube-system"];

/**
 * Creates the default StorageClass, and waits for the controllers' first writes. Otherwise a test's first pod could
 * lack its ServiceAccount, and `explore` would take those writes for the operator's.
 */
export async function createInitialObjects(client: RestClient, platform: Platform, signal: AbortSignal): Promise<void> {
  await client.create(resources.storageClasses, defaultStorageClass).catch((error) => {
    if (!isAlreadyExists(error)) throw error;
  });
  async function list<T extends KubeObject>(info: resources.ResourceInfo, ...names: string[]): Promise<readonly T[]> {
    const lists = names.map((name) => client.list<T>(info, { fieldSelector: `metadata.name=${name}` }));
    return (await Promise.all(lists)).flatMap(({ items }) => items);
  }
  async function isInEachNamespace(info: resources.ResourceInfo, name: string): Promise<boolean> {
    const found = new Set((await list(info, name)).map(({ metadata }) => metadata?.namespace));
    return systemNamespaces.every((namespace) => found.has(namespace));
  }
  const checks: Record<string, () => Promise<boolean>> = {
    "the default ServiceAccounts": () => isInEachNamespace(resources.serviceAccounts, "default"),
    "the root CA's ConfigMaps": () => isInEachNamespace(resources.configMaps, "kube-root-ca.crt"),
    "the aggregated roles": async () =>
      (await list<ClusterRole>(resources.clusterRoles, "admin", "edit", "view")).every(({ rules }) => rules?.length),
    "the ServiceCIDR": async () =>
      (await list<ServiceCIDR>(resources.serviceCidrs, "kubernetes"))
        .every(({ metadata, status }) => metadata?.finalizers?.length && status?.conditions?.length),
    "the nodes": async () =>
      (await client.list<Node>(resources.nodes, { labelSelector: hollowNodeLabel })).items.every((node) =>
        node.metadata?.annotations?.["node.alpha.kubernetes.io/ttl"] !== undefined &&
        !node.spec?.taints?.some(({ key }) => key === "node.kubernetes.io/not-ready")
      ),
  };
  for (const [description, check] of Object.entries(checks)) {
    await pollUntil(platform, { description, timeoutMs: 60_000, intervalMs: 10, signal }, check);
  }
}
