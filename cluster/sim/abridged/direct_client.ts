import type { KubeObject } from "../../../api/meta.ts";
import { pods, type ResourceInfo } from "../../../api/resources.ts";
import type { Caller } from "../../../apiserver/abridged/mod.ts";
import {
  type ListOptions,
  type ObjectList,
  type PatchType,
  type RestClient,
  type Transport,
  type WatchChange,
  type WatchOptions,
} from "../../../client/mod.ts";
import type { ApiLink } from "./api_link.ts";

export interface DirectClientOptions {
  readonly caller: Caller;
  /** The transport that the process uses in a full simulation. */
  readonly overNetwork: Transport;
  /** Returns the process's ordinary client on a transport. */
  readonly clientOver: (transport: Transport) => RestClient;
  readonly keepsAllEvents?: boolean;
}

/** Returns a client that passes objects to the registry and back. Rarer calls become requests to the server's handler. */
export function createDirectClient(
  link: ApiLink,
  { caller, overNetwork, clientOver, keepsAllEvents = false }: DirectClientOptions,
): RestClient & { readonly transport: Transport } {
  const connection = link.connect(() => overNetwork("/livez?exclude=etcd", { method: "GET", headers: {} }));
  const transport = connection.transport(caller.peer, overNetwork);
  return { ...clientOn(connection, caller, clientOver(transport), keepsAllEvents), transport };
}

function clientOn(
  connection: ReturnType<ApiLink["connect"]>,
  caller: Caller,
  requests: RestClient,
  keepsAllEvents: boolean,
): RestClient {
  const objects = () => connection.objects;
  const isDirect = (info: ResourceInfo, subresource?: string) =>
    connection.isOpen && objects().serves(info, subresource);

  // The casts to T trust the caller's type, as those of the ordinary client do.
  return {
    ...requests,
    forAccount: (account) =>
      clientOn(connection, { ...caller, account }, requests.forAccount?.(account) ?? requests, keepsAllEvents),
    // A run reads only warnings, and the other Events are a quarter of all writes.
    discardsNormalEvents: !keepsAllEvents,
    get<T extends KubeObject>(info: ResourceInfo, name: string, namespace?: string): Promise<T> {
      if (!isDirect(info)) return requests.get(info, name, namespace);
      return connection.call(false, () => objects().get(info, namespace ?? "", name) as T);
    },
    list<T extends KubeObject>(info: ResourceInfo, options: ListOptions = {}): Promise<ObjectList<T>> {
      const isWholeAndCurrent = (options.limit ?? options.continue ?? options.resourceVersion) === undefined;
      if (!isDirect(info) || !isWholeAndCurrent) return requests.list(info, options);
      return connection.call(false, () => objects().list(info, options) as ObjectList<T>);
    },
    create<T extends KubeObject>(
      info: ResourceInfo,
      object: T,
      options: Parameters<RestClient["create"]>[2] = {},
    ): Promise<T> {
      if (!isDirect(info) || options.isStrict) return requests.create(info, object, options);
      return connection.call(true, () => objects().create(caller, info, object)) as Promise<T>;
    },
    update<T extends KubeObject>(info: ResourceInfo, object: T, subresource?: string): Promise<T> {
      if (!isDirect(info, subresource)) return requests.update(info, object, subresource);
      return connection.call(true, () => objects().update(caller, info, object, subresource)) as Promise<T>;
    },
    patch<T extends KubeObject>(
      info: ResourceInfo,
      target: { name: string; namespace?: string; subresource?: string },
      type: PatchType,
      body: unknown,
    ): Promise<T> {
      if (!isDirect(info, target.subresource)) return requests.patch(info, target, type, body);
      return connection.call(true, () => objects().patch(caller, info, target, { type, body })) as Promise<T>;
    },
    async bind(namespace, name, uid, node) {
      const isBound = isDirect(pods) &&
        await connection.call(true, () => objects().bind({ namespace, name }, uid, node));
      if (!isBound) await requests.bind(namespace, name, uid, node);
    },
    watch<T extends KubeObject>(info: ResourceInfo, options: WatchOptions): AsyncIterable<WatchChange<T>> {
      const { resourceVersion = "", sendInitialEvents, signal } = options;
      if (!isDirect(info) || sendInitialEvents || Number(resourceVersion) === 0) return requests.watch(info, options);
      const changes = connection.watch((sink) => objects().watch(info, { ...options, resourceVersion }, sink), signal);
      return changes as AsyncIterable<WatchChange<T>>;
    },
  };
}
