/**
 * Calls to the registry with objects in place of HTTP messages, for the abridged simulation. Defaults, validation and
 * admission apply as to any request. Authentication, authorization, flow control and the encodings are left out.
 */
import { stringifyWithBigints } from "../api/codec/json.ts";
import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import { notFound } from "../api/status.ts";
import { utf8 } from "../base/bytes.ts";
import type { PeerIdentity } from "../platform/mod.ts";
import { anonymous, userOfCertificate } from "./authn/user.ts";
import type { ServerComponents } from "./parts.ts";
import type { WriteContext, WriteResult } from "./registry/context.ts";
import { create } from "./registry/create.ts";
import { patch } from "./registry/patch.ts";
import { selectAll, type Selection, selectionOf } from "./registry/selection.ts";
import type { Strategy } from "./registry/strategy.ts";
import { update } from "./registry/update.ts";
import { triggerOf } from "./registry/watch.ts";
import { isSameKindSubresource } from "./subresources/handle.ts";
import { type CachedObject, parseCached } from "./watchcache/cached.ts";
import { type ObjectSink, ObjectWatcher } from "./watchcache/object_watcher.ts";

export interface Caller {
  readonly peer: PeerIdentity;
  /** The field manager. Without one, a write leaves managedFields as they are. */
  readonly manager?: string | undefined;
}

export interface ObjectQuery {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

/**
 * Objects are returned without managedFields. The server's store must apply a write before it answers, as a local store
 * does, because reads are served from the watch cache. Every method throws ApiError as its request would fail.
 */
export class ObjectAccess {
  readonly #parts: ServerComponents;
  /** The object that was last parsed for a watch. A change is offered to all its watchers in a row. */
  #latest: { readonly source: CachedObject; readonly object: KubeObject } | undefined;

  constructor(parts: ServerComponents) {
    this.#parts = parts;
  }

  /** Whether these calls can serve a resource. Custom resources and subresources of another kind need a request. */
  serves(info: ResourceInfo, subresource = ""): boolean {
    const strategy = this.#parts.catalog.strategy(info);
    return strategy?.info === info && strategy.cache.resource.form === undefined &&
      (subresource === "" || info.subresources.includes(subresource) && isSameKindSubresource(subresource));
  }

  get(info: ResourceInfo, namespace: string, name: string): KubeObject {
    const cached = this.#parts.strategy(info).cache.get(namespace, name);
    if (cached === undefined) throw notFound(info, name);
    return copyOf(cached);
  }

  list(info: ResourceInfo, query: ObjectQuery): { items: KubeObject[]; metadata: { resourceVersion: string } } {
    const strategy = this.#parts.strategy(info);
    const { matches } = this.#selection(strategy, query);
    const items = strategy.cache.list(namespaceOf(info, query)).filter(matches).map(copyOf);
    return { items, metadata: { resourceVersion: String(this.#parts.feed.revision) } };
  }

  async create(caller: Caller, info: ResourceInfo, object: KubeObject): Promise<() => KubeObject> {
    const strategy = this.#parts.strategy(info);
    const namespace = namespaceOf(info, object.metadata);
    return resultOf(await create(this.#parts, contextOf(caller), strategy, namespace, decoded(strategy, object)));
  }

  async update(caller: Caller, info: ResourceInfo, object: KubeObject, subresource = ""): Promise<() => KubeObject> {
    const strategy = this.#parts.strategy(info);
    const target = { strategy, namespace: namespaceOf(info, object.metadata), name: object.metadata?.name ?? "" };
    return resultOf(
      await update(this.#parts, contextOf(caller), { ...target, subresource }, decoded(strategy, object)),
    );
  }

  async patch(
    caller: Caller,
    info: ResourceInfo,
    target: { readonly name: string; readonly namespace?: string; readonly subresource?: string },
    { type, body }: { readonly type: "json" | "merge" | "strategic"; readonly body: unknown },
  ): Promise<() => KubeObject> {
    const { name, subresource = "" } = target;
    const contentType = `application/${type === "strategic" ? "strategic-merge" : type}-patch+json`;
    const strategy = this.#parts.strategy(info);
    return resultOf(
      await patch(
        this.#parts,
        contextOf(caller),
        { strategy, namespace: namespaceOf(info, target), name, subresource },
        { body: utf8(stringifyWithBigints(body)), contentType, fieldValidation: "Ignore", warnings: [] },
      ),
    );
  }

  /**
   * Starts a watch after a resourceVersion. It lasts until it is ended, and gets a bookmark only at its start.
   * @returns null if the cache no longer has the changes since that version
   */
  watch(
    info: ResourceInfo,
    query: ObjectQuery & { readonly resourceVersion: string; readonly gatherMs?: number | undefined },
    sink: ObjectSink,
  ): Pick<ObjectWatcher, "end"> | null {
    const strategy = this.#parts.strategy(info);
    const { cache } = strategy;
    const missed = cache.changesAfter(Number(query.resourceVersion));
    if (missed === null) return null;
    const namespace = namespaceOf(info, query);
    const selection = this.#selection(strategy, query);
    const watcher = new ObjectWatcher(cache, sink, {
      trigger: triggerOf(namespace, selection),
      matches: (object) => (namespace === "" || object.namespace === namespace) && selection.matches(object),
      pacer: this.#parts.pacers.of(query.gatherMs ?? null),
      sharedObjectOf: (source) => this.#sharedObjectOf(source),
    });
    for (const change of missed) watcher.offer(change);
    const { revision } = this.#parts.feed;
    if (query.gatherMs !== undefined && revision > Number(query.resourceVersion)) watcher.caughtUp(revision);
    cache.subscribe(watcher);
    return watcher;
  }

  #sharedObjectOf(source: CachedObject): KubeObject {
    if (this.#latest?.source !== source) this.#latest = { source, object: copyOf(source) };
    return this.#latest.object;
  }

  #selection({ cache }: Strategy, { labelSelector = "", fieldSelector = "" }: ObjectQuery): Selection {
    if (labelSelector === "" && fieldSelector === "") return selectAll;
    return selectionOf(cache.resource, new URLSearchParams({ labelSelector, fieldSelector }), this.#parts.features);
  }
}

function contextOf({ peer, manager }: Caller): WriteContext {
  const context = { user: userOfCertificate(peer) ?? anonymous, dryRun: false, warnings: [] };
  return manager === undefined ? context : { ...context, manager };
}

function namespaceOf({ namespaced }: ResourceInfo, { namespace = "" }: ObjectQuery = {}): string {
  return namespaced ? namespace : "";
}

function decoded({ codec }: Strategy, object: KubeObject): KubeObject {
  return codec.decodeValue(object, "Ignore").object;
}

function copyOf(object: Pick<CachedObject, "bytes">): KubeObject {
  const copy = parseCached(object);
  if (copy.metadata?.managedFields === undefined) return copy;
  const { managedFields: _, ...metadata } = copy.metadata;
  return { ...copy, metadata };
}

/** Many callers ignore the result, so it is parsed on demand. */
function resultOf(written: WriteResult): () => KubeObject {
  return () => copyOf(written);
}
