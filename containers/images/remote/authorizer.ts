import { text } from "../../../base/json.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import { parseJsonRecord } from "../documents.ts";
import { maxRefusedTokens } from "../limits.ts";
import type { RegistryCredentials } from "../types.ts";
import { type Challenge, parseChallenges } from "./challenge.ts";

/** The value of an Authorization header, and the credentials that it stands for. Null ones are anonymous access. */
export interface Authorization {
  readonly header: string;
  readonly credentials: RegistryCredentials | null;
}

export interface AuthorizerOptions {
  /** The registry's base URL. */
  readonly url: string;
  /** The scope that a token is requested for if the registry names none. */
  readonly scope: string;
  /** Called at the server's first challenge, if there is one. */
  readonly credentials: () => Promise<readonly RegistryCredentials[]>;
  /** Returns a token server's response, or null if it refuses the request. @throws if it fails in another way */
  readonly requestToken: (realm: URL, init: RequestInit, signal?: AbortSignal) => Promise<Uint8Array | null>;
}

/** Negotiates one authorization for the concurrent requests to a repository. */
export class Authorizer {
  readonly #options: AuthorizerOptions;
  readonly #mutex = new Mutex();
  /** The actions that challenges have named, by resource. Each token is requested for all of them. */
  readonly #scopes = new Map<string, Set<string>>();
  #challenges: readonly Challenge[] = [];
  /** The credentials still to try, in order. */
  #candidates: (RegistryCredentials | null)[] | undefined;
  #current: Authorization | null = null;

  constructor(options: AuthorizerOptions) {
    this.#options = options;
  }

  get current(): Authorization | null {
    return this.#current;
  }

  /**
   * Answers a 401 or 403, and returns whether the request should be sent again. A refusal only counts against the
   * authorization that its request carried, because another request may have replaced that meanwhile.
   * @param refused the request's own list of the authorizations that its refusals have counted against
   */
  answer(
    { status, headers }: Response,
    sent: Authorization | null,
    refused: Set<Authorization>,
    signal?: AbortSignal,
  ): Promise<boolean> {
    return this.#mutex.run(async () => {
      this.#remember(parseChallenges(headers.get("www-authenticate") ?? ""));
      if (this.#current !== null && this.#current !== sent) return true;
      if (this.#challenges.length === 0) return false;
      const candidates = this.#candidates ??= [...await this.#options.credentials(), null];
      if (sent !== null && sent === this.#current) {
        refused.add(sent);
        // A token may have expired or lack a scope, and then the same credentials get a better one.
        const refusals = [...refused].filter(({ credentials }) => credentials === sent.credentials).length;
        if (status === 403 || !sent.header.startsWith("Bearer") || refusals >= maxRefusedTokens) candidates.shift();
        this.#current = null;
      }
      for (; candidates.length > 0; candidates.shift()) {
        const credentials = candidates[0] ?? null;
        for (const challenge of this.#challenges) {
          const header = await this.#headerFor(challenge, credentials, signal);
          if (header === null) continue;
          this.#current = { header, credentials };
          return true;
        }
      }
      return false;
    });
  }

  /** A 403 may come without a challenge, and then the next credentials answer the previous one. */
  #remember(challenges: readonly Challenge[]): void {
    if (challenges.length > 0) this.#challenges = challenges;
    for (const { parameters } of challenges) {
      for (const scope of (parameters.get("scope") ?? this.#options.scope).split(" ")) {
        const actionsAt = scope.lastIndexOf(":") + 1;
        const actions = this.#scopes.getOrInsert(scope.slice(0, actionsAt), new Set());
        for (const action of scope.slice(actionsAt).split(",")) actions.add(action);
      }
    }
  }

  async #headerFor(
    { scheme, parameters }: Challenge,
    credentials: RegistryCredentials | null,
    signal?: AbortSignal,
  ): Promise<string | null> {
    if (scheme === "basic") return credentials === null ? null : basicAuthorization(credentials);
    if (scheme !== "bearer") return null;
    const realm = URL.parse(parameters.get("realm") ?? "");
    if (realm === null || !["http:", "https:"].includes(realm.protocol)) return null;
    // Never send the credentials of an HTTPS registry to a plain HTTP token server.
    if (credentials !== null && realm.protocol === "http:" && this.#options.url.startsWith("https:")) return null;
    const scopes = [...this.#scopes].map(([resource, actions]) => resource + [...actions].join(","));
    const service = parameters.get("service") ?? "";
    const body = await this.#options.requestToken(realm, tokenRequest(realm, { scopes, service, credentials }), signal);
    if (body === null) return null;
    const answer = parseJsonRecord(body, `the token of ${realm.host}`);
    const token = text(answer.token) || text(answer.access_token);
    return token === "" ? null : `Bearer ${token}`;
  }
}

function basicAuthorization({ username, password }: RegistryCredentials): string {
  return `Basic ${new TextEncoder().encode(`${username}:${password}`).toBase64()}`;
}

/** Builds a token request: an OAuth 2 form POST for a refresh token, and otherwise a GET with query parameters. */
function tokenRequest(
  realm: URL,
  { scopes, service, credentials }: {
    readonly scopes: readonly string[];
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
      scope: scopes.join(" "),
    };
    return { method: "POST", body: new URLSearchParams(form) };
  }
  if (service !== "") realm.searchParams.set("service", service);
  for (const scope of scopes) realm.searchParams.append("scope", scope);
  return credentials === null ? {} : { headers: { authorization: basicAuthorization(credentials) } };
}
