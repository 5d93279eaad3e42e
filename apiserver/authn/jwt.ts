import { createLocalJWKSet, decodeJwt, errors, type JSONWebKeySet, type JWTPayload, jwtVerify } from "jose";
import { invariant } from "../../base/assert.ts";
import type { Clock, HttpClient, Timers } from "../../platform/mod.ts";
import { CostBudget } from "../../api/cel/budget.ts";
import { evaluate, scopeOf } from "../../api/cel/evaluate.ts";
import { loadParser, type Parser } from "../../api/cel/parse.ts";
import { CelError, toJson } from "../../api/cel/values.ts";
import { loadRegexEngine, type RegexEngine } from "../../api/cel/patterns.ts";
import { asRecord, getPath, isRecord, text } from "../../api/json_value.ts";
import type { Features } from "../../api/versions/mod.ts";
import { limits } from "../limits.ts";
import { fetchJson, fetchText } from "./answer.ts";
import type { CelValidationRule, ClaimMapping, JwtIssuer } from "./configuration.ts";
import { variableValue } from "./expressions.ts";
import { type TokenAuthenticator, TokenError } from "./token_authenticator.ts";
import { tokenIdExtra, type User, withAuthenticatedGroup } from "./user.ts";

/** Creates an HTTPS client that trusts the PEM bundle `ca`, or the system roots if it is undefined. */
export type HttpsClientFactory = (ca: string | undefined) => HttpClient;

interface Deps {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly features: Features;
  readonly dial: HttpsClientFactory;
}

/** Tolerates an issuer whose clock is ahead, by the same margin as kube-apiserver. */
const notBeforeLeewaySeconds = 60;
const algorithms = ["RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384", "PS512"];

/**
 * Authenticates ID tokens from one OIDC issuer. Signing keys are fetched on first use, and refetched for an unknown key
 * at most every ten seconds.
 * @see kubernetes docs "Authenticating", AuthenticationConfiguration; OpenID Connect Discovery 1.0
 */
export function jwtAuthenticator(issuer: JwtIssuer, deps: Deps): TokenAuthenticator {
  const client = deps.dial(issuer.ca);
  const keys = new IssuerKeys(issuer, client, deps.timers);
  let engine: Promise<Expressions | null> | null = null;
  return async (token, audiences) => {
    if (issuerOf(token) !== issuer.url) return null;
    const claims = await verifyClaims(token, issuer, keys, deps.clock.now());
    checkStandardClaims(claims);
    Object.assign(claims, await distributedGroups(claims, issuer, keys, client, deps));
    engine ??= loadExpressions(issuer);
    return { user: userOf(issuer, claims, await engine, deps.features), audiences };
  };
}

function issuerOf(token: string): string | undefined {
  try {
    const { iss } = decodeJwt(token);
    return iss === "accounts.google.com" ? `https://${iss}` : iss; // Google's older tokens have no scheme
  } catch {
    return undefined;
  }
}

async function verifyClaims(token: string, issuer: JwtIssuer, keys: IssuerKeys, now: number): Promise<JWTPayload> {
  const options = {
    issuer: issuer.url === "https://accounts.google.com" ? [issuer.url, "accounts.google.com"] : issuer.url,
    clockTolerance: notBeforeLeewaySeconds,
    audience: [...issuer.audiences],
    algorithms,
    currentDate: new Date(now),
    requiredClaims: ["exp"],
  };
  try {
    for (const mayFetch of [true, false]) {
      try {
        const { payload } = await jwtVerify(token, createLocalJWKSet(await keys.current(now)), options);
        // jose also applies the clock tolerance to `exp`, so check the expiry again strictly.
        if ((payload.exp ?? 0) * 1000 > now) return payload;
        throw new errors.JWTExpired('"exp" claim timestamp check failed', payload);
      } catch (error) {
        if (!mayFetch || !(error instanceof errors.JWKSNoMatchingKey) || !keys.forget(now)) throw error;
      }
    }
  } catch (error) {
    throw error instanceof errors.JOSEError ? new TokenError(`oidc: verify token: ${error.message}`) : error;
  }
  throw new TokenError("oidc: verify token: no key fits");
}

