import { stringifyWithBigints } from "../api/codec/json.ts";
import type { Features } from "../api/versions/mod.ts";
import { type Bytes, utf8 } from "../base/bytes.ts";
import { type Clock, metricsContentType } from "../platform/mod.ts";
import { methodNotServed, notAcceptable, pathNotFound } from "../api/status.ts";
import {
  aggregatedDiscovery,
  apiGroup,
  apiGroupList,
  apiResourceList,
  apiVersions,
  versionDocument,
} from "./discovery/documents.ts";
import { contentHash } from "./discovery/etag.ts";
import type { ResourceCatalog } from "./catalog.ts";
import type { Document, OpenApiDocuments } from "./discovery/openapi.ts";
import type { Json } from "../api/json_value.ts";
import type { Exchange } from "./exchange.ts";
import { type MediaClause, parseAccept } from "./negotiate.ts";
import { pageNotFound, respondBytes, respondJson } from "./respond.ts";
import { encodeYaml } from "../api/codec/mod.ts";
import { negotiateResponse } from "./resource_handler.ts";
import { handleHealth, type HealthChecks } from "./health.ts";
import type { QuorumCheck } from "./quorum_check.ts";

export interface NonResourceDeps {
  readonly advertise: { readonly address: string; readonly port: number };
  readonly catalog: ResourceCatalog;
  readonly features: Features;
  readonly openApi: OpenApiDocuments;
  readonly health: HealthChecks;
  readonly quorum: QuorumCheck;
  readonly clock: Clock;
  readonly metrics: () => string;
  /** The text of /metrics/slis. */
  readonly slis: () => string;
}

/** Serves the non-resource paths: discovery, OpenAPI, version, health and metrics. */
export function handleNonResource(deps: NonResourceDeps, exchange: Exchange): Response | Promise<Response> {
  const { request, url } = exchange;
  const path = url.pathname.length > 1 ? url.pathname.replace(/\/$/, "") : url.pathname;
  const parts = path.split("/").slice(1);
  // Upstream checks the HTTP method only on these paths.
  const isRouted = parts[0] === "api" || path === "/version" || (parts[0] === "apis" && parts.length === 3);
  if (isRouted && request.method !== "GET") {
    const [group = "", version = "v1"] = parts[0] === "apis" ? parts.slice(1) : ["", parts[1]];
    if (deps.catalog.hasLocal(group, version)) throw methodNotServed();
  }
  switch (parts[0]) {
    case "api":
      return handleApi(deps, exchange, parts);
    case "apis":
      return handleApis(deps, exchange, parts);
    case "openapi":
      return handleOpenApi(deps, exchange, parts);
    case "healthz":
    case "livez":
    case "readyz":
      return handleHealth(deps, parts, url.searchParams);
  }
  switch (path) {
    case "/":
      return respondJson(200, { paths: rootPaths });
    case "/version":
      return respondJson(200, versionDocument(deps.features.gitVersion));
    case "/metrics":
      return respondBytes(200, metricsContentType, utf8(deps.metrics()));
    case "/metrics/slis":
      return respondBytes(200, metricsContentType, utf8(deps.slis()));
  }
  if (parts[0] === "version") throw pathNotFound();
  return pageNotFound();
}

/** Returns a plain 404 page. @throws ApiError 404 under a built-in group, where upstream returns a Status */
export function respondToUnknownPath(catalog: ResourceCatalog, path: string): Response {
  const [, root, group] = path.split("/");
  if (root === "api" || (group !== "" && catalog.builtin.some((info) => info.group === group))) throw pathNotFound();
  return pageNotFound();
}

const rootPaths = [
  "/.well-known/openid-configuration",
  "/api",
  "/api/v1",
  "/apis",
  "/healthz",
  "/livez",
  "/metrics",
  "/metrics/slis",
  "/openapi/v2",
  "/openapi/v3",
]
  .concat(["/openid/v1/jwks", "/readyz", "/version"]);

function handleApi(deps: NonResourceDeps, exchange: Exchange, parts: readonly string[]): Response {
  if (parts.length === 1) {
    return discovery(
      deps,
      exchange,
      true,
      apiVersions(deps.catalog, `${deps.advertise.address}:${deps.advertise.port}`),
    );
  }
  const resources = parts.length === 2 ? apiResourceList(deps.catalog, "", parts[1] as string) : null;
  return resources === null
    ? respondToUnknownPath(deps.catalog, exchange.url.pathname)
    : respondNegotiated(exchange, resources);
}

function handleApis(deps: NonResourceDeps, exchange: Exchange, parts: readonly string[]): Response {
  const served = deps.catalog;
  switch (parts.length) {
    case 1:
      return discovery(deps, exchange, false, apiGroupList(served));
    case 2: {
      const group = apiGroup(served, parts[1] as string);
      return group === null ? pageNotFound() : respondNegotiated(exchange, group);
    }
    case 3: {
      const resources = apiResourceList(served, parts[1] as string, parts[2] as string);
      return resources === null
        ? respondToUnknownPath(served, exchange.url.pathname)
        : respondNegotiated(exchange, resources);
    }
    default:
      return pageNotFound();
  }
}

