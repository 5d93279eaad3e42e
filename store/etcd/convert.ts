import type {
  Compare,
  KeyValue,
  Operation,
  OperationResponse,
  RangeRequest,
  RangeResponse,
  RangeSort,
  TxnRequest,
  TxnResponse,
} from "../types.ts";
import { etcdError } from "./errors.ts";
import { compareResults, compareTargets, type Message, type MessageInput, sortOrder, sortTargets } from "./messages.ts";

/** Converts etcd requests to store requests, and store responses back. It rejects malformed requests as etcd does. */

export function toKeyValueMessage(kv: KeyValue): MessageInput<"KeyValue"> {
  return {
    key: kv.key,
    create_revision: kv.createRevision,
    mod_revision: kv.modRevision,
    version: kv.version,
    value: kv.value,
    lease: kv.lease,
  };
}

export function fromRangeRequestMessage(message: Message<"RangeRequest">): RangeRequest {
  if (message.key.length === 0) throw etcdError("emptyKey");
  const sort = sortOf(message);
  return {
    key: message.key,
    ...rangeEndField(message.range_end),
    ...positive("limit", message.limit),
    ...positive("revision", message.revision),
    ...flag("serializable", message.serializable),
    ...flag("keysOnly", message.keys_only),
    ...flag("countOnly", message.count_only),
    ...positive("minModRevision", message.min_mod_revision),
    ...positive("maxModRevision", message.max_mod_revision),
    ...positive("minCreateRevision", message.min_create_revision),
    ...positive("maxCreateRevision", message.max_create_revision),
    ...(sort === null ? {} : { sort }),
  };
}

/** Returns null for the default order, ascending by key. As in etcd, a target without an order sorts ascending. */
function sortOf({ sort_order, sort_target }: Message<"RangeRequest">): RangeSort | null {
  const by = sortTargets[sort_target];
  if (by === undefined || sort_order < sortOrder.none || sort_order > sortOrder.descend) throw etcdError("invalidSort");
  if (sort_order === sortOrder.descend) return { by, order: "descend" };
  return by === "key" ? null : { by, order: "ascend" };
}

export function toRangeResponseMessage(response: RangeResponse): MessageInput<"RangeResponse"> {
  return {
    header: { revision: response.revision },
    kvs: response.kvs.map(toKeyValueMessage),
    more: response.more,
    count: response.count,
  };
}

export function fromPutRequestMessage(message: Message<"PutRequest">): Operation & { kind: "put" } {
  if (message.key.length === 0) throw etcdError("emptyKey");
  if (message.ignore_value && message.value.length > 0) throw etcdError("valueProvided");
  if (message.ignore_lease && message.lease !== 0n) throw etcdError("leaseProvided");
  return {
    kind: "put",
    key: message.key,
    value: message.value,
    ...(message.lease === 0n ? {} : { lease: message.lease }),
    ...flag("prevKv", message.prev_kv),
    ...flag("ignoreValue", message.ignore_value),
    ...flag("ignoreLease", message.ignore_lease),
  };
}

export function fromDeleteRequestMessage(message: Message<"DeleteRangeRequest">): Operation & { kind: "delete" } {
  if (message.key.length === 0) throw etcdError("emptyKey");
  return { kind: "delete", key: message.key, ...rangeEndField(message.range_end), ...flag("prevKv", message.prev_kv) };
}

export function fromTxnRequestMessage(message: Message<"TxnRequest">): TxnRequest {
  return {
    compare: message.compare.map(compareOf),
    success: message.success.map(operationOf),
    failure: message.failure.map(operationOf),
  };
}

function compareOf(message: Message<"Compare">): Compare {
  if (message.key.length === 0) throw etcdError("emptyKey");
  const op = compareResults[message.result];
  const target = compareTargets[message.target];
  // In etcd an unknown result or target makes the comparison fail. No client sends one.
  if (op === undefined || target === undefined) throw etcdError("keyNotFound");
  const base = { key: message.key, ...rangeEndField(message.range_end), op };
  switch (target) {
    case "version":
      return { ...base, target, value: message.version };
    case "create":
      return { ...base, target, value: message.create_revision };
    case "mod":
      return { ...base, target, value: message.mod_revision };
    case "value":
      return { ...base, target, value: message.value };
    case "lease":
      return { ...base, target, value: message.lease };
  }
}

function operationOf(message: Message<"RequestOp">): Operation {
  if (message.request_range !== undefined) {
    return { kind: "range", request: fromRangeRequestMessage(message.request_range) };
  }
  if (message.request_put !== undefined) return fromPutRequestMessage(message.request_put);
  if (message.request_delete_range !== undefined) return fromDeleteRequestMessage(message.request_delete_range);
  if (message.request_txn !== undefined) return { kind: "txn", request: fromTxnRequestMessage(message.request_txn) };
  throw etcdError("keyNotFound");
}

export function toTxnResponseMessage(response: TxnResponse): MessageInput<"TxnResponse"> {
  return {
    header: { revision: response.revision },
    succeeded: response.succeeded,
    responses: response.responses.map((each) => responseOp(each, response.revision)),
  };
}

function responseOp(response: OperationResponse, revision: number): MessageInput<"ResponseOp"> {
  switch (response.kind) {
    case "range":
      return { response_range: toRangeResponseMessage(response.response) };
    case "put":
      return { response_put: { header: { revision }, ...prevKvField(response) } };
    case "delete": {
      const { deleted, prevKvs } = response;
      return { response_delete_range: { header: { revision }, deleted, prev_kvs: prevKvs.map(toKeyValueMessage) } };
    }
    case "txn":
      return { response_txn: toTxnResponseMessage(response.response) };
  }
}

export function prevKvField({ prevKv }: { readonly prevKv?: KeyValue }): { prev_kv?: MessageInput<"KeyValue"> } {
  return prevKv === undefined ? {} : { prev_kv: toKeyValueMessage(prevKv) };
}

export function rangeEndField(end: Uint8Array): { rangeEnd?: Uint8Array } {
  return end.length === 0 ? {} : { rangeEnd: end };
}

function flag<K extends string>(name: K, value: boolean): { [k in K]?: true } {
  return value ? { [name]: true } as { [k in K]?: true } : {}; // A computed key loses its literal type.
}

/** Returns `{ [name]: value }` if `value` is positive. As in etcd, other values mean "unset". */
function positive<K extends string>(name: K, value: number): { [k in K]?: number } {
  return value > 0 ? { [name]: value } as { [k in K]?: number } : {};
}
