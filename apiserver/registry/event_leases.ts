import type { Clock } from "../../platform/mod.ts";
import type { LeaseId } from "../../store/types.ts";
import type { StoreAccess } from "../store_access.ts";

const defaultTtlMs = 3_600_000;
/** One store lease serves the Events of a minute, or a thousand of them: few leases, and none far too long. */
const reuseMs = 60_000;
const reuseCount = 1000;
/** With a short time to live, a lease is reused for this share of it. */
const reuseShare = 0.05;

/** Store leases for Events, shared as kube-apiserver shares them: expiry is some seconds late, never early. */
export class EventLeases {
  readonly #store: StoreAccess;
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #reuseMs: number;
  #current: Promise<LeaseId> | null = null;
  #since = 0;
  #used = 0;

  constructor(store: StoreAccess, clock: Clock, ttlMs = defaultTtlMs) {
    this.#ttlMs = ttlMs;
    this.#reuseMs = Math.min(reuseMs, ttlMs * reuseShare);
    this.#store = store;
    this.#clock = clock;
  }

  lease(): Promise<LeaseId> {
    const now = this.#clock.monotonic();
    if (this.#current === null || now - this.#since > this.#reuseMs || this.#used >= reuseCount) {
      this.#since = now;
      this.#used = 0;
      const granted = this.#store.leaseGrant(Math.ceil((this.#ttlMs + this.#reuseMs) / 1000));
      this.#current = granted;
      // A failed grant is not kept for the next Event.
      granted.catch(() => this.forget(granted));
    }
    this.#used++;
    return this.#current;
  }

  /** After LeaseNotFound: the next Event gets a new one. */
  forget(granted?: Promise<LeaseId>): void {
    if (granted === undefined || this.#current === granted) this.#current = null;
  }
}
