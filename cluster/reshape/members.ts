import type { Platform } from "../../platform/mod.ts";
import { allowEmptyStart, type ClusterMember, connectStore, type Store, StoreError } from "../../store/mod.ts";
import { defaultWaitMs } from "../deadlines.ts";
import { CliError, exitCode } from "../errors.ts";
import { dataDirectory, readTextIfPresent, writeTextAtomic } from "../home.ts";
import { completeIdentities } from "../pki/identities.ts";
import { applySpec, askReload, componentsReady, markStale, requireRunning } from "../lifecycle/lifecycle.ts";
import {
  etcdUrl,
  firstStoreMembers,
  maxStoreNumber,
  storeClientAddress,
  storeClientAddresses,
  storeMembers,
  storeName,
  storePeerAddress,
} from "../model/addresses.ts";
import { changeSpec } from "../spec_file.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { watermarkPath } from "../components/store_data.ts";

/** Members of the store that come and go while the cluster runs: a place in the log, a process, and an etcd gateway each. */

type StoreMembers = NonNullable<ClusterSpec["storeMembers"]>;

/** etcd advises no more than seven. */
const membersMax = 7;
const pollMs = 50;

/** Writes who belongs to the store into the spec, which every process reads when it starts. */
export async function changeStoreMembers(
  directory: string,
  change: (members: StoreMembers) => StoreMembers,
): Promise<ClusterSpec> {
  return await changeSpec(directory, (spec) => {
    const members = spec.storeMembers ?? { numbers: firstStoreMembers(spec), next: firstStoreMembers(spec).length };
    return { ...spec, storeMembers: change(members) };
  });
}

/** @param name `store-3` */
export function without(name: string): (members: StoreMembers) => StoreMembers {
  return ({ numbers, next }) => ({ numbers: numbers.filter((number) => storeName(number) !== name), next });
}

/**
 * Adds a member and starts its process and its gateway. It joins as a learner, so that it counts for no quorum until it has
 * the data, and votes from then on, unless it is to stay a learner. After an interrupted call, the next one finishes that member.
 */
export async function addMember(
  spec: ClusterSpec,
  options: { readonly learner: boolean; readonly waitMs: number },
  platform: Platform,
): Promise<{ readonly name: string; readonly endpoint: string }> {
  requireOwnMembers(spec);
  const deadline = performance.now() + options.waitMs;
  return await withStore(spec, platform, async (store) => {
    const present = await store.membership.list();
    const recordPath = `${dataDirectory(spec.name)}/members/adding`;
    const recorded = Number(await readTextIfPresent(recordPath) ?? NaN);
    const isInterrupted = present.some(({ id }) => id === storeName(recorded));
    if (!isInterrupted && present.length >= membersMax) {
      throw new CliError(
        exitCode.failed,
        `Cannot add a member: the store has ${present.length}, and the limit is ${membersMax}`,
      );
    }
    const number = isInterrupted ? recorded : await claimNumber(spec);
    await platform.disk.mkdir(`${dataDirectory(spec.name)}/members`);
    await writeTextAtomic(recordPath, `${number}\n`);
    await joinMember(spec, store, number, { learner: options.learner, deadline }, platform);
    await platform.disk.remove(recordPath);
    return { name: storeName(number), endpoint: etcdUrl(spec, number) };
  });
}

/** A number is spent before it is used: whatever fails from here on, no other member will be known by it. */
async function claimNumber(spec: ClusterSpec): Promise<number> {
  const claimed = await changeStoreMembers(dataDirectory(spec.name), ({ numbers, next }) => {
    if (next > maxStoreNumber) throw new CliError(exitCode.failed, "Cannot add a member: all its addresses were used");
    return { numbers, next: next + 1 };
  });
  return (claimed.storeMembers?.next ?? 1) - 1;
}

