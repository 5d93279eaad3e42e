import { instanceHeader } from "../../api/instance.ts";
import type { Exchange, Handler } from "../exchange.ts";

/** Says which process answers, to those who watch, renew a Lease, or ask whether it lives. */
export function nameInstance(name: string) {
  return async (exchange: Exchange, next: Handler): Promise<Response> => {
    const response = await next(exchange);
    const { info } = exchange;
    // A client that renews a Lease hears from the server all the time, and so never probes it.
    const matters = info.kind === "plain" ||
      (info.kind === "resource" && (info.verb === "watch" || info.info.resource === "leases"));
    // The answer to an upgrade is the platform's own and takes no more headers.
    if (matters && response.status !== 101) response.headers.set(instanceHeader, name);
    return response;
  };
}
