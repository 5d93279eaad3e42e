import type { KubeObject } from "../api/meta.ts";
import { atLeast, type Informer } from "../client/mod.ts";

interface Write {
  readonly informer: Pick<Informer<KubeObject>, "resourceVersion">;
  readonly version: string;
}

/** Tracks, by template key, the hub's writes that its informers may not have seen yet. */
export class OwnWrites {
  readonly #byKey = new Map<string, Write[]>();

  note<T extends KubeObject>(key: string, informer: Informer<T>, written: T): T {
    this.#byKey.getOrInsert(key, []).push({ informer, version: written.metadata?.resourceVersion ?? "" });
    return written;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Forgets the key's writes if the informers have seen them all, and returns whether they have. */
  settle(key: string): boolean {
    if (this.#byKey.get(key)?.some(({ informer, version }) => !atLeast(informer.resourceVersion, version))) {
      return false;
    }
    this.#byKey.delete(key);
    return true;
  }
}

/** Like `Promise.all`, but waits for all promises before rejecting, so that no write overlaps the next reconcile. */
export async function allSettled<T extends readonly unknown[]>(
  promises: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  await Promise.allSettled(promises);
  return await Promise.all(promises);
}
