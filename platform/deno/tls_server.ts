import type { Socket } from "node:net";
import {
  createServer,
  type DetailedPeerCertificate,
  type PeerCertificate,
  type Server,
  type TlsOptions,
  type TLSSocket,
} from "node:tls";
import { handshakeTimeoutMs } from "../limits.ts";
import { NetworkError, type PeerIdentity, type TlsIdentity } from "../mod.ts";

/** Options for a node:tls server. Deno's own cannot request client certificates (denoland/deno#26825). */
export interface TlsServerOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: TlsIdentity;
  /** Without a certificate signed by `tls.ca`, `require` rejects a client and `ask` treats it as anonymous. */
  readonly clientCertificates: "none" | "ask" | "require";
  readonly alpn?: readonly string[];
  readonly onConnection: (socket: TLSSocket) => void;
}

export interface TlsServer {
  readonly host: string;
  readonly port: number;
  /** Stops accepting. */
  close(): void;
  /** Returns the accepted connections that are still in the TLS handshake. Each emits `close` eventually. */
  greeting(): readonly Socket[];
}

function texts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}

/** Returns the verified client's subject, or null. The subject is readable even if `authorized` is false. */
export function peerOf(socket: TLSSocket): PeerIdentity | null {
  if (socket.authorized !== true) return null;
  const leaf = socket.getPeerCertificate(true);
  const identity = identityOf(leaf);
  return identity && { ...identity, expiresAtMs: endOfChain(leaf) };
}

/** Returns the earliest expiry in a verified chain. An issuer that has already expired was not used to verify it. */
function endOfChain(leaf: DetailedPeerCertificate): number {
  const chain = new Set([leaf]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  const ends = [...chain].map((each) => Date.parse(each.valid_to));
  return Math.min(...ends.filter((end, i) => i === 0 || end > Date.now()));
}

/** Returns the identity in a verified certificate, or null if it has no common name. */
export function identityOf(certificate: PeerCertificate): PeerIdentity | null {
  const subject: unknown = certificate?.subject;
  if (typeof subject !== "object" || subject === null) return null;
  const commonName = "CN" in subject ? texts(subject.CN)[0] : undefined;
  if (commonName === undefined) return null;
  const fingerprint = certificate.fingerprint256.replaceAll(":", "").toLowerCase();
  const organizations = "O" in subject ? texts(subject.O) : [];
  return { commonName, organizations, fingerprint, expiresAtMs: Date.parse(certificate.valid_to) };
}

/** Stops and restarts the delivery of a socket's data. */
export interface FlowControl {
  stop(): void;
  start(): void;
}

interface Handle {
  readStart(): void;
  readStop(): void;
}

/** Returns the native TCP handle under a TLS socket, or null if this Deno version stores it elsewhere. */
function tcpHandle(socket: TLSSocket): Handle | null {
  const parent: unknown = Reflect.get(socket, "_parent");
  const handle: unknown = typeof parent === "object" && parent !== null ? Reflect.get(parent, "_handle") : null;
  if (typeof handle !== "object" || handle === null) return null;
  const start = Reflect.get(handle, "readStart");
  const stop = Reflect.get(handle, "readStop");
  if (typeof start !== "function" || typeof stop !== "function") return null;
  return { readStart: () => void start.call(handle), readStop: () => void stop.call(handle) };
}

/**
 * Provides backpressure for a TLS socket. In Deno 2.9.6 a paused TLS socket keeps buffering without limit, and may then
 * never emit `end` or `close`. So this stops it from pausing itself, and pauses the underlying TCP handle instead. Call
 * it in the same tick in which the socket is created.
 */
export function takeFlowControl(socket: TLSSocket): FlowControl {
  const state: unknown = Reflect.get(socket, "_readableState");
  const handle = tcpHandle(socket);
  if (handle === null || typeof state !== "object" || state === null) {
    return { stop: () => void socket.pause(), start: () => void socket.resume() };
  }
  Reflect.set(state, "highWaterMark", Infinity);
  return {
    stop: () => handle.readStop(),
    start() {
      if (!socket.destroyed) handle.readStart();
    },
  };
}

/**
 * Works around a leak in Deno 2.9.6: with an `SNICallback`, the native side of a socket that ends before a certificate
 * is chosen keeps a strong reference to its handle. This points that reference at an empty object.
 */
function releaseHandle(socket: TLSSocket): void {
  for (const key of Object.getOwnPropertySymbols(socket)) {
    const handle: { setHandle?(handle: object): void } | null | undefined = Reflect.get(socket, key);
    handle?.setHandle?.({});
  }
}

/**
 * Creates a TLS server with a handshake timeout that frees abandoned handshakes immediately. Deno 2.9.6 would retain
 * each such socket until its own timeout, and with `allowHalfOpen` also the descriptor.
 * @returns the server, and a function that lists the TCP sockets still in the handshake
 */
export function createTlsServer(
  options: TlsOptions,
  onConnection: (socket: TLSSocket) => void,
): { server: Server; greeting(): Socket[] } {
  const deadlines = new Map<Socket, ReturnType<typeof setTimeout>>();
  function forget(tcp: Socket): void {
    clearTimeout(deadlines.get(tcp));
    deadlines.delete(tcp);
  }
  const server = createServer(options, (socket) => {
    forget(Reflect.get(socket, "_parent"));
    socket.allowHalfOpen = true;
    onConnection(socket);
  });
  // Disable the built-in timeout. Passing 0 as an option would select the default.
  Reflect.set(server, "_handshakeTimeout", 0);
  server.on("connection", (tcp: Socket) => {
    deadlines.set(tcp, setTimeout(() => tcp.destroy(), handshakeTimeoutMs));
    tcp.once("close", () => forget(tcp));
  });
  server.on("tlsClientError", (_error: Error, socket: TLSSocket) => releaseHandle(socket.destroy()));
  return { server, greeting: () => [...deadlines.keys()] };
}

export function listenTls(options: TlsServerOptions): Promise<TlsServer> {
  const { server, greeting } = createTlsServer({
    key: options.tls.key,
    cert: options.tls.cert,
    ca: options.tls.ca,
    requestCert: options.clientCertificates !== "none",
    rejectUnauthorized: options.clientCertificates === "require",
    ALPNProtocols: [...(options.alpn ?? [])],
  }, (socket: TLSSocket) => {
    socket.on("error", () => socket.destroy());
    if (options.clientCertificates === "require" && socket.authorized !== true) return void socket.destroy();
    socket.setNoDelay(true);
    options.onConnection(socket);
  });
  return new Promise((resolve, reject) => {
    function onError(error: Error): void {
      reject(new NetworkError(`Cannot listen on ${options.host}:${options.port}: ${error.message}`, { cause: error }));
    }
    server.once("error", onError);
    server.listen(options.port, options.host, () => {
      server.off("error", onError);
      server.on("error", () => {});
      const address = server.address();
      const port = typeof address === "object" && address !== null ? address.port : options.port;
      resolve({ host: options.host, port, close: () => void server.close(), greeting });
    });
  });
}
