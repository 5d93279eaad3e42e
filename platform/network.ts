/** The network as interfaces: frames, HTTP, byte streams and datagrams. */

export interface PeerIdentity {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** The certificate's SHA-256, in hex. Simulated certificates have none. */
  readonly fingerprint?: string;
  /** When the certificate or one of its chain expires, in milliseconds since 1970. Simulated certificates have none. */
  readonly expiresAtMs?: number;
}

/** A certificate, its key and the CA to trust, all in PEM. */
export interface TlsIdentity {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/**
 * `unix:/path` or `tcp:host:port`. Port 0 picks a free port, which the listener's `address` reports. The simulator
 * accepts any name that a simulated host listens on.
 */
export type Address = string;

export class NetworkError extends Error {
  override readonly name = "NetworkError";
  /** True when the connection could not be opened: nothing was sent, so even a write may be tried elsewhere. */
  readonly notSent: boolean;
  readonly addressInUse: boolean;
  /** True when the peer or the link ended a connection early, so that another one may well work. */
  readonly dropped: boolean;
  /** The proxy that the environment names for a failed request, such as `HTTPS_PROXY=proxy.example:3128`. */
  readonly proxy: string | undefined;
  constructor(
    message?: string,
    options?: ErrorOptions & {
      notSent?: boolean;
      addressInUse?: boolean;
      dropped?: boolean;
      proxy?: string | undefined;
    },
  ) {
    super(message, options);
    this.proxy = options?.proxy;
    this.notSent = options?.notSent ?? false;
    this.addressInUse = options?.addressInUse ?? false;
    this.dropped = options?.dropped ?? false;
  }
}

/**
 * Carries length-prefixed frames in order, never partially. Frames in flight may be lost when the connection closes.
 * Set `onFrame` and `onClose` in the same tick in which you receive the connection.
 */
export interface FrameConnection {
  /** The verified client identity. It is null on the dialing side. */
  readonly peer: PeerIdentity | null;
  readonly remote: Address;
  onFrame: (frame: Uint8Array) => void;
  /** Called once, after the last frame; `error` is absent when either side closed on purpose. */
  onClose: (error?: Error) => void;
  /**
   * Queues `frame`, or drops it if closed. Frames sent in one microtask share a write.
   * @param mayWait allows the write to be delayed until all microtasks of this event loop turn have run
   */
  send(frame: Uint8Array, mayWait?: boolean): void;
  /** The queued bytes that the kernel has not accepted yet, which the caller must limit. A stalled peer is dropped. */
  readonly bufferedBytes: number;
  close(): void;
}

export interface Listener {
  readonly address: Address;
  close(): Promise<void>;
}

export interface FrameTransport {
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

/** Either end of a WebSocket. Set the callbacks in the same tick in which you receive the channel. */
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
  /** The client certificate if it was verified against `proxyCa`, in which case `peer` is null. */
  readonly proxyPeer?: PeerIdentity | null;
  readonly remoteAddress: string;
  /** Accepts a WebSocket upgrade. The handler must return `response` immediately. */
  upgradeWebSocket(request: Request, protocol: string): { response: Response; channel: WebSocketChannel };
  /**
   * Accepts an upgrade to any protocol with status 101 and these headers, and returns the raw connection. The handler
   * must return `response` immediately. It exists only for upgrade requests over TLS, and never in the simulator.
   */
  upgradeBytes?(headers: Headers): { response: Response; connection: ByteConnection };
}

/** Handles an HTTP request. A client's disconnect is signalled only by `cancel()` on a streamed response body. */
export type HttpHandler = (request: Request, context: RequestContext) => Response | Promise<Response>;

export interface HttpServeOptions {
  readonly address: Address;
  /**
   * Omit for plain HTTP. `clientCertificates` requests an optional client certificate, verified against `ca`. `proxyCa`
   * is the front proxy's CA, whose clients are reported as `proxyPeer`; the simulator ignores it.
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

export interface UpgradeResponse {
  readonly status: number;
  readonly headers: Headers;
  /** The upgraded connection if the status is 101, and otherwise null. */
  readonly connection: ByteConnection | null;
  /** The start of the response body if the upgrade was rejected. */
  readonly text: string;
}

/** An HTTP client for any number of concurrent requests and watches. It opens more connections as needed. */
export interface HttpClient {
  /** Like the standard `fetch`, for absolute URLs. Rejects with {@linkcode NetworkError} if there is no response. */
  fetch(url: string, init?: RequestInit): Promise<Response>;
  webSocket(url: string, options: { protocols: string[]; headers?: Record<string, string> }): Promise<WebSocketChannel>;
  /**
   * Sends a request with an `Upgrade` header on a new connection. Resolves with a response of any status, or rejects
   * with {@linkcode NetworkError} if there is none. The simulator does not implement it.
   */
  upgrade?(url: string, options: UpgradeOptions): Promise<UpgradeResponse>;
  /**
   * Sends a GET that the server accepts with a `FramesResponse`, and passes the resulting connection to `accept`. It is
   * one stream of the HTTP/2 connection, so only clients with `http2: "only"` support it. Rejects with
   * {@linkcode NetworkError} after any other response.
   */
  openFrames?(
    url: string,
    headers: Record<string, string>,
    accept: (connection: FrameConnection) => void,
  ): Promise<void>;
  /**
   * Sends a PING on an open HTTP/2 connection to the server of `url`, which costs both sides less than a request.
   * Resolves with false if that proves nothing: there is no such connection, or it closes. Rejects when `signal` aborts.
   */
  ping?(url: string, signal: AbortSignal): Promise<boolean>;
  close(): void;
}

/** The address and trusted CA of a user-configured server, such as a webhook. */
export interface HttpsTarget {
  readonly url: string;
  /** The CA certificates to trust, in PEM. Default: the system roots. */
  readonly ca?: string;
  /** The caller's certificate and key, in PEM. */
  readonly identity?: { readonly cert: string; readonly key: string };
  /** Connects here instead of to the URL's host. The certificate must still match the URL's host. */
  readonly via?: { readonly hostname: string; readonly port: number };
  readonly signal: AbortSignal;
}

export interface HttpsPost extends HttpsTarget {
  /** JSON. */
  readonly body: string;
  /** The value of the Authorization header, if any. */
  readonly authorization?: string;
  /** The W3C Trace Context header to propagate, if any. */
  readonly traceparent?: string;
}

/** One request to an extension apiserver or a pod. Pods may also be called over plain HTTP. */
export interface HttpsCall extends HttpsTarget {
  readonly method: string;
  /** Lower-case names and latin1 values. A repeated name is sent as separate lines, not joined with a comma. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: Uint8Array | null;
  readonly insecure?: boolean;
  /** Accepts the malformed responses that Go's client accepts. A proxy must not, because it passes them on. */
  readonly lenient?: boolean;
  /** The local address to connect from. By default the kernel chooses. */
  readonly from?: string | undefined;
}

/** A protocol upgrade request to an extension apiserver. Its headers must include `upgrade`. */
export type HttpsUpgrade = Omit<HttpsCall, "body">;

/** Resolves with a response of any status, or rejects with {@linkcode NetworkError} if there is none. */
export type UpgradeHttps = (call: HttpsUpgrade) => Promise<UpgradeResponse>;

/** Like {@linkcode PostHttps}, but streams the response body. Cancelling the body closes the connection. */
export type CallHttps = (call: HttpsCall) => Promise<Response>;

/** Resolves with a response of any status, or rejects if there is none. It never follows redirects. */
export type PostHttps = (post: HttpsPost) => Promise<Response>;

export interface HttpClientOptions {
  readonly tls?: Partial<TlsIdentity>;
  /**
   * Whether to offer HTTP/2 by ALPN (default true). `only` selects a cheaper client, whose requests share dials and
   * writes, for servers known to support HTTP/2. That client has no proxies, redirects or decompression, and trusts
   * only `tls.ca`.
   */
  readonly http2?: boolean | "only";
  /** Never use a proxy. Loopback addresses never do. */
  readonly direct?: boolean;
  /**
   * Settings from a kubeconfig. With them, even if there are none, `fetch` uses HTTP/1.1 and Go's rules for certificates
   * and proxies. WebSockets and the simulator ignore them.
   */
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
  /** Writes all of `bytes`. */
  write(bytes: Uint8Array): Promise<void>;
  closeWrite(): Promise<void>;
  close(): void;
}

export interface StreamListener extends Listener {
  /** Releases the address, but leaves accepted connections open. */
  stopAccepting(): Promise<void>;
}

export interface Streams {
  /** @param options.from the local IP address of a TCP connection. The simulator's hosts have only one. */
  dial(address: Address, options?: { signal?: AbortSignal; from?: string }): Promise<ByteConnection>;
  /** Rejects with `addressInUse` if it is taken. @param options.reusePort shares it among processes (SO_REUSEPORT) */
  listen(
    address: Address,
    options: { reusePort?: boolean },
    accept: (connection: ByteConnection) => void,
  ): Promise<StreamListener>;
}

export interface DatagramAddress {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
}

export interface DatagramSocket {
  readonly address: DatagramAddress;
  /** Sends a copy of `datagram`. It is silently dropped if it exceeds 65,507 bytes or the queue is full. */
  send(datagram: Uint8Array, to: DatagramAddress): void;
  /** Closes the socket. Datagrams that were sent before may be lost, and nothing is received afterwards. */
  close(): Promise<void>;
}

/** UDP: each datagram arrives whole, or not at all; in any order. */
export interface Datagrams {
  /**
   * Binds a UDP socket exclusively; port 0 picks a free port. Rejects with `addressInUse` if the address is taken.
   * @param receive called with each datagram, which it may keep, and its sender
   */
  bind(
    address: DatagramAddress,
    receive: (datagram: Uint8Array, from: DatagramAddress) => void,
  ): Promise<DatagramSocket>;
}

export interface Network {
  readonly frames: FrameTransport;
  readonly http: Http;
  readonly streams: Streams;
  readonly datagrams: Datagrams;
}
