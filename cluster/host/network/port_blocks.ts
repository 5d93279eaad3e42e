/** Gives each portable cluster of this machine a block of ports on 127.0.0.1, whatever its home or user. */
import { failedError } from "../../system/mod.ts";
import { type ClusterSpec, instancesOf, portBlockSize } from "../../model/mod.ts";
import { isFree, tryListen } from "./taken_addresses.ts";

/** The blocks end below macOS's ephemeral ports, and the first 22 below Linux's. */
const firstPorts = Array.from({ length: 39 }, (_, i) => 10_000 + i * portBlockSize);

/** A block that is reserved until disposal. By then the cluster's own listeners show that it is in use. */
export interface PortBlock extends Disposable {
  readonly firstPort: number;
}

/**
 * Reserves the spec's block, or else the first free one, by listening on its first port. A stopped cluster holds no
 * block. It can move to another, because neither its certificates nor its store contain these ports.
 * @throws CliError if none is free
 */
export function reservePortBlock(spec: ClusterSpec): PortBlock {
  for (const firstPort of spec.firstPort === undefined ? firstPorts : [spec.firstPort, ...firstPorts]) {
    if (spec.port >= firstPort && spec.port < firstPort + portBlockSize) continue;
    const listener = tryListen("127.0.0.1", firstPort);
    if (listener !== null && portsOf({ ...spec, firstPort }).every((port) => isFree("127.0.0.1", port))) {
      return { firstPort, [Symbol.dispose]: () => listener.close() };
    }
    listener?.close();
  }
  throw failedError(`No block of ports from ${firstPorts[0]} on is free on 127.0.0.1`, {
    hint: `${firstPorts.length} clusters can run at once; deno task cluster stop --name NAME frees a block`,
  });
}

/** A cluster of only store members checks the ports of a whole one, so that it notices any other cluster. */
function portsOf(spec: ClusterSpec): number[] {
  return instancesOf({ ...spec, storeOnly: false }).flatMap(({ address, metricsUrl }) => [address, metricsUrl ?? ""])
    .filter((url) => url.startsWith("http")).map((url) => Number(new URL(url).port))
    .filter((port) => port !== spec.port);
}
