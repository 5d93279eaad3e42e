import type { ReadDeps } from "./context.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../base/bytes.ts";
import {
  ApiError,
  badRequest,
  expired,
  failure,
  internalServerError,
  resourceVersionTooLarge,
} from "../../api/status.ts";
import { limits } from "../limits.ts";
import type { StoreAccess } from "../store_access.ts";
import { type CachedObject, cacheEntryFromBytes } from "../watchcache/cached.ts";
import type { StoreFeed } from "../watchcache/feed.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { decodeContinue, encodeContinue } from "./continue_token.ts";
import type { ListOptions } from "./list_options.ts";
import { convertAllToServed } from "../watchcache/conversion.ts";
import { selectAll, type Selection } from "./selection.ts";

export interface Page {
  readonly revision: number;
  readonly objects: readonly CachedObject[];
  /** "" on the last page. */
  readonly continueToken: string;
  readonly remaining: number | undefined;
}

/** Lists from the cache if it has the revision, or else from the store's history (KEP-2340, api-concepts). */
export async function list(
  deps: ReadDeps,
  cache: ResourceCache,
  namespace: string,
  selection: Selection,
  options: ListOptions,
): Promise<Page> {
  const { resource } = cache;
  const scope = { cache, namespace, selection };
  if (resource.form?.conversion === undefined) return await listCached(deps, scope, options);
  if (selection.everything) {
    const page = await listCached(deps, scope, options);
    return { ...page, objects: await convertAllToServed(resource, page.objects) };
  }
  // Selectors apply to the served version, so convert all objects first and do not paginate.
  const page = await listCached(deps, { ...scope, selection: selectAll }, { ...options, limit: 0 });
  const objects = (await convertAllToServed(resource, page.objects)).filter((object) => selection.matches(object));
  return { ...page, objects };
}

interface Scope {
  readonly cache: ResourceCache;
  readonly namespace: string;
  readonly selection: Selection;
}

async function listCached(deps: ReadDeps, scope: Scope, options: ListOptions): Promise<Page> {
  if (options.continueToken !== "") return await nextPage(deps, scope, options);
  const { resourceVersion, resourceVersionMatch: match } = options;
  if (resourceVersion === "0") {
    await waitForCache(deps.feed, 0);
    // Upstream's watch cache ignores `limit` for resourceVersion=0.
    return await latest(deps, scope, { ...options, limit: 0 });
  }
  if (resourceVersion === "") {
    await waitForCache(deps.feed, await deps.gate.revision());
    return await latest(deps, scope, options);
  }
  const revision = Number(resourceVersion);
  const exact = match === "Exact" || (match === "" && options.limit > 0);
  await waitForCache(deps.feed, revision);
  if (!exact) return await latest(deps, scope, options);
  return await atRevision(deps, scope, { revision, limit: options.limit, start: "" });
}

export async function waitForCache(feed: StoreFeed, revision: number): Promise<void> {
  if (await feed.waitUntil(revision, limits.cacheWaitMs)) return;
  throw resourceVersionTooLarge(revision, feed.revision);
}

async function nextPage(deps: ReadDeps, scope: Scope, options: ListOptions): Promise<Page> {
  if (options.resourceVersion !== "" && options.resourceVersion !== "0") {
    throw badRequest("specifying resource version is not allowed when using continue");
  }
  const token = decodeContinue(options.continueToken, scope.namespace);
  const limit = options.resourceVersion === "0" ? 0 : options.limit;
  const revision = token.revision < 0 ? await deps.gate.revision() : token.revision;
  await waitForCache(deps.feed, revision);
  try {
    if (token.revision > 0 && isUnchangedSince(deps.feed, scope.cache, revision)) {
      await checkHistory(deps.store, revision);
    }
    return await atRevision(deps, scope, { revision, limit, start: token.start });
  } catch (error) {
    if (!(error instanceof ApiError) || error.reason !== "Expired") throw error;
    throw continueExpired(token.start);
  }
}

/**
 * Checks that a continue token's revision is not compacted, even if the cache could serve it, so that all servers
 * agree. The read is linearizable, since a lagging member may not have the revision yet.
 * @throws ApiError Expired
 */
async function checkHistory(store: StoreAccess, revision: number): Promise<void> {
  await store.range({ key: utf8("/registry/health"), countOnly: true, revision });
}

interface PageBounds {
  readonly revision: number;
  readonly limit: number;
  /** The page's first key relative to the resource prefix, or "" for the first page. */
  readonly start: string;
}

