import { backoffMs } from "../../../base/backoff.ts";
import { isRecord, text } from "../../../base/json.ts";
import { type Http, type HttpClient, NetworkError, type Timers } from "../../../platform/mod.ts";
import { parseJsonRecord } from "../documents.ts";
import {
  attemptsPerRequest,
  maxRedirects,
  maxRetryAfterMs,
  maxTokenBytes,
  requestBackoff,
  responseTimeoutMs,
} from "../limits.ts";
import { ImageError, type RegistryCredentials } from "../types.ts";
import { type Challenge, parseChallenges } from "./challenge.ts";
import { errorFromResponse, readBoundedBody, unreachableError } from "./failures.ts";
import type { Endpoint } from "./hosts.ts";

export interface RemoteDeps {
  readonly http: Http;
  readonly timers: Timers;
}

export interface RemoteRequest {
  readonly method: "GET" | "HEAD" | "POST" | "PATCH" | "PUT";
  /** The path relative to the repository, such as `manifests/latest`. */
  readonly path: string;
  /** A Location from an earlier response, which overrides `path`. */
  readonly at?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The request body, or a function that produces it anew for each attempt. */
  readonly body?: Uint8Array<ArrayBuffer> | (() => AsyncIterable<Uint8Array>);
  readonly signal?: AbortSignal | undefined;
}

/** The scope that a token is requested for if the registry names none. */
export type TokenScopeActions = "pull" | "pull,push";

interface FinalResponse {
  readonly response: Response;
  /** Whether the response came from another origin after a redirect. */
  readonly isElsewhere: boolean;
}

/** A client for one repository on one server. It negotiates authentication and reuses the result. */
export class RepositoryClient {
  readonly endpoint: Endpoint;
  readonly #deps: RemoteDeps;
  readonly #registry: string;
  readonly #path: string;
  readonly #actions: TokenScopeActions;
  readonly #client: HttpClient;
  /** The credentials still to try, in order. Null means anonymous access. */
  readonly #credentials: (RegistryCredentials | null)[] = [];
  readonly #findCredentials: () => Promise<readonly RegistryCredentials[]>;
  #credentialsLoaded: Promise<unknown> | undefined;
  readonly #notes: ReadonlySet<string>;
  #authorization: string | null = null;
  /** Whether the server has accepted `#authorization`, so that a later 401 means it has expired. */
  #wasAccepted = false;

  constructor(
    parts: RemoteDeps,
    { endpoint, registry, path, actions, credentials, notes, roots }: {
      readonly endpoint: Endpoint;
      readonly registry: string;
      readonly path: string;
      readonly actions: TokenScopeActions;
      /** Called at the server's first challenge, if there is one. */
      readonly credentials: () => Promise<readonly RegistryCredentials[]>;
      /** Warnings about unusable settings, which are appended to authorization and connection errors. */
      readonly notes: ReadonlySet<string>;
      /** The host's trusted CA certificates as PEM. */
      readonly roots: string;
    },
  ) {
    this.endpoint = endpoint;
    this.#deps = parts;
    this.#registry = registry;
    this.#path = path;
    this.#actions = actions;
    this.#findCredentials = credentials;
    this.#notes = notes;
    const ca = `${roots}\n${endpoint.ca}`.trim();
    this.#client = parts.http.client(ca === "" ? {} : { tls: { ca } });
  }

  close(): void {
    this.#client.close();
  }

