/** Parses /proc/net/tcp and /proc/net/tcp6, the TCP sockets of a network namespace. */
import { formatIpv4 } from "./ip.ts";

/** The IPv4 addresses at the other ends of a network namespace's connections. */
export interface TcpPeers {
  readonly servers: ReadonlySet<string>;
  readonly clients: ReadonlySet<string>;
  /** The ports on which the namespace itself listens. */
  readonly ports: ReadonlySet<number>;
}

const socketLine = /^ *\d+: [\dA-F]{8,32}:([\dA-F]{4}) ([\dA-F]{8,32}):[\dA-F]{4} ([\dA-F]{2}) /gm;
/** A dual-stack socket has an IPv4 peer as `::ffff:ADDRESS`. */
const ipv4Address = /^(?:0{16}FFFF0000)?([\dA-F]{8})$/;
const states = { connecting: "02", listening: "0A" };

/** Includes closed connections, which the side that closed first lists for another minute. */
export function parseTcpPeers(tables: string): TcpPeers {
  const sockets = [...tables.matchAll(socketLine)].map(([, port = "", peer = "", state]) => ({
    port: parseInt(port, 16),
    peer,
    state,
  }));
  const listeningPorts = new Set(sockets.filter(({ state }) => state === states.listening).map(({ port }) => port));
  const servers = new Set<string>();
  const clients = new Set<string>();
  for (const { port, peer, state } of sockets) {
    const bytes = ipv4Address.exec(peer)?.[1]?.match(/../g);
    if (!bytes || state === states.listening || state === states.connecting) continue;
    // The kernel prints an address in the machine's byte order, which is little-endian wherever Deno runs.
    (listeningPorts.has(port) ? clients : servers).add(formatIpv4(parseInt(bytes.reverse().join(""), 16)));
  }
  return { servers, clients, ports: listeningPorts };
}
