/**
 * Lets a federation hub's load balancers and the traffic of experiments connect from the host to a rootless cluster's
 * pods and Services. Connections go through a Unix socket in the cluster's directory, using the TCP egress protocol in
 * reverse.
 */
import { isUsableHostAddress, parseCidr, parseIpv4 } from "../../../base/ip.ts";
import {
  type ByteConnection,
  type Component,
  NetworkError,
  type Platform,
  type Streams,
} from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { clusterCidr, type ClusterSpec, isRootless, serviceCidr } from "../../model/mod.ts";
import { serveTcpEgress, sockaddrInBytes } from "./tcp_egress.ts";

/** Serves the pod access socket for as long as `component` runs, if the cluster is rootless. */
export function withPodAccess(
  component: Component,
  spec: ClusterSpec,
  { disk, network }: Pick<Platform, "disk" | "network">,
): Component {
  if (!isRootless(spec)) return component;
  const ranges = [clusterCidr(spec), serviceCidr(spec)].flatMap((cidr) => parseCidr(cidr) ?? []);
  const isDenied = (host: string) => !ranges.some((range) => isUsableHostAddress(range, host));
  // A killed process leaves its socket behind.
  const listener = disk.remove(clusterPaths.podsSocket)
    .then(() => serveTcpEgress(`unix:${clusterPaths.podsSocket}`, isDenied, network));
  return {
    ready: Promise.all([component.ready, listener]).then(() => {}),
    async stop() {
      await (await listener).close();
      await component.stop();
    },
  };
}

/** Connects to a pod through its cluster's pod access socket. @throws {NetworkError} */
export async function dialPod(
  socket: string,
  { host, port }: { readonly host: string; readonly port: number },
  streams: Streams,
  signal?: AbortSignal,
): Promise<ByteConnection> {
  const address = new DataView(new ArrayBuffer(sockaddrInBytes));
  address.setUint16(2, port);
  address.setUint32(4, parseIpv4(host) ?? 0);
  const connection = await streams.dial(`unix:${socket}`, signal === undefined ? {} : { signal });
  const close = () => connection.close();
  signal?.addEventListener("abort", close);
  try {
    await connection.write(new Uint8Array(address.buffer));
    if (await connection.read(new Uint8Array(1)) !== null) return connection;
    throw new NetworkError(`Cannot dial ${host}:${port} through ${socket}`, { notSent: true });
  } catch (error) {
    close();
    throw error;
  } finally {
    signal?.removeEventListener("abort", close);
  }
}
