import { connect, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { drainMs, lingerMs, maxBackDials, slowReaderMs, sourceQuarantineMs } from "../limits.ts";
import type { TlsIdentity } from "../mod.ts";
import { type Caller, type Identified, identifyBy } from "./authorities.ts";
import { RequestSplitter } from "./request_splitter.ts";
import { RequestTimes, type Time } from "./request_times.ts";
import { type FlowControl, listenTls, peerOf, takeFlowControl } from "./tls_server.ts";
import { type Beginning, readBeginning } from "./upgraded.ts";

/** The front's record of one back connection. */
export interface Behind {
  readonly caller: Caller;
  readonly times: RequestTimes;
}

export interface Front {
  readonly port: number;
  /** Finds the client behind a source address; undefined for a connection that the front did not make. */
  behind(sourceHost: string, sourcePort: number): Behind | undefined;
  /** Stops accepting; what is open stays open. */
  stopAccepting(): Promise<void>;
  /** Ends every connection; resolves when all have gone. */
  destroy(): Promise<void>;
}

export interface FrontOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: TlsIdentity;
  readonly clientCertificates: boolean;
  /** A second authority, whose clients are `proxyPeer`. */
  readonly proxyCa?: string;
  /** The plain server on 127.0.0.1, for HTTP/1.1. */
  readonly backPort: number;
  readonly time: Time;
  /** Takes a connection on which a request asks to be upgraded; the front keeps none of it but its end. */
  readonly onUpgrade: (socket: TLSSocket, flow: FlowControl, begun: Upgrading, caller: Caller) => void;
  /** Serves a connection on which HTTP/2 was agreed; the result takes no more requests when told so. */
  readonly serveHttp2: (socket: TLSSocket, caller: Caller) => { announceEnd(): void };
}

/** One connection of HTTP/1.1. */
interface Client {
  readonly socket: TLSSocket;
  readonly flow: FlowControl;
  readonly times: RequestTimes;
}

export type Upgrading = Beginning & { readonly upgrade: NonNullable<Beginning["upgrade"]> };

/**
 * Any address of 127/8 will do to dial from on Linux. One of 2^24 at random: another local process cannot have placed a
 * request in the back server's queue that comes, as it seems, from the connection that we are about to make.
 */
function sourceHost(): string {
  if (Deno.build.os !== "linux") return "127.0.0.1";
  const [a, b, c] = crypto.getRandomValues(new Uint8Array(3));
  return `127.${a}.${b}.${Math.min(254, Math.max(1, c ?? 1))}`;
}

/**
 * Ends TLS with node:tls. HTTP/2 is then served on the socket itself. The bytes of HTTP/1.1 are piped to a plain
 * Deno.serve in the same process: Deno.serve neither asks for client certificates nor sets TCP_NODELAY under TLS.
 *
 * The back server learns who is calling by where the back connection comes from. Invariant: a source (address and port)
 * stands for at most one caller, from before its first byte until its connection has ended, and for nobody else for a
 * while after that.
 */
class TlsFront {
  readonly #options: FrontOptions;
  readonly #identify: (socket: TLSSocket) => Identified;
  readonly #behind = new Map<string, Behind>();
  /** Sources whose connection has ended, and when, oldest first. */
  readonly #quarantine = new Map<string, number>();
  readonly #sockets = new Set<Socket>();
  readonly #http2 = new Map<TLSSocket, { announceEnd(): void }>();
  #draining = false;
  #closed = false;

  constructor(options: FrontOptions) {
    this.#options = options;
    const { clientCertificates, proxyCa, tls } = options;
    if (!clientCertificates) this.#identify = () => ({ peer: null, proxyPeer: null });
    else if (proxyCa === undefined) this.#identify = (socket) => ({ peer: peerOf(socket), proxyPeer: null });
    else this.#identify = identifyBy(tls.ca, proxyCa);
  }

