/**
 * A routine write of an abridged simulation gives the store only a placeholder, and the watch cache the object. Most
 * versions of an object are replaced before anyone asks for their bytes, and are then never encoded.
 */
import { fromUtf8 } from "../../base/bytes.ts";
import { type KeyValue, type RangeResponse, type Store, StoreError } from "../../store/types.ts";
import { parseCached, storedBytes } from "../watchcache/cached.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";

/** No object is encoded as a single byte. */
export const placeholder = new Uint8Array([0]);

/**
 * Changes a store into the one that its readers must see. A read gets the latest version of an object in place of a placeholder,
 * and a watch that asks for former values is told that they are compacted.
 */
export function hidePlaceholders(store: Store, caches: readonly ResourceCache[]): void {
  function pairs(kv: KeyValue): KeyValue[] {
    if (kv.value.length !== placeholder.length) return [kv];
    const key = fromUtf8(kv.key);
    const cache = caches.find(({ resource }) => key.startsWith(resource.prefix) && resource.form === undefined);
    const cached = cache?.at(key);
    if (cache === undefined || cached === undefined) return [];
    const value = storedBytes(cache.resource, parseCached(cached)).slice();
    return [{ ...kv, value, modRevision: cached.revision as KeyValue["modRevision"] }];
  }
  const resolve = (response: RangeResponse) => ({ ...response, kvs: response.kvs.flatMap(pairs) });
  const range = store.range.bind(store);
  const txn = store.txn.bind(store);
  const watch = store.watch.bind(store);
  const overrides: Pick<Store, "range" | "txn" | "watch"> = {
    range: async (request) => resolve(await range(request)),
    async txn(request) {
      const response = await txn(request);
      if (response.succeeded) return response;
      const responses = response.responses.map((each) =>
        each.kind === "range" ? { ...each, response: resolve(each.response) } : each
      );
      return { ...response, responses };
    },
    watch(request, sink) {
      if (!request.prevKv) return watch(request, sink);
      const compactRevision = request.startRevision ?? 0;
      sink.onClose(new StoreError("Compacted", "Former values are not kept", { compactRevision }));
      return { cancel() {}, requestProgress() {} };
    },
  };
  Object.assign(store, overrides);
}
