import { configMaps, namespaces, serviceCidrs, services } from "../../api/resources.ts";
import { formatUtcDate } from "../../api/legacy_tokens.ts";
import { ApiError } from "../../api/status.ts";
import type { KubeObject } from "../../api/meta.ts";
import { loopbackUser } from "../authn/user.ts";
import type { ServerConfig } from "../config.ts";
import { addressAt } from "../registry/cidr.ts";
import { create } from "../registry/create.ts";
import type { WriteDeps } from "../registry/writing.ts";

type Deps = WriteDeps & { readonly config: ServerConfig };

const systemNamespaces = ["default", "kube-system", "kube-public", "kube-node-lease"] as const;

/** Creates the system namespaces and other initial objects. Idempotent, so it runs at every start. */
export async function createBootstrapObjects(registry: Deps): Promise<void> {
  for (const name of systemNamespaces) await createNamespace(registry, name);
  const range = { metadata: { name: "kubernetes" }, spec: { cidrs: registry.cidrs.map(({ text }) => text) } };
  // Records when legacy token usage tracking began, for the unused token cleaner (KEP-2799).
  const tracking = {
    metadata: { name: "kube-apiserver-legacy-service-account-token-tracking" },
    data: { since: formatUtcDate(registry.clock.now()) },
  };
  await Promise.all([
    createIfMissing(registry, configMaps, "kube-system", tracking),
    createIfMissing(registry, serviceCidrs, "", range),
    createKubernetesService(registry),
  ]);
}

export async function createNamespace(registry: Deps, name: string): Promise<void> {
  await createIfMissing(registry, namespaces, "", { apiVersion: "v1", kind: "Namespace", metadata: { name } });
}

export async function createKubernetesService(registry: Deps): Promise<void> {
  await createIfMissing(registry, services, "default", kubernetesService(registry));
}

/** Builds the selectorless `kubernetes` Service, which has the first address of the service CIDR. */
function kubernetesService(registry: Deps): KubeObject {
  const address = addressAt(registry.cidrs[0], 1);
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: "kubernetes",
      namespace: "default",
      labels: { component: "apiserver", provider: "kubernetes" },
    },
    spec: {
      type: "ClusterIP",
      clusterIP: address,
      clusterIPs: [address],
      ports: [{ name: "https", protocol: "TCP", port: 443, targetPort: registry.config.advertise.port }],
    },
  };
  return service;
}

async function createIfMissing(
  registry: Deps,
  info: typeof namespaces,
  namespace: string,
  object: KubeObject,
): Promise<void> {
  const strategy = registry.strategy(info);
  if (strategy.cache.get(namespace, object.metadata?.name ?? "") !== undefined) return;
  try {
    await create(registry, { user: loopbackUser, dryRun: false, warnings: [] }, strategy, namespace, object);
  } catch (error) {
    if (!(error instanceof ApiError) || error.reason !== "AlreadyExists") throw error;
  }
}
