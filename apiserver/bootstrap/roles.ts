import { invariant } from "../../base/assert.ts";
import type { KubeObject } from "../../api/meta.ts";
import { formatTime } from "../../api/time.ts";
import type { KeyValue } from "../../store/types.ts";
import { limits } from "../limits.ts";
import type { ReadDeps } from "../registry/context.ts";
import type { ResourceCatalog } from "../catalog.ts";
import { keyOf } from "../registry/write.ts";
import type { WriteDeps } from "../registry/writing.ts";
import { parseCached } from "../watchcache/cached.ts";
import { encodeForStorage, parseObject } from "../watchcache/splice.ts";
import { defaultObjects } from "./default_objects.ts";
import type { DefaultObject } from "./types.ts";

type Deps = WriteDeps & ReadDeps & { readonly catalog: ResourceCatalog };

/** The stored state of a default object. `revision` is 0 if it does not exist. */
interface StoredDefault {
  readonly of: DefaultObject;
  readonly key: Uint8Array;
  readonly object: KubeObject | null;
  readonly revision: number;
}

/**
 * Reconciles the default roles and bindings, and waits until this server's cache has them. Every apiserver runs this at
 * startup; batched compare-and-swap transactions preserve concurrent writes.
 */
export async function reconcileRoles(registry: Deps, { hasNoDefaultRoles = false } = {}): Promise<void> {
  let revision = 0;
  const all = defaultObjects(registry.clock.now(), registry.catalog)
    .filter(({ info }) => !hasNoDefaultRoles || info.group !== "rbac.authorization.k8s.io")
    .map((of) => fromCache(registry, of));
  for (let at = 0; at < all.length; at += limits.bootstrapBatch) {
    revision = Math.max(revision, await reconcile(registry, all.slice(at, at + limits.bootstrapBatch)));
  }
  // Wait for the current revision too, so that authorization does not use a stale cache.
  revision = Math.max(revision, await registry.gate.revision());
  for (let attempt = 0; attempt < limits.updateAttempts; attempt++) {
    if (await registry.feed.waitUntil(revision, limits.cacheWaitMs)) return;
  }
  throw new Error("the watch cache does not reach the default roles");
}

function fromCache(registry: Deps, of: DefaultObject): StoredDefault {
  const strategy = registry.strategy(of.info);
  const cached = strategy.cache.get(of.namespace, of.name);
  const key = keyOf(strategy, of.namespace, of.name);
  if (cached === undefined) return { of, key, object: null, revision: 0 };
  return { of, key, object: parseCached(cached), revision: cached.revision };
}

/** Reconciles one batch. Returns the revision of the write, or 0 if nothing was written. */
async function reconcile(registry: Deps, batch: readonly StoredDefault[]): Promise<number> {
  let present = batch;
  for (let attempt = 0; attempt < limits.updateAttempts; attempt++) {
    const writes = present.flatMap((it) => {
      const object = it.of.wanted(it.object);
      return object === null ? [] : [{ ...it, object: withServerFields(registry, object, it.object) }];
    });
    if (writes.length === 0) return 0;
    const answer = await registry.store.txn({
      compare: writes.map(({ key, revision }) => ({ key, target: "mod", op: "=", value: revision })),
      success: writes.map(({ of, key, object }) => ({ kind: "put", key, value: encodeForStorage(of.info, object) })),
      failure: writes.map(({ key }) => ({ kind: "range", request: { key } })),
    });
    if (answer.succeeded) return answer.revision;
    present = writes.map((it, i) => {
      const response = answer.responses[i];
      invariant(response?.kind === "range", "a failed batch answers with what is there");
      return asStored(it, response.response.kvs[0]);
    });
  }
  throw new Error("the default roles keep changing under this server");
}

function asStored({ of, key }: StoredDefault, kv: KeyValue | undefined): StoredDefault {
  if (kv === undefined) return { of, key, object: null, revision: 0 };
  return { of, key, object: parseObject(kv.value) as KubeObject, revision: kv.modRevision };
}

function withServerFields(registry: Deps, object: KubeObject, present: KubeObject | null): KubeObject {
  if (present !== null) return object;
  const { name, namespace, ...meta } = object.metadata ?? {};
  const uid = registry.random.uuid();
  const creationTimestamp = formatTime(registry.clock.now());
  object.metadata = {
    ...(name === undefined ? {} : { name }),
    ...(namespace === undefined ? {} : { namespace }),
    uid,
    creationTimestamp,
    ...meta,
  };
  return object;
}
