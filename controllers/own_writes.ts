import type { KubeObject } from "../api/meta.ts";
import { atLeast, type Informer } from "../client/mod.ts";
import * as limits from "./limits.ts";

type PendingWrite =
  & { readonly deadline: number }
  & (
    | { readonly kind: "version"; readonly informer: Informer<KubeObject>; readonly version: string }
    | { readonly kind: "gone"; readonly informer: Informer<KubeObject>; readonly key: string; readonly uid: string }
  );

/**
 * Delays a key's next sync until the informers have seen its writes, replacing upstream's expectations. A deletion is
 * seen once the UID is gone or has a deletionTimestamp. After `limits.ownWriteTimeoutMs`, the write's outcome is
 * treated as unknown.
 */
export class PendingWrites {
  readonly #pendingWrites = new Map<string, PendingWrite[]>();

  readonly #unknownOutcomes = new Map<string, Set<Informer<KubeObject>>>();
  #sweepAt = 0;

  /** Records a write whose outcome is unknown: it may have happened, at an unknown resourceVersion. */
  markUnknown(key: string, informer: Informer<KubeObject>): void {
    this.#unknownOutcomes.set(key, new Set(this.#unknownOutcomes.get(key)).add(informer));
  }

  /** Brings the informers of writes with an unknown outcome up to date. If `catchUp` rejects, they stay unknown. */
  async resync(key: string, catchUp: (informers: Informer<KubeObject>[]) => Promise<void>): Promise<void> {
    const informers = this.#unknownOutcomes.get(key);
    if (informers === undefined) return;
    await catchUp([...informers]);
    this.#unknownOutcomes.delete(key);
  }

  wrote(key: string, informer: Informer<KubeObject>, version: string | undefined, now: number): void {
    if (version === undefined) return;
    this.#add(key, { kind: "version", informer, version, deadline: now + limits.ownWriteTimeoutMs });
  }

  deleted(key: string, informer: Informer<KubeObject>, object: { key: string; uid: string }, now: number): void {
    this.#add(key, { kind: "gone", informer, ...object, deadline: now + limits.ownWriteTimeoutMs });
  }

  /** Returns whether the informers have seen all writes for `key`. @param now monotonic ms */
  isSeen(key: string, now: number): boolean {
    const unseen = (this.#pendingWrites.get(key) ?? []).filter((wait) => !isSeen(wait));
    const left = unseen.filter((wait) => wait.deadline > now);
    for (const wait of unseen) if (wait.deadline <= now) this.markUnknown(key, wait.informer);
    if (left.length === 0) this.#pendingWrites.delete(key);
    else this.#pendingWrites.set(key, left);
    return left.length === 0;
  }

  #add(key: string, wait: PendingWrite): void {
    // Sweep periodically, because the keys of deleted objects are never queried again.
    const now = wait.deadline - limits.ownWriteTimeoutMs;
    if (now >= this.#sweepAt) {
      this.#sweepAt = wait.deadline;
      for (const [other, waits] of this.#pendingWrites) if (waits.every(isSeen)) this.#pendingWrites.delete(other);
    }
    const waits = this.#pendingWrites.get(key) ?? [];
    // For each informer, it is enough to wait for the latest write.
    const others = wait.kind === "version"
      ? waits.filter((each) =>
        each.kind !== "version" || each.informer !== wait.informer || !atLeast(wait.version, each.version)
      )
      : waits;
    others.push(wait);
    this.#pendingWrites.set(key, others);
  }
}

function isSeen(wait: PendingWrite): boolean {
  if (wait.kind === "version") return atLeast(wait.informer.resourceVersion, wait.version);
  const object = wait.informer.get(wait.key);
  return object?.metadata?.uid !== wait.uid || object.metadata.deletionTimestamp !== undefined;
}
