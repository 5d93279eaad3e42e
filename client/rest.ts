import { accountParameter } from "../api/controller_accounts.ts";
import { withoutGoNulls } from "../api/nulls.ts";
import { shortLivedPool } from "../base/byte_pool.ts";
import { emptyBytes } from "../base/bytes.ts";
import type { KubeObject } from "../api/meta.ts";
import { apiVersionOf, pathOf, pods, type ResourceInfo } from "../api/resources.ts";
import { readWholeBody } from "../platform/bytes_response.ts";
import { ApiError, errorFromBody } from "./errors.ts";
import { foreignResponseError, isPage, quoteOf } from "./foreign_response.ts";
import { loadMsgpack, type MsgpackCodec } from "./msgpack.ts";
import type {
  DeleteOptions,
  ListOptions,
  ObjectList,
  PatchType,
  RestClient,
  Transport,
  WatchChange,
  WatchOptions,
} from "./types.ts";
import { chunksOf, encodeJsonBody, frameSplitter, jsonType, lineSplitter, msgpackType, parseJson } from "./wire.ts";

export interface RestOptions {
  readonly encoding: "json" | "msgpack";
  readonly userAgent: string;
  /** Requests objects without managedFields, which halves read cost. Updates preserve the stored ones. */
  readonly unmanaged?: boolean;
  /** See {@linkcode RestClient.outageBackoffMs}. */
  readonly outageBackoffMs?: number;
}

const patchTypes: Readonly<Record<PatchType, string>> = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
};

interface Call {
  readonly body?: unknown;
  readonly contentType?: string;
  readonly signal?: AbortSignal;
  /** Skips decoding the body of a successful response. */
  readonly ignoresResult?: boolean;
  /** Refuses a response that is no list, which would otherwise pass for an empty one. */
  readonly isList?: boolean;
}

/**
 * Creates a typed client over `transport`. With `msgpack` encoding, patches and errors may still be JSON.
 * By default objects come with their managedFields.
 * @example
 * ```ts
 * import type { Transport } from "sauropod/client";
 * import { pods } from "sauropod/resources";
 * declare const transport: Transport;
 * const client = createRestClient(transport, { encoding: "json", userAgent: "mine" });
 * const { items } = await client.list(pods, { namespace: "default", labelSelector: "app=web" });
 * ```
 */
export function createRestClient(transport: Transport, options: RestOptions): RestClient {
  return createClient(transport, options, "");
}

