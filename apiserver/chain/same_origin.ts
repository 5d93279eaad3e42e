import { forbidden } from "../../api/status.ts";
import { type Exchange, type Handler, isReadOnly } from "../exchange.ts";

/**
 * Prevents CSRF, since a browser sends its client certificate on behalf of any page. Rejects cross-site writes and
 * WebSockets by Sec-Fetch-Site or Origin.
 */
export async function refuseCrossSite(exchange: Exchange, next: Handler): Promise<Response> {
  const { headers, method } = exchange.request;
  const upgrade = headers.get("upgrade") !== null;
  if (isReadOnly(method) && !upgrade) return await next(exchange);
  // WebSocket libraries send an Origin too, but a page cannot change the User-Agent of its browser's handshake.
  const isLibrary = upgrade && !headers.get("user-agent")?.startsWith("Mozilla/");
  const site = headers.get("sec-fetch-site");
  const isCrossOrigin = site !== null
    ? site === "cross-site" || site === "same-site"
    : !isLibrary && !sameHost(exchange);
  if (isCrossOrigin) throw forbidden({ group: "", resource: "" }, "", "the request comes from a page of another site");
  return await next(exchange);
}

function sameHost({ request, url }: Exchange): boolean {
  const origin = request.headers.get("origin");
  if (origin === null) return true;
  return URL.canParse(origin) && new URL(origin).host === (request.headers.get("host") ?? url.host);
}
