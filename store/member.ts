import { omitUndefined } from "../base/objects.ts";
import type { Component, Metrics, Platform, Random, Timer } from "../platform/mod.ts";
import type { Tracer } from "../platform/tracing/mod.ts";
import { type CompactionPolicy, defaultCompaction } from "./auto_compaction.ts";
import { callMetrics } from "./call_metrics.ts";
import { DirectAccess } from "./direct.ts";
import { type Consensus, createMemberState, type MachineRule, StoreFront } from "./front.ts";
import { HashCheck } from "./hash_check.ts";
import { storeLimits } from "./limits.ts";
import { createMembership } from "./membership.ts";
import type { CommandResult } from "./mvcc/command.ts";
import type { Mvcc } from "./mvcc/mvcc.ts";
import { decodePeerNote, peerNoteKind } from "./notes.ts";
import { type SpillFileOptions, SpillStore } from "../base/overflow.ts";
import { SlabAllocator } from "../base/slabs.ts";
import { type Replica, type ReplicaTesting, startReplica } from "./replica/mod.ts";
import type { ReplicaConfig } from "./replica/types.ts";
import { MemberDialer } from "./routes.ts";
import { ClientServer } from "./serve.ts";
import { NoSpaceMonitor } from "./no_space_monitor.ts";
import type { Store, StoreStatus } from "./types.ts";
import { decodeCommand, encodeCommand, WireError } from "./wire.ts";

export interface MemberConfig extends Omit<ReplicaConfig, "logOverflow"> {
  /** The leader's policy for automatic compaction. By default it keeps 100,000 revisions. */
  readonly compaction?: CompactionPolicy;
  /** The interval of the leader's corruption check (etcd: corrupt-check-time). 0 disables it. Default 10 s. */
  readonly hashCheckIntervalMs?: number;
  /** The memory for the newest superseded values. Older ones spill to disk. Default 4 MiB. */
  readonly historyResidentBytes?: number;
  /**
   * The remaining TTL of leases longer than this survives a change of leaders (etcd:
   * experimental-enable-lease-checkpoint, with -persist). If absent, a new leader gives every lease its whole TTL
   * again, which is etcd's default.
   */
  readonly leaseCheckpointIntervalMs?: number;
  /** Default 1, as in etcd. */
  readonly maxLearners?: number;
  /** Above this size, puts are rejected and the NoSpace alarm is raised. Default 2 GiB. */
  readonly quotaBytes?: number;
}

/** Only tests pass this. */
export interface MemberTesting extends ReplicaTesting {
  readonly withoutInMachine?: MachineRule;
  /** Called with the MVCC state, so that a test can corrupt it. */
  readonly onData?: (mvcc: Mvcc) => void;
}

export interface Member extends Component {
  /** In-process access to this member. Writes reject with NotLeader unless it is the leader. */
  readonly store: Store;
  /** Returns what `connectStore` needs to call this member from the same process. */
  directAccess(nextTurn: () => Promise<void>): DirectAccess;
  status(): StoreStatus;
  /** Returns the index of the last entry of its log, and the member that got its vote in the present term. */
  raftStatus(): { readonly lastIndex: number; readonly vote: string | null };
  /** Subscribes to leader changes. Returns a function that unsubscribes. */
  onLeaderChange(listener: () => void): () => void;
  /** Returns a hash that is equal on members that applied the same entries. It costs as much as a full snapshot. */
  stateHash(): string;
  /** Resolves with the error if the member stops itself after a disk failure or a bug. Restart the process then. */
  readonly failed: Promise<Error>;
}

/**
 * Starts a member of the replicated store, with its log, state machine and client server. It is ready once it listens,
 * even without a quorum.
 * @throws StoreError or DiskError if the data directory is unusable, or NetworkError if an address is
 */
