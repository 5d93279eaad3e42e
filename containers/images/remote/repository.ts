import { type Http, type HttpClient, NetworkError, type Timers } from "../../../platform/mod.ts";
import { attemptsPerRequest, maxErrorBytes, maxRedirects, maxTokenBytes, responseTimeoutMs } from "../limits.ts";
import { ImageError, type RegistryCredentials } from "../types.ts";
import { type Authorization, Authorizer } from "./authorizer.ts";
import { errorFromResponse, isTransientStatus, readBoundedBody, retryDelayMs, unreachableError } from "./failures.ts";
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
  /** If set, a body up to this size is read within the attempt, so that one which breaks off is requested again. */
  readonly maxBodyBytes?: number;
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
  readonly #client: HttpClient;
  readonly #authorizer: Authorizer;
  readonly #notes: ReadonlySet<string>;

  constructor(
    parts: RemoteDeps,
    { endpoint, registry, path, actions, credentials, notes, roots }: {
      readonly endpoint: Endpoint;
      readonly registry: string;
      readonly path: string;
      readonly actions: TokenScopeActions;
      /** Called at the server's first challenge, if there is one. */
      readonly credentials: () => Promise<readonly RegistryCredentials[]>;
      /** Warnings about unusable settings, which are appended to the errors that they may cause. */
      readonly notes: ReadonlySet<string>;
      /** The host's trusted CA certificates as PEM. */
      readonly roots: string;
    },
  ) {
    this.endpoint = endpoint;
    this.#deps = parts;
    this.#registry = registry;
    this.#path = path;
    this.#authorizer = new Authorizer({
      url: endpoint.url,
      scope: `repository:${path}:${actions}`,
      credentials,
      requestToken: (realm, init, signal) => this.#requestToken(realm, init, signal),
    });
    this.#notes = notes;
    const ca = `${roots}\n${endpoint.ca}`.trim();
    this.#client = parts.http.client(ca === "" ? {} : { tls: { ca } });
  }

  close(): void {
    this.#client.close();
  }

  /** Sends a request, authenticating and retrying as needed. @throws {ImageError} unless the status is 2xx */
  async ask(request: RemoteRequest): Promise<Response> {
    try {
      return await this.#requestWithAuthorization(request);
    } catch (cause) {
      const mayMatter = cause instanceof ImageError && ["unauthorized", "unreachable"].includes(cause.kind);
      if (!mayMatter || this.#notes.size === 0 || this.endpoint.isMirror) throw cause;
      throw new ImageError(cause.kind, `${cause.message} (${[...this.#notes].join("; ")})`, { cause });
    }
  }

  async #requestWithAuthorization(request: RemoteRequest): Promise<Response> {
    const { root, isMirror } = this.endpoint;
    const url = new URL(request.at ?? `${root}/${this.#path}/${request.path}`, root);
    if (isMirror) url.searchParams.set("ns", this.#registry);
    const refused = new Set<Authorization>();
    let reason: ImageError | undefined;
    for (;;) {
      let sent = null as Authorization | null;
      const response = await this.#withRetries(url, request, () => {
        sent = this.#authorizer.current;
        return this.#follow(url, request, sent);
      });
      if (response.ok) return response;
      const failure = await errorFromResponse(response, request.path, this.endpoint.url);
      if (failure.kind !== "unauthorized") throw failure;
      // The refusal of a login says more than that of the anonymous request which follows it.
      if (sent?.credentials) reason ??= failure;
      if (!await this.#authorizer.answer(response, sent, refused, request.signal)) throw reason ?? failure;
    }
  }

  async #requestToken(realm: URL, init: RequestInit, signal?: AbortSignal): Promise<Uint8Array | null> {
    const request = { method: "GET", path: "token", maxBodyBytes: maxTokenBytes, signal } as const;
    const response = await this.#withRetries(realm, request, async () => ({
      response: await this.#fetch(realm, init, request),
      isElsewhere: false,
    }));
    if (response.ok) return await response.bytes();
    if (isTransientStatus(response.status)) throw await errorFromResponse(response, request.path, realm.origin);
    await response.body?.cancel();
    return null;
  }

  /** Repeats an attempt after a network error or a transient status, and returns the last response. */
  async #withRetries(
    url: URL,
    { method, path, signal }: RemoteRequest,
    attempt: () => Promise<FinalResponse>,
  ): Promise<Response> {
    // Mirrors are not retried, because the registry is the fallback. Neither is PATCH, which is not idempotent.
    const attempts = this.endpoint.isMirror || method === "PATCH" ? 1 : attemptsPerRequest;
    for (let count = 1;; count++) {
      let retryAfter: string | null = null;
      try {
        const { response, isElsewhere } = await attempt();
        // Redirect URLs of blobs expire, so errors from them are retried to obtain a fresh URL.
        if (response.ok || !(isElsewhere || isTransientStatus(response.status))) return response;
        if (count >= attempts && isElsewhere) throw await errorFromResponse(response, path, this.endpoint.url);
        if (count >= attempts) return response;
        retryAfter = response.headers.get("retry-after");
        await response.body?.cancel();
      } catch (error) {
        signal?.throwIfAborted();
        const isDown = error instanceof NetworkError && error.notSent; // The caller retries the whole pull.
        if (isDown || count >= attempts || error instanceof ImageError) throw unreachableError(url, error);
      }
      await this.#deps.timers.sleep(retryDelayMs(count, retryAfter), signal);
    }
  }

  /** Follows redirects manually, so that the Authorization header is never sent to another origin. */
  async #follow(start: URL, request: RemoteRequest, authorization: Authorization | null): Promise<FinalResponse> {
    const endpointOrigin = new URL(this.endpoint.url).origin;
    let url = start;
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      const headers = new Headers(request.headers);
      if (url.origin === endpointOrigin && authorization !== null) headers.set("authorization", authorization.header);
      const response = await this.#fetch(url, { method: request.method, headers, redirect: "manual" }, request);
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

  /** Fetches with a timeout from the last uploaded chunk to the response's headers, or to the end of a bounded body. */
  async #fetch(
    url: URL,
    init: RequestInit,
    { body, maxBodyBytes, signal }: Pick<RemoteRequest, "body" | "maxBodyBytes" | "signal">,
  ): Promise<Response> {
    const timeout = new AbortController();
    const scheduleTimeout = () =>
      this.#deps.timers.schedule(
        responseTimeoutMs,
        () => timeout.abort(new Error(`no answer within ${responseTimeoutMs / 1000} s`)),
      );
    let timer = scheduleTimeout();
    let isOver = false;
    async function* withIdleTimeout(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        yield piece;
        if (isOver) return; // The server has responded before the end of the upload.
        timer.cancel();
        timer = scheduleTimeout();
      }
    }
    const sent = typeof body === "function" ? { body: ReadableStream.from(withIdleTimeout(body())) } : body && { body };
    try {
      const signals = signal === undefined ? [timeout.signal] : [timeout.signal, signal];
      const response = await this.#client.fetch(url.href, { ...init, ...sent, signal: AbortSignal.any(signals) });
      if (response.body === null || response.ok && maxBodyBytes === undefined) return response;
      // An error's status is of use even without its text.
      const bytes = response.ok
        ? await readBoundedBody(response, maxBodyBytes ?? 0)
        : await readBoundedBody(response, maxErrorBytes).catch(() => null);
      return new Response(bytes, response);
    } finally {
      isOver = true;
      timer.cancel();
    }
  }
}
