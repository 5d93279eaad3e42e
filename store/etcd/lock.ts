import { emptyBytes } from "../../base/bytes.ts";
import { grpcCode, GrpcError, type GrpcMethod } from "../../platform/grpc/mod.ts";
import { giveUp, joinQueue, waitForTurn } from "./contest.ts";
import { type GatewayContext, unaryMethod } from "./service.ts";

/** Implements v3lockpb.Lock, a lock that is held while its lease lives. */
export function lockService(facade: GatewayContext): [path: string, method: GrpcMethod][] {
  const { store, headers } = facade;
  return [
    [
      "/v3lockpb.Lock/Lock",
      unaryMethod("LockRequest", "LockResponse", async ({ name, lease }, { signal }) => {
        const candidate = await joinQueue(store, name, lease, emptyBytes);
        try {
          await waitForTurn(facade, name, candidate, signal);
          const { kvs, revision } = await store.range({ key: candidate.key });
          if (kvs.length > 0) return { header: headers.at(revision), key: candidate.key };
        } catch (error) {
          await giveUp(facade, candidate);
          throw error;
        }
        throw new GrpcError(grpcCode.unknown, "mutex: session is expired");
      }),
    ],
    [
      "/v3lockpb.Lock/Unlock",
      unaryMethod("UnlockRequest", "UnlockResponse", async ({ key }) => {
        const { revision } = await store.txn({ compare: [], success: [{ kind: "delete", key }], failure: [] });
        return { header: headers.at(revision) };
      }),
    ],
  ];
}
