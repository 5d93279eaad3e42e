import type { ResourceInfo } from "../api/resources.ts";
import type { ResourceCatalog } from "./catalog.ts";
import { parseBooleanParameter } from "./query.ts";
import { componentStatuses, isCreateOnly } from "./unstored_resources.ts";

export type ResourceVerb =
  | "get"
  | "list"
  | "watch"
  | "create"
  | "update"
  | "patch"
  | "delete"
  | "deletecollection";

export interface ResourceRequest {
  readonly kind: "resource";
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly verb: ResourceVerb;
  readonly info: ResourceInfo;
  /** Empty for all-namespaces requests and cluster-scoped resources. */
  readonly namespace: string;
  /** "" for collections. */
  readonly name: string;
  /** "" when none. */
  readonly subresource: string;
  /** The raw path after `/proxy`, or "" for other subresources. */
  readonly tail: string;
}

/** A request for a group version served by an extension apiserver, parsed from the path alone. */
export interface RemoteRequest {
  readonly kind: "remote";
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
}

export interface NonResourceRequest {
  readonly kind: "plain";
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
}

/** A request for a resource path that is not served, or with an unsupported method. */
export interface UnservedRequest {
  readonly kind: "unserved";
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly problem: "notFound" | "methodNotAllowed" | "badPath";
  /** The parsed target, authorized first so that unauthorized users cannot tell whether it is served. */
  readonly target?: Omit<RemoteRequest, "kind" | "method" | "path" | "query">;
}

export type RequestInfo = ResourceRequest | RemoteRequest | NonResourceRequest | UnservedRequest;

export const podWhyPathPattern = /^\/apis\/sauropod\.dev\/v1\/namespaces\/[^/]+\/pods\/[^/]+\/why$/;

export function requestInfo(method: string, url: URL, catalog: Pick<ResourceCatalog, "find" | "remote">): RequestInfo {
  const common = { method, path: url.pathname, query: url.searchParams };
  // The path after `/proxy` is passed to the backend without parsing.
  const proxied = /^(\/api\/v1\/(?:namespaces\/[^/]+\/(?:pods|services)|nodes)\/[^/]+\/proxy)(\/.*)?$/.exec(
    url.pathname,
  );
  const tail = proxied?.[2] ?? "";
  const raw = (proxied?.[1] ?? url.pathname).split("/").slice(1);
  const isResource = (raw[0] === "api" && raw.length > 2 && raw[2] !== "") ||
    (raw[0] === "apis" && raw.length > 3 && raw[3] !== "");
  if (!isResource) return { kind: "plain", ...common };
  const parts = decode(raw);
  if (parts === null) return { kind: "unserved", problem: "badPath", ...common };
  const [group, version, rest] = parts[0] === "api"
    ? ["", parts[1] ?? "", parts.slice(2)]
    : [parts[1] ?? "", parts[2] ?? "", parts.slice(3)];
  while (rest.at(-1) === "") rest.pop();
  const unserved = (problem: UnservedRequest["problem"]): UnservedRequest => (
    {
      kind: "unserved",
      problem,
      ...common,
      target: { group, version, ...remoteTarget(method, url.searchParams, rest) },
    }
  );
  if (parts.some((part) => part.includes("/"))) return unserved("notFound");
  // The `/watch/` path prefix is the legacy form of `?watch=true`.
  const watched = method === "GET" && rest[0] === "watch" ? resourceOf(catalog, group, version, rest.slice(1)) : null;
  if (watched?.subresource === "" && !isCreateOnly(watched.info)) {
    return { kind: "resource", ...common, ...watched, verb: "watch", tail };
  }
  const target = resourceOf(catalog, group, version, rest);
  if (target === null) {
    if (parts[0] === "apis" && (catalog.remote(group, version) !== undefined || podWhyPathPattern.test(url.pathname))) {
      return { kind: "remote", ...common, group, version, ...remoteTarget(method, url.searchParams, rest) };
    }
    return unserved("notFound");
  }
  const verb = verbOf(method, url.searchParams, target);
  if (verb === null) return unserved("methodNotAllowed");
  return { kind: "resource", ...common, ...target, verb, tail };
}

type Target = Pick<ResourceRequest, "info" | "namespace" | "name" | "subresource">;

