import { serverInstanceHeader } from "../../api/instance.ts";
import type { Exchange, Handler } from "../exchange.ts";

/** Adds a header that identifies this server process to watch, Lease and non-resource responses. */
export function addInstanceHeader(name: string) {
  return async (exchange: Exchange, next: Handler): Promise<Response> => {
    const response = await next(exchange);
    const { info } = exchange;
    // Lease responses need the header because a client with regular traffic never sends health probes.
    const needsHeader = info.kind === "plain" ||
      (info.kind === "resource" && (info.verb === "watch" || info.info.resource === "leases"));
    // The headers of an upgrade response are immutable.
    if (needsHeader && response.status !== 101) response.headers.set(serverInstanceHeader, name);
    return response;
  };
}
