import { alignedDelayMs } from "../base/aligned_delay.ts";
import { serverInstanceHeader } from "../api/instance.ts";
import type {
  Clock,
  HttpClient,
  HttpOverrides,
  Log,
  Metrics,
  Network,
  Random,
  Timers,
  TlsIdentity,
} from "../platform/mod.ts";
import { NetworkError } from "../platform/mod.ts";
import { bufferedResponse, BytesResponse, readWholeBody } from "../platform/bytes_response.ts";
import { must } from "../base/assert.ts";
import { copyIfShared } from "../base/bytes.ts";
import { errorMessage } from "../base/errors.ts";
import { omitUndefined } from "../base/objects.ts";
import { canBeCarried } from "./batching.ts";
import { TransportError, wasNotSent } from "./errors.ts";
import { hedge } from "./hedging.ts";
import * as limits from "./limits.ts";
import { mayResend, readWithProgress, remoteRetryAfterMs } from "./remote.ts";
import { type RequestMetrics, requestMetricsForHost } from "./request_metrics.ts";
import type { Transport } from "./types.ts";
import { WriteStream } from "./write_stream.ts";

export interface TransportOptions {
  /** The base URLs (`https://host:port`) of interchangeable apiservers. */
  readonly endpoints: readonly string[];
  readonly tls?: Partial<TlsIdentity>;
  readonly overrides?: HttpOverrides;
  /** Sent as a bearer token, unless a call has its own Authorization header. */
  readonly token?: string;
  /** Returns the bearer token for each request. Overrides `token`. */
  readonly currentToken?: () => Promise<string | undefined>;
  /** Called after a 401 with `remote`. If `currentToken` then returns another token, the request is sent once more. */
  readonly onUnauthorized?: (token: string | undefined) => void;
  /** With `remote`, returns the certificate that replaces that of `tls`, if any. A new one closes all connections. */
  readonly currentIdentity?: () => Promise<Pick<TlsIdentity, "cert" | "key"> | undefined>;
  /**
   * Treats the link as kubectl does: asks for gzip, sets no limit on a response that makes progress, and repeats a
   * request up to ten times after a broken connection or a Retry-After. A kubeconfig sets it. Default false.
   */
  readonly remote?: boolean;
  /** Keeps a `remote` transport from asking for gzip. Default false. */
  readonly disablesCompression?: boolean;
  /** With `remote` and no `requestTimeoutMs`, a request fails after this long without progress. Defaults to 65 s. */
  readonly stallTimeoutMs?: number;
  /** How long an apiserver with silent watches may take to answer a probe. Defaults to 3 s, and 15 s with `remote`. */
  readonly probeTimeoutMs?: number;
  /** Whether to offer HTTP/2 (default true). `only` is cheaper, but needs HTTP/2 endpoints and no proxy. */
  readonly http2?: boolean | "only";
  /** The timeout of non-watch requests. Defaults to 10 s, and to none with `remote`. */
  readonly requestTimeoutMs?: number;
  /** Aligns liveness probes to the wall clock, so that clients on one machine wake together. Default false. */
  readonly alignsProbes?: boolean;
  /** Sends frequent small writes over a standing stream. It needs `http2: "only"` and no token. Default false. */
  readonly streamsWrites?: boolean;
}

export interface TransportDeps {
  readonly network: { readonly http: Pick<Network["http"], "client"> };
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Pick<Random, "int" | "next">;
  readonly log: Log;
  readonly metrics: Metrics;
}

export type ClosableTransport = Transport & {
  /** Aborts all in-flight requests and closes every connection. */
  close(): void;
};

type RequestOptions = Parameters<Transport>[1];

/** An HttpClient used for watches, with its number of open streams. */
interface WatchClient {
  readonly client: HttpClient;
  open: number;
}

