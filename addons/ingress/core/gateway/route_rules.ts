import { toLatin1, utf8 } from "../../../../base/bytes.ts";
import { goDurationMs } from "../../../../base/go_duration.ts";
import { routeIdleTimeoutMs } from "../../limits.ts";
import { type HeaderField, headersOfHead, hopAndFramingHeaders } from "../message.ts";
import { doubledSlashWarning, pathMatch, percentEncodePath } from "../paths.ts";
import { isDroppedHeader } from "../site.ts";
import { compileRegex, findServicePort, speaksHttp2 } from "../plan.ts";
import type {
  Filter,
  HeaderChange,
  Match,
  PathChange,
  PathMatch,
  Rule,
  Source,
  Target,
  ValueMatcher,
} from "../rule.ts";
import { UnsupportedError } from "../rule.ts";
import type { ConditionFailure } from "./conditions.ts";
import { type GatewayLookup, resolveReference } from "./grants.ts";
import type * as api from "./objects.ts";

export interface RouteRules {
  readonly rules: readonly Rule[];
  /** The first reference that could not be resolved. */
  readonly unresolved: ConditionFailure | undefined;
  /** The reason that some rules were dropped. */
  readonly dropped: ConditionFailure | undefined;
  /** Describes each setting of the remaining rules that cannot take effect. */
  readonly notes: ReadonlySet<string>;
}

interface RouteContext {
  readonly source: Source;
  readonly lookup: GatewayLookup;
  readonly unresolved: ConditionFailure[];
  readonly notes: Set<string>;
}

/** This exceeds the length of any path, gRPC service or method that the schema allows. */
const rankStep = 2048;

/** Converts an HTTPRoute or GRPCRoute into one rule per match, preserving their order. */
export function readRules(route: Readonly<api.Route>, source: Source, lookup: GatewayLookup): RouteRules {
  const routeContext: RouteContext = { source, lookup, unresolved: [], notes: new Set() };
  const droppedRuleReasons: string[] = [];
  const rules = (route.spec.rules ?? []).flatMap((rule, at) => {
    try {
      return rulesOf(rule, routeContext);
    } catch (error) {
      if (!(error instanceof UnsupportedError)) throw error;
      // The specification requires the message to start with "Dropped Rule".
      droppedRuleReasons.push(`Dropped Rule ${at}: ${error.message.slice(-500)}`);
      return [];
    }
  });
  const fault = droppedRuleReasons.length === 0
    ? undefined
    : { reason: "UnsupportedValue", message: droppedRuleReasons.join("; ") };
  return { rules, unresolved: routeContext.unresolved[0], dropped: fault, notes: routeContext.notes };
}

function rulesOf(rule: api.RouteRule, reading: RouteContext): Rule[] {
  const filtersOf = ({ filters = [] }: Pick<api.RouteRule, "filters">) =>
    filters.flatMap((it) => filterOf(it, reading));
  // A request that has timed out is not retried, so the shorter timeout decides. Zero is no limit.
  const timeouts = Object.values(rule.timeouts ?? {}).map((text) => goDurationMs(text) || Infinity);
  const action = {
    filters: filtersOf(rule),
    backends: (rule.backendRefs ?? []).map((each) => {
      return { weight: each.weight, target: targetOf(each, reading), filters: filtersOf(each) };
    }),
    invalidStatus: 500,
    timeoutMs: Math.min(...timeouts),
    silenceMs: Math.max(routeIdleTimeoutMs, ...timeouts),
    bodyBytesMax: Infinity,
  };
  const { source, notes } = reading;
  for (const field of ["retry", "sessionPersistence"] as const) {
    if (rule[field]) notes.add(`${field} is not supported and is ignored`);
  }
  return (rule.matches?.length ? rule.matches : [{}]).map((each) => ({
    source,
    match: matchOf(each, reading),
    action,
  }));
}

function matchOf(match: api.RouteMatch, { lookup, notes }: RouteContext): Match {
  const test = ({ type, name, value }: api.ValueMatch): ValueMatcher => [
    name,
    type === "Exact" ? toLatin1(utf8(value)) : compileRegex(lookup, value, "whole"),
  ];
  const headers = distinctHeaders(match.headers ?? []).map(test);
  for (const [name] of headers) {
    const isHidden = (hopAndFramingHeaders.has(name) && !headersOfHead.has(name)) || isDroppedHeader(name);
    if (isHidden) notes.add(`the header ${name} never matches`);
  }
  if (match.method === "CONNECT") notes.add("the method CONNECT never matches");
  const path = pathOf(match, lookup);
  const slashWarning = match.path?.type === "RegularExpression" ? doubledSlashWarning(path.value) : undefined;
  if (slashWarning !== undefined) notes.add(slashWarning);
  return {
    path,
    rank: rankOf(match, path),
    method: typeof match.method === "string" ? match.method : undefined,
    headers,
    query: match.queryParams?.map(test) ?? [],
  };
}

/** Lowercases the names. Of those that differ only in case, the specification keeps the first. */
function distinctHeaders<T extends { name: string }>(all: readonly T[]): T[] {
  const byName = new Map<string, T>();
  for (const each of all) byName.getOrInsert(each.name.toLowerCase(), { ...each, name: each.name.toLowerCase() });
  return [...byName.values()];
}

