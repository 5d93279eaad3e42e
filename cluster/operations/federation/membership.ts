/** Registers members in the hub. */
import type { Secret } from "../../../api/gen/types.ts";
import { namespaces, secrets } from "../../../api/resources.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { nullIfNotFound, type RestClient, type TransportOptions } from "../../../client/mod.ts";
import {
  type Cluster,
  clusterIdOf,
  clusters,
  credentialsNamespace,
  registrationObjects,
} from "../../../federation/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminTls } from "../../host/access/mod.ts";
import { failedError, notReadyError, scaledTimeout } from "../../system/mod.ts";
import { balancerUrl, type ClusterSpec } from "../../model/mod.ts";
import {
  clusterNameOf,
  federationCommand,
  memberSpecOf,
  requireHub,
  requireSpec,
  zoneOf,
} from "../../directory/mod.ts";
import { accountName, createAccount, removeAccount, revokeOtherTokens } from "./account.ts";
import { lockFederation, managedMembersOf } from "./hub_state.ts";
import {
  connect,
  isAuthError,
  listMembers,
  nameOf,
  readyCondition,
  requireMember,
  rethrowAsCliError,
  withHubClient,
} from "./members.ts";

const pollMs = 50;
const newTokenMs = 5_000;

export interface MemberRequest {
  readonly name: string;
  /** Credentials that may create the account. They are used once and not stored. */
  readonly access: TransportOptions;
  readonly zones?: readonly string[] | undefined;
  readonly region?: string | undefined;
  readonly provider?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** Registers a member. Joining again updates its address and rotates its token. @returns the token's expiry, if any */
export async function registerMember(
  { name: hubName }: Pick<ClusterSpec, "name">,
  request: MemberRequest,
  waitMs: number,
  platform: Platform,
): Promise<string | undefined> {
  using _lock = await lockFederation(hubName, waitMs);
  const hub = await requireHub(hubName);
  const expiresAt = await register(hub, request, { isLocal: false, waitMs }, platform);
  await waitForMembers(hub, [request.name], waitMs, platform);
  return expiresAt;
}

/** Registers a local member, or updates a recreated one or its port. The caller holds the federation lock. */
export async function registerManagedMember(
  hub: ClusterSpec,
  name: string,
  waitMs: number,
  platform: Platform,
): Promise<void> {
  const spec = await requireSpec(clusterNameOf(hub.name, name));
  const access = { endpoints: [balancerUrl(spec)], tls: adminTls(spec) };
  await register(hub, { name, access, zones: [zoneOf(name)] }, { isLocal: true, waitMs }, platform);
}

function register(
  hub: ClusterSpec,
  request: MemberRequest,
  { isLocal, waitMs }: { readonly isLocal: boolean; readonly waitMs: number },
  platform: Platform,
): Promise<string | undefined> {
  const { name, access } = request;
  const [apiEndpoint = ""] = access.endpoints;
  const memberFailure = rethrowAsCliError(`The cluster at ${apiEndpoint}`);
  return withHubClient(hub, platform, async (client) => {
    using member = connect(access, platform);
    const id = await serverIdOf(member.client).catch(memberFailure);
    if (!id) throw failedError(`The server at ${apiEndpoint} is not a Kubernetes API`);
    if (id === await clusterIdOf(client)) throw failedError(`The cluster at ${apiEndpoint} is the hub itself`);
    await waitForKinds(hub, client, waitMs, platform);
    const members = await listMembers(client);
    const existing = members.find((each) => nameOf(each) === name);
    const duplicate = members.find((each) => each.spec.id === id && each !== existing);
    if (duplicate !== undefined) {
      throw failedError(`The cluster at ${apiEndpoint} is the member "${nameOf(duplicate)}" already`);
    }
    if (existing?.metadata?.deletionTimestamp) {
      throw notReadyError(`The member "${name}" is leaving`, {
        hint: `first: ${federationCommand(hub.name, `leave ${name}`)}`,
      });
    }
    const isTaken = existing === undefined ? managedMembersOf(hub).includes(name) : existing.spec.id !== id;
    if (isTaken && !isLocal) {
      throw failedError(`Another cluster is the member "${name}"`, {
        hint: `choose another name, or first: ${federationCommand(hub.name, `leave ${name}`)}`,
      });
    }
    const account = accountName(hub, name);
    async function enrol() {
      const { holder, token, expiresAt } = await createAccount(
        member.client,
        { name: account, renews: !isLocal },
        platform,
      )
        .catch(memberFailure);
      // An administrator's changes to a member that `up` made are kept.
      const { zones, region, provider, labels }: Partial<MemberRequest> = isLocal && existing ? {} : request;
      const topology = omitUndefined({ zones: zones && [...zones], region, provider, labels });
      const { skipVerify, proxyUrl } = access.overrides ?? {};
      const tls = omitUndefined({ ca: access.tls?.ca });
      const credentials = { endpoints: [apiEndpoint], tls, token, overrides: omitUndefined({ skipVerify, proxyUrl }) };
      await saveMember(
        client,
        registrationObjects({ name, credentials, ...omitUndefined({ id }), ...topology }),
        existing !== undefined,
      );
      return { holder, credentials, expiresAt };
    }
    const { holder, credentials, expiresAt } = await enrol().catch(async (error) => {
      if (existing === undefined) await removeAccount(member.client, account).catch(() => {});
      throw error;
    });
    await revoke(credentials, { account, holder }, platform).catch(memberFailure);
    return expiresAt;
  });
}

/** Revokes the old tokens using the new one, because the command's kubeconfig may hold a token being revoked. */
async function revoke(
  credentials: TransportOptions,
  { account, holder }: { readonly account: string; readonly holder: string },
  platform: Platform,
): Promise<void> {
  using member = connect(credentials, platform);
  const attempt = () => revokeOtherTokens(member.client, account, holder);
  // An apiserver may not know the new ServiceAccount or its binding yet.
  const isRevoked = () => attempt().then(() => true, (error) => isAuthError(error) ? false : Promise.reject(error));
  if (!await poll(platform, { timeoutMs: scaledTimeout(newTokenMs), intervalMs: pollMs }, isRevoked)) await attempt();
}

async function serverIdOf(client: RestClient): Promise<string | undefined> {
  try {
    return await clusterIdOf(client);
  } catch (error) {
    // The response was not JSON.
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

async function waitForKinds(
  hub: ClusterSpec,
  client: RestClient,
  timeoutMs: number,
  platform: Platform,
): Promise<void> {
  const isServed = async () =>
    await client.list(clusters, { limit: 1 }).catch(nullIfNotFound) &&
    await client.get(namespaces, credentialsNamespace).catch(nullIfNotFound);
  if (await poll(platform, { timeoutMs, intervalMs: pollMs }, isServed) !== undefined) return;
  throw notReadyError(`The hub did not serve Clusters after ${Math.round(timeoutMs / 1000)} s`, {
    hint: `see deno task cluster logs --name ${hub.name}`,
  });
}

/** Saves the Secret before the Cluster, so that no member is seen without credentials, and then sets its owner. */
async function saveMember(
  hub: RestClient,
  { cluster, secret }: { readonly cluster: Cluster; readonly secret: Secret },
  exists: boolean,
): Promise<void> {
  const name = nameOf(cluster);
  const target = { name: secret.metadata?.name ?? "", namespace: secret.metadata?.namespace ?? "" };
  const isReplaced = await hub.update(secrets, secret).catch(nullIfNotFound) !== null;
  if (!isReplaced) await hub.create(secrets, secret);
  // The nulls clear settings left from the previous kubeconfig.
  const spec = { insecureSkipTLSVerification: null, proxyURL: null, ...cluster.spec };
  const stored = exists
    ? await hub.patch<Cluster>(clusters, { name }, "merge", { ...cluster, spec })
    : await hub.create(clusters, cluster).catch(async (error) => {
      await hub.delete(secrets, target.name, target.namespace).catch(() => {});
      throw error;
    });
  const owner = { apiVersion: cluster.apiVersion, kind: cluster.kind, name, uid: stored.metadata?.uid };
  await hub.patch(secrets, target, "merge", { metadata: { ownerReferences: [owner] } });
}

/** @throws CliError if a joined cluster already has one of the names */
export function requireFreeNames(hub: ClusterSpec, names: readonly string[], platform: Platform): Promise<void> {
  return withHubClient(hub, platform, async (client) => {
    for (const member of (await listMembers(client)).filter((each) => names.includes(nameOf(each)))) {
      const localSpec = await memberSpecOf(hub.name, nameOf(member));
      if (localSpec !== null && balancerUrl(localSpec) === member.spec.apiEndpoint) continue;
      throw failedError(`A cluster that was joined is called "${nameOf(member)}": no member was added`, {
        hint: `${federationCommand(hub.name, `leave ${nameOf(member)}`)}, and join it under another name`,
      });
    }
  });
}

/** @throws CliError with the hub's reason for the first member that is not Ready in time */
export function waitForMembers(
  hub: ClusterSpec,
  names: readonly string[],
  timeoutMs: number,
  platform: Platform,
): Promise<void> {
  return withHubClient(hub, platform, async (client) => {
    let unreadyMember: Cluster | undefined;
    await poll(platform, { timeoutMs, intervalMs: pollMs }, async () => {
      const members = await listMembers(client);
      unreadyMember = names.map((name) => requireMember(members, name)).find((each) => whyNotReady(each) !== null);
      return unreadyMember === undefined;
    });
    if (unreadyMember === undefined) return;
    const reason = whyNotReady(unreadyMember);
    throw notReadyError(
      `The member "${nameOf(unreadyMember)}" was not Ready after ${Math.round(timeoutMs / 1000)} s: ${reason}`,
      {
        hint: `it stays registered; ${federationCommand(hub.name, "status")} shows it`,
      },
    );
  });
}

function whyNotReady(member: Cluster): string | null {
  const condition = readyCondition(member);
  if (condition?.status !== "True") return condition?.message ?? "the hub has not probed it";
  return member.status?.nodeSummary === undefined ? "the hub has not listed its nodes" : null;
}