/** Serves /api and /apis, as aggregated discovery if the client requests it. */
function discovery(deps: NonResourceDeps, exchange: Exchange, core: boolean, plain: Json): Response {
  for (const clause of clauses(exchange)) {
    const version = aggregatedVersion(clause);
    if (version !== null) {
      const contentType = `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
      const response = respondWithEtag(exchange, aggregatedDiscovery(deps.catalog, core, version), contentType);
      response.headers.set("vary", "Accept");
      return response;
    }
    if (isJson(clause)) {
      const response = respondWithEtag(exchange, plain, "application/json");
      response.headers.set("vary", "Accept");
      return response;
    }
  }
  throw notAcceptable(["application/json"]);
}

function clauses(exchange: Exchange): MediaClause[] {
  const accept = exchange.request.headers.get("accept");
  return parseAccept(accept === null || accept.trim() === "" ? "application/json" : accept);
}

function isJson(clause: MediaClause): boolean {
  return (clause.type === "application/json" || clause.type === "*/*" || clause.type === "application/*") &&
    !clause.parameters.has("as");
}

function aggregatedVersion({ type, parameters }: MediaClause): "v2" | "v2beta1" | null {
  if (type !== "application/json" || parameters.get("g") !== "apidiscovery.k8s.io") return null;
  if (parameters.get("as") !== "APIGroupDiscoveryList") return null;
  const version = parameters.get("v");
  return version === "v2" || version === "v2beta1" ? version : null;
}

function respondNegotiated(exchange: Exchange, document: Json): Response {
  const { encoding } = negotiateResponse(exchange, { shapes: false });
  if (encoding === "yaml") return respondBytesWithEtag(exchange, utf8(encodeYaml(document)), "application/yaml");
  return respondWithEtag(exchange, document, "application/json");
}

/** Responds with JSON and an ETag, or with 304 if If-None-Match matches. */
function respondWithEtag(exchange: Exchange, value: Json, contentType: string): Response {
  return respondBytesWithEtag(exchange, utf8(`${stringifyWithBigints(value)}\n`), contentType);
}

function respondBytesWithEtag(
  exchange: Exchange,
  bytes: Bytes,
  contentType: string,
  hash = contentHash(bytes),
): Response {
  const etag = `"${hash}"`;
  const ifNoneMatch = exchange.request.headers.get("if-none-match");
  const response = ifNoneMatch !== null && ifNoneMatch.split(",").some((it) => it.trim() === etag)
    ? new Response(null, { status: 304 })
    : respondBytes(200, contentType, bytes);
  response.headers.set("etag", etag);
  response.headers.set("cache-control", "public");
  return response;
}

/** Negotiates JSON or gnostic protobuf. The protobuf media type has a current and a legacy (`@`) name. */
function openApiForm(exchange: Exchange, dialect: "v2" | "v3"): "json" | "protobuf" {
  const types = [`application/com.github.proto-openapi.spec.${dialect}.v1.0+protobuf`]
    .concat(`application/com.github.proto-openapi.spec.${dialect}@v1.0+protobuf`);
  for (const clause of clauses(exchange)) {
    if (isJson(clause)) return "json";
    if (types.includes(clause.type)) return "protobuf";
  }
  throw notAcceptable(["application/json", ...types]);
}

function respondDocument(exchange: Exchange, document: Document, dialect: "v2" | "v3"): Response {
  const form = openApiForm(exchange, dialect);
  const response = form === "json"
    ? respondBytesWithEtag(exchange, document.bytes(), "application/json", document.hash)
    : respondBytesWithEtag(
      exchange,
      document.protobuf(),
      `application/com.github.proto-openapi.spec.${dialect}.v1.0+protobuf`,
      document.hash,
    );
  response.headers.set("vary", "Accept");
  return response;
}

function handleOpenApi(deps: NonResourceDeps, exchange: Exchange, parts: readonly string[]): Response {
  if (parts[1] === "v2" && parts.length === 2) return respondDocument(exchange, deps.openApi.v2(), "v2");
  if (parts[1] !== "v3") return pageNotFound();
  if (parts.length === 2) {
    if (!clauses(exchange).some(isJson)) throw notAcceptable(["application/json"]);
    return respondWithEtag(exchange, deps.openApi.index(), "application/json");
  }
  const name = parts.slice(2).join("/");
  const document = deps.openApi.groupVersion(name);
  if (document === undefined) return new Response(null, { status: 404 });
  const requestedHash = exchange.url.searchParams.get("hash");
  if (requestedHash !== null && requestedHash !== document.hash) {
    const location = `/openapi/v3/${name}?hash=${document.hash}`;
    return new Response(null, { status: 301, headers: { location } });
  }
  const response = respondDocument(exchange, document, "v3");
  if (requestedHash !== null) {
    // The URL contains the content hash, so the response can be cached indefinitely.
    response.headers.set("cache-control", "public, immutable");
    response.headers.set("expires", new Date(deps.clock.now() + yearMs).toUTCString());
  }
  return response;
}

const yearMs = 365 * 24 * 3600 * 1000;
