import { shortLivedPool } from "../../base/byte_pool.ts";
import type { KubeObject } from "../../api/meta.ts";
import { namespaces, type ResourceInfo } from "../../api/resources.ts";
import { conflict, notFound, serverTimeout } from "../../api/status.ts";
import { StoreError } from "../../store/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import type { ConditionalWrite, SideWrite, WriteOutcome } from "../store_access.ts";
import {
  convertedBytes,
  decodeStoredObject,
  parseCached,
  storedBytes,
  type StoredResource,
} from "../watchcache/cached.ts";
import { encodeForStorage, isCanonical, spliceRevision, storedJsonPrefix } from "../watchcache/splice.ts";
import type { ModifyDeps, ObjectDeps, WriteContext, WriteResult } from "./context.ts";
import { isReadyForRemoval } from "./deletion.ts";
import type { Strategy } from "./strategy.ts";

/** A stored object and its revision. If it does not exist, `object` is null and `revision` is 0. */
export interface CurrentState {
  readonly object: KubeObject | null;
  readonly revision: number;
  /** Whether it is stored in an old API version, in which case even a no-op update rewrites it. */
  readonly outdated?: boolean;
}

export type WriteIntent =
  | { readonly kind: "put"; readonly object: KubeObject; readonly side?: readonly SideWrite[] }
  /** Stores an object that is ready for removal, which `put` would remove. */
  | { readonly kind: "mark"; readonly object: KubeObject; readonly side?: undefined }
  | { readonly kind: "remove"; readonly object: KubeObject; readonly side?: readonly SideWrite[] }
  | { readonly kind: "keep" };

export interface Modification {
  readonly strategy: Strategy;
  readonly namespace: string;
  readonly name: string;
  /**
   * Computes the next state, or throws the error for the client. Called again after a conflict, and after an error or
   * a no-op that was based on a stale cache entry.
   */
  readonly next: (current: CurrentState) => WriteIntent | Promise<WriteIntent>;
  /** The maximum attempts on conflicts. By default only `limits.contendedAttempts` applies. */
  readonly attempts?: number;
  /** Called when a key in `side` is already allocated. It may throw to stop retrying. */
  readonly onSideTaken?: (indexes: readonly number[]) => void;
}

export function keyOf(strategy: Strategy, namespace: string, name: string): Uint8Array {
  return shortLivedPool.utf8(strategy.cache.keyOf(namespace, name));
}

export function namespaceKey(name: string): Uint8Array {
  return shortLivedPool.utf8(`/registry/${namespaces.resource}/${name}`);
}

/** Reads an object linearizably from the store. `resource` is needed if it requires conversion. */
export async function readCurrent(
  registry: Pick<ObjectDeps, "store">,
  key: Uint8Array,
  resource: Pick<StoredResource, "form"> = {},
): Promise<CurrentState> {
  const kv = await registry.store.get(key);
  return kv === null ? absent : await decodeCurrent(resource, kv.value, kv.modRevision);
}

/** Looks up an object in the cache, falling back to the store. The result must not be modified. */
export async function findObject(
  objects: ObjectDeps,
  info: ResourceInfo,
  namespace: string,
  name: string,
): Promise<Readonly<KubeObject> | null> {
  const strategy = objects.strategy(info);
  const cached = strategy.cache.get(namespace, name);
  if (cached !== undefined) return cached.parsed;
  return (await readCurrent(objects, keyOf(strategy, namespace, name), strategy.cache.resource)).object;
}

const absent: CurrentState = { object: null, revision: 0 };

function decodeCurrent(
  resource: Pick<StoredResource, "form">,
  stored: Uint8Array,
  revision: number,
): CurrentState | Promise<CurrentState> {
  const { form } = resource;
  const object = decodeStoredObject(resource, stored);
  if (form === undefined) return current(object, revision);
  const outdated = !isCanonical(storedJsonPrefix(form.info), stored);
  if (form.conversion === undefined) return { ...current(object, revision), outdated };
  return form.conversion.value(object).then((served) => ({ ...current(served, revision), outdated }));
}

function current(object: KubeObject, revision: number): CurrentState {
  object.metadata = { ...object.metadata, resourceVersion: String(revision) };
  return { object, revision };
}

/** Encodes a served object for storage, with a conversion where one is needed. */
export function bytesToStore(resource: StoredResource, object: KubeObject): Uint8Array | Promise<Uint8Array> {
  return resource.form?.conversion?.atRest(resource, object) ?? storedBytes(resource, object);
}

/** Retries like upstream's GuaranteedUpdate. A failure or no-op on the cached object is rechecked against the store. */
export async function modifyWithRetry(
  registry: ModifyDeps,
  context: WriteContext,
  it: Modification,
): Promise<WriteResult> {
  let endTurn: (() => void) | undefined;
  const takeTurn = async (key: string) => void (endTurn ??= await registry.turns.take(key));
  try {
    return await modifyInTurn(registry, context, it, takeTurn);
  } finally {
    endTurn?.();
  }
}

