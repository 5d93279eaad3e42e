import { errorMessage } from "../../base/errors.ts";
import { parseAddress, tcpAddress } from "../address.ts";
import { abortAfter } from "../async/timeout.ts";
import type { Freezer } from "../faults/mod.ts";
import { type Field, Http2Connection, type Http2Stream } from "../http2/mod.ts";
import { closeFlushMs, drainMs, grpcHeldBytes, handshakeTimeoutMs, maxHttp2Connections } from "../limits.ts";
import { type Address, type Listener, NetworkError, type PeerIdentity, type TlsIdentity } from "../mod.ts";
import { createTimers } from "./clock.ts";
import { connectDeno } from "./connect.ts";
import { type RequestHandler, serveRequestStream } from "./http2_requests.ts";
import { serveSingleRequest } from "./single_request.ts";
import { denoWire, nodeWire, type Wire } from "./wire.ts";

export interface Http2ServeOptions {
  readonly address: Address;
  /** Enables mutual TLS, with clients verified against `tls.ca`. Tests omit it to use h2c with prior knowledge. */
  readonly tls?: TlsIdentity;
  readonly onStream: (
    stream: Http2Stream,
    fields: readonly Field[],
    ended: boolean,
    peer: PeerIdentity | null,
  ) => void;
  /** Answers the requests that are not gRPC, with TLS also over HTTP/1.1. Without it, `onStream` gets them all. */
  readonly onRequest?: RequestHandler;
  /**
   * Called after each TLS handshake. Nothing is read or sent until it resolves, and the connection is closed if it rejects.
   * @param closed resolves when the connection has ended
   */
  readonly admit?: (closed: Promise<void>) => Promise<void>;
  /** Freezes the TLS connections together with the component that serves them. */
  readonly freezer?: Pick<Freezer, "track"> | undefined;
}

/** Runs an HTTP/2 connection over `wire`. After a close, the wire is destroyed if it does not flush in time. */
export function runHttp2OverWire(
  wire: Wire,
  options:
    & { role: "server" | "client" }
    & Pick<ConstructorParameters<typeof Http2Connection>[0], "onStream" | "onClose" | "onGoAway" | "heldBytesMax">,
): Http2Connection {
  let deadline: ReturnType<typeof setTimeout> | undefined;
  const connection = new Http2Connection({
    ...options,
    write: (bytes) => wire.write(bytes),
    end: () => wire.close(),
    now: () => performance.now(),
    onClose(error) {
      deadline = setTimeout(() => wire.destroy(), closeFlushMs);
      options.onClose?.(error);
    },
  });
  wire.start((chunk) => connection.receive(chunk), (error) => {
    connection.ended(error);
    clearTimeout(deadline);
    wire.destroy();
  });
  return connection;
}

