import { withGoNulls } from "../../api/nulls.ts";
import { formatTime } from "../../api/time.ts";
import { normalizeZeros } from "../../api/zero_values.ts";
import type { Clock } from "../../platform/mod.ts";
import { initManagedFields } from "../registry/managed_fields.ts";
import { invariant } from "../../base/assert.ts";
import {
  apiVersionOf,
  localSubjectAccessReviews,
  selfSubjectAccessReviews,
  selfSubjectReviews,
  selfSubjectRulesReviews,
  subjectAccessReviews,
  tokenReviews,
} from "../../api/resources.ts";
import type { KubeObject } from "../../api/meta.ts";
import { asStrings, getPath, type Json, text } from "../../api/json_value.ts";
import { badRequest } from "../../api/status.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Exchange } from "../exchange.ts";
import type { ServiceAccountTokenIssuer } from "../authn/service_account_tokens.ts";
import type { TokenAuthenticator } from "../authn/token_authenticator.ts";
import { type User, userInfo } from "../authn/user.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { respondValue } from "../registry/output.ts";
import { decodeRequest } from "../request_body.ts";
import type { ResourceRequest } from "../request_info.ts";
import { fieldValidation, negotiateResponse, writeContext } from "../resource_handler.ts";
import { reviewAccess, reviewLocalAccess, reviewOwnAccess } from "./access.ts";
import { reviewRules } from "./rules.ts";
import type { Features } from "../../api/versions/mod.ts";

export type ReviewDeps = {
  readonly features: Features;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly authenticateToken: TokenAuthenticator;
  readonly tokens: ServiceAccountTokenIssuer;
};

type Deps = { readonly authenticateToken: TokenAuthenticator; readonly tokens: ServiceAccountTokenIssuer };

/** Handles a review of authentication.k8s.io or authorization.k8s.io, returning the result in `status`. */
export async function handleReview(
  registry: ReviewDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const negotiated = negotiateResponse(exchange, { shapes: false });
  const { info } = request;
  const object = decoded(exchange, request);
  normalizeZeros(object, info.type);
  initManagedFields(registry, writeContext(exchange), { info }, object, undefined);
  const status = await reviewStatus(registry, exchange, request, object);
  // These two kinds respond with a fresh object instead of echoing the request.
  const base = info === selfSubjectReviews
    ? { metadata: { creationTimestamp: formatTime(registry.clock.now()) } }
    : info === selfSubjectRulesReviews
    ? { metadata: {}, spec: {} }
    : object;
  return respondValue(
    201,
    withGoNulls({ kind: info.kind, apiVersion: apiVersionOf(info), ...base, status }, info.type, registry.features),
    negotiated,
  );
}

function decoded(exchange: Exchange, { info: { group, version, kind, type } }: ResourceRequest): KubeObject {
  const contentType = exchange.request.headers.get("content-type") ?? "";
  const { object, warnings } = decodeRequest<KubeObject>(exchange.body, contentType, type, {
    fieldValidation: fieldValidation(exchange),
    expect: { group, version, kind },
  });
  exchange.warnings.push(...warnings);
  return object;
}

function reviewStatus(
  registry: ReviewDeps,
  { user }: Exchange,
  { info, namespace }: ResourceRequest,
  object: KubeObject,
): Json | Promise<Json> {
  switch (info) {
    case selfSubjectReviews:
      return reviewSelf(user);
    case tokenReviews:
      return reviewToken(registry, object);
    case selfSubjectRulesReviews:
      return reviewRules(registry, user, object);
    case selfSubjectAccessReviews:
      return reviewOwnAccess(registry, user, object);
    case subjectAccessReviews:
      return reviewAccess(registry, object);
    case localSubjectAccessReviews:
      return reviewLocalAccess(registry, namespace, object);
  }
  invariant(false, `${info.resource} is listed as a review and not answered`);
}

/** Returns the status of a SelfSubjectReview (`kubectl auth whoami`). */
function reviewSelf(user: User): Json {
  return { userInfo: userInfo(user) };
}

async function reviewToken(registry: Deps, review: KubeObject): Promise<Json> {
  const token = text(getPath(review, "spec", "token"));
  if (token === "") throw badRequest("token is required for TokenReview in authentication");
  const requestedAudiences = asStrings(getPath(review, "spec", "audiences"));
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
