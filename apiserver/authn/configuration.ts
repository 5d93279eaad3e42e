import { asRecord, asStrings, getPath, items, text } from "../../api/json_value.ts";

/** The source of a user attribute: a claim with a prefix, or a CEL expression. */
export type ClaimMapping =
  | { readonly claim: string; readonly prefix: string }
  | { readonly expression: string };

export interface JwtIssuer {
  readonly url: string;
  /** Overrides the discovery document's URL, which is otherwise derived from `url`. */
  readonly discoveryUrl: string | undefined;
  /** The PEM CA bundle. Defaults to the system roots. */
  readonly ca: string | undefined;
  readonly audiences: readonly string[];
  readonly required: readonly { readonly claim: string; readonly value: string }[];
  /** CEL expressions over `claims` that must be true, each with its error message. */
  readonly claimRules: readonly CelValidationRule[];
  readonly username: ClaimMapping;
  readonly groups: ClaimMapping | null;
  readonly uid: ClaimMapping | null;
  readonly extra: readonly { readonly key: string; readonly expression: string }[];
  /** CEL expressions over the mapped `user` that must be true. */
  readonly userRules: readonly CelValidationRule[];
}

export interface CelValidationRule {
  readonly expression: string;
  readonly message: string;
}

export interface AnonymousAuthConfig {
  readonly enabled: boolean;
  /** The paths that allow anonymous access. An empty list allows all. */
  readonly paths: readonly string[];
  /** Also allows the health and version paths, as the default configuration does. */
  readonly health?: true;
}

export interface AuthenticationConfig {
  readonly jwt: readonly JwtIssuer[];
  /** If omitted, anonymous requests are allowed only on the health and version paths. */
  readonly anonymous?: AnonymousAuthConfig;
}

class AuthenticationConfigError extends Error {
  override readonly name = "AuthenticationConfigError";
}

const versions = ["apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1beta1"];

/** Parses an AuthenticationConfiguration (KEP-3331). @throws AuthenticationConfigError */
export function parseAuthenticationConfiguration(value: unknown): AuthenticationConfig {
  const { apiVersion, kind } = asRecord(value);
  if (kind !== "AuthenticationConfiguration" || !versions.includes(text(apiVersion))) {
    throw new AuthenticationConfigError(
      `no AuthenticationConfiguration of ${versions[0]} but ${String(kind)} of ${String(apiVersion)}`,
    );
  }
  const jwt = items(getPath(value, "jwt")).map((it, at) => parseIssuer(it, `jwt[${at}]`));
  const urls = jwt.map(({ url }) => url);
  const repeated = urls.find((url, at) => urls.indexOf(url) !== at);
  if (repeated !== undefined) throw new AuthenticationConfigError(`jwt: Duplicate value: "${repeated}"`);
  const anonymous = getPath(value, "anonymous");
  if (anonymous === undefined) return { jwt };
  const paths = items(getPath(anonymous, "conditions")).map((it) => text(getPath(it, "path")));
  return { jwt, anonymous: { enabled: getPath(anonymous, "enabled") === true, paths } };
}

function parseIssuer(value: unknown, path: string): JwtIssuer {
  const issuer = getPath(value, "issuer");
  const url = httpsUrl(getPath(issuer, "url"), `${path}.issuer.url`);
  const discovery = text(getPath(issuer, "discoveryURL"));
  const audiences = asStrings(getPath(issuer, "audiences")).filter((it) => it !== "");
  if (audiences.length === 0) throw new AuthenticationConfigError(`${path}.issuer.audiences: Required value`);
  if (audiences.length > 1 && getPath(issuer, "audienceMatchPolicy") !== "MatchAny") {
    throw new AuthenticationConfigError(
      `${path}.issuer.audienceMatchPolicy: must be MatchAny for multiple audiences`,
    );
  }
  const rules = items(getPath(value, "claimValidationRules"));
  const mappings = getPath(value, "claimMappings");
  const username = parseMapping(getPath(mappings, "username"), `${path}.claimMappings.username`);
  if (username === null) {
    throw new AuthenticationConfigError(`${path}.claimMappings.username: claim or expression is required`);
  }
  return {
    url,
    discoveryUrl: discovery === "" ? undefined : httpsUrl(discovery, `${path}.issuer.discoveryURL`),
    ca: text(getPath(issuer, "certificateAuthority")) || undefined,
    audiences,
    required: rules.filter((it) => text(getPath(it, "claim")) !== "").map((it) => ({
      claim: text(getPath(it, "claim")),
      value: text(getPath(it, "requiredValue")),
    })),
    claimRules: parseRules(rules),
    username,
    groups: parseMapping(getPath(mappings, "groups"), `${path}.claimMappings.groups`),
    uid: parseMapping(getPath(mappings, "uid"), `${path}.claimMappings.uid`, false),
    extra: items(getPath(mappings, "extra")).map((it) => ({
      key: text(getPath(it, "key")),
      expression: text(getPath(it, "valueExpression")),
    })),
    userRules: parseRules(items(getPath(value, "userValidationRules"))),
  };
}

function parseRules(rules: readonly unknown[]): CelValidationRule[] {
  return rules.filter((it) => text(getPath(it, "expression")) !== "").map((it) => ({
    expression: text(getPath(it, "expression")),
    message: text(getPath(it, "message")),
  }));
}

function httpsUrl(value: unknown, path: string): string {
  const url = text(value);
  if (!URL.canParse(url) || new URL(url).protocol !== "https:") {
    throw new AuthenticationConfigError(`${path}: Invalid value: "${url}": URL scheme must be https`);
  }
  return url;
}

function parseMapping(value: unknown, path: string, needsPrefix = true): ClaimMapping | null {
  const claim = text(getPath(value, "claim"));
  const expression = text(getPath(value, "expression"));
  if (claim !== "" && expression !== "") {
    throw new AuthenticationConfigError(`${path}: claim and expression can't both be set`);
  }
  if (expression !== "") return { expression };
  if (claim === "") return null;
  const prefix = getPath(value, "prefix");
  if (needsPrefix && typeof prefix !== "string") {
    throw new AuthenticationConfigError(
      `${path}.prefix: prefix is required when claim is set. It can be set to an empty string`,
    );
  }
  return { claim, prefix: text(prefix) };
}

/** The classic --oidc-* flags. */
export interface OidcFlags {
  readonly issuerUrl: string;
  readonly clientId: string;
  readonly ca?: string;
  /** Default `sub`. */
  readonly usernameClaim?: string;
  /** Defaults to `ISSUER#`, or to no prefix for the `email` claim. `-` disables the prefix. */
  readonly usernamePrefix?: string;
  readonly groupsClaim?: string;
  readonly groupsPrefix?: string;
}

export function configurationOfFlags(flags: OidcFlags): Record<string, unknown> {
  const claim = flags.usernameClaim ?? "sub";
  const prefix = flags.usernamePrefix ?? (claim === "email" ? "-" : `${flags.issuerUrl}#`);
  const { issuerUrl, clientId, ca, groupsClaim, groupsPrefix = "" } = flags;
  return {
    apiVersion: versions[0],
    kind: "AuthenticationConfiguration",
    jwt: [{
      issuer: { url: issuerUrl, audiences: [clientId], ...(ca === undefined ? {} : { certificateAuthority: ca }) },
      claimMappings: {
        username: { claim, prefix: prefix === "-" ? "" : prefix },
        ...(groupsClaim === undefined ? {} : { groups: { claim: groupsClaim, prefix: groupsPrefix } }),
      },
    }],
  };
}
