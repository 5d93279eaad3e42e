import { getPath, text } from "../../api/json_value.ts";
import { errorFromBody, serviceUnavailable, unauthorized } from "../../api/status.ts";
import type { HttpClient, Timers, WebSocketChannel } from "../../platform/mod.ts";
import { reviewTimeoutMs } from "./limits.ts";

/** A user's API credentials: the client's TLS certificate or a bearer token. */
export interface Credentials {
  readonly client: HttpClient;
  readonly token: string | undefined;
}

/** An API client that acts as one user. The dashboard has no API permissions of its own. */
export class UserApiClient {
  readonly #server: string;
  readonly #credentials: () => Promise<Credentials>;
  readonly #timers: Timers;

  constructor(server: string, credentials: () => Promise<Credentials>, timers: Timers) {
    this.#server = server;
    this.#credentials = credentials;
    this.#timers = timers;
  }

  /** @param path must start with a slash @throws {ApiError} 503 if there is no response */
  async fetch(path: string, init: RequestInit & { headers: Record<string, string> }): Promise<Response> {
    const { client, token } = await this.#credentials();
    const headers = { ...init.headers, ...headersOf(token) };
    // Over loopback, compression costs more than it saves.
    if (this.#server.startsWith("https://127.")) headers["accept-encoding"] = "identity";
    return await client.fetch(this.#server + path, { ...init, headers, redirect: "manual" }).catch((error: Error) => {
      throw serviceUnavailable(error.message);
    });
  }

  async exec(path: string): Promise<WebSocketChannel> {
    const { client, token } = await this.#credentials();
    const protocols = ["v5.channel.k8s.io", "v4.channel.k8s.io"];
    return await client.webSocket(this.#server + path, { protocols, headers: headersOf(token) });
  }

  /** Returns the authenticated user name. @throws {ApiError} 401 if the credentials are not accepted */
  async user(): Promise<string> {
    const status = await this.#review("authentication.k8s.io/v1", "SelfSubjectReview", undefined);
    const user = text(getPath(status, "userInfo", "username"));
    if (user === "" || user === "system:anonymous") throw unauthorized();
    return user;
  }

  async may(resourceAttributes: object): Promise<boolean> {
    const status = await this.#review("authorization.k8s.io/v1", "SelfSubjectAccessReview", { resourceAttributes });
    return getPath(status, "allowed") === true;
  }

  async #review(apiVersion: string, kind: string, spec: object | undefined): Promise<unknown> {
    const timeoutAbort = new AbortController();
    const timer = this.#timers.schedule(reviewTimeoutMs, () => {
      timeoutAbort.abort(new Error(`No answer from ${this.#server} within ${reviewTimeoutMs} ms`));
    });
    try {
      const response = await this.fetch(`/apis/${apiVersion}/${kind.toLowerCase()}s`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ apiVersion, kind, spec }),
        signal: timeoutAbort.signal,
      });
      const body: unknown = await response.json().catch(() => null);
      if (!response.ok) throw errorFromBody(response.status, body);
      return getPath(body, "status");
    } finally {
      timer.cancel();
    }
  }
}

function headersOf(token: string | undefined): Record<string, string> {
  return { "user-agent": "sauropod-dashboard", ...token === undefined ? {} : { authorization: `Bearer ${token}` } };
}
