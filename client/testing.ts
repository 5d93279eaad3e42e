/** Test doubles for packages that call the API, including a small in-memory apiserver. */
import type { KubeObject } from "../api/meta.ts";
import { pods, type ResourceInfo } from "../api/resources.ts";
import { alreadyExists, type ApiError, conflict, expired, notFound } from "../api/status.ts";
import { formatTime } from "../api/time.ts";
import type { Clock, Log } from "../platform/mod.ts";
import { keyOf } from "./cache.ts";
import type { DeleteOptions, ListOptions, RestClient, WatchChange, WatchOptions } from "./types.ts";

export { settle, testRandom, VirtualTime } from "../platform/testing.ts";

export const silentLog: Log = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  with: () => silentLog,
};

interface RecordedChange {
  readonly version: number;
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: KubeObject;
}

export interface FakeApi {
  readonly client: RestClient;
  /** Returns the stored objects, in order of creation. */
  objects<T extends KubeObject>(info: ResourceInfo): T[];
  /** Breaks all watches, simulating an apiserver crash. */
  disconnect(): void;
  /** Forgets all history: watches from an older resourceVersion get 410. */
  compact(): void;
  /** Called before each request, including watches. A returned error makes the request fail. */
  intercept: (verb: string, info: ResourceInfo, name: string) => ApiError | Error | null;
  bookmark(): void;
  /** A log of all calls, such as `list pods` or `update leases kube-system/x`. */
  readonly calls: string[];
}

/**
 * Creates a fake API with UIDs, generations, resourceVersions, preconditions, finalizers and watches. It has no
 * validation or defaults, and supports only merge patches and `metadata.name=` and `spec.nodeName=` selectors.
 */
