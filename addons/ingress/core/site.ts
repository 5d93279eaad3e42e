import { type ByHost, findByHost, hostOf, matchesHostPattern, type WildcardMode } from "./hosts.ts";
import type { HeaderField, RequestHead } from "./message.ts";
import { decodePath, isAmbiguousPath, normalizePath, rewritePath } from "./paths.ts";
import type { Backend, HeaderChange, Redirect, Rule, Target } from "./rule.ts";
import type { RuleTable } from "./rule_table.ts";

export interface Site {
  /** The external port that clients connect to. */
  readonly port: number;
  readonly isTls: boolean;
  readonly wildcards: WildcardMode;
  /** Whether rules are matched against the percent-decoded path, as by nginx, so that `%2F` cannot evade one. */
  readonly decodesPaths: boolean;
  /** Rules by listener host, then by route host. A request tries all matching hosts of the best listener only. */
  readonly listeners: ByHost<ByHost<RuleTable>>;
  readonly certificates: ByHost<readonly Certificate[]>;
}

export interface Certificate {
  /** The PEM-encoded certificate. */
  readonly cert: string;
  readonly key: string;
  readonly names: readonly string[];
  /** Milliseconds since the epoch. */
  readonly notAfter: number;
}

export interface Client {
  readonly address: string;
  /** The server name of the client's TLS handshake, or "". */
  readonly serverName: string;
}

export interface ForwardDecision {
  readonly rule: Rule;
  readonly target: Target;
  readonly head: RequestHead;
  readonly mirrors: readonly Target[];
  readonly responseChanges: readonly HeaderChange[];
}

/** A response that the proxy gives itself, without a backend. */
export interface DirectResponse {
  readonly rule?: Rule;
  readonly status: number;
  readonly message: string;
  readonly fields?: readonly HeaderField[];
}

export function certificateCoversHost({ names }: Certificate, host: string): boolean {
  return names.some((name) => matchesHostPattern(name, host, "oneLabel"));
}

export function certificateFor({ certificates, wildcards }: Site, serverName: string): Certificate | undefined {
  return findByHost(
    certificates,
    serverName,
    wildcards,
    (all) => all.find((it) => certificateCoversHost(it, serverName)) ?? all[0],
  );
}

