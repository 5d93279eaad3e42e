/** Registers members in the hub, and removes them. */
import type { Namespace, Secret } from "../../api/gen/types.ts";
import { namespaces, secrets } from "../../api/resources.ts";
import { errorMessage } from "../../base/errors.ts";
import { omitUndefined } from "../../base/objects.ts";
import { nullIfNotFound, type RestClient, type TransportOptions } from "../../client/mod.ts";
import { type Cluster, clusters, credentialsNamespace, memberObjects, removeImports } from "../../federation/mod.ts";
import { poll, raceTimeout } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { adminTls } from "../api_access.ts";
import { stretched } from "../deadlines.ts";
import { failedError, notReadyError } from "../errors.ts";
import { stopCluster } from "../lifecycle/bring_up.ts";
import { balancerUrl } from "../model/addresses.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { requireSpec } from "../spec_file.ts";
import { accountName, createAccount, removeAccount } from "./account.ts";
import { changeOwnMembers, lockFederation, ownMembersOf } from "./hub_state.ts";
import {
  connect,
  failureOf,
  listMembers,
  nameOf,
  readCredentials,
  readyCondition,
  requireMember,
  withHub,
} from "./members.ts";
import { clusterNameOf, federationCommand, memberSpecOf, requireHub, zoneOf } from "./names.ts";

const pollMs = 50;
/** A member that takes longer keeps the hub's account. */
const accountRemovalMs = 5_000;

