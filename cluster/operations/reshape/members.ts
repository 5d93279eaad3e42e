import { poll } from "../../../platform/async/mod.ts";
import { removeDurably } from "../../../platform/files.ts";
import { allowEmptyStart, type ClusterMember, connectStore, type Store, StoreError } from "../../../store/mod.ts";
import { readTlsIdentity } from "../../host/access/mod.ts";
import { defaultWaitMs, failedError, notReadyError } from "../../system/mod.ts";
import {
  applySpec,
  type ClusterControl,
  markForRestart,
  readOperationProgress,
  waitForComponents,
  writeProgressRecord,
} from "../control/mod.ts";
import {
  type ClusterSpec,
  components,
  etcdGatewayUrl,
  type Instance,
  maxStoreNumber,
  numberedInstance,
  raftMemberOf,
  storeMemberName,
  storeMembers,
} from "../../model/mod.ts";
import { storeClientConfig, watermarkPath } from "../../host/store_client/mod.ts";
import { membershipOf, performStep, stepsToJoin, stepsToLeave } from "../machines/mod.ts";
import { withMembers, withoutMember } from "./member_list.ts";

/** Adds and removes store members while the cluster runs. Each has a Raft membership, a process and an etcd gateway. */

/** etcd advises no more than seven. */
const membersMax = 7;
const intervalMs = 50;
export const addingRecord = "members/adding";

export interface JoinOptions {
  readonly learner: boolean;
  readonly waitMs: number;
}

/** Starts a learner and its gateway, and promotes it unless `learner` is set. A rerun finishes an interrupted call. */
export async function addMember(
  control: ClusterControl,
  options: JoinOptions,
): Promise<{ readonly name: string; readonly endpoint: string | null }> {
  requireOneMachine(await control.readSpec());
  return await withMembership(control, async (store) => {
    const currentMembers = await store.membership.list();
    const recorded = await readOperationProgress<number>(control, addingRecord);
    const isInterrupted = recorded !== null && currentMembers.some(({ id }) => id === storeMemberName(recorded));
    if (!isInterrupted && currentMembers.length >= membersMax) {
      throw failedError(`Cannot add a member: the store has ${currentMembers.length}, and the limit is ${membersMax}`);
    }
    const number = isInterrupted ? recorded : await claimNumber(control);
    await writeProgressRecord(control, addingRecord, number);
    const name = await joinMember(control, store, number, options);
    await clearAddingRecord(control);
    return { name, endpoint: etcdGatewayUrl(await control.readSpec(), name) };
  });
}

function clearAddingRecord({ platform, directory }: ClusterControl): Promise<void> {
  return removeDurably(platform.disk, `${directory}/${addingRecord}`);
}

/** Reserves a member number before using it, so that it is never reused even if a later step fails. */
async function claimNumber(control: ClusterControl): Promise<number> {
  const claimed = await control.changeSpec((spec) =>
    withMembers(spec, ({ numbers, next }) => {
      if (next > maxStoreNumber) throw failedError("Cannot add a member: all its addresses were used");
      return { numbers, next: next + 1 };
    })
  );
  return (claimed.storeMembers?.next ?? 1) - 1;
}

/** Joins the member with this number, resuming an interrupted attempt. @returns the member's name */
async function joinMember(
  control: ClusterControl,
  store: Store,
  number: number,
  { learner, waitMs }: JoinOptions,
): Promise<string> {
  const { platform, directory } = control;
  const deadline = platform.clock.monotonic() + waitMs;
  const spec = await control.readSpec();
  const member = raftMemberOf(numberedInstance(spec, "store", number));
  await control.issueCertificates({ ...spec, storeMembers: { numbers: [number], next: number + 1 } });
  await allowEmptyStart(platform.disk, watermarkPath(directory, spec, member.id));
  const steps = stepsToJoin(membershipOf(await store.membership.list()), member, learner ? "learner" : "voter");
  // The member's process must run between the two steps, because it is promoted only once it has caught up.
  if (steps[0]?.action === "add") await performStep(store, steps[0]);
  const expandedSpec = await changeMembers(
    control,
    (spec) => withMembers(spec, ({ numbers, next }) => ({ numbers: [...new Set([...numbers, number])], next })),
  );
  const memberProcesses = control.processesOf(expandedSpec).filter((each) =>
    components[each.kind].per === "store member" && each.number === number
  );
  await waitForComponents(control, memberProcesses.map(({ name }) => name), deadline - platform.clock.monotonic());
  const timeoutMs = deadline - platform.clock.monotonic();
  const needsPromotion = steps.at(-1)?.action === "promote";
  if (!needsPromotion || await poll(platform, { timeoutMs, intervalMs }, () => tryPromote(store, member.id))) {
    return member.id;
  }
  throw notReadyError(`${member.id} has not caught up with the others: it is a learner`, {
    hint: `deno task cluster status shows it; member remove ${member.id} --name ${spec.name} undoes it`,
  });
}

