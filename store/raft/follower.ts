import { invariant, unreachable } from "../../base/assert.ts";
import type {
  AppendMessage,
  CommitMessage,
  HeartbeatMessage,
  LogIndex,
  MemberId,
  SnapshotMessage,
} from "./messages.ts";
import { becomeFollower } from "./roles.ts";
import { envelope, type RaftState, setConfiguration } from "./state.ts";

export function stepFromLeader(
  state: RaftState,
  message: AppendMessage | HeartbeatMessage | CommitMessage | SnapshotMessage,
): void {
  if (state.role === "leader") return invariant(false, `two leaders in term ${state.term} (paper §5.2)`);
  state.earlyCampaigns = 0;
  state.soonTicks = null;
  if (state.role !== "follower" || state.leader !== message.from) becomeFollower(state, state.term, message.from);
  state.electionTimer.heard();
  state.earlyPreVote = null;
  switch (message.kind) {
    case "append":
      return stepAppend(state, message);
    case "heartbeat":
      state.log.commitTo(message.commit);
      return respondToHeartbeat(state, message.from, message.readSequence);
    case "commit":
      return state.log.commitTo(message.commit);
    case "snapshot":
      return stepSnapshot(state, message);
    default:
      return unreachable(message);
  }
}

/** The AppendEntries receiver of paper figure 2, with the conflict hint of §5.3. */
function stepAppend(state: RaftState, message: AppendMessage): void {
  const { log } = state;
  const prev = { index: message.prevIndex, term: message.prevTerm };
  if (prev.index < log.committed) return accept(state, message.from, log.committed);
  if (log.matches(prev)) {
    const match = log.merge(prev, message.entries);
    log.commitTo(Math.min(message.commit, match));
    return accept(state, message.from, match);
  }
  const hint = log.lastIndexWithin(prev.term, prev.index);
  state.messagesAfterSave.push({
    kind: "appendRefused",
    ...envelope(state, message.from),
    prevIndex: prev.index,
    hintIndex: hint.index,
    hintTerm: hint.term,
  });
}

function stepSnapshot(state: RaftState, message: SnapshotMessage): void {
  const { log } = state;
  if (message.content === null || message.point.index <= log.committed) {
    return accept(state, message.from, log.committed);
  }
  // We already have the entries, and only lacked the commit.
  if (log.matches(message.point)) log.commitTo(message.point.index);
  else {
    log.restore(message.point, message.content);
    setConfiguration(state, message.content.configuration);
  }
  accept(state, message.from, message.point.index);
}

function accept(state: RaftState, to: MemberId, match: LogIndex): void {
  state.messagesAfterSave.push({ kind: "appendAccepted", ...envelope(state, to), match });
}

export function respondToHeartbeat(state: RaftState, to: MemberId, readSequence: number): void {
  const { wantsCommits } = state;
  state.messagesAfterSave.push({ kind: "heartbeatAnswer", ...envelope(state, to), readSequence, wantsCommits });
}

/**
 * Sets whether this member needs prompt commit notifications (initially true). If not, the leader saves one message per
 * commit by piggybacking the index on the next append or heartbeat (docs/adr/0020).
 */
export function setWantsCommits(state: RaftState, wanted: boolean): void {
  if (wanted === state.wantsCommits) return;
  state.wantsCommits = wanted;
  if (wanted && state.role === "follower" && state.leader !== null) respondToHeartbeat(state, state.leader, 0);
}
