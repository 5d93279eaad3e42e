/** Describes the paths of a resource for OpenAPI. */
import { pathOf, type ResourceInfo } from "../../api/resources.ts";
import { findSchema } from "../../api/schema.ts";
import type { Json } from "../../api/json_value.ts";
import type { Features } from "../../api/versions/mod.ts";
import { componentStatuses, isCreateOnly } from "../unstored_resources.ts";
import { metaType, type Operation, pathItem } from "./openapi_operations.ts";
import type { Dialect } from "./openapi_schema.ts";
import { subresourceOf } from "./resources.ts";

// Parameters are space-separated. The suffix `#` marks an integer and `?` a boolean.
const writeParameters = "dryRun fieldManager fieldValidation pretty";
const selectParameters =
  "continue fieldSelector labelSelector limit# resourceVersion resourceVersionMatch sendInitialEvents? timeoutSeconds#";
const deleteParameters = "dryRun gracePeriodSeconds# ignoreStoreReadErrorWithClusterBreakingPotential? " +
  "orphanDependents? pretty propagationPolicy";
const logParameters = "container follow? insecureSkipTLSVerifyBackend? limitBytes# pretty previous? sinceSeconds# " +
  "stream tailLines# timestamps?";
const streamParameters = "container stderr? stdin? stdout? tty?";

/** The parameters of the subresources that connect the client to a pod, a Service or a node. */
const connectParameters: Readonly<Record<string, string>> = {
  attach: streamParameters,
  exec: `command ${streamParameters}`,
  portforward: "ports#",
  proxy: "path",
};

type Operations = Readonly<Record<string, Operation>>;
type Target = Pick<ResourceInfo, "group" | "version" | "kind" | "type">;

export function openApiPaths(info: ResourceInfo, dialect: Dialect, features: Features): Record<string, Json> {
  return Object.fromEntries(
    Object.entries(operationsByPath(info, features)).map(([path, all]) => [path, pathItem(path, all, dialect)]),
  );
}

/** Returns the operations that read and write one object or subresource, by HTTP method. */
function objectOperations(on: Target) {
  const write = { on, parameters: writeParameters, body: on.type, response: on.type };
  // Only built-in types support strategic merge patches.
  const patchTypes = ["json-patch+json", "merge-patch+json", "strategic-merge-patch+json", "apply-patch+yaml"]
    .filter((name) => !name.startsWith("strategic") || findSchema(on.type) !== undefined)
    .map((name) => `application/${name}`);
  return {
    get: { action: "get", on, parameters: "pretty", response: on.type },
    post: { ...write, action: "post" },
    put: { ...write, action: "put" },
    patch: { ...write, action: "patch", parameters: `${writeParameters} force?`, body: metaType("Patch"), patchTypes },
  } satisfies Operations;
}

function operationsByPath(info: ResourceInfo, features: Features): Record<string, Operations> {
  const isBuiltIn = findSchema(info.type) !== undefined;
  const everywhere = pathOf(info);
  const collection = pathOf(info, "{namespace}").replace("%7Bnamespace%7D", "{namespace}");
  const object = `${collection}/{name}`;
  const { get, post, put, patch } = objectOperations(info);
  if (isCreateOnly(info)) return { [collection]: { post } };
  const select = selectParameters + (features.has("listsHaveShardSelector") ? " shardSelector" : "");
  const parameters = `allowWatchBookmarks? ${select} pretty watch?`;
  const list = { action: "list", on: info, parameters, response: `${info.type}List` };
  if (info === componentStatuses) return { [collection]: { get: list }, [object]: { get } };
  const deletion = { on: info, body: metaType("DeleteOptions"), response: metaType("Status") };
  const deleteAll = { ...deletion, action: "deletecollection", parameters: `${select} ${deleteParameters}` };
  const paths: Record<string, Operations> = {
    [everywhere]: { get: list },
    [collection]: { get: list, post, ...info.resource === "namespaces" ? {} : { delete: deleteAll } },
    [object]: { get, put, patch, delete: { ...deletion, action: "delete", parameters: deleteParameters } },
  };
  for (const path of isBuiltIn ? Object.keys(paths) : []) {
    const watch = { ...list, action: path === object ? "watch" : "watchlist", response: metaType("WatchEvent") };
    paths[path.replace(`/${info.version}/`, "$&watch/")] = { get: watch };
  }
  for (const name of info.subresources) {
    const operations = paths[`${object}/${name}`] = subresourceOperations(info, name);
    if (name === "proxy") paths[`${object}/proxy/{path}`] = operations;
  }
  return paths;
}

const methodsByVerb = { get: "get", create: "post", update: "put", patch: "patch" } as const;

function subresourceOperations(info: ResourceInfo, name: string): Operations {
  const on = subresourceOf(info, name);
  if (name === "log") return { get: { action: "get", on, parameters: logParameters } };
  const parameters = connectParameters[name];
  if (parameters !== undefined) {
    const methods = name === "proxy" ? ["get", "put", "post", "delete", "options", "head", "patch"] : ["get", "post"];
    return Object.fromEntries(methods.map((method) => [method, { action: "connect", on, parameters }]));
  }
  const all = objectOperations(on);
  return Object.fromEntries(
    Object.entries(methodsByVerb).filter(([verb]) => on.verbs.includes(verb)).map((
      [, method],
    ) => [method, all[method]]),
  );
}