/** Idempotent: it goes on from wherever an earlier call with this number was interrupted. */
async function joinMember(
  spec: ClusterSpec,
  store: Store,
  number: number,
  { learner, deadline }: { readonly learner: boolean; readonly deadline: number },
  platform: Platform,
): Promise<void> {
  const name = storeName(number);
  const root = dataDirectory(spec.name);
  await completeIdentities({ ...spec, storeMembers: { numbers: [number], next: number + 1 } });
  await allowEmptyStart(platform.disk, watermarkPath(root, spec, name));
  if (!(await store.membership.list()).some(({ id }) => id === name)) {
    const addresses = { peerAddress: storePeerAddress(number), clientAddress: storeClientAddress(number) };
    await store.membership.add({ id: name, ...addresses, isLearner: true });
  }
  await changeStoreMembers(root, ({ numbers, next }) => ({ numbers: [...new Set([...numbers, number])], next }));
  await askReload(spec.name, platform);
  await componentsReady(spec.name, [name, `etcd-${number}`], deadline, platform);
  while (!learner && !await promoted(store, name)) {
    if (performance.now() > deadline) throw late(`${name} has not caught up with the others: it is a learner`);
    await platform.timers.sleep(pollMs);
  }
}

/**
 * Puts a new member in the place of `name`, whose data stay where they are. The new one has a new number, since the
 * others remember the old one's votes. It joins before the old one leaves, so the store never tolerates fewer failures
 * than before. The successor is recorded first: repeating an interrupted call finishes it.
 * @returns the successor's name
 */
export async function replaceMember(
  spec: ClusterSpec,
  name: string,
  waitMs: number,
  platform: Platform,
): Promise<string> {
  requireOwnMembers(spec);
  const deadline = performance.now() + waitMs;
  const root = dataDirectory(spec.name);
  return await withStore(spec, platform, async (store) => {
    const members = await membersByQuorum(spec, store);
    const old = members.find(({ id }) => id === name);
    const recordPath = `${root}/members/${encodeURIComponent(name)}.successor`;
    const record = (successor: Successor) => writeTextAtomic(recordPath, JSON.stringify(successor) + "\n");
    const recorded: Successor | null = JSON.parse(await readTextIfPresent(recordPath).catch(() => null) ?? "null");
    if (old === undefined && recorded?.done === true) return storeName(recorded.number);
    const learner = old?.isLearner ?? recorded?.learner;
    if (learner === undefined) {
      const hint = `its members are ${members.map(({ id }) => id).join(", ")}`;
      throw new CliError(exitCode.failed, `The store has no member "${name}"`, { hint });
    }
    // A recorded successor that is no member has never joined, or was removed since and cannot come back.
    const hasJoined = recorded !== null && members.some(({ id }) => id === storeName(recorded.number));
    const number = hasJoined ? recorded.number : await claimNumber(spec);
    await platform.disk.mkdir(`${root}/members`);
    await record({ number, learner, done: false });
    // There is room for one learner only, and it counts for no quorum.
    if (old !== undefined && learner) await store.membership.remove(name);
    await joinMember(spec, store, number, { learner, deadline }, platform);
    if (old !== undefined && !learner) await store.membership.remove(name);
    await changeStoreMembers(root, without(name));
    await askReload(spec.name, platform);
    await record({ number, learner, done: true });
    return storeName(number);
  });
}

interface Successor {
  readonly number: number;
  readonly learner: boolean;
  readonly done: boolean;
}

async function membersByQuorum(spec: ClusterSpec, store: Store): Promise<readonly ClusterMember[]> {
  try {
    return await store.membership.list();
  } catch (cause) {
    if (!(cause instanceof StoreError)) throw cause;
    throw new CliError(exitCode.notReady, `The store of cluster "${spec.name}" has no quorum: ${cause.message}`, {
      hint: `if most members have lost their data: deno task cluster recover --name ${spec.name}`,
      cause,
    });
  }
}

/** Whether the running cluster's store answers a linearizable read. */
export async function hasQuorum(spec: ClusterSpec, platform: Platform): Promise<boolean> {
  return await withStore(spec, platform, (store) => store.membership.list().then(() => true, () => false));
}

