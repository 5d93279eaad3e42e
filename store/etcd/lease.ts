import type { GrpcMethod, GrpcStream } from "../../platform/grpc/mod.ts";
import { StoreError } from "../types.ts";
import { etcdError } from "./errors.ts";
import { etcdLimits } from "./limits.ts";
import { etcdCodec } from "./messages.ts";
import { currentRevision, type GatewayContext, toStreamError, unaryMethod } from "./service.ts";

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
        return { header: headers.at(await currentRevision(store)) };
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

/**
 * Sends one response per request, in order. An expired lease gets a TTL of 0 rather than an error. Renewals overlap,
 * because each waits for a quorum, and a client renews all its leases at once.
 */
function keepAlive(call: GrpcStream, { store, headers, log }: GatewayContext): void {
  let underWay = 0;
  let lastSent = Promise.resolve();

  function pace(): void {
    if (underWay < etcdLimits.keepAlivesAtOnce && call.bufferedBytes <= etcdLimits.streamCongestedBytes) call.resume();
    else call.pause();
  }

  call.onMessage = (bytes) => {
    const { ID } = etcdCodec.decode("LeaseKeepAliveRequest", bytes);
    const header = headers.at(); // As in etcd, take the header's revision before the renewal.
    const renewal = store.leaseKeepAlive(ID).catch((error) =>
      error instanceof StoreError && error.code === "LeaseNotFound" ? 0 : toStreamError(error, log)
    );
    underWay++;
    pace();
    lastSent = lastSent.then(async () => {
      const TTL = await renewal;
      if (typeof TTL !== "number") return call.end(TTL);
      call.send(etcdCodec.encode("LeaseKeepAliveResponse", { header, ID, TTL }));
      underWay--;
      pace();
    });
  };
  call.onDrained = pace;
  call.onEnd = () => void lastSent.then(() => call.end());
}
