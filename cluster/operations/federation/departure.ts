/** Removes members from a federation, and deletes the hub's account in them. */
import { isBeingDeleted } from "../../../api/meta.ts";
import { errorMessage } from "../../../base/errors.ts";
import { nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { type Cluster, clusterIdOf, clusters, removeImports } from "../../../federation/mod.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { notReadyError, scaledTimeout } from "../../system/mod.ts";
import { stopCluster } from "../lifecycle/mod.ts";
import { balancerUrl, type ClusterSpec } from "../../model/mod.ts";
import { accountName, removeAccount } from "./account.ts";
import { changeManagedMembers, lockFederation, managedMembersOf } from "./hub_state.ts";
import { connect, isAuthError, listMembers, nameOf, readCredentials, requireMember, withHubClient } from "./members.ts";
import { requireHub } from "../../directory/mod.ts";

const pollMs = 50;
/** If a member takes longer than this, the hub's account is left in it. */
const accountRemovalMs = 5_000;
/** Keeps a Cluster and its credentials until the account is removed, so that a killed `leave` can be retried. */
const leavingFinalizer = "sauropod.dev/leave";

/** Unregisters a member, keeping the cluster and its objects. @returns a warning if the hub's account remains */
export async function unregisterMember(
  { name: hubName }: Pick<ClusterSpec, "name">,
  name: string,
  waitMs: number,
  platform: Platform,
): Promise<string | null> {
  using _lock = await lockFederation(hubName, waitMs);
  // Reread the hub, because the previous lock holder may have changed or deleted it.
  const hub = await requireHub(hubName);
  return await withHubClient(hub, platform, async (client) => {
    const members = await listMembers(client);
    if (managedMembersOf(hub).includes(name)) {
      await changeManagedMembers(hub.name, (own) => own.filter((each) => each !== name));
      if (!members.some((each) => nameOf(each) === name)) return null;
    }
    const member = requireMember(members, name);
    const removeItsAccount = await accountRemoval(hub, client, member, platform);
    if (!isBeingDeleted(member)) await setLeaveFinalizer(client, name, true);
    // The hub's controllers stop managing a member as soon as its Cluster has a deletion timestamp.
    await client.delete(clusters, name).catch(nullIfNotFound);
    const problem = await removeItsAccount();
    await setLeaveFinalizer(client, name, false);
    const isGone = async () => await client.get(clusters, name).catch(nullIfNotFound) === null;
    if (!await poll(platform, { timeoutMs: waitMs, intervalMs: pollMs }, isGone)) {
      throw notReadyError(`The member "${name}" had not left after ${Math.round(waitMs / 1000)} s`, {
        hint: `repeat the command; deno task cluster logs --name ${hub.name} shows what the hub waits for`,
      });
    }
    return problem;
  });
}

async function setLeaveFinalizer(client: RestClient, name: string, holds: boolean): Promise<void> {
  const cluster = await client.get<Cluster>(clusters, name).catch(nullIfNotFound);
  const others = cluster?.metadata?.finalizers?.filter((each) => each !== leavingFinalizer) ?? [];
  const metadata = { finalizers: holds ? [...others, leavingFinalizer] : others };
  await client.patch(clusters, { name }, "merge", { metadata }).catch(nullIfNotFound);
}

/**
 * Removes the hub's account from joined members before the hub is deleted.
 * @param deleted the clusters deleted with the hub, which are skipped even if they left and rejoined
 */
export async function removeJoinedAccounts(
  hub: ClusterSpec,
  deleted: readonly ClusterSpec[],
  onNote: (line: string) => void,
  platform: Platform,
): Promise<void> {
  const removals = await withHubClient(hub, platform, async (client) => {
    const joined = (await listMembers(client)).filter((each) =>
      !managedMembersOf(hub).includes(nameOf(each)) && !deleted.map(balancerUrl).includes(each.spec.apiEndpoint)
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

/** Reads the credentials before the Cluster is deleted, and returns a function that removes the account or warns. */
async function accountRemoval(
  hub: ClusterSpec,
  client: RestClient,
  member: Cluster,
  platform: Platform,
): Promise<() => Promise<string | null>> {
  const account = accountName(hub, nameOf(member));
  const leftoverWarning = `The hub's account could not be removed from ${nameOf(member)}; ` +
    `there, run: kubectl delete clusterrole ${account}`;
  const credentials = await readCredentials(client, member).catch(() => null);
  const hubId = await clusterIdOf(client) ?? "";
  return async () => {
    if (credentials === null) return leftoverWarning;
    using connection = connect(credentials, platform);
    // Delete the imported Services, which have no backends now. A failure must not prevent removing the account.
    const removal = removeImports(connection.client, hubId).catch(() => {})
      .then(() => removeAccount(connection.client, account))
      // A `leave` that was killed may have removed the account already.
      .then(() => null, (error) => isBeingDeleted(member) && isAuthError(error) ? null : leftoverWarning);
    return await raceTimeout(platform.timers, scaledTimeout(accountRemovalMs), removal, () => leftoverWarning);
  };
}
