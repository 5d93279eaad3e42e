import { stringifyWithBigints } from "../../api/codec/json.ts";
import { must } from "../../base/assert.ts";
import { utf8 } from "../../base/bytes.ts";
import type { ApplyType } from "../../api/apply/mod.ts";
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
  JSONSchemaProps,
} from "../../api/gen/types.ts";
import { equalJson, type Json } from "../../api/json_value.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import type { ExpressionCache, ExpressionEngine } from "../../api/cel/expressions.ts";
import { contentHash } from "../discovery/etag.ts";
import type { IdleEvictingCache, Lazy } from "../idle_cache.ts";
import { type CachedObject, parseCached } from "../watchcache/cached.ts";
import { applyTypeOfSchema } from "./apply_type.ts";
import { CompiledRules } from "./compile_rules.ts";
import { compileSchema, type PatternCompiler, type Schema } from "./schema.ts";
import type { Features } from "../../api/versions/mod.ts";

export interface CompiledVersion {
  readonly schema: Schema;
  readonly applyType: ApplyType;
  /** Requires a prior call to {@linkcode DefinitionSource.prepare}. */
  readonly rules: () => CompiledRules;
  /** Whether the schema has any regular expression or CEL rule. */
  readonly hasExpressions: boolean;
}

const apiVersionText =
  "APIVersion defines the versioned schema of this representation of an object. Servers should convert recognized " +
  "schemas to the latest internal value, and may reject unrecognized values.";
const kindText = "Kind is a string value representing the REST resource this object represents.";

/** The schema for a version that has none. It accepts any object. */
export const permissiveSchema = { type: "object", "x-kubernetes-preserve-unknown-fields": true } as const;

/** Keeps only a CRD's outline, because schemas are large. The rest is rebuilt on demand from the watch cache. */
export class DefinitionSource {
  #cached: CachedObject;
  #outline: CustomResourceDefinition;
  #engine: ExpressionEngine | null = null;
  #hashes: ReadonlyMap<string, string> | null = null;
  readonly #expressions: ExpressionCache;
  readonly #compiled: Lazy<ReadonlyMap<string, CompiledVersion>>;

  /** @param definition the parsed form of `cached`; its schemas are deleted in place */
  constructor(
    cached: CachedObject,
    definition: CustomResourceDefinition,
    { idle, expressions }: { readonly idle: IdleEvictingCache; readonly expressions: ExpressionCache },
  ) {
    this.#expressions = expressions;
    this.#cached = cached;
    this.#outline = withoutSchemas(definition);
    this.#compiled = idle.lazily(() => this.#compile());
  }

  get outline(): CustomResourceDefinition {
    return this.#outline;
  }

  get cached(): CachedObject {
    return this.#cached;
  }

  /** Replaces the CRD with a newer revision that has the same spec. */
  renew(cached: CachedObject, definition: CustomResourceDefinition): void {
    this.#cached = cached;
    this.#outline = withoutSchemas(definition);
  }

  find(version: string): CompiledVersion | undefined {
    return this.#compiled.get().get(version);
  }

  compiled(version: string): CompiledVersion {
    return must(this.find(version), "a served version is one of its definition's");
  }

