import type { Brand } from "../base/brand.ts";
import type { TraceContext } from "../base/trace_context.ts";

/** A revision of the whole key space; starts at 1 in an empty store, each transaction that writes adds one. */
export type Revision = Brand<number, "Revision">;
/** A 64-bit lease ID. 0n means no lease. */
export type LeaseId = bigint;

export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  /** Counts the writes of this key since it was created, from 1. */
  readonly version: number;
  readonly lease: LeaseId;
}

export type RangeSort = {
  readonly by: "key" | "version" | "create" | "mod" | "value";
  readonly order: "ascend" | "descend";
};

export interface RangeRequest {
  readonly key: Uint8Array;
  /** Absent: the one key. `[0]`: every key >= `key`. Otherwise keys in [key, rangeEnd). */
  readonly rangeEnd?: Uint8Array;
  /** 0 or absent: no limit. */
  readonly limit?: number;
  /** Absent: the current revision. */
  readonly revision?: number;
  /** Reads this member's applied state, which may be stale. The default is a linearizable read (ReadIndex). */
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly sort?: RangeSort;
  /** Pairs outside these bounds (inclusive; 0 or absent: none) are left out of `kvs`; `count` still counts them, as in etcd. */
  readonly minModRevision?: number;
  readonly maxModRevision?: number;
  readonly minCreateRevision?: number;
  readonly maxCreateRevision?: number;
}

export interface RangeResponse {
  /** The store's revision when the range was read. */
  readonly revision: Revision;
  readonly kvs: readonly KeyValue[];
  /** Whether the range has more keys than `limit`. */
  readonly more: boolean;
  /** The number of keys in the range, regardless of `limit`. */
  readonly count: number;
}

export type Compare =
  & { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array; readonly op: "=" | "!=" | "<" | ">" }
  & (
    | { readonly target: "version" | "create" | "mod"; readonly value: number }
    | { readonly target: "value"; readonly value: Uint8Array }
    | { readonly target: "lease"; readonly value: LeaseId }
  );

export type Operation =
  | { readonly kind: "range"; readonly request: RangeRequest }
  | {
    readonly kind: "put";
    readonly key: Uint8Array;
    readonly value: Uint8Array;
    readonly lease?: LeaseId;
    readonly prevKv?: boolean;
    readonly ignoreValue?: boolean;
    readonly ignoreLease?: boolean;
  }
  | { readonly kind: "delete"; readonly key: Uint8Array; readonly rangeEnd?: Uint8Array; readonly prevKv?: boolean }
  | { readonly kind: "txn"; readonly request: TxnRequest };

export type OperationResponse =
  | { readonly kind: "range"; readonly response: RangeResponse }
  | { readonly kind: "put"; readonly prevKv?: KeyValue }
  | { readonly kind: "delete"; readonly deleted: number; readonly prevKvs: readonly KeyValue[] }
  | { readonly kind: "txn"; readonly response: TxnResponse };

/** Runs `success` if all comparisons hold, and otherwise `failure`. The operations run in order, as one revision. */
export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

export interface TxnResponse {
  readonly revision: Revision;
  readonly succeeded: boolean;
  readonly responses: readonly OperationResponse[];
}

export type StoreEvent = {
  readonly type: "put" | "delete";
  /** For a delete: key and modRevision only, value empty. */
  readonly kv: KeyValue;
  /** The pair before the event; present when the watch asked for it and there was one. */
  readonly prevKv?: KeyValue;
};

export interface WatchRequest {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** First revision to deliver. Absent or 0: from the next write on. */
  readonly startRevision?: number;
  readonly prevKv?: boolean;
  /** Also call `onProgress` about every `progressIntervalMs` when idle and synced. */
  readonly progressNotify?: boolean;
  /** Omit put or delete events (etcd: filters). */
  readonly noPut?: boolean;
  readonly noDelete?: boolean;
}

/** Callbacks run synchronously, in order; all events of one revision arrive in one call. */
export interface WatchSink {
  /** The first callback. `revision` is the store's revision when the watch was created. */
  onCreated?(revision: Revision): void;
  /** Delivers one or more whole revisions. All events up to and including `revision` have now been delivered. */
  onEvents(events: readonly StoreEvent[], revision: Revision): void;
  /** Every event of this watch up to `revision` was delivered. Never sent early. */
  onProgress?(revision: Revision): void;
  /** The last callback. `Compacted` has `compactRevision`. After `Unavailable`, resume at the last revision + 1. */
  onClose(error: StoreError | null): void;
  /** Returns true while the consumer is backed up. The watch then pauses, and later catches up from history. */
  congested?(): boolean;
}

export interface Watch {
  cancel(): void;
  /** Asks for one `onProgress` as soon as the watch is synced. */
  requestProgress(): void;
}

export interface LeaseGrantResponse {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
}

export interface LeaseTimeToLive {
  readonly id: LeaseId;
  /** Whole seconds left; -1: there is no such lease. */
  readonly ttlSeconds: number;
  /** The TTL that the lease was granted; 0 if there is no such lease. */
  readonly grantedTtlSeconds: number;
  /** Attached keys in byte order; empty unless asked for. */
  readonly keys: readonly Uint8Array[];
}

/** `NoSpace` rejects puts. `Corrupt` means that members' data differs, and rejects all requests. */
export type AlarmKind = "NoSpace" | "Corrupt";

export interface Alarm {
  readonly memberId: string;
  readonly kind: AlarmKind;
}

