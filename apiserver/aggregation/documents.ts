import { asRecord, asStrings, getPath, isRecord, items, type Json, text } from "../../api/json_value.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import { limits } from "../limits.ts";
import type { RemoteCallDeps } from "./call.ts";
import { callRemote, identityHeaders, readJson } from "./call.ts";
import type { RemoteDocuments, RemoteSpec } from "./remote.ts";

const aggregatedMediaTypes = ["v2", "v2beta1"].map((version) =>
  `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`
);

/**
 * Fetches the discovery (aggregated or legacy) and OpenAPI documents of a remote group version. A document that the
 * server does not provide keeps its value from `known`.
 * @throws a network error if discovery fails
 */
export async function fetchDiscoveryDocuments(
  registry: RemoteCallDeps,
  spec: RemoteSpec,
  known: RemoteDocuments,
  stopping: AbortSignal,
): Promise<RemoteDocuments> {
  const { group = "", version = "" } = spec;
  const fetchJson = async (path: string, accept: string, user: string, groups: readonly string[]) => {
    const headers = [["accept", accept] as const, ...identityHeaders({ name: user, uid: "", groups })];
    using deadline = abortAfter(registry.timers, limits.remoteCallMs);
    const call = { method: "GET", path, headers, body: null, signal: AbortSignal.any([deadline.signal, stopping]) };
    const response = await callRemote(registry, spec, call);
    if (response.status === 200) return await readJson(response);
    await response.body?.cancel();
    return null;
  };
  const discover = (path: string, accept: string) =>
    fetchJson(path, accept, "system:kube-aggregator", ["system:masters"]);
  const schema = (path: string) => fetchJson(path, "application/json", "system:aggregator", []).catch(() => null);
  const all = await discover("/apis", [...aggregatedMediaTypes, "application/json"].join(","));
  const resources = fromAggregated(all, group, version) ??
    fromLegacy(await discover(`/apis/${group}/${version}`, "application/json"), group, version);
  const index = await schema("/openapi/v3");
  const url = text(getPath(index, "paths", `apis/${group}/${version}`, "serverRelativeURL"));
  const hash = /[?&]hash=([^&]*)/.exec(url)?.[1];
  const v2 = await schema("/openapi/v2");
  return {
    resources: resources ?? known.resources,
    fresh: true,
    openApiHash: hash ?? known.openApiHash,
    openApiV2: v2 === null ? known.openApiV2 : openApiUnderPrefix(v2, `/apis/${group}/${version}/`),
  };
}

function fromAggregated(document: unknown, group: string, version: string): Json[] | null {
  if (getPath(document, "kind") !== "APIGroupDiscoveryList") return null;
  const found = items(getPath(document, "items")).find((it) => getPath(it, "metadata", "name") === group);
  const versions = items(getPath(found, "versions")).filter((it) => getPath(it, "version") === version);
  return versions.length === 0 ? null : items(getPath(versions[0], "resources")).map(asRecord);
}

/** Converts an APIResourceList to aggregated discovery entries. */
function fromLegacy(document: unknown, group: string, version: string): Json[] | null {
  if (getPath(document, "kind") !== "APIResourceList") return null;
  const entries = new Map<string, Json>();
  const subresources = new Map<string, Json[]>();
  for (const it of items(getPath(document, "resources"))) {
    const [name = "", subresource] = text(getPath(it, "name")).split("/");
    const responseKind = {
      group: text(getPath(it, "group")) || group,
      version: text(getPath(it, "version")) || version,
      kind: text(getPath(it, "kind")),
    };
    const verbs = asStrings(getPath(it, "verbs"));
    if (subresource !== undefined) {
      subresources.set(name, [...subresources.get(name) ?? [], { subresource, responseKind, verbs }]);
      continue;
    }
    const shortNames = asStrings(getPath(it, "shortNames"));
    const categories = asStrings(getPath(it, "categories"));
    entries.set(name, {
      resource: name,
      responseKind,
      scope: getPath(it, "namespaced") === true ? "Namespaced" : "Cluster",
      singularResource: text(getPath(it, "singularName")),
      verbs,
      ...(shortNames.length > 0 ? { shortNames } : {}),
      ...(categories.length > 0 ? { categories } : {}),
    });
  }
  return [...entries].map(([name, entry]) => {
    const childResources = subresources.get(name);
    return childResources === undefined ? entry : { ...entry, subresources: childResources };
  });
}

/** Extracts the OpenAPI v2 paths under `prefix` and the definitions that they reference. */
function openApiUnderPrefix(document: unknown, prefix: string): RemoteDocuments["openApiV2"] {
  const paths = Object.fromEntries(
    Object.entries(asRecord(getPath(document, "paths"))).filter(([path]) => path.startsWith(prefix)),
  );
  const all = asRecord(getPath(document, "definitions"));
  const definitions: Json = {};
  const add = (value: unknown): void => {
    if (Array.isArray(value)) return value.forEach(add);
    if (!isRecord(value)) return;
    const name = /^#\/definitions\/(.+)$/.exec(text(value["$ref"]))?.[1];
    if (name !== undefined && Object.hasOwn(all, name) && !Object.hasOwn(definitions, name)) {
      definitions[name] = all[name];
      add(all[name]);
    }
    for (const inner of Object.values(value)) add(inner);
  };
  add(paths);
  return { paths, definitions };
}
