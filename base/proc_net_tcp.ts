/** Parses /proc/net/tcp and /proc/net/tcp6, the TCP sockets of a network namespace. */
import { formatIpv4 } from "./ip.ts";

export interface TcpPeer {
  /** The IPv4 address of the other end. */
  readonly address: string;
  /** The port of the end that accepted the connection. */
  readonly port: number;
}

/** The other ends of a network namespace's connections. */
export interface TcpPeers {
  readonly servers: readonly TcpPeer[];
  readonly clients: readonly TcpPeer[];
  /** The ports on which the namespace itself listens. */
  readonly ports: ReadonlySet<number>;
}

const socketLine = /^ *\d+: [\dA-F]{8,32}:([\dA-F]{4}) ([\dA-F]{8,32}):([\dA-F]{4}) ([\dA-F]{2}) /gm;
/** A dual-stack socket has an IPv4 peer as `::ffff:ADDRESS`. */
const ipv4Address = /^(?:0{16}FFFF0000)?([\dA-F]{8})$/;
const states = { connecting: "02", listening: "0A" };

/** Includes closed connections, which the side that closed first lists for another minute. */
export function parseTcpPeers(tables: string): TcpPeers {
  const sockets = [...tables.matchAll(socketLine)].map(([, port = "", peer = "", peerPort = "", state]) => ({
    port: parseInt(port, 16),
    peerPort: parseInt(peerPort, 16),
    peer,
    state,
  }));
  const listeningPorts = new Set(sockets.filter(({ state }) => state === states.listening).map(({ port }) => port));
  const servers = new Map<string, TcpPeer>();
  const clients = new Map<string, TcpPeer>();
  for (const { port, peer, peerPort, state } of sockets) {
    const bytes = ipv4Address.exec(peer)?.[1]?.match(/../g);
    if (!bytes || state === states.listening || state === states.connecting) continue;
    // The kernel prints an address in the machine's byte order, which is little-endian wherever Deno runs.
    const address = formatIpv4(parseInt(bytes.reverse().join(""), 16));
    if (listeningPorts.has(port)) clients.set(`${address}:${port}`, { address, port });
    else servers.set(`${address}:${peerPort}`, { address, port: peerPort });
  }
  return { servers: [...servers.values()], clients: [...clients.values()], ports: listeningPorts };
}
