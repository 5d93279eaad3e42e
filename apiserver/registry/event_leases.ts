import type { Clock } from "../../platform/mod.ts";
import type { LeaseId } from "../../store/types.ts";
import type { StoreAccess } from "../store_access.ts";

const defaultTtlMs = 3_600_000;
/** Events share a lease for up to a minute or 1,000 Events, which bounds lease count and late expiry. */
const reuseMs = 60_000;
const reuseCount = 1000;
/** For a short TTL, a lease is reused for only this fraction of it. */
const reuseFraction = 0.05;

/** Shares store leases among Events, as kube-apiserver does. An Event may expire late, but never early. */
export class EventLeases {
  readonly #store: StoreAccess;
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #reuseMs: number;
  #current: Promise<LeaseId> | null = null;
  #grantedAt = 0;
  #useCount = 0;

  constructor(store: StoreAccess, clock: Clock, ttlMs = defaultTtlMs) {
    this.#ttlMs = ttlMs;
    this.#reuseMs = Math.min(reuseMs, ttlMs * reuseFraction);
    this.#store = store;
    this.#clock = clock;
  }

  lease(): Promise<LeaseId> {
    const now = this.#clock.monotonic();
    if (this.#current === null || now - this.#grantedAt > this.#reuseMs || this.#useCount >= reuseCount) {
      this.#grantedAt = now;
      this.#useCount = 0;
      const granted = this.#store.leaseGrant(Math.ceil((this.#ttlMs + this.#reuseMs) / 1000));
      this.#current = granted;
      // Do not cache a failed grant.
      granted.catch(() => this.forget(granted));
    }
    this.#useCount++;
    return this.#current;
  }

  /** Drops the current lease, e.g. after LeaseNotFound, so that the next Event gets a new one. */
  forget(granted?: Promise<LeaseId>): void {
    if (granted === undefined || this.#current === granted) this.#current = null;
  }
}
