import type { Json } from "../../../api/json_value.ts";
import { singleShardStats } from "../core/bulk.ts";
import {
  addIndex,
  type Catalogue,
  findIndices,
  type Index,
  putTemplateOrPolicy,
  type SettingsKind,
} from "../core/catalogue.ts";
import { ElasticsearchError, expectString, illegalArgument, resultOrError, toArray } from "../core/errors.ts";
import { flatten, readMapping, toMapping, withFieldTypes } from "../core/fields.ts";
import { urlParameters } from "../core/options.ts";
import { compileWildcard } from "../core/words.ts";
import { bodyOf, indicesOf, type Route, route, type RouteContext } from "./route.ts";

/** Clients choose their API dialect based on this version. */
const version = { number: "8.17.0", build_flavor: "default", minimum_wire_compatibility_version: "7.17.0" };

export const indexRoutes: readonly Route[] = [
  route("GET", "", "greet", () => ({ name: "log-store", cluster_name: "sauropod", version })),
  route(
    "GET",
    "/_cluster/health",
    "greet",
    () => ({ cluster_name: "sauropod", status: "green", timed_out: false, number_of_nodes: 1 }),
  ),
  // Acknowledged lines are already on the disk and searchable, so there is nothing to do.
  route("GET POST", "/INDEX?/_(refresh|flush)", "greet", () => ({ _shards: singleShardStats })),
  route("GET", "/_cat/indices/INDEX?", "inspect", listIndices, urlParameters.list),
  route("GET POST", "/INDEX?/_field_caps", "inspect", fieldCapabilities, urlParameters.fields),
  route(
    "GET",
    "/INDEX?/_mapping",
    "inspect",
    (call) => byIndex(call, ({ fields }) => ({ mappings: toMapping(fields) })),
    urlParameters.indices,
  ),
  route("GET", "/INDEX", "inspect", (call) =>
    byIndex(call, ({ fields, policy }) => ({
      aliases: {},
      mappings: toMapping(fields),
      settings: { index: { number_of_shards: "1", ...policy === "" ? {} : { lifecycle: { name: policy } } } },
    })), urlParameters.indices),
  mutationRoute("PUT POST", "/INDEX/_mapping", (catalogue, call) => {
    for (const index of findIndices(catalogue, call.index, false)) {
      catalogue.indices.set(index.name, {
        ...index,
        fields: withFieldTypes(index.fields, readMapping(definitionOf(call))),
      });
    }
  }),
  route("PUT", "/INDEX", "manage", async (call) => {
    await call.store.change((catalogue) => addIndex(catalogue, call.index, definitionOf(call)));
    return { acknowledged: true, shards_acknowledged: true, index: call.index };
  }),
  mutationRoute("DELETE", "/INDEX", ({ indices }, call) => {
    if (/[*?]|^_all$/.test(call.index)) throw illegalArgument("indices are deleted by their names, not by a pattern");
    for (const { name } of indicesOf(call)) indices.delete(name);
  }, urlParameters.indices),
  ...settingsRoutes(
    "_index_template",
    (all) => ({ index_templates: all.map(([name, index_template]) => ({ name, index_template })) }),
  ),
  ...settingsRoutes("_template", Object.fromEntries),
  ...settingsRoutes("_ilm/policy", Object.fromEntries),
];

function mutationRoute(
  methods: string,
  path: string,
  edit: (catalogue: Catalogue, call: RouteContext) => void,
  parameters = "",
): Route {
  return route(methods, path, "manage", async (call) => {
    await call.store.change((catalogue) => edit(catalogue, call));
    return { acknowledged: true };
  }, parameters);
}

const effectiveSetting =
  /^(index_patterns|priority|order|policy\.phases\.delete\.min_age)$|(^|\.)properties\..*\.type$|\.lifecycle\.name$/;

/** Returns the body that defines an index, a mapping, a template or a policy, and reports its ignored values. */
function definitionOf(call: RouteContext): Json {
  const body = bodyOf(call);
  // A mapping may be nested more deeply than a document.
  const values = resultOrError(() => flatten(body));
  for (const path of values instanceof Map ? values.keys() : []) if (!effectiveSetting.test(path)) call.ignore(path);
  return body;
}

function settingsRoutes(kind: SettingsKind, show: (entries: [string, Json][]) => object): Route[] {
  const missing = (name: string) =>
    new ElasticsearchError(404, "resource_not_found_exception", `[${kind}] has no [${name}]`);
  return [
    route("GET", `/${kind}/NAME?`, "greet", ({ store, name }) => {
      const matchesName = compileWildcard(name || "*");
      const found = [...store.catalogue.shelves[kind]].filter(([each]) => matchesName(each));
      if (found.length === 0 && name !== "") throw missing(name);
      return show(found);
    }),
    mutationRoute("PUT POST", `/${kind}/NAME`, (catalogue, call) => {
      if (call.query.create === "true" && catalogue.shelves[kind].has(call.name)) {
        throw illegalArgument(`[${call.name}] already exists`);
      }
      putTemplateOrPolicy(catalogue, kind, call.name, definitionOf(call));
    }, urlParameters.template),
    mutationRoute("DELETE", `/${kind}/NAME`, ({ shelves }, { name }) => {
      if (!shelves[kind].delete(name)) throw missing(name);
    }),
  ];
}

function byIndex(call: RouteContext, show: (index: Index) => object): object {
  return Object.fromEntries(indicesOf(call).map((index) => [index.name, show(index)]));
}

function listIndices(call: RouteContext): object {
  const rows = indicesOf(call).map((index) => {
    const sum = (of: "lines" | "bytes") =>
      call.store.segmentsOf(index).reduce((all, { summary }) => all + summary[of], 0);
    return {
      health: "green",
      status: "open",
      index: index.name,
      "docs.count": `${sum("lines")}`,
      "store.size": `${sum("bytes")}b`,
    };
  });
  if (call.query.format === "json") return rows;
  const lines = [..."v" in call.query ? rows.slice(0, 1).map(Object.keys) : [], ...rows.map(Object.values)];
  return new Response(lines.map((cells) => `${cells.join(" ")}\n`).join(""));
}

function fieldCapabilities(call: RouteContext): object {
  const fieldPatterns = toArray(call.query.fields ?? bodyOf(call).fields ?? "*")
    .flatMap((each) => expectString(each, "fields").split(",")).map(compileWildcard);
  const indices = indicesOf(call);
  const found = new Map<string, Json>();
  for (const field of indices.flatMap(({ fields }) => [...fields.values()])) {
    for (
      const { name, type } of field.type === "text"
        ? [field, { name: `${field.name}.keyword`, type: "keyword" }]
        : [field]
    ) {
      if (!fieldPatterns.some((fits) => fits(name))) continue;
      found.getOrInsert(name, {})[type] = {
        type,
        metadata_field: false,
        searchable: true,
        aggregatable: type !== "text",
      };
    }
  }
  return { indices: indices.map(({ name }) => name), fields: Object.fromEntries(found) };
}
