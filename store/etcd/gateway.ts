import { raceTimeout } from "../../platform/async/mod.ts";
import {
  type GrpcError,
  grpcHandler,
  type GrpcMethod,
  type GrpcStream,
  type StreamHandler,
} from "../../platform/grpc/mod.ts";
import type { Clock, Disk, Log, Timers } from "../../platform/mod.ts";
import type { ClusterMember, Store } from "../types.ts";
import { clusterService } from "./cluster.ts";
import { electionService } from "./election.ts";
import { endpointStore } from "./endpoint_store.ts";
import { etcdError } from "./errors.ts";
import { ResponseHeaders } from "./headers.ts";
import { answerHttp, healthService } from "./health.ts";
import { kvService } from "./kv.ts";
import { leaseService } from "./lease.ts";
import { etcdLimits } from "./limits.ts";
import { lockService } from "./lock.ts";
import { maintenanceService } from "./maintenance.ts";
import { etcdCodec } from "./messages.ts";
import { OwnMember } from "./own_member.ts";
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
  /** Answers a request that is not gRPC, such as a health check. Never rejects. */
  answer(request: Request): Promise<Response>;
  activeCalls(): number;
  /** Ends the streams as a stopping etcd does. Unary calls may still finish. */
  drain(): void;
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
  const headers = new ResponseHeaders(config);
  const member = new OwnMember(stores.own, deps, (status) => headers.saw(status));
  let isStopping = false;
  const facade: GatewayContext = {
    ...deps,
    store: endpointStore({ ...stores, member, headers, clock: deps.clock, timers: deps.timers }),
    member,
    headers,
    isStopping: () => isStopping,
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
    ...healthService(),
  ]);
  let starting: Promise<void> | null = raceTimeout(
    deps.timers,
    etcdLimits.firstStatusWaitMs,
    member.firstPoll,
    () => {},
  )
    .then(() => void (starting = null));
  let unaryCalls = 0;
  const streams = new Set<GrpcStream>();
  member.onLeaderless = () => {
    for (const call of streams) if (requiresLeader(call)) call.end(etcdError("noLeader"));
  };

  /** Returns null if the call can begin at once. Otherwise the promise rejects if the member's state forbids it. */
  function admit(call: Pick<GrpcStream, "metadata">, suitsLearner: () => boolean): Promise<void> | null {
    function refusal(): GrpcError | null {
      if (member.isLearner && !suitsLearner()) return etcdError("notSupportedForLearner");
      return !member.hasLeader && requiresLeader(call) ? etcdError("noLeader") : null;
    }
    if (starting === null && refusal() === null) return null;
    return (starting ?? member.refresh()).then(() => {
      const error = refusal();
      if (error !== null) throw error;
    });
  }

  function wrap(path: string, method: GrpcMethod): GrpcMethod {
    if (method.kind === "unary") {
      return {
        kind: "unary",
        async handle(request, context) {
          unaryCalls++;
          context.signal.addEventListener("abort", () => unaryCalls--);
          const admitted = admit(context, () => suitsLearner(path, request));
          if (admitted !== null) await admitted;
          context.signal.throwIfAborted();
          return await method.handle(request, context);
        },
      };
    }
    return {
      kind: "stream",
      open(call) {
        streams.add(call);
        call.signal.addEventListener("abort", () => streams.delete(call));
        const admitted = admit(call, () => path.endsWith("/Snapshot"));
        if (admitted === null) return method.open(call);
        call.pause();
        admitted.then(() => {
          if (call.signal.aborted) return;
          method.open(call);
          call.resume();
        }).catch((error) => call.end(toStreamError(error, deps.log)));
      },
    };
  }

  function drain(): void {
    isStopping = true;
    for (const call of streams) call.end(etcdError("stopped"));
  }

  return {
    handler: grpcHandler(new Map([...methods].map(([path, method]) => [path, wrap(path, method)])), deps),
    answer: (request) => answerHttp(request, facade),
    activeCalls: () => unaryCalls + streams.size,
    drain,
    close() {
      drain();
      member.close();
    },
  };
}

/** The Go client sets this for `WithRequireLeader`, as kube-apiserver's watches do. */
function requiresLeader({ metadata }: Pick<GrpcStream, "metadata">): boolean {
  return metadata.get("hasleader") === "true";
}

/** As in etcd, a learner serves only its status and serializable reads. */
function suitsLearner(path: string, request: Uint8Array): boolean {
  return path.endsWith("/Status") || path.endsWith("/Range") && etcdCodec.decode("RangeRequest", request).serializable;
}
