/** The network as interfaces: frames, HTTP, byte streams and datagrams. */

/** The subject of a verified client certificate. */
export interface PeerIdentity {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** The certificate's SHA-256, in hex. Simulated certificates have none. */
  readonly fingerprint?: string;
}

/** PEM texts. */
export interface TlsIdentity {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/**
 * `unix:/path`, `tcp:host:port`. Port 0 asks for any; the listener's `address` tells which.
 * The simulator accepts any name that a simulated host listens on.
 */
export type Address = string;

export class NetworkError extends Error {
  override readonly name = "NetworkError";
  /** True when the connection could not be opened: nothing was sent, so even a write may be tried elsewhere. */
  readonly notSent: boolean;
  /** True when an address could not be bound because somebody else has it. */
  readonly addressInUse: boolean;
  constructor(message?: string, options?: ErrorOptions & { notSent?: boolean; addressInUse?: boolean }) {
    super(message, options);
    this.notSent = options?.notSent ?? false;
    this.addressInUse = options?.addressInUse ?? false;
  }
}

/**
 * Length-prefixed frames, in order, each whole or not at all; everything may be lost when the connection closes.
 * Set `onFrame` and `onClose` in the same turn in which the connection was handed over.
 */
export interface FrameConnection {
  /** Null on the dialling side: the server's certificate is checked against its name, not read. */
  readonly peer: PeerIdentity | null;
  readonly remote: Address;
  onFrame: (frame: Uint8Array) => void;
  /** Called once, after the last frame; `error` is absent when either side closed on purpose. */
  onClose: (error?: Error) => void;
  /**
   * Queues `frame`; frames sent in one microtask leave in one write. Silently dropped after close.
   * @param mayWait it may wait for another frame until this turn of the event loop has run all its microtasks
   */
  send(frame: Uint8Array, mayWait?: boolean): void;
  /** Bytes queued and not yet taken by the kernel. The caller bounds it. A peer that stops reading is disconnected. */
  readonly bufferedBytes: number;
  close(): void;
}

export interface Listener {
  readonly address: Address;
  /** Stops accepting, closes what was accepted. */
  close(): Promise<void>;
}

export interface Frames {
  dial(
    address: Address,
    options: { tls?: TlsIdentity; serverName?: string; signal?: AbortSignal },
  ): Promise<FrameConnection>;
  /** With `tls`, clients must show a certificate signed by `tls.ca`. A unix socket is made with mode 0600. */
  listen(
    address: Address,
    options: { tls?: TlsIdentity },
    accept: (connection: FrameConnection) => void,
  ): Promise<Listener>;
}

/** A WebSocket, either end. Set the callbacks in the same turn in which the channel was handed over. */
export interface WebSocketChannel {
  /** The sub-protocol agreed on, or "". */
  readonly protocol: string;
  onMessage: (data: Uint8Array | string) => void;
  onClose: (code: number, reason: string) => void;
  send(data: Uint8Array | string): void;
  readonly bufferedBytes: number;
  close(code?: number, reason?: string): void;
}

export interface RequestContext {
  /** The verified client certificate, or null. */
  readonly peer: PeerIdentity | null;
  /** The verified certificate of a client of `proxyCa`, which is never `peer`; absent or null: it is none. */
  readonly proxyPeer?: PeerIdentity | null;
  /** IP address of the other end. */
  readonly remoteAddress: string;
  /** Answers the upgrade; return `response` from the handler at once. */
  upgradeWebSocket(request: Request, protocol: string): { response: Response; channel: WebSocketChannel };
  /**
   * Answers an upgrade to any protocol, 101 with these headers, and hands the bytes over; return `response` from the
   * handler at once. There only for the first request of a TLS connection, and only when that asks to be upgraded;
   * the simulator, whose connections carry messages, has none.
   */
  upgradeBytes?(headers: Headers): { response: Response; connection: ByteConnection };
}

/** A streamed body's `cancel()` is the only sign that the client has gone. */
export type HttpHandler = (request: Request, context: RequestContext) => Response | Promise<Response>;

export interface HttpServeOptions {
  readonly address: Address;
  /**
   * Absent: plain HTTP. `clientCertificates`: ask for one, verify against `ca` when shown (never required). `proxyCa`: a
   * second authority, whose clients are told apart from those of `ca`; the simulator knows none.
   */
  readonly tls?: TlsIdentity & { readonly clientCertificates: boolean; readonly proxyCa?: string };
  readonly handler: HttpHandler;
}

export interface HttpListener extends Listener {
  /** `https://127.0.0.1:6443`, without a trailing slash. */
  readonly url: string;
}

export interface UpgradeOptions {
  readonly method: string;
  readonly headers: Headers;
  readonly signal?: AbortSignal;
}

export interface UpgradeAnswer {
  readonly status: number;
  readonly headers: Headers;
  /** The bytes after a 101; null for every other status. */
  readonly connection: ByteConnection | null;
  /** The first bytes of a refusal's body. */
  readonly text: string;
}

/** One client serves any number of requests and watches at once: it opens further HTTP/2 connections as they fill up. */
export interface HttpClient {
  /** As the web's fetch, absolute URL. Rejects with {@linkcode NetworkError} when no response came. */
  fetch(url: string, init?: RequestInit): Promise<Response>;
  webSocket(url: string, options: { protocols: string[]; headers?: Record<string, string> }): Promise<WebSocketChannel>;
  /**
   * Asks for another protocol on a connection of its own, with `Upgrade` among the headers. Resolves with the answer,
   * whatever it is; rejects with {@linkcode NetworkError} when none came. The simulator has none.
   */
  upgrade?(url: string, options: UpgradeOptions): Promise<UpgradeAnswer>;
  close(): void;
}

/** The address and the trusted CA of a server that the cluster's users name. */
export interface HttpsTarget {
  readonly url: string;
  /** The roots to trust, PEM; absent: the system's. */
  readonly ca?: string;
  /** Where to connect, when not to the URL's host, whose certificate it must show all the same. */
  readonly via?: { readonly hostname: string; readonly port: number };
  readonly signal: AbortSignal;
}

/** One request to a webhook. */
export interface HttpsPost extends HttpsTarget {
  /** JSON. */
  readonly body: string;
  /** The trace that it is part of (W3C Trace Context); absent: none. */
  readonly traceparent?: string;
}

/** One request to an extension apiserver, or to a pod, which may also be asked without TLS. */
export interface HttpsCall extends HttpsTarget {
  readonly method: string;
  /**
   * Lower-case names; one that comes twice is sent as two lines, which is not the same as one with a comma. Values are
   * bytes, a character each.
   */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: Uint8Array | null;
  /** The caller's certificate and key, in PEM. */
  readonly identity?: { readonly cert: string; readonly key: string };
  /** True: any certificate will do. */
  readonly insecure?: boolean;
}

/** One request to an extension apiserver that asks for another protocol, with `upgrade` among the headers. */
export type HttpsUpgrade = Omit<HttpsCall, "body">;

/** Resolves with whatever was answered; rejects with {@linkcode NetworkError} when nothing was. */
export type UpgradeHttps = (call: HttpsUpgrade) => Promise<UpgradeAnswer>;

/** As {@linkcode PostHttps}; the response's body streams, and cancelling it ends the connection. */
export type CallHttps = (call: HttpsCall) => Promise<Response>;

/** Resolves with whatever was answered; never follows a redirect. Rejects when no response came. */
export type PostHttps = (post: HttpsPost) => Promise<Response>;

export interface HttpClientOptions {
  /** The client certificate, and the CA to trust. */
  readonly tls?: Partial<TlsIdentity>;
  /**
   * Offer h2 by ALPN (default true). `only` is cheaper, for servers that are known to speak it: requests share one dial and
   * their writes. It uses no proxy, follows no redirect, decompresses nothing, and trusts `tls.ca` alone.
   */
  readonly http2?: boolean | "only";
  /** Never use a proxy. Loopback addresses never do. */
  readonly direct?: boolean;
  /** Settings of a user's kubeconfig. With any, `fetch` speaks HTTP/1.1; WebSockets and the simulator ignore them. */
  readonly overrides?: HttpOverrides;
}

export interface HttpOverrides {
  /** The name that the server's certificate must have, in place of the URL's host. */
  readonly serverName?: string;
  readonly skipVerify?: boolean;
  /** `http://`, `https://` or `socks5://`. */
  readonly proxyUrl?: string;
  /** Added to every request. A list is sent as repeated fields, which `fetch` would join. */
  readonly headers?: Readonly<Record<string, string | string[]>>;
}

export interface Http {
  serve(options: HttpServeOptions): Promise<HttpListener>;
  client(options: HttpClientOptions): HttpClient;
}

/** A byte stream (TCP), for the service proxy and the balancer. */
export interface ByteConnection {
  readonly remote: Address;
  /** Null at the end of the stream. */
  read(into: Uint8Array): Promise<number | null>;
  /** Writes all. */
  write(bytes: Uint8Array): Promise<void>;
  closeWrite(): Promise<void>;
  close(): void;
}

export interface StreamListener extends Listener {
  /** Gives the address back; what was accepted goes on. */
  stopAccepting(): Promise<void>;
}

export interface Streams {
  /** @param options.from the local IP address of a TCP connection. The simulator's hosts have only one. */
  dial(address: Address, options?: { signal?: AbortSignal; from?: string }): Promise<ByteConnection>;
  /**
   * `NetworkError` with `addressInUse` when somebody else has the address.
   * @param options.reusePort several processes may share it, if all say so
   */
  listen(
    address: Address,
    options: { reusePort?: boolean },
    accept: (connection: ByteConnection) => void,
  ): Promise<StreamListener>;
}

/** One end of a datagram's way. */
export interface DatagramAddress {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
}

/** A bound UDP socket. */
export interface DatagramSocket {
  readonly address: DatagramAddress;
  /** Takes a copy. A datagram that is too long (65,507 bytes fit) or finds the queue full is dropped, as by a network. */
  send(datagram: Uint8Array, to: DatagramAddress): void;
  /** Closes the socket. Datagrams that were sent before may be lost, and nothing is received afterwards. */
  close(): Promise<void>;
}

/** UDP: each datagram arrives whole, or not at all; in any order. */
export interface Datagrams {
  /**
   * Port 0 asks for any. Nobody else can bind the address meanwhile: `NetworkError` with `addressInUse`.
   * @param receive gets each datagram, which it may keep, and who sent it
   */
  bind(
    address: DatagramAddress,
    receive: (datagram: Uint8Array, from: DatagramAddress) => void,
  ): Promise<DatagramSocket>;
}

export interface Network {
  readonly frames: Frames;
  readonly http: Http;
  readonly streams: Streams;
  readonly datagrams: Datagrams;
}
