import { invariant } from "../../base/assert.ts";
import { leaveJoint, membersOf } from "./configuration.ts";
import { earlyCampaigns } from "./limits.ts";
import { RaftLog } from "./log.ts";
import type {
  Configuration,
  HardState,
  LogIndex,
  MemberId,
  Message,
  ReadState,
  Role,
  SnapshotPoint,
  StateToPersist,
  Term,
  VoteMessage,
} from "./messages.ts";
import { ElectionTimer } from "./election_timer.ts";
import type { Progress } from "./progress.ts";
import { jointVoteResult, type VoteResult } from "./quorum.ts";
import { ReadRounds } from "./read_rounds.ts";
import type { RaftConfig, RaftRule } from "./types.ts";

/**
 * The whole state of a Raft member, shared by the functions in this directory. The headings below name the files that
 * own each group of fields. roles.ts clears the role-specific ones.
 */
export class RaftState {
  readonly config: RaftConfig;
  readonly log: RaftLog;
  /** The newest local snapshot, which is sent to followers that are too far behind. */
  snapshot: SnapshotPoint;

  // Membership: membership.ts
  /** The most recently applied configuration. */
  configuration: Configuration;
  peers: readonly MemberId[];

  // These fields exist in every role.
  role: Role = "follower";
  term: Term;
  vote: MemberId | null;
  leader: MemberId | null = null;
  wantsCommits = true;
  /** Whether ticks are being skipped; see quiescence.ts. */
  isQuiescent = false;

  // When to campaign: campaign.ts, tick.ts, connections.ts
  /** Times the leader's silence. It restarts with every campaign. */
  readonly electionTimer: ElectionTimer;
  /** These ticks, added to the election timeout, are drawn for every campaign to avoid repeated split votes. */
  jitterTicks = 0;
  /** If set, a shorter election timeout in ticks. */
  soonTicks: number | null = null;
  /** How many more campaigns use the short startup timeout. */
  earlyCampaigns = earlyCampaigns;
  readonly reached = new Set<MemberId>();
  /** The connection to the leader ended, and no leader was heard since. */
  lostLeader = false;
  /** A pre-vote rejected because the leader seemed alive. Its sender may just have noticed the failure first. */
  earlyPreVote: VoteMessage | null = null;
  /** The other members' votes in this campaign. */
  readonly votes = new Map<MemberId, boolean>();

  // Leader: replication.ts, leader_log.ts, membership.ts, reads.ts, leader_transfer.ts
  heartbeatElapsed = 0;
  /** The end of the log at the last tick, which shows whether writes keep coming. */
  lastIndexAtTick: LogIndex = 0;
  readonly progress = new Map<MemberId, Progress>();
  /** Each follower's adaptive timeout, kept across terms. */
  readonly followerTimers = new Map<MemberId, ElectionTimer>();
  uncommittedBytes = 0;
  /** No configuration change may be proposed until this entry is applied. */
  pendingChange: LogIndex = 0;
  /** Set if the pending change removes this leader. It stops appending, or its longer log would block the election. */
  leaving = false;
  readonly reads = new ReadRounds();
  transferTarget: MemberId | null = null;
  handoverTicks = 0;

  // These fields hold the output; see ready.ts.
  messages: Message[] = [];
  /** Votes and acknowledgements, which are sent only after the next save. */
  messagesAfterSave: Message[] = [];
  readStates: ReadState[] = [];
  saved: HardState;
  saving: StateToPersist | null = null;
  /** The ticks that the current save has taken. */
  savingTicks = 0;
  /** For how many more ticks the maximum election timeout applies after a disk stall. */
  slowDiskTicksLeft = 0;

  constructor(config: RaftConfig) {
    invariant(config.heartbeatTicks >= 1 && config.electionTicks > 2 * config.heartbeatTicks, "timers are ordered");
    const { hardState, snapshot, entries, configuration } = config.restored;
    this.config = config;
    this.electionTimer = new ElectionTimer(config.electionTicks);
    this.log = new RaftLog(snapshot, entries, hardState.commit, config.memory);
    this.snapshot = snapshot;
    this.term = Math.max(hardState.term, this.log.lastTerm);
    this.vote = hardState.term === this.term ? hardState.vote : null;
    this.saved = hardState;
    this.configuration = configuration;
    this.peers = peersIn(configuration, config.id);
  }
}

function peersIn(configuration: Configuration, id: MemberId): readonly MemberId[] {
  return membersOf(configuration).filter((member) => member !== id);
}

export function setConfiguration(state: RaftState, configuration: Configuration): void {
  state.configuration = configuration;
  state.peers = peersIn(configuration, state.config.id);
}

export function isRuleEnabled(state: RaftState, rule: RaftRule): boolean {
  return state.config.without !== rule;
}

export function envelope(state: RaftState, to: MemberId): { from: MemberId; to: MemberId; term: Term } {
  return { from: state.config.id, to, term: state.term };
}

/** Whether this member is the leader, or has heard from one within the minimum election timeout. */
export function hasRecentLeader({ leader, role, electionTimer }: RaftState): boolean {
  return leader !== null && (role === "leader" || !electionTimer.missing);
}

export function ownTermCommitted({ log, term }: RaftState): boolean {
  return log.termAt(log.committed) === term;
}

/** Returns the configuration that is used for quorums. It differs from the active one only in mutation tests. */
export function quorumConfiguration(state: RaftState): Configuration {
  return isRuleEnabled(state, "bothMajorities") ? state.configuration : leaveJoint(state.configuration);
}

export function tallyVotes(state: RaftState, voteOf: (voter: MemberId) => boolean | undefined): VoteResult {
  return jointVoteResult(state.config.quorum, quorumConfiguration(state), voteOf);
}

export function isQuorum(state: RaftState, members: ReadonlySet<MemberId>): boolean {
  return tallyVotes(state, (voter) => members.has(voter) || undefined) === "won";
}
