import { grpcHandler, type GrpcMethod, type StreamHandler } from "../../platform/grpc/mod.ts";
import type { Clock, Disk, Log, Timers } from "../../platform/mod.ts";
import type { ClusterMember, Store } from "../types.ts";
import { clusterService } from "./cluster.ts";
import { electionService } from "./election.ts";
import { ResponseHeaders } from "./headers.ts";
import { kvService } from "./kv.ts";
import { leaseService } from "./lease.ts";
import { lockService } from "./lock.ts";
import { maintenanceService } from "./maintenance.ts";
import type { GatewayContext, Sha256 } from "./service.ts";
import { snapshotService } from "./snapshot.ts";
import { watchService } from "./watch.ts";

export interface GatewayConfig {
  readonly clusterId: string;
  readonly memberId: string;
  /** Returns the URL of a member's gateway, or null if it has none. */
  readonly clientUrl: (member: ClusterMember) => string | null;
  /** The directory for the temporary files of a snapshot that is being sent. */
  readonly scratchDirectory: string;
}

export interface Gateway {
  readonly handler: StreamHandler;
  close(): void;
}

/**
 * Serves etcd's v3 API (KV, Watch, Lease, Cluster, Maintenance, Lock, Election) on top of a store. It is stateless, so
 * it can be restarted at any time. Auth and RangeStream return UNIMPLEMENTED.
 * @param stores `store` connects to any member, and `own` only to this gateway's. The caller closes both.
 */
export function createGateway(
  config: GatewayConfig,
  stores: { readonly store: Store; readonly own: Store },
  deps: {
    readonly clock: Clock;
    readonly timers: Timers;
    readonly log: Log;
    readonly disk: Pick<Disk, "openScratch">;
    readonly sha256: Sha256;
  },
): Gateway {
  const headers = new ResponseHeaders({ ...config, ...deps, own: stores.own });
  const facade: GatewayContext = {
    ...stores,
    ...deps,
    headers,
    openScratch: () => deps.disk.openScratch(config.scratchDirectory),
  };
  const methods = new Map<string, GrpcMethod>([
    ...kvService(facade),
    ...watchService(facade),
    ...leaseService(facade),
    ...clusterService(facade, config.clientUrl),
    ...maintenanceService(facade),
    ...snapshotService(facade),
    ...lockService(facade),
    ...electionService(facade),
  ]);
  return { handler: grpcHandler(methods, deps), close: () => headers.close() };
}
