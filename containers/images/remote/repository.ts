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
import { failureOf, readText, unreachable } from "./failures.ts";
import type { Endpoint } from "./hosts.ts";

export interface RemoteParts {
  readonly http: Http;
  readonly timers: Timers;
}

export interface RemoteRequest {
  readonly method: "GET" | "HEAD" | "POST" | "PATCH" | "PUT";
  /** In the repository: `manifests/latest`. */
  readonly path: string;
  /** Where an earlier answer has sent us, in the place of `path`. */
  readonly at?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A function is called for each attempt. */
  readonly body?: Uint8Array<ArrayBuffer> | (() => AsyncIterable<Uint8Array>);
  readonly signal?: AbortSignal | undefined;
}

/** The scope that a token is requested for if the registry names none. */
export type Actions = "pull" | "pull,push";

interface FinalResponse {
  readonly response: Response;
  /** It came from another server, which the registry has sent us to. */
  readonly isElsewhere: boolean;
}

/** One repository on one server: finds out how the server wants to be asked, and goes on asking so. */
export class Repository {
  readonly endpoint: Endpoint;
  readonly #parts: RemoteParts;
  readonly #registry: string;
  readonly #path: string;
  readonly #actions: Actions;
  readonly #client: HttpClient;
  /** To be tried, the next one first; null: nobody in particular. */
  readonly #credentials: (RegistryCredentials | null)[] = [];
  readonly #findCredentials: () => Promise<readonly RegistryCredentials[]>;
  #found: Promise<unknown> | undefined;
  readonly #notes: ReadonlySet<string>;
  #authorization: string | null = null;
  /** The server has taken it: when it is refused, it has grown old. */
  #isProven = false;

  constructor(
    parts: RemoteParts,
    { endpoint, registry, path, actions, credentials, notes, roots }: {
      readonly endpoint: Endpoint;
      readonly registry: string;
      readonly path: string;
      readonly actions: Actions;
      /** Called at the server's first challenge, if there is one. */
      readonly credentials: () => Promise<readonly RegistryCredentials[]>;
      /** Settings that could not be used: a refusal, or a server that cannot be reached, mentions them. */
      readonly notes: ReadonlySet<string>;
      /** Authorities that the machine trusts, PEM. */
      readonly roots: string;
    },
  ) {
    this.endpoint = endpoint;
    this.#parts = parts;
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

  /** Instead of a mirror in trouble there is the registry. What the registry got of a PATCH is not sent again after it. */
  #attemptsFor({ method }: RemoteRequest): number {
    return this.endpoint.isMirror || method === "PATCH" ? 1 : attemptsPerRequest;
  }

