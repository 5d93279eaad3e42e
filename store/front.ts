import { BytePool } from "../base/byte_pool.ts";
import { fromLatin1 } from "../base/bytes.ts";
import type { TraceContext } from "../base/trace_context.ts";
import type { Platform, Timer } from "../platform/mod.ts";
import type { Tracer } from "../platform/tracing/mod.ts";
import { AutoCompaction, type CompactionPolicy } from "./auto_compaction.ts";
import type { LeaseCheckpoint } from "./lease/lease_table.ts";
import { storeLimits } from "./limits.ts";
import { fixedMembership } from "./membership.ts";
import { Quota } from "./quota.ts";
import { defragment } from "./defragment.ts";
import { checkTxn, hasPut, isReadOnly } from "./mvcc/check.ts";
import type { Command, CommandRejection, CommandResult } from "./mvcc/command.ts";
import { type AppliedHook, StoreStateMachine } from "./mvcc/machine.ts";
import { hashKv } from "./mvcc/hash_kv.ts";
import { Mvcc } from "./mvcc/mvcc.ts";
import type { MemoryOptions } from "./mvcc/overflow.ts";
import {
  type Alarm,
  type AlarmRequest,
  type HashKvResponse,
  type LeaseGrantResponse,
  type LeaseId,
  type LeaseTimeToLive,
  type Membership,
  type RangeRequest,
  type RangeResponse,
  type Store,
  StoreError,
  type StoreStatus,
  type TxnRequest,
  type TxnResponse,
  type Watch,
  type WatchRequest,
  type WatchSink,
} from "./types.ts";
import { WatchHub } from "./watch/hub.ts";

/** Called when a proposal has been appended to this member's log. Another leader may still overwrite the entry. */
export type OnAppended = (index: number, term: number) => void;

/** Applies commands, either through a replicated log or immediately. */
export interface Consensus {
  /** @param encoded the encoded command, if the caller has it @throws StoreError NotLeader, NoLeader, Unavailable */
  propose(command: Command, encoded?: Uint8Array, onAppended?: OnAppended): Promise<CommandResult>;
  /** Resolves when this member has applied everything that was committed at the time of the call. */
  readIndex(): Promise<void>;
  leads(): boolean;
  watched?(): void;
  /** Takes a snapshot and truncates the log. It is absent if there is no log. */
  snapshot?(): Promise<void>;
  status(): Pick<StoreStatus, "memberId" | "leaderId" | "term" | "appliedIndex" | "commitIndex" | "isLearner">;
  /** Absent for a store with a single, fixed member. */
  readonly membership?: Membership;
}

export interface FrontDeps extends Pick<Platform, "clock" | "timers" | "random" | "reportPause"> {
  readonly tracer?: Tracer;
}

export interface FrontConfig {
  readonly compaction: CompactionPolicy;
  /** A new leader gives every lease this much on top of its TTL. */
  readonly leaseExtensionMs: number;
  /**
   * The interval of lease checkpoints, which stop a new leader from resetting long leases to their full TTL. If absent
   * there are none, as in etcd without experimental-enable-lease-checkpoint.
   */
  readonly leaseCheckpointIntervalMs?: number;
  /** Above this size, puts are rejected and the NoSpace alarm is raised. Default 2 GiB, as in etcd. */
  readonly quotaBytes?: number;
  /** Called when a put is rejected for exceeding the quota. */
  readonly onQuotaExceeded?: () => void;
}

/** A member's state machine and watch hub, connected to each other but not yet to a log. */
export interface MemberState {
  readonly machine: StoreStateMachine;
  readonly mvcc: Mvcc;
  readonly hub: WatchHub;
  readonly onApplied: (hook: AppliedHook) => void;
}

/**
 * Rules that mutation tests can disable to prove that the checkers work. `endCompactedWatches` fails a watch that has
 * fallen behind the compaction. `keepEventsAtCompaction` retains the events of the compact revision itself.
 */
export type MachineRule = "endCompactedWatches" | "keepEventsAtCompaction";

