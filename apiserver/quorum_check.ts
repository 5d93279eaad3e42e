import type { Platform } from "../platform/mod.ts";
import { limits } from "./limits.ts";

/**
 * Tells whether this apiserver reaches a majority of the store, by a linearizable read, as upstream's `etcd` health
 * check does (k8s.io/apiserver, storagebackend/factory/etcd3.go). It reads only when it is asked, at most once in
 * `limits.quorumCheckIntervalMs`, so a healthy apiserver that nobody probes does not wake the store. A write
 * that the store has answered counts as such a read.
 */
export class QuorumCheck {
  /** Called once in each outage, after `limits.watchesWithoutQuorumMs`. */
  onOutage: () => void = () => {};
  readonly #read: () => Promise<unknown>;
  readonly #deps: Pick<Platform, "clock" | "timers" | "log">;
  readonly #shutdown = new AbortController();
  #hasQuorum = true;
  /** When the latest read, or the latest write that was answered, began. */
  #startedAt = -Infinity;
  /** Resolves when the current read has succeeded or is overdue. It is null between reads. */
  #verdict: Promise<void> | null = null;

  constructor(read: () => Promise<unknown>, deps: Pick<Platform, "clock" | "timers" | "log">) {
    this.#read = read;
    this.#deps = deps;
  }

  /** The result of the latest check. */
  get hasQuorum(): boolean {
    return this.#hasQuorum;
  }

  /** Brings `hasQuorum` up to date. It takes at most `limits.quorumCheckTimeoutMs`, and no time while the check fails. */
  refresh(): Promise<void> {
    const { clock, timers, log } = this.#deps;
    if (this.#verdict !== null) return this.#verdict;
    if (clock.monotonic() - this.#startedAt < limits.quorumCheckIntervalMs) return Promise.resolve();
    this.#startedAt = clock.monotonic();
    const verdict = Promise.withResolvers<void>();
    this.#verdict = verdict.promise;
    const timeout = timers.schedule(limits.quorumCheckTimeoutMs, () => {
      log.warn("The store has not answered a quorum read: this apiserver is not ready");
      this.#hasQuorum = false;
      verdict.resolve();
    });
    const outage = timers.schedule(limits.watchesWithoutQuorumMs, () => this.onOutage());
    void this.#readUntilAnswered().then((isAnswered) => {
      timeout.cancel();
      outage.cancel();
      if (isAnswered && !this.#hasQuorum) log.info("The store answers quorum reads again");
      this.#hasQuorum = isAnswered;
      this.#verdict = null;
      verdict.resolve();
    });
    return verdict.promise;
  }

  /** Records that a majority has answered a write. Its start counts, because the response may have been delayed. */
  confirm(startedAt: number): void {
    this.#startedAt = Math.max(this.#startedAt, startedAt);
  }

  stop(): void {
    this.#shutdown.abort();
  }

  /** Keeps a read pending beyond the timeout, so that the check passes again as soon as the store is back. */
  async #readUntilAnswered(): Promise<boolean> {
    const { signal } = this.#shutdown;
    while (!signal.aborted) {
      if (await this.#read().then(() => true, () => false)) return true;
      await this.#deps.timers.sleep(limits.storeRetry.maxMs, signal).catch(() => {});
    }
    return false;
  }
}
