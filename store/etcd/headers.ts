import { alignedDelayMs } from "../../base/aligned_delay.ts";
import type { Clock, Log, Timer, Timers } from "../../platform/mod.ts";
import type { Store, StoreStatus } from "../types.ts";
import { etcdIdOf } from "./ids.ts";
import { etcdLimits } from "./limits.ts";
import type { MessageInput } from "./messages.ts";

/** Builds etcd response headers from the newest term and revision seen. It polls the member once a second. */
export class ResponseHeaders {
  readonly memberId: bigint;
  /** Resolves when the first poll has succeeded or failed. */
  readonly firstPoll: Promise<void>;
  readonly #clusterId: bigint;
  readonly #localStore: Store;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #log: Log;
  #timer: Timer | null = null;
  #term = 0;
  #revision = 0;
  #closed = false;

  constructor(parts: { clusterId: string; memberId: string; own: Store; clock: Clock; timers: Timers; log: Log }) {
    this.memberId = etcdIdOf(parts.memberId);
    this.#clusterId = etcdIdOf(parts.clusterId);
    this.#localStore = parts.own;
    this.#clock = parts.clock;
    this.#timers = parts.timers;
    this.#log = parts.log;
    this.firstPoll = this.#pollStatus();
  }

  /** Returns a header for `revision`, which defaults to the newest revision seen. */
  at(revision?: number): MessageInput<"ResponseHeader"> {
    if (revision !== undefined) this.#revision = Math.max(this.#revision, revision);
    return {
      cluster_id: this.#clusterId,
      member_id: this.memberId,
      revision: revision ?? this.#revision,
      raft_term: this.#term,
    };
  }

  saw(status: StoreStatus): void {
    this.#term = Math.max(this.#term, status.term);
    this.#revision = Math.max(this.#revision, status.revision);
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  async #pollStatus(): Promise<void> {
    try {
      this.saw(await this.#localStore.status());
    } catch (error) {
      this.#log.debug("this gateway's member does not respond", { error: String(error) });
    }
    if (this.#closed) return;
    const delayMs = this.#term === 0
      ? etcdLimits.firstStatusIntervalMs
      : alignedDelayMs(this.#clock.now(), etcdLimits.statusIntervalMs);
    this.#timer = this.#timers.schedule(delayMs, () => void this.#pollStatus());
  }
}
