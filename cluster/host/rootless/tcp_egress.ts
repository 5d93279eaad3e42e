import { bufferBytes } from "../balancer/mod.ts";
import { type ByteConnection, type Network, splice, type StreamListener } from "../../../platform/mod.ts";

/**
 * TCP egress for rootless pods when neither pasta nor slirp4netns runs (user_networking.ts). A relay inside the
 * namespace (containers/launch/relay.ts) accepts the pods' outgoing connections, and this server continues them on the
 * host.
 */

const connectionsMax = 4_096;
export const sockaddrInBytes = 16;

/** Dials the destination that each connection names. @param isDenied rejects forbidden destinations */
export async function serveTcpEgress(
  address: string,
  isDenied: (host: string) => boolean,
  { streams }: Pick<Network, "streams">,
): Promise<StreamListener> {
  let activeConnections = 0;
  async function forwardConnection(pod: ByteConnection): Promise<void> {
    let receiver: ByteConnection | null = null;
    activeConnections++;
    try {
      const destination = await readAddress(pod);
      if (activeConnections > connectionsMax || destination === null || isDenied(destination.host)) return;
      receiver = await streams.dial(`tcp:${destination.host}:${destination.port}`);
      await pod.write(Uint8Array.of(1));
      await splice(pod, receiver, { bufferBytes, until: "both" });
    } catch {
      // The destination is unreachable: the pod sees its connection close.
    } finally {
      activeConnections--;
      pod.close();
      receiver?.close();
    }
  }
  return await streams.listen(address, {}, (pod) => void forwardConnection(pod));
}

async function readAddress(connection: ByteConnection): Promise<{ host: string; port: number } | null> {
  const bytes = new Uint8Array(sockaddrInBytes);
  for (let at = 0; at < bytes.length;) {
    const count = await connection.read(bytes.subarray(at));
    if (count === null) return null;
    at += count;
  }
  return { host: bytes.subarray(4, 8).join("."), port: new DataView(bytes.buffer).getUint16(2) };
}

/** These are never forwarded: loopback, link-local (cloud metadata services), multicast, and the cluster's range. */
export function isEgressDenied(host: string, clusterCidr: string): boolean {
  const [first = 0] = host.split(".").map(Number);
  return first === 0 || first === 127 || first >= 224 || host.startsWith("169.254.") ||
    host.startsWith(clusterCidr.split(".").slice(0, 2).join(".") + ".");
}
