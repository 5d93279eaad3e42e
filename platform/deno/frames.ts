import { errorMessage } from "../../base/errors.ts";
import { parseAddress, tcpAddress } from "../address.ts";
import {
  type Address,
  type FrameConnection,
  type FrameTransport,
  type Listener,
  NetworkError,
  type TlsIdentity,
} from "../mod.ts";
import { connectDeno } from "./connect.ts";
import { WireFrameConnection } from "./frame_connection.ts";
import { replacingStaleSocket } from "./stale_socket.ts";
import { denoWire, nodeWire, type Wire } from "./wire.ts";

interface DialOptions {
  readonly tls?: TlsIdentity;
  readonly serverName?: string;
  readonly signal?: AbortSignal;
}

/** Wraps an error from dialing or listening, before anything has been sent. */
function networkError(doing: string, error: unknown): NetworkError {
  if (error instanceof NetworkError && error.notSent) return error;
  return new NetworkError(`Cannot ${doing}: ${errorMessage(error)}`, {
    cause: error,
  });
}

/** Dials with lazily loaded node:tls. Deno.connectTls cannot set TCP_NODELAY, be aborted or verify a different name. */
async function dialTls(
  host: string,
  port: number,
  tls: TlsIdentity,
  { serverName, signal }: DialOptions,
): Promise<Wire> {
  const { connectTls } = await import("./tls_client.ts");
  const name = serverName === undefined || serverName === host ? {} : { servername: serverName };
  const { socket } = await connectTls({
    host,
    port,
    tls: { ...name, ca: tls.ca, cert: tls.cert, key: tls.key },
    signal,
  });
  if (socket.authorized === true) return nodeWire(socket);
  socket.destroy();
  throw new Error(`the certificate does not prove ${serverName ?? host}: ${socket.authorizationError}`);
}

async function dialWire(address: Address, options: DialOptions): Promise<Wire> {
  const at = parseAddress(address);
  if (at.kind === "unix") return denoWire(await Deno.connect({ transport: "unix", path: at.path }));
  const { tls, signal } = options;
  if (tls !== undefined) return await dialTls(at.host, at.port, tls, options);
  return denoWire(await connectDeno(at.host, at.port, signal));
}

/** Dials `address`. An abort rejects immediately, and a connection that completes later is destroyed. */
async function dial(address: Address, options: DialOptions): Promise<FrameConnection> {
  const { signal } = options;
  if (signal?.aborted) throw signal.reason;
  let aborted = false;
  let onAbort = (): void => {};
  const abort = new Promise<never>((_, reject) => {
    onAbort = () => {
      aborted = true;
      reject(signal?.reason);
    };
    signal?.addEventListener("abort", onAbort, { once: true });
  });
  const wire = dialWire(address, options).then((wire) => {
    if (aborted) wire.destroy();
    return wire;
  });
  try {
    return new WireFrameConnection(await Promise.race([wire, abort]), { peer: null, remote: address });
  } catch (error) {
    wire.catch(() => {}); // Avoid an unhandled rejection if the dial fails after an abort.
    throw aborted ? signal?.reason : networkError(`dial ${address}`, error);
  } finally {
    signal?.removeEventListener("abort", onAbort);
  }
}

function listenUnix(path: string): Promise<Deno.UnixListener> {
  return replacingStaleSocket(path, () => {
    // Create the socket with mode 0600. This is synchronous, so the umask affects no other file.
    const before = Deno.umask(0o177);
    try {
      return Deno.listen({ transport: "unix", path });
    } finally {
      Deno.umask(before);
    }
  });
}

/** The accepted connections that are still open, so that closing the listener closes them. */
class AcceptedConnections {
  readonly #open = new Set<FrameConnection>();

  add(wire: Wire, remote: Address, peer: FrameConnection["peer"], accept: (c: FrameConnection) => void): void {
    const connection = new WireFrameConnection(wire, { peer, remote, onClosed: () => this.#open.delete(connection) });
    this.#open.add(connection);
    accept(connection);
  }

  closeAll(): void {
    for (const connection of [...this.#open]) connection.close();
  }
}

/** Accepts connections until the listener closes. Transient errors (ECONNABORTED, EMFILE) are retried after a pause. */
async function acceptAll(
  listener: Deno.Listener,
  take: (conn: Deno.Conn) => void,
  closed: () => boolean,
): Promise<void> {
  while (!closed()) {
    let conn: Deno.Conn;
    try {
      conn = await listener.accept();
    } catch {
      if (!closed()) await new Promise((resolve) => setTimeout(resolve, 5));
      continue;
    }
    take(conn);
  }
}

async function listenPlain(address: Address, accept: (connection: FrameConnection) => void): Promise<Listener> {
  const at = parseAddress(address);
  const listener: Deno.Listener = at.kind === "unix"
    ? await listenUnix(at.path)
    : Deno.listen({ hostname: at.host, port: at.port });
  const accepted = new AcceptedConnections();
  let closed = false;
  const accepting = acceptAll(listener, (conn) => {
    if (at.kind === "unix") return accepted.add(denoWire(conn), address, null, accept);
    (conn as Deno.TcpConn).setNoDelay(true); // a TCP listener accepts TCP connections
    const remote = conn.remoteAddr as Deno.NetAddr;
    accepted.add(denoWire(conn), tcpAddress(remote.hostname, remote.port), null, accept);
  }, () => closed);
  return {
    address: at.kind === "unix" ? address : tcpAddress(at.host, (listener.addr as Deno.NetAddr).port),
    async close() {
      if (closed) return;
      closed = true;
      listener.close();
      accepted.closeAll();
      if (at.kind === "unix") await Deno.remove(at.path).catch(() => {});
      await accepting;
    },
  };
}

async function listenWithTls(
  address: Address,
  tls: TlsIdentity,
  accept: (connection: FrameConnection) => void,
): Promise<Listener> {
  const at = parseAddress(address);
  if (at.kind === "unix") throw new NetworkError("A unix socket takes no TLS: its mode is its guard");
  const { listenTls, peerOf, takeFlowControl } = await import("./tls_server.ts");
  const accepted = new AcceptedConnections();
  let closed = false;
  const server = await listenTls({
    host: at.host,
    port: at.port,
    tls,
    clientCertificates: "require",
    onConnection(socket) {
      if (closed) return void socket.destroy(); // The listener closed during the handshake.
      takeFlowControl(socket);
      const remote = tcpAddress(socket.remoteAddress ?? "", socket.remotePort ?? 0);
      const peer = peerOf(socket);
      accepted.add(nodeWire(socket, peer), remote, peer, accept);
    },
  });
  return {
    address: tcpAddress(at.host, server.port),
    async close() {
      closed = true;
      server.close();
      accepted.closeAll();
    },
  };
}

/**
 * Carries frames over Unix sockets, mutual TLS or, without a TLS identity, plain TCP (for tests and single hosts). A
 * dialed connection's `peer` is null: the server's certificate is verified, but its subject is not read. With TLS 1.3,
 * a rejected client certificate appears as a closed connection.
 */
export function createFrames(): FrameTransport {
  return {
    dial,
    async listen(address, options, accept) {
      try {
        if (options.tls !== undefined) return await listenWithTls(address, options.tls, accept);
        return await listenPlain(address, accept);
      } catch (error) {
        throw networkError(`listen on ${address}`, error);
      }
    },
  };
}