/** @param without a rule to disable, for tests only @param memory lets old values spill to disk */
export function createMemberState(
  decode: (bytes: Uint8Array) => Command,
  without?: MachineRule,
  memory?: MemoryOptions,
): MemberState {
  const mvcc = new Mvcc({ keepEventsAtCompaction: without !== "keepEventsAtCompaction" }, memory);
  const hub = new WatchHub(mvcc, { endCompacted: without !== "endCompactedWatches" });
  let hook: AppliedHook | null = null;
  const machine = new StoreStateMachine({ mvcc, hub, decode, applied: (command) => hook?.(command) });
  return { machine, mvcc, hub, onApplied: (next) => void (hook = next) };
}

/**
 * Implements {@linkcode Store} on one member's state machine, for both the in-memory and the replicated store. Reads
 * and watches use local state, and writes go through consensus. On the leader it also expires leases and compacts.
 */
export class StoreFront implements Store {
  readonly quota: Quota;
  readonly membership: Membership;
  readonly #machine: StoreStateMachine;
  readonly #mvcc: Mvcc;
  readonly #hub: WatchHub;
  readonly #consensus: Consensus;
  readonly #deps: FrontDeps;
  readonly #config: FrontConfig;
  readonly #quotaBytes: number;
  /** Holds copies of proposed commands, because the log would otherwise keep their request buffers alive. */
  readonly #proposed = new BytePool();
  readonly #compaction: AutoCompaction;
  #leading = false;
  #syncTimer: Timer | null = null;
  #syncQueued = false;
  #leaseTimer: Timer | null = null;
  #leaseCheckAtMs = 0;
  /** The log index of the last checkpoint of leases that this leader has proposed. */
  #lastCheckpointIndex = 0;
  #progressTimer: Timer | null = null;
  #freeTimer: Timer | null = null;
  #defragmenting: Promise<void> | null = null;
  #closed = false;

