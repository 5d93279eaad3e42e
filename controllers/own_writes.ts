import type { KubeObject } from "../api/meta.ts";
import { atLeast, type Informer } from "../client/mod.ts";
import * as limits from "./limits.ts";

type Wait =
  & { readonly deadline: number }
  & (
    | { readonly kind: "version"; readonly informer: Informer<KubeObject>; readonly version: string }
    | { readonly kind: "gone"; readonly informer: Informer<KubeObject>; readonly key: string; readonly uid: string }
  );

/**
 * "A key is not reconciled again until the informers show its last writes": stands in for upstream's expectations
 * counters. After a deletion the informer must have lost the uid or show its deletionTimestamp. Each wait ends after
 * `limits.ownWriteTimeoutMs` at the latest; the write is then in doubt, like one that got no answer.
 */
export class OwnWrites {
  readonly #waits = new Map<string, Wait[]>();

  readonly #doubts = new Map<string, Set<Informer<KubeObject>>>();
  #sweepAt = 0;

  /** Records a write whose outcome is unknown: it may have happened, at an unknown resourceVersion. */
  markUnknown(key: string, informer: Informer<KubeObject>): void {
    this.#doubts.set(key, new Set(this.#doubts.get(key)).add(informer));
  }

  /** Brings the informers of writes with an unknown outcome up to date. If `catchUp` rejects, they stay unknown. */
  async resync(key: string, catchUp: (informers: Informer<KubeObject>[]) => Promise<void>): Promise<void> {
    const informers = this.#doubts.get(key);
    if (informers === undefined) return;
    await catchUp([...informers]);
    this.#doubts.delete(key);
  }

  wrote(key: string, informer: Informer<KubeObject>, version: string | undefined, now: number): void {
    if (version === undefined) return;
    this.#add(key, { kind: "version", informer, version, deadline: now + limits.ownWriteTimeoutMs });
  }

  deleted(key: string, informer: Informer<KubeObject>, object: { key: string; uid: string }, now: number): void {
    this.#add(key, { kind: "gone", informer, ...object, deadline: now + limits.ownWriteTimeoutMs });
  }

  /** Whether the informers show all that was written for `key`. @param now monotonic ms */
  isSeen(key: string, now: number): boolean {
    const unseen = (this.#waits.get(key) ?? []).filter((wait) => !isSeen(wait));
    const left = unseen.filter((wait) => wait.deadline > now);
    for (const wait of unseen) if (wait.deadline <= now) this.markUnknown(key, wait.informer);
    if (left.length === 0) this.#waits.delete(key);
    else this.#waits.set(key, left);
    return left.length === 0;
  }

  #add(key: string, wait: Wait): void {
    // The key of what was deleted is never asked about again.
    const now = wait.deadline - limits.ownWriteTimeoutMs;
    if (now >= this.#sweepAt) {
      this.#sweepAt = wait.deadline;
      for (const [other, waits] of this.#waits) if (waits.every(isSeen)) this.#waits.delete(other);
    }
    const waits = this.#waits.get(key) ?? [];
    // Among many writes seen through one informer, waiting for the last is enough.
    const others = wait.kind === "version"
      ? waits.filter((each) =>
        each.kind !== "version" || each.informer !== wait.informer || !atLeast(wait.version, each.version)
      )
      : waits;
    others.push(wait);
    this.#waits.set(key, others);
  }
}

function isSeen(wait: Wait): boolean {
  if (wait.kind === "version") return atLeast(wait.informer.resourceVersion, wait.version);
  const object = wait.informer.get(wait.key);
  return object?.metadata?.uid !== wait.uid || object.metadata.deletionTimestamp !== undefined;
}
