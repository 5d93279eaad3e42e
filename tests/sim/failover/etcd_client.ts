import { sha256 } from "../../../platform/deno/mod.ts";
import { GrpcClient } from "../../../platform/grpc/mod.ts";
import { connectedPair } from "../../../platform/http2/testing.ts";
import type { Platform } from "../../../platform/mod.ts";
import { connectEtcd, createGateway } from "../../../store/etcd/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import { memberIds } from "../cluster.ts";
import type { ControlPlane } from "./control_plane.ts";

export interface EtcdClient {
  readonly platform: Platform;
  /** The member that its gateway stands for. */
  readonly memberId: string;
  /** Each of its calls is one of etcd's gRPC API. */
  readonly store: Store;
  /** For the services that `store` lacks. */
  readonly grpc: GrpcClient;
}

/** Adds a machine with a gateway and a client of it. The network, with its faults, lies between gateway and members. */
export function addEtcdClient(
  plane: ControlPlane,
  host: string,
  memberId: string = pick(plane.random, memberIds),
): EtcdClient {
  const platform = plane.addClientHost(host);
  const gateway = createGateway(
    { clusterId: "sim", memberId, clientUrl: () => null, scratchDirectory: "/" },
    { store: plane.connectStore(platform), own: plane.connectStore(platform, memberId) },
    { ...platform, sha256 },
  );
  // Our client always requires a leader. The streams of one that does not outlast a loss of quorum.
  const requiresLeader = plane.random.int(2) === 0;
  const dial = async () =>
    connectedPair({
      onStream: (stream, fields, ended) =>
        gateway.handler(stream, fields.filter(([name]) => requiresLeader || name !== "hasleader"), ended, null),
    }).client;
  const address = `tcp:${host}:2379`;
  return {
    platform,
    memberId,
    store: connectEtcd({ endpoints: [address], requestTimeoutMs: 2_000 }, { ...platform, dialHttp2: dial }),
    grpc: new GrpcClient({ address }, { timers: platform.timers, dial }),
  };
}
