import { ExpressionCache, type ExpressionEngine } from "../../api/cel/expressions.ts";
import type { CustomResourceDefinition, JSONSchemaProps } from "../../api/gen/types.ts";
import { quote } from "../../api/go_text.ts";
import type { KubeObject } from "../../api/meta.ts";
import { dedupeErrors } from "../../api/rules/generic.ts";
import { must } from "../../base/assert.ts";
import type { Clock } from "../../platform/mod.ts";
import type { Strategy } from "../registry/strategy.ts";
import { beginDeletion } from "./clean_up.ts";
import { decodeNestedSchemas } from "./nested_schemas.ts";
import { allSchemas } from "./schema.ts";
import { isKnownFormat } from "./validate.ts";
import { namesErrors, validateDefinition } from "./validate_definition.ts";
import type { Features } from "../../api/versions/mod.ts";

// The cast is safe because the codec has checked the object against the CRD schema.
const asDefinition = (object: KubeObject): CustomResourceDefinition => object as CustomResourceDefinition;

/** Extends the base strategy with CRD-specific defaulting, validation and deletion. */
export function definitionStrategy(base: Strategy, features: Features, clock: Clock): Strategy {
  const expressions = new ExpressionCache(features);
  let engine: ExpressionEngine | null = null;
  const ownErrors = (object: KubeObject, old?: KubeObject) =>
    validateDefinition(
      asDefinition(object),
      old && asDefinition(old),
      must(engine, "a strategy is prepared before a write"),
    );
  function setDefaults(object: KubeObject): void {
    base.setDefaults(object);
    schemasOf(object).forEach(decodeNestedSchemas);
  }
  return {
    ...base,
    prepare: async () => void (engine ??= await expressions.engine()),
    setDefaults,
    upgradeStored: setDefaults,
    prepareForDelete: (object) => beginDeletion(asDefinition(object), clock.now()),
    prepareForUpdate(object, old) {
      base.prepareForUpdate(object, old);
      rememberStorage(asDefinition(object));
    },
    validateCreate: (object) => dedupeErrors([...base.validateCreate(object), ...ownErrors(object)]),
    validateUpdate: (object, old) => dedupeErrors([...base.validateUpdate(object, old), ...ownErrors(object, old)]),
    validateStatusUpdate: (object, old) => [
      ...base.validateStatusUpdate(object, old),
      ...namesErrors(asDefinition(object).status?.acceptedNames ?? {}, "status.acceptedNames"),
    ],
    warnings(object, old) {
      if (!features.has("crdWarnsOfUnknownFormats")) return [];
      const formats = unknownFormats(object, features);
      const added = formats.size === 0 || old === null ? formats : formats.difference(unknownFormats(old, features));
      return [...added].map((format) => `unrecognized format ${quote(format)}`);
    },
  };
}

function schemasOf(object: KubeObject): JSONSchemaProps[] {
  return asDefinition(object).spec.versions.flatMap(({ schema }) => schema?.openAPIV3Schema ?? []);
}

function unknownFormats(object: KubeObject, features: Features): Set<string> {
  const nodes = schemasOf(object).flatMap((schema) => allSchemas(schema, ""));
  const isExempt = (type: string) => type !== "string" && !features.has("crdChecksNumberFormats");
  return new Set(
    nodes.flatMap(({ props: { type = "", format } }) =>
      typeof format !== "string" || isKnownFormat(type, format, features) || isExempt(type) ? [] : [format]
    ),
  );
}

/** Adds the storage version to `status.storedVersions`, where it stays until its objects are migrated. */
function rememberStorage(definition: CustomResourceDefinition): void {
  const storage = definition.spec.versions.find((version) => version.storage)?.name;
  const status = definition.status ?? {};
  const stored = status.storedVersions ?? [];
  if (storage === undefined || stored.includes(storage)) return;
  definition.status = { ...status, storedVersions: [...stored, storage] };
}