export interface MemberRequest {
  readonly name: string;
  /** The credentials of somebody who may create the account. They are used once, and not stored. */
  readonly access: TransportOptions;
  readonly zones?: readonly string[] | undefined;
  readonly region?: string | undefined;
  readonly provider?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** Joining a member again under its name renews its address and credentials. @returns when its token expires, if it does */
export async function joinMember(
  { name: hubName }: Pick<ClusterSpec, "name">,
  request: MemberRequest,
  waitMs: number,
  platform: Platform,
): Promise<string | undefined> {
  using _lock = await lockFederation(hubName, waitMs);
  const hub = await requireHub(hubName);
  const expiresAt = await register(hub, request, { isOwn: false, waitMs }, platform);
  await waitForMembers(hub, [request.name], waitMs, platform);
  return expiresAt;
}

/** Also follows a member that has a new port, or was deleted and created again. The caller holds the federation's lock. */
export async function registerOwnMember(
  hub: ClusterSpec,
  name: string,
  waitMs: number,
  platform: Platform,
): Promise<void> {
  const spec = await requireSpec(clusterNameOf(hub.name, name));
  const access = { endpoints: [balancerUrl(spec)], tls: adminTls(spec) };
  await register(hub, { name, access, zones: [zoneOf(name)] }, { isOwn: true, waitMs }, platform);
}

function register(
  hub: ClusterSpec,
  request: MemberRequest,
  { isOwn, waitMs }: { readonly isOwn: boolean; readonly waitMs: number },
  platform: Platform,
): Promise<string | undefined> {
  const { name, access } = request;
  const [apiEndpoint = ""] = access.endpoints;
  const memberFailure = failureOf(`The cluster at ${apiEndpoint}`);
  return withHub(hub, platform, async (client) => {
    using member = connect(access, platform);
    const id = await clusterIdOf(member.client).catch(memberFailure);
    if (!id) throw failedError(`The server at ${apiEndpoint} is not a Kubernetes API`);
    if (id === await clusterIdOf(client)) throw failedError(`The cluster at ${apiEndpoint} is the hub itself`);
    await waitForKinds(hub, client, waitMs, platform);
    const members = await listMembers(client);
    const existing = members.find((each) => nameOf(each) === name);
    const twin = members.find((each) => each.spec.id === id && each !== existing);
    if (twin !== undefined) throw failedError(`The cluster at ${apiEndpoint} is the member "${nameOf(twin)}" already`);
    if (existing?.metadata?.deletionTimestamp) {
      throw notReadyError(`The member "${name}" is leaving`, { hint: "repeat the command when it has gone" });
    }
    const isTaken = existing === undefined ? ownMembersOf(hub).includes(name) : existing.spec.id !== id;
    if (isTaken && !isOwn) {
      throw failedError(`Another cluster is the member "${name}"`, {
        hint: `choose another name, or first: ${federationCommand(hub.name, `leave ${name}`)}`,
      });
    }
    const account = accountName(hub, name);
    try {
      const { token, expiresAt } = await createAccount(member.client, account, platform).catch(memberFailure);
      // What an administrator has changed of a member that `up` made stays.
      const { zones, region, provider, labels }: Partial<MemberRequest> = isOwn && existing ? {} : request;
      const place = omitUndefined({ zones: zones && [...zones], region, provider, labels });
      const { skipVerify, proxyUrl } = access.overrides ?? {};
      const tls = omitUndefined({ ca: access.tls?.ca });
      const credentials = { endpoints: [apiEndpoint], tls, token, overrides: omitUndefined({ skipVerify, proxyUrl }) };
      await store(client, memberObjects({ name, id, credentials, ...place }), existing !== undefined);
      return expiresAt;
    } catch (error) {
      if (existing === undefined) await removeAccount(member.client, account).catch(() => {});
      throw error;
    }
  });
}

/** As Karmada tells clusters apart. */
async function clusterIdOf(client: RestClient): Promise<string | undefined> {
  try {
    return (await client.get<Namespace>(namespaces, "kube-system").catch(nullIfNotFound))?.metadata?.uid;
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

/** The Secret comes first, so that the controller never sees a member without credentials; then the Cluster owns it. */
async function store(
  hub: RestClient,
  { cluster, secret }: { readonly cluster: Cluster; readonly secret: Secret },
  exists: boolean,
): Promise<void> {
  const name = nameOf(cluster);
  const target = { name: secret.metadata?.name ?? "", namespace: secret.metadata?.namespace ?? "" };
  const isReplaced = await hub.update(secrets, secret).catch(nullIfNotFound) !== null;
  if (!isReplaced) await hub.create(secrets, secret);
  // Null removes what only the former kubeconfig had.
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

/** @throws CliError when a cluster that was joined has one of the names */
export function requireFreeNames(hub: ClusterSpec, names: readonly string[], platform: Platform): Promise<void> {
  return withHub(hub, platform, async (client) => {
    for (const member of (await listMembers(client)).filter((each) => names.includes(nameOf(each)))) {
      const own = await memberSpecOf(hub.name, nameOf(member));
      if (own !== null && balancerUrl(own) === member.spec.apiEndpoint) continue;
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
  return withHub(hub, platform, async (client) => {
    let late: Cluster | undefined;
    await poll(platform, { timeoutMs, intervalMs: pollMs }, async () => {
      const members = await listMembers(client);
      late = names.map((name) => requireMember(members, name)).find((each) => whyNotReady(each) !== null);
      return late === undefined;
    });
    if (late === undefined) return;
    const reason = whyNotReady(late);
    throw notReadyError(
      `The member "${nameOf(late)}" was not Ready after ${Math.round(timeoutMs / 1000)} s: ${reason}`,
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

/** Objects in the member stay, and so does a cluster that `up` made. @returns a sentence if the hub's account stays too */
export async function leaveMember(
  { name: hubName }: Pick<ClusterSpec, "name">,
  name: string,
  waitMs: number,
  platform: Platform,
): Promise<string | null> {
  using _lock = await lockFederation(hubName, waitMs);
  // The command that had the lock may have added members, or deleted the hub.
  const hub = await requireHub(hubName);
  return await withHub(hub, platform, async (client) => {
    const members = await listMembers(client);
    if (ownMembersOf(hub).includes(name)) {
      await changeOwnMembers(hub.name, (own) => own.filter((each) => each !== name));
      if (!members.some((each) => nameOf(each) === name)) return null;
    }
    const removeItsAccount = await accountRemoval(hub, client, requireMember(members, name), platform);
    await client.delete(clusters, name).catch(nullIfNotFound);
    const isGone = async () => await client.get(clusters, name).catch(nullIfNotFound) === null;
    if (!await poll(platform, { timeoutMs: waitMs, intervalMs: pollMs }, isGone)) {
      throw notReadyError(`The member "${name}" had not left after ${Math.round(waitMs / 1000)} s`, {
        hint: `repeat the command; deno task cluster logs --name ${hub.name} shows what the hub waits for`,
      });
    }
    return await removeItsAccount();
  });
}

/** Before a hub is deleted. @param deleted the clusters that go with it, of which one may have left and been joined again */
export async function removeJoinedAccounts(
  hub: ClusterSpec,
  deleted: readonly ClusterSpec[],
  onNote: (line: string) => void,
  platform: Platform,
): Promise<void> {
  const removals = await withHub(hub, platform, async (client) => {
    const joined = (await listMembers(client)).filter((each) =>
      !ownMembersOf(hub).includes(nameOf(each)) && !deleted.map(balancerUrl).includes(each.spec.apiEndpoint)
    );
    return await Promise.all(joined.map(async (member) => {
      return { name: nameOf(member), remove: await accountRemoval(hub, client, member, platform) };
    }));
  }).catch((error) => {
    onNote(`${errorMessage(error)}, so any cluster that was joined keeps the ClusterRole ${accountName(hub, "NAME")}`);
    return [];
  });
  if (removals.length === 0) return;
  // A running hub would create the imported Services again.
  await stopCluster(hub.name, 0, platform);
  await Promise.all(
    removals.map(async ({ name, remove }) =>
      onNote(await remove() ?? `${name} was joined: it stays, with its objects`)
    ),
  );
}

/** Reads the credentials now, since they go with the Cluster. The result returns a sentence when it fails. */
async function accountRemoval(
  hub: ClusterSpec,
  client: RestClient,
  member: Cluster,
  platform: Platform,
): Promise<() => Promise<string | null>> {
  const account = accountName(hub, nameOf(member));
  const stays = `The hub's account could not be removed from ${nameOf(member)}; ` +
    `there, run: kubectl delete clusterrole ${account}`;
  const credentials = await readCredentials(client, member).catch(() => null);
  return async () => {
    if (credentials === null) return stays;
    using connection = connect(credentials, platform);
    // Imported Services would lead nowhere now. One that cannot be deleted must not keep the account alive.
    const removal = removeImports(connection.client).catch(() => {})
      .then(() => removeAccount(connection.client, account)).then(() => null, () => stays);
    return await raceTimeout(platform.timers, stretched(accountRemovalMs), removal, () => stays);
  };
}