/** Percent-decodes path segments. Returns null for bad escapes, dot segments or NUL. */
function decode(raw: readonly string[]): string[] | null {
  const parts: string[] = [];
  for (const segment of raw) {
    let text: string;
    try {
      text = segment.includes("%") ? decodeURIComponent(segment) : segment;
    } catch {
      return null;
    }
    if (text === "." || text === ".." || text.includes("\0")) return null;
    parts.push(text);
  }
  return parts;
}

function resourceOf(
  catalog: Pick<ResourceCatalog, "find">,
  group: string,
  version: string,
  rest: readonly string[],
): Target | null {
  let namespace = "";
  let parts = rest;
  const first = rest[0];
  if (first === "namespaces" && rest.length > 2 && !isNamespaceSubresource(rest)) {
    namespace = rest[1] as string;
    parts = rest.slice(2);
    if (namespace === "") return null;
  }
  const info = catalog.find(group, version, parts[0] ?? "");
  if (info === undefined || parts.length > 3 || parts.slice(1).includes("")) return null;
  if (!info.namespaced && namespace !== "") return null;
  const name = parts[1] ?? "";
  const subresource = parts[2] ?? "";
  if (isCreateOnly(info) && (name !== "" || (info.namespaced && namespace === ""))) return null;
  // A namespaced object is only reached through its namespace.
  if (info.namespaced && name !== "" && namespace === "") return null;
  if (subresource !== "" && !info.subresources.includes(subresource)) return null;
  return { info, namespace: info.resource === "namespaces" ? name : namespace, name, subresource };
}

/**
 * Parses the target of a path on a remote server, whose resources are not known here.
 * @see apiserver pkg/endpoints/request/requestinfo.go
 */
function remoteTarget(
  method: string,
  query: URLSearchParams,
  rest: readonly string[],
): Pick<RemoteRequest, "verb" | "resource" | "subresource" | "namespace" | "name"> {
  const inNamespace = rest[0] === "namespaces" && rest.length > 2;
  const [resource = "", name = "", subresource = ""] = inNamespace ? rest.slice(2) : rest;
  const verb = remoteVerbs[method] ?? method.toLowerCase();
  const target = { resource, subresource, namespace: inNamespace ? rest[1] ?? "" : "", name };
  if (verb === "get" && parseBooleanParameter(query.get("watch"))) return { verb: "watch", ...target };
  if (name !== "") return { verb, ...target };
  return { verb: verb === "get" ? "list" : verb === "delete" ? "deletecollection" : verb, ...target };
}

const remoteVerbs: Readonly<Record<string, string>> = {
  GET: "get",
  HEAD: "get",
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

function isNamespaceSubresource(rest: readonly string[]): boolean {
  return rest.length === 3 && (rest[2] === "status" || rest[2] === "finalize");
}

const subresourceMethods: Readonly<Record<string, readonly string[]>> = {
  status: ["GET", "PUT", "PATCH"],
  approval: ["GET", "PUT", "PATCH"],
  scale: ["GET", "PUT", "PATCH"],
  finalize: ["PUT"],
  resize: ["GET", "PUT", "PATCH"],
  ephemeralcontainers: ["GET", "PUT", "PATCH"],
  binding: ["POST"],
  eviction: ["POST"],
  token: ["POST"],
  log: ["GET"],
  exec: ["GET", "POST"],
  attach: ["GET", "POST"],
  portforward: ["GET", "POST"],
  proxy: ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"],
};

function verbOf(method: string, query: URLSearchParams, target: Target): ResourceVerb | null {
  if (target.subresource !== "" && !subresourceMethods[target.subresource]?.includes(method)) return null;
  const collection = target.name === "";
  if (isCreateOnly(target.info) && method !== "POST") return null;
  if (target.info === componentStatuses && method !== "GET") return null;
  switch (method) {
    case "OPTIONS":
    case "HEAD":
      return target.subresource === "proxy" ? "get" : null;
    case "GET":
      if (!collection) return "get";
      return parseBooleanParameter(query.get("watch")) ? "watch" : "list";
    case "POST":
      if (target.subresource !== "") return "create";
      return collection && (!target.info.namespaced || target.namespace !== "") ? "create" : null;
    case "PUT":
      return collection ? null : "update";
    case "PATCH":
      return collection ? null : "patch";
    case "DELETE":
      if (!collection) return "delete";
      // Refuse to delete all namespaces, which a script with an empty name variable would otherwise do.
      if (target.info.group === "" && target.info.resource === "namespaces") return null;
      return target.info.namespaced && target.namespace === "" ? null : "deletecollection";
    default:
      return null;
  }
}
