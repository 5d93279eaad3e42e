import { backoffMs } from "../base/backoff.ts";
import { errorMessage } from "../base/errors.ts";
import { equalBytes, fromUtf8 } from "../base/bytes.ts";
import type { TraceContext } from "../base/trace_context.ts";
import type { Clock, Histogram, Metrics, Platform, Random, Timers } from "../platform/mod.ts";
import type { Span } from "../platform/tracing/mod.ts";
import {
  type Compare,
  type KeyValue,
  type LeaseGrantResponse,
  type LeaseId,
  type Operation,
  type RangeRequest,
  type RangeResponse,
  type Store,
  StoreError,
  type TxnRequest,
  type TxnResponse,
} from "../store/types.ts";
import { ApiError, errorWithoutReason, expired, serviceUnavailable, timeout } from "../api/status.ts";
import { limits } from "./limits.ts";

/** A write committed in the same transaction as the object, such as an IP allocation or release. */
export interface SideWrite {
  readonly key: Uint8Array;
  /** The new value, or null to delete the key. */
  readonly value: Uint8Array | null;
  /** Whether the transaction requires that the key does not exist. */
  readonly mustBeAbsent: boolean;
}

export interface ConditionalWrite {
  readonly key: Uint8Array;
  /** The modRevision that the key must have, or 0 if it must not exist. */
  readonly expected: number;
  /** The new value, or null to delete the key. A new key's value must be unique, as a new object's UID makes it. */
  readonly value: Uint8Array | null;
  readonly lease?: LeaseId;
  readonly side?: readonly SideWrite[];
  /** A key that must exist, such as the namespace of a new object. */
  readonly parent?: Uint8Array;
}

export type WriteOutcome =
  | { readonly kind: "written"; readonly revision: number }
  /** The key's revision did not match. `current` is its value, or null if it does not exist. */
  | { readonly kind: "conflict"; readonly current: KeyValue | null }
  | { readonly kind: "parentMissing" }
  /** `taken` lists the indexes in `side` of the keys that already exist. */
  | { readonly kind: "sideTaken"; readonly taken: readonly number[] };

type StoreCall = "get" | "list" | "create" | "update" | "delete" | "txn";

/** Span names modeled on upstream's storage layer. A span covers one store call and its retries. */
const spanNames: Readonly<Record<StoreCall, string>> = {
  get: "Get etcd3",
  list: "List etcd3",
  create: "Create etcd3",
  update: "Update etcd3",
  delete: "Delete etcd3",
  txn: "Txn etcd3",
};

interface AccessDeps extends Pick<Platform, "clock" | "timers" | "random"> {
  readonly metrics?: Metrics;
  readonly isStale?: (key: Uint8Array) => boolean;
  /** Called for each write that the store has answered, with the monotonic time at which it began. */
  readonly onWriteAnswered?: (startedAt: number) => void;
}

const unconfirmedText = "the store did not confirm in time: the request may have been carried out";
const durationHelp = "Time to the store's answer in seconds, retries included.";
const durationBuckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/**
 * A store client that retries through leader elections and lost responses. A write of which an attempt got no response
 * ends in 504, unless the store proves that it took effect once, or that it never will.
 */
export class StoreAccess {
  readonly store: Store;
  /** Returns whether a value uses an outdated encryption key, so even a no-op update must rewrite it. */
  readonly isStale: (key: Uint8Array) => boolean;
  readonly #deps: AccessDeps;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #random: Random;
  readonly #shutdown: AbortController;
  /** The parent span for store calls, or null if they are not traced. */
  readonly #span: Span | null;
  readonly #latencyHistograms: Readonly<Record<StoreCall, Pick<Histogram, "observe">>> | null;

