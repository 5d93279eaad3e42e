import type { MemberId, ReadState, Ready } from "./raft/messages.ts";
import { Raft, type RaftConfig, type RaftCore } from "./raft/mod.ts";

/**
 * Each of these deliberate bugs breaks one Raft safety rule, to test the checkers. Only a new cluster can have them.
 */
export type CoreBug = "ack-before-quorum" | "lease-read-no-check";

export function createBuggyRaft(bug: CoreBug, config: RaftConfig): RaftCore {
  switch (bug) {
    case "ack-before-quorum":
      // Commit what the most advanced member has instead of what a majority has (violates paper §5.3).
      return new Raft({ ...config, quorum: { ...config.quorum, committed: (matches) => Math.max(...matches) } });
    case "lease-read-no-check":
      return withUnconfirmedReads(withFakeHeartbeats(new Raft(config), config.id));
  }
}

/** Returns a wrapper that delegates every method to `core`, for buggy variants to override. */
export function delegateTo(core: RaftCore): RaftCore {
  return {
    status: () => core.status(),
    termAt: (index) => core.termAt(index),
    progress: (member) => core.progress(member),
    step: (message) => core.step(message),
    tick: () => core.tick(),
    canQuiesce: () => core.canQuiesce(),
    quiesce: (ticks) => core.quiesce(ticks),
    leaderOverdue: (ticks) => core.leaderOverdue(ticks),
    propose: (data) => core.propose(data),
    proposeChange: (changes, context) => core.proposeChange(changes, context),
    readIndex: (context) => core.readIndex(context),
    compact: (point, retain) => core.compact(point, retain),
    campaign: () => core.campaign(),
    transferLeadership: (target) => core.transferLeadership(target),
    peerConnected: (member) => core.peerConnected(member),
    peerConnectionLost: (member) => core.peerConnectionLost(member),
    unreachable: (member) => core.unreachable(member),
    wantCommits: (wanted) => core.wantCommits(wanted),
    snapshotSent: (member, delivered) => core.snapshotSent(member, delivered),
    ready: () => core.ready(),
    advance: (save) => core.advance(save),
  };
}

/** Makes the leader serve reads from its own commit index without a quorum (violates thesis §6.4). */
function withUnconfirmedReads(core: RaftCore): RaftCore {
  let reads: ReadState[] = [];
  return {
    ...delegateTo(core),
    readIndex(context) {
      const { role, committed } = core.status();
      if (role !== "leader") return core.readIndex(context);
      reads.push({ context, index: committed });
      return true;
    },
    ready(): Ready {
      const ready = core.ready();
      const all = { ...ready, reads: [...ready.reads, ...reads] };
      reads = [];
      return all;
    },
  };
}

/** Defeats check-quorum (thesis §6.2), so that a leader keeps serving reads after the others have elected a new one. */
function withFakeHeartbeats(core: RaftCore, self: MemberId): RaftCore {
  return {
    ...delegateTo(core),
    tick() {
      const { role, term, configuration } = core.status();
      if (role === "leader") {
        for (const from of configuration.voters) {
          if (from !== self) {
            core.step({ kind: "heartbeatAnswer", from, to: self, term, readSequence: 0, wantsCommits: true });
          }
        }
      }
      core.tick();
    },
  };
}