interface Endpoint {
  readonly url: string;
  readonly metrics: RequestMetrics;
  /** The client for non-watch requests. Created lazily, and discarded with its connections on failure. */
  unary: HttpClient | null;
  readonly watches: WatchClient[];
  readonly underWay: Set<AbortController>;
  /** The subset of `underWay` that are watches. */
  readonly streams: Set<AbortController>;
  /** The open write streams. Only the last takes new writes. */
  writeStreams: readonly WriteStream[];
  lastWriteAt: number;
  openWatches: number;
  deadUntil: number;
  lastHeard: number;
  /** The last seen server instance ID, used to detect restarts. */
  instance: string | null;
  probing: boolean;
  /** Set by a slow request or the end of a watch, so that the next probe also asks whether the store answers. */
  mayLackQuorum: boolean;
}

/**
 * Creates a transport that fails over between apiservers, trying the last good endpoint first. After a connection
 * failure a GET is retried on the next one. A write is retried only if it was certainly not sent; otherwise it rejects
 * with {@linkcode TransportError} "unknown". 429 and 503 responses with Retry-After are retried a few times. Watches
 * (`init.stream`) use separate connections, except the first ones with `http2: "only"`. An apiserver with idle watches
 * or a slow response is probed, and if that fails, or it alone has no quorum of the store, all its in-flight requests
 * are aborted.
 *
 * By default it offers HTTP/2, sends no token and no client certificate, and gives a request other than a watch 10 s.
 * A kubeconfig's options have {@linkcode TransportOptions.remote}, which is more patient.
 * @example
 * ```ts
 * import { openKubeconfig } from "sauropod/kubeconfig";
 * import { createNodePlatform, kubeconfigHost } from "sauropod/node";
 * const transport = createTransport(await openKubeconfig(kubeconfigHost), createNodePlatform({ component: "mine" }));
 * console.log(await (await transport("/version", { method: "GET", headers: {} })).json());
 * transport.close();
 * ```
 */
export function createTransport(options: TransportOptions, deps: TransportDeps): ClosableTransport {
  const pool = new EndpointPool(options, deps);
  const transport: Transport = options.remote === true
    ? (path, init) => pool.requestRemote(path, init)
    : (path, init) => pool.request(path, init);
  return Object.assign(transport, { close: () => pool.close() });
}

class EndpointPool {
  readonly #options: TransportOptions;
  readonly #deps: TransportDeps;
  readonly #endpoints: Endpoint[];
  readonly #probeTimeoutMs: number;
  #tls: TransportOptions["tls"];
  /** The index of the endpoint that last responded. */
  #current: number;
  #closed = false;
  #probeTimer: { cancel(): void } | null = null;
  /** The monotonic time at which `#probeTimer` fires. */
  #probeAtMs = 0;