function createClient(transport: Transport, options: RestOptions, acceptSuffix: string): RestClient {
  let codec: Promise<MsgpackCodec> | null = null;
  const msgpack = () => codec ??= loadMsgpack();
  const mediaType = (options.encoding === "msgpack" ? msgpackType : jsonType) +
    (options.unmanaged === true ? ";drop=metadata.managedFields" : "");
  const accept = (options.encoding === "msgpack" ? `${mediaType}, ${jsonType};q=0.9` : mediaType) + acceptSuffix;
  const acceptWatch = options.encoding === "msgpack" ? `${mediaType};stream=watch, ${jsonType};q=0.9` : mediaType;

  async function decode(response: Response, bytes: Uint8Array): Promise<unknown> {
    if (bytes.length === 0) return undefined;
    if (isMsgpack(response)) return (await msgpack()).decode(bytes);
    return withoutGoNulls(parseJson(bytes));
  }

  async function call(method: string, path: string, init: Call = {}): Promise<unknown> {
    const headers: Record<string, string> = { accept, "user-agent": options.userAgent };
    let body: Uint8Array | undefined;
    if (init.body !== undefined) {
      const contentType = init.contentType ?? (options.encoding === "msgpack" ? msgpackType : jsonType);
      headers["content-type"] = contentType;
      body = contentType === msgpackType
        ? (await msgpack()).encode(init.body)
        : shortLivedPool.utf8(encodeJsonBody(init.body));
    }
    const response = await transport(path, {
      method,
      headers,
      ...(body === undefined ? {} : { body }),
      ...(init.ignoresResult === true ? { ignoresResult: true } : {}),
      ...(init.signal === undefined ? {} : { signal: init.signal }),
    });
    if (!response.ok) throw await failure(response, decode);
    if (init.ignoresResult === true && !isPage(response)) return void await readWholeBody(response);
    const bytes = await readWholeBody(response);
    try {
      const result = await decode(response, bytes);
      if (init.isList === true && !isList(result)) throw new SyntaxError("The response is no list");
      return result;
    } catch (error) {
      throw error instanceof SyntaxError ? foreignResponseError(`${method} ${path}`, response, bytes) : error;
    }
  }

  async function* watch<T extends KubeObject>(
    info: ResourceInfo,
    watchOptions: WatchOptions,
  ): AsyncGenerator<WatchChange<T>> {
    const { signal } = watchOptions;
    if (signal?.aborted) return;
    try {
      const response = await transport(pathOf(info, watchOptions.namespace) + queryOf(watchOptions, true), {
        method: "GET",
        headers: {
          accept: acceptWatch,
          "user-agent": options.userAgent,
          ...(watchOptions.gatherMs === undefined ? {} : { prefer: `gather=${watchOptions.gatherMs}` }),
        },
        stream: true,
        ...(signal === undefined ? {} : { signal }),
      });
      if (!response.ok) throw await failure(response, decode);
      if (isPage(response)) throw foreignResponseError(`GET ${pathOf(info)}`, response, await readWholeBody(response));
      const binary = isMsgpack(response);
      const splitter = binary ? frameSplitter() : lineSplitter();
      const parse = binary ? (await msgpack()).decode : parseJson;
      for await (const chunk of chunksOf(response.body, signal)) {
        // Watch events are not validated; the casts trust the server to follow the API.
        for (const message of splitter.push(chunk)) {
          const { type, object } = parse(message) as WatchChange<T>;
          yield { type, object: withoutGoNulls(object) } as WatchChange<T>;
        }
        if (signal?.aborted) return;
      }
    } catch (error) {
      if (signal?.aborted) return;
      throw error;
    }
  }

  // The `as T` casts below trust the caller's type, since the server has validated the objects.
  return {
    outageBackoffMs: options.outageBackoffMs,
    forAccount: (account) => createClient(transport, options, accountParameter + account),
    async get<T extends KubeObject>(info: ResourceInfo, name: string, namespace?: string): Promise<T> {
      return await call("GET", pathOf(info, namespace, name)) as T;
    },
    async list<T extends KubeObject>(info: ResourceInfo, listOptions: ListOptions = {}): Promise<ObjectList<T>> {
      const path = pathOf(info, listOptions.namespace) + queryOf(listOptions, false);
      const list = await call("GET", path, { isList: true }) as Partial<ObjectList<T>>;
      return { items: (list.items ?? []).map((item) => withTypeMeta(info, item)), metadata: list.metadata ?? {} };
    },
    async create<T extends KubeObject>(
      info: ResourceInfo,
      object: T,
      { ignoresResult = false, isStrict = false } = {},
    ): Promise<T> {
      const path = pathOf(info, object.metadata?.namespace) + (isStrict ? "?fieldValidation=Strict" : "");
      const created = await call("POST", path, { body: withTypeMeta(info, object), ignoresResult });
      return ignoresResult ? object : created as T;
    },
    async update<T extends KubeObject>(info: ResourceInfo, object: T, subresource?: string): Promise<T> {
      const path = pathOf(info, object.metadata?.namespace, object.metadata?.name, subresource);
      return await call("PUT", path, { body: withTypeMeta(info, object) }) as T;
    },
    async patch<T extends KubeObject>(
      info: ResourceInfo,
      target: { name: string; namespace?: string; subresource?: string },
      type: PatchType,
      patch: unknown,
    ): Promise<T> {
      const path = pathOf(info, target.namespace, target.name, target.subresource);
      return await call("PATCH", path, { body: patch, contentType: patchTypes[type] }) as T;
    },
    async delete(info, name, namespace, deleteOptions = {}) {
      await call("DELETE", pathOf(info, namespace, name), { body: deleteBody(deleteOptions), ignoresResult: true });
    },
    async deleteCollection(info, collectionOptions) {
      const path = pathOf(info, collectionOptions.namespace) + queryOf(collectionOptions, false);
      await call("DELETE", path, { body: deleteBody(collectionOptions), ignoresResult: true });
    },
    async bind(namespace, name, uid, nodeName) {
      await call("POST", pathOf(pods, namespace, name, "binding"), {
        body: {
          apiVersion: "v1",
          kind: "Binding",
          metadata: { name, namespace, uid },
          target: { apiVersion: "v1", kind: "Node", name: nodeName },
        },
        ignoresResult: true,
      });
    },
    async createSubresource<R>(
      info: ResourceInfo,
      target: { name: string; namespace?: string; subresource: string },
      body: unknown,
    ): Promise<R> {
      return await call("POST", pathOf(info, target.namespace, target.name, target.subresource), { body }) as R;
    },
    watch,
    raw: (path) => transport(path, { method: "GET", headers: { accept: "*/*", "user-agent": options.userAgent } }),
  };
}

