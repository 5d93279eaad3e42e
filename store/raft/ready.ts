import { invariant } from "../../base/assert.ts";
import { batchedFollowers } from "./batching.ts";
import { countVote } from "./campaign.ts";
import { decodeConfiguration } from "./configuration.ts";
import { maybeCommit } from "./leader_log.ts";
import { leaveJointIfDue, switchToConfiguration } from "./membership.ts";
import type { Ready, StateToPersist } from "./messages.ts";
import { answerReads, openReadRound } from "./reads.ts";
import { markCommitUnsent, sendAppends } from "./replication.ts";
import type { RaftState } from "./state.ts";

/** Collects the core's output: messages to send, entries to apply and state to persist. */

/** A shared empty array, which avoids allocating in the common case. */
const emptyList: readonly never[] = [];

export function ready(state: RaftState): Ready {
  const committed = state.log.takeCommitted(state.config.limits.maxApplyEntries);
  for (const entry of committed) {
    if (entry.kind !== "config") continue;
    switchToConfiguration(state, decodeConfiguration(entry.data).configuration);
    for (const progress of state.progress.values()) markCommitUnsent(progress, entry.index);
  }
  if (state.role === "leader") {
    leaveJointIfDue(state);
    openReadRound(state);
    const batched = batchedFollowers(state);
    for (const peer of state.peers) if (!batched.includes(peer)) sendAppends(state, peer);
    if (state.reads.size > 0) answerReads(state);
  }
  const messages = state.messages.length === 0 ? emptyList : state.messages;
  if (messages.length > 0) state.messages = [];
  const reads = state.readStates.length === 0 ? emptyList : state.readStates;
  if (reads.length > 0) state.readStates = [];
  return { messages, committed, reads, save: nextSave(state) };
}

function nextSave(state: RaftState): StateToPersist | null {
  if (state.saving !== null) return null;
  const { log, term, vote, saved } = state;
  const entries = log.unstable();
  const snapshot = log.pendingSnapshot;
  const termOrVoteChanged = term !== saved.term || vote !== saved.vote;
  const writes = termOrVoteChanged || entries.length > 0 || snapshot !== null;
  if (!writes && state.messagesAfterSave.length === 0) return null;
  const hardState = writes ? { term, vote, commit: log.committed } : null;
  state.saving = { hardState, snapshot, entries, messages: state.messagesAfterSave };
  state.messagesAfterSave = [];
  return state.saving;
}

export function advance(state: RaftState, save: StateToPersist): void {
  invariant(save === state.saving, "one save at a time");
  state.saving = null;
  state.savingTicks = 0;
  if (save.hardState !== null) state.saved = save.hardState;
  if (save.snapshot !== null) {
    state.log.markSnapshotStable(save.snapshot.point);
    if (save.snapshot.point.index > state.snapshot.index) state.snapshot = save.snapshot.point;
  }
  state.log.markStable(save.entries);
  const ownVote = save.hardState?.term === state.term && save.hardState.vote === state.config.id;
  if (state.role === "candidate" && ownVote) countVote(state, state.config.id, true);
  if (state.role === "leader") maybeCommit(state);
}
