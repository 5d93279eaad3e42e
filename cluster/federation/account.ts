/** The ServiceAccount in a member as which the hub acts, so that the hub stores no user's own credentials. */
import type { ClusterRole, ClusterRoleBinding, Namespace, Secret, ServiceAccount } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  clusterRoleBindings,
  clusterRoles,
  namespaces,
  type ResourceInfo,
  secrets,
  serviceAccounts,
} from "../../api/resources.ts";
import { isAlreadyExists, nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { credentialsNamespace as namespace } from "../../federation/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { stretched } from "../deadlines.ts";
import type { ClusterSpec } from "../model/spec.ts";

const rbac = "rbac.authorization.k8s.io";
/** How long the member's token controller may take before it is assumed to have none. */
const tokenControllerMs = 3_000;
/** The member's apiserver may grant less. */
const requestedTokenSeconds = 10 * 365 * 24 * 3_600;

export interface AccountToken {
  readonly token: string;
  /** RFC 3339; absent: it is valid for as long as the account exists. */
  readonly expiresAt?: string;
}

/** It has the hub's ID in it, so that a cluster can be a member of several federations and leave one. */
export function accountName({ clusterId }: Pick<ClusterSpec, "clusterId">, member: string): string {
  return `karmada-${member}-${clusterId.slice(0, 8)}`;
}

/** Creates what is missing of the account, its ClusterRole and their binding. The role owns the others. */
export async function createAccount(member: RestClient, name: string, platform: Platform): Promise<AccountToken> {
  const role = await getOrCreate<ClusterRole>(member, clusterRoles, {
    metadata: { name },
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }, { nonResourceURLs: ["*"], verbs: ["get"] }],
  });
  const ownerReferences = [{ apiVersion: `${rbac}/v1`, kind: "ClusterRole", name, uid: role.metadata?.uid ?? "" }];
  const metadata = { name, namespace, ownerReferences };
  await getOrCreate<Namespace>(member, namespaces, { metadata: { name: namespace } });
  await getOrCreate<ServiceAccount>(member, serviceAccounts, { metadata });
  await getOrCreate<ClusterRoleBinding>(member, clusterRoleBindings, {
    metadata: { name, ownerReferences },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", name, namespace }],
  });
  await getOrCreate<Secret>(member, secrets, {
    metadata: { ...metadata, annotations: { "kubernetes.io/service-account.name": name } },
    type: "kubernetes.io/service-account-token",
  });
  const encoded = await poll(
    platform,
    { timeoutMs: stretched(tokenControllerMs), intervalMs: 25 },
    async () => (await member.get<Secret>(secrets, name, namespace)).data?.["token"],
  );
  return encoded ? { token: atob(encoded) } : await requestToken(member, name);
}

async function requestToken(member: RestClient, name: string): Promise<AccountToken> {
  const { status } = await member.createSubresource<{ status: { token: string; expirationTimestamp: string } }>(
    serviceAccounts,
    { name, namespace, subresource: "token" },
    {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: { expirationSeconds: requestedTokenSeconds },
    },
  );
  return { token: status.token, expiresAt: status.expirationTimestamp };
}

/** One request, so that the account can remove itself: it ends its rights, and the garbage collector deletes the rest. */
export async function removeAccount(member: RestClient, name: string): Promise<void> {
  await member.delete(clusterRoles, name, undefined, { propagationPolicy: "Background" }).catch(nullIfNotFound);
}

/** What is left of an earlier account of the name gets the new owner, or the garbage collector would delete it. */
async function getOrCreate<T extends KubeObject>(client: RestClient, info: ResourceInfo, object: T): Promise<T> {
  const { name = "", namespace, ownerReferences } = object.metadata ?? {};
  try {
    return await client.create(info, object);
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
    const target = { name, ...namespace === undefined ? {} : { namespace } };
    return await client.patch<T>(info, target, "merge", { metadata: { ownerReferences } });
  }
}