  constructor(store: Store, deps: AccessDeps, traced?: { readonly span: Span; readonly stopping: AbortController }) {
    this.store = store;
    this.isStale = deps.isStale ?? (() => false);
    this.#deps = deps;
    this.#clock = deps.clock;
    this.#timers = deps.timers;
    this.#random = deps.random;
    this.#shutdown = traced?.stopping ?? new AbortController();
    this.#span = traced?.span ?? null;
    const seconds = deps.metrics?.histogram("etcd_request_duration_seconds", durationHelp, durationBuckets);
    this.#latencyHistograms = seconds === undefined ? null : {
      get: seconds.with({ operation: "get" }),
      list: seconds.with({ operation: "list" }),
      create: seconds.with({ operation: "create" }),
      update: seconds.with({ operation: "update" }),
      delete: seconds.with({ operation: "delete" }),
      txn: seconds.with({ operation: "txn" }),
    };
  }

  /** Returns a view of this store whose calls are traced as children of `span`. */
  under(span: Span): StoreAccess {
    return new StoreAccess(this.store, this.#deps, { span, stopping: this.#shutdown });
  }

  /** Stops retrying, so that current and future calls fail instead of waiting for a leader. */
  stop(): void {
    this.#shutdown.abort();
  }

  async range(request: RangeRequest): Promise<RangeResponse> {
    const call = request.rangeEnd === undefined ? "get" : "list";
    return (await this.#callWithRetries(call, request.key, () => this.store.range(request))).answer;
  }

  /** Reads one key linearizably. Returns null if it does not exist. */
  async get(key: Uint8Array): Promise<KeyValue | null> {
    return (await this.range({ key })).kvs[0] ?? null;
  }

  async write(write: ConditionalWrite): Promise<WriteOutcome> {
    const sideWrites = write.side ?? [];
    const compare: Compare[] = [{ key: write.key, target: "mod", op: "=", value: write.expected }];
    if (write.parent !== undefined) compare.push({ key: write.parent, target: "create", op: ">", value: 0 });
    const success: Operation[] = [operation(write.key, write.value, write.lease)];
    const failure: Operation[] = [{ kind: "range", request: { key: write.key } }];
    if (write.parent !== undefined) failure.push({ kind: "range", request: { key: write.parent, keysOnly: true } });
    for (const { key, value, mustBeAbsent } of sideWrites) {
      if (mustBeAbsent) compare.push({ key, target: "create", op: "=", value: 0 });
      success.push(operation(key, value));
      failure.push({ kind: "range", request: { key, keysOnly: true } });
    }
    const kind = write.value === null ? "delete" : write.expected === 0 ? "create" : "update";
    const { answer, uncertain } = await this.#callWithRetries(kind, write.key, (trace, isRepeat) => {
      // A create is never repeated: its condition holds again once the object is deleted, so it could happen twice.
      const request = isRepeat && kind === "create" ? readThroughLog(write.key) : { compare, success, failure };
      return this.store.txn(request, trace);
    });
    const found = answer.responses.map((it) => it.kind === "range" ? it.response.kvs[0] ?? null : null);
    if (uncertain && kind === "create") return await this.#confirmCreate(write, found[0] ?? null);
    if (answer.succeeded) return { kind: "written", revision: answer.revision };
    if (uncertain && !await this.#hasLostToAnother(write, found[0] ?? null)) throw timeout(unconfirmedText);
    return failureOf(write, found);
  }

  /** Runs a transaction. If a lost attempt did commit, the retry reports failed comparisons. */
  async txn(request: TxnRequest): Promise<TxnResponse> {
    return (await this.#callWithRetries("txn", null, (trace) => this.store.txn(request, trace))).answer;
  }

  /** Grants a lease, retrying while the store has no leader. */
  async leaseGrant(ttlSeconds: number): Promise<LeaseId> {
    return (await this.#callWithRetries("create", null, () => this.store.leaseGrant(ttlSeconds))).answer.id;
  }

  /** Looks for the unique value of a create that got no response. @throws ApiError 504 if the key did not begin with it */
  async #confirmCreate({ key, value }: ConditionalWrite, current: KeyValue | null): Promise<WriteOutcome> {
    const first = current === null || current.version === 1 ? current : await this.#at(key, current.createRevision);
    if (first === null || value === null || !equalBytes(first.value, value)) throw timeout(unconfirmedText);
    return { kind: "written", revision: first.modRevision };
  }

  /**
   * Returns whether the version directly after `expected` is certainly not that of an update or deletion that got no
   * response. Equal bytes prove nothing, because another client may have sent the same.
   */
  async #hasLostToAnother({ key, expected, value }: ConditionalWrite, current: KeyValue | null): Promise<boolean> {
    const wasDeleted = current === null || current.createRevision > expected;
    if (wasDeleted || current.modRevision <= expected) return false;
    if (value === null) return true;
    for (let later: KeyValue | null = current; later !== null;) {
      const earlier: KeyValue | null = await this.#at(key, later.modRevision - 1);
      if (earlier !== null && earlier.modRevision <= expected) return !equalBytes(later.value, value);
      later = earlier;
    }
    return false;
  }

  /** Returns an earlier version of the key, or null if it cannot be read. */
  #at(key: Uint8Array, revision: number): Promise<KeyValue | null> {
    return this.range({ key, revision }).then(({ kvs }) => kvs[0] ?? null, () => null);
  }

  /** Runs a store call with retries. `uncertain` in the result means that an attempt got no response. */
  async #callWithRetries<T extends StoreResponse>(
    kind: StoreCall,
    key: Uint8Array | null,
    call: Call<T>,
  ): Promise<CallResult<T>> {
    const startedAt = this.#clock.monotonic();
    const callResult = this.#span === null
      ? await this.#withRetries(kind, call)
      : await this.#traced(this.#span.child(spanNames[kind], "client"), kind, key, call);
    if (kind === "create" || kind === "update" || kind === "delete") this.#deps.onWriteAnswered?.(startedAt);
    this.#latencyHistograms?.[kind].observe((this.#clock.monotonic() - startedAt) / 1000);
    return callResult;
  }

  async #traced<T extends StoreResponse>(
    span: Span,
    kind: StoreCall,
    key: Uint8Array | null,
    call: Call<T>,
  ): Promise<CallResult<T>> {
    if (key !== null) span.set("key", fromUtf8(key));
    let attempts = 0;
    try {
      const done = await this.#withRetries(kind, (_, isRepeat) => {
        attempts++;
        return call(span.context, isRepeat);
      });
      if ("revision" in done.answer) span.set("revision", done.answer.revision);
      return done;
    } catch (error) {
      span.fail(errorMessage(error));
      throw error;
    } finally {
      span.set("attempts", attempts);
      span.end();
    }
  }

  async #withRetries<T>(kind: StoreCall, call: Call<T>): Promise<CallResult<T>> {
    const isRead = kind === "get" || kind === "list";
    const deadline = this.#clock.monotonic() + limits.storeRetryForMs;
    let uncertain = false;
    for (let retries = 0;; retries++) {
      try {
        return { answer: await call(undefined, uncertain), uncertain };
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        // The refusal of a later attempt says nothing about an earlier one.
        if (!isTransient(error)) throw uncertain && !isRead ? timeout(unconfirmedText) : statusOf(error);
        if (error.code === "Unavailable") uncertain = true;
        if (this.#clock.monotonic() >= deadline || this.#shutdown.signal.aborted) {
          // With a Retry-After, client-go would send the write again, and hide from its caller that it may have happened.
          throw uncertain ? timeout(unconfirmedText, isRead ? 1 : undefined) : statusOf(error);
        }
      }
      // The store's client waits for the next leader by itself, so a longer first pause would only lengthen a failover.
      const pauseMs = retries === 0 && uncertain
        ? limits.storeFirstRetryMs
        : backoffMs(limits.storeRetry, retries) * (0.5 + this.#random.next() / 2);
      // Shutdown aborts the sleep, and the next attempt is then the last.
      await this.#timers.sleep(pauseMs, this.#shutdown.signal).catch(() => {});
    }
  }
}

