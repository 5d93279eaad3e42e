import { forbidden } from "../../api/status.ts";
import { type Exchange, type Handler, isReadOnly } from "../exchange.ts";

/**
 * Prevents CSRF, since a browser sends its client certificate on behalf of any page. Rejects cross-site writes and
 * WebSockets by Sec-Fetch-Site or Origin; non-browser clients send neither header.
 */
export async function refuseCrossSite(exchange: Exchange, next: Handler): Promise<Response> {
  const { headers, method } = exchange.request;
  const upgrade = headers.get("upgrade") !== null;
  if (isReadOnly(method) && !upgrade) return await next(exchange);
  const site = headers.get("sec-fetch-site");
  const isCrossOrigin = site !== null ? site === "cross-site" || site === "same-site" : !sameHost(exchange);
  if (isCrossOrigin) throw forbidden({ group: "", resource: "" }, "", "the request comes from a page of another site");
  return await next(exchange);
}

function sameHost({ request, url }: Exchange): boolean {
  const origin = request.headers.get("origin");
  if (origin === null) return true;
  return URL.canParse(origin) && new URL(origin).host === (request.headers.get("host") ?? url.host);
}
