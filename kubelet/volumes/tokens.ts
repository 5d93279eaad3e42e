import type { Pod } from "../../api/gen/types.ts";
import { serviceAccounts } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import type { RestClient } from "../../client/mod.ts";
import type { Clock } from "../../platform/mod.ts";

/** The fraction of its lifetime after which a token is renewed, as upstream. */
const renewalFraction = 0.8;
/** A token may be ahead of this machine's clock by this much, because it then becomes valid before a refresh would. */
const skewMs = 5_000;

export interface IssuedToken {
  readonly token: string;
  readonly expirationTimestamp: string;
}

interface Token {
  readonly issued: IssuedToken;
  /** The renewal time on the monotonic clock. */
  readonly renewAtMs: number;
  /** The token's own times, by the clock of the API server that issued it. */
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
  /** Whether this machine's clock was between these when the token arrived. */
  readonly wasCurrent: boolean;
}

interface TokenResponse {
  readonly metadata?: { readonly creationTimestamp?: string };
  readonly status?: Partial<IssuedToken>;
}

/** Caches the service account tokens of this node's pods, and renews them before they expire. */
export interface Tokens {
  /** Returns a token. @param audience "" selects the API server's audience @throws the client's errors */
  get(pod: Readonly<Pod>, audience: string, expirationSeconds: number): Promise<IssuedToken>;
  /**
   * Forgets the pod's tokens that a step of the clock has made invalid, however briefly the clock was wrong.
   * @returns whether there were any
   */
  forgetInvalidated(podUid: string): boolean;
  forget(podUid: string): void;
  /** Forgets all tokens, after a clock has stepped. */
  clear(): void;
}

export function createTokens(client: RestClient, clock: Clock): Tokens {
  const cache = new Map<string, Map<string, Token>>();
  const isCurrent = ({ issuedAtMs, expiresAtMs }: Pick<Token, "issuedAtMs" | "expiresAtMs">) =>
    clock.now() >= issuedAtMs - skewMs && clock.now() < expiresAtMs;
  return {
    async get(pod, audience, expirationSeconds) {
      const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
      const podTokens = cache.getOrInsertComputed(uid, () => new Map<string, Token>());
      const key = `${audience}\n${expirationSeconds}`;
      const found = podTokens.get(key);
      // While the API server's clock disagrees with this one, each refresh asks again, as either may be the wrong one.
      if (found !== undefined && clock.monotonic() < found.renewAtMs && isCurrent(found)) return found.issued;
      const { metadata, status = {} } = await client.createSubresource<TokenResponse>(
        serviceAccounts,
        { name: pod.spec?.serviceAccountName ?? "default", namespace, subresource: "token" },
        {
          apiVersion: "authentication.k8s.io/v1",
          kind: "TokenRequest",
          metadata: {},
          spec: {
            audiences: audience === "" ? [] : [audience],
            expirationSeconds,
            boundObjectRef: { kind: "Pod", apiVersion: "v1", name, uid },
          },
        },
      );
      const { token = "", expirationTimestamp = "" } = status;
      // Compute the lifetime from the server's timestamps, because its clock may differ from this machine's.
      const now = parseTime(metadata?.creationTimestamp ?? "") ?? clock.now();
      const lifetimeMs = (parseTime(expirationTimestamp) ?? now + expirationSeconds * 1000) - now;
      const issued = { token, expirationTimestamp };
      const times = { issuedAtMs: now, expiresAtMs: now + lifetimeMs };
      const renewAtMs = clock.monotonic() + lifetimeMs * renewalFraction;
      podTokens.set(key, { issued, renewAtMs, ...times, wasCurrent: isCurrent(times) });
      return issued;
    },
    forgetInvalidated(podUid) {
      const podTokens = cache.get(podUid) ?? new Map<string, Token>();
      const invalidated = [...podTokens].filter(([, token]) => token.wasCurrent && !isCurrent(token));
      for (const [key] of invalidated) podTokens.delete(key);
      return invalidated.length > 0;
    },
    forget: (podUid) => void cache.delete(podUid),
    clear: () => cache.clear(),
  };
}
