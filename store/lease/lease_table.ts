import { must } from "../../base/assert.ts";
import type { LeaseId } from "../types.ts";

interface Lease {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
  /** Keys attached, as latin1 texts. */
  readonly keys: Set<string>;
  /** The remaining TTL according to the last checkpoint; 0 means all of it. It is the same on every member. */
  checkpointSeconds: number;
  /** The expiry in monotonic milliseconds on the leader. It is Infinity on followers, which never expire leases. */
  deadlineMs: number;
  /** The monotonic time at which the leader last started, renewed or checkpointed the lease. */
  notedMs: number;
  /** Whether the lease's revocation was proposed, so that it can no longer be renewed. */
  expiring: boolean;
}

/** A lease's remaining TTL, replicated to every member. 0 resets it to the full TTL. */
export interface LeaseCheckpoint {
  readonly id: LeaseId;
  readonly remainingSeconds: number;
}

/**
 * The leases and their attached keys. The set of leases is replicated, but only the leader tracks their deadlines, and
 * it revokes expired ones by proposing a command. Callers always pass in the time.
 */
export class LeaseTable {
  readonly #leases = new Map<LeaseId, Lease>();
  readonly #byKey = new Map<string, LeaseId>();

  get size(): number {
    return this.#leases.size;
  }

  has(id: LeaseId): boolean {
    return this.#leases.has(id);
  }

  ttlSeconds(id: LeaseId): number | undefined {
    return this.#leases.get(id)?.ttlSeconds;
  }

  /** Returns the time left (at least 0), Infinity on a follower, or undefined if the lease does not exist. */
  remainingMs(id: LeaseId, nowMs: number): number | undefined {
    const lease = this.#leases.get(id);
    return lease === undefined ? undefined : Math.max(0, lease.deadlineMs - nowMs);
  }

  /** Ids in ascending order. */
  ids(): LeaseId[] {
    return [...this.#leases.keys()].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  }

  /** Keys of a lease in byte order. */
  keys(id: LeaseId): string[] {
    return [...(this.#leases.get(id)?.keys ?? [])].sort();
  }

  /** Adds a lease, whose `id` must be free. It cannot expire before {@linkcode promote} or {@linkcode start}. */
  grant(id: LeaseId, ttlSeconds: number): void {
    this.#leases.set(id, {
      id,
      ttlSeconds,
      keys: new Set(),
      checkpointSeconds: 0,
      deadlineMs: Infinity,
      notedMs: 0,
      expiring: false,
    });
  }

  /** Removes the lease. The caller must delete its keys. */
  revoke(id: LeaseId): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    for (const key of lease.keys) this.#byKey.delete(key);
    this.#leases.delete(id);
  }

  /** Moves `key` to lease `id`, or detaches it if `id` is 0n. */
  attach(key: string, id: LeaseId): void {
    const before = this.#byKey.get(key);
    if (before === id) return;
    if (before !== undefined) {
      this.#leases.get(before)?.keys.delete(key);
      this.#byKey.delete(key);
    }
    if (id === 0n) return;
    must(this.#leases.get(id), `lease ${id} was checked before a key is attached`).keys.add(key);
    this.#byKey.set(key, id);
  }

  /** Applies a checkpoint. It is ignored if the lease no longer exists. */
  checkpoint({ id, remainingSeconds }: LeaseCheckpoint): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.checkpointSeconds = Math.min(remainingSeconds, lease.ttlSeconds);
  }

  /** Returns the checkpointed TTL, or 0 if there is no checkpoint or no such lease. */
  checkpointSeconds(id: LeaseId): number {
    return this.#leases.get(id)?.checkpointSeconds ?? 0;
  }

  clear(): void {
    this.#leases.clear();
    this.#byKey.clear();
  }

  /** Starts the countdown of a newly granted lease. Leader only. */
  start(id: LeaseId, nowMs: number): void {
    const lease = this.#leases.get(id);
    if (lease === undefined || lease.deadlineMs !== Infinity) return;
    lease.deadlineMs = nowMs + lease.ttlSeconds * 1000;
    lease.notedMs = nowMs;
  }

  /**
   * Called when this member becomes leader. Each lease gets its checkpointed or full TTL plus `extendMs` (an election
   * timeout), as in etcd, so that its client has time to find this leader.
   */
  promote(nowMs: number, extendMs: number): void {
    for (const lease of this.#leases.values()) {
      lease.deadlineMs = nowMs + (lease.checkpointSeconds || lease.ttlSeconds) * 1000 + extendMs;
      lease.notedMs = nowMs;
      lease.expiring = false;
    }
  }

  /** Called when this member loses leadership. It stops all countdowns. */
  demote(): void {
    for (const lease of this.#leases.values()) {
      lease.deadlineMs = Infinity;
      lease.expiring = false;
    }
  }

  /** Renews a lease and returns its TTL, or undefined if it does not exist or is being revoked. Leader only. */
  renew(id: LeaseId, nowMs: number): number | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined || lease.expiring) return undefined;
    lease.deadlineMs = nowMs + lease.ttlSeconds * 1000;
    lease.notedMs = nowMs;
    return lease.ttlSeconds;
  }

  /**
   * Returns checkpoints for up to `limit` leases that were last renewed or checkpointed at least `intervalMs` ago, and
   * had more than `intervalMs` left then. As in etcd, the remaining seconds are rounded up so that a new leader cannot
   * expire them early. Leader only.
   */
  dueCheckpoints(nowMs: number, intervalMs: number, limit: number): LeaseCheckpoint[] {
    const due: LeaseCheckpoint[] = [];
    for (const lease of this.#leases.values()) {
      const { id, deadlineMs, notedMs, expiring } = lease;
      if (deadlineMs === Infinity || expiring || nowMs - notedMs < intervalMs || deadlineMs - notedMs <= intervalMs) {
        continue;
      }
      if (due.length >= limit) break;
      lease.notedMs = nowMs;
      const remainingSeconds = Math.ceil((deadlineMs - nowMs) / 1000);
      if (remainingSeconds > 0 && remainingSeconds < lease.ttlSeconds) due.push({ id, remainingSeconds });
    }
    return due;
  }

  /** Returns the earliest time at which a lease can expire or need a checkpoint, whatever is renewed until then. */
  nextDueMs(nowMs: number, checkpointIntervalMs = Infinity): number {
    // A renewal can make a checkpoint necessary, and can shorten a deadline that `promote` had extended.
    let dueMs = nowMs + checkpointIntervalMs;
    for (const { deadlineMs, notedMs, ttlSeconds } of this.#leases.values()) {
      dueMs = Math.min(dueMs, deadlineMs, nowMs + ttlSeconds * 1000, notedMs + checkpointIntervalMs);
    }
    return dueMs;
  }

  /** Returns up to `limit` expired leases, earliest first, and blocks their renewal. Call it again to retry. */
  expire(nowMs: number, limit: number): LeaseId[] {
    const expired = [...this.#leases.values()].filter((lease) => lease.deadlineMs <= nowMs);
    expired.sort((a, b) => a.deadlineMs - b.deadlineMs || (a.id < b.id ? -1 : 1));
    const chosen = expired.slice(0, limit);
    for (const lease of chosen) lease.expiring = true;
    return chosen.map((lease) => lease.id);
  }
}