  behind(host: string, port: number): Behind | undefined {
    return this.#behind.get(`${host}:${port}`);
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
    if (this.#closed) return void socket.destroy(); // its handshake was under way
    this.#track(socket);
    const flow = takeFlowControl(socket);
    if (socket.alpnProtocol === "h2") {
      const served = this.#options.serveHttp2(socket, this.#callerBehind(socket));
      this.#http2.set(socket, served);
      if (this.#draining) served.announceEnd();
      return void socket.on("close", () => this.#http2.delete(socket));
    }
    flow.stop();
    const times = new RequestTimes(this.#options.time, () => socket.destroy());
    socket.once("close", () => times.release());
    void readBeginning(socket, flow).then((begun) => {
      if (begun === null || socket.destroyed) return void socket.destroy();
      if (begun.upgrade === null) return this.#dialBack({ socket, flow, times }, maxBackDials, begun.bytes);
      times.release();
      this.#options.onUpgrade(socket, flow, { ...begun, upgrade: begun.upgrade }, this.#callerBehind(socket));
    });
  }

  #callerBehind(socket: TLSSocket): Caller {
    const remoteAddress = (socket.remoteAddress ?? "").replace(/^::ffff:/, "");
    return { ...this.#identify(socket), remoteAddress };
  }

  /**
   * Tells HTTP/2 clients to go elsewhere, and waits a moment until they have; what they have asked for is still answered.
   * Closing at once would reset a connection on which a request is just coming, and its client would never hear that
   * nobody has looked at it.
   * @param greeting clients that are still in their handshake: they too may have sent a request already
   */
  async drain(greeting: readonly Socket[]): Promise<void> {
    this.#draining = true;
    const gone = [...this.#http2.keys(), ...greeting].map((socket) =>
      new Promise((resolve) => socket.once("close", resolve))
    );
    for (const served of this.#http2.values()) served.announceEnd();
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, drainMs);
    await Promise.race([Promise.all(gone), late.promise]);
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
    return this.#quarantine.has(source) || this.#behind.has(source);
  }

  #dialBack(client: Client, triesLeft: number, begun: Uint8Array): void {
    const { socket } = client;
    const localAddress = sourceHost();
    const back = connect({ port: this.#options.backPort, host: "127.0.0.1", localAddress, allowHalfOpen: true });
    this.#track(back);
    const onEarlyClose = (): void => void back.destroy();
    socket.once("close", onEarlyClose);
    back.on("error", () => socket.destroy());
    back.once("connect", () => {
      const port = back.localPort;
      if (port === undefined || socket.destroyed) return void (back.destroy(), socket.destroy());
      const source = `${localAddress}:${port}`;
      if (this.#quarantined(source)) {
        socket.off("close", onEarlyClose);
        // Dialled before this one is dropped, or the kernel may well hand out the same source again.
        if (triesLeft > 0) this.#dialBack(client, triesLeft - 1, begun);
        else socket.destroy();
        return void back.destroy();
      }
      this.#join(client, back, source, begun);
    });
  }

  #join(client: Client, back: Socket, source: string, begun: Uint8Array): void {
    const { socket, times } = client;
    back.setNoDelay(true);
    this.#behind.set(source, { caller: this.#callerBehind(socket), times });
    let upgrading: Upgrading | null = null;
    back.once("close", () => {
      this.#behind.delete(source);
      this.#quarantine.set(source, performance.now());
      if (upgrading !== null && !socket.destroyed) {
        times.release();
        return this.#options.onUpgrade(socket, client.flow, upgrading, this.#callerBehind(socket));
      }
      // The server's last bytes may still be on their way to the client. A client that does not read them is cut off.
      if (socket.destroyed) return;
      let deadline = setTimeout(() => socket.destroy(), slowReaderMs);
      socket.once("close", () => clearTimeout(deadline));
      socket.end(() => {
        clearTimeout(deadline);
        if (!socket.destroyed) deadline = setTimeout(() => socket.destroy(), lingerMs);
      });
    });
    // The back server closes its end in turn: by then all of its responses are on their way to the client.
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
 * As `socket.pipe(back)`, which would neither hold the client back nor always see it go: {@linkcode takeFlowControl}.
 * @param onUpgrade gets a request that asks for one when those before it are answered; the socket is stopped then
 */
function pump(
  { socket, flow, times }: Client,
  back: Socket,
  begun: Uint8Array,
  onUpgrade: (request: Upgrading) => void,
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

export async function openFront(options: FrontOptions): Promise<Front> {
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
