/**
 * Calls to the registry with objects in place of HTTP messages, for the abridged simulation. Defaults, validation and
 * admission apply, except to `routine_writes.ts`. Authentication, authorization, flow control and the encodings are left out.
 */
import { stringifyWithBigints } from "../../api/codec/json.ts";
import type { KubeObject } from "../../api/meta.ts";
import { leases, pods, type ResourceInfo } from "../../api/resources.ts";
import { notFound } from "../../api/status.ts";
import { utf8 } from "../../base/bytes.ts";
import { peekText } from "../../base/json_peek.ts";
import type { PeerIdentity } from "../../platform/mod.ts";
import { withControllerAccount } from "../authn/controller_account.ts";
import { anonymous, userOfCertificate } from "../authn/user.ts";
import type { ServerComponents } from "../parts.ts";
import type { WriteContext, WriteResult } from "../registry/context.ts";
import { create } from "../registry/create.ts";
import { patch } from "../registry/patch.ts";
import { selectAll, type Selection, selectionOf } from "../registry/selection.ts";
import type { Strategy } from "../registry/strategy.ts";
import { update } from "../registry/update.ts";
import { triggerOf } from "../registry/watch.ts";
import type { ApiServer } from "../server.ts";
import { isSameKindSubresource } from "../subresources/handle.ts";
import { hidePlaceholders } from "./placeholders.ts";
import { type ObjectPatch, RoutineWrites, type WriteTarget } from "./routine_writes.ts";
import { ParsedObjects, parseWithoutManagedFields } from "./parsed_objects.ts";
import { type ObjectSink, ObjectWatcher } from "./object_watcher.ts";

export interface Caller {
  readonly peer: PeerIdentity;
  /** The account of the calling controller. */
  readonly account?: string;
  /** The field manager. Without one, a write leaves managedFields as they are. */
  readonly manager?: string | undefined;
}

export interface ObjectTarget {
  readonly name: string;
  readonly namespace?: string;
  readonly subresource?: string;
}

export interface ObjectQuery {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

/**
 * Objects are returned without managedFields, and are shared, so that no caller may modify them.
 * The server's store must apply a write before it answers, as a local store
 * does, because reads are served from the watch cache. Every method throws ApiError as its request would fail.
 */
export class ObjectAccess {
  readonly #parts: ServerComponents;
  readonly #parsed = new ParsedObjects();
  readonly #routine: RoutineWrites;

  constructor(parts: ServerComponents) {
    this.#parts = parts;
    this.#routine = new RoutineWrites(parts, this.#parsed);
  }

  /** Whether these calls can serve a resource. Custom resources and subresources of another kind need a request. */
  serves(info: ResourceInfo, subresource = ""): boolean {
    const strategy = this.#parts.catalog.strategy(info);
    return strategy?.info === info && strategy.cache.resource.form === undefined &&
      (subresource === "" || info.subresources.includes(subresource) && isSameKindSubresource(subresource));
  }

