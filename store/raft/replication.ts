import { invariant, must, unreachable } from "../../base/assert.ts";
import { sendTimeoutNow } from "./leader_transfer.ts";
import { maybeCommit } from "./leader_log.ts";
import { followerTimeoutFactor } from "./limits.ts";
import type { AppendAccepted, AppendRefused, HeartbeatResponse, LogIndex, MemberId } from "./messages.ts";
import { ElectionTimer } from "./election_timer.ts";
import { Progress } from "./progress.ts";
import { envelope, type RaftState } from "./state.ts";

/** Log replication on the leader (paper §5.3): sends entries to followers and handles their responses. */

/** Starts tracking `peer`, whose log is still unknown. */
export function addProgress(state: RaftState, peer: MemberId): void {
  const { limits, electionTicks } = state.config;
  // A follower's response waits for its disk, so the leader uses a longer timeout than followers do.
  const electionTimer = state.followerTimers.get(peer) ??
    new ElectionTimer(Math.ceil(electionTicks * followerTimeoutFactor));
  electionTimer.begin();
  state.followerTimers.set(peer, electionTimer);
  state.progress.set(peer, new Progress(state.log.lastIndex + 1, limits.maxInflightAppends, electionTimer));
}

// ---- sending ----------------------------------------------------------------------------------------------------

export function sendHeartbeats(state: RaftState): void {
  state.heartbeatElapsed = 0;
  for (const [peer, progress] of state.progress) {
    const commit = Math.min(progress.match, state.log.committed); // Never beyond the follower's match index.
    progress.sentCommit = Math.max(progress.sentCommit, commit);
    state.messages.push({
      kind: "heartbeat",
      ...envelope(state, peer),
      commit,
      readSequence: state.reads.sequence,
    });
  }
}

/** Sends what `peer` lacks: entries, the commit index, or a snapshot. */
export function sendAppends(state: RaftState, peer: MemberId): void {
  const { log } = state;
  const progress = must(state.progress.get(peer), "a leader has progress of every peer");
  while (!progress.paused) {
    const prevIndex = progress.next - 1;
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === null) return sendSnapshot(state, peer, progress);
    const entries = log.slice(progress.next, state.config.limits.maxAppendBytes);
    const commit = log.committed;
    if (progress.state === "replicate" && entries.length === 0 && !progress.nudge) {
      // During quiescence the next heartbeat is too late for readers on the follower.
      if (progress.commitIsUrgent || state.isQuiescent) sendCommit(state, peer, progress);
      return;
    }
    state.messages.push({ kind: "append", ...envelope(state, peer), prevIndex, prevTerm, entries, commit });
    progress.sent(prevIndex + entries.length, entries.length);
    progress.sentCommit = Math.min(commit, prevIndex + entries.length);
    if (entries.length === 0) return;
  }
}

/** Sends `peer` the commit index, if it has advanced. */
export function sendCommit(state: RaftState, peer: MemberId, progress: Progress): void {
  const commit = Math.min(state.log.committed, progress.match); // Never beyond the follower's match index.
  if (commit <= progress.sentCommit) return;
  state.messages.push({ kind: "commit", ...envelope(state, peer), commit });
  progress.sentCommit = commit;
}

/** Requires that the follower is notified promptly once `index` is committed. */
export function markCommitUnsent(progress: Progress | undefined, index: LogIndex): void {
  if (progress !== undefined) progress.owedCommit = Math.max(progress.owedCommit, index);
}

/** Sends a snapshot, unless the member is unresponsive and the transfer would keep failing. */
function sendSnapshot(state: RaftState, peer: MemberId, progress: Progress): void {
  if (progress.electionTimer.exhausted) return;
  const point = state.snapshot;
  invariant(point.index >= state.log.firstIndex - 1, "compacted entries are covered by a snapshot");
  progress.becomeSnapshot(point.index);
  state.messages.push({ kind: "snapshot", ...envelope(state, peer), point, content: null });
}

// ---- responses --------------------------------------------------------------------------------------------------

export function stepResponse(state: RaftState, message: AppendAccepted | AppendRefused | HeartbeatResponse): void {
  state.followerTimers.get(message.from)?.heard(); // Recorded even if this member is no longer the leader.
  const progress = state.progress.get(message.from);
  if (state.role !== "leader" || progress === undefined) return;
  switch (message.kind) {
    case "appendAccepted":
      return stepAccepted(state, message, progress);
    case "appendRefused": {
      // Use the hint to skip whole terms that the follower does not have (paper §5.3).
      const retry = state.log.lastIndexWithin(message.hintTerm, message.hintIndex);
      progress.refused(message.prevIndex, retry.index);
      return;
    }
    case "heartbeatAnswer":
      progress.wantsCommits = message.wantsCommits;
      progress.heartbeatAnswered(state.log.lastIndex);
      state.reads.echo(message.from, message.readSequence);
      return;
    default:
      return unreachable(message);
  }
}

function stepAccepted(state: RaftState, message: AppendAccepted, progress: Progress): void {
  if (message.match > state.log.lastIndex) return; // Invalid: this leader never sent such an index.
  const advanced = progress.accepted(message.match);
  const caughtUp = progress.state === "snapshot" && progress.match >= progress.snapshotIndex;
  if (progress.state === "probe" || caughtUp) progress.becomeReplicate();
  if (advanced) maybeCommit(state);
  if (state.transferTarget === message.from && progress.match === state.log.lastIndex) {
    sendTimeoutNow(state, message.from);
  }
}

export function snapshotSent(state: RaftState, member: MemberId, delivered: boolean): void {
  const progress = state.progress.get(member);
  if (progress?.state !== "snapshot") return;
  if (!delivered) return progress.snapshotFailed();
  progress.becomeProbe();
  progress.pauseProbe();
}