export async function startMember(
  config: MemberConfig,
  platform: Platform & { readonly tracer?: Tracer },
  testing: MemberTesting = {},
): Promise<Member> {
  const own = config.members.find((member) => member.id === config.id);
  await platform.disk.mkdir(config.dataDirectory);
  const overflowFiles: SpillFileOptions = {
    open: () => platform.disk.openScratch(config.dataDirectory),
    fileBytes: storeLimits.overflowFileBytes,
  };
  const residentBytes = config.historyResidentBytes ?? storeLimits.historyResidentBytes;
  const overflow = new SpillStore(overflowFiles);
  const logOverflow = new SpillStore(overflowFiles);
  const clearOverflows = () => {
    overflow.clear();
    logOverflow.clear();
  };
  const machine = createMemberState(decodeCommand, testing.withoutInMachine, {
    slabs: new SlabAllocator(),
    overflow,
    residentBytes,
    residentEntries: storeLimits.historyResidentEntries,
    valueBytesMin: Math.min(storeLimits.overflowValueBytesMin, residentBytes),
  });
  const replica = await startReplica<CommandResult>({ logOverflow, ...config }, machine.machine, platform, testing)
    .catch((error) => {
      clearOverflows();
      throw error;
    });
  testing.onData?.(machine.mvcc);
  const electionMs = config.timers.tickMs * config.timers.electionTicks;
  const front = new StoreFront({
    machine,
    consensus: consensusOf(config, replica, platform.random),
    deps: platform,
    config: {
      compaction: config.compaction ?? defaultCompaction,
      leaseExtensionMs: electionMs,
      ...omitUndefined({ leaseCheckpointIntervalMs: config.leaseCheckpointIntervalMs }),
      quotaBytes: config.quotaBytes ?? storeLimits.databaseBytesMax,
      onQuotaExceeded: () => noSpaceMonitor.quotaExceeded(),
    },
  });
  const hashCheck = new HashCheck({
    id: config.id,
    mvcc: machine.mvcc,
    members: () => replica.members().map((member) => member.id),
    connected: (member) => replica.connected(member),
    appliedIndex: () => replica.status().appliedIndex,
    sendNote: (member, note) => replica.sendNote(member, note),
    raise: (member) => void front.raiseAlarm("Corrupt", member),
    timers: platform.timers,
    log: platform.log,
    intervalMs: config.hashCheckIntervalMs ?? storeLimits.hashCheckIntervalMs,
  });
  const noSpaceMonitor: NoSpaceMonitor = new NoSpaceMonitor({
    id: config.id,
    leaderId: () => replica.status().leaderId,
    alarmed: () => machine.mvcc.alarms.list().flatMap(({ memberId, kind }) => kind === "NoSpace" ? [memberId] : []),
    isBehind: () => replica.status().appliedIndex < replica.status().commitIndex,
    connected: (member) => replica.connected(member),
    raise: (member) => void front.raiseAlarm("NoSpace", member),
    end: (member) => front.endAlarm("NoSpace", member),
    isOverQuota: () => front.quota.isExceeded,
    hasDiskSpace: () => replica.hasSpace(),
    sendNote: (member, note) => replica.sendNote(member, note),
    timers: platform.timers,
  });
  const server = new ClientServer({
    front,
    clock: platform.clock,
    timers: platform.timers,
    log: platform.log,
    clusterId: config.clusterId,
    quiescence: replica,
    metrics: platform.metrics,
  });
  const listener = await new MemberDialer(platform.network.frames, config)
    .listen(own?.clientAddress ?? "", (connection) => server.accept(connection))
    .catch(async (error) => {
      server.close();
      front.close();
      await replica.stop();
      clearOverflows();
      throw error;
    });

  let leaderlessTimer: Timer | null = null;
  const onLeader = (leaderId: string | null) => {
    front.setLeading(leaderId === config.id);
    hashCheck.setLeading(leaderId === config.id);
    server.leaderChanged();
    leaderlessTimer?.cancel();
    if (leaderId !== null) noSpaceMonitor.led();
    // An isolated member's watches receive no events, so end them and let clients use another member.
    leaderlessTimer = leaderId !== null ? null : platform.timers.schedule(
      electionMs * storeLimits.leaderlessElections,
      () => front.closeWatches(`Member ${config.id} has lost the leader`),
    );
  };
  const unsubscribe = replica.onLeaderChange(onLeader);
  const unsubscribeQuiescence = replica.onQuiescenceChange(() => server.leaderChanged());
  const unsubscribeFull = replica.onDiskFull(() => noSpaceMonitor.full());
  const unsubscribeNotes = replica.onNote((from, note) => {
    try {
      const { kind, fields } = decodePeerNote(note);
      if (kind === peerNoteKind.noSpace) void front.raiseAlarm("NoSpace", from);
      else if (kind === peerNoteKind.space) front.endAlarm("NoSpace", from);
      else hashCheck.heard(from, kind, fields);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      platform.log.warn("cannot decode a peer's message", { member: from });
    }
  });
  onLeader(replica.status().leaderId);

  let closing: Promise<void> | null = null;
  const close = async () => {
    unsubscribe();
    unsubscribeQuiescence();
    unsubscribeFull();
    unsubscribeNotes();
    hashCheck.close();
    noSpaceMonitor.close();
    leaderlessTimer?.cancel();
    front.close();
    server.close();
    await listener.close();
    clearOverflows(); // No reader of old values remains.
  };
  const failed = replica.failed.then(async (error) => {
    await (closing ??= close());
    return error;
  });
  const stop = async () => {
    // Transfer leadership while clients are still connected, so that they learn the new leader and lose no request.
    await replica.stop();
    await (closing ??= close());
  };
  registerStatusMetrics(platform.metrics, () => front.statusNow());
  let stopping: Promise<void> | null = null;
  return {
    ready: Promise.resolve(),
    store: front,
    directAccess: (nextTurn) => new DirectAccess({ front, nextTurn, metrics: callMetrics(platform.metrics) }),
    status: () => front.statusNow(),
    raftStatus: () => replica.status(),
    onLeaderChange: (listener) => replica.onLeaderChange(listener),
    stateHash: () => machine.machine.stateHash(),
    failed,
    stop: () => stopping ??= stop(),
  };
}

