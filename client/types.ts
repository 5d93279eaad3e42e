import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";

/**
 * Sends one HTTP request to any apiserver, and rejects if none responds. `path` starts with `/` and includes the query.
 * An in-process apiserver is also passed in as a Transport, never imported.
 */
export type Transport = (
  path: string,
  init: {
    method: string;
    headers: Record<string, string>;
    body?: Uint8Array;
    signal?: AbortSignal;
    /** Marks a long-lived response (a watch), whose body has no timeout and uses a separate connection. */
    stream?: boolean;
    /** Allows the transport to leave out the body and headers of a successful response. */
    ignoresResult?: boolean;
    /** Sends a copy to the next apiserver whenever this long passes without a response. Default: never. */
    hedgeAfterMs?: number;
  },
) => Promise<Response>;

export type PatchType = "json" | "merge" | "strategic";

export interface ListOptions {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  readonly resourceVersion?: string;
  readonly resourceVersionMatch?: "Exact" | "NotOlderThan";
  readonly limit?: number;
  readonly continue?: string;
}

export interface WatchOptions extends ListOptions {
  readonly allowWatchBookmarks?: boolean;
  /** KEP-3157: all objects as ADDED first, then a bookmark annotated `k8s.io/initial-events-end`. */
  readonly sendInitialEvents?: boolean;
  readonly timeoutSeconds?: number;
  /** How long the server may delay events to batch them (`Prefer: gather=MS`, which upstream ignores). */
  readonly gatherMs?: number;
  readonly signal?: AbortSignal;
}

export type WatchChange<T> =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly object: T }
  | { readonly type: "BOOKMARK"; readonly object: T }
  | { readonly type: "ERROR"; readonly object: { code?: number; reason?: string; message?: string } };

export interface ObjectList<T> {
  readonly items: T[];
  readonly metadata: { resourceVersion?: string; continue?: string };
}

export interface DeleteOptions {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: "Foreground" | "Background" | "Orphan";
  readonly preconditions?: { uid?: string; resourceVersion?: string };
}

/** An error that carries the Status of a failed API response. */
export interface ApiFailure extends Error {
  readonly code: number;
  readonly reason: string;
  readonly retryAfterSeconds?: number | undefined;
}

/** A typed API client. Calls reject with an `ApiError` (see `client/errors.ts`) on a failure Status. */
export interface RestClient {
  /** Tells event recorders to keep only warnings, as in an abridged simulation. */
  readonly discardsNormalEvents?: boolean;
  /** Caps the back-off of informers and other loops while the API is unreachable. Default: their own limits. */
  readonly outageBackoffMs?: number | undefined;
  /** Returns a client on the same connection for one controller's account. Only the controller manager's is honoured. */
  forAccount?(account: string): RestClient;
  get<T extends KubeObject>(info: ResourceInfo, name: string, namespace?: string): Promise<T>;
  list<T extends KubeObject>(info: ResourceInfo, options?: ListOptions): Promise<ObjectList<T>>;
  /**
   * With `ignoresResult`, this saves decoding the created object and resolves to `object` itself. With `isStrict`, the
   * server refuses unknown fields instead of dropping them.
   */
  create<T extends KubeObject>(
    info: ResourceInfo,
    object: T,
    options?: { readonly ignoresResult?: boolean; readonly isStrict?: boolean },
  ): Promise<T>;
  /** Updates an object, or a subresource such as `status`, with its resourceVersion as the precondition. */
  update<T extends KubeObject>(info: ResourceInfo, object: T, subresource?: string): Promise<T>;
  patch<T extends KubeObject>(
    info: ResourceInfo,
    target: { name: string; namespace?: string; subresource?: string },
    type: PatchType,
    patch: unknown,
  ): Promise<T>;
  delete(info: ResourceInfo, name: string, namespace?: string, options?: DeleteOptions): Promise<void>;
  deleteCollection(info: ResourceInfo, options: ListOptions & DeleteOptions): Promise<void>;
  /** POST pods/NAME/binding. */
  bind(namespace: string, name: string, uid: string, nodeName: string): Promise<void>;
  /** POST to any sub-resource. */
  createSubresource<R>(
    info: ResourceInfo,
    target: { name: string; namespace?: string; subresource: string },
    body: unknown,
  ): Promise<R>;
  watch<T extends KubeObject>(info: ResourceInfo, options: WatchOptions): AsyncIterable<WatchChange<T>>;
  /** Sends a GET for any path, such as `/version`. */
  raw(path: string): Promise<Response>;
}

export interface InformerOptions<T> {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Gets the initial state from the watch (KEP-3157), falling back to a list if that is unsupported. Default false. */
  readonly watchList?: boolean;
  /** The initial batching delay; see {@linkcode Informer.pace}. */
  readonly gatherMs?: number;
  /** Replaces `gatherMs` while the event rate is high, to reduce wake-ups. */
  readonly busyGatherMs?: number;
  /** Trims objects before caching. Must not change the name, namespace, UID or resourceVersion. */
  readonly transform?: (object: T) => T;
  /** Named index functions. An object is indexed under every value that the function returns. */
  readonly indexers?: Readonly<Record<string, (object: Readonly<T>) => readonly string[]>>;
}

export interface InformerHandlers<T> {
  added?(object: Readonly<T>): void;
  updated?(old: Readonly<T>, object: Readonly<T>): void;
  deleted?(object: Readonly<T>): void;
  /**
   * Called for every object after each list but the first, with the list's resourceVersion. A restore may have undone a
   * write whose event had not arrived, which no other handler shows.
   */
  relisted?(object: Readonly<T>, resourceVersion: string): void;
}

/** A local, read-only copy of a resource, kept by list + watch; level-triggered. Keys are `namespace/name` or `name`. */
export interface Informer<T extends KubeObject> {
  start(): void;
  stop(): void;
  /** Resolves after the first full list was delivered to all handlers. */
  readonly synced: Promise<void>;
  readonly hasSynced: boolean;
  get(key: string): Readonly<T> | undefined;
  list(): Readonly<T>[];
  byIndex(index: string, value: string): Readonly<T>[];
  /** Handlers run synchronously, in order. Objects already known are replayed as added. */
  subscribe(handlers: InformerHandlers<T>): void;
  /** Lets the server batch events for up to `gatherMs`. A running watch is resumed with the new delay. */
  pace(gatherMs: number): void;
  /**
   * Resolves when the cache has all changes made before this call, or the informer has stopped. It reopens a watch
   * that is behind, and lists again if that stands still for `limits.catchUpTimeoutMs`. Rejects if the server cannot be read.
   */
  caughtUp(): Promise<void>;
  /**
   * Returns whether the cache reaches `version` (of any kind) within `limits.catchUpTimeoutMs`, or
   * longer after a call that failed. Reopens the watch, because our
   * apiservers send an immediate bookmark to watches that set `gatherMs`.
   */
  reaches(version: string): Promise<boolean>;
  /** The last seen resourceVersion. Compare it with `atLeast` to check whether a write is in the cache. */
  readonly resourceVersion: string;
}