  /** Mirrors are not retried, because the registry is the fallback. Neither is PATCH, which is not idempotent. */
  #attemptsFor({ method }: RemoteRequest): number {
    return this.endpoint.isMirror || method === "PATCH" ? 1 : attemptsPerRequest;
  }

  /** Sends a request, authenticating and retrying as needed. @throws {ImageError} unless the status is 2xx */
  async ask(request: RemoteRequest): Promise<Response> {
    try {
      return await this.#requestWithRetries(request);
    } catch (cause) {
      const mayMatter = cause instanceof ImageError && (cause.kind === "unauthorized" || cause.kind === "unreachable");
      if (!mayMatter || this.#notes.size === 0 || this.endpoint.isMirror) throw cause;
      throw new ImageError(cause.kind, `${cause.message} (${[...this.#notes].join("; ")})`, { cause });
    }
  }

  async #requestWithRetries(request: RemoteRequest): Promise<Response> {
    const url = new URL(request.at ?? `${this.endpoint.url}/v2/${this.#path}/${request.path}`, this.endpoint.url);
    if (this.endpoint.isMirror) url.searchParams.set("ns", this.#registry);
    for (let attempt = 1;; attempt++) {
      const answer = await this.#tryOnce(url, request, attempt);
      if (answer === null) continue; // #tryOnce has already backed off.
      const { response, isElsewhere } = answer;
      const isAuthFailure = !isElsewhere && (response.status === 401 || response.status === 403);
      this.#wasAccepted ||= !isAuthFailure && this.#authorization !== null;
      if (response.ok) return response;
      if (isAuthFailure) {
        const refused = await errorFromResponse(response, request.path, this.endpoint.url);
        if (await this.#authorize(response, request.signal)) {
          attempt = 0;
          continue;
        }
        throw refused;
      }
      const failure = await errorFromResponse(response, request.path, this.endpoint.url);
      // Redirect URLs of blobs expire, so errors from them are retried to obtain a fresh URL.
      const isTransient = response.status === 429 || response.status >= 500 || isElsewhere;
      if (!isTransient || attempt >= this.#attemptsFor(request)) throw failure;
      await this.#backOff(attempt, response.headers.get("retry-after"), request.signal);
    }
  }

  /** Makes one attempt. Returns null after backing off if a network error should be retried. */
  async #tryOnce(url: URL, request: RemoteRequest, attempt: number): Promise<FinalResponse | null> {
    try {
      return await this.#follow(url, request);
    } catch (error) {
      request.signal?.throwIfAborted();
      const isDown = error instanceof NetworkError && error.notSent; // The caller retries the whole pull.
      if (isDown || attempt >= this.#attemptsFor(request) || error instanceof ImageError) {
        throw unreachableError(url, error);
      }
      await this.#backOff(attempt, null, request.signal);
      return null;
    }
  }

  /** Follows redirects manually, so that the Authorization header is never sent to another origin. */
  async #follow(start: URL, { method, headers = {}, body, signal }: RemoteRequest): Promise<FinalResponse> {
    const endpointOrigin = new URL(this.endpoint.url).origin;
    let url = start;
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      const requestHeaders = new Headers(headers);
      if (url.origin === endpointOrigin && this.#authorization !== null) {
        requestHeaders.set("authorization", this.#authorization);
      }
      const response = await this.#fetch(url, { method, headers: requestHeaders, redirect: "manual" }, signal, body);
      const location = response.headers.get("location");
      if (![301, 302, 303, 307, 308].includes(response.status) || location === null) {
        return { response, isElsewhere: url.origin !== endpointOrigin };
      }
      await response.body?.cancel();
      const next = URL.parse(location, url);
      if (next === null || !["http:", "https:"].includes(next.protocol)) break;
      url = next;
    }
    throw new ImageError("failed", `${start.host} redirects too many times`);
  }

  /** Fetches with a timeout from the last uploaded chunk to the response headers. The response body has no timeout. */
  async #fetch(url: URL, init: RequestInit, signal?: AbortSignal, body?: RemoteRequest["body"]): Promise<Response> {
    const timeout = new AbortController();
    const scheduleTimeout = () =>
      this.#deps.timers.schedule(
        responseTimeoutMs,
        () => timeout.abort(new Error(`no answer within ${responseTimeoutMs / 1000} s`)),
      );
    let timer = scheduleTimeout();
    async function* withIdleTimeout(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        yield piece;
        timer.cancel();
        timer = scheduleTimeout();
      }
    }
    const sent = typeof body === "function" ? { body: ReadableStream.from(withIdleTimeout(body())) } : body && { body };
    try {
      const signals = signal === undefined ? [timeout.signal] : [timeout.signal, signal];
      return await this.#client.fetch(url.href, { ...init, ...sent, signal: AbortSignal.any(signals) });
    } finally {
      timer.cancel();
    }
  }

  async #backOff(attempt: number, retryAfter: string | null, signal?: AbortSignal): Promise<void> {
    const retryAfterMs = Number(retryAfter ?? 0) * 1000;
    await this.#deps.timers.sleep(
      Math.min(Math.max(retryAfterMs || 0, backoffMs(requestBackoff, attempt - 1)), maxRetryAfterMs),
      signal,
    );
  }

  /** Answers the server's challenge with the next usable credentials. Returns false if none are left. */
  async #authorize(response: Response, signal?: AbortSignal): Promise<boolean> {
    await (this.#credentialsLoaded ??= this.#findCredentials().then((found) => this.#credentials.push(...found, null)));
    const challenges = parseChallenges(response.headers.get("www-authenticate") ?? "");
    const isExpired = this.#wasAccepted && response.status === 401;
    if (!isExpired && this.#authorization !== null) this.#credentials.shift();
    this.#authorization = null;
    this.#wasAccepted = false;
    if (challenges.length === 0) return false;
    for (; this.#credentials.length > 0; this.#credentials.shift()) {
      const credentials = this.#credentials[0] ?? null;
      for (const challenge of challenges) {
        this.#authorization = await this.#authorizationFor(challenge, credentials, signal);
        if (this.#authorization !== null) return true;
      }
    }
    return false;
  }

  async #authorizationFor(
    challenge: Challenge,
    credentials: RegistryCredentials | null,
    signal?: AbortSignal,
  ): Promise<string | null> {
    if (challenge.scheme === "basic") return credentials === null ? null : basicAuthorization(credentials);
    if (challenge.scheme !== "bearer") return null;
    const realm = URL.parse(challenge.parameters.get("realm") ?? "");
    if (realm === null || !["http:", "https:"].includes(realm.protocol)) return null;
    // Never send the credentials of an HTTPS registry to a plain HTTP token server.
    if (credentials !== null && realm.protocol === "http:" && this.endpoint.url.startsWith("https:")) return null;
    const scope = challenge.parameters.get("scope") ?? `repository:${this.#path}:${this.#actions}`;
    const service = challenge.parameters.get("service") ?? "";
    const response = await this.#fetch(realm, tokenRequest(realm, { scope, service, credentials }), signal);
    if (!response.ok) {
      await response.body?.cancel();
      if (response.status >= 500) throw await errorFromResponse(response, "token", realm.origin);
      return null;
    }
    const answer = parseJsonRecord(await readBoundedBody(response, maxTokenBytes), `the token of ${realm.host}`);
    const token = text(answer.token) || text(answer.access_token);
    return isRecord(answer) && token !== "" ? `Bearer ${token}` : null;
  }
}

function basicAuthorization({ username, password }: RegistryCredentials): string {
  return `Basic ${new TextEncoder().encode(`${username}:${password}`).toBase64()}`;
}

/** Builds a token request: an OAuth 2 form POST for a refresh token, and otherwise a GET with query parameters. */
function tokenRequest(
  realm: URL,
  { scope, service, credentials }: {
    readonly scope: string;
    readonly service: string;
    readonly credentials: RegistryCredentials | null;
  },
): RequestInit {
  if (credentials?.identityToken !== undefined) {
    const form = {
      grant_type: "refresh_token",
      refresh_token: credentials.identityToken,
      client_id: "sauropod",
      service,
      scope,
    };
    return { method: "POST", body: new URLSearchParams(form) };
  }
  if (service !== "") realm.searchParams.set("service", service);
  for (const each of scope.split(" ")) realm.searchParams.append("scope", each);
  return credentials === null ? {} : { headers: { authorization: basicAuthorization(credentials) } };
}