function consensusOf({ id, maxLearners }: MemberConfig, replica: Replica<CommandResult>, random: Random): Consensus {
  return {
    propose: (command, encoded, onAppended) => replica.propose(encoded ?? encodeCommand(command).slice(), onAppended),
    readIndex: () => replica.readIndex(),
    watched: () => replica.watched(),
    snapshot: () => replica.snapshot(),
    leads: () => replica.status().leaderId === id,
    status: () => {
      const { leaderId, term, appliedIndex, commitIndex, isLearner } = replica.status();
      return { memberId: id, leaderId: leaderId ?? "", term, appliedIndex, commitIndex, isLearner };
    },
    membership: createMembership(id, replica, random, maxLearners),
  };
}

/** Registers a member's status metrics under etcd's names. `status` is called on each scrape. */
function registerStatusMetrics(metrics: Metrics, status: () => StoreStatus): void {
  const server = (name: string, help: string) => metrics.gauge(`etcd_server_${name}`, help);
  const hasLeader = server("has_leader", "1 while this member knows a leader.");
  const isLeader = server("is_leader", "1 while this member leads.");
  const isLearner = server("is_learner", "1 while this member has no vote.");
  // etcd declares these two as gauges, but they only increase.
  const committed = metrics.counterView("etcd_server_proposals_committed_total", "Index of the last entry committed.");
  const applied = metrics.counterView("etcd_server_proposals_applied_total", "Index of the last entry applied.");
  const total = metrics.gauge("etcd_mvcc_db_total_size_in_bytes", "What the data takes, with what is not given back.");
  const inUse = metrics.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "What the data takes.");
  const quota = server("quota_backend_bytes", "What the data may take.");
  metrics.onCollect(() => {
    const now = status();
    hasLeader.set(now.leaderId === "" ? 0 : 1);
    isLeader.set(now.leaderId === now.memberId ? 1 : 0);
    isLearner.set(now.isLearner ? 1 : 0);
    committed.set(now.commitIndex);
    applied.set(now.appliedIndex);
    total.set(now.allocatedBytes);
    inUse.set(now.databaseBytes);
    if (now.quotaBytes !== null) quota.set(now.quotaBytes);
  });
}