  constructor(options: TransportOptions, deps: TransportDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#tls = options.tls;
    this.#probeTimeoutMs = options.probeTimeoutMs ??
      (options.remote === true ? limits.remoteProbeTimeoutMs : limits.watchProbeTimeoutMs);
    this.#endpoints = options.endpoints.map((url) => ({
      url: url.replace(/\/+$/, ""),
      metrics: requestMetricsForHost(deps.metrics, URL.parse(url)?.host ?? url),
      unary: null,
      watches: [],
      underWay: new Set(),
      streams: new Set(),
      writeStreams: [],
      lastWriteAt: -Infinity,
      openWatches: 0,
      deadUntil: -Infinity,
      lastHeard: -Infinity,
      instance: null,
      probing: false,
      mayLackQuorum: false,
    }));
    // Start at a random endpoint to spread clients across the apiservers.
    this.#current = options.endpoints.length > 0 ? deps.random.int(options.endpoints.length) : 0;
  }

  close(): void {
    this.#closed = true;
    this.#probeTimer?.cancel();
    this.#probeTimer = null;
    for (const endpoint of this.#endpoints) this.#drop(endpoint, new NetworkError("The transport was closed"));
  }

  async request(path: string, init: RequestOptions): Promise<Response> {
    if (init.hedgeAfterMs !== undefined) return await this.#requestHedged(path, init);
    for (let retries = 0;; retries++) {
      const response = await this.#requestWithFailover(path, init);
      const waitMs = retryAfterMs(response);
      if (waitMs === null || retries >= limits.maxThrottleRetries) return response;
      await response.body?.cancel();
      // A 503 is specific to one apiserver (starting, or cut off from the store leader), so try another.
      if (response.status === 503) this.#advance();
      await this.#deps.timers.sleep(waitMs * (1 + 0.2 * this.#deps.random.next()), init.signal);
    }
  }

  /** If a copy overtakes the original, further requests and the watches move to the apiserver that answered it. */
  async #requestHedged(path: string, { hedgeAfterMs: afterMs = 0, ...init }: RequestOptions): Promise<Response> {
    const order = this.#order();
    const endpointOf = (number: number) => must(this.#endpoints[order[number % order.length] ?? 0], "it is in range");
    const send = async (number: number, signal: AbortSignal) => {
      if (number === 0) return await this.request(path, { ...init, signal });
      return await this.#requestEndpoint(endpointOf(number), path, { ...init, signal });
    };
    const { response, number } = await hedge({ afterMs, signal: init.signal, send }, this.#deps.timers);
    if (number === 0) return response;
    const winner = endpointOf(number);
    this.#noteAnswer(winner);
    // A conflict may only mean that the original was carried out, by an apiserver that is slow but alive.
    if (!response.ok) return response;
    const reason = new NetworkError(`${winner.url} answered a request that an earlier connection had not`);
    for (const endpoint of this.#endpoints) this.#endStreams(endpoint, reason);
    return response;
  }

  #noteAnswer(endpoint: Endpoint): void {
    endpoint.deadUntil = -Infinity;
    this.#heard(endpoint);
    this.#current = this.#endpoints.indexOf(endpoint);
  }

  /** Credentials are renewed before a request's time begins, because a plug-in may wait for its user. */
  async requestRemote(path: string, init: RequestOptions): Promise<Response> {
    const { onUnauthorized } = this.#options;
    const before = await this.#renewCredentials();
    const response = await this.#requestWithRetries(path, init, before.token);
    if (response.status !== 401 || onUnauthorized === undefined) return response;
    onUnauthorized(before.token);
    const after = await this.#renewCredentials();
    if (after.token === before.token && after.cert === before.cert) return response;
    return await this.#requestWithRetries(path, init, after.token);
  }

  async #renewCredentials(): Promise<{ readonly token: string | undefined; readonly cert: string | undefined }> {
    const { token, currentToken, currentIdentity } = this.#options;
    const identity = await currentIdentity?.();
    if (identity !== undefined && identity.cert !== this.#tls?.cert) {
      this.#tls = { ...this.#tls, ...identity };
      const reason = new NetworkError("The client certificate was renewed", { dropped: true });
      for (const endpoint of this.#endpoints) this.#drop(endpoint, reason);
    }
    return { token: currentToken === undefined ? token : await currentToken(), cert: identity?.cert };
  }

  async #requestWithRetries(path: string, given: RequestOptions, token: string | undefined): Promise<Response> {
    const init = { ...given, headers: withToken({ ...given.headers }, token) };
    // An informer opens a failed watch again by itself, and must learn of the time without one.
    if (init.stream === true) return await this.request(path, init);
    for (let retries = 0;; retries++) {
      const isLast = retries === limits.maxRemoteRetries;
      const response = await this.#requestWithFailover(path, init).catch((error) => {
        if (isLast || !mayResend(error)) throw error;
        return null;
      });
      const waitMs = response === null ? limits.remoteResendDelayMs : remoteRetryAfterMs(response);
      if (response !== null && (waitMs === null || isLast)) return response;
      if (response?.status === 503) this.#advance();
      await this.#deps.timers.sleep(waitMs ?? 0, init.signal);
    }
  }

  async #requestWithFailover(path: string, init: RequestOptions): Promise<Response> {
    const isIdempotent = init.method === "GET" || init.method === "HEAD";
    let failure: unknown;
    let allNotSent = true;
    for (const index of this.#order()) {
      init.signal?.throwIfAborted();
      if (this.#closed) throw new TransportError("notSent", "The transport is closed");
      const endpoint = must(this.#endpoints[index], "endpoint index in range");
      try {
        const stream = this.#writeStreamFor(endpoint, path, init);
        const response = (stream && await this.#streamWrite(endpoint, stream, path, init)) ??
          await this.#requestEndpoint(endpoint, path, init);
        this.#noteAnswer(endpoint);
        return response;
      } catch (error) {
        if (init.signal?.aborted) throw error;
        failure = error;
        endpoint.deadUntil = this.#deps.clock.monotonic() + limits.endpointCooldownMs;
        this.#endStreams(endpoint, new NetworkError(`${endpoint.url} did not answer a request`, { cause: error }));
        const notSent = wasNotSent(error);
        allNotSent &&= notSent;
        this.#deps.log.debug("apiserver did not respond", { endpoint: endpoint.url, notSent, error: String(error) });
        if (!notSent && !isIdempotent) break;
      }
    }
    const outcome = allNotSent || isIdempotent ? "notSent" : "unknown";
    const cause = this.#options.remote === true ? errorMessage(failure) : undefined;
    throw new TransportError(
      outcome,
      outcome === "unknown"
        ? `${init.method} ${path} may or may not have been carried out: ${
          cause ?? "the connection to the apiserver failed"
        }`
        : `${init.method} ${path} ${
          cause === undefined ? "could not be sent: no apiserver answers" : `failed: ${cause}`
        }`,
      { cause: failure },
    );
  }

  /** Returns the endpoint indexes to try, starting at the current one, with recently failed ones last. */
  #order(): number[] {
    const now = this.#deps.clock.monotonic();
    const count = this.#endpoints.length;
    const all = Array.from({ length: count }, (_, i) => (this.#current + i) % count);
    const isDead = (index: number) => (this.#endpoints[index]?.deadUntil ?? 0) > now;
    return [...all.filter((index) => !isDead(index)), ...all.filter(isDead)];
  }

  #advance(): void {
    if (this.#endpoints.length > 0) this.#current = (this.#current + 1) % this.#endpoints.length;
  }

  /** Returns the stream for a small write that closely follows another, and opens it if necessary. */
  #writeStreamFor(endpoint: Endpoint, path: string, init: RequestOptions): WriteStream | null {
    const { streamsWrites, token, currentToken, requestTimeoutMs = limits.requestTimeoutMs } = this.#options;
    if (streamsWrites !== true || (token ?? currentToken) !== undefined || !canBeCarried(path, init)) return null;
    const previousAt = endpoint.lastWriteAt;
    endpoint.lastWriteAt = this.#deps.clock.monotonic();
    if (endpoint.lastWriteAt - previousAt > limits.streamedWriteGapMs) return null;
    const current = endpoint.writeStreams.at(-1);
    if (current?.needsReplacement === false) return current;
    current?.end();
    const stream: WriteStream = new WriteStream(endpoint.unary ??= this.#client(), {
      url: endpoint.url,
      userAgent: init.headers["user-agent"] ?? "",
      timeoutMs: requestTimeoutMs,
      onSlow: () => this.#probeSlow(endpoint),
      onClosed: () => endpoint.writeStreams = endpoint.writeStreams.filter((each) => each !== stream),
    }, this.#deps);
    endpoint.writeStreams = [...endpoint.writeStreams, stream];
    return null;
  }

  /** Resolves to null if the write was not processed. */
  async #streamWrite({ metrics }: Endpoint, stream: WriteStream, path: string, init: RequestOptions) {
    const { clock } = this.#deps;
    const startedAt = clock.monotonic();
    const count = (status: number | null) =>
      metrics.answered(init.method, status, (clock.monotonic() - startedAt) / 1000);
    try {
      const response = await stream.send(path, init);
      if (response !== null) count(response.status);
      else if (this.#closed) throw new NetworkError("The transport was closed", { notSent: true });
      return response;
    } catch (error) {
      count(null);
      throw error;
    }
  }

  /** If failover is possible, probes the endpoint to distinguish a slow request from a dead apiserver. */
  #probeSlow(endpoint: Endpoint): void {
    endpoint.mayLackQuorum = true;
    if (!endpoint.probing && this.#endpoints.length > 1) void this.#probe(endpoint);
  }

  async #requestEndpoint(endpoint: Endpoint, path: string, init: RequestOptions): Promise<Response> {
    const stream = init.stream === true;
    const watch = stream ? this.#watchClient(endpoint) : null;
    const client = watch?.client ?? (endpoint.unary ??= this.#client());
    const controller = new AbortController();
    const { remote = false, requestTimeoutMs, stallTimeoutMs = limits.remoteStallTimeoutMs } = this.#options;
    const limitsStalls = remote && (stream || requestTimeoutMs === undefined);
    const wholeMs = stream ? limits.watchOpenTimeoutMs : requestTimeoutMs ?? limits.requestTimeoutMs;
    const timeoutMs = limitsStalls ? stallTimeoutMs : wholeMs;
    const onTimeout = () =>
      controller.abort(
        new NetworkError(
          limitsStalls
            ? `${endpoint.url} timed out: it sent nothing for ${timeoutMs / 1000} s`
            : `No answer from ${endpoint.url} within ${timeoutMs} ms`,
        ),
      );
    const probeMs = this.#endpoints.length > 1 ? Math.min(limits.watchProbePeriodMs, timeoutMs) : timeoutMs;
    let timer = this.#deps.timers.schedule(probeMs, () => {
      this.#probeSlow(endpoint);
      if (probeMs === timeoutMs) onTimeout();
      else timer = this.#deps.timers.schedule(timeoutMs - probeMs, onTimeout);
    });
    const onProgress = () => {
      this.#heard(endpoint);
      if (!limitsStalls) return;
      timer.cancel();
      timer = this.#deps.timers.schedule(timeoutMs, onTimeout);
    };
    const onAbort = () => controller.abort(init.signal?.reason);
    init.signal?.addEventListener("abort", onAbort, { once: true });
    endpoint.underWay.add(controller);
    if (stream) endpoint.streams.add(controller);
    const release = () => {
      init.signal?.removeEventListener("abort", onAbort);
      endpoint.underWay.delete(controller);
      endpoint.streams.delete(controller);
      if (watch !== null) this.#closeWatch(endpoint, watch);
    };
    const startedAt = this.#deps.clock.monotonic();
    const seconds = () => stream ? null : (this.#deps.clock.monotonic() - startedAt) / 1000;
    let streaming = false;
    try {
      // A remote request has its token already.
      const { token: fixedToken, currentToken } = this.#options;
      const token = remote ? undefined : currentToken === undefined ? fixedToken : await currentToken() ?? fixedToken;
      const response = await client.fetch(endpoint.url + path, this.#init(init, controller.signal, token));
      this.#noteInstance(endpoint, response, controller);
      if (stream && response.ok && response.body !== null) {
        streaming = true;
        endpoint.metrics.answered(init.method, response.status, null);
        return this.#streamed(endpoint, response, response.body, controller, release);
      }
      // Buffer the body here, so that the timeout covers it and a truncated GET can be retried.
      const whole = response instanceof BytesResponse
        ? response
        : bufferedResponse(await (remote ? readWithProgress(response, onProgress) : readWholeBody(response)), response);
      endpoint.metrics.answered(init.method, response.status, seconds());
      return whole;
    } catch (error) {
      endpoint.metrics.answered(init.method, null, seconds());
      // After a timeout or failed probe, throw the NetworkError that was given as the abort reason.
      throw controller.signal.aborted && !init.signal?.aborted ? controller.signal.reason : error;
    } finally {
      timer.cancel();
      if (!streaming) release();
    }
  }

  #init(init: RequestOptions, signal: AbortSignal, token: string | undefined): RequestInit {
    const { remote, disablesCompression, http2 } = this.#options;
    // On one machine compression costs more than it saves, and our own HTTP/2 client cannot undo it.
    const compresses = remote === true && disablesCompression !== true && http2 !== "only";
    const headers = withToken({ "accept-encoding": compresses ? "gzip" : "identity", ...init.headers }, token);
    const base: RequestInit = { method: init.method, headers, signal };
    return init.body === undefined ? base : { ...base, body: copyIfShared(init.body) };
  }

  /** Wraps a watch body to record activity on each chunk and to call `release` when it ends. */
  #streamed(
    endpoint: Endpoint,
    response: Response,
    body: ReadableStream<Uint8Array>,
    controller: AbortController,
    release: () => void,
  ): Response {
    const reader = body.getReader();
    const heard = () => this.#heard(endpoint);
    // Cancel the reader to settle the pending read. Racing each read against an abort promise would leak one reaction
    // per chunk.
    const onAbort = () => void reader.cancel(controller.signal.reason).catch(() => {});
    if (controller.signal.aborted) onAbort();
    else controller.signal.addEventListener("abort", onAbort, { once: true });
    let released = false;
    const end = () => {
      if (released) return;
      released = true;
      controller.signal.removeEventListener("abort", onAbort);
      release();
    };
    const proxiedBody = new ReadableStream<Uint8Array>({
      async pull(sink) {
        try {
          const { done, value } = await reader.read();
          // A canceled read looks like a clean end, so surface the abort as an error.
          controller.signal.throwIfAborted();
          if (done) {
            endpoint.mayLackQuorum = true;
            end();
            sink.close();
            return;
          }
          heard();
          sink.enqueue(value);
        } catch (error) {
          end();
          sink.error(error);
        }
      },
      async cancel(reason) {
        end();
        await reader.cancel(reason).catch(() => {});
      },
    }, { highWaterMark: 0 });
    return new Response(proxiedBody, { status: response.status, headers: response.headers });
  }

  #client(): HttpClient {
    const { remote, http2 = true } = this.#options;
    const overrides = this.#options.overrides ?? (remote === true && http2 !== "only" ? {} : undefined);
    return this.#deps.network.http.client(omitUndefined({ tls: this.#tls, overrides, http2 }));
  }

  #watchClient(endpoint: Endpoint): WatchClient {
    let watch = endpoint.watches.find((each) => each.open < limits.streamsPerWatchClient);
    if (watch === undefined) {
      // Our HTTP/2 client never blocks one stream on another, so share the connection. A response and its watch event
      // can then arrive in one read.
      const shares = this.#options.http2 === "only" && endpoint.watches.length === 0;
      watch = { client: shares ? endpoint.unary ??= this.#client() : this.#client(), open: 0 };
      endpoint.watches.push(watch);
    }
    watch.open++;
    endpoint.openWatches++;
    this.#scheduleProbe();
    return watch;
  }

  #closeWatch(endpoint: Endpoint, watch: WatchClient): void {
    watch.open--;
    endpoint.openWatches--;
    if (watch.open > 0) return;
    const at = endpoint.watches.indexOf(watch);
    // Keep the first client open, so that the next watch needs no handshake.
    if (at > 0 || at === -1) {
      if (at > 0) endpoint.watches.splice(at, 1);
      watch.client.close();
    }
    if (this.#endpoints.every((each) => each.openWatches === 0)) {
      this.#probeTimer?.cancel();
      this.#probeTimer = null;
    }
  }

  /** Notes a sign of life, and postpones a check that would find nothing to probe because of it. */
  #heard(endpoint: Endpoint): void {
    endpoint.lastHeard = this.#deps.clock.monotonic();
    if (this.#probeTimer === null || this.#isProbeDue(this.#probeAtMs)) return;
    this.#probeTimer.cancel();
    while (!this.#isProbeDue(this.#probeAtMs)) this.#probeAtMs += limits.watchProbePeriodMs;
    this.#startProbeTimer();
  }

  /** Whether a watched endpoint will have been silent for a period at that time. True if none is watched. */
  #isProbeDue(atMs: number): boolean {
    let isWatched = false;
    for (const { openWatches, lastHeard } of this.#endpoints) {
      if (openWatches > 0 && atMs - lastHeard >= limits.watchProbePeriodMs) return true;
      isWatched ||= openWatches > 0;
    }
    return !isWatched;
  }

  /** Periodically probes endpoints with idle watches, since a frozen server keeps its connections open. */
  #scheduleProbe(): void {
    if (this.#probeTimer !== null || this.#closed) return;
    const { clock } = this.#deps;
    const periodMs = limits.watchProbePeriodMs;
    const delayMs = this.#options.alignsProbes ? alignedDelayMs(clock.now(), periodMs) : periodMs;
    this.#probeAtMs = clock.monotonic() + delayMs;
    this.#startProbeTimer();
  }

  #startProbeTimer(): void {
    const { clock, timers } = this.#deps;
    this.#probeTimer = timers.schedule(Math.max(0, this.#probeAtMs - clock.monotonic()), () => {
      this.#probeTimer = null;
      // A timer can fire a moment early, which must not put off a probe that is due.
      const now = Math.max(clock.monotonic(), this.#probeAtMs);
      for (const endpoint of this.#endpoints) {
        const isSilent = now - endpoint.lastHeard >= limits.watchProbePeriodMs;
        if (endpoint.openWatches > 0 && isSilent && !endpoint.probing) void this.#probe(endpoint);
      }
      if (this.#endpoints.some((each) => each.openWatches > 0)) this.#scheduleProbe();
    });
  }

  async #probe(endpoint: Endpoint): Promise<void> {
    endpoint.probing = true;
    try {
      const others = this.#endpoints.filter((each) => each !== endpoint);
      if (!endpoint.mayLackQuorum || others.length === 0) return await this.#requireAlive(endpoint);
      endpoint.mayLackQuorum = !await this.#hasQuorum(endpoint);
      if (!endpoint.mayLackQuorum) return;
      // While the whole store has no leader, no other apiserver is better.
      const asked = others.map(async (other) => await this.#hasQuorum(other) || Promise.reject());
      if (await Promise.any(asked).catch(() => false)) this.#leave(endpoint, "has no quorum");
    } catch (error) {
      // Ignore the failed probe if the endpoint has sent other data recently.
      if (this.#deps.clock.monotonic() - endpoint.lastHeard < this.#probeTimeoutMs) return;
      this.#leave(endpoint, "stopped answering", error);
    } finally {
      endpoint.probing = false;
    }
  }

  #requireAlive(endpoint: Endpoint): Promise<void> {
    return this.#withProbeTimeout(endpoint, async (controller) => {
      // A server that answers on an existing connection has not restarted, so its instance needs no check.
      if (await (endpoint.unary ??= this.#client()).ping?.(endpoint.url, controller.signal)) return;
      await this.#healthStatus(endpoint, "/livez?exclude=etcd", controller);
    });
  }

  /** Asks /livez, which fails after 2 s without a quorum, as in Kubernetes. Rejects if there is no response. */
  async #hasQuorum(endpoint: Endpoint): Promise<boolean> {
    return await this.#withProbeTimeout(endpoint, (own) => this.#healthStatus(endpoint, "/livez", own)) !== 500;
  }

  async #healthStatus(endpoint: Endpoint, path: string, controller: AbortController): Promise<number> {
    const init = this.#init({ method: "GET", headers: {} }, controller.signal, this.#options.token);
    const response = await (endpoint.unary ??= this.#client()).fetch(endpoint.url + path, init);
    this.#noteInstance(endpoint, response, controller);
    // Read the body, because canceling it would close an HTTP/1.1 connection.
    await response.arrayBuffer();
    return response.status;
  }

  async #withProbeTimeout<T>(endpoint: Endpoint, ask: (controller: AbortController) => Promise<T>): Promise<T> {
    if (this.#closed) throw new NetworkError("The transport was closed");
    const controller = new AbortController();
    endpoint.underWay.add(controller);
    const timer = this.#deps.timers.schedule(this.#probeTimeoutMs, () => {
      controller.abort(new NetworkError(`${endpoint.url} does not answer`));
    });
    try {
      const answer = await ask(controller);
      this.#heard(endpoint);
      return answer;
    } finally {
      timer.cancel();
      endpoint.underWay.delete(controller);
    }
  }

  /** Aborts the endpoint's requests and watches, and prefers the others for a while. */
  #leave(endpoint: Endpoint, reason: string, cause?: unknown): void {
    if (this.#closed) return;
    const error = cause === undefined ? reason : String(cause);
    this.#deps.log.warn("apiserver stopped responding; moving to another", { endpoint: endpoint.url, error });
    endpoint.deadUntil = this.#deps.clock.monotonic() + limits.endpointCooldownMs;
    if (this.#endpoints[this.#current] === endpoint) this.#advance();
    this.#drop(endpoint, new NetworkError(`${endpoint.url} ${reason}`, { cause }));
  }

  /**
   * Ends the endpoint's watches and write stream so that they reconnect. After a power loss and reboot, old connections
   * hang while new ones work, so this runs when a request fails or the server instance changes.
   * @param except the request that detected the restart
   */
  #endStreams(endpoint: Endpoint, reason: NetworkError, except?: AbortController): void {
    for (const controller of [...endpoint.streams]) if (controller !== except) controller.abort(reason);
    endpoint.writeStreams.at(-1)?.end();
  }

  #noteInstance(endpoint: Endpoint, { headers }: Response, own: AbortController): void {
    const instance = headers.get(serverInstanceHeader);
    if (instance === null || instance === endpoint.instance) return;
    const isFirst = endpoint.instance === null;
    endpoint.instance = instance;
    if (!isFirst) this.#endStreams(endpoint, new NetworkError(`${endpoint.url} was started again`), own);
  }

  #drop(endpoint: Endpoint, reason: Error): void {
    for (const controller of [...endpoint.underWay]) controller.abort(reason);
    for (const stream of endpoint.writeStreams) stream.close(reason);
    endpoint.unary?.close();
    endpoint.unary = null;
    for (const watch of endpoint.watches.splice(0)) watch.client.close();
  }
}

/** Adds the bearer token to `headers`, unless they have an Authorization. */
function withToken(headers: Record<string, string>, token: string | undefined): Record<string, string> {
  if (token !== undefined && !Object.keys(headers).some((name) => name.toLowerCase() === "authorization")) {
    headers["authorization"] = `Bearer ${token}`;
  }
  return headers;
}

/** Returns the delay before retrying a throttled request, or null if the response is final. */
function retryAfterMs(response: Response): number | null {
  if (response.status !== 429 && response.status !== 503) return null;
  const seconds = Number(response.headers.get("retry-after") ?? "");
  if (!Number.isFinite(seconds) || seconds <= 0) return null;
  return Math.min(seconds, limits.maxRetryAfterSeconds) * 1000;
}