/**
 * Replaces a member, keeping the old one's data on disk. The successor gets a new number, because the others remember
 * the old one's votes. It joins before the old one leaves, so fault tolerance never drops. It is recorded first, so an
 * interrupted call can be retried.
 * @returns the successor's name
 */
export async function replaceMember(control: ClusterControl, name: string, waitMs: number): Promise<string> {
  return await withMembership(control, async (store, spec) => {
    const members = await membersByQuorum(spec, store);
    const old = members.find(({ id }) => id === name);
    const file = `members/${encodeURIComponent(name)}.successor`;
    const record = (successor: Successor) => writeProgressRecord(control, file, successor);
    const recorded = await readOperationProgress<Successor>(control, file).catch(() => null);
    if (old === undefined && recorded?.done === true) return storeMemberName(recorded.number);
    const learner = old?.isLearner ?? recorded?.learner;
    if (learner === undefined) {
      const hint = `its members are ${members.map(({ id }) => id).join(", ")}`;
      throw failedError(`The store has no member "${name}"`, { hint, isTargetAbsent: true });
    }
    // A recorded successor that is not a member either never joined or was removed, so its number is not reused.
    const hasJoined = recorded !== null && members.some(({ id }) => id === storeMemberName(recorded.number));
    const number = hasJoined ? recorded.number : await claimNumber(control);
    await record({ number, learner, done: false });
    // Remove an old learner first, because the store allows only one and it does not count toward the quorum.
    if (learner) await leaveStore(store, name);
    await joinMember(control, store, number, { learner, waitMs });
    await leaveStore(store, name);
    await changeMembers(control, withoutMember(name));
    await record({ number, learner, done: true });
    return storeMemberName(number);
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
    throw notReadyError(`The store of cluster "${spec.name}" has no quorum: ${cause.message}`, {
      hint: `if most members have lost their data: deno task cluster recover --name ${spec.name}`,
      cause,
    });
  }
}

/** Whether the running cluster's store answers a linearizable read. */
export async function hasQuorum(control: ClusterControl): Promise<boolean> {
  return await withRunningStore(control, (store) => store.membership.list().then(() => true, () => false));
}

/** Removes a member and stops its process and gateway. Its data stays on disk. */
export async function removeMember(control: ClusterControl, name: string): Promise<void> {
  requireOneMachine(await control.readSpec());
  const isInSpec = storeMembers(await control.readSpec()).map(storeMemberName).includes(name);
  // An interrupted removal may have changed only the spec, and its repetition is refused below.
  if (!isInSpec) await applySpec(control, defaultWaitMs);
  // A name that is not in the spec goes directly to the store, which rejects it if it is unknown there too.
  await withMembership(
    control,
    (store) => isInSpec ? leaveStore(store, name) : store.membership.remove(name),
  );
  await changeMembers(control, withoutMember(name));
}

/** Changes the spec's members and reloads the supervisor. The empty mark lets `start` do that after an interruption. */
async function changeMembers(
  control: ClusterControl,
  change: (spec: ClusterSpec) => ClusterSpec,
): Promise<ClusterSpec> {
  await markForRestart(control, []);
  const changed = await control.changeSpec(change);
  await applySpec(control, defaultWaitMs);
  return changed;
}

async function leaveStore(store: Store, name: string): Promise<void> {
  for (const step of stepsToLeave(membershipOf(await store.membership.list()), name)) await performStep(store, step);
}

/** Updates the cluster's files for interrupted member changes that the store has completed. Returns the voters. */
export async function finishMemberChanges(control: ClusterControl): Promise<string[]> {
  const { voters, learners } = membershipOf(await listMembers(control));
  for (const name of storeMembers(await control.readSpec()).map(storeMemberName)) {
    if (!voters.has(name) && !learners.has(name)) await removeMember(control, name);
  }
  // Clear the record of a finished addition, or the next `member add` would resume it and add no member.
  const adding = await readOperationProgress<number>(control, addingRecord);
  if (adding !== null && voters.has(storeMemberName(adding))) await clearAddingRecord(control);
  return [...voters];
}

export async function promoteMember(control: ClusterControl, name: string): Promise<void> {
  requireOneMachine(await control.readSpec());
  await withMembership(control, (store) => store.membership.promote(name));
}

export interface MemberRow extends ClusterMember {
  readonly leader: boolean;
  /** The URL of its etcd gateway, or null if this cluster does not run the member. */
  readonly endpoint: string | null;
}

export async function listMembers(control: ClusterControl): Promise<MemberRow[]> {
  return await withMembership(control, async (store, spec) => {
    const [members, { leaderId }] = await Promise.all([store.membership.list(), store.status()]);
    return members.map((each) => ({ ...each, leader: each.id === leaderId, endpoint: etcdGatewayUrl(spec, each.id) }));
  });
}

/** @throws CliError if the cluster has a roster, which manages members and control planes instead */
export function requireOneMachine({ name, roster }: ClusterSpec): void {
  if (roster === undefined) return;
  throw failedError(`The control planes and store members of cluster "${name}" come and go with its machines`, {
    hint: "token create --control-plane adds one; the commands leave and machine remove take one away",
  });
}

function requireOwnMembers(spec: ClusterSpec): void {
  if (spec.store !== undefined) {
    throw failedError(`The store of cluster "${spec.name}" is an external etcd, which manages its own members`, {
      hint: "etcdctl member list",
    });
  }
  if (spec.allInOne === true) {
    throw failedError(`Cluster "${spec.name}" is all-in-one: its store members have no processes of their own`, {
      hint: `if a member's data are lost: deno task cluster recover --name ${spec.name}`,
    });
  }
}

/** Waits until a member has applied everything committed so far, so that it is safe to restart another. */
export async function waitForCatchUp(
  control: ClusterControl,
  { name, address }: Pick<Instance, "name" | "address">,
  timeoutMs: number,
): Promise<void> {
  await withRunningStore(control, async (store) => {
    // A linearizable read returns the leader's revision.
    const { revision } = await store.range({ key: Uint8Array.of(0) });
    const member = connectStore({ endpoints: [address], only: true }, control.platform);
    const isCurrent = async () => (await member.status()).revision >= revision;
    if (await poll(control.platform, { timeoutMs, intervalMs }, isCurrent).finally(() => member.close())) return;
    throw notReadyError(`${name} has not caught up with the others`);
  });
}

export async function withStore<T>(control: ClusterControl, work: (store: Store) => Promise<T>): Promise<T> {
  const spec = await control.readSpec();
  const access = storeClientConfig(spec, (who, authority) => readTlsIdentity(spec, who, authority));
  return await control.inDirectory(() => {
    const store = connectStore(access, control.platform);
    return work(store).finally(() => store.close());
  });
}

/** @throws CliError if the cluster is not running or the store fails */
async function withRunningStore<T>(control: ClusterControl, work: (store: Store) => Promise<T>): Promise<T> {
  await control.status();
  return await withStore(control, work).catch((error) => {
    if (!(error instanceof StoreError)) throw error;
    throw failedError(error.message, { cause: error, isTargetAbsent: error.code === "MemberNotFound" });
  });
}

async function withMembership<T>(
  control: ClusterControl,
  work: (store: Store, spec: ClusterSpec) => Promise<T>,
): Promise<T> {
  const spec = await control.readSpec();
  requireOwnMembers(spec);
  return await withRunningStore(control, (store) => work(store, spec));
}

/** Tries to promote a learner. Returns false if it has not caught up or there is no leader. */
async function tryPromote(store: Store, name: string): Promise<boolean> {
  try {
    await store.membership.promote(name);
    return true;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.code === "NotLearner") return true; // An earlier attempt succeeded, but its response was lost.
    if (["LearnerNotReady", "NotLeader", "NoLeader", "Unavailable"].includes(error.code)) return false;
    throw error;
  }
}
