import { raceTimeout, Semaphore } from "../../platform/async/mod.ts";
import type { Clock, Timers } from "../../platform/mod.ts";
import { type ClusterMember, type RangeRequest, type RangeResponse, type Store, StoreError } from "../types.ts";
import type { ResponseHeaders } from "./headers.ts";
import { etcdLimits } from "./limits.ts";
import type { OwnMember } from "./own_member.ts";

interface EndpointParts {
  /** A client of the whole cluster, which sends writes straight to the leader. */
  readonly store: Store;
  readonly own: Store;
  readonly member: OwnMember;
  readonly headers: ResponseHeaders;
  readonly clock: Clock;
  readonly timers: Timers;
}

/**
 * Returns the store as one etcd endpoint shows it. Watches and serializable reads are served by the gateway's member.
 * Every other call waits until that member has a leader, and for its turn, since the store refuses too many at once.
 */
export function endpointStore({ store, own, member, headers, clock, timers }: EndpointParts): Store {
  const turns = new Semaphore(etcdLimits.storeCallsMax);
  function inTurn<T>(call: () => Promise<T>): Promise<T> {
    const deadlineMs = clock.monotonic() + etcdLimits.admissionWaitMs;
    return turns.run(() => {
      if (clock.monotonic() <= deadlineMs) return call();
      throw new StoreError("Unavailable", "The call has waited too long for its turn");
    });
  }
  function withLeader<T>(call: () => Promise<T>): Promise<T> {
    return member.hasLeader ? inTurn(call) : member.awaitLeader().then(() => inTurn(call));
  }

  /** etcd applies a write at the endpoint before it responds, whereas our member may learn of the commit later. */
  async function readLocally(request: RangeRequest): Promise<RangeResponse> {
    const seen = headers.revision;
    const local = await own.range(request).catch((error) => {
      if (error instanceof StoreError && error.code === "FutureRevision" && (request.revision ?? 0) <= seen) {
        return null;
      }
      throw error;
    });
    if (local !== null && (local.revision >= seen || !member.hasLeader)) return local;
    return await own.range({ ...request, serializable: false }).catch((error) => local ?? Promise.reject(error));
  }

  /** A change of members has no revision to compare, so the member catches up whenever a quorum responds in time. */
  async function listLocally(): Promise<readonly ClusterMember[]> {
    const current = member.hasLeader
      ? await raceTimeout(timers, etcdLimits.statusIntervalMs, own.membership.list().catch(() => null), () => null)
      : null;
    return current ?? await own.membership.list({ serializable: true });
  }

  const { membership } = store;
  return {
    range: (request) =>
      request.serializable ? inTurn(() => readLocally(request)) : withLeader(() => store.range(request)),
    watch: (request, sink) => own.watch(request, sink),
    txn: (request) => withLeader(() => store.txn(request)),
    leaseGrant: (ttlSeconds, id) => withLeader(() => store.leaseGrant(ttlSeconds, id)),
    leaseRevoke: (id) => withLeader(() => store.leaseRevoke(id)),
    leaseKeepAlive: (id) => withLeader(() => store.leaseKeepAlive(id)),
    leaseTimeToLive: (id, options) => withLeader(() => store.leaseTimeToLive(id, options)),
    leases: () => withLeader(() => store.leases()),
    compact: (revision) => withLeader(() => store.compact(revision)),
    alarm: (request) => withLeader(() => store.alarm(request)),
    status: () => own.status(),
    defragment: () => own.defragment(),
    hashKv: (revision) => own.hashKv(revision),
    membership: {
      list: (options) => options?.serializable ? inTurn(listLocally) : withLeader(() => membership.list()),
      add: (request) => withLeader(() => membership.add(request)),
      remove: (id) => withLeader(() => membership.remove(id)),
      promote: (id) => withLeader(() => membership.promote(id)),
      update: (id, addresses) => withLeader(() => membership.update(id, addresses)),
      moveLeader: (id) => own.membership.moveLeader(id),
    },
    // The gateway's caller owns both connections.
    close() {},
  };
}