/** Refuses what go-oidc cannot decode and jose lets pass. @throws TokenError */
function checkStandardClaims(claims: JWTPayload): void {
  stringsOf(claims.aud, "aud");
  for (const name of ["sub", "nonce", "at_hash"]) {
    if (typeof (claims[name] ?? "") !== "string") throw new TokenError(`oidc: ${name} must be a string`);
  }
  if ((claims.exp ?? 0) >= 2 ** 63) throw new TokenError("oidc: exp is out of range");
  for (const name of ["_claim_names", "_claim_sources"]) {
    if (!isRecord(claims[name] ?? {})) throw new TokenError(`oidc: ${name} must be an object`);
  }
  const sources = asRecord(claims["_claim_sources"]);
  for (const [name, source] of Object.entries(asRecord(claims["_claim_names"]))) {
    if (!Object.hasOwn(sources, text(source))) throw new TokenError(`oidc: the claim ${name} has no source`);
  }
}

/**
 * Fetches the groups claim if a verified token only names its endpoint. The response is a JWT for the same audience,
 * which may have another issuer.
 * @see OpenID Connect Core 1.0, section 5.6.2
 */
async function distributedGroups(
  claims: JWTPayload,
  issuer: JwtIssuer,
  keys: IssuerKeys,
  client: HttpClient,
  { clock, timers }: Deps,
): Promise<JWTPayload> {
  const { groups } = issuer;
  if (groups === null || !("claim" in groups) || Object.hasOwn(claims, groups.claim)) return {};
  const source = getPath(claims, "_claim_sources", text(getPath(claims, "_claim_names", groups.claim)));
  const endpoint = text(getPath(source, "endpoint"));
  if (endpoint === "") return {};
  requireHttps(endpoint);
  const accessToken = text(getPath(source, "access_token"));
  const headers = accessToken === "" ? {} : { authorization: `Bearer ${accessToken}` };
  const request = (signal: AbortSignal) => client.fetch(endpoint, { headers, redirect: "error", signal });
  const token = (await fetchText(endpoint, timers, request)).trim();
  const url = text(issuerOf(token));
  if (url === "") throw new TokenError(`oidc: ${endpoint} does not respond with a JWT`);
  const signerKeys = url === issuer.url ? keys : new IssuerKeys({ url }, client, timers);
  const value = (await verifyClaims(token, { ...issuer, url }, signerKeys, clock.now()))[groups.claim];
  if (value === undefined) throw new TokenError(`oidc: the JWT from ${endpoint} lacks the claim ${groups.claim}`);
  return { [groups.claim]: value };
}

function requireHttps(url: string): void {
  if (!URL.canParse(url) || new URL(url).protocol !== "https:") throw new TokenError(`oidc: ${url} is not https`);
}

type IssuerAddress = Pick<JwtIssuer, "url"> & Partial<Pick<JwtIssuer, "discoveryUrl">>;

class IssuerKeys {
  readonly #issuer: IssuerAddress;
  readonly #client: HttpClient;
  readonly #timers: Timers;
  #keys: Promise<JSONWebKeySet> | null = null;
  #fetchedAt = -Infinity;

  constructor(issuer: IssuerAddress, client: HttpClient, timers: Timers) {
    this.#issuer = issuer;
    this.#timers = timers;
    this.#client = client;
  }

