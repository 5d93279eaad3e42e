import type { GrpcMethod, GrpcStream } from "../../platform/grpc/mod.ts";
import { StoreError } from "../types.ts";
import { etcdError } from "./errors.ts";
import { etcdLimits } from "./limits.ts";
import { etcdCodec } from "./messages.ts";
import { type GatewayContext, toStreamError, unaryMethod } from "./service.ts";

/** Implements etcdserverpb.Lease. */
export function leaseService(facade: GatewayContext): [path: string, method: GrpcMethod][] {
  const { store, headers } = facade;
  const path = (name: string) => `/etcdserverpb.Lease/${name}`;
  return [
    [
      path("LeaseGrant"),
      unaryMethod("LeaseGrantRequest", "LeaseGrantResponse", async ({ ID, TTL }) => {
        if (TTL > etcdLimits.leaseTtlSecondsMax) throw etcdError("leaseTtlTooLarge");
        const { id, ttlSeconds } = await store.leaseGrant(Math.max(TTL, etcdLimits.leaseTtlSecondsMin), ID);
        return { header: headers.at(), ID: id, TTL: ttlSeconds };
      }),
    ],
    [
      path("LeaseRevoke"),
      unaryMethod("LeaseRevokeRequest", "LeaseRevokeResponse", async ({ ID }) => {
        await store.leaseRevoke(ID);
        return { header: headers.at() };
      }),
    ],
    [
      path("LeaseTimeToLive"),
      unaryMethod("LeaseTimeToLiveRequest", "LeaseTimeToLiveResponse", async ({ ID, keys }) => {
        const lease = await store.leaseTimeToLive(ID, { keys });
        return {
          header: headers.at(),
          ID,
          TTL: lease.ttlSeconds,
          grantedTTL: lease.grantedTtlSeconds,
          keys: lease.keys,
        };
      }),
    ],
    [
      path("LeaseLeases"),
      unaryMethod("LeaseLeasesRequest", "LeaseLeasesResponse", async () => {
        const ids = await store.leases();
        return { header: headers.at(), leases: ids.map((ID) => ({ ID })) };
      }),
    ],
    [path("LeaseKeepAlive"), { kind: "stream", open: (call) => void keepAlive(call, facade) }],
  ];
}

/** Sends one response per request, in order. An expired lease gets a TTL of 0 rather than an error. */
function keepAlive(call: GrpcStream, { store, headers, log }: GatewayContext): void {
  const waiting: bigint[] = [];
  let working = false;
  let ended = false;

  async function work(): Promise<void> {
    working = true;
    try {
      for (let id = waiting.shift(); id !== undefined; id = waiting.shift()) {
        const header = headers.at(); // As in etcd, take the header's revision before the renewal.
        const TTL = await store.leaseKeepAlive(id).catch((error) => {
          if (error instanceof StoreError && error.code === "LeaseNotFound") return 0;
          throw error;
        });
        call.send(etcdCodec.encode("LeaseKeepAliveResponse", { header, ID: id, TTL }));
      }
      if (ended) call.end();
    } catch (error) {
      call.end(toStreamError(error, log));
    }
    working = false;
  }

  call.onMessage = (bytes) => {
    if (waiting.length >= etcdLimits.keepAlivesWaitingMax) return call.end(etcdError("tooManyRequests"));
    waiting.push(etcdCodec.decode("LeaseKeepAliveRequest", bytes).ID);
    if (!working) void work();
  };
  call.onEnd = () => {
    ended = true;
    if (!working) call.end();
  };
}
