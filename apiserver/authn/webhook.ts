import type { Clock, HttpsPost, PostHttps, Timers } from "../../platform/mod.ts";
import { decodeTyped, TypeMismatchError } from "../../api/codec/mod.ts";
import { asRecord, asStrings, getPath, isRecord, type Json, text } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import { fetchJson } from "./answer.ts";
import { type AuthResult, type TokenAuthenticator, TokenError } from "./token_authenticator.ts";
import { withAuthenticatedGroup } from "./user.ts";

export interface TokenWebhook extends Pick<HttpsPost, "url" | "identity" | "authorization"> {
  /** The PEM CA bundle. */
  readonly ca: string | undefined;
}

/** Sends TokenReviews, and caches either result for two minutes (--authentication-token-webhook-cache-ttl). */
export function webhookAuthenticator(
  webhook: TokenWebhook,
  apiAudience: string,
  { clock, timers, post }: { readonly clock: Clock; readonly timers: Timers; readonly post: PostHttps },
): TokenAuthenticator {
  const cache = new Map<string, { readonly at: number; readonly proof: AuthResult | null }>();
  return async (token, audiences) => {
    const key = JSON.stringify([token, ...audiences]);
    const now = clock.monotonic();
    const entry = cache.get(key);
    if (entry !== undefined && now - entry.at < limits.webhookTokenMs) return entry.proof;
    const authResult = await requestTokenReview(webhook, apiAudience, token, audiences, { post, timers });
    cache.delete(key);
    cache.set(key, { at: now, proof: authResult });
    if (cache.size > limits.tokenCacheEntries) cache.delete(cache.keys().next().value as string);
    return authResult;
  };
}

async function requestTokenReview(
  webhook: TokenWebhook,
  apiAudience: string,
  token: string,
  audiences: readonly string[],
  { post, timers }: { readonly post: PostHttps; readonly timers: Timers },
): Promise<AuthResult | null> {
  const { ca, ...target } = webhook;
  const review = {
    kind: "TokenReview",
    apiVersion: "authentication.k8s.io/v1",
    metadata: {},
    spec: { token, ...(audiences.length > 0 ? { audiences } : {}) },
    status: { user: {} },
  };
  const body = JSON.stringify(review);
  const answer = await fetchJson(
    "the token webhook",
    timers,
    (signal) => post({ ...target, body, ...(ca === undefined ? {} : { ca }), signal }),
  );
  const status = statusOf(answer);
  if (getPath(status, "authenticated") !== true) return null;
  const user = getPath(status, "user");
  const name = text(getPath(user, "username"));
  if (name === "") throw new TokenError("the token webhook names no user");
  // A response without audiences is valid only for the API server's.
  const returnedAudiences = asStrings(getPath(status, "audiences"));
  const commonAudiences = audiences.filter((it) =>
    returnedAudiences.length === 0 ? it === apiAudience : returnedAudiences.includes(it)
  );
  if (commonAudiences.length === 0) return null;
  const extra = getPath(user, "extra");
  const groups = asStrings(getPath(user, "groups"));
  return {
    user: {
      name,
      uid: text(getPath(user, "uid")),
      groups: withAuthenticatedGroup(name, groups),
      ...(isRecord(extra)
        ? { extra: Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, asStrings(values)])) }
        : {}),
    },
    audiences: commonAudiences,
  };
}

/** @throws TokenError if the review or a field has the wrong type, because ignoring it could drop a restriction */
function statusOf(review: unknown): Json {
  const { apiVersion, kind } = asRecord(review);
  if (kind && kind !== "TokenReview" || apiVersion && !/^authentication\.k8s\.io\/v1(beta1)?$/.test(text(apiVersion))) {
    throw new TokenError("the token webhook's response is not a TokenReview");
  }
  try {
    return asRecord(decodeTyped(review, "io.k8s.api.authentication.v1.TokenReview").object["status"]);
  } catch (error) {
    throw error instanceof TypeMismatchError ? new TokenError(`the token webhook's response: ${error.message}`) : error;
  }
}
