import type { MemberId } from "./messages.ts";
import { markCommitUnsent, sendHeartbeats } from "./replication.ts";
import { envelope, isQuorum, isRuleEnabled, ownTermCommitted, type RaftState } from "./state.ts";

/** Linearizable reads with ReadIndex (thesis §6.4). Any member can ask; the leader confirms by heartbeats. */

/**
 * Requests a {@linkcode ReadState}. The request can be lost, so retry it after a timeout.
 * @return false if no leader is known, or if this member is the leader and has too many pending reads
 */
export function readIndex(state: RaftState, context: number): boolean {
  if (state.role === "leader") {
    if (state.reads.size >= state.config.limits.maxPendingReads) return false;
    state.reads.add({ from: state.config.id, context });
    return true;
  }
  if (state.leader === null) return false;
  state.messages.push({ kind: "readIndex", ...envelope(state, state.leader), context });
  return true;
}

export function stepReadIndex(state: RaftState, from: MemberId, context: number): void {
  if (state.role !== "leader" || state.reads.size >= state.config.limits.maxPendingReads) return;
  state.reads.add({ from, context });
}

/** Starts a round for the waiting reads. A new leader waits until it has committed an entry of its own term. */
export function openReadRound(state: RaftState): void {
  if (state.reads.waiting === 0 || (!ownTermCommitted(state) && isRuleEnabled(state, "readAfterOwnTerm"))) return;
  state.reads.open(state.config.id, state.log.committed);
  sendHeartbeats(state);
}

export function answerReads(state: RaftState): void {
  for (const { request, index } of state.reads.takeConfirmed((echoes) => isQuorum(state, echoes))) {
    const { from, context } = request;
    if (from === state.config.id) state.readStates.push({ context, index });
    else {
      state.messages.push({ kind: "readIndexAnswer", ...envelope(state, from), context, index });
      markCommitUnsent(state.progress.get(from), index); // The follower must apply this index to serve the read.
    }
  }
}
