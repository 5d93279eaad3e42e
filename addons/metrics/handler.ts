import { ApiError, errorFromBody, methodNotAllowed } from "../../api/status.ts";
import { fromLatin1, fromUtf8 } from "../../base/bytes.ts";
import type { DelegatedAuth } from "../../client/mod.ts";
import { headerLines } from "../../platform/header_lines.ts";
import type { Clock, HttpHandler, PeerIdentity, RequestContext } from "../../platform/mod.ts";
import { answer, readPath } from "./core/apis.ts";
import type { MetricsView } from "./types.ts";

export interface HandlerDeps {
  readonly view: MetricsView;
  readonly auth: DelegatedAuth;
  readonly clock: Clock;
  /** Common names of those who may say in headers who asks; none: every client of the front proxies' authority. */
  readonly proxyNames: readonly string[];
  readonly isReady: () => boolean;
}

/** Every pod can reach this server, so it asks the API server about each caller, however the request came. */
export function createHandler({ view, auth, clock, proxyNames, isReady }: HandlerDeps): HttpHandler {
  return async (request, context) => {
    const { pathname: path, searchParams } = new URL(request.url);
    if (path === "/livez") return new Response("ok");
    if (path === "/readyz") return isReady() ? new Response("ok") : new Response("no metrics yet", { status: 503 });
    try {
      const parts = readPath(path);
      if (request.method !== "GET") throw methodNotAllowed(parts, request.method.toLowerCase());
      const isDiscovery = parts.resource === "";
      const verb = isDiscovery || parts.name !== "" ? "get" : "list";
      const access = await auth.check(
        { request, peer: callerOf(request, context, proxyNames) },
        isDiscovery ? { nonResourceAttributes: { verb, path } } : { resourceAttributes: { verb, ...parts } },
        `${verb} path "${path}"`,
      );
      if (!access.allowed) throw errorFromBody(access.status, access.message);
      const wantsTable = /^[^,]*;\s*as=Table/.test(request.headers.get("accept") ?? "");
      return Response.json(
        answer({ ...parts, query: Object.fromEntries(searchParams), wantsTable }, view, clock.now()),
      );
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return Response.json(error.status, { status: error.code });
    }
  };
}

function callerOf(
  request: Request,
  { peer, proxyPeer }: RequestContext,
  names: readonly string[],
): PeerIdentity | null {
  if (!proxyPeer || (names.length > 0 && !names.includes(proxyPeer.commonName))) return peer;
  const lines = headerLines(request.headers) ?? [];
  const said = (header: string) =>
    lines.filter(([name]) => name.toLowerCase() === header).map(([, value]) => fromUtf8(fromLatin1(value)));
  const [user, another] = said("x-remote-user");
  return !user || another !== undefined ? null : { commonName: user, organizations: said("x-remote-group") };
}
