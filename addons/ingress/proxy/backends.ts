import type { Log, Platform, TlsStreams } from "../../../platform/mod.ts";
import { HttpError, type RequestHead } from "../core/message.ts";
import type { Target } from "../core/rule.ts";
import * as limits from "../limits.ts";
import { Http1Pool } from "./upstream_http1.ts";
import { Http2Pool } from "./upstream_http2.ts";
import { type Body, NoResponseError, type ProxyResponse, type RequestLifetime } from "./call.ts";
import { RewindableBody } from "./rewindable_body.ts";
import type { Watchdog } from "./watchdog.ts";
import { BufferedConnection } from "./wire.ts";

export interface BackendDeps extends Pick<Platform, "timers" | "network"> {
  readonly tls: TlsStreams;
  readonly log: Log;
  /** Returns each endpoint's `host:port`. The result is cached until {@linkcode BackendBalancer.changed}. */
  readonly endpointsOf: (target: Target) => readonly string[];
}

interface Endpoint {
  readonly place: string;
  readonly pool: Http1Pool | Http2Pool;
  shunnedUntil: number;
  quietUntil: number;
}

/** The endpoints of one target, used round-robin. */
interface EndpointGroup {
  readonly target: Target;
  endpoints: readonly Endpoint[];
  turn: number;
}

/** Idempotent methods (RFC 9110 9.2.2). */
const idempotent: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"]);

export class BackendBalancer {
  /** The endpoint groups of each Service that has been requested and has endpoints. */
  readonly #groups = new Map<string, EndpointGroup[]>();
  readonly #deps: BackendDeps;
  readonly #watchdog: Watchdog;

  constructor(watchdog: Watchdog, deps: BackendDeps) {
    this.#deps = deps;
    this.#watchdog = watchdog;
  }

  /** Reloads a Service's endpoints. In-flight requests keep their endpoint, and idle connections time out. */
  changed(service: string): void {
    const groups = (this.#groups.get(service) ?? []).filter((group) => {
      const known = new Map(group.endpoints.map((each) => [each.place, each]));
      group.endpoints = this.#deps.endpointsOf(group.target).map((at) =>
        known.get(at) ?? this.#endpoint(at, group.target)
      );
      return group.endpoints.length > 0;
    });
    if (groups.length > 0) this.#groups.set(service, groups);
    else this.#groups.delete(service);
  }

  /** Sends a request, retrying on another endpoint only if it was not processed or is idempotent. @throws HttpError */
  async send(target: Target, head: RequestHead, body: Body, call: RequestLifetime): Promise<ProxyResponse> {
    const rewindable = target.isHttp2 && !(body instanceof Uint8Array) ? new RewindableBody(body) : undefined;
    for (const triedEndpoints: Endpoint[] = [];;) {
      const endpoint = this.#choose(target, triedEndpoints);
      if (endpoint === undefined) throw new HttpError(503, "the backend has no ready endpoints");
      try {
        const response = await endpoint.pool.send(head, rewindable?.reader() ?? body, call, triedEndpoints.length > 0);
        rewindable?.forget();
        return response;
      } catch (error) {
        if (call.failure !== undefined) throw call.failure;
        const kind = error instanceof NoResponseError ? error.kind : null;
        const isRetryableFailure = kind === "refused" || (kind === "lost" && idempotent.has(head.method));
        const hasWholeBody = body instanceof Uint8Array || (kind === "refused" && rewindable?.canRewind);
        const mayRetry = (kind === "unreached" && rewindable?.canRewind !== false) ||
          (isRetryableFailure && hasWholeBody);
        if (triedEndpoints.push(endpoint) < limits.attemptsMax && mayRetry) continue;
        this.#logFailure(endpoint, target, error);
        throw new HttpError(502, kind === null ? "the backend's answer is invalid" : "the backend did not answer");
      }
    }
  }

  #logFailure(endpoint: Endpoint, { service }: Target, error: unknown): void {
    if (endpoint.quietUntil > this.#watchdog.now) return;
    endpoint.quietUntil = this.#watchdog.now + limits.ejectionMs;
    this.#deps.log.warn("backend request failed", { service, endpoint: endpoint.place, error: String(error) });
  }

  #choose(target: Target, tried: readonly Endpoint[]): Endpoint | undefined {
    const group = this.#groupOf(target);
    const { endpoints } = group;
    let ejectedEndpoint: Endpoint | undefined;
    for (let left = endpoints.length; left > 0; left--) {
      const endpoint = endpoints[group.turn = (group.turn + 1) % endpoints.length];
      if (endpoint === undefined || tried.includes(endpoint)) continue;
      if (endpoint.shunnedUntil <= this.#watchdog.now) return endpoint;
      ejectedEndpoint ??= endpoint;
    }
    return ejectedEndpoint ?? endpoints[group.turn];
  }

  #groupOf(target: Target): EndpointGroup {
    const { service, portName, isHttp2, isTls } = target;
    const known = this.#groups.get(service)
      ?.find(({ target: it }) => it.portName === portName && it.isHttp2 === isHttp2 && it.isTls === isTls);
    if (known !== undefined) return known;
    const group = { target, endpoints: [], turn: 0 };
    this.#groups.getOrInsert(service, []).push(group);
    this.changed(service);
    return group;
  }

  #endpoint(place: string, { isHttp2, isTls }: Target): Endpoint {
    const { network, tls, timers } = this.#deps;
    const watchdog = this.#watchdog;
    async function dial(): Promise<BufferedConnection> {
      const dialAbort = new AbortController();
      const timer = timers.schedule(limits.connectMs, () => dialAbort.abort(new Error("no connection in time")));
      const address = `tcp:${place}`;
      const options = { signal: dialAbort.signal, alpn: isHttp2 ? "h2" : "http/1.1" };
      try {
        return new BufferedConnection(
          await (isTls ? tls.dialUnverified(address, options) : network.streams.dial(address, options)),
          watchdog,
          "backend",
        );
      } catch (error) {
        endpoint.shunnedUntil = watchdog.now + limits.ejectionMs;
        throw new NoResponseError("unreached", String(error));
      } finally {
        timer.cancel();
      }
    }
    const pool = isHttp2 ? new Http2Pool(dial, isTls ? "https" : "http", watchdog) : new Http1Pool(dial);
    const endpoint = { place, pool, shunnedUntil: 0, quietUntil: 0 };
    return endpoint;
  }
}
