/** The same counters at the Kubernetes API and at etcd's. */
import type { ConfigMap } from "../../../api/gen/types.ts";
import { configMaps, pathOf } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { type Transport, TransportError } from "../../../client/mod.ts";
import { type Compare, type KeyValue, type Operation, type Store, StoreError } from "../../../store/mod.ts";
import type { Counter, CounterRequest, CounterResponse } from "./counter_history.ts";
import type { StoredValue } from "./history.ts";

export type CounterClient = (name: string, request: CounterRequest) => Promise<CounterResponse>;

export const configMapPrefix = "/registry/configmaps/default/";
export const etcdCounterPrefix = "/counters/";

export function counterOfConfigMap({ metadata, data }: ConfigMap, revision: number): Counter {
  return { uid: metadata?.uid ?? "", revision, count: Number(data?.["count"]) };
}

export function counterOfValue({ text, createRevision, modRevision }: StoredValue): Counter {
  return { uid: String(createRevision), revision: modRevision, count: Number(text) };
}

/** @param readsByList whether to read through the watch cache, with a consistent list */
export function kubernetesCounters(transport: Transport, readsByList: boolean): CounterClient {
  const collection = pathOf(configMaps, "default");
  function send(name: string, request: CounterRequest): Promise<Response> {
    const path = `${collection}/${name}`;
    const write = (method: string, target: string, object: ConfigMap, type = "application/json") =>
      transport(target, { method, headers: { "content-type": type }, body: utf8(JSON.stringify(object)) });
    switch (request.kind) {
      case "read": {
        const target = readsByList ? `${collection}?fieldSelector=metadata.name%3D${name}` : path;
        return transport(target, { method: "GET", headers: {} });
      }
      case "create":
        return write("POST", collection, { metadata: { name }, data: { count: "0" } });
      case "increment": {
        const metadata = { name, resourceVersion: String(request.from.revision) };
        return write("PUT", path, { metadata, data: { count: String(request.from.count + 1) } });
      }
      case "set":
        return write("PATCH", path, { data: { count: String(request.count) } }, "application/merge-patch+json");
      case "delete":
        return transport(path, { method: "DELETE", headers: {} });
    }
  }
  return async (name, request) => {
    try {
      const response = await send(name, request);
      const body = await response.json();
      if (response.status === 404) return { kind: "missing" };
      if (response.status === 409) return { kind: "conflict" };
      if (response.status === 429 || response.status === 503) return { kind: "refused" };
      // client-go repeats any request that gets a 5xx with Retry-After, and its caller never learns of the first try.
      if (response.status === 504) return { kind: response.headers.has("retry-after") ? "refused" : "unknown" };
      if (!response.ok) throw new Error(`${request.kind} of ${name}: ${JSON.stringify(body)}`);
      if (request.kind === "delete") return { kind: "ok", counter: { uid: body.details.uid, revision: 0, count: 0 } };
      const object: ConfigMap | undefined = body.items === undefined ? body : body.items[0];
      if (object === undefined) return { kind: "missing" };
      return { kind: "ok", counter: counterOfConfigMap(object, Number(object.metadata?.resourceVersion)) };
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      return { kind: error.outcome === "notSent" ? "refused" : "unknown" };
    }
  };
}

export function etcdCounters(store: Store): CounterClient {
  function responseOf(kv: KeyValue | undefined): CounterResponse {
    if (kv === undefined) return { kind: "missing" };
    return { kind: "ok", counter: counterOfValue({ ...kv, text: fromUtf8(kv.value) }) };
  }
  async function send(key: Uint8Array, request: CounterRequest): Promise<CounterResponse> {
    const read: Operation = { kind: "range", request: { key } };
    async function putIf(compare: Compare[], count: number, otherwise?: CounterResponse): Promise<CounterResponse> {
      const put: Operation = { kind: "put", key, value: utf8(String(count)) };
      const { succeeded, responses } = await store.txn({ compare, success: [put, read], failure: [read] });
      const last = responses.at(-1);
      return (succeeded ? undefined : otherwise) ??
        responseOf(last?.kind === "range" ? last.response.kvs[0] : undefined);
    }
    switch (request.kind) {
      case "read":
        return responseOf((await store.range({ key })).kvs[0]);
      case "create":
        return await putIf([{ key, target: "create", op: "=", value: 0 }], 0, { kind: "conflict" });
      case "increment": {
        const { revision, count } = request.from;
        return await putIf([{ key, target: "mod", op: "=", value: revision }], count + 1, { kind: "conflict" });
      }
      case "set":
        // A comparison of values fails for an absent key.
        return await putIf([{ key, target: "value", op: "!=", value: utf8(String(request.count)) }], request.count);
      case "delete": {
        const success: Operation[] = [{ kind: "delete", key, prevKv: true }];
        const [response] = (await store.txn({ compare: [], success, failure: [] })).responses;
        return responseOf(response?.kind === "delete" ? response.prevKvs[0] : undefined);
      }
    }
  }
  return (name, request) =>
    send(utf8(etcdCounterPrefix + name), request).catch((error) => {
      if (!(error instanceof StoreError)) throw error;
      if (error.code === "Unavailable") return { kind: "unknown" };
      if (error.code === "NoLeader" || error.code === "NotLeader") return { kind: "refused" };
      throw error;
    });
}
