import type { HTTPIngressPath, Ingress, IngressBackend } from "../../../api/gen/types.ts";
import type { IngressSettings } from "./annotations.ts";
import type { ByHost } from "./hosts.ts";
import { hasRegexSyntax, literalMatch, literalStartOf, regexMatch, restrictedMatch } from "./ingress_paths.ts";
import { doubledSlashWarning, percentEncodePath } from "./paths.ts";
import { findServicePort, type ObjectLookup, speaksHttp2 } from "./plan.ts";
import { type Action, type Filter, type PathMatch, type Rule, type Source, UnsupportedError } from "./rule.ts";

export interface IngressContext {
  readonly source: Source;
  readonly lookup: ObjectLookup;
  readonly warn: (reason: string, message: string) => void;
}

/** A path or the default backend of an Ingress, for one host. `hostOnly` stands for an absent default backend. */
export interface HostEntry extends IngressContext {
  readonly host: string;
  readonly settings: IngressSettings;
  readonly type: "exact" | "prefix" | "defaultBackend" | "hostOnly";
  readonly path: string;
  readonly backends: Action["backends"];
}

/** ACME servers fetch challenges over HTTP, before the host has a certificate. */
const acmeChallengePath = "/.well-known/acme-challenge";
const anyHost: ByHost<true> = new Map([["", true]]);

export function entriesOf(
  { spec }: Readonly<Ingress>,
  context: IngressContext,
  settings: IngressSettings,
): HostEntry[] {
  const defaultBackends = spec?.defaultBackend && backendsOf(spec.defaultBackend, settings, context);
  return (spec?.rules?.length ? spec.rules : [{}]).flatMap(({ host = "", http }): HostEntry[] => {
    const common = { ...context, host, settings };
    const entryOf = ({ path, pathType, backend }: HTTPIngressPath): HostEntry => ({
      ...common,
      type: pathType === "Exact" ? "exact" : "prefix",
      path: path || "/",
      backends: backendsOf(backend, settings, context),
    });
    const type = defaultBackends ? "defaultBackend" : "hostOnly";
    return [{ ...common, type, path: "/", backends: defaultBackends ?? [] }, ...http?.paths.map(entryOf) ?? []];
  });
}

function backendsOf(
  { service: reference, resource }: IngressBackend,
  { isHttp2, isTls }: IngressSettings,
  { source, lookup, warn }: IngressContext,
): Action["backends"] {
  const service = `${source.namespace}/${reference?.name}`;
  const port = reference === undefined
    ? `a backend of kind ${resource?.kind} is not supported`
    : findServicePort(lookup, service, reference.port?.name || reference.port?.number, "orTargetPort");
  if (typeof port === "string") {
    warn("BackendNotFound", port);
    return [];
  }
  const target = { service, portName: port.name ?? "", isHttp2: isHttp2 || speaksHttp2(port), isTls };
  return [{ weight: 1, target, filters: [] }];
}

/** Builds the rules of one host. @param entries those of all its Ingresses, oldest first */
export function rulesOfHost(entries: readonly HostEntry[], tlsHosts: ByHost<true>): Rule[] {
  const ruleOf = ({ source }: HostEntry, path: PathMatch, rank: number, action: Action): Rule => {
    return { source, match: { path, rank, headers: [], query: [] }, action };
  };
  const closing = entries.find(({ settings, host, type }) =>
    // A default backend without rules names no host whose other paths it could restrict.
    settings.restricts === "hosts" && (host !== "" || type !== "defaultBackend")
  );
  if (closing) return [ruleOf(closing, { type: "rest", value: "" }, 0, directAction(closing, { type: "invalid" }))];

  const rules: Rule[] = [];
  const paths = entries.filter(({ type }) => type === "exact" || type === "prefix");
  for (const entry of entries.filter((it) => it.type === "defaultBackend" || it.type === "hostOnly")) {
    const { appRoot } = entry.settings;
    if (appRoot !== undefined) {
      const redirect = directAction(entry, { type: "redirect", status: 302, location: percentEncodePath(appRoot) });
      rules.push(ruleOf(entry, literalMatch("exact", "/"), 0, redirect));
    }
    if (entry.type === "hostOnly") continue;
    rules.push(ruleOf(entry, { type: "rest", value: "" }, 0, actionOf(entry, filtersOf(entry, tlsHosts))));
  }
  // ingress-nginx tries the longest path first, and paths of one length in reverse alphabetical order.
  const sorted = paths.map(({ path }) => path).sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const ranks = new Map(sorted.map((path, rank) => [path, rank]));
  const hostUsesRegex = paths.some((it) => usesRegex(it) || rewrites(it));
  // The oldest Ingress decides how a path is read, so that a later one with the same path is in conflict.
  const matchesByPath = new Map<string, PathMatch[]>();
  for (const entry of paths) {
    const action = actionOf(entry, filtersOf(entry, tlsHosts));
    // As an expression, such an exact path would get no request under ingress-nginx.
    const isShadowed = entry.type === "exact" && (entry.path === "/" || matchesByPath.has(`prefix ${entry.path}`));
    const own = isShadowed ? [literalMatch("exact", entry.path)] : matchesOf(entry, hostUsesRegex);
    const matches = own.length === 0 ? own : matchesByPath.getOrInsert(`${entry.type} ${entry.path}`, own);
    rules.push(...matches.map((match) => ruleOf(entry, match, ranks.get(entry.path) ?? 0, action)));
  }
  return rules;
}

