import { concatBytes, prefixEnd, utf8 } from "../../base/bytes.ts";
import { type KeyValue, type LeaseId, type Store, StoreError, type StoreEvent, type WatchRequest } from "../types.ts";
import { etcdLimits } from "./limits.ts";
import type { GatewayContext } from "./service.ts";

/** A contender's leased key for a lock or election. The oldest key wins, and each waits only for the one before it. */
export interface Candidate {
  readonly key: Uint8Array;
  readonly lease: LeaseId;
  /** The key's create revision, which is its position in the queue. */
  readonly revision: number;
  /** The existing pair, or null if this call created the key. */
  readonly existing: KeyValue | null;
}

export function queuePrefix(name: Uint8Array): Uint8Array {
  return concatBytes([name, utf8("/")]);
}

/** Joins the queue for `name`. If `lease` is 0n, it grants one with etcd's session TTL, which is never renewed. */
export async function joinQueue(store: Store, name: Uint8Array, lease: LeaseId, value: Uint8Array): Promise<Candidate> {
  const id = lease === 0n ? (await store.leaseGrant(etcdLimits.sessionTtlSeconds)).id : lease;
  const key = concatBytes([queuePrefix(name), utf8(BigInt.asUintN(64, id).toString(16))]);
  const response = await store.txn({
    compare: [{ key, op: "=", target: "create", value: 0 }],
    success: [{ kind: "put", key, value, lease: id }],
    failure: [{ kind: "range", request: { key } }],
  });
  const [answer] = response.responses;
  const existing = answer?.kind === "range" ? answer.response.kvs[0] ?? null : null;
  return { key, lease: id, revision: existing?.createRevision ?? response.revision, existing };
}

/** Resolves with the revision at which no older key is left. Rejects with the signal's reason. */
export async function waitForTurn(
  gateway: GatewayContext,
  name: Uint8Array,
  place: Candidate,
  signal: AbortSignal,
): Promise<number> {
  const key = queuePrefix(name);
  for (;;) {
    const older = await gateway.store.range({
      key,
      rangeEnd: prefixEnd(key),
      maxCreateRevision: place.revision - 1,
      sort: { by: "create", order: "descend" },
      limit: 1,
    });
    const [last] = older.kvs;
    if (place.revision <= 1 || last === undefined) return older.revision;
    await watchUntil(
      gateway,
      { key: last.key, startRevision: older.revision + 1 },
      signal,
      (event) => event.type === "delete",
    );
  }
}

/** Returns the current holder, which is the oldest key under `name`. `kv` is null if there is none. */
export async function currentHolder(
  store: Store,
  name: Uint8Array,
): Promise<{ kv: KeyValue | null; revision: number }> {
  const key = queuePrefix(name);
  const sort = { by: "create", order: "ascend" } as const;
  const { kvs, revision } = await store.range({ key, rangeEnd: prefixEnd(key), sort, limit: 1 });
  return { kv: kvs[0] ?? null, revision };
}

/**
 * Takes a candidate whose call has failed out of the queue. If that fails too, the lease's expiry deletes the key. A
 * gateway that is stopping leaves the key, because the client repeats its call elsewhere, and may soon hold the lock by it.
 */
export async function giveUp({ store, isStopping }: GatewayContext, { key, revision }: Candidate): Promise<void> {
  if (!isStopping()) await leaveQueue(store, key, revision).catch(() => {});
}

/** Deletes the candidate's key, unless it was recreated since `revision`. */
export async function leaveQueue(store: Store, key: Uint8Array, revision: number): Promise<number> {
  const response = await store.txn({
    compare: [{ key, op: "=", target: "create", value: revision }],
    success: [{ kind: "delete", key }],
    failure: [],
  });
  return response.revision;
}

/**
 * Watches, resuming if lost, until `isDone` or until a compaction has taken events. The caller then reads the keys again.
 * @throws StoreError, or the signal's reason
 */
export async function watchUntil(
  { store, timers }: Pick<GatewayContext, "store" | "timers">,
  request: WatchRequest & { readonly startRevision: number },
  signal: AbortSignal,
  isDone: (event: StoreEvent) => boolean,
): Promise<void> {
  let startRevision = request.startRevision;
  for (;;) {
    signal.throwIfAborted();
    const ended = Promise.withResolvers<StoreError | "seen" | null>();
    let isSeen = false;
    // Without progress, a quiet watch would resume at a revision that has been compacted.
    const watch = store.watch({ ...request, startRevision, progressNotify: true }, {
      onEvents(events, revision) {
        startRevision = revision + 1;
        isSeen ||= events.some(isDone);
        if (isSeen) ended.resolve("seen");
      },
      onProgress: (revision) => startRevision = Math.max(startRevision, revision + 1),
      onClose: (error) => ended.resolve(error),
    });
    const abort = () => ended.resolve(null);
    signal.addEventListener("abort", abort, { once: true });
    const outcome = await ended.promise;
    signal.removeEventListener("abort", abort);
    watch.cancel();
    if (outcome === "seen" || outcome?.code === "Compacted") return;
    if (outcome !== null && outcome.code !== "Unavailable") throw outcome;
    // A store client that is closed or overloaded refuses at once, so without a pause no timer or I/O would run again.
    await timers.sleep(etcdLimits.watchRetryMs, signal);
  }
}
