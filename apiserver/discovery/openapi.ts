import { parseWithBigints, stringifyWithBigints } from "../../api/codec/json.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import { omitUndefined } from "../../base/objects.ts";
import { type Bytes, concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import type { DynamicResource, ResourceCatalog } from "../catalog.ts";
import type { IdleEvictingCache, Lazy } from "../idle_cache.ts";
import { asRecord, type Json } from "../../api/json_value.ts";
import { encodeOpenApi } from "../protobuf/openapi.ts";
import { addSchemaDescriptions, type DeclarationOf, placeholderDeclaration } from "./descriptions.ts";
import { contentHash } from "./etag.ts";
import { metaType, pathItem } from "./openapi_operations.ts";
import { openApiPaths } from "./openapi_paths.ts";
import { crdReferencedTypes, customListSchema, toOpenApiDialect } from "./openapi_custom.ts";
import { type Dialect, openApiSchema, typeClosure } from "./openapi_schema.ts";
import { type GroupVersion, groupVersions } from "./resources.ts";

export interface Document {
  readonly bytes: () => Bytes;
  /** Excludes descriptions, so that the index can list every hash without loading them. */
  readonly hash: string;
  readonly protobuf: () => Bytes;
}

type Schemas = ReadonlyMap<string, () => Json>;

/** Returns the group version's path in the OpenAPI index, such as `api/v1` or `apis/apps/v1`. */
function pathName(it: GroupVersion): string {
  return it.group === "" ? `api/${it.version}` : `apis/${apiVersionOf(it)}`;
}

/** The content of one v3 document: a group version, a discovery path, or both. */
interface Section {
  /** The path in the index, such as `apis/apps/v1` or `version`. */
  readonly name: string;
  readonly resources: readonly ResourceInfo[];
  /** Set if the name is itself a path to describe. `response` is its type's name, unless it is text. */
  readonly discovery?: { readonly response?: string };
}

function sectionsOf(catalog: ResourceCatalog): Section[] {
  const plain = (name: string, response?: string): Section => ({
    name,
    resources: [],
    discovery: omitUndefined({ response }),
  });
  const groups = new Set(catalog.builtin.map(({ group }) => group).filter((group) => group !== ""));
  return [
    ...groupVersions(catalog.resources).map((it) => ({
      name: pathName(it),
      resources: it.resources,
      ...catalog.isDynamic(it.group, it.version) ? {} : { discovery: { response: metaType("APIResourceList") } },
    })),
    ...[...groups].map((group) => plain(`apis/${group}`, metaType("APIGroup"))),
    plain("api", metaType("APIVersions")),
    plain("apis", metaType("APIGroupList")),
    plain("version", "io.k8s.apimachinery.pkg.version.Info"),
    plain(".well-known/openid-configuration"),
    plain("openid/v1/jwks"),
  ];
}

/** Documents take tens of megabytes, so idle ones are evicted. Hashes are kept until the catalog changes. */
export class OpenApiDocuments {
  readonly #version: string;
  readonly #v3 = new Map<string, CachedDocument>();
  readonly #catalog: ResourceCatalog;
  readonly #idleCache: IdleEvictingCache;
  #v2: Lazy<Document>;
  #generation = 0;

  readonly #declarationOf: DeclarationOf | undefined;
  /** Whether the types package, which is downloaded in the background, has not been seen yet. */
  #awaitsDescriptions: boolean;

  constructor(catalog: ResourceCatalog, idle: IdleEvictingCache, declarationOf?: DeclarationOf) {
    this.#version = catalog.features.gitVersion;
    this.#catalog = catalog;
    this.#idleCache = idle;
    this.#declarationOf = declarationOf;
    this.#awaitsDescriptions = declarationOf !== undefined;
    this.#v2 = idle.lazily(() => this.#makeV2());
  }

  /** Builds the response to GET /openapi/v3. */
  index(): Json {
    const paths: Json = {};
    for (const it of this.#sections()) {
      const { name } = it;
      paths[name] = { serverRelativeURL: `/openapi/v3/${name}?hash=${this.#documentOf(it).hash}` };
    }
    for (const { group, version, openApiHash } of this.#catalog.remotes) {
      if (openApiHash === "") continue;
      const name = pathName({ group, version, resources: [] });
      paths[name] = { serverRelativeURL: `/openapi/v3/${name}?hash=${openApiHash}` };
    }
    return { paths };
  }

  /** Returns the v3 document for a path from the index, or undefined if it is not served. */
  groupVersion(name: string): Document | undefined {
    const found = this.#sections().find((it) => it.name === name);
    return found === undefined ? undefined : this.#documentOf(found);
  }

  /** Returns the document for GET /openapi/v2. */
  v2(): Document {
    this.#sections();
    return this.#v2.get();
  }

  #documentOf(it: Section): Document {
    const { name } = it;
    const cachedDocument = this.#v3.get(name);
    if (cachedDocument !== undefined) return cachedDocument.document;
    const head = {
      openapi: "3.0.0",
      // The remark changes the hash, under which clients cache a document for good.
      info: {
        title: "Kubernetes",
        version: this.#version,
        ...this.#awaitsDescriptions && { description: "Without descriptions" },
      },
      paths: pathsOf([it], "v3", this.#catalog),
    };
    const write = (schemas: Schemas) => writeDocument(head, ["components", "schemas"], schemas);
    // Hash custom schemas by their own hashes, so that building the index does not parse every CRD.
    const hash = contentHash(
      write(schemasOf([it], head.paths, "v3", this.#catalog, (dynamic) => ({ hash: dynamic.openApiHash() }))),
    );
    const schemas = schemasOf([it], head.paths, "v3", this.#catalog);
    const declarationOf = this.#awaitsDescriptions ? () => placeholderDeclaration : this.#declarationOf;
    const bytes = this.#idleCache.lazily(() => write(withDescriptions(schemas, declarationOf)));
    const protobuf = this.#idleCache.lazily(() => encodeOpenApi(parse(bytes.get()), "v3"));
    const document = { hash, bytes: bytes.get, protobuf: protobuf.get };
    this.#v3.set(name, { document, made: [bytes, protobuf] });
    return document;
  }

  #makeV2(): Document {
    const all = sectionsOf(this.#catalog);
    const paths = pathsOf(all, "v2", this.#catalog);
    const remotes = this.#catalog.remotes.map(({ openApiV2 }) => openApiV2).filter((it) => it !== null);
    // Local definitions override remote ones of the same name.
    const definitions = new Map<string, () => Json>();
    for (const each of remotes) {
      for (const [type, schema] of Object.entries(each.definitions)) definitions.set(type, () => asRecord(schema));
    }
    for (const [type, schema] of schemasOf(all, paths, "v2", this.#catalog)) definitions.set(type, schema);
    const head = {
      swagger: "2.0",
      info: { title: "Kubernetes", version: this.#version },
      paths: Object.assign({}, ...remotes.map(({ paths }) => paths), paths),
    };
    const bytes = writeDocument(head, ["definitions"], definitions);
    let protobuf: Bytes | undefined;
    return {
      bytes: () => bytes,
      hash: contentHash(bytes),
      protobuf: () => protobuf ??= encodeOpenApi(parse(bytes), "v2"),
    };
  }

  /** Returns the sections that are served now, and drops the documents that are outdated. */
  #sections(): Section[] {
    const { generation } = this.#catalog;
    const all = sectionsOf(this.#catalog);
    const gotDescriptions = this.#awaitsDescriptions && this.#declarationOf?.("V1Pod") !== undefined;
    if (gotDescriptions) this.#awaitsDescriptions = false;
    if (generation !== this.#generation || gotDescriptions) {
      this.#generation = generation;
      this.#v2.drop();
      const fixed = new Set(all.filter(({ discovery }) => discovery !== undefined).map(({ name }) => name));
      for (const [name, { made }] of this.#v3) {
        if (fixed.has(name) && !gotDescriptions) continue;
        this.#v3.delete(name);
        for (const each of made) each.drop();
      }
    }
    return all;
  }
}

interface CachedDocument {
  readonly document: Document;
  readonly made: readonly Lazy<Bytes>[];
}

/** Serializes one schema at a time to limit memory use. `path` is the schemas' location in the document. */
function writeDocument(head: Json, path: readonly string[], schemas: Schemas): Bytes {
  const open = path.map((name) => `${JSON.stringify(name)}:{`).join("");
  const parts = [utf8(`${JSON.stringify(head).slice(0, -1)},${open}`)];
  for (const [type, schema] of schemas) {
    parts.push(utf8(`${parts.length > 1 ? "," : ""}${JSON.stringify(type)}:${stringifyWithBigints(schema())}`));
  }
  parts.push(utf8("}".repeat(path.length + 1)));
  return concatBytes(parts);
}

function withDescriptions(schemas: Schemas, declarationOf: DeclarationOf | undefined): Schemas {
  if (declarationOf === undefined) return schemas;
  return new Map([...schemas].map(([type, make]) => [type, () => addSchemaDescriptions(type, make(), declarationOf)]));
}

/** Reparses a document. The tree is not cached: it is three times the size, and protobuf is rarely requested. */
function parse(bytes: Uint8Array): Json {
  const parsed: unknown = parseWithBigints(fromUtf8(bytes));
  return asRecord(parsed);
}

function pathsOf(all: readonly Section[], dialect: Dialect, { features }: ResourceCatalog): Json {
  const paths: Json = {};
  for (const { name, resources, discovery } of all) {
    if (discovery !== undefined) paths[`/${name}/`] = pathItem(name, { get: discovery }, dialect);
    for (const info of resources) Object.assign(paths, openApiPaths(info, dialect, features));
  }
  return paths;
}

/** Returns the schemas that `paths` refer to. @param customSchema returns a custom resource's OpenAPI v3 schema */
function schemasOf(
  all: readonly Section[],
  paths: Json,
  dialect: Dialect,
  catalog: ResourceCatalog,
  customSchema = (dynamic: DynamicResource) => dynamic.openApi(),
): Schemas {
  const roots = new Set(JSON.stringify(paths).matchAll(/"\$ref":"[^"]*\/([^"/]+)"/g).map(([, type = ""]) => type));
  if (all.some(({ discovery }) => discovery === undefined)) { for (const type of crdReferencedTypes) roots.add(type); }
  const schemas = new Map<string, () => Json>();
  for (const type of typeClosure(roots, catalog.features)) {
    schemas.set(type, () => openApiSchema(type, dialect, catalog.features));
  }
  for (const info of all.flatMap((it) => it.resources)) {
    const dynamic = catalog.dynamic(info.type);
    if (dynamic === undefined) continue;
    schemas.set(info.type, () => toOpenApiDialect(customSchema(dynamic), dialect));
    schemas.set(`${info.type}List`, () => customListSchema(info, dialect));
  }
  return schemas;
}
