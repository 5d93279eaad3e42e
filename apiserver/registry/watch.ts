import type { ReadDeps } from "./context.ts";
import { fromUtf8, prefixEnd, utf8 } from "../../base/bytes.ts";
import { ApiError, tooManyRequests } from "../../api/status.ts";
import type { Timers } from "../../platform/mod.ts";
import { StoreError, type StoreEvent, type Watch } from "../../store/types.ts";
import { limits } from "../limits.ts";
import { type CachedObject, cacheEntryFromBytes } from "../watchcache/cached.ts";
import { Change, type FrameEncoder } from "../watchcache/change.ts";
import { isUnreadableValue, type StoreFeed } from "../watchcache/feed.ts";
import type { WatchPacers } from "../watchcache/pacer.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { ConvertingWatcher } from "../watchcache/converting_watcher.ts";
import { Watcher, type WatcherOptions } from "../watchcache/watcher.ts";
import { resourceVersionTooOld, waitForCache } from "./list.ts";
import type { ListOptions } from "./list_options.ts";
import type { Selection } from "./selection.ts";

export interface WatchFormat {
  readonly encode: FrameEncoder;
  readonly sharedAs: string | undefined;
  /** Encodes a bookmark. `initialEnd` marks the one that ends the initial events. */
  readonly bookmark: (revision: number, initialEnd: boolean) => Uint8Array<ArrayBuffer>;
  readonly error: (error: ApiError) => Uint8Array<ArrayBuffer>;
}

/** The counts of open watches that read from history, and of all long-running requests. */
export interface WatchCounts {
  historic: number;
  longRunning: number;
}

export interface WatchRequest {
  readonly cache: ResourceCache;
  readonly namespace: string;
  readonly selection: Selection;
  readonly options: ListOptions;
  readonly format: WatchFormat;
  /** How long events may be delayed for batching, or null if the client specified no delay. */
  readonly gatherMs: number | null;
  readonly observer?: WatcherOptions["observer"];
  /** Called once, when the body has ended. */
  readonly onEnd: () => void;
}

type AnyWatcher = Watcher | ConvertingWatcher;

/**
 * Starts a watch from the current state or from a revision. Old revisions are replayed from the store until the cache's
 * ring buffer covers them. A compacted revision is reported as an ERROR event, as clients expect.
 * @throws ApiError 504 for a revision that is too large, or 429
 */
export async function startWatch(
  deps: ReadDeps & { timers: Timers; pacers: WatchPacers; counts: WatchCounts },
  request: WatchRequest,
): Promise<Pick<Watcher, "body">> {
  try {
    const watcher = await openWatch(deps, request);
    if (watcher instanceof ConvertingWatcher) await watcher.ready;
    return watcher;
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 410) throw error;
    return {
      body: new ReadableStream({
        start(controller) {
          controller.enqueue(request.format.error(error));
          controller.close();
        },
      }),
    };
  }
}

async function openWatch(
  deps: ReadDeps & { timers: Timers; pacers: WatchPacers; counts: WatchCounts },
  request: WatchRequest,
): Promise<AnyWatcher> {
  const { options, cache } = request;
  const { resourceVersion } = options;
  const sendsInitialState = options.sendInitialEvents ?? (resourceVersion === "" || resourceVersion === "0");
  if (sendsInitialState || resourceVersion === "" || resourceVersion === "0") {
    // Without a resourceVersion, wait for the store's current revision so the client sees its own writes.
    const revision = resourceVersion === "" ? await deps.gate.revision() : Number(resourceVersion);
    await waitForCache(deps.feed, revision);
    requireOpen(cache);
    const { feed } = deps;
    const initial = sendsInitialState ? selected(cache, request) : [];
    const sendsInitialBookmark = options.sendInitialEvents === true && options.allowWatchBookmarks;
    const last = sendsInitialBookmark ? request.format.bookmark(feed.revision, true) : null;
    const watcher = makeWatcher(deps, request, initial, last, feed.revision);
    cache.subscribe(watcher);
    return watcher;
  }
  const after = Number(resourceVersion);
  if (after > deps.feed.revision) await waitForCache(deps.feed, after);
  requireOpen(cache);
  const changes = cache.changesAfter(after);
  const watcher = makeWatcher(deps, request, [], null, after);
  if (changes !== null) {
    for (const change of changes) watcher.offer(change, true);
    cache.subscribe(watcher);
    // A client that switches its batching delay needs a bookmark to know that it has caught up.
    if (request.gatherMs !== null) watcher.bookmark(deps.feed.revision);
    return watcher;
  }
  if (deps.counts.historic >= limits.historicWatches) {
    throw tooManyRequests("Too many watches are being resumed from old revisions, please try again later.", 1);
  }
  deps.counts.historic++;
  try {
    await replay(deps, request, watcher, after);
  } finally {
    deps.counts.historic--;
  }
  return watcher;
}

/** Throws 429 if shutdown or a CRD change closed the cache while the request was waiting. */
function requireOpen({ isClosed }: ResourceCache): void {
  if (isClosed) throw tooManyRequests("The watch cache has been closed, please try again later.", 1);
}

function selected(cache: ResourceCache, request: WatchRequest): CachedObject[] {
  const { namespace, selection } = request;
  cache.requireReadable(namespace, selection.name);
  // Selectors apply to the served version, so objects that need conversion are filtered afterwards.
  if (cache.resource.form?.conversion !== undefined) return cache.list(namespace);
  return cache.list(namespace).filter((object) => selection.matches(object));
}

