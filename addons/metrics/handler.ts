import { ApiError, methodNotAllowed, pathNotFound } from "../../api/status.ts";
import type { Clock, HttpHandler } from "../../platform/mod.ts";
import { type RequestAuth, requireAccess } from "../common/extension_server.ts";
import { handleRequest, parseMetricsPath } from "./core/apis.ts";
import { handleModelRequest, modelAuthorizationScope, modelPath } from "./core/model_api.ts";
import { type MetricsView, queryParameters } from "./types.ts";

/** Clients add the last four to every list. A complete and current response satisfies them. */
const silentParameters = new Set<string>([...queryParameters, "limit", "resourceVersion", "timeout", "timeoutSeconds"]);

export interface HandlerDeps extends RequestAuth {
  readonly view: MetricsView;
  readonly clock: Clock;
  readonly isReady: () => boolean;
}

/** Creates the HTTP handler. It authorizes each caller itself, because any pod can reach this server directly. */
export function createHandler({ view, clock, isReady, ...requestAuth }: HandlerDeps): HttpHandler {
  const model = createAnonymousModelHandler(view, clock);
  return withStatus(async (request, context) => {
    const { pathname: path, searchParams } = new URL(request.url);
    if (path === "/livez") return new Response("ok");
    if (path === "/readyz") return isReady() ? new Response("ok") : new Response("no metrics yet", { status: 503 });
    if (path.startsWith(modelPath)) {
      const resourceAttributes = { verb: "list", group: "metrics.k8s.io", ...modelAuthorizationScope(path) };
      await requireAccess(requestAuth, { request, context }, { resourceAttributes }, `get path "${path}"`);
      return await model(request, context);
    }
    const parts = parseMetricsPath(path);
    if (request.method !== "GET") throw methodNotAllowed(parts, request.method.toLowerCase());
    const isDiscovery = parts.resource === "";
    const verb = isDiscovery || parts.name !== "" ? "get" : "list";
    await requireAccess(
      requestAuth,
      { request, context },
      isDiscovery ? { nonResourceAttributes: { verb, path } } : { resourceAttributes: { verb, ...parts } },
      `${verb} path "${path}"`,
    );
    const wantsTable = /^[^,]*;\s*as=Table/.test(request.headers.get("accept") ?? "");
    return Response.json(
      handleRequest({ ...parts, query: Object.fromEntries(searchParams), wantsTable }, view, clock.now()),
    );
  });
}

export function createAnonymousModelHandler(view: MetricsView, clock: Clock): HttpHandler {
  return withStatus(({ url, method }) => {
    const { pathname: path, searchParams } = new URL(url);
    if (path === "/healthz") return new Response("ok");
    if (!path.startsWith(modelPath) || method !== "GET") throw pathNotFound();
    return Response.json(handleModelRequest(path, Object.fromEntries(searchParams), view, clock.now()));
  });
}

function withStatus(handler: HttpHandler): HttpHandler {
  return async (request, context) => {
    try {
      const response = await handler(request, context);
      const ignored = [...new URL(request.url).searchParams.keys()].find((name) => !silentParameters.has(name));
      if (ignored !== undefined) {
        response.headers.set(
          "warning",
          `299 - "the parameter ${ignored.slice(0, 64).replace(/\W/g, "_")} has no effect"`,
        );
      }
      return response;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return Response.json(error.status, { status: error.code });
    }
  };
}