export type AlarmRequest =
  | { readonly action: "list" }
  | { readonly action: "activate" | "disarm"; readonly memberId: string; readonly kind: AlarmKind };

export interface HashKvResponse {
  /** CRC-32C over every kept version up to `hashRevision`: equal on members with the same `compactRevision`. */
  readonly hash: number;
  readonly hashRevision: number;
  readonly compactRevision: number;
  readonly revision: Revision;
}

/** A cluster member. Its ID is permanent, but its addresses may change at every start. */
export interface ClusterMember {
  readonly id: string;
  readonly peerAddress: string;
  /** "" until the member has announced it. */
  readonly clientAddress: string;
  /** Receives the log, does not vote. */
  readonly isLearner: boolean;
}

export interface MemberAddRequest {
  /** The ID with which the new member will be started. If "" or absent, the cluster chooses one. */
  readonly id?: string;
  readonly peerAddress: string;
  readonly clientAddress?: string;
  readonly isLearner?: boolean;
}

/** Membership changes, made one at a time through the log (etcd's Cluster service). */
export interface Membership {
  /** With `serializable`, it returns what one member knows, without a quorum. Members of earlier releases need one. */
  list(options?: { readonly serializable?: boolean }): Promise<readonly ClusterMember[]>;
  /** @throws StoreError MemberExists, PeerAddressExists, TooManyLearners, NotEnoughStarted */
  add(request: MemberAddRequest): Promise<ClusterMember>;
  /** @throws StoreError MemberNotFound, NotEnoughStarted */
  remove(id: string): Promise<void>;
  /** Makes a learner a voter. @throws StoreError MemberNotFound, NotLearner, LearnerNotReady */
  promote(id: string): Promise<void>;
  /** @throws StoreError MemberNotFound, PeerAddressExists */
  update(id: string, addresses: { readonly peerAddress: string; readonly clientAddress?: string }): Promise<void>;
  /** Hands leadership to a voter. @throws StoreError BadTransferee, Unavailable when it takes too long */
  moveLeader(id: string): Promise<void>;
}

export interface StoreStatus {
  readonly memberId: string;
  /** "" while there is no leader. */
  readonly leaderId: string;
  readonly term: number;
  readonly revision: Revision;
  readonly compactRevision: number;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  /** The size of all retained versions (keys, values and overhead), to which the quota applies. */
  readonly databaseBytes: number;
  /** The bytes in use, plus those that files hold for compacted versions until the files are released. */
  readonly allocatedBytes: number;
  /** Null if there is no quota. */
  readonly quotaBytes: number | null;
  readonly isLearner: boolean;
}

/** The store in memory, remote (our frame protocol) or in etcd. Every call may reject with {@linkcode StoreError}. */
export interface Store {
  range(request: RangeRequest): Promise<RangeResponse>;
  /** @param trace the caller's span, which becomes the parent of the proposal's span */
  txn(request: TxnRequest, trace?: TraceContext): Promise<TxnResponse>;
  watch(request: WatchRequest, sink: WatchSink): Watch;
  /** Grants a lease. If `id` is 0n or omitted, the store chooses one. */
  leaseGrant(ttlSeconds: number, id?: LeaseId): Promise<LeaseGrantResponse>;
  leaseRevoke(id: LeaseId): Promise<void>;
  /** Renews a lease and returns its new TTL in seconds. */
  leaseKeepAlive(id: LeaseId): Promise<number>;
  leaseTimeToLive(id: LeaseId, options?: { readonly keys?: boolean }): Promise<LeaseTimeToLive>;
  /** Returns all lease IDs in ascending order. */
  leases(): Promise<readonly LeaseId[]>;
  /** Discards the history before `revision`. Current values are kept. */
  compact(revision: number): Promise<void>;
  status(): Promise<StoreStatus>;
  /** Makes the serving member reclaim the space that compaction freed, without blocking requests. */
  defragment(): Promise<void>;
  /** Hashes the serving member's data at `revision`, or now. @throws StoreError Compacted, FutureRevision */
  hashKv(revision?: number): Promise<HashKvResponse>;
  /** Returns all alarms for `list`, and otherwise the ones that changed. */
  alarm(request: AlarmRequest): Promise<readonly Alarm[]>;
  readonly membership: Membership;
  close(): void;
}

/** `Overloaded` and `NoLeader` mean not processed. `Unavailable` means that a sent write's outcome is unknown. */
export type StoreErrorCode =
  | "Compacted"
  | "FutureRevision"
  | "NotLeader"
  | "NoLeader"
  | "LeaseNotFound"
  | "LeaseExists"
  | "TooLarge"
  | "TooManyOperations"
  | "DuplicateKey"
  | "KeyNotFound"
  | "NoSpace"
  | "Corrupt"
  | "Unavailable"
  | "Overloaded"
  | "InvalidArgument"
  | "MemberNotFound"
  | "MemberExists"
  | "PeerAddressExists"
  | "NotEnoughStarted"
  | "NotLearner"
  | "LearnerNotReady"
  | "TooManyLearners"
  | "BadTransferee"
  | "NotSupportedForLearner";

export class StoreError extends Error {
  override readonly name = "StoreError";
  readonly code: StoreErrorCode;
  /** With `Compacted`: the oldest revision that can still be read. */
  readonly compactRevision: number | undefined;
  constructor(code: StoreErrorCode, message: string, options?: ErrorOptions & { compactRevision?: number }) {
    super(message, options);
    this.code = code;
    this.compactRevision = options?.compactRevision;
  }
}
