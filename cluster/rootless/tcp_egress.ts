import { bufferBytes } from "../components/balancer.ts";
import { type ByteConnection, type Network, splice, type StreamListener } from "../../platform/mod.ts";

/**
 * Where no program makes a way out (user_networking.ts), connections that pods begin with the outside are taken inside
 * (containers/launch/relay.ts), and gone on with here. More than TCP would take such a program.
 */

/** More than these are turned away. */
const connectionsMax = 4_096;
/** struct sockaddr_in */
const bytesOfAddress = 16;

/** @param isClosed whom pods may not reach by this way */
export async function serveTcpEgress(
  address: string,
  isClosed: (host: string) => boolean,
  { streams }: Pick<Network, "streams">,
): Promise<StreamListener> {
  let passing = 0;
  async function pass(pod: ByteConnection): Promise<void> {
    let receiver: ByteConnection | null = null;
    passing++;
    try {
      const asked = await readAddress(pod);
      if (passing > connectionsMax || asked === null || isClosed(asked.host)) return;
      receiver = await streams.dial(`tcp:${asked.host}:${asked.port}`);
      await pod.write(Uint8Array.of(1));
      await splice(pod, receiver, { bufferBytes, until: "both" });
    } catch {
      // Nobody answers there: the pod sees its connection end.
    } finally {
      passing--;
      pod.close();
      receiver?.close();
    }
  }
  return await streams.listen(address, {}, (pod) => void pass(pod));
}

async function readAddress(connection: ByteConnection): Promise<{ host: string; port: number } | null> {
  const bytes = new Uint8Array(bytesOfAddress);
  for (let at = 0; at < bytes.length;) {
    const count = await connection.read(bytes.subarray(at));
    if (count === null) return null;
    at += count;
  }
  return { host: bytes.subarray(4, 8).join("."), port: new DataView(bytes.buffer).getUint16(2) };
}

/**
 * What is no router's to pass on: this machine's loopback, its links' own range (where clouds tell secrets), many at once;
 * and the cluster's range, of which nothing is outside.
 */
export function isEgressDenied(host: string, clusterCidr: string): boolean {
  const [first = 0] = host.split(".").map(Number);
  return first === 0 || first === 127 || first >= 224 || host.startsWith("169.254.") ||
    host.startsWith(clusterCidr.split(".").slice(0, 2).join(".") + ".");
}