  /** Resolves with a good answer alone. @throws {ImageError} */
  async ask(request: RemoteRequest): Promise<Response> {
    try {
      return await this.#ask(request);
    } catch (cause) {
      const mayMatter = cause instanceof ImageError && (cause.kind === "unauthorized" || cause.kind === "unreachable");
      if (!mayMatter || this.#notes.size === 0 || this.endpoint.isMirror) throw cause;
      throw new ImageError(cause.kind, `${cause.message} (${[...this.#notes].join("; ")})`, { cause });
    }
  }

  async #ask(request: RemoteRequest): Promise<Response> {
    const url = new URL(request.at ?? `${this.endpoint.url}/v2/${this.#path}/${request.path}`, this.endpoint.url);
    if (this.endpoint.isMirror) url.searchParams.set("ns", this.#registry);
    for (let attempt = 1;; attempt++) {
      const answer = await this.#tryOnce(url, request, attempt);
      if (answer === null) continue; // after a pause
      const { response, isElsewhere } = answer;
      const isRefused = !isElsewhere && (response.status === 401 || response.status === 403);
      this.#isProven ||= !isRefused && this.#authorization !== null;
      if (response.ok) return response;
      if (isRefused) {
        const refused = await failureOf(response, request.path, this.endpoint.url);
        if (await this.#authorize(response, request.signal)) {
          attempt = 0;
          continue;
        }
        throw refused;
      }
      const failure = await failureOf(response, request.path, this.endpoint.url);
      // Addresses of blobs elsewhere are good for a while only: the registry gives out others.
      const isPassing = response.status === 429 || response.status >= 500 || isElsewhere;
      if (!isPassing || attempt >= this.#attemptsFor(request)) throw failure;
      await this.#pause(attempt, response.headers.get("retry-after"), request.signal);
    }
  }

  /** Null: nobody answered, and it is worth another try. */
  async #tryOnce(url: URL, request: RemoteRequest, attempt: number): Promise<FinalResponse | null> {
    try {
      return await this.#follow(url, request);
    } catch (error) {
      request.signal?.throwIfAborted();
      const isDown = error instanceof NetworkError && error.notSent; // whoever pulls comes again by himself
      if (isDown || attempt >= this.#attemptsFor(request) || error instanceof ImageError) throw unreachable(url, error);
      await this.#pause(attempt, null, request.signal);
      return null;
    }
  }

  /** Follows redirects by hand: what convinces the registry is none of the business of where it keeps its blobs. */
  async #follow(start: URL, { method, headers = {}, body, signal }: RemoteRequest): Promise<FinalResponse> {
    const home = new URL(this.endpoint.url).origin;
    let url = start;
    for (let redirects = 0; redirects <= maxRedirects; redirects++) {
      const sent = new Headers(headers);
      if (url.origin === home && this.#authorization !== null) sent.set("authorization", this.#authorization);
      const response = await this.#fetch(url, { method, headers: sent, redirect: "manual" }, signal, body);
      const location = response.headers.get("location");
      if (![301, 302, 303, 307, 308].includes(response.status) || location === null) {
        return { response, isElsewhere: url.origin !== home };
      }
      await response.body?.cancel();
      const next = URL.parse(location, url);
      if (next === null || !["http:", "https:"].includes(next.protocol)) break;
      url = next;
    }
    throw new ImageError("failed", `${start.host} redirects too many times`);
  }

  /** Waits so long for an answer's head, from when all has been sent; its body is the caller's to watch. */
  async #fetch(url: URL, init: RequestInit, signal?: AbortSignal, body?: RemoteRequest["body"]): Promise<Response> {
    const late = new AbortController();
    const watch = () =>
      this.#parts.timers.schedule(
        responseTimeoutMs,
        () => late.abort(new Error(`no answer within ${responseTimeoutMs / 1000} s`)),
      );
    let timer = watch();
    async function* watched(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        yield piece;
        timer.cancel();
        timer = watch();
      }
    }
    const sent = typeof body === "function" ? { body: ReadableStream.from(watched(body())) } : body && { body };
    try {
      const signals = signal === undefined ? [late.signal] : [late.signal, signal];
      return await this.#client.fetch(url.href, { ...init, ...sent, signal: AbortSignal.any(signals) });
    } finally {
      timer.cancel();
    }
  }

  async #pause(attempt: number, retryAfter: string | null, signal?: AbortSignal): Promise<void> {
    const asked = Number(retryAfter ?? 0) * 1000;
    await this.#parts.timers.sleep(
      Math.min(Math.max(asked || 0, backoffMs(requestBackoff, attempt - 1)), maxRetryAfterMs),
      signal,
    );
  }

  /** Finds the next thing to show that the server's challenge asks for. False: there is none left. */
  async #authorize(response: Response, signal?: AbortSignal): Promise<boolean> {
    await (this.#found ??= this.#findCredentials().then((found) => this.#credentials.push(...found, null)));
    const challenges = parseChallenges(response.headers.get("www-authenticate") ?? "");
    const isOld = this.#isProven && response.status === 401;
    if (!isOld && this.#authorization !== null) this.#credentials.shift();
    this.#authorization = null;
    this.#isProven = false;
    if (challenges.length === 0) return false;
    for (; this.#credentials.length > 0; this.#credentials.shift()) {
      const credentials = this.#credentials[0] ?? null;
      for (const challenge of challenges) {
        this.#authorization = await this.#answerTo(challenge, credentials, signal);
        if (this.#authorization !== null) return true;
      }
    }
    return false;
  }

  async #answerTo(
    challenge: Challenge,
    credentials: RegistryCredentials | null,
    signal?: AbortSignal,
  ): Promise<string | null> {
    if (challenge.scheme === "basic") return credentials === null ? null : basic(credentials);
    if (challenge.scheme !== "bearer") return null;
    const realm = URL.parse(challenge.parameters.get("realm") ?? "");
    if (realm === null || !["http:", "https:"].includes(realm.protocol)) return null;
    // A password that was meant for TLS does not leave without it.
    if (credentials !== null && realm.protocol === "http:" && this.endpoint.url.startsWith("https:")) return null;
    const scope = challenge.parameters.get("scope") ?? `repository:${this.#path}:${this.#actions}`;
    const service = challenge.parameters.get("service") ?? "";
    const response = await this.#fetch(realm, tokenRequest(realm, { scope, service, credentials }), signal);
    if (!response.ok) {
      await response.body?.cancel();
      if (response.status >= 500) throw await failureOf(response, "token", realm.origin);
      return null;
    }
    const answer = parseJsonRecord(await readText(response, maxTokenBytes), `the token of ${realm.host}`);
    const token = text(answer.token) || text(answer.access_token);
    return isRecord(answer) && token !== "" ? `Bearer ${token}` : null;
  }
}

function basic({ username, password }: RegistryCredentials): string {
  return `Basic ${new TextEncoder().encode(`${username}:${password}`).toBase64()}`;
}

/** A refresh token is traded in by a form (OAuth 2), everything else asks by address. */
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
  return credentials === null ? {} : { headers: { authorization: basic(credentials) } };
}
