import { utf8 } from "../../base/bytes.ts";
import { protobufCodec } from "../../base/protobuf.ts";
import { grpcCode, GrpcError, type GrpcMethod, type GrpcStream } from "../../platform/grpc/mod.ts";
import { DiskError } from "../../platform/mod.ts";
import type { Store } from "../types.ts";
import { boltDatabase, boltPairs } from "./bolt.ts";
import { etcdError } from "./errors.ts";
import { announcedStorageVersion, etcdLimits } from "./limits.ts";
import { etcdCodec } from "./messages.ts";
import { drained, type GatewayContext, toStreamError } from "./service.ts";
import { revisionKey, SnapshotSpool, uint64 } from "./snapshot_spool.ts";

type SnapshotContext = Omit<GatewayContext, "member" | "isStopping">;

/**
 * Implements Maintenance.Snapshot. It streams the current pairs and leases as a bbolt file that `etcdutl snapshot
 * restore` accepts, with earlier history marked as compacted. Memory use is a few numbers per pair plus the unsent
 * pages.
 */
export function snapshotService(facade: SnapshotContext): [path: string, method: GrpcMethod][] {
  let activeSnapshots = 0;
  const handle = async (call: GrpcStream) => {
    // Each snapshot needs as much disk space as the store's data.
    if (activeSnapshots >= etcdLimits.snapshotsMax) throw etcdError("tooManyRequests");
    activeSnapshots++;
    try {
      const spool = await SnapshotSpool.fill(facade.store, facade.openScratch);
      try {
        await send(call, spool, facade);
      } finally {
        spool.close();
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      throw new GrpcError(grpcCode.resourceExhausted, error.message);
    } finally {
      activeSnapshots--;
    }
  };
  return [["/etcdserverpb.Maintenance/Snapshot", {
    kind: "stream",
    open(call) {
      call.onMessage = () => void handle(call).catch((error) => call.end(toStreamError(error, facade.log)));
    },
  }]];
}

async function send(
  call: GrpcStream,
  spool: SnapshotSpool,
  { store, headers, sha256, timers }: SnapshotContext,
): Promise<void> {
  const { revision } = spool;
  const { bytes, pages } = boltDatabase([
    ...["alarm", "auth", "authRoles", "authUsers", "cluster", "members", "members_removed"].map((name) => ({
      name,
      pairs: boltPairs([]),
    })),
    { name: "key", pairs: spool },
    { name: "lease", pairs: boltPairs(await readLeases(store)) },
    {
      name: "meta",
      pairs: boltPairs([
        [utf8("consistent_index"), uint64(0)],
        [utf8("finishedCompactRev"), revisionKey(revision, 0)],
        [utf8("scheduledCompactRev"), revisionKey(revision, 0)],
      ]),
    },
  ]);
  const hash = await sha256();
  let sent = 0;
  let sentAtOnce = 0;
  for (const page of pages) {
    for (let at = 0; at < page.length; at += etcdLimits.snapshotBlobBytes) {
      const blob = page.subarray(at, at + etcdLimits.snapshotBlobBytes);
      hash.update(blob);
      sent += blob.length;
      if (call.signal.aborted) return;
      call.send(
        etcdCodec.encode("SnapshotResponse", { header: headers.at(revision), blob, remaining_bytes: bytes - sent }),
      );
    }
    sentAtOnce += page.length;
    if (call.bufferedBytes > etcdLimits.streamCongestedBytes) await drained(call);
    else if (sentAtOnce >= etcdLimits.snapshotTurnBytes) await timers.sleep(0); // Yield to the event loop.
    else continue;
    sentAtOnce = 0;
  }
  call.send(etcdCodec.encode("SnapshotResponse", { blob: hash.digest(), version: announcedStorageVersion }));
  call.end();
}

const leaseCodec = protobufCodec({ Lease: { ID: [1, "id64"], TTL: [2, "int64"], RemainingTTL: [3, "int64"] } });

async function readLeases(store: Store): Promise<[Uint8Array, Uint8Array][]> {
  const leases: [Uint8Array, Uint8Array][] = [];
  for (const ID of await store.leases()) {
    const { grantedTtlSeconds, ttlSeconds } = await store.leaseTimeToLive(ID);
    if (ttlSeconds >= 0) leases.push([uint64(ID), leaseCodec.encode("Lease", { ID, TTL: grantedTtlSeconds })]);
  }
  return leases;
}
