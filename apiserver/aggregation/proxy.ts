import { errorMessage } from "../../base/errors.ts";
import type { APIService } from "../../api/gen/types.ts";
import { apiServices } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { onStreamEnd } from "../../platform/async/mod.ts";
import type { UpgradeResponse } from "../../platform/mod.ts";
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../exchange.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import type { LongRunningDeps } from "../long_running.ts";
import type { RemoteCallDeps } from "./call.ts";
import type { Log } from "../../platform/mod.ts";
import { respondNoSniff, respondText } from "../respond.ts";
import { callRemote, type HeaderLines, identityHeaders, NoEndpointError } from "./call.ts";
import { apiServiceName } from "./local.ts";
import { isAvailable, type RemoteSpec, remoteSpec, type RemoteVersion } from "./remote.ts";
import { proxyUpgradeToRemote } from "./upgrade.ts";

type Deps = RemoteCallDeps & LongRunningDeps & { readonly log: Log };

/** Hop-by-hop headers, which a proxy must not forward (RFC 9110, 7.6.1). */
const hopByHop = [
  "connection",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
] as const;

/** Proxies an authorized request with the user in headers, as kube-aggregator's handler_proxy.go does. */
export async function proxyToRemote(registry: Deps, exchange: Exchange, remote: RemoteVersion): Promise<Response> {
  const cached = registry.strategy(apiServices).cache.get("", apiServiceName(remote));
  // Use the cached parse, because this runs for every proxied request.
  const service = cached?.parsed as APIService | undefined;
  const spec = remoteSpec(service);
  if (service === undefined || spec === null || !isAvailable(service)) return unavailable("service unavailable");
  try {
    if (!asksForUpgrade(exchange)) return await forward(registry, exchange, spec);
    const answer = await proxyUpgradeToRemote(registry, exchange, spec, forwardedHeaders(exchange));
    return "switched" in answer ? answer.switched : relayResponse(upgradeFailureResponse(answer.refusal), () => {});
  } catch (error) {
    if (error instanceof ApiError) throw error;
    if (error instanceof NoEndpointError) {
      registry.log.warn("Cannot resolve an extension apiserver", {
        service: apiServiceName(remote),
        error: error.message,
      });
      return unavailable("service unavailable");
    }
    return unavailable(`error trying to reach service: ${errorMessage(error)}`);
  }
}

async function forward(registry: Deps, exchange: Exchange, spec: RemoteSpec): Promise<Response> {
  const { request, url, body } = exchange;
  const slot = isLongRunning(exchange.info) ? reserveLongRunningSlot(registry) : null;
  const abort = new AbortController();
  try {
    const response = await callRemote(registry, spec, {
      method: request.method,
      path: `${url.pathname}${url.search}`,
      headers: forwardedHeaders(exchange),
      body: body.length === 0 && !request.headers.has("content-length") ? null : body,
      signal: abort.signal,
    });
    return relayResponse(response, () => slot?.release());
  } catch (error) {
    slot?.release();
    throw error;
  }
}

function asksForUpgrade({ request, context }: Exchange): boolean {
  return context.upgradeBytes !== undefined || /\bupgrade\b/i.test(request.headers.get("connection") ?? "");
}

/** Builds the response for a backend that did not switch protocols. */
function upgradeFailureResponse({ status, headers, text }: UpgradeResponse): Response {
  if (status < 200 || status > 599) return new Response("bad answer to an upgrade", { status: 502 });
  const responseHeaders = new Headers(headers);
  responseHeaders.delete("content-length");
  return new Response(status === 204 || status === 205 || status === 304 ? null : text, {
    status,
    headers: responseHeaders,
  });
}

/** Headers that are not forwarded. The client's credentials must not reach the extension apiserver. */
const strippedHeaders: ReadonlySet<string> = new Set([
  "authorization",
  "cookie",
  "host",
  "content-length",
  ...hopByHop,
]);

function forwardedHeaders({ request, user, context }: Exchange): HeaderLines {
  const requestHeaders = [...request.headers].filter(([name]) =>
    !strippedHeaders.has(name) && !name.startsWith("impersonate-") && !name.startsWith("x-remote-")
  );
  return [...requestHeaders, ["x-forwarded-for", context.remoteAddress], ...identityHeaders(user)];
}

function relayResponse(response: Response, done: () => void): Response {
  const { status } = response;
  if (status >= 300 && status <= 399 && response.headers.has("location")) {
    response.body?.cancel().catch(() => {});
    done();
    return respondText(502, "the backend attempted to redirect this request, which is not permitted");
  }
  const headers = new Headers(response.headers);
  for (const name of hopByHop) headers.delete(name);
  if (response.body === null) {
    done();
    return new Response(null, { status, headers });
  }
  return new Response(onStreamEnd(response.body, done), { status, headers });
}

/** Builds a 503 response in the format of Go's http.Error. */
function unavailable(message: string): Response {
  return respondNoSniff(503, `${message}\n`);
}
