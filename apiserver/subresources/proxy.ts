import { errorMessage } from "../../base/errors.ts";
import { ApiError, failure, internalServerError } from "../../api/status.ts";
import { onStreamEnd } from "../../platform/async/mod.ts";
import type { ServerDeps } from "../config.ts";
import type { Exchange } from "../exchange.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import type { LongRunningDeps } from "../long_running.ts";
import type { ServiceLookup } from "../service_address.ts";
import type { ResourceRequest } from "../request_info.ts";
import { type Backend, findBackend } from "./proxy_backend.ts";
import { linkRewriter, type ProxyLocation, rewriteUrl } from "./proxy_links.ts";
import { canProxyUpgrade, proxyUpgrade } from "./upgrade.ts";

/** Headers that are not forwarded, such as hop-by-hop headers (RFC 9110 7.6.1) and credentials. */
const strippedHeaders = new Set([
  ...["connection", "keep-alive", "proxy-authenticate", "proxy-authorization", "te", "trailer", "transfer-encoding"],
  ...["upgrade", "host", "content-length", "authorization", "accept-encoding"],
]);

/** Proxies `/proxy` of a pod, service or node, with upgrades. @see apimachinery pkg/util/proxy/upgradeaware.go */
export async function handleProxy(
  registry: ServiceLookup & LongRunningDeps,
  deps: ServerDeps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  const { method, headers } = exchange.request;
  const isUpgrade = headers.has("upgrade");
  // Redirect to add a trailing slash, so that relative links resolve under the proxy path.
  if (request.tail === "" && !isUpgrade && (method === "GET" || method === "HEAD")) {
    const location = `${exchange.url.pathname}/${exchange.url.search}`;
    return new Response(null, { status: 301, headers: { location } });
  }
  const backend = await findBackend(registry, deps, request);
  const path = request.tail === "" ? "/" : request.tail;
  const url = `${backend.base}${path}${exchange.url.search}`;
  const prefix = exchange.url.pathname.slice(0, exchange.url.pathname.length - request.tail.length);
  const outgoingHeaders = requestHeaders(exchange, prefix + path);
  if (isUpgrade && canProxyUpgrade(exchange, backend.client)) {
    const extensions = headers.get("sec-websocket-extensions");
    if (extensions !== null) outgoingHeaders.set("sec-websocket-extensions", extensions);
    return await proxyUpgrade(registry, exchange, backend.client, url, {
      more: outgoingHeaders,
      relay: responseHeaders,
    });
  }
  const slot = reserveLongRunningSlot(registry);
  try {
    const backendResponse = await backend.client.fetch(url, {
      method,
      headers: outgoingHeaders,
      redirect: "manual",
      ...(exchange.body.length === 0 ? {} : { body: exchange.body }),
    });
    const location = { prefix, backendHost: new URL(url).host, host: headers.get("host") ?? exchange.url.host };
    return relayResponse(backendResponse, backend, location, slot.release);
  } catch (error) {
    slot.release();
    if (error instanceof ApiError) throw error;
    const why = errorMessage(error);
    throw new ApiError(failure("ServiceUnavailable", `error trying to reach service: ${why}`));
  }
}

function requestHeaders({ request, context, url }: Exchange, path: string): Headers {
  const headers = new Headers();
  const hopByHop = (request.headers.get("connection") ?? "").toLowerCase().split(/\s*,\s*/);
  for (const [name, value] of request.headers) {
    if (
      !strippedHeaders.has(name) && !hopByHop.includes(name) && !name.startsWith("impersonate-") &&
      !name.startsWith("x-remote-") &&
      !name.startsWith("sec-websocket-")
    ) {
      headers.append(name, value);
    }
  }
  headers.append("x-forwarded-for", context.remoteAddress);
  headers.set("x-forwarded-host", request.headers.get("host") ?? url.host);
  headers.set("x-forwarded-proto", "https");
  headers.set("x-forwarded-uri", path);
  return headers;
}

/** Returns the backend's headers for the client. A backend must not open the apiserver's origin to other sites. */
function responseHeaders(received: Headers): Headers {
  return new Headers(
    [...received].filter(([name]) => !strippedHeaders.has(name) && !name.startsWith("access-control-allow-")),
  );
}

function relayResponse(answer: Response, backend: Backend, proxy: ProxyLocation, ended: () => void): Response {
  const headers = responseHeaders(answer.headers);
  const caching = headers.get("cache-control");
  if (caching !== null) headers.set("cache-control", `no-cache, private, ${caching}`);
  if (!backend.keepsEncoding) headers.delete("content-encoding");
  const location = headers.get("location");
  if (location !== null) headers.set("location", rewriteUrl(location, proxy));
  const empty = answer.body === null || answer.status === 204 || answer.status === 304;
  if (empty) ended();
  const isPage = /^text\/html\s*(;|$)/i.test(headers.get("content-type") ?? "") && !headers.has("content-encoding");
  const content = empty ? null : isPage ? answer.body?.pipeThrough(linkRewriter(proxy)) : answer.body;
  const body = content ? onStreamEnd(content, ended) : null;
  if (answer.status < 200 || answer.status > 599) throw internalServerError(`the backend answered ${answer.status}`);
  return new Response(body, { status: answer.status, headers });
}
