import { concatBytes } from "../base/bytes.ts";
import { storeLimits } from "./limits.ts";
import { type KeyValue, type Store, StoreError } from "./types.ts";

const allKeys = new Uint8Array([0]);

/**
 * Yields all pairs at `revision` in key order, in pages of about {@linkcode storeLimits.pageBytes}. A page can be
 * larger if big pairs follow small ones. @throws StoreError Compacted if `revision` is compacted meanwhile
 */
export async function* readPagesAt(store: Store, revision: number): AsyncGenerator<readonly KeyValue[]> {
  let key = allKeys;
  let limit: number = storeLimits.pageKeysFirst;
  for (;;) {
    let page;
    try {
      page = await store.range({ key, rangeEnd: allKeys, revision, limit });
    } catch (error) {
      if (!(error instanceof StoreError && error.code === "TooLarge") || limit === 1) throw error;
      limit = Math.ceil(limit / 4);
      continue;
    }
    yield page.kvs;
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) return;
    key = concatBytes([last.key, allKeys]); // The smallest key after `last`.
    limit = nextLimit(page.kvs);
  }
}

/** Estimates from the previous page how many pairs fill the next one. */
function nextLimit(kvs: readonly KeyValue[]): number {
  let bytes = 0;
  for (const { key, value } of kvs) bytes += key.length + value.length;
  const wanted = Math.floor(storeLimits.pageBytes * kvs.length / Math.max(1, bytes));
  return Math.max(1, Math.min(storeLimits.pageKeysMax, wanted));
}

export async function readCurrentRevision(store: Store): Promise<number> {
  const { revision } = await store.range({ key: allKeys, rangeEnd: allKeys, countOnly: true });
  return revision;
}