/** Uses our own HTTP/2, because node:http2's server aborts the process (docs/adr/0017-own-http2-for-grpc.md). */
export async function serveHttp2(options: Http2ServeOptions): Promise<Listener> {
  const at = parseAddress(options.address);
  const connections = new Set<Http2Connection>();
  /** The connections that wait to be admitted, or did not choose HTTP/2 by ALPN. */
  const others = new Set<Wire>();
  const { onRequest: answer, admit } = options;
  let closed = false;

  function accept(wire: Wire, peer: PeerIdentity | null): void {
    if (closed || connections.size >= maxHttp2Connections) return wire.destroy();
    const connection: Http2Connection = runHttp2OverWire(wire, {
      role: "server",
      heldBytesMax: grpcHeldBytes,
      onStream(stream, fields, ended) {
        if (answer === undefined || fields.some(isGrpcType)) options.onStream(stream, fields, ended, peer);
        else serveRequestStream(stream, fields, ended, { answer });
      },
      onClose: () => connections.delete(connection),
    });
    // Bytes that were read before may have closed it already.
    if (!connection.closed) connections.add(connection);
  }

  async function closeConnections(): Promise<void> {
    for (const connection of connections) connection.drain();
    const deadline = performance.now() + drainMs;
    while (connections.size > 0 && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 5));
    for (const connection of [...connections]) connection.close();
    for (const wire of others) wire.destroy();
  }

  if (options.tls !== undefined) {
    if (at.kind === "unix") throw new NetworkError("TLS is served on TCP");
    const { listenTls, peerOf, takeFlowControl } = await import("./tls_server.ts");
    const server = await listenTls({
      host: at.host,
      port: at.port,
      tls: options.tls,
      clientCertificates: "require",
      alpn: answer === undefined ? ["h2"] : ["h2", "http/1.1"],
      onConnection(socket) {
        const flow = takeFlowControl(socket);
        const peer = peerOf(socket);
        const wire = nodeWire(socket, peer);
        if (closed || others.size >= maxHttp2Connections) return wire.destroy();
        others.add(wire);
        socket.once("close", () => others.delete(wire));
        function serveAsHttp2(rest: Wire): void {
          others.delete(wire);
          accept(rest, peer);
        }
        function serve(): void {
          if (answer === undefined || socket.alpnProtocol === "h2") serveAsHttp2(wire);
          else serveSingleRequest(wire, answer, serveAsHttp2);
          const untrack = options.freezer?.track({
            stopReading: flow.stop,
            startReading: flow.start,
            destroy: () => wire.destroy(),
          });
          if (untrack !== undefined) socket.once("close", untrack);
        }
        if (admit === undefined) return serve();
        flow.stop();
        admit(new Promise((resolve) => socket.once("close", () => resolve()))).then(() => {
          if (socket.destroyed) return;
          flow.start();
          serve();
        }, () => wire.destroy());
      },
    });
    return {
      address: tcpAddress(at.host, server.port),
      async close() {
        closed = true;
        server.close();
        await closeConnections();
      },
    };
  }
  const listener = at.kind === "unix"
    ? Deno.listen({ transport: "unix", path: at.path })
    : listenPlain(at.host, at.port);
  const accepting = (async () => {
    for await (const conn of listener) {
      if ("setNoDelay" in conn) conn.setNoDelay(true);
      accept(denoWire(conn), null);
    }
  })();
  return {
    address: at.kind !== "unix" && "port" in listener.addr ? tcpAddress(at.host, listener.addr.port) : options.address,
    async close() {
      closed = true;
      listener.close();
      await accepting;
      await closeConnections();
    },
  };
}

function isGrpcType([name, value]: Field): boolean {
  return name === "content-type" && value.startsWith("application/grpc");
}

function listenPlain(hostname: string, port: number): Deno.TcpListener {
  try {
    return Deno.listen({ hostname, port });
  } catch (error) {
    throw new NetworkError(`Cannot listen on ${hostname}:${port}: ${String(error)}`, { cause: error });
  }
}

/** Opens an HTTP/2 client connection. @throws NetworkError */
export async function dialHttp2(
  address: Address,
  options: {
    readonly tls?: Partial<TlsIdentity>;
    readonly onClose?: (error: Error | null) => void;
    readonly onGoAway?: () => void;
    readonly from?: string | undefined;
  },
): Promise<Http2Connection> {
  const at = parseAddress(address);
  // Callers time out sooner but cannot cancel the dial, so it needs its own deadline.
  using deadline = abortAfter(createTimers(), handshakeTimeoutMs, () => new Error("the handshake takes too long"));
  try {
    const wire = await dialWire(at, options, deadline.signal);
    const { onClose, onGoAway } = options;
    return runHttp2OverWire(wire, {
      role: "client",
      ...(onClose === undefined ? {} : { onClose }),
      ...(onGoAway === undefined ? {} : { onGoAway }),
    });
  } catch (error) {
    throw new NetworkError(`Cannot dial ${address}: ${errorMessage(error)}`, {
      cause: error,
      notSent: true,
    });
  }
}

async function dialWire(
  at: ReturnType<typeof parseAddress>,
  { tls: identity, from }: { readonly tls?: Partial<TlsIdentity>; readonly from?: string | undefined },
  signal: AbortSignal,
): Promise<Wire> {
  if (at.kind === "unix") return denoWire(await Deno.connect({ transport: "unix", path: at.path }));
  if (identity === undefined && from !== undefined) {
    const { connectTcp } = await import("../node/connect.ts");
    return nodeWire(await connectTcp(at.host, at.port, signal, from));
  }
  if (identity === undefined) return denoWire(await connectDeno(at.host, at.port, signal));
  const { connectTls } = await import("./tls_client.ts");
  const tls = { ca: identity.ca, cert: identity.cert, key: identity.key, ALPNProtocols: ["h2"] };
  return nodeWire((await connectTls({ host: at.host, port: at.port, tls, signal })).socket);
}