/**
 * ingress-nginx does not rewrite a path that equals the target, as in the common `rewrite-target: /` for `/`. It
 * compares after it has appended a slash to a literal prefix.
 */
function rewrites({ settings: { rewriteTarget, usesRegex }, type, path }: HostEntry): boolean {
  if (rewriteTarget === undefined) return false;
  return rewriteTarget !== path || (type === "prefix" && !usesRegex && !path.endsWith("/"));
}

function usesRegex({ settings: { rewriteTarget, usesRegex }, path }: HostEntry): boolean {
  return usesRegex || (rewriteTarget ?? path) !== path;
}

/**
 * Once one path of a host is a regular expression, ingress-nginx reads all as expressions, in any case. A restricted
 * path is read so here too, or a catch-all would serve requests that ingress-nginx refuses.
 */
function matchesOf(entry: HostEntry, hostUsesRegex: boolean): PathMatch[] {
  const { type, settings, lookup, warn } = entry;
  const isRestricted = settings.restricts !== "nothing";
  const isLiteral = type === "exact" || !usesRegex(entry);
  // A doubled slash never matches, which must not leave a restricted path to a catch-all.
  const path = isRestricted && isLiteral ? entry.path.replace(/\/+/g, "/") : entry.path;
  const slashWarning = doubledSlashWarning(path);
  if (slashWarning !== undefined) warn("UnsupportedValue", slashWarning);
  // Another Ingress's annotation must not take away a path such as `/$metadata`, which is meant as literal text.
  const literal = isLiteral ? [literalMatch(type === "exact" ? type : "prefix", path)] : [];
  const isRegex = isRestricted || (type !== "exact" && (usesRegex(entry) || hasRegexSyntax(path)));
  if (!hostUsesRegex || !isRegex) return literal;
  // The API says that the prefix `/a/` matches `/a` too.
  const expression = type === "exact" || hasRegexSyntax(path) ? path : path.replace(/(?<=.)\/$/, () => "(?:/|$)");
  try {
    return [...literal, (isRestricted ? restrictedMatch : regexMatch)(expression, lookup)];
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    if (isRestricted) {
      const start = literalStartOf(path);
      warn("UnsupportedValue", `path "${path}" is read as "${start}": ${error.message}`);
      return [...literal, restrictedMatch(start, lookup)];
    }
    if (literal.length === 0) warn("UnsupportedValue", `path "${path}" is left out: ${error.message}`);
    return literal;
  }
}

function filtersOf(entry: HostEntry, tlsHosts: ByHost<true>): Filter[] {
  const { redirect, httpsRedirect, restricts, rewriteTarget = "", upstreamHost } = entry.settings;
  const filters: Filter[] = redirect ? [redirect] : [];
  if (httpsRedirect !== "never" && !entry.path.startsWith(acmeChallengePath)) {
    filters.push({ type: "httpsRedirect", hosts: httpsRedirect === "always" ? anyHost : tlsHosts });
  }
  if (restricts !== "nothing") filters.push({ type: "invalid" });
  if (rewrites(entry)) {
    filters.push({ type: "rewrite", path: { type: "template", value: percentEncodePath(rewriteTarget) } });
  }
  if (upstreamHost !== undefined) filters.push({ type: "rewrite", host: upstreamHost });
  return filters;
}

/** Builds an answer of the whole host, to which no Ingress's limit on bodies applies. */
function directAction(entry: HostEntry, filter: Filter): Action {
  return { ...actionOf(entry, [filter]), bodyBytesMax: Infinity };
}

function actionOf({ backends, settings: { silenceMs, bodyBytesMax } }: HostEntry, filters: readonly Filter[]): Action {
  return { filters, backends, invalidStatus: 503, timeoutMs: Infinity, silenceMs, bodyBytesMax };
}