  /** Loads the expression engine if validating `version` requires it. */
  async prepare(version: string): Promise<void> {
    if (this.#engine !== null || !this.compiled(version).hasExpressions) return;
    this.#engine = await this.#expressions.engine();
  }

  get features(): Features {
    return this.#expressions.features;
  }

  get engine(): ExpressionEngine {
    return must(this.#engine, "expressions are loaded before anything is validated");
  }

  openApi(info: ResourceInfo): Json {
    const version = this.#versions().find(({ name }) => name === info.version);
    return openApiOf(info, must(version, "a served version is one of its definition's"));
  }

  /** Returns a hash of the version's schema that is identical on every server. */
  openApiHash(version: string): string {
    this.#hashes ??= new Map(
      this.#versions().map(({ name, schema }) => [name, contentHash(utf8(stringifyWithBigints(schema ?? null)))]),
    );
    return this.#hashes.get(version) ?? "";
  }

  drop(): void {
    this.#compiled.drop();
  }

  #versions(): readonly CustomResourceDefinitionVersion[] {
    return parseCached<CustomResourceDefinition>(this.#cached).spec.versions;
  }

  /** Compiles the schemas of all versions. Versions with equal schemas share one result. */
  #compile(): ReadonlyMap<string, CompiledVersion> {
    const matchers: PatternCompiler = { compile: (pattern) => this.engine.patterns.compile(pattern) };
    const compiledSchemas: { readonly given: unknown; readonly compiled: CompiledVersion }[] = [];
    return new Map(
      this.#versions().map(({ name, schema }) => {
        const openApiSchema = schema?.openAPIV3Schema ?? permissiveSchema;
        const duplicate = compiledSchemas.find((each) => equalJson(each.given, openApiSchema));
        if (duplicate !== undefined) return [name, duplicate.compiled];
        const compiled = compileVersion(compileSchema(openApiSchema, matchers), () => this.engine);
        compiledSchemas.push({ given: openApiSchema, compiled });
        return [name, compiled];
      }),
    );
  }
}

export function compileVersion(schema: Schema, engine: () => ExpressionEngine): CompiledVersion {
  let applyType: ApplyType | undefined;
  let rules: CompiledRules | undefined;
  return {
    schema,
    get applyType() {
      return applyType ??= applyTypeOfSchema(schema);
    },
    rules: () => rules ??= new CompiledRules(schema, engine()),
    hasExpressions: hasExpressions(schema),
  };
}

function hasExpressions(schema: Schema): boolean {
  if (schema.matches !== null || schema.rules.length > 0) return true;
  for (const inner of schema.properties.values()) if (hasExpressions(inner)) return true;
  const { additional, items, not, allOf, anyOf, oneOf } = schema;
  return (additional !== null && additional !== true && hasExpressions(additional)) ||
    (items !== null && hasExpressions(items)) || (not !== null && hasExpressions(not)) ||
    [allOf, anyOf, oneOf].some((branches) => branches.some(hasExpressions));
}

/** Deletes the CRD's schemas, annotations and managed fields in place. */
function withoutSchemas(definition: CustomResourceDefinition): CustomResourceDefinition {
  for (const version of definition.spec.versions) delete version.schema;
  const { metadata } = definition;
  if (metadata !== undefined) {
    delete metadata.managedFields;
    delete metadata.annotations;
  }
  return definition;
}

/** Returns a CRD version's published OpenAPI schema, with apiVersion, kind and metadata added. */
function openApiOf(info: ResourceInfo, version: CustomResourceDefinitionVersion): Json {
  const { group, kind } = info;
  const gvk = { "x-kubernetes-group-version-kind": [{ group, version: info.version, kind }] };
  const schema = version.schema?.openAPIV3Schema;
  if (schema === undefined) return { type: "object", ...gvk };
  const own: JSONSchemaProps = { ...schema };
  if (own["x-kubernetes-preserve-unknown-fields"] === true && own.properties === undefined) {
    // Upstream publishes such a schema without properties, so that clients skip field validation.
    return { ...own, ...gvk };
  }
  const meta = { $ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta" };
  return {
    ...own,
    type: "object",
    properties: {
      apiVersion: { type: "string", description: apiVersionText },
      kind: { type: "string", description: kindText },
      metadata: { description: "Standard object's metadata.", allOf: [meta] },
      ...withoutMeta(own.properties),
    },
    ...gvk,
  };
}

function withoutMeta(properties: JSONSchemaProps["properties"]): Json {
  const { apiVersion: _apiVersion, kind: _kind, metadata: _metadata, ...own } = properties ?? {};
  return own;
}