/** Returns whether the cache's current contents equal the resource's state at `revision`. */
function isUnchangedSince(feed: StoreFeed, cache: ResourceCache, revision: number): boolean {
  return !cache.isDetached && cache.changedAt <= revision && revision <= feed.revision;
}

async function atRevision(deps: ReadDeps, scope: Scope, cut: PageBounds): Promise<Page> {
  if (isUnchangedSince(deps.feed, scope.cache, cut.revision)) return buildPage(scope, cut);
  return await fromHistory(deps.store, scope, cut);
}

/** Lists the latest state. Reads from the store if a CRD change detached the cache during the request. */
function latest({ feed, store }: ReadDeps, scope: Scope, options: ListOptions): Page | Promise<Page> {
  if (!scope.cache.isDetached) return fromCache(feed, scope, options);
  return fromHistory(store, scope, { revision: feed.revision, limit: options.limit, start: "" });
}

function fromCache(feed: StoreFeed, scope: Scope, options: ListOptions): Page {
  const { revision } = feed;
  const { cache, namespace, selection } = scope;
  if (selection.name !== undefined && (namespace !== "" || !cache.resource.info.namespaced)) {
    cache.requireReadable(namespace, selection.name);
    const one = cache.get(namespace, selection.name);
    const objects = one !== undefined && selection.matches(one) ? [one] : [];
    return { revision, objects, continueToken: "", remaining: undefined };
  }
  return buildPage(scope, { revision, limit: options.limit, start: "" });
}

/** Returns one page from the cache, scanning at most one match past it, so total cost stays linear. */
function buildPage({ cache, namespace, selection }: Scope, { revision, limit, start }: PageBounds): Page {
  cache.requireReadable(namespace, selection.name);
  const from = cache.resource.prefix + start;
  const objects = cache.list(namespace, from, limit > 0 ? limit + 1 : Infinity, selection.matches);
  if (limit <= 0 || objects.length <= limit) return { revision, objects, continueToken: "", remaining: undefined };
  objects.pop();
  const remaining = selection.everything ? cache.count(namespace, from) - limit : undefined;
  return { revision, objects, continueToken: tokenAfter(cache, objects.at(-1), revision), remaining };
}

function tokenAfter(cache: ResourceCache, last: CachedObject | undefined, revision: number): string {
  if (last === undefined) return "";
  return encodeContinue({ revision, start: `${last.key.slice(cache.resource.prefix.length)}\0` });
}

/** Reads the store at an old revision, page by page, until enough objects match. */
async function fromHistory(store: StoreAccess, { cache, namespace, selection }: Scope, cut: PageBounds): Promise<Page> {
  const { prefix } = cache.resource;
  const whole = utf8(namespace === "" ? prefix : `${prefix}${namespace}/`);
  const rangeEnd = prefixEnd(whole);
  let key = cut.start === "" ? whole : utf8(prefix + cut.start);
  const objects: CachedObject[] = [];
  for (;;) {
    const page = await store.range({ key, rangeEnd, revision: cut.revision, limit: limits.rangePageKeys });
    for (const [index, kv] of page.kvs.entries()) {
      if (kv.value.length === 0) throw internalServerError(`unable to transform key "${fromUtf8(kv.key)}"`);
      const object = cacheEntryFromBytes(cache.resource, fromUtf8(kv.key), kv.value, kv.modRevision);
      if (!selection.matches(object)) continue;
      if (cut.limit > 0 && objects.length === cut.limit) {
        const remaining = selection.everything ? page.count - index : undefined;
        const continueToken = tokenAfter(cache, objects.at(-1), cut.revision);
        return { revision: cut.revision, objects, continueToken, remaining };
      }
      objects.push(object);
    }
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) {
      return { revision: cut.revision, objects, continueToken: "", remaining: undefined };
    }
    key = new Uint8Array([...last.key, 0]);
  }
}

/** Builds a 410 error with a token that continues from the same key at the current revision. */
function continueExpired(start: string): ApiError {
  const message =
    "The provided continue parameter is too old to display a consistent list result. You can start a new list " +
    "without the continue parameter, or use the continue token in this response to retrieve the remainder of the " +
    "results. Continuing with the provided token results in an inconsistent list - objects that were created, " +
    "modified, or deleted between the time the first chunk was returned and now may show up in the list.";
  const status = failure("Expired", message);
  return new ApiError(Object.assign(status, { metadata: { continue: encodeContinue({ revision: -1, start }) } }));
}

export function resourceVersionTooOld(requested: number, oldest: number): ApiError {
  return expired(`too old resource version: ${requested} (${oldest})`);
}