/** Decides whether a backend or the proxy answers a request. @param random returns numbers in [0, 1) */
export function routeRequest(
  site: Site,
  head: RequestHead,
  client: Client,
  random: () => number,
): ForwardDecision | DirectResponse {
  const queryStart = head.target.indexOf("?");
  const rawPath = queryStart < 0 ? head.target : head.target.slice(0, queryStart);
  if (isAmbiguousPath(rawPath)) return { status: 400, message: "the path can be read in two ways" };
  const query = head.target.slice(rawPath.length);
  const path = normalizePath(rawPath);
  // Collapse repeated slashes for matching, as most servers do, but forward them unchanged, as some require.
  const matchPath = path.includes("//") ? path.replace(/\/+/g, "/") : path;
  const host = hostOf(head.authority);
  const listener = listenerOf(site, host);
  if (listener !== undefined && site.isTls && listener !== listenerOf(site, client.serverName)) {
    return { status: 421, message: "this connection is for another host" };
  }
  const rulePath = site.decodesPaths ? decodePath(matchPath) : matchPath;
  // Rules see the forwarding headers that the backend gets, and not those that a client has made up.
  const forwarded = { ...head, fields: withForwardingHeaders(site, head, client) };
  const rule = listener &&
    findByHost(listener, host, site.wildcards, (table) => table.find(forwarded, rulePath, query));
  if (rule === undefined) return { status: 404, message: "no route for this host and path" };

  const { action, match } = rule;
  const backend = pickByWeight(action.backends, random);
  const { method, length, upgrade } = head;
  if ((length ?? 0) > action.bodyBytesMax) return { rule, status: 413, message: "the body is too large" };
  const upstreamHead = {
    method,
    authority: head.authority,
    target: path + query,
    fields: forwarded.fields,
    length,
    upgrade,
  };
  const mirrors: Target[] = [];
  const responseChanges: HeaderChange[] = [];
  let redirect: Redirect | undefined;
  for (const filter of backend?.filters.length ? [...action.filters, ...backend.filters] : action.filters) {
    switch (filter.type) {
      case "requestHeaders":
        upstreamHead.fields = applyHeaderChange(upstreamHead.fields, filter);
        break;
      case "responseHeaders":
        responseChanges.push(filter);
        break;
      case "rewrite":
        upstreamHead.authority = filter.host ?? upstreamHead.authority;
        if (filter.path !== undefined) {
          upstreamHead.target = withQuery(rewritePath(matchPath, match.path, filter.path), query);
        }
        // A capture group may start inside a segment and so produce `..`, as with `/files../secret`.
        if (/^[^?]*\/\.\.(?:$|[/?\\;%])/.test(upstreamHead.target)) {
          return { rule, status: 400, message: "the path leads upwards" };
        }
        break;
      case "mirror":
        if (random() < filter.share) mirrors.push(filter.target);
        break;
      case "redirect":
        redirect ??= filter;
        break;
      case "httpsRedirect": {
        if (site.isTls || redirect || !findByHost(filter.hosts, host, site.wildcards, (isListed) => isListed)) break;
        return { rule, status: 308, message: "moved", fields: [["location", `https://${host}${path}${query}`]] };
      }
      case "invalid":
        return { rule, status: action.invalidStatus, message: "the route asks for something that is not supported" };
    }
  }
  if (redirect !== undefined) {
    const to = redirect.path === undefined ? path : rewritePath(matchPath, match.path, redirect.path);
    const location: HeaderField = [
      "location",
      redirect.location ?? originOf(redirect, site, host) + withQuery(to, query),
    ];
    return {
      rule,
      status: redirect.status,
      message: "moved",
      fields: responseChanges.reduce(applyHeaderChange, [location]),
    };
  }
  if (!backend?.target) return { rule, status: action.invalidStatus, message: "the route has no valid backend" };
  return { rule, target: backend.target, head: upstreamHead, mirrors, responseChanges };
}

export function applyHeaderChange(
  fields: readonly HeaderField[],
  { remove, add }: HeaderChange,
): readonly HeaderField[] {
  return [...fields.filter(([name]) => !remove.has(name)), ...add];
}

function listenerOf({ listeners, wildcards }: Site, host: string): ByHost<RuleTable> | undefined {
  return findByHost(listeners, host, wildcards, (listener) => listener);
}

function withQuery(path: string, query: string): string {
  return query !== "" && path.includes("?") ? `${path}&${query.slice(1)}` : path + query;
}

function pickByWeight(backends: readonly Backend[], random: () => number): Backend | undefined {
  let remainingWeight = backends.length === 1 ? 0 : random() * backends.reduce((sum, { weight }) => sum + weight, 0);
  return backends.find(({ weight }) => (remainingWeight -= weight) < 0);
}

/** Backends trust these headers, so client-supplied ones are dropped. CGI-style servers treat `_` as `-`. */
const forwardingHeaders = /^(?:x[-_]forwarded[-_](?:for|host|port|proto|scheme)|x[-_]real[-_]ip|forwarded|proxy)$/;

/** Whether a client's header of this name is removed, and the controller sets none in its place. */
export function isDroppedHeader(name: string): boolean {
  return forwardingHeaders.test(name) && !/^x-(?:forwarded-(?:for|host|proto)|real-ip)$/.test(name);
}

function withForwardingHeaders(site: Site, head: RequestHead, { address }: Client): readonly HeaderField[] {
  const fields = head.fields.filter(([name]) => !forwardingHeaders.test(name));
  fields.push(
    ["x-forwarded-for", address],
    ["x-forwarded-host", head.authority],
    ["x-forwarded-proto", site.isTls ? "https" : "http"],
    ["x-real-ip", address],
  );
  return fields;
}

function originOf(redirect: Redirect, site: Site, host: string): string {
  const scheme = redirect.scheme ?? (site.isTls ? "https" : "http");
  const defaultPort = scheme === "https" ? 443 : 80;
  const port = redirect.port ?? (redirect.scheme === undefined ? site.port : defaultPort);
  return `${scheme}://${redirect.host ?? host}${port === defaultPort ? "" : `:${port}`}`;
}
