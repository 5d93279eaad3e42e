/**
 * Manages the ServiceAccount that the hub uses in a member, so that the hub never stores a user's credentials. A token
 * is rotated by replacing its ServiceAccount, the only way to revoke one that is not bound to a Secret.
 */
import type { ClusterRole, ClusterRoleBinding, Namespace, Secret, ServiceAccount } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  clusterRoleBindings,
  clusterRoles,
  namespaces,
  type ResourceInfo,
  secrets,
  serviceAccounts,
} from "../../../api/resources.ts";
import { isAlreadyExists, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { credentialsNamespace as namespace } from "../../../federation/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { scaledTimeout } from "../../system/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

const rbac = "rbac.authorization.k8s.io";
/** How long to wait for the member's token controller before assuming that there is none. */
const tokenControllerMs = 3_000;
/** The token lifetime to request. The member's apiserver may grant a shorter one. */
const requestedTokenSeconds = 10 * 365 * 24 * 3_600;

export interface AccountToken {
  /** The name of the ServiceAccount. */
  readonly holder: string;
  readonly token: string;
  /** An RFC 3339 timestamp. If absent, the token is valid for as long as the account exists. */
  readonly expiresAt?: string;
}

/** The name includes the hub's ID, so that a cluster can join and leave several federations independently. */
export function accountName({ clusterId }: Pick<ClusterSpec, "clusterId">, member: string): string {
  return `karmada-${member}-${clusterId.slice(0, 8)}`;
}

/**
 * Creates the ServiceAccount, ClusterRole and binding if they are missing. The role owns the other objects.
 * @param renews creates a new ServiceAccount even if one exists. Both work until {@linkcode revokeOtherTokens}.
 */
export async function createAccount(
  member: RestClient,
  { name, renews }: { readonly name: string; readonly renews: boolean },
  platform: Platform,
): Promise<AccountToken> {
  const role = await getOrCreate<ClusterRole>(member, clusterRoles, {
    metadata: { name },
    rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }, { nonResourceURLs: ["*"], verbs: ["get"] }],
  });
  const ownerReferences = [{ apiVersion: `${rbac}/v1`, kind: "ClusterRole", name, uid: role.metadata?.uid ?? "" }];
  const binding = await getOrCreate<ClusterRoleBinding>(member, clusterRoleBindings, {
    metadata: { name, ownerReferences },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
  });
  const accountNames = accountNamesOf(binding);
  const latest = accountNames.at(-1);
  const holder = latest !== undefined && !renews ? latest : `${name}-${platform.random.int(2 ** 30).toString(36)}`;
  // Bind the ServiceAccount before creating it, so that a retry can find one that a killed command left behind.
  if (holder !== latest) await bind(member, name, [...accountNames, holder]);
  const metadata = { name: holder, namespace, ownerReferences };
  await getOrCreate<Namespace>(member, namespaces, { metadata: { name: namespace } });
  await getOrCreate<ServiceAccount>(member, serviceAccounts, { metadata });
  await getOrCreate<Secret>(member, secrets, {
    metadata: { ...metadata, annotations: { "kubernetes.io/service-account.name": holder } },
    type: "kubernetes.io/service-account-token",
  });
  const encoded = await poll(
    platform,
    { timeoutMs: scaledTimeout(tokenControllerMs), intervalMs: 25 },
    async () => (await member.get<Secret>(secrets, holder, namespace)).data?.["token"],
  );
  return { holder, ...encoded ? { token: atob(encoded) } : await requestToken(member, holder) };
}

/** Deletes all ServiceAccounts except `holder`. The `member` client must not be authenticated as one of them. */
export async function revokeOtherTokens(member: RestClient, name: string, holder: string): Promise<void> {
  const others = accountNamesOf(await member.get(clusterRoleBindings, name)).filter((each) => each !== holder);
  for (const other of others) {
    for (const info of [serviceAccounts, secrets]) await member.delete(info, other, namespace).catch(nullIfNotFound);
  }
  if (others.length > 0) await bind(member, name, [holder]);
}

function accountNamesOf({ subjects = [] }: ClusterRoleBinding): string[] {
  return subjects.filter((each) => each.kind === "ServiceAccount" && each.namespace === namespace).map(({ name }) =>
    name
  );
}

async function bind(member: RestClient, name: string, holders: readonly string[]): Promise<void> {
  const subjects = holders.map((holder) => ({ kind: "ServiceAccount", name: holder, namespace }));
  await member.patch(clusterRoleBindings, { name }, "merge", { subjects });
}

async function requestToken(member: RestClient, name: string): Promise<Omit<AccountToken, "holder">> {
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

/** Deletes only the ClusterRole, so that the account can remove itself. The garbage collector deletes the rest. */
export async function removeAccount(member: RestClient, name: string): Promise<void> {
  await member.delete(clusterRoles, name, undefined, { propagationPolicy: "Background" }).catch(nullIfNotFound);
}

/** Creates the object, or adopts a leftover of the same name so that the garbage collector does not delete it. */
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
