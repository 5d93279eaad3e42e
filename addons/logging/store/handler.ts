import { ApiError } from "../../../api/status.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { readUpTo } from "../../../platform/async/mod.ts";
import { DiskError, type HttpHandler, type Platform, type RequestContext } from "../../../platform/mod.ts";
import { type RequestAuth, requireAccess } from "../../common/extension_server.ts";
import { ElasticsearchError, illegalArgument, oneOf } from "../core/errors.ts";
import type { Ignore } from "../core/options.ts";
import * as limits from "../limits.ts";
import { logsApi, logsPath } from "../names.ts";
import { authorize } from "./access.ts";
import { documentRoutes } from "./document_routes.ts";
import { indexRoutes } from "./index_routes.ts";
import { ScopedLogReader } from "./reader.ts";
import type { LogStore } from "./store.ts";

const routes = [...documentRoutes, ...indexRoutes];
const groupVersion = `${logsApi.group}/${logsApi.version}`;
/** kubectl warns about a group without resources, so list one. It has no verbs, so controllers ignore it. */
const resources = [{ name: logsApi.resource, singularName: "", namespaced: false, kind: "LogStore", verbs: [] }];

/** Serves the Elasticsearch API at the root for direct clients, and under `logsPath` for the API server's proxy. */
export function createHandler(
  store: LogStore,
  requestAuth: RequestAuth,
  deps: Pick<Platform, "clock" | "timers" | "log">,
): HttpHandler {
  // Count searches separately, so that slow searches cannot block writes.
  const inFlight = { searches: 0, others: 0 };

  async function answer(request: Request, context: RequestContext, ignore: Ignore): Promise<object> {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === "/livez" || pathname === "/readyz") return new Response("ok");
    if (pathname === `/apis/${groupVersion}`) {
      return { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources };
    }
    // The API server probes for other discovery documents, and tolerates a 404.
    if (/^\/(apis$|openapi\/)/.test(pathname)) return new Response("not found", { status: 404 });
    const path = pathname.startsWith(logsPath) ? pathname.slice(logsPath.length) : pathname;
    const method = request.method === "HEAD" ? "GET" : request.method;
    const route = routes.find((each) => each.methods.split(" ").includes(method) && each.path.test(path));
    if (route === undefined) throw illegalArgument(`no handler found for uri [${path}] and method [${request.method}]`);
    const caller = { request: withBearer(request), context };
    const readableNamespaces = await authorize(
      route.right,
      (...asked) => requireAccess(requestAuth, caller, ...asked),
      () => store.namespaces(),
    );
    const kind = route.right === "write" || route.right === "manage" ? "others" : "searches";
    if (inFlight[kind] >= limits.requestsMax) {
      throw new ElasticsearchError(429, "es_rejected_execution_exception", "too many requests");
    }
    inFlight[kind]++;
    try {
      const { index = "", name = "" } = route.path.exec(path)?.groups ?? {};
      const isUsed = ([key]: readonly string[]) => route.parameters.split(" ").some((each) => each === key);
      for (const [key] of searchParams.entries().filter((each) => !isUsed(each))) ignore(`?${key}`);
      return await route.answer({
        ignore,
        body: await textOf(request, route.right === "write" ? limits.bulkBytesMax : limits.requestBytesMax),
        index: decodeURIComponent(index),
        name: decodeURIComponent(name),
        query: Object.fromEntries(searchParams.entries().filter(isUsed)),
        store,
        reader: new ScopedLogReader(store, readableNamespaces, deps),
      });
    } finally {
      inFlight[kind]--;
    }
  }

  function toElasticsearchError(error: unknown): ElasticsearchError {
    if (error instanceof ElasticsearchError) return error;
    if (error instanceof ApiError) return new ElasticsearchError(error.code, "security_exception", error.message);
    if (error instanceof URIError) return illegalArgument("the path is not percent-encoded UTF-8");
    if (!(error instanceof DiskError)) throw error;
    deps.log.error("cannot use the disk", { error: error.message });
    return new ElasticsearchError(500, "i_o_exception", error.message);
  }

  return async (request, context) => {
    const ignored = new Set<string>();
    const ignore = (what: string) =>
      ignored.size < limits.ignoredNamesMax && ignored.add(what.slice(0, limits.fieldNameMax));
    const body = await answer(request, context, ignore).catch((error) => {
      const { body, status } = toElasticsearchError(error);
      return Response.json(body, { status });
    });
    const response = body instanceof Response ? body : Response.json(body);
    // Elastic's client libraries reject responses without this header.
    response.headers.set("x-elastic-product", "Elasticsearch");
    if (ignored.size > 0) {
      const names = [...ignored].join(", ").replace(/[^\w?@.*, -]/g, "_");
      response.headers.set("warning", `299 log-store "these have no effect: ${names}"`);
    }
    return request.method === "HEAD" ? new Response(null, response) : response;
  };
}

/** Converts Basic auth to a bearer token taken from the password, since many shippers support only Basic. */
function withBearer(request: Request): Request {
  const basic = /^Basic (.*)/i.exec(request.headers.get("authorization") ?? "")?.[1];
  if (basic === undefined) return request;
  try {
    return new Request(request.url, { headers: { authorization: `Bearer ${atob(basic).replace(/^[^:]*:/, "")}` } });
  } catch {
    throw new ElasticsearchError(401, "security_exception", "the Authorization header cannot be read");
  }
}

async function textOf({ body, headers }: Request, maxBytes: number): Promise<string> {
  const encoding = oneOf(headers.get("content-encoding") ?? "identity", "Content-Encoding", [
    "identity",
    "gzip",
    "deflate",
  ]);
  const plain = encoding === "identity" ? body : body?.pipeThrough(new DecompressionStream(encoding));
  const bytes = await readUpTo(plain ?? null, maxBytes).catch((error) => {
    throw illegalArgument(`cannot read the body: ${error}`);
  });
  if (bytes === null) {
    throw new ElasticsearchError(413, "content_too_long_exception", `this request may have ${maxBytes} bytes`);
  }
  return fromUtf8(bytes);
}