/** Ranks a gRPC match by the length of its service, then of its method, and an HTTP expression above all prefixes. */
function rankOf({ method: call }: api.RouteMatch, path: PathMatch): number {
  if (typeof call === "object") return (call.service?.length ?? 0) * rankStep + (call.method?.length ?? 0);
  return path.value.length + (path.type === "pattern" ? rankStep : 0);
}

function pathOf({ path, method: call }: api.RouteMatch, lookup: GatewayLookup): PathMatch {
  if (typeof call === "object") return callOf(call, lookup);
  const { type, value = "/" } = path ?? {};
  if (type === "RegularExpression") return { type: "pattern", value, pattern: compileRegex(lookup, value, "whole") };
  return pathMatch(type === "Exact" ? "exact" : "prefix", value);
}

/** Matches a gRPC call's service and method separately, because each expression has its own anchors and flags. */
function callOf({ type, service = "", method = "" }: api.CallMatch, lookup: GatewayLookup): PathMatch {
  const written = [type === "Exact" ? service.replace(/^\./, "") : service, method];
  const value = `/${written.join("/")}`;
  if (type === "Exact" && service && method) return pathMatch("exact", value);
  const parts = written.map((each) => type === "Exact" || each === "" ? each : compileRegex(lookup, each, "whole"));
  function exec(path: string): RegExpExecArray | null {
    const call = /^\/([^/]+)\/([^/]+)$/.exec(path);
    const isMatch = parts.every((part, at) => {
      const name = call?.[at + 1] ?? "";
      return typeof part === "string" ? part === "" || part === name : part.test(name);
    });
    return isMatch ? call : null;
  }
  return { type: "pattern", value, pattern: { source: parts.join(" "), exec } };
}

function targetOf(reference: api.Reference, { source, lookup, unresolved }: RouteContext): Target | null {
  function fail(reason: string, message: string): null {
    unresolved.push({ reason, message });
    return null;
  }
  const { group, kind } = reference;
  if (group !== "" || kind !== "Service") return fail("InvalidKind", `${kind} of group "${group}" is not a Service`);
  const service = resolveReference(reference, source, lookup);
  if (typeof service !== "string") return fail(service.reason, service.message);
  const port = findServicePort(lookup, service, reference.port);
  if (typeof port === "string") return fail("BackendNotFound", port);
  if (port.appProtocol === "https" || port.appProtocol === "kubernetes.io/wss") {
    return fail(
      "UnsupportedProtocol",
      `Service "${service}" speaks ${port.appProtocol}, and routes use no TLS to backends`,
    );
  }
  return {
    service,
    portName: port.name ?? "",
    isHttp2: source.kind === "GRPCRoute" || speaksHttp2(port),
    isTls: false,
  };
}

function filterOf(filter: api.RouteFilter, reading: RouteContext): Filter[] {
  const { requestHeaderModifier, responseHeaderModifier, requestRedirect, urlRewrite, requestMirror } = filter;
  if (requestHeaderModifier) return [{ type: "requestHeaders", ...headerChangeOf(requestHeaderModifier, reading) }];
  if (responseHeaderModifier) return [{ type: "responseHeaders", ...headerChangeOf(responseHeaderModifier, reading) }];
  if (urlRewrite) return [{ type: "rewrite", host: urlRewrite.hostname, path: pathChangeOf(urlRewrite.path) }];
  if (requestRedirect) {
    const { statusCode: status, scheme, hostname: host, port, path } = requestRedirect;
    return [{ type: "redirect", status, scheme, host, port, path: pathChangeOf(path) }];
  }
  if (requestMirror) {
    const { backendRef, percent = 100, fraction = { numerator: percent, denominator: 100 } } = requestMirror;
    const target = targetOf(backendRef, reading);
    return target === null ? [] : [{ type: "mirror", target, share: fraction.numerator / fraction.denominator }];
  }
  const message = `the filter ${filter.extensionRef?.kind ?? filter.type} is not supported`;
  reading.unresolved.push({ reason: "InvalidKind", message });
  return [{ type: "invalid" }];
}

function headerChangeOf(
  { set = [], add = [], remove = [] }: api.HeaderModifier,
  { notes }: RouteContext,
): HeaderChange {
  for (const name of remove) {
    if (/^(?:host|content-length|transfer-encoding|upgrade)$/i.test(name)) {
      notes.add(`the header ${name} cannot be removed`);
    }
  }
  return {
    remove: new Set([...remove, ...set.map(({ name }) => name)].map((name) => name.toLowerCase())),
    add: [...distinctHeaders(set), ...distinctHeaders(add)].map(({ name, value }): HeaderField => {
      if (hopAndFramingHeaders.has(name)) {
        throw new UnsupportedError(`the header ${name} cannot be modified`);
      }
      if (/[^\t -~\x80-\uffff]/.test(value)) throw new UnsupportedError(`the value of ${name} has a control character`);
      return [name, toLatin1(utf8(value.trim()))];
    }),
  };
}

function pathChangeOf(path: api.PathModifier | undefined): PathChange | undefined {
  if (path === undefined) return undefined;
  const { replaceFullPath: full, replacePrefixMatch: prefix = "" } = path;
  return { type: full === undefined ? "prefix" : "full", value: percentEncodePath(full ?? prefix) };
}
