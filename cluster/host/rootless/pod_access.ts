/**
 * Connections from the host to the pods of a rootless cluster, for the load balancers of a federation's hub. They pass a
 * unix socket in the cluster's directory, by the protocol of the TCP egress in the other direction.
 */
import { isHostOf, parseCidr, parseIpv4 } from "../../../base/ip.ts";
import {
  type ByteConnection,
  type Component,
  NetworkError,
  type Platform,
  type Streams,
} from "../../../platform/mod.ts";
import { layout } from "../../directory/mod.ts";
import { clusterCidr, type ClusterSpec, isRootless } from "../../model/mod.ts";
import { bytesOfAddress, serveTcpEgress } from "./tcp_egress.ts";

/** Serves that socket for as long as `component` runs, if the cluster is rootless. */
export function withPodAccess(
  component: Component,
  spec: ClusterSpec,
  { disk, network }: Pick<Platform, "disk" | "network">,
): Component {
  if (!isRootless(spec)) return component;
  const range = parseCidr(clusterCidr(spec));
  const isClosed = (host: string) => range === undefined || !isHostOf(range, host);
  // A killed process leaves its socket behind.
  const listener = disk.remove(layout.podsSocket)
    .then(() => serveTcpEgress(`unix:${layout.podsSocket}`, isClosed, network));
  return {
    ready: Promise.all([component.ready, listener]).then(() => {}),
    async stop() {
      await (await listener).close();
      await component.stop();
    },
  };
}

/** @param socket the path of the cluster's socket @throws {NetworkError} */
export async function dialPod(
  socket: string,
  { host, port }: { readonly host: string; readonly port: number },
  streams: Streams,
  signal?: AbortSignal,
): Promise<ByteConnection> {
  const address = new DataView(new ArrayBuffer(bytesOfAddress));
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
