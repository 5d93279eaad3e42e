import { raceTimeout } from "../../platform/async/mod.ts";
import {
  type GrpcContext,
  grpcHandler,
  type GrpcMethod,
  type GrpcStream,
  type StreamHandler,
} from "../../platform/grpc/mod.ts";
import type { Clock, Disk, Log, Timers } from "../../platform/mod.ts";
import type { ClusterMember, Store } from "../types.ts";
import { clusterService } from "./cluster.ts";
import { electionService } from "./election.ts";
import { ResponseHeaders } from "./headers.ts";
import { kvService } from "./kv.ts";
import { leaseService } from "./lease.ts";
import { etcdLimits } from "./limits.ts";
import { lockService } from "./lock.ts";
import { maintenanceService } from "./maintenance.ts";
import { type GatewayContext, type Sha256, toStreamError } from "./service.ts";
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
  activeCalls(): number;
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
  let starting: Promise<void> | null = raceTimeout(
    deps.timers,
    etcdLimits.firstStatusWaitMs,
    headers.firstPoll,
    () => {},
  )
    .then(() => void (starting = null));
  let activeCalls = 0;
  function count({ signal }: GrpcContext): void {
    activeCalls++;
    signal.addEventListener("abort", () => activeCalls--);
  }
  const wrap = (method: GrpcMethod): GrpcMethod =>
    method.kind === "unary"
      ? {
        kind: "unary",
        async handle(request, context) {
          count(context);
          if (starting !== null) await starting;
          context.signal.throwIfAborted();
          return await method.handle(request, context);
        },
      }
      : {
        kind: "stream",
        open(call) {
          count(call);
          if (starting === null) return method.open(call);
          openAfter(starting, call, method.open).catch((error) => call.end(toStreamError(error, deps.log)));
        },
      };
  return {
    handler: grpcHandler(new Map([...methods].map(([path, method]) => [path, wrap(method)])), deps),
    activeCalls: () => activeCalls,
    close: () => headers.close(),
  };
}

/** Opens a stream once `ready` has resolved, and then passes on what the client has sent meanwhile. */
async function openAfter(ready: Promise<void>, call: GrpcStream, open: (call: GrpcStream) => void): Promise<void> {
  const early: (() => void)[] = [];
  call.onMessage = (message) => void early.push(() => call.onMessage(message));
  call.onEnd = () => void early.push(() => call.onEnd());
  await ready;
  if (call.signal.aborted) return;
  call.onMessage = call.onEnd = () => {};
  open(call);
  for (const deliver of early) if (!call.signal.aborted) deliver();
}
