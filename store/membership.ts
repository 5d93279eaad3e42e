import type { Random } from "../platform/mod.ts";
import { encodeDirectoryChange } from "./directory.ts";
import type { ConfigurationChange } from "./raft/configuration.ts";
import { majority } from "./raft/quorum.ts";
import type { Replica } from "./replica/mod.ts";
import { type ClusterMember, type MemberAddRequest, type Membership, StoreError } from "./types.ts";

/** As in etcd, one learner at a time, so that the leader never has to catch up several members at once. */
const defaultMaxLearners = 1;
/** A learner can be promoted once it has this fraction of the leader's log (etcd: readyPercent). */
const readyFraction = 0.9;

export function fixedMembership(memberId: () => string): Membership {
  const list = () => Promise.resolve([{ id: memberId(), peerAddress: "", clientAddress: "", isLearner: false }]);
  const refuse = () =>
    Promise.reject(new StoreError("InvalidArgument", "Cannot change members: this store has only one"));
  return { list, add: refuse, remove: refuse, promote: refuse, update: refuse, moveLeader: refuse };
}

type Members = Pick<
  Replica<unknown>,
  "change" | "members" | "connected" | "matchOf" | "status" | "readIndex" | "transferLeadership"
>;

/** Implements etcd's Cluster service. Changes run only on the leader, which checks that they preserve a quorum. */
export function createMembership(
  self: string,
  replica: Members,
  random: Pick<Random, "bytes">,
  maxLearners = defaultMaxLearners,
): Membership {
  const known = (id: string): ClusterMember => {
    const member = replica.members().find((each) => each.id === id);
    if (member === undefined) throw new StoreError("MemberNotFound", `Cannot find member ${id}`);
    return member;
  };
  return {
    list: async ({ serializable = false } = {}) => {
      if (!serializable) await replica.readIndex();
      return replica.members();
    },
    add: async (request) => {
      await requireLeader(self, replica);
      const member = newMember(request, replica.members(), random);
      if (member.isLearner && replica.members().filter((each) => each.isLearner).length >= maxLearners) {
        throw new StoreError("TooManyLearners", `Cannot add a learner: there are ${maxLearners} already`);
      }
      if (!member.isLearner) checkStarted(replica, [...voters(replica), member.id], member.id);
      const kind = member.isLearner ? "addLearner" : "addVoter";
      await replica.change([{ kind, id: member.id }], encodeDirectoryChange([...replica.members(), member]));
      return member;
    },
    remove: async (id) => {
      await requireLeader(self, replica);
      const { isLearner } = known(id);
      const remainingVoters = voters(replica).filter((voter) => voter !== id);
      if (!isLearner) checkStarted(replica, remainingVoters, null);
      if (id === self) {
        // The next leader makes the change, because a leader that removes itself could leave before the others know.
        await replica.transferLeadership();
        throw new StoreError("NotLeader", `Cannot remove ${id}: it hands leadership over first`);
      }
      await replica.change([{ kind: "remove", id }], encodeDirectoryChange(replica.members()));
      // Members save their commit index only with the next entry. Without one, the last member would wait for the removed
      // one's vote after a crash. The removal has happened even if this entry fails.
      if (!isLearner) await replica.change([], encodeDirectoryChange(replica.members())).catch(() => {});
    },
    promote: async (id) => {
      await requireLeader(self, replica);
      if (!known(id).isLearner) throw new StoreError("NotLearner", `Cannot promote ${id}: it is not a learner`);
      if (!replica.connected(id) || replica.matchOf(id) < replica.status().lastIndex * readyFraction) {
        throw new StoreError("LearnerNotReady", `Cannot promote ${id}: it has not caught up with the leader`);
      }
      const change: ConfigurationChange = { kind: "addVoter", id };
      await replica.change([change], encodeDirectoryChange(replica.members()));
    },
    update: async (id, { peerAddress, clientAddress }) => {
      await requireLeader(self, replica);
      const before = known(id);
      checkAddress(peerAddress, replica.members().filter((other) => other.id !== id));
      const moved = { ...before, peerAddress, clientAddress: clientAddress ?? before.clientAddress };
      await replica.change(
        [],
        encodeDirectoryChange(replica.members().map((member) => member.id === id ? moved : member), id),
      );
    },
    moveLeader: async (id) => {
      await requireLeader(self, replica);
      if (id === self) return;
      if (!voters(replica).includes(id)) {
        throw new StoreError("BadTransferee", `Cannot move the lead to ${id}: no voter`);
      }
      await replica.transferLeadership(id);
      if (replica.status().leaderId !== id) {
        throw new StoreError("Unavailable", `Cannot tell whether ${id} leads: the handover took too long`);
      }
    },
  };
}

/** Throws unless this member is the leader, then waits until its view of the membership is current. */
async function requireLeader(self: string, replica: Members): Promise<void> {
  const { leaderId } = replica.status();
  if (leaderId === null) throw new StoreError("NoLeader", "Cannot change members: there is no leader");
  if (leaderId !== self) throw new StoreError("NotLeader", `Cannot change members: the leader is ${leaderId}`);
  await replica.readIndex();
}

function voters(replica: Members): readonly string[] {
  return replica.status().configuration.voters;
}

function newMember(
  { id = "", peerAddress, clientAddress = "", isLearner = false }: MemberAddRequest,
  members: readonly ClusterMember[],
  random: Pick<Random, "bytes">,
): ClusterMember {
  checkAddress(peerAddress, members);
  if (members.some((member) => member.id === id)) {
    throw new StoreError("MemberExists", `Cannot add ${id}: it is a member`);
  }
  const chosen = id !== "" ? id : `member-${random.bytes(8).toHex()}`;
  return { id: chosen, peerAddress, clientAddress, isLearner };
}

function checkAddress(peerAddress: string, others: readonly ClusterMember[]): void {
  if (peerAddress === "") throw new StoreError("InvalidArgument", "Cannot use an empty peer address");
  const owner = others.find((member) => member.peerAddress === peerAddress);
  if (owner !== undefined) {
    throw new StoreError("PeerAddressExists", `Cannot use peer address ${peerAddress}: it is ${owner.id}'s`);
  }
}

/**
 * Throws unless the connected members are a majority of the new voters (etcd's strict reconfiguration check), so that a
 * change cannot lose the quorum. Growing from one member to two is always allowed.
 */
function checkStarted(replica: Members, after: readonly string[], added: string | null): void {
  const started = after.filter((id) => id !== added && replica.connected(id)).length;
  if (started >= majority(after.length) || (added !== null && after.length === 2)) return;
  throw new StoreError("NotEnoughStarted", `Cannot change members: of ${after.length} voters ${started} are up`);
}
