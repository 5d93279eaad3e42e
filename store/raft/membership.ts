import { emptyBytes } from "../../base/bytes.ts";
import {
  applyConfigChanges,
  type ConfigurationChange,
  decodeConfiguration,
  encodeConfiguration,
  isJoint,
  isVoter,
  leaveJoint,
  membersOf,
} from "./configuration.ts";
import { append, maybeCommit } from "./leader_log.ts";
import type { Configuration, Entry, LogIndex } from "./messages.ts";
import { addProgress, sendCommit } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import { isRuleEnabled, ownTermCommitted, type RaftState, setConfiguration } from "./state.ts";
import type { ProposeChangeResult } from "./types.ts";

/** Membership changes (thesis §4). An entry holds a whole configuration, which takes effect when it is applied. */

/**
 * Proposes the configuration after `changes`, which may be empty to replicate only `context`. Leader only, one change
 * at a time. An entry of this term must be committed first, or an earlier leader's configuration could still be
 * committed elsewhere (Ongaro, raft-dev 2015). A joint configuration is left automatically.
 */
export function proposeChange(
  state: RaftState,
  changes: readonly ConfigurationChange[],
  context: Uint8Array,
): ProposeChangeResult {
  if (state.role !== "leader") return { ok: false, reason: "notLeader" };
  if (state.transferTarget !== null) return { ok: false, reason: "transferring" };
  if (isRuleEnabled(state, "oneChangeAtATime")) {
    if (!ownTermCommitted(state)) return { ok: false, reason: "notReady" };
    if (isChanging(state)) return { ok: false, reason: "pending" };
  }
  const next = changes.length === 0 ? state.configuration : applyConfigChanges(state.configuration, changes);
  if (next === null) return { ok: false, reason: "invalid" };
  return { ok: true, index: appendConfiguration(state, next, context), term: state.term };
}

function isChanging({ pendingChange, log, configuration }: RaftState): boolean {
  return pendingChange > log.delivered || isJoint(configuration);
}

function appendConfiguration(state: RaftState, next: Configuration, context: Uint8Array): LogIndex {
  state.pendingChange = append(state, "config", encodeConfiguration(next, context));
  state.leaving = !isVoter(next, state.config.id);
  return state.pendingChange;
}

export function isVoterInEntry(state: RaftState, change: Entry): boolean {
  return isVoter(decodeConfiguration(change.data).configuration, state.config.id);
}

export function switchToConfiguration(state: RaftState, next: Configuration): void {
  const { id } = state.config;
  const leaving = state.peers.filter((peer) => !membersOf(next).includes(peer));
  setConfiguration(state, next);
  if (state.role !== "leader") return;
  for (const peer of leaving) {
    const progress = state.progress.get(peer);
    // This is the last chance to tell the removed peer that its removal is committed.
    if (progress !== undefined) sendCommit(state, peer, progress);
    state.progress.delete(peer);
    if (state.transferTarget === peer) state.transferTarget = null;
  }
  for (const peer of state.peers) if (!state.progress.has(peer)) addProgress(state, peer);
  if (!isVoter(next, id)) {
    for (const [peer, progress] of state.progress) sendCommit(state, peer, progress);
    return becomeFollower(state, state.term, null);
  }
  maybeCommit(state); // The quorum may have shrunk.
}

/** Proposes leaving an applied joint configuration. Leader only (thesis §4.3). */
export function leaveJointIfDue(state: RaftState): void {
  const { configuration, pendingChange, log } = state;
  if (!isJoint(configuration) || pendingChange > log.delivered || !ownTermCommitted(state)) return;
  appendConfiguration(state, leaveJoint(configuration), emptyBytes);
}
