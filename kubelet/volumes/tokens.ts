import type { Pod } from "../../api/gen/types.ts";
import { serviceAccounts } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import type { RestClient } from "../../client/mod.ts";
import type { Clock } from "../../platform/mod.ts";

/** A token is renewed after this part of its life, as upstream. */
const renewAfter = 0.8;

export interface IssuedToken {
  readonly token: string;
  readonly expirationTimestamp: string;
}

interface Token {
  readonly issued: IssuedToken;
  /** On the monotonic clock. */
  readonly renewAtMs: number;
}

interface TokenResponse {
  readonly metadata?: { readonly creationTimestamp?: string };
  readonly status?: Partial<IssuedToken>;
}

/** Service account tokens of this node's pods, each asked for once and again before it expires. */
export interface Tokens {
  /** @param audience "" for the API server's own @throws what the client throws */
  get(pod: Readonly<Pod>, audience: string, expirationSeconds: number): Promise<IssuedToken>;
  forget(podUid: string): void;
  /** Forgets all tokens, after a clock has stepped. */
  clear(): void;
}

export function createTokens(client: RestClient, clock: Clock): Tokens {
  const known = new Map<string, Map<string, Token>>();
  return {
    async get(pod, audience, expirationSeconds) {
      const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
      const ofPod = known.getOrInsertComputed(uid, () => new Map<string, Token>());
      const key = `${audience}\n${expirationSeconds}`;
      const found = ofPod.get(key);
      if (found !== undefined && clock.monotonic() < found.renewAtMs) return found.issued;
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
      // Both times are the server's, whose clock may differ from this machine's.
      const now = parseTime(metadata?.creationTimestamp ?? "") ?? clock.now();
      const lifeMs = (parseTime(expirationTimestamp) ?? now + expirationSeconds * 1000) - now;
      const issued = { token, expirationTimestamp };
      ofPod.set(key, { issued, renewAtMs: clock.monotonic() + lifeMs * renewAfter });
      return issued;
    },
    forget: (podUid) => void known.delete(podUid),
    clear: () => known.clear(),
  };
}
