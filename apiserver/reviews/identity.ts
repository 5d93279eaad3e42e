import { errorMessage } from "../../base/errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { badRequest } from "../../api/status.ts";
import { type User, userInfo } from "../authn/user.ts";
import { dig, type Json, text, texts } from "../../api/json_value.ts";
import type { ServiceAccountTokens } from "../authn/service_account_tokens.ts";
import type { TokenAuthenticator } from "../authn/token_authenticator.ts";

type Deps = { readonly authenticateToken: TokenAuthenticator; readonly tokens: ServiceAccountTokens };

/** Returns the status of a SelfSubjectReview (`kubectl auth whoami`). */
export function reviewSelf(user: User): Json {
  return { userInfo: userInfo(user) };
}

export async function reviewToken(registry: Deps, review: KubeObject): Promise<Json> {
  const token = text(dig(review, "spec", "token"));
  if (token === "") throw badRequest("token is required for TokenReview in authentication");
  const requestedAudiences = texts(dig(review, "spec", "audiences"));
  const audiences = requestedAudiences.length > 0 ? requestedAudiences : [registry.tokens.issuer];
  let authResult;
  try {
    authResult = await registry.authenticateToken(token, audiences);
  } catch (error) {
    return { user: {}, error: errorMessage(error) };
  }
  if (authResult === null) return { user: {}, error: "invalid bearer token" };
  return { authenticated: true, user: userInfo(authResult.user), audiences: [...authResult.audiences] };
}
