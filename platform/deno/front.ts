import { connect, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { drainMs, lingerMs, maxBackendDials, slowReaderMs, sourceQuarantineMs } from "../limits.ts";
import type { TlsIdentity } from "../mod.ts";
import { type Caller, type ClientIdentities, createClientIdentifier } from "./authorities.ts";
import { hasLoopbackRange } from "./loopback.ts";
import { RequestSplitter } from "./request_splitter.ts";
import { ConnectionTimeouts, type TimeDeps } from "./request_times.ts";
import { type FlowControl, listenTls, peerOf, takeFlowControl } from "./tls_server.ts";
import { type InitialBytes, readInitialBytes } from "./upgraded.ts";

export interface BackendConnection {
  readonly caller: Caller;
  readonly times: ConnectionTimeouts;
}

export interface TlsProxy {
  readonly port: number;
  /** Looks up a backend connection by its source address. Returns undefined if the TLS proxy did not open it. */
  behind(sourceHost: string, sourcePort: number): BackendConnection | undefined;
  /** Stops accepting new connections, and leaves existing ones open. */
  stopAccepting(): Promise<void>;
  /** Destroys every connection, and resolves when all have closed. */
  destroy(): Promise<void>;
}

export interface TlsProxyOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: TlsIdentity;
  /** Whether clients are asked for a certificate. One without it may still connect. */
  readonly clientCertificates: boolean;
  /** The front proxy CA. Clients that it signed are reported as `proxyPeer`. */
  readonly proxyCa?: string;
  /** The port of the plaintext HTTP/1.1 backend server on 127.0.0.1. */
  readonly backPort: number;
  readonly time: TimeDeps;
  /** Called to hand over a connection that requests a protocol upgrade. The proxy then only tracks when it closes. */
  readonly onUpgrade: (socket: TLSSocket, flow: FlowControl, begun: UpgradeRequestBytes, caller: Caller) => void;
  /** Serves a connection that negotiated HTTP/2. `announceEnd` sends GOAWAY. */
  readonly serveHttp2: (socket: TLSSocket, caller: Caller) => { announceEnd(): void };
}

interface Client {
  readonly socket: TLSSocket;
  readonly flow: FlowControl;
  readonly times: ConnectionTimeouts;
}

export type UpgradeRequestBytes = InitialBytes & { readonly upgrade: NonNullable<InitialBytes["upgrade"]> };

/**
 * Picks a random source address in 127/8, all of which is loopback on Linux. Another local process cannot predict it,
 * and so cannot queue a request that appears to come from the connection we are about to open.
 */
function randomSourceHost(): string {
  const [a, b, c] = crypto.getRandomValues(new Uint8Array(3));
  return `127.${a}.${b}.${Math.min(254, Math.max(1, c ?? 1))}`;
}

/**
 * Terminates TLS with node:tls. HTTP/2 is served directly on the socket. HTTP/1.1 is piped to a plaintext Deno.serve
 * backend in this process, because Deno.serve cannot request client certificates or set TCP_NODELAY under TLS.
 *
 * The backend identifies the caller by the source address and port of the piped connection. Invariant: a source maps to
 * at most one caller for the whole connection, and is quarantined for a while afterwards.
 */
class TlsFront {
  readonly #options: TlsProxyOptions;
  readonly #identify: (socket: TLSSocket) => ClientIdentities;
  readonly #backendConnections = new Map<string, BackendConnection>();
  /** The close time of each recently used source address, oldest first. */
  readonly #quarantine = new Map<string, number>();
  readonly #sockets = new Set<Socket>();
  readonly #http2 = new Map<TLSSocket, { announceEnd(): void }>();
  readonly #hasLoopbackRange = hasLoopbackRange();
  #draining = false;
  #closed = false;

  constructor(options: TlsProxyOptions) {
    this.#options = options;
    const { clientCertificates, proxyCa, tls } = options;
    if (!clientCertificates) this.#identify = () => ({ peer: null, proxyPeer: null });
    else if (proxyCa === undefined) this.#identify = (socket) => ({ peer: peerOf(socket), proxyPeer: null });
    else this.#identify = createClientIdentifier(tls.ca, proxyCa);
  }

  behind(host: string, port: number): BackendConnection | undefined {
    return this.#backendConnections.get(`${host}:${port}`);
  }

