/** Validates CRDs and custom resources with the apiserver's own code, without a cluster. */
import { ExpressionCache, type ExpressionEngine } from "../../api/cel/expressions.ts";
import { PatternError } from "../../api/cel/patterns.ts";
import { versionInfo } from "../../api/custom_resources.ts";
import type { FieldError } from "../../api/field_errors.ts";
import type { CustomResourceDefinition as Definition } from "../../api/gen/types.ts";
import { asRecord, clone } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import type { Features } from "../../api/versions/mod.ts";
import { customCodec } from "../../apiserver/crd/codec.ts";
import { setDefaults } from "../../apiserver/crd/default.ts";
import { decodeNestedSchemas } from "../../apiserver/crd/nested_schemas.ts";
import { compileSchema } from "../../apiserver/crd/schema.ts";
import { type CompiledVersion, compileVersion, permissiveSchema } from "../../apiserver/crd/source.ts";
import { validateDefinition } from "../../apiserver/crd/validate_definition.ts";
import { resourceValidation } from "../../apiserver/crd/validate_resource.ts";
import { namespaceOf, someOf } from "../objects/objects.ts";
import { unknownFieldOf } from "./api_rules.ts";

export interface CustomCheck {
  /** The reason why the API refuses the resource from any client. */
  readonly error?: string | undefined;
  /** The paths of the fields that only some clients get past the API: unknown ones, and nulls that they leave out. */
  readonly doubtfulFields: readonly string[];
}

type Version = Definition["spec"]["versions"][number];

/** Returns the version in which a CRD serves a resource of its kind, if it does. */
export function servedVersionOf({ spec }: Definition, { apiVersion }: KubeObject): Version | undefined {
  return spec.versions.find(({ name, served }) => served && apiVersion === `${spec.group}/${name}`);
}

/** A manifest may have a status with empty names, which the API ignores. */
export function infoOfVersion({ spec }: Definition, version: Version): ResourceInfo {
  return versionInfo({ spec }, version);
}

export class CustomRules {
  readonly #engine: ExpressionEngine;
  readonly #compiled = new Map<Version, CompiledVersion>();

  static async load(features: Features): Promise<CustomRules> {
    return new CustomRules(await new ExpressionCache(features).engine());
  }

  private constructor(engine: ExpressionEngine) {
    this.#engine = engine;
  }

  /** Returns why the API refuses a decoded CRD. @param old the cluster's CRD, which it updates */
  definitionError(given: Definition, old: Definition | undefined): string | undefined {
    const definition = withDecodedSchemas(given);
    const storage = definition.spec.versions.filter(({ storage }) => storage).map(({ name }) => name);
    definition.status = { storedVersions: [...new Set([...old?.status?.storedVersions ?? [], ...storage])] };
    try {
      return textOf(validateDefinition(definition, old && withDecodedSchemas(old), this.#engine));
    } catch (error) {
      if (error instanceof ApiError) return error.message;
      throw error;
    }
  }

  /** Checks a resource as a request to create it is checked, but for admission. */
  check(given: KubeObject, definition: Definition): CustomCheck {
    const version = servedVersionOf(definition, given);
    if (version === undefined) return { error: `its CRD does not serve ${given.apiVersion}`, doubtfulFields: [] };
    const info = infoOfVersion(definition, version);
    const compiled = this.#compiled.getOrInsertComputed(version, () => this.#compile(version));
    const codec = customCodec(info, () => compiled.schema);
    const rules = resourceValidation(
      () => compiled,
      info.namespaced,
      version.subresources?.scale,
      this.#engine.features,
    );
    function errorsOf(object: KubeObject): FieldError[] {
      const { namespace: _namespace, ...metadata } = object.metadata ?? {};
      object.metadata = { ...metadata, ...info.namespaced && { namespace: namespaceOf(given) } };
      if (info.subresources.includes("status")) delete asRecord(object)["status"];
      // An error without a field only says that the CEL rules were skipped.
      return rules.validateCreate(object).filter(({ field, message }) =>
        field !== "<nil>" || !/not checked/.test(message)
      );
    }
    try {
      const { object, warnings } = codec.decodeValue(given, "Warn");
      const error = textOf(errorsOf(object));
      // Server-side apply, which Helm 4 uses, keeps the nulls that other requests lose.
      const applied = codec.decodeApplied?.(asRecord(given), "result") ?? object;
      setDefaults(applied, compiled.schema);
      const nulls = error === undefined ? errorsOf(applied).map(({ field }) => field) : [];
      return { error, doubtfulFields: [...warnings.map(unknownFieldOf), ...nulls] };
    } catch (error) {
      if (error instanceof ApiError) return { error: "its metadata cannot be decoded", doubtfulFields: [] };
      if (error instanceof PatternError) return { error: "its CRD has an invalid pattern", doubtfulFields: [] };
      throw error;
    }
  }

  #compile({ schema }: Version): CompiledVersion {
    const props = clone(schema?.openAPIV3Schema ?? permissiveSchema);
    decodeNestedSchemas(props);
    return compileVersion(compileSchema(props, this.#engine.patterns), () => this.#engine);
  }
}

/** Returns a copy whose nested schemas are as the API stores them. */
export function withDecodedSchemas(given: Definition): Definition {
  const definition = clone(given);
  for (const { schema } of definition.spec.versions) {
    if (schema?.openAPIV3Schema !== undefined) decodeNestedSchemas(schema.openAPIV3Schema);
  }
  return definition;
}

/** The rest of a message quotes the field's value, which may be a password. */
function textOf(errors: readonly FieldError[]): string | undefined {
  const texts = errors.map(({ field, message }) => `${field === "<nil>" ? "" : `${field}: `}${message.split(":")[0]}`);
  return someOf([...new Set(texts)], 3) || undefined;
}
