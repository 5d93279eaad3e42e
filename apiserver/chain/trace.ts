import { formatTraceparent, parseTraceparent } from "../../base/trace_context.ts";
import { ApiError } from "../../api/status.ts";
import type { HttpsPost, PostHttps, Random } from "../../platform/mod.ts";
import type { Span, Tracer } from "../../platform/tracing/mod.ts";
import type { User } from "../authn/user.ts";
import type { Exchange, Filter, Handler } from "../exchange.ts";
import type { WriteDeps } from "../registry/writing.ts";
import type { RequestInfo } from "../request_info.ts";

export interface TraceDeps {
  readonly tracer: Tracer;
  readonly random: Pick<Random, "int">;
  /** The sampling rate for requests without a trusted `traceparent`. */
  readonly perMillion: number;
}

const million = 1_000_000;
/** Groups whose `traceparent` sampling flag is honored, as with upstream's notSystemPrivilegedGroup. */
const trustedTraceGroups: ReadonlySet<string> = new Set(["system:masters", "system:monitoring"]);

/**
 * Records a span from authentication to the start of the response. A privileged user's `traceparent` decides sampling
 * and becomes the parent. Other requests are sampled at random and only link to their `traceparent`.
 * @see upstream's endpoints/filters/traces.go and KEP-647; W3C Trace Context
 */
export function trace({ tracer, random, perMillion }: TraceDeps): Filter {
  const isSampled = () => perMillion > 0 && random.int(million) < perMillion;

  function startSpan({ request, user, info }: Exchange): Span | null {
    const header = request.headers.get("traceparent");
    const remote = header === null ? null : parseTraceparent(header);
    if (remote === null) return isSampled() ? tracer.start(spanName(info), "server") : null;
    if (isTrusted(user)) return remote.sampled ? tracer.start(spanName(info), "server", { parent: remote }) : null;
    return isSampled() ? tracer.start(spanName(info), "server", { link: remote }) : null;
  }

  return (exchange, next) => {
    const span = startSpan(exchange);
    return span === null ? next(exchange) : runInSpan(span, exchange, next);
  };
}

function isTrusted({ groups }: User): boolean {
  return groups.some((group) => trustedTraceGroups.has(group));
}

async function runInSpan(span: Span, exchange: Exchange, next: Handler): Promise<Response> {
  exchange.span = span;
  const { request, url, info, context } = exchange;
  span.set("http.request.method", request.method);
  span.set("url.path", url.pathname);
  const route = routeOf(info);
  if (route !== null) span.set("http.route", route);
  span.set("client.address", context.remoteAddress);
  const agent = request.headers.get("user-agent");
  if (agent !== null) span.set("user_agent.original", agent);
  span.set("audit-id", exchange.auditId);
  try {
    const response = await next(exchange);
    recordStatus(span, response.status);
    return response;
  } catch (error) {
    recordStatus(span, error instanceof ApiError ? error.code : 500);
    throw error;
  } finally {
    span.end();
  }
}

/** Records the status code. Only 5xx fails a server span, per the HTTP semantic conventions. */
function recordStatus(span: Span, code: number): void {
  span.set("http.response.status_code", code);
  if (code >= 500) span.fail(String(code));
}

/** Names the span by method and route template, as upstream does, to bound cardinality. */
function spanName(info: RequestInfo): string {
  const route = routeOf(info);
  return route === null ? info.method : `${info.method} ${route}`;
}

function routeOf(info: RequestInfo): string | null {
  if (info.kind !== "resource") return null;
  const { info: { group, version, resource }, namespace, name, subresource } = info;
  const base = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  return base + (namespace === "" ? "" : "/namespaces/{:namespace}") + `/${resource}` +
    (name === "" ? "" : "/{:name}") + (subresource === "" ? "" : `/${subresource}`);
}

/** Makes a traced request's store calls child spans, and gives webhooks the trace context. */
export function withTracing<
  T extends Pick<WriteDeps, "admission" | "store"> & { readonly postHttps: PostHttps | undefined },
>(
  parts: T,
  span: Span,
): T {
  const { postHttps } = parts;
  const traceparent = formatTraceparent(span.context);
  const tracedClients = {
    store: parts.store.under(span),
    postHttps: postHttps && ((post: HttpsPost) => postHttps({ ...post, traceparent })),
  };
  return { ...parts, ...tracedClients, admission: parts.admission.through(tracedClients) };
}