/** @param takeTurn waits for earlier writers of the object; further calls do nothing */
async function modifyInTurn(
  registry: ModifyDeps,
  context: WriteContext,
  it: Modification,
  takeTurn: (key: string) => Promise<void>,
): Promise<WriteResult> {
  const { strategy } = it;
  const key = keyOf(strategy, it.namespace, it.name);
  const { resource } = strategy.cache;
  // Bypass the cache for converted resources: only the store shows whether the stored version is outdated.
  // A dry run bypasses it too, because no transaction would reveal that the cache is stale.
  const cached = resource.form === undefined && !context.dryRun ? strategy.cache.get(it.namespace, it.name) : undefined;
  let isFresh = cached === undefined;
  let current: CurrentState = cached === undefined
    ? await readCurrent(registry, key, resource)
    : { object: parseCached(cached), revision: cached.revision };
  /** Replaces the cached object with the store's, and returns whether that is the same version. */
  async function confirmCached(): Promise<boolean> {
    const { revision } = current;
    current = await readCurrent(registry, key, resource);
    isFresh = true;
    return current.revision === revision;
  }
  let conflicts = 0;
  for (let attempt = 0; attempt < limits.contendedAttempts; attempt++) {
    let next: WriteIntent;
    try {
      next = await it.next(current);
    } catch (error) {
      if (isFresh || await confirmCached()) throw error;
      continue;
    }
    const done = await tryWrite(registry, context, strategy, key, current, next);
    if (done.kind === "unchanged") {
      if (isFresh || await confirmCached()) return done.written;
      continue;
    }
    if (done.kind === "written") return done.written;
    if (done.kind === "sideTaken") {
      if (it.onSideTaken === undefined) throw serverTimeout(strategy.info, "update", 1);
      it.onSideTaken(done.taken);
      continue;
    }
    isFresh = true;
    if (++conflicts >= (it.attempts ?? limits.contendedAttempts)) throw conflict(strategy.info, it.name);
    if (conflicts === 1) {
      await takeTurn(strategy.cache.keyOf(it.namespace, it.name));
      current = await readCurrent(registry, key, resource);
    } else current = done.current;
  }
  throw conflict(strategy.info, it.name);
}

type AttemptResult =
  | { readonly kind: "written"; readonly written: WriteResult }
  | { readonly kind: "unchanged"; readonly written: WriteResult }
  | { readonly kind: "conflict"; readonly current: CurrentState }
  | { readonly kind: "sideTaken"; readonly taken: readonly number[] };

async function tryWrite(
  registry: ModifyDeps,
  context: WriteContext,
  strategy: Strategy,
  key: Uint8Array,
  current: CurrentState,
  next: WriteIntent,
): Promise<AttemptResult> {
  if (next.kind === "keep") {
    return { kind: "unchanged", written: writtenResult(strategy, current.object ?? {}, current.revision) };
  }
  const { object } = next;
  const sideWrites = next.side ?? [];
  const remove = next.kind === "remove" || (next.kind === "put" && isReadyForRemoval(object));
  const isUnchanged = current.outdated !== true && current.object !== null && equalJson(object, current.object);
  if (!remove && sideWrites.length === 0 && isUnchanged && !registry.store.isStale(key)) {
    return { kind: "unchanged", written: writtenResult(strategy, object, current.revision) };
  }
  const code = current.object === null ? 201 : 200;
  const stored = remove ? null : await bytesToStore(strategy.cache.resource, object);
  if (context.dryRun) {
    return {
      kind: "written",
      written: writtenResult(strategy, await simulateReadBack(strategy, object, stored), current.revision, code),
    };
  }
  const outcome = await writeObject(registry, strategy, {
    key,
    expected: current.revision,
    value: stored,
    side: sideWrites,
  });
  switch (outcome.kind) {
    case "written": {
      if (context.progress !== undefined) context.progress.hasWritten = true;
      if (stored === null) return { kind: "written", written: writtenResult(strategy, object, outcome.revision, code) };
      const bytes = await convertedBytes(strategy.cache.resource, stored, outcome.revision);
      return { kind: "written", written: { code, bytes } };
    }
    case "sideTaken":
      return outcome;
    case "parentMissing":
      throw notFound(namespaces, "");
    case "conflict":
      return {
        kind: "conflict",
        current: outcome.current === null
          ? absent
          : await decodeCurrent(strategy.cache.resource, outcome.current.value, outcome.current.modRevision),
      };
  }
}

/** Returns the object as a later read would, for a dry run. Custom resources are defaulted on read. */
export async function simulateReadBack(
  { cache }: Strategy,
  object: KubeObject,
  stored: Uint8Array | null,
): Promise<KubeObject> {
  const { form } = cache.resource;
  if (form === undefined || stored === null) return object;
  const read = decodeStoredObject(cache.resource, stored);
  return await form.conversion?.value(read) ?? read;
}

/** @param revision 0 if the object was not stored, in which case it gets no resourceVersion */
function writtenResult(strategy: Strategy, object: KubeObject, revision: number, code: 200 | 201 = 200): WriteResult {
  const { info, cache } = strategy;
  const stored = encodeForStorage(info, object, strategy.schemaVersion);
  if (revision === 0) return { code, bytes: new Uint8Array(stored) };
  return { code, bytes: spliceRevision(info, cache.resource.head, stored, revision) };
}

/** Performs one conditional write. Events are attached to a store lease so that they expire. */
export async function writeObject(
  registry: ModifyDeps,
  strategy: Strategy,
  write: ConditionalWrite,
): Promise<WriteOutcome> {
  if (strategy.info.resource !== "events" || write.value === null) return await registry.store.write(write);
  try {
    return await registry.store.write({ ...write, lease: await registry.eventLeases.lease() });
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== "LeaseNotFound") throw error;
    registry.eventLeases.forget();
    return await registry.store.write({ ...write, lease: await registry.eventLeases.lease() });
  }
}
