import type { GrpcMethod } from "../../platform/grpc/mod.ts";
import { StoreError } from "../types.ts";
import {
  fromDeleteRequestMessage,
  fromPutRequestMessage,
  fromRangeRequestMessage,
  fromTxnRequestMessage,
  prevKvField,
  toKeyValueMessage,
  toRangeResponseMessage,
  toTxnResponseMessage,
} from "./convert.ts";
import { currentRevision, type GatewayContext, unaryMethod } from "./service.ts";

/** Implements etcdserverpb.KV, except RangeStream, for which clients fall back to Range. */
export function kvService({ store, headers }: GatewayContext): [path: string, method: GrpcMethod][] {
  const path = (name: string) => `/etcdserverpb.KV/${name}`;
  return [
    [
      path("Range"),
      unaryMethod("RangeRequest", "RangeResponse", async (message) => {
        const response = await store.range(fromRangeRequestMessage(message));
        return { ...toRangeResponseMessage(response), header: headers.at(response.revision) };
      }),
    ],
    [
      path("Put"),
      unaryMethod("PutRequest", "PutResponse", async (message) => {
        const response = await store.txn({ compare: [], success: [fromPutRequestMessage(message)], failure: [] });
        const [answer] = response.responses;
        if (answer?.kind !== "put") throw new StoreError("Corrupt", "A put was answered as something else");
        return { header: headers.at(response.revision), ...prevKvField(answer) };
      }),
    ],
    [
      path("DeleteRange"),
      unaryMethod("DeleteRangeRequest", "DeleteRangeResponse", async (message) => {
        const response = await store.txn({ compare: [], success: [fromDeleteRequestMessage(message)], failure: [] });
        const [answer] = response.responses;
        if (answer?.kind !== "delete") throw new StoreError("Corrupt", "A delete was answered as something else");
        const header = headers.at(response.revision);
        return { header, deleted: answer.deleted, prev_kvs: answer.prevKvs.map(toKeyValueMessage) };
      }),
    ],
    [
      path("Txn"),
      unaryMethod("TxnRequest", "TxnResponse", async (message) => {
        const response = await store.txn(fromTxnRequestMessage(message));
        return { ...toTxnResponseMessage(response), header: headers.at(response.revision) };
      }),
    ],
    [
      path("Compact"),
      unaryMethod("CompactionRequest", "CompactionResponse", async (message) => {
        // `physical` is ignored: memory is freed incrementally, but reads see the compaction immediately.
        await store.compact(message.revision);
        return { header: headers.at(await currentRevision(store)) };
      }),
    ],
  ];
}