export function createFakeApi(deps: { clock: Clock }): FakeApi {
  const tables = new Map<string, Map<string, KubeObject>>();
  const history = new Map<string, RecordedChange[]>();
  const watchListeners = new Set<(event: "change" | "disconnect" | "bookmark") => void>();
  const calls: string[] = [];
  let version = 1;
  let compacted = 0;
  let uids = 0;

  const tableOf = (info: ResourceInfo) => {
    const table = tables.get(info.type) ?? new Map<string, KubeObject>();
    tables.set(info.type, table);
    return table;
  };
  const record = (info: ResourceInfo, type: RecordedChange["type"], object: KubeObject) => {
    const list = history.get(info.type) ?? [];
    list.push({ version, type, object: structuredClone(object) });
    history.set(info.type, list);
    for (const wake of [...watchListeners]) wake("change");
  };
  const recordCall = (verb: string, info: ResourceInfo, name: string) => {
    calls.push(`${verb} ${info.resource}${name === "" ? "" : ` ${name}`}`);
    const error = api.intercept(verb, info, name);
    if (error !== null) throw error;
  };
  const find = (info: ResourceInfo, key: string) => {
    const object = tableOf(info).get(key);
    if (object === undefined) throw notFound(info, key.slice(key.indexOf("/") + 1));
    return object;
  };
  const write = (info: ResourceInfo, old: KubeObject, next: KubeObject, specChanged: boolean) => {
    const withoutVersion = (object: KubeObject) =>
      JSON.stringify({ ...object, metadata: { ...object.metadata, resourceVersion: "" } });
    if (withoutVersion(old) === withoutVersion(next)) return old;
    version++;
    next.metadata = { ...next.metadata, resourceVersion: String(version) };
    if (specChanged) next.metadata.generation = (old.metadata?.generation ?? 0) + 1;
    const key = keyOf(next);
    if (next.metadata.deletionTimestamp !== undefined && !isDeletionBlocked(info, next)) {
      tableOf(info).delete(key);
      record(info, "DELETED", next);
    } else {
      tableOf(info).set(key, next);
      record(info, "MODIFIED", next);
    }
    return next;
  };
  const remove = (info: ResourceInfo, key: string, options: DeleteOptions) => {
    const object = structuredClone(find(info, key));
    const { uid, resourceVersion } = options.preconditions ?? {};
    if (uid !== undefined && uid !== object.metadata?.uid) throw conflict(info, key);
    if (resourceVersion !== undefined && resourceVersion !== object.metadata?.resourceVersion) {
      throw conflict(info, key);
    }
    const finalizers = new Set(object.metadata?.finalizers ?? []);
    if (options.propagationPolicy === "Foreground") finalizers.add("foregroundDeletion");
    if (options.propagationPolicy === "Orphan") finalizers.add("orphan");
    const grace = options.gracePeriodSeconds ?? (info.kind === "Pod" && scheduled(object) ? 30 : 0);
    object.metadata = { ...object.metadata, ...(finalizers.size > 0 ? { finalizers: [...finalizers] } : {}) };
    if (isDeletionBlocked(info, object) || grace > 0) {
      object.metadata.deletionTimestamp ??= formatTime(deps.clock.now());
      object.metadata.deletionGracePeriodSeconds = grace;
      write(info, find(info, key), object, false);
      return;
    }
    version++;
    object.metadata.resourceVersion = String(version);
    tableOf(info).delete(key);
    record(info, "DELETED", object);
  };

  // The `as T` casts are safe because the fake returns what the caller stored.
  const client: RestClient = {
    async get<T extends KubeObject>(info: ResourceInfo, name: string, namespace?: string) {
      const key = keyOf({ metadata: { name, ...(namespace === undefined ? {} : { namespace }) } });
      recordCall("get", info, key);
      return structuredClone(find(info, key)) as T;
    },
    async list<T extends KubeObject>(info: ResourceInfo, options: ListOptions = {}) {
      recordCall("list", info, "");
      const items = [...tableOf(info).values()].filter((object) => selects(options, object));
      return { items: structuredClone(items) as T[], metadata: { resourceVersion: String(version) } };
    },
    async create<T extends KubeObject>(info: ResourceInfo, object: T) {
      const copy: KubeObject = structuredClone(object);
      const suffix = String(uids + 1).padStart(5, "0");
      copy.metadata = { ...copy.metadata };
      copy.metadata.name ??= `${copy.metadata.generateName ?? ""}${suffix}`;
      const key = keyOf(copy);
      recordCall("create", info, key);
      if (tableOf(info).has(key)) throw alreadyExists(info, copy.metadata.name);
      version++;
      copy.metadata.uid = `uid-${++uids}`;
      copy.metadata.resourceVersion = String(version);
      copy.metadata.generation = 1;
      copy.metadata.creationTimestamp = formatTime(deps.clock.now());
      tableOf(info).set(key, copy);
      record(info, "ADDED", copy);
      return structuredClone(copy) as T;
    },
    async update<T extends KubeObject>(info: ResourceInfo, object: T, subresource?: string) {
      const key = keyOf(object);
      recordCall(subresource === undefined ? "update" : `update/${subresource}`, info, key);
      const old = find(info, key);
      const expected = object.metadata?.resourceVersion;
      if (expected !== undefined && expected !== old.metadata?.resourceVersion) throw conflict(info, key);
      const next = subresource === "status"
        ? { ...structuredClone(old), status: structuredClone(fields(object)["status"]) }
        : {
          ...structuredClone(object),
          ...(info.subresources.includes("status") ? { status: fields(old)["status"] } : {}),
        };
      const changed = subresource === undefined &&
        JSON.stringify(fields(old)["spec"]) !== JSON.stringify(fields(next)["spec"]);
      return structuredClone(write(info, old, next, changed)) as T;
    },
    async patch<T extends KubeObject>(
      info: ResourceInfo,
      target: { name: string; namespace?: string; subresource?: string },
      _type: string,
      patch: unknown,
    ) {
      const key = keyOf({ metadata: target });
      recordCall(target.subresource === undefined ? "patch" : `patch/${target.subresource}`, info, key);
      const old = find(info, key);
      const expected = fields(fields(patch)["metadata"])["resourceVersion"];
      if (expected !== undefined && expected !== old.metadata?.resourceVersion) throw conflict(info, key);
      const next = merge(structuredClone(old), patch) as KubeObject;
      const changed = JSON.stringify(fields(old)["spec"]) !== JSON.stringify(fields(next)["spec"]);
      return structuredClone(write(info, old, next, changed)) as T;
    },
    async delete(info, name, namespace, options = {}) {
      const key = keyOf({ metadata: { name, ...(namespace === undefined ? {} : { namespace }) } });
      recordCall("delete", info, key);
      remove(info, key, options);
    },
    async deleteCollection(info, options) {
      recordCall("deletecollection", info, options.namespace ?? "");
      for (const [key, object] of [...tableOf(info)]) if (selects(options, object)) remove(info, key, options);
    },
    async bind(namespace, name, _uid, nodeName) {
      const key = `${namespace}/${name}`;
      const old = find(pods, key);
      const next = merge(structuredClone(old), { spec: { nodeName } }) as KubeObject;
      write(pods, old, next, false);
    },
    createSubresource: () => Promise.reject(new Error("not in the fake")),
    watch: (info, options) => watch(info, options),
    raw: () => Promise.resolve(new Response("ok")),
  };

  async function* watch<T extends KubeObject>(
    info: ResourceInfo,
    options: WatchOptions,
  ): AsyncGenerator<WatchChange<T>> {
    recordCall("watch", info, options.resourceVersion ?? "");
    let seen = Number(options.resourceVersion ?? "0");
    if (seen < compacted) throw expired(`too old resource version: ${seen} (${compacted})`);
    let broken = false;
    // Like the real server, send an immediate bookmark to a watch that sets `gatherMs`.
    let pendingBookmarks = options.gatherMs === undefined ? 0 : 1;
    let wakeUp: () => void = () => {};
    const wake = (event: "change" | "disconnect" | "bookmark") => {
      if (event === "disconnect") broken = true;
      if (event === "bookmark") pendingBookmarks++;
      wakeUp();
    };
    const onAbort = () => wakeUp();
    watchListeners.add(wake);
    options.signal?.addEventListener("abort", onAbort, { once: true });
    try {
      while (!options.signal?.aborted) {
        if (broken) throw new Error("connection reset");
        const next = (history.get(info.type) ?? []).find((each) => each.version > seen);
        if (next !== undefined) {
          seen = next.version;
          if (selects(options, next.object)) yield { type: next.type, object: structuredClone(next.object) as T };
        } else if (pendingBookmarks > 0) {
          pendingBookmarks--;
          seen = Math.max(seen, version);
          yield { type: "BOOKMARK", object: { metadata: { resourceVersion: String(seen) } } as T };
        } else await new Promise<void>((resolve) => wakeUp = resolve);
      }
    } finally {
      watchListeners.delete(wake);
      options.signal?.removeEventListener("abort", onAbort);
    }
  }

  const api: FakeApi = {
    client,
    calls,
    intercept: () => null,
    objects: <T extends KubeObject>(info: ResourceInfo) => structuredClone([...tableOf(info).values()]) as T[],
    disconnect: () => [...watchListeners].forEach((wake) => wake("disconnect")),
    bookmark: () => [...watchListeners].forEach((wake) => wake("bookmark")),
    compact() {
      compacted = version;
      history.clear();
    },
  };
  return api;
}

