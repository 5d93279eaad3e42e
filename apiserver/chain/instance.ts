import { instanceHeader } from "../../api/instance.ts";
import type { Exchange, Handler } from "../exchange.ts";

/** Adds a header that identifies this server process to watch, Lease and non-resource responses. */
export function nameInstance(name: string) {
  return async (exchange: Exchange, next: Handler): Promise<Response> => {
    const response = await next(exchange);
    const { info } = exchange;
    // Lease responses need the header because a client with regular traffic never sends health probes.
    const matters = info.kind === "plain" ||
      (info.kind === "resource" && (info.verb === "watch" || info.info.resource === "leases"));
    // The headers of an upgrade response are immutable.
    if (matters && response.status !== 101) response.headers.set(instanceHeader, name);
    return response;
  };
}
