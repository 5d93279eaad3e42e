/** Gives each replica a ServiceAccount of its own, so that the API and its flow control treat it as they treat a pod. */
import type { KubeObject } from "../../../api/meta.ts";
import { clusterRoleBindings, namespaces, serviceAccounts } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/mod.ts";
import * as limits from "./limits.ts";

/** The accounts are administrators. Deleting the namespace removes them and their binding. @returns a token for each */
export async function createAccounts(
  namespace: string,
  names: readonly string[],
  client: RestClient,
): Promise<string[]> {
  const { uid = "" } = (await client.create<KubeObject>(namespaces, { metadata: { name: namespace } })).metadata ?? {};
  await client.create<KubeObject & { roleRef: unknown; subjects: unknown }>(clusterRoleBindings, {
    metadata: { name: namespace, ownerReferences: [{ apiVersion: "v1", kind: "Namespace", name: namespace, uid }] },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
    subjects: names.map((name) => ({ kind: "ServiceAccount", namespace, name })),
  });
  return await Promise.all(names.map(async (name) => {
    await client.create<KubeObject>(serviceAccounts, { metadata: { name, namespace } });
    const { status } = await client.createSubresource<{ status: { token: string } }>(
      serviceAccounts,
      { name, namespace, subresource: "token" },
      {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenRequest",
        spec: { expirationSeconds: limits.tokenSeconds },
      },
    );
    return status.token;
  }));
}

export function kubeconfigText({ name, url, ca, token }: Record<"name" | "url" | "ca" | "token", string>): string {
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: { server: url, "certificate-authority-data": btoa(ca) } }],
    users: [{ name, user: { token } }],
  });
}