  /** Returns a copy, unless the object is a Lease, which candidates read every few seconds and never modify. */
  get(info: ResourceInfo, namespace: string, name: string): KubeObject {
    const cached = this.#parts.strategy(info).cache.get(namespace, name);
    if (cached === undefined) throw notFound(info, name);
    return (info === leases ? this.#parsed.of(cached) : parseWithoutManagedFields(cached)).object;
  }

  list(info: ResourceInfo, query: ObjectQuery): { items: KubeObject[]; metadata: { resourceVersion: string } } {
    const strategy = this.#parts.strategy(info);
    const { matches } = this.#selection(strategy, query);
    const found = strategy.cache.list(namespaceOf(info, query)).filter(matches);
    const items = found.map((cached) => this.#parsed.of(cached).object);
    return { items, metadata: { resourceVersion: String(this.#parts.feed.revision) } };
  }

  async create(caller: Caller, info: ResourceInfo, object: KubeObject): Promise<KubeObject> {
    const strategy = this.#parts.strategy(info);
    const namespace = namespaceOf(info, object.metadata);
    const written = await create(this.#parts, contextOf(caller), strategy, namespace, decoded(strategy, object));
    return this.#resultOf(strategy, namespace, written);
  }

  update(caller: Caller, info: ResourceInfo, object: KubeObject, subresource = ""): KubeObject | Promise<KubeObject> {
    const { name = "", namespace = "" } = object.metadata ?? {};
    const target = this.#targetOf(info, { name, namespace, subresource });
    const routine = caller.manager === undefined ? this.#routine.update(target, object) : null;
    return routine ?? update(this.#parts, contextOf(caller), target, decoded(target.strategy, object))
      .then((written) => this.#resultOf(target.strategy, target.namespace, written));
  }

  patch(caller: Caller, info: ResourceInfo, named: ObjectTarget, given: ObjectPatch): KubeObject | Promise<KubeObject> {
    const target = this.#targetOf(info, named);
    const routine = caller.manager === undefined ? this.#routine.patch(target, given) : null;
    if (routine !== null) return routine;
    const contentType = `application/${given.type === "strategic" ? "strategic-merge" : given.type}-patch+json`;
    const body = utf8(stringifyWithBigints(given.body));
    return patch(this.#parts, contextOf(caller), target, { body, contentType, fieldValidation: "Ignore", warnings: [] })
      .then((written) => this.#resultOf(target.strategy, target.namespace, written));
  }

  /** Binds a pod. @returns false if that needs a request */
  bind(pod: ObjectTarget, uid: string, node: string): boolean {
    return this.#routine.bind(this.#targetOf(pods, pod), uid, node) !== null;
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
      sharedObjectOf: (source) => this.#parsed.of(source).object,
    });
    for (const change of missed) watcher.offer(change);
    const { revision } = this.#parts.feed;
    if (query.gatherMs !== undefined && revision > Number(query.resourceVersion)) watcher.caughtUp(revision);
    cache.subscribe(watcher);
    return watcher;
  }

  #targetOf(info: ResourceInfo, target: ObjectTarget): WriteTarget {
    const { name, subresource = "" } = target;
    return { strategy: this.#parts.strategy(info), namespace: namespaceOf(info, target), name, subresource };
  }

  /** Returns the object that the watchers have got, if it is still the latest. */
  #resultOf({ cache }: Strategy, namespace: string, written: WriteResult): KubeObject {
    const cached = cache.get(namespace, peekText(written.bytes, ["metadata", "name"]));
    const isLatest = String(cached?.revision) === peekText(written.bytes, ["metadata", "resourceVersion"]);
    return (cached !== undefined && isLatest ? this.#parsed.of(cached) : parseWithoutManagedFields(written)).object;
  }

  #selection({ cache }: Strategy, { labelSelector = "", fieldSelector = "" }: ObjectQuery): Selection {
    if (labelSelector === "" && fieldSelector === "") return selectAll;
    return selectionOf(cache.resource, new URLSearchParams({ labelSelector, fieldSelector }), this.#parts.features);
  }
}

/** Opens the calls to a server. This changes its store, which must be local and that server's alone. */
export function openObjectAccess({ internals: { parts, store, caches } }: ApiServer): ObjectAccess {
  hidePlaceholders(store, caches);
  return new ObjectAccess(parts);
}

function contextOf({ peer, account, manager }: Caller): WriteContext {
  const user = withControllerAccount(userOfCertificate(peer) ?? anonymous, account);
  const context = { user, dryRun: false, warnings: [] };
  return manager === undefined ? context : { ...context, manager };
}

function namespaceOf({ namespaced }: ResourceInfo, { namespace = "" }: ObjectQuery = {}): string {
  return namespaced ? namespace : "";
}

function decoded({ codec }: Strategy, object: KubeObject): KubeObject {
  return codec.decodeValue(object, "Ignore").object;
}