  constructor(
    parts: {
      machine: MemberState;
      consensus: Consensus;
      deps: FrontDeps;
      config: FrontConfig;
    },
  ) {
    this.#machine = parts.machine.machine;
    this.#mvcc = parts.machine.mvcc;
    this.#hub = parts.machine.hub;
    this.#consensus = parts.consensus;
    this.#deps = parts.deps;
    this.#config = parts.config;
    this.#quotaBytes = parts.config.quotaBytes ?? storeLimits.databaseBytesMax;
    const compact = (revision: number) => void this.#consensus.propose({ kind: "compact", revision }).catch(() => {});
    this.quota = new Quota({
      quotaBytes: this.#quotaBytes,
      compacts: parts.config.compaction.mode !== "off",
      mvcc: this.#mvcc,
      timers: parts.deps.timers,
      compact,
    });
    this.#compaction = new AutoCompaction({
      policy: parts.config.compaction,
      state: this.#mvcc,
      clock: parts.deps.clock,
      timers: parts.deps.timers,
      compact,
    });
    this.membership = parts.consensus.membership ?? fixedMembership(() => parts.consensus.status().memberId);
    parts.machine.onApplied((command) => this.#afterApply(command));
  }

  async range(request: RangeRequest): Promise<RangeResponse> {
    this.#assertOpen();
    if (request.serializable !== true) await this.#consensus.readIndex();
    const result = this.#mvcc.range(request);
    if (!result.ok) throw toStoreError(result);
    return result.response;
  }

  txn(request: TxnRequest, trace?: TraceContext): Promise<TxnResponse> {
    return this.txnEncoded(request, undefined, trace);
  }

  /** @param encoded the encoded command, if the caller has it. It is appended to the log unchanged. */
  async txnEncoded(
    request: TxnRequest,
    encoded: Uint8Array | undefined,
    trace: TraceContext | undefined,
  ): Promise<TxnResponse> {
    this.#assertOpen();
    const rejection = checkTxn(request);
    if (rejection !== null) throw toStoreError(rejection);
    if (isReadOnly(request)) {
      await this.#consensus.readIndex();
      return txnOf(this.#mvcc.readTxn(request));
    }
    if (this.quota.isExceeded && hasPut(request)) {
      // As in etcd, the refusal waits for the alarm, so that a client which then lists the alarms finds it.
      await this.raiseAlarm("NoSpace");
      // The check for space stops when it finds no alarm, so it must start after the alarm is on.
      this.#config.onQuotaExceeded?.();
      throw new StoreError("NoSpace", `Cannot put: the store holds ${this.#mvcc.bytes} bytes`);
    }
    const command: Command = { kind: "txn", request };
    const pooledCopy = encoded && this.#proposed.copy(encoded);
    if (pooledCopy !== undefined) this.#machine.expect(pooledCopy, command);
    const { tracer } = this.#deps;
    if (trace !== undefined && tracer !== undefined) {
      return await this.#proposeTraced(tracer, trace, command, pooledCopy);
    }
    return txnOf(await this.#consensus.propose(command, pooledCopy));
  }

  /** Proposes a transaction in a tracing span, which ends when the entry is applied. */
  async #proposeTraced(
    tracer: Tracer,
    parent: TraceContext,
    command: Command,
    encoded: Uint8Array | undefined,
  ): Promise<TxnResponse> {
    const span = tracer.start("raft propose..commit", "internal", { parent });
    try {
      const result = await this.#consensus.propose(command, encoded, (index, term) => {
        span.set("raft.index", index);
        span.set("raft.term", term);
      });
      const response = txnOf(result);
      span.set("revision", response.revision);
      span.set("succeeded", response.succeeded);
      return response;
    } catch (error) {
      span.fail(error instanceof StoreError ? `${error.code}: ${error.message}` : String(error));
      throw error;
    } finally {
      span.end();
    }
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    const error = this.#closed
      ? new StoreError("Unavailable", "Cannot watch: the store is closed")
      : request.key.length === 0
      ? new StoreError("InvalidArgument", "Cannot watch an empty key: a key has at least one byte")
      : null;
    if (error !== null) {
      queueMicrotask(() => sink.onClose(error));
      return { cancel: () => {}, requestProgress: () => {} };
    }
    const watcher = this.#hub.watch(request, sink);
    if (this.#hub.size === 1) this.#consensus.watched?.();
    this.#queueSync();
    if (watcher.progressNotify) this.#startProgress();
    return {
      cancel: () => this.#hub.cancel(watcher),
      requestProgress: () => {
        // Catch up with the leader first, so that a lagging member does not report stale progress.
        this.#consensus.readIndex().catch(() => {}).then(() => {
          this.#hub.requestProgress(watcher);
          if (this.#hub.behind) this.#queueSync();
        });
      },
    };
  }

  async leaseGrant(ttlSeconds: number, id: LeaseId = 0n): Promise<LeaseGrantResponse> {
    this.#assertOpen();
    const chosen = id === 0n ? this.#freeLeaseId() : id;
    const result = await this.#consensus.propose({ kind: "leaseGrant", id: chosen, ttlSeconds });
    if (!result.ok) throw toStoreError(result);
    return { id: chosen, ttlSeconds: result.kind === "leaseGrant" ? result.ttlSeconds : ttlSeconds };
  }

  async leaseRevoke(id: LeaseId): Promise<void> {
    this.#assertOpen();
    const result = await this.#consensus.propose({ kind: "leaseRevoke", id });
    if (!result.ok) throw toStoreError(result);
  }

  /**
   * Renews a lease. It is acknowledged only after a quorum has confirmed this leader, so that every later leader starts
   * its countdown after the request was sent, however long this one takes to notice that it was deposed.
   */
  async leaseKeepAlive(id: LeaseId): Promise<number> {
    this.#assertOpen();
    const { leases } = this.#mvcc;
    const { term } = this.#consensus.status();
    const requireLeadership = () => {
      if (this.#consensus.leads() && this.#consensus.status().term === term) return;
      throw new StoreError("NotLeader", "Cannot renew a lease: this member does not lead");
    };
    requireLeadership();
    // The lease must not expire while the quorum is asked, and later checkpoints must count from now.
    leases.renew(id, this.#deps.clock.monotonic());
    // This also applies the grants, revocations and checkpoints that earlier leaders have left in the log.
    await this.#consensus.readIndex();
    if (leases.checkpointSeconds(id) > 0 || this.#consensus.status().appliedIndex < this.#lastCheckpointIndex) {
      // Clear the checkpoint through the log, so that a new leader cannot expire the renewed lease early.
      await this.#consensus.propose({ kind: "leaseCheckpoint", leases: [{ id, remainingSeconds: 0 }] });
    }
    requireLeadership();
    const ttlSeconds = leases.renew(id, this.#deps.clock.monotonic());
    if (ttlSeconds !== undefined) return ttlSeconds;
    // As in etcd, an expired lease is reported only once it is revoked. A new leader would otherwise keep it.
    if (leases.has(id)) await this.#consensus.propose({ kind: "leaseRevoke", id });
    throw new StoreError("LeaseNotFound", `Cannot renew lease ${id}: it expired, was revoked or never was`);
  }

  async leaseTimeToLive(id: LeaseId, options: { readonly keys?: boolean } = {}): Promise<LeaseTimeToLive> {
    this.#assertOpen();
    if (!this.#consensus.leads()) {
      throw new StoreError("NotLeader", "Cannot tell a lease's time: only the leader knows");
    }
    await this.#consensus.readIndex();
    const leases = this.#mvcc.leases;
    const remainingMs = leases.remainingMs(id, this.#deps.clock.monotonic());
    if (remainingMs === undefined) return { id, ttlSeconds: -1, grantedTtlSeconds: 0, keys: [] };
    if (remainingMs === Infinity) {
      throw new StoreError("NotLeader", "Cannot tell a lease's time: this member no longer leads");
    }
    const keys = options.keys === true ? leases.keys(id).map(fromLatin1) : [];
    return { id, ttlSeconds: Math.floor(remainingMs / 1000), grantedTtlSeconds: leases.ttlSeconds(id) ?? 0, keys };
  }

  async leases(): Promise<readonly LeaseId[]> {
    this.#assertOpen();
    await this.#consensus.readIndex();
    return this.#mvcc.leases.ids();
  }

  async hashKv(revision = 0): Promise<HashKvResponse> {
    this.#assertOpen();
    const range = this.#mvcc.range({ key: new Uint8Array(1), revision, countOnly: true });
    if (!range.ok) throw toStoreError(range);
    const current = this.#mvcc.revision;
    const hashRevision = revision === 0 ? current : revision;
    const { compactRevision } = this.#mvcc;
    return { hash: hashKv(this.#mvcc, hashRevision), hashRevision, compactRevision, revision: current };
  }

  async alarm(request: AlarmRequest): Promise<readonly Alarm[]> {
    this.#assertOpen();
    if (request.action === "list") {
      await this.#consensus.readIndex();
      return this.#mvcc.alarms.list();
    }
    const { action, memberId, kind } = request;
    const result = await this.#consensus.propose({ kind: "alarm", action, memberId, alarm: kind });
    if (!result.ok) throw toStoreError(result);
    return result.kind === "alarm" ? result.changed : [];
  }

  /** Proposes an alarm for this member or `memberId`. A failure is ignored, because the next detection retries. */
  async raiseAlarm(kind: Alarm["kind"], memberId: string = this.#consensus.status().memberId): Promise<void> {
    if (this.#mvcc.alarms.list().some((alarm) => alarm.memberId === memberId && alarm.kind === kind)) return;
    await this.#consensus.propose({ kind: "alarm", action: "activate", memberId, alarm: kind }).catch(() => {});
  }

  /** Proposes to clear a member's alarm. A failure is ignored, because the member repeats its request. */
  endAlarm(kind: Alarm["kind"], memberId: string): void {
    this.#consensus.propose({ kind: "alarm", action: "disarm", memberId, alarm: kind }).catch(() => {});
  }

  async compact(revision: number): Promise<void> {
    this.#assertOpen();
    const result = await this.#consensus.propose({ kind: "compact", revision });
    if (!result.ok) throw toStoreError(result);
  }

  async status(): Promise<StoreStatus> {
    return this.statusNow();
  }

  statusNow(): StoreStatus {
    return {
      ...this.#consensus.status(),
      revision: this.#mvcc.revision,
      compactRevision: this.#mvcc.compactRevision,
      databaseBytes: this.#mvcc.bytes,
      allocatedBytes: this.#mvcc.bytes + this.#mvcc.gapBytes,
      quotaBytes: this.#quotaBytes === Infinity ? null : this.#quotaBytes,
    };
  }

  /** Defragments this member. Concurrent callers share one run. */
  defragment(): Promise<void> {
    this.#assertOpen();
    this.#defragmenting ??= defragment({
      mvcc: this.#mvcc,
      timers: this.#deps.timers,
      closed: () => this.#closed,
      snapshot: () => this.#consensus.snapshot?.() ?? Promise.resolve(),
    }).finally(() => this.#defragmenting = null);
    return this.#defragmenting;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.setLeading(false);
    for (const timer of [this.#syncTimer, this.#progressTimer, this.#freeTimer]) timer?.cancel();
    this.#hub.closeAll(new StoreError("Unavailable", "The store was closed"));
  }

  /** Fails every watch with Unavailable, so that clients of an isolated member reconnect to another. */
  closeWatches(message: string): void {
    this.#hub.closeAll(new StoreError("Unavailable", message));
  }

  get isLeading(): boolean {
    return this.#leading;
  }

  /** Called when leadership changes. Only the leader expires leases and compacts. */
  setLeading(leading: boolean): void {
    if (leading === this.#leading) return;
    this.#leading = leading;
    this.#compaction.setLeading(leading);
    this.quota.setLeading(leading);
    if (leading) {
      this.#lastCheckpointIndex = 0;
      this.#mvcc.leases.promote(this.#deps.clock.monotonic(), this.#config.leaseExtensionMs);
      this.#armLeases();
    } else {
      this.#mvcc.leases.demote();
      this.#leaseTimer?.cancel();
      this.#leaseTimer = null;
    }
  }

  #assertOpen(): void {
    if (this.#closed) throw new StoreError("Unavailable", "Cannot use the store: it is closed");
  }

  #afterApply(command: Command | null): void {
    if (this.#leading && command !== null) {
      if (command.kind === "leaseGrant") this.#mvcc.leases.start(command.id, this.#deps.clock.monotonic());
      if (command.kind === "leaseCheckpoint") this.#applyRenewals(command.leases);
      if (command.kind === "leaseGrant") this.#armLeases();
      else this.#compaction.written();
      this.quota.written();
      if (command.kind === "txn" && this.quota.isExceeded && !hasPut(command.request)) this.quota.deletedWhileFull();
    }
    if (command?.kind === "compact") this.#armFree();
    // A write may push a congested watch back to history; a compaction may end a slow one.
    if (this.#syncTimer === null) this.#queueSyncSoon();
  }

  /** Applies renewals that the previous leader acknowledged but this member had not applied when it took over. */
  #applyRenewals(leases: readonly LeaseCheckpoint[]): void {
    for (const { id, remainingSeconds } of leases) {
      if (remainingSeconds === 0) this.#mvcc.leases.renew(id, this.#deps.clock.monotonic());
    }
  }

  #queueSync(): void {
    if (this.#syncQueued) return;
    this.#syncQueued = true;
    queueMicrotask(() => {
      this.#syncQueued = false;
      this.#sync();
    });
  }

  /** Syncs lagging watches in a microtask, after the current command's events have been delivered. */
  #queueSyncSoon(): void {
    queueMicrotask(() => {
      if (this.#hub.behind && this.#syncTimer === null && !this.#syncQueued) this.#sync();
    });
  }

  #sync(): void {
    this.#syncTimer?.cancel();
    this.#syncTimer = null;
    if (this.#closed) return;
    this.#hub.sync();
    if (!this.#hub.behind) return;
    this.#syncTimer = this.#deps.timers.schedule(storeLimits.watchSyncRetryMs, () => {
      this.#syncTimer = null;
      this.#sync();
    });
  }

  #startProgress(): void {
    this.#progressTimer ??= this.#deps.timers.schedule(storeLimits.watchProgressIntervalMs, () => {
      this.#progressTimer = null;
      if (this.#hub.progressRound()) this.#startProgress();
    });
  }

  /** Ensures that the leases are checked within `delayMs`. */
  #armLeases(delayMs: number = storeLimits.leaseExpiryIntervalMs): void {
    const dueMs = this.#deps.clock.monotonic() + delayMs;
    if (this.#mvcc.leases.size === 0 || (this.#leaseTimer !== null && this.#leaseCheckAtMs <= dueMs)) return;
    this.#leaseTimer?.cancel();
    this.#leaseCheckAtMs = dueMs;
    this.#leaseTimer = this.#deps.timers.schedule(delayMs, () => {
      this.#leaseTimer = null;
      const now = this.#deps.clock.monotonic();
      const expiredLeases = this.#mvcc.leases.expire(now, storeLimits.leaseExpiryBatch);
      // A failed proposal is made again in the next round, as long as this member leads.
      for (const id of expiredLeases) this.#consensus.propose({ kind: "leaseRevoke", id }).catch(() => {});
      const { leaseCheckpointIntervalMs: intervalMs } = this.#config;
      const leases = intervalMs === undefined
        ? []
        : this.#mvcc.leases.dueCheckpoints(now, intervalMs, storeLimits.leaseCheckpointBatch);
      if (leases.length > 0) {
        const onAppended = (index: number) => void (this.#lastCheckpointIndex = index);
        this.#consensus.propose({ kind: "leaseCheckpoint", leases }, undefined, onAppended).catch(() => {});
      }
      const untilDueMs = this.#mvcc.leases.nextDueMs(now, intervalMs) - now;
      // Checks that would find nothing are skipped. The others keep their times, so expiry is as late as in etcd.
      const intervals = Math.max(1, Math.ceil(untilDueMs / storeLimits.leaseExpiryIntervalMs));
      if (this.#leading) this.#armLeases(intervals * storeLimits.leaseExpiryIntervalMs);
    });
  }

  /** Frees compacted versions in small steps, so that a large compaction does not block the event loop. */
  #armFree(): void {
    this.#freeTimer ??= this.#deps.timers.schedule(storeLimits.compactionStepMs, () => {
      this.#freeTimer = null;
      const { clock, reportPause } = this.#deps;
      const startedAt = clock.monotonic();
      if (this.#mvcc.compactStep(storeLimits.compactionStepEntries)) this.#armFree();
      // A step is too short to be a pause, so the wait before it counts too, and the steps of a compaction add up to one.
      reportPause?.("compaction", storeLimits.compactionStepMs + clock.monotonic() - startedAt);
    });
  }

  #freeLeaseId(): LeaseId {
    for (;;) {
      const bytes = this.#deps.random.bytes(8);
      const id = new DataView(bytes.buffer).getBigInt64(0) & 0x7fff_ffff_ffff_ffffn;
      if (id !== 0n && !this.#mvcc.leases.has(id)) return id;
    }
  }
}

export function toStoreError(refusal: CommandRejection): StoreError {
  const { compactRevision } = refusal;
  return new StoreError(refusal.code, refusal.message, compactRevision === undefined ? {} : { compactRevision });
}

function txnOf(result: CommandResult): TxnResponse {
  if (!result.ok) throw toStoreError(result);
  if (result.kind !== "txn") throw new StoreError("Corrupt", `A transaction was answered as ${result.kind}`);
  return result.response;
}