function scheduled(object: KubeObject): boolean {
  return typeof fields(fields(object)["spec"])["nodeName"] === "string";
}

/** Returns whether finalizers or a pod's grace period prevent the object's removal. */
function isDeletionBlocked(info: ResourceInfo, object: KubeObject): boolean {
  if ((object.metadata?.finalizers ?? []).length > 0) return true;
  if (info.kind === "Namespace") {
    const own = fields(fields(object)["spec"])["finalizers"];
    return Array.isArray(own) && own.length > 0;
  }
  return info.kind === "Pod" && object.metadata?.deletionTimestamp !== undefined &&
    (object.metadata.deletionGracePeriodSeconds ?? 0) > 0;
}

function selects(options: ListOptions, object: KubeObject): boolean {
  if (options.namespace !== undefined && options.namespace !== object.metadata?.namespace) return false;
  const [path, value] = (options.fieldSelector ?? "").split("=");
  if (path === "metadata.name" && object.metadata?.name !== value) return false;
  if (path === "spec.nodeName" && fields(fields(object)["spec"])["nodeName"] !== value) return false;
  return true;
}

function fields(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? value as Record<string, unknown> : {};
}

/** Applies a JSON merge patch (RFC 7386). */
function merge(target: unknown, patch: unknown): unknown {
  if (typeof patch !== "object" || patch === null || Array.isArray(patch)) return patch;
  const result: Record<string, unknown> = { ...fields(target) };
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else result[key] = merge(result[key], value);
  }
  return result;
}