type StoreResponse = RangeResponse | TxnResponse | LeaseGrantResponse;
/**
 * @param trace the context of the call's span
 * @param isRepeat whether an earlier attempt got no response
 */
type Call<T> = (trace: TraceContext | undefined, isRepeat: boolean) => Promise<T>;
interface CallResult<T> {
  readonly answer: T;
  readonly uncertain: boolean;
}

/** Returns a transaction that changes nothing, but reads the key behind the writes that wait in the log. */
function readThroughLog(key: Uint8Array): TxnRequest {
  return {
    compare: [{ key, target: "mod", op: "=", value: 0 }],
    success: [{ kind: "delete", key }],
    failure: [{ kind: "range", request: { key } }],
  };
}

/** @param found the pairs that the failed transaction read: the key's, its parent's and those of the side writes */
function failureOf(write: ConditionalWrite, found: readonly (KeyValue | null)[]): WriteOutcome {
  const current = found[0] ?? null;
  if ((current?.modRevision ?? 0) !== write.expected) return { kind: "conflict", current };
  const hasParent = write.parent !== undefined;
  if (hasParent && (found[1] ?? null) === null) return { kind: "parentMissing" };
  const conflictIndexes: number[] = [];
  for (const [index, it] of (write.side ?? []).entries()) {
    if (it.mustBeAbsent && (found[index + (hasParent ? 2 : 1)] ?? null) !== null) conflictIndexes.push(index);
  }
  return { kind: "sideTaken", taken: conflictIndexes };
}

function operation(key: Uint8Array, value: Uint8Array | null, lease?: LeaseId): Operation {
  if (value === null) return { kind: "delete", key };
  return lease === undefined ? { kind: "put", key, value } : { kind: "put", key, value, lease };
}

function isTransient(error: StoreError): boolean {
  return error.code === "NoLeader" || error.code === "NotLeader" || error.code === "Unavailable" ||
    error.code === "Overloaded";
}

const outOfSpace = "the store is out of space: delete large objects, or free its disk";

export function isOutOfSpace(error: unknown): boolean {
  return error instanceof ApiError && error.status.message === outOfSpace;
}

/** Maps store errors to API errors. Others, such as `LeaseNotFound`, pass through for the caller to handle. */
function statusOf(error: StoreError): Error {
  switch (error.code) {
    case "NoLeader":
    case "NotLeader":
    case "Overloaded":
    case "Unavailable":
      return serviceUnavailable("the store has no leader at the moment", 1);
    case "Compacted":
      return expired("The provided continue parameter or resourceVersion is too old: its history has been compacted");
    case "TooLarge":
      return errorWithoutReason("etcdserver: request is too large");
    case "NoSpace":
      // There is no Retry-After, because kubectl would retry in silence, and only a person can make room.
      return serviceUnavailable(outOfSpace);
    default:
      return error;
  }
}