  current(now: number): Promise<JSONWebKeySet> {
    if (this.#keys === null) {
      this.#fetchedAt = now;
      const keys = this.#fetch();
      // A failed fetch is repeated with the next token.
      keys.catch(() => this.#keys = null);
      this.#keys = keys;
    }
    return this.#keys;
  }

  /** Invalidates the cached keys. Returns false, and keeps them, if they were fetched too recently. */
  forget(now: number): boolean {
    if (now - this.#fetchedAt < limits.issuerKeysMs) return false;
    this.#keys = null;
    return true;
  }

  async #fetch(): Promise<JSONWebKeySet> {
    const { url, discoveryUrl } = this.#issuer;
    const configuration = await this.#get(discoveryUrl ?? `${url.replace(/\/$/, "")}/.well-known/openid-configuration`);
    const advertisedIssuer = text(getPath(configuration, "issuer"));
    if (advertisedIssuer !== url) {
      throw new TokenError(
        `oidc: issuer did not match the issuer returned by provider, expected "${url}" got "${advertisedIssuer}"`,
      );
    }
    const keys = await this.#get(text(getPath(configuration, "jwks_uri")));
    if (!isRecord(keys) || !Array.isArray(keys["keys"])) throw new TokenError("oidc: the issuer's keys cannot be read");
    return { keys: keys["keys"] };
  }

  async #get(url: string): Promise<unknown> {
    requireHttps(url);
    return await fetchJson(url, this.#timers, (signal) => this.#client.fetch(url, { redirect: "error", signal }));
  }
}

interface Expressions {
  readonly parse: Parser;
  readonly engine: { readonly patterns: RegexEngine };
}

/** Loads the CEL parser, which takes tens of milliseconds. Returns null if the issuer has no expressions. */
async function loadExpressions(issuer: JwtIssuer): Promise<Expressions | null> {
  const hasExpression = [issuer.username, issuer.groups, issuer.uid].some((it) => it !== null && "expression" in it);
  if (!hasExpression && issuer.claimRules.length + issuer.userRules.length + issuer.extra.length === 0) return null;
  return { parse: await loadParser(), engine: { patterns: await loadRegexEngine() } };
}

/** Reads a mapped value, which may be absent, a string or a list of strings. @throws TokenError for any other */
function stringsOf(value: unknown, what: string): string[] {
  const list: unknown[] = Array.isArray(value) ? value : value === undefined || value === null ? [] : [value];
  if (list.every((it) => typeof it === "string")) return list;
  throw new TokenError(`oidc: ${what} must be a string or a list of strings`);
}

function userOf(issuer: JwtIssuer, claims: JWTPayload, expressions: Expressions | null, features: Features): User {
  const run = (expression: string, scope: Record<string, unknown>): unknown => {
    invariant(expressions !== null, "the expressions are loaded where there are any");
    const { parse, engine } = expressions;
    try {
      const values = Object.fromEntries(
        Object.entries(scope).map(([name, value]) => [name, variableValue(value, features)]),
      );
      return toJson(evaluate(parse(expression), scopeOf(values), new CostBudget(limits.celCallBudget), engine));
    } catch (error) {
      if (!(error instanceof CelError)) throw error;
      throw new TokenError(`oidc: expression '${expression}' resulted in error: ${error.message}`);
    }
  };
  const enforceRules = (rules: readonly CelValidationRule[], scope: Record<string, unknown>) => {
    for (const { expression, message } of rules) {
      if (run(expression, scope) !== true) {
        throw new TokenError(`oidc: ${message || `validation expression '${expression}' failed`}`);
      }
    }
  };
  const valueOf = (mapping: ClaimMapping): unknown =>
    "expression" in mapping ? run(mapping.expression, { claims }) : claims[mapping.claim];
  const prefixOf = (mapping: ClaimMapping) => "expression" in mapping ? "" : mapping.prefix;

  for (const { claim, value } of issuer.required) {
    if (claims[claim] !== value) throw new TokenError(`oidc: required claim ${claim} value does not match`);
  }
  enforceRules(issuer.claimRules, { claims });
  const { username, groups, uid } = issuer;
  const name = valueOf(username);
  if (typeof name !== "string" || name === "") throw new TokenError("oidc: the token names no user");
  // Reject an unverified email address as a user name, since anyone could claim it.
  if (
    "claim" in username && username.claim === "email" && "email_verified" in claims && claims["email_verified"] !== true
  ) {
    throw new TokenError("oidc: email not verified");
  }
  const names = groups === null
    ? []
    : stringsOf(valueOf(groups), "groups").filter((it) => it !== "" || "claim" in groups);
  const id = uid === null ? "" : valueOf(uid);
  if (typeof id !== "string") throw new TokenError("oidc: the token's uid is missing or not a string");
  const extra = Object.fromEntries(
    issuer.extra.map(({ key, expression }) => {
      return [key, stringsOf(run(expression, { claims }), key).filter((it) => it !== "")];
    }).filter(([, values]) => (values?.length ?? 0) > 0),
  );
  Object.assign(extra, tokenIdExtra(text(claims.jti)));
  const user = {
    name: prefixOf(username) + name,
    uid: id,
    groups: names.map((group) => (groups === null ? "" : prefixOf(groups)) + group),
    ...(Object.keys(extra).length === 0 ? {} : { extra: extra as Record<string, string[]> }),
  };
  enforceRules(issuer.userRules, {
    user: { username: user.name, uid: user.uid, groups: user.groups, extra: user.extra ?? {} },
  });
  return { ...user, groups: withAuthenticatedGroup(user.name, user.groups) };
}
