import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { Platform, Timer } from "../../platform/mod.ts";
import { type Alarm, type Store, StoreError, type StoreStatus } from "../types.ts";
import { etcdLimits } from "./limits.ts";

/**
 * The state of the member behind a gateway, which is polled once a second, and more often while it has no leader. An
 * etcd endpoint is one member, so the gateway refuses what that member could not serve, even if others could.
 */
export class OwnMember {
  /** Resolves when the first poll has succeeded or failed. */
  readonly firstPoll: Promise<void>;
  /** Called after each poll once the member has had no leader for `etcdLimits.leaderlessMs`. */
  onLeaderless: () => void = () => {};
  readonly #store: Store;
  readonly #deps: Pick<Platform, "clock" | "timers" | "log">;
  readonly #onStatus: (status: StoreStatus) => void;
  readonly #waiting = new Set<() => void>();
  #timer: Timer | null = null;
  #polling: Promise<void> | null = null;
  /** The time of the first poll that found no leader, or null while there is one. */
  #leaderlessSinceMs: number | null = null;
  #isLearner = false;
  #alarms: readonly Alarm[] = [];
  #closed = false;

  constructor(store: Store, deps: Pick<Platform, "clock" | "timers" | "log">, onStatus: (status: StoreStatus) => void) {
    this.#store = store;
    this.#deps = deps;
    this.#onStatus = onStatus;
    this.firstPoll = this.refresh();
  }

  get hasLeader(): boolean {
    return this.#leaderlessSinceMs === null;
  }

  get isLearner(): boolean {
    return this.#isLearner;
  }

  /** Polls now, so that a call is not refused for a state that has passed. Never rejects. */
  refresh(): Promise<void> {
    return this.#polling ??= this.#poll().finally(() => this.#polling = null);
  }

  /** @throws StoreError NoLeader if the member finds no leader within `etcdLimits.admissionWaitMs` */
  async awaitLeader(): Promise<void> {
    if (this.hasLeader) return;
    const found = Promise.withResolvers<void>();
    this.#waiting.add(found.resolve);
    await raceTimeout(this.#deps.timers, etcdLimits.admissionWaitMs, found.promise, () => {});
    this.#waiting.delete(found.resolve);
    if (!this.hasLeader) throw new StoreError("NoLeader", "This gateway's member has no leader");
  }

  /** Returns the alarms. Listing them needs a quorum, so without one these are the last that were seen. */
  async alarms(): Promise<readonly Alarm[]> {
    if (!this.hasLeader) return this.#alarms;
    const listed = this.#store.alarm({ action: "list" }).then((alarms) => this.#alarms = alarms, () => this.#alarms);
    return await raceTimeout(this.#deps.timers, etcdLimits.statusIntervalMs, listed, () => this.#alarms);
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#wake();
  }

  async #poll(): Promise<void> {
    const { clock, timers, log } = this.#deps;
    this.#timer?.cancel();
    const status = await this.#store.status().catch((error) => {
      log.debug("this gateway's member does not respond", { error: String(error) });
      return null;
    });
    if (this.#closed) return;
    if (status !== null) {
      this.#onStatus(status);
      this.#isLearner = status.isLearner;
    }
    if (status !== null && status.leaderId !== "") {
      this.#leaderlessSinceMs = null;
      this.#wake();
    } else {
      this.#leaderlessSinceMs ??= clock.monotonic();
      if (clock.monotonic() - this.#leaderlessSinceMs >= etcdLimits.leaderlessMs) this.onLeaderless();
    }
    const delayMs = this.hasLeader
      ? alignedDelayMs(clock.now(), etcdLimits.statusIntervalMs)
      : etcdLimits.leaderlessStatusIntervalMs;
    this.#timer = timers.schedule(delayMs, () => void this.refresh());
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
  }
}