  async destroy(): Promise<void> {
    this.#closed = true;
    const closed = [...this.#sockets].map((socket) =>
      new Promise<void>((resolve) => void socket.once("close", resolve))
    );
    for (const socket of [...this.#sockets]) socket.destroy();
    await Promise.all(closed);
  }

  accept(socket: TLSSocket): void {
    if (this.#closed) return void socket.destroy(); // The listener closed during the handshake.
    this.#track(socket);
    const flow = takeFlowControl(socket);
    if (socket.alpnProtocol === "h2") {
      const served = this.#options.serveHttp2(socket, this.#callerOf(socket));
      this.#http2.set(socket, served);
      if (this.#draining) served.announceEnd();
      return void socket.on("close", () => this.#http2.delete(socket));
    }
    flow.stop();
    const times = new ConnectionTimeouts(this.#options.time, () => socket.destroy());
    socket.once("close", () => times.release());
    void readInitialBytes(socket, flow).then((begun) => {
      if (begun === null || socket.destroyed) return void socket.destroy();
      if (begun.upgrade === null) return this.#dialBackend({ socket, flow, times }, maxBackendDials, begun.bytes);
      times.release();
      this.#options.onUpgrade(socket, flow, { ...begun, upgrade: begun.upgrade }, this.#callerOf(socket));
    });
  }

  #callerOf(socket: TLSSocket): Caller {
    const remoteAddress = (socket.remoteAddress ?? "").replace(/^::ffff:/, "");
    return { ...this.#identify(socket), remoteAddress };
  }

  /**
   * Sends GOAWAY to HTTP/2 clients and waits briefly for them to disconnect, while still serving their open requests.
   * Closing immediately would reset in-flight requests, and clients could not tell that these are safe to retry.
   * @param handshaking clients still in the TLS handshake, which may already have sent a request
   */
  async drain(handshaking: readonly Socket[]): Promise<void> {
    this.#draining = true;
    const gone = [...this.#http2.keys(), ...handshaking].map((socket) =>
      new Promise((resolve) => socket.once("close", resolve))
    );
    for (const served of this.#http2.values()) served.announceEnd();
    const timeout = Promise.withResolvers<void>();
    const timer = setTimeout(timeout.resolve, drainMs);
    await Promise.race([Promise.all(gone), timeout.promise]);
    clearTimeout(timer);
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("close", () => this.#sockets.delete(socket));
  }

  #quarantined(source: string): boolean {
    const now = performance.now();
    for (const [old, endedAt] of this.#quarantine) {
      if (now - endedAt < sourceQuarantineMs) break;
      this.#quarantine.delete(old);
    }
    return this.#quarantine.has(source) || this.#backendConnections.has(source);
  }

  #dialBackend(client: Client, triesLeft: number, begun: Uint8Array): void {
    const { socket } = client;
    const localAddress = this.#hasLoopbackRange ? randomSourceHost() : "127.0.0.1";
    const backend = connect({ port: this.#options.backPort, host: "127.0.0.1", localAddress, allowHalfOpen: true });
    this.#track(backend);
    const onEarlyClose = (): void => void backend.destroy();
    socket.once("close", onEarlyClose);
    backend.on("error", () => socket.destroy());
    backend.once("connect", () => {
      const port = backend.localPort;
      if (port === undefined || socket.destroyed) return void (backend.destroy(), socket.destroy());
      const source = `${localAddress}:${port}`;
      if (this.#quarantined(source)) {
        socket.off("close", onEarlyClose);
        // Redial before closing this connection, or the kernel may assign the same source again.
        if (triesLeft > 0) this.#dialBackend(client, triesLeft - 1, begun);
        else socket.destroy();
        return void backend.destroy();
      }
      this.#join(client, backend, source, begun);
    });
  }

  #join(client: Client, back: Socket, source: string, begun: Uint8Array): void {
    const { socket, times } = client;
    back.setNoDelay(true);
    this.#backendConnections.set(source, { caller: this.#callerOf(socket), times });
    let upgrading: UpgradeRequestBytes | null = null;
    back.once("close", () => {
      this.#backendConnections.delete(source);
      this.#quarantine.set(source, performance.now());
      if (upgrading !== null && !socket.destroyed) {
        times.release();
        return this.#options.onUpgrade(socket, client.flow, upgrading, this.#callerOf(socket));
      }
      // Let the last response bytes flush, but disconnect a client that does not read them.
      if (socket.destroyed) return;
      let deadline = setTimeout(() => socket.destroy(), slowReaderMs);
      socket.once("close", () => clearTimeout(deadline));
      socket.end(() => {
        clearTimeout(deadline);
        if (!socket.destroyed) deadline = setTimeout(() => socket.destroy(), lingerMs);
      });
    });
    // On an upgrade, half-close the backend connection. The backend closes its side after its last response.
    pump(client, back, begun, (request) => {
      upgrading = request;
      back.end();
    });
    back.on("data", () => times.sent());
    back.on("end", () => void (upgrading === null && socket.end()));
    back.pipe(socket, { end: false });
  }
}

/**
 * Like `socket.pipe(back)`, but with working backpressure and close detection (see {@linkcode takeFlowControl}).
 * @param onUpgrade called with an upgrade request, on a paused socket, once all earlier requests have responses
 */
function pump(
  { socket, flow, times }: Client,
  back: Socket,
  begun: Uint8Array,
  onUpgrade: (request: UpgradeRequestBytes) => void,
): void {
  const splitter = new RequestSplitter();
  const onDrain = () => flow.start();
  const onEnd = () => void back.end();
  function onData(chunk: Uint8Array): void {
    times.received();
    take(chunk);
  }
  function take(chunk: Uint8Array): void {
    const { forward, upgrade } = splitter.push(chunk);
    if (forward.length > 0 && !back.write(forward)) flow.stop();
    if (upgrade === null) return;
    socket.off("data", onData).off("end", onEnd);
    back.off("drain", onDrain);
    flow.stop();
    times.afterAnswers(splitter.requests, () => onUpgrade(upgrade));
  }
  socket.on("data", onData).on("end", onEnd);
  back.on("drain", onDrain);
  flow.start();
  take(begun);
}

export async function startTlsProxy(options: TlsProxyOptions): Promise<TlsProxy> {
  const front = new TlsFront(options);
  const server = await listenTls({
    host: options.host,
    port: options.port,
    tls: options.proxyCa === undefined
      ? options.tls
      : { ...options.tls, ca: `${options.tls.ca.trimEnd()}\n${options.proxyCa}` },
    clientCertificates: options.clientCertificates ? "ask" : "none",
    alpn: ["h2", "http/1.1"],
    onConnection: (socket) => front.accept(socket),
  });
  return {
    port: server.port,
    behind: (host, port) => front.behind(host, port),
    stopAccepting: () => {
      server.close();
      return front.drain(server.greeting());
    },
    destroy: () => front.destroy(),
  };
}