function makeWatcher(
  deps: { timers: Timers; pacers: WatchPacers; feed: StoreFeed },
  request: WatchRequest,
  initial: readonly CachedObject[],
  afterInitial: Uint8Array<ArrayBuffer> | null,
  after: number,
): AnyWatcher {
  const { cache, namespace, selection, options, format } = request;
  const { conversion } = cache.resource.form ?? {};
  const common: WatcherOptions = {
    pacer: deps.pacers.of(request.gatherMs),
    trigger: triggerOf(namespace, selection),
    matches: namespace === ""
      ? selection.matches
      : (object) => object.namespace === namespace && selection.matches(object),
    encode: format.encode,
    sharedAs: format.sharedAs,
    observer: request.observer,
    initial,
    afterInitial,
    after,
    bookmark: options.allowWatchBookmarks ? (revision) => format.bookmark(revision, false) : null,
    onEnd: () => {
      timer.cancel();
      cache.unsubscribe(watcher);
      request.onEnd();
    },
  };
  const watcher: AnyWatcher = conversion === undefined
    ? new Watcher(common)
    : new ConvertingWatcher({ ...common, conversion, resource: cache.resource, error: format.error });
  const timer = deps.timers.schedule(options.timeoutSeconds * 1000, () => {
    // Send no bookmark while still replaying history, because the watch has not reached this revision.
    if (cache.isSubscribed(watcher)) watcher.bookmark(deps.feed.revision);
    watcher.end();
  });
  return watcher;
}

/** Returns the most selective key under which the cache can index this watcher. */
export function triggerOf(namespace: string, selection: Selection): string | null {
  const node = selection.requires("spec.nodeName");
  if (node !== undefined && node !== "") return `spec.nodeName=${node}`;
  if (selection.name !== undefined && namespace !== "") return `name=${namespace}/${selection.name}`;
  return namespace === "" ? null : `namespace=${namespace}`;
}

/**
 * Replays the store's history to `watcher` until the ring buffer covers the rest, then subscribes it. Resolves on the
 * store's first response, so that a compacted revision fails before the body starts. If the client reads more slowly
 * than the store sends, the watch ends after what is queued, and the client resumes from there.
 */
function replay(deps: ReadDeps, { cache, format }: WatchRequest, watcher: AnyWatcher, after: number): Promise<void> {
  const { resource } = cache;
  const key = utf8(resource.prefix);
  let replayedRevision = after;
  let source: Watch | null = null;
  let done = false;
  const finish = () => {
    done = true;
    source?.cancel();
  };
  const catchUp = () => {
    if (cache.isClosed) watcher.end();
    if (watcher.ended || cache.isClosed) return finish();
    const rest = cache.changesAfter(replayedRevision);
    if (rest === null && !watcher.isFull) return;
    finish();
    if (rest === null) return watcher.end();
    watcher.skipThrough(replayedRevision);
    for (const change of rest) watcher.offer(change, true);
    cache.subscribe(watcher);
  };
  return new Promise((resolve, reject) => {
    source = deps.store.store.watch(
      { key, rangeEnd: prefixEnd(key), startRevision: after + 1, prevKv: true },
      {
        onEvents: (events, revision) => {
          if (done) return;
          resolve();
          const changes = changesOf(cache, events);
          if (changes === null) {
            finish();
            return watcher.endWith(format.error(resourceVersionTooOld(replayedRevision, revision)));
          }
          for (const change of changes) watcher.offer(change, true);
          replayedRevision = revision;
          catchUp();
        },
        onProgress: (revision) => {
          if (done) return;
          resolve();
          replayedRevision = Math.max(replayedRevision, revision);
          catchUp();
        },
        onClose: (error) => {
          if (done) return;
          done = true;
          if (error instanceof StoreError && error.code === "Compacted") {
            reject(resourceVersionTooOld(after, error.compactRevision ?? 0));
          }
          // The store member was lost. End the watch, and the client resumes from its last event.
          watcher.end();
          resolve();
        },
      },
    );
    if (done) source.cancel();
    // Request a progress notification, so that the replay ends even if there are no events.
    else source.requestProgress();
  });
}

/**
 * Returns null if an event cannot be told as it happened, so that the client must list again. The store has no previous
 * value for an event at its compact revision, for which upstream fails the watch too (etcd3/event.go, parseEvent).
 */
function changesOf(cache: ResourceCache, events: readonly StoreEvent[]): Change[] | null {
  const isCreation = ({ type, kv }: StoreEvent) => type === "put" && kv.createRevision === kv.modRevision;
  if (events.some((event) => event.prevKv === undefined && !isCreation(event))) return null;
  try {
    return events.map((event) => changeOf(cache, event));
  } catch (error) {
    if (isUnreadableValue(error)) return null;
    throw error;
  }
}

function changeOf(cache: ResourceCache, event: StoreEvent): Change {
  const { resource } = cache;
  const key = fromUtf8(event.kv.key);
  const { prevKv } = event;
  const previous = prevKv === undefined ? null : cacheEntryFromBytes(resource, key, prevKv.value, prevKv.modRevision);
  const object = event.type === "put" ? cacheEntryFromBytes(resource, key, event.kv.value, event.kv.modRevision) : null;
  return new Change(resource, event.kv.modRevision, object, previous, event.kv.value.length);
}
