import { subjectAccessReviews, tokenReviews } from "../api/resources.ts";
import type { SubjectAccessReview, TokenReview } from "../api/gen/types.ts";
import type { Clock, Log, PeerIdentity } from "../platform/mod.ts";
import * as limits from "./limits.ts";
import type { RestClient } from "./types.ts";

/** The request attributes of a SubjectAccessReview. */
export type AccessAttributes = Pick<
  NonNullable<SubjectAccessReview["spec"]>,
  "nonResourceAttributes" | "resourceAttributes"
>;

export type AccessDecision =
  | { readonly allowed: true }
  | { readonly allowed: false; readonly status: 401 | 403 | 429 | 500; readonly message: string };

/** Delegates authentication and authorization of a component's HTTP requests to the API server. */
export interface DelegatedAuth {
  /**
   * @param caller the request and its verified client certificate, if any
   * @param what describes the action in a denial, e.g. `get path "/metrics"`
   */
  check(
    caller: { readonly request: Request; readonly peer: PeerIdentity | null },
    attributes: AccessAttributes,
    what: string,
  ): Promise<AccessDecision>;
}

export interface DelegatedAuthOptions {
  /** Whether requests without credentials are authorized as `system:anonymous` instead of getting 401. */
  readonly anonymous: boolean;
}

interface User {
  readonly user: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Record<string, string[]>;
}

type ReviewStatus = NonNullable<TokenReview["status"]>;

/**
 * Implements upstream's delegated auth. Callers are authenticated by a cluster-signed client certificate or a
 * TokenReview, and authorized by a SubjectAccessReview. Results are cached for ten seconds in a bounded cache. Requests
 * beyond the limit on concurrent reviews get 429.
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * declare const client: RestClient, request: Request;
 * const auth = createDelegatedAuth({ anonymous: false }, { ...createNodePlatform({ component: "mine" }), client });
 * const attributes = { nonResourceAttributes: { verb: "get", path: "/metrics" } };
 * const { allowed } = await auth.check({ request, peer: null }, attributes, 'get path "/metrics"');
 * ```
 */
export function createDelegatedAuth(
  options: DelegatedAuthOptions,
  deps: { readonly client: RestClient; readonly clock: Clock; readonly log: Log },
): DelegatedAuth {
  const { client, clock, log } = deps;
  const users = new ExpiringCache<User | null>(clock);
  const decisions = new ExpiringCache<boolean>(clock);
  let inFlight = 0;

  async function authenticateToken(token: string): Promise<User | null> {
    const cachedUser = users.get(token);
    if (cachedUser !== undefined) return cachedUser;
    const review = await client.create<TokenReview>(tokenReviews, { spec: { token } });
    const user = review.status?.authenticated === true ? userOf(review.status) : null;
    users.set(token, user);
    return user;
  }

  async function isAuthorized(user: User, attributes: AccessAttributes): Promise<boolean> {
    const key = JSON.stringify([user, attributes]);
    const known = decisions.get(key);
    if (known !== undefined) return known;
    // Omit empty fields, as Go's types do.
    const { groups, ...who } = user;
    const spec = { ...who, ...(groups.length > 0 ? { groups: [...groups] } : {}), ...attributes };
    const review = await client.create<SubjectAccessReview>(subjectAccessReviews, { spec });
    const allowed = review.status?.allowed === true;
    decisions.set(key, allowed);
    return allowed;
  }

  async function identify(request: Request, peer: PeerIdentity | null): Promise<User | null> {
    if (peer !== null) return { user: peer.commonName, groups: [...peer.organizations, "system:authenticated"] };
    const token = /^Bearer\s+(\S+)$/i.exec(request.headers.get("authorization") ?? "")?.[1];
    if (token !== undefined) return await authenticateToken(token);
    return options.anonymous ? { user: "system:anonymous", groups: ["system:unauthenticated"] } : null;
  }

  return {
    async check({ request, peer }, attributes, what) {
      if (inFlight >= limits.maxAccessReviews) return { allowed: false, status: 429, message: "Too many requests" };
      inFlight++;
      try {
        const user = await identify(request, peer);
        if (user === null) return { allowed: false, status: 401, message: "Unauthorized" };
        if (await isAuthorized(user, attributes)) return { allowed: true };
        return { allowed: false, status: 403, message: `forbidden: User "${user.user}" cannot ${what}` };
      } catch (error) {
        log.warn("TokenReview or SubjectAccessReview failed", { error: String(error) });
        return { allowed: false, status: 500, message: "Internal Server Error" };
      } finally {
        inFlight--;
      }
    },
  };
}

function userOf({ user }: ReviewStatus): User {
  return {
    user: user?.username ?? "",
    ...(user?.uid === undefined || user.uid === "" ? {} : { uid: user.uid }),
    groups: user?.groups ?? [],
    ...(Object.keys(user?.extra ?? {}).length > 0 ? { extra: user?.extra ?? {} } : {}),
  };
}

/** A size-bounded cache of review results that expire after `limits.accessReviewTtlMs`. */
class ExpiringCache<T> {
  readonly #clock: Clock;
  /** The entries in insertion order, oldest first. */
  readonly #entries = new Map<string, { readonly value: T; readonly until: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(key: string): T | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    if (entry.until > this.#clock.monotonic()) return entry.value;
    this.#entries.delete(key);
    return undefined;
  }

  set(key: string, value: T): void {
    this.#entries.delete(key);
    this.#entries.set(key, { value, until: this.#clock.monotonic() + limits.accessReviewTtlMs });
    if (this.#entries.size <= limits.maxCachedAccessReviews) return;
    for (const oldest of this.#entries.keys()) {
      this.#entries.delete(oldest);
      return;
    }
  }
}