/** Takes a member out, whichever it is, and ends its process and its gateway. Its data stay where they are. */
export async function removeMember(spec: ClusterSpec, name: string, platform: Platform): Promise<void> {
  requireOwnMembers(spec);
  await withStore(spec, platform, async (store) => {
    // An interrupted call may have removed it from the store and not from the spec.
    const isInSpec = storeMembers(spec).map(storeName).includes(name);
    if (!isInSpec || (await store.membership.list()).some(({ id }) => id === name)) await store.membership.remove(name);
  });
  await applySpec(spec.name, defaultWaitMs, platform); // of another change that was interrupted
  await markStale(spec.name, []);
  await changeStoreMembers(dataDirectory(spec.name), without(name));
  await applySpec(spec.name, defaultWaitMs, platform);
}

/** Lets a learner vote. */
export async function promoteMember(spec: ClusterSpec, name: string, platform: Platform): Promise<void> {
  requireOwnMembers(spec);
  await withStore(spec, platform, (store) => store.membership.promote(name));
}

export interface MemberRow extends ClusterMember {
  readonly leader: boolean;
  /** Where its gateway listens; null: this cluster runs no such member. */
  readonly endpoint: string | null;
}

export async function listMembers(spec: ClusterSpec, platform: Platform): Promise<MemberRow[]> {
  requireOwnMembers(spec);
  return await withStore(spec, platform, async (store) => {
    const [members, { leaderId }] = await Promise.all([store.membership.list(), store.status()]);
    const running = new Map(storeMembers(spec).map((number) => [storeName(number), number]));
    return members.map((member) => {
      const number = running.get(member.id);
      return {
        ...member,
        leader: member.id === leaderId,
        endpoint: number === undefined ? null : etcdUrl(spec, number),
      };
    });
  });
}

function requireOwnMembers(spec: ClusterSpec): void {
  if (spec.store !== undefined) {
    throw new CliError(
      exitCode.failed,
      `The store of cluster "${spec.name}" is an external etcd, which manages its own members`,
      {
        hint: "etcdctl member list",
      },
    );
  }
  if (spec.allInOne === true) {
    throw new CliError(
      exitCode.failed,
      `Cluster "${spec.name}" is all-in-one: its store members have no processes of their own`,
      { hint: `if a member's data are lost: deno task cluster recover --name ${spec.name}` },
    );
  }
}

/** Waits until a member has applied what the store has committed now: only then can the store spare another. */
export async function caughtUp(spec: ClusterSpec, number: number, deadline: number, platform: Platform): Promise<void> {
  await withStore(spec, platform, async (store) => {
    const { revision } = await store.range({ key: Uint8Array.of(0) }); // linearizable: the leader's
    const member = connectStore({ endpoints: [storeClientAddress(number)], only: true }, platform);
    try {
      while ((await member.status()).revision < revision) {
        if (performance.now() > deadline) {
          throw new CliError(exitCode.notReady, `${storeName(number)} has not caught up with the others`);
        }
        await platform.timers.sleep(pollMs);
      }
    } finally {
      member.close();
    }
  });
}

async function withStore<T>(spec: ClusterSpec, platform: Platform, work: (store: Store) => Promise<T>): Promise<T> {
  await requireRunning(spec.name, platform);
  const before = Deno.cwd();
  Deno.chdir(dataDirectory(spec.name)); // the members' sockets are named relative to it
  const store = connectStore({ endpoints: storeClientAddresses(spec) }, platform);
  try {
    return await work(store);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new CliError(exitCode.failed, error.message, { cause: error });
  } finally {
    store.close();
    Deno.chdir(before);
  }
}

/** False: it has not caught up yet, or there is no leader to say so. */
async function promoted(store: Store, name: string): Promise<boolean> {
  try {
    await store.membership.promote(name);
    return true;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.code === "NotLearner") return true; // an answer that was lost
    if (["LearnerNotReady", "NotLeader", "NoLeader", "Unavailable"].includes(error.code)) return false;
    throw error;
  }
}

function late(message: string): CliError {
  return new CliError(exitCode.notReady, message, {
    hint: "deno task cluster status shows it; member remove undoes it",
  });
}