function isMsgpack(response: Response): boolean {
  return (response.headers.get("content-type") ?? "").startsWith(msgpackType);
}

/** Fills in apiVersion and kind, which list items do not have. */
function withTypeMeta<T extends KubeObject>(info: ResourceInfo, object: T): T {
  if (object.apiVersion !== undefined && object.kind !== undefined) return object;
  return { ...object, apiVersion: apiVersionOf(info), kind: info.kind };
}

function deleteBody(options: DeleteOptions): unknown {
  const { gracePeriodSeconds, propagationPolicy, preconditions } = options;
  return {
    apiVersion: "v1",
    kind: "DeleteOptions",
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
    ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
    ...(preconditions === undefined ? {} : { preconditions }),
  };
}

function queryOf(options: WatchOptions, watch: boolean): string {
  const query = new URLSearchParams();
  if (watch) query.set("watch", "true");
  if (options.labelSelector) query.set("labelSelector", options.labelSelector);
  if (options.fieldSelector) query.set("fieldSelector", options.fieldSelector);
  if (options.resourceVersion !== undefined) query.set("resourceVersion", options.resourceVersion);
  if (options.resourceVersionMatch !== undefined) query.set("resourceVersionMatch", options.resourceVersionMatch);
  if (options.limit !== undefined) query.set("limit", String(options.limit));
  if (options.continue !== undefined) query.set("continue", options.continue);
  if (options.allowWatchBookmarks) query.set("allowWatchBookmarks", "true");
  if (options.sendInitialEvents) query.set("sendInitialEvents", "true");
  if (options.timeoutSeconds !== undefined) query.set("timeoutSeconds", String(options.timeoutSeconds));
  const text = query.toString();
  return text === "" ? "" : `?${text}`;
}

function isList(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  // A server may write an empty list's items as null, which was removed.
  return "items" in value ? Array.isArray(value.items) : "metadata" in value && !("code" in value);
}

async function failure(
  response: Response,
  decode: (response: Response, bytes: Uint8Array) => Promise<unknown>,
): Promise<ApiError> {
  const bytes = await readWholeBody(response).catch(() => emptyBytes);
  const body = await decode(response, bytes).catch(() => undefined);
  // A proxy's error page is no Status, but says what went wrong.
  const quote = body === undefined ? quoteOf(response, bytes) : "";
  const error = errorFromBody(
    response.status,
    quote ? `the server answered with code ${response.status}: ${quote}` : body,
  );
  const retryAfterSeconds = Number(response.headers.get("retry-after") ?? "");
  if (!(retryAfterSeconds > 0) || error.retryAfterSeconds !== undefined) return error;
  return new ApiError({ ...error.status, details: { ...error.status.details, retryAfterSeconds } });
}
