/** Validates a CRD's `spec.versions`. */
import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { duplicate, type FieldError, fieldErrorText, invalid, required, tooMany } from "../../api/field_errors.ts";
import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinitionVersion as Version,
  CustomResourceSubresourceScale,
  JSONSchemaProps,
} from "../../api/gen/types.ts";
import { byteLength } from "../../api/go_text.ts";
import { goJsonTypeName } from "../../api/codec/typed.ts";
import { equalJson, isRecord } from "../../api/json_value.ts";
import { dns1035LabelProblems } from "../../api/names.ts";
import {
  duplicateDetector,
  each,
  validateEach,
  validateIfSet,
  validateRequired,
  validateRequiredFields,
} from "../../api/rules/common.ts";
import { customResourceDefinitions } from "../../api/resources.ts";
import { resolveFieldPath } from "./field_path.ts";
import { cannotHandleError } from "./codec.ts";
import { decodeNestedSchemas } from "./nested_schemas.ts";
import { allSchemas, compileSchema } from "./schema.ts";
import { schemaErrors, validateRootForStatusSubresource } from "./validate_schema.ts";
import { wasGiven } from "../../api/empty_fields.ts";

/** @param stored the versions before an update @throws ApiError 400 for a schema that cannot be decoded */
export function versionsErrors(
  versions: readonly Version[],
  stored: readonly Version[],
  engine: ExpressionEngine,
): FieldError[] {
  const before = new Map(stored.map((version) => [version.name, version]));
  // A new version is compared with the first old one, which it is usually a copy of.
  const storedSchema = ({ name }: Version) => (before.get(name) ?? stored[0])?.schema?.openAPIV3Schema;
  const isCommon = { schema: isShared(versions, "schema"), fields: isShared(versions, "selectableFields") };
  const listError = (text: string) => invalid("spec.versions", internalForm(versions), text);
  return [
    ...validateEach(versions, "spec.versions", (version, at) => [
      ...dns1035LabelErrors(version.name, `${at}.name`),
      ...each(deprecationProblems(version), `${at}.deprecationWarning`, version.deprecationWarning),
      ...version.schema?.openAPIV3Schema === undefined ? [required(`${at}.schema.openAPIV3Schema`)] : [],
    ]),
    ...validateIfSet(versions[0]?.name, "spec.version", dns1035LabelErrors),
    ...versions.map(({ name }) => name).some(duplicateDetector())
      ? [listError("must contain unique version names")]
      : [],
    ...versions.filter(({ storage }) => storage).length === 1
      ? []
      : [listError("must have exactly one version marked as storage version")],
    ...eachPart(
      versions,
      "schema",
      (version, path, users) => versionSchemaErrors(version, path, users, storedSchema(version), engine),
    ),
    ...eachPart(versions, "subresources", (it, path) => subresourceErrors(it, path, stored)),
    ...eachPart(
      versions,
      "additionalPrinterColumns",
      (it, path) => validateEach(it.additionalPrinterColumns, path, columnErrors),
    ),
    ...eachPart(versions, "selectableFields", (it, path) => selectableErrors(it, path, isCommon)),
  ];
}

/** Formats versions like upstream's internal type, omitting schemas and other potentially huge fields. */
function internalForm(versions: readonly Version[]): unknown {
  return versions.length === 0 ? null : versions.map((it) => ({
    Name: it.name,
    Served: it.served,
    Storage: it.storage,
    Deprecated: it.deprecated ?? false,
    DeprecationWarning: it.deprecationWarning ?? null,
    Schema: null,
    Subresources: null,
    AdditionalPrinterColumns: null,
    SelectableFields: null,
  }));
}

export function dns1035LabelErrors(name: string, path: string): FieldError[] {
  const problems = dns1035LabelProblems(name);
  return problems.length === 0 ? [] : [invalid(path, name, problems.join(","))];
}

function isShared(versions: readonly Version[], part: keyof Version): boolean {
  return versions.every((version) => equalJson(version[part], versions[0]?.[part]));
}

/** Checks one field of each version. If all versions share it, errors are reported once at its v1beta1 path. */
function eachPart(
  versions: readonly Version[],
  part: keyof Version,
  check: (version: Version, path: string, users: readonly Version[]) => FieldError[],
): FieldError[] {
  if (!isShared(versions, part)) {
    return validateEach(versions, "spec.versions", (it, at) => check(it, `${at}.${part}`, [it]));
  }
  return versions.slice(0, 1).flatMap((it) => check(it, `spec.${part === "schema" ? "validation" : part}`, versions));
}

/** Validates a version's schema, tolerating errors that the stored schema already has. */
function versionSchemaErrors(
  { schema: { openAPIV3Schema: schema } = {} }: Version,
  at: string,
  users: readonly Version[],
  before: JSONSchemaProps | undefined,
  engine: ExpressionEngine,
): FieldError[] {
  if (schema === undefined) return [];
  const path = `${at}.openAPIV3Schema`;
  const root = users.some(({ subresources }) => subresources?.status !== undefined)
    ? validateRootForStatusSubresource(schema, path)
    : [];
  // An empty `dependencies` is refused, though it leaves the decoded schema as it was.
  const addsDependencies = () =>
    allSchemas(schema, path).some(({ props }) => props.dependencies === undefined && wasGiven(props, "dependencies"));
  if (equalJson(before, schema) && !addsDependencies()) return root;
  const problem = decodeNestedSchemas(schema);
  if (problem !== undefined) throw cannotHandleError(customResourceDefinitions, problem);
  const errors = schemaErrors(schema, path, engine, root.length > 0);
  const isComparable = errors.length > 0 && before !== undefined && decodeNestedSchemas(before) === undefined;
  const oldErrors = new Set(isComparable ? schemaErrors(before, path, engine).map(fieldErrorText) : []);
  return [...root, ...errors.filter((error) => !oldErrors.has(fieldErrorText(error)))];
}

function deprecationProblems({ deprecated, deprecationWarning: text }: Version): string[] {
  if (text === undefined) return [];
  if (deprecated !== true) return ["can only be set for deprecated versions"];
  const unprintable = text.search(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u);
  const found = `non-printable character found at index ${byteLength(text.slice(0, unprintable))}`;
  return [
    ...byteLength(text) > 256 ? ["must be <= 256 characters long"] : [],
    ...text === "" ? ["must not be an empty string"] : [],
    ...unprintable >= 0 ? [`must only contain printable UTF-8 characters; ${found}`] : [],
  ];
}

function jsonPathErrors(text: string, path: string): FieldError[] {
  return text.startsWith(".") ? [] : [invalid(path, text, "must be a simple json path starting with .")];
}

function subresourceErrors({ subresources = {} }: Version, path: string, stored: readonly Version[]): FieldError[] {
  const { status = {}, scale } = subresources;
  // The codec accepts any JSON for `status`, so check its type here.
  if (!isRecord(status) && !stored.some((version) => equalJson(version.subresources?.status, status))) {
    const field =
      "CustomResourceSubresources.spec.versions.subresources.status of type v1.CustomResourceSubresourceStatus";
    throw cannotHandleError(
      customResourceDefinitions,
      `json: cannot unmarshal ${goJsonTypeName(status)} into Go struct field ${field}`,
    );
  }
  return scaleErrors(scale, `${path}.scale`);
}

function scaleErrors(scale: CustomResourceSubresourceScale | undefined, path: string): FieldError[] {
  if (scale === undefined) return [];
  const under = (prefix: RegExp, name: string) => (text: string, at: string) =>
    !text.startsWith(".") || prefix.test(text)
      ? jsonPathErrors(text, at)
      : [invalid(at, text, `should be a json path under ${name}`)];
  return [
    ...validateRequired(scale.specReplicasPath, `${path}.specReplicasPath`, under(/^\.spec\./, ".spec")),
    ...validateRequired(scale.statusReplicasPath, `${path}.statusReplicasPath`, under(/^\.status\./, ".status")),
    ...validateIfSet(
      scale.labelSelectorPath,
      `${path}.labelSelectorPath`,
      under(/^\.(spec|status)\./, "either .spec or .status"),
    ),
  ];
}

const columnTypes = ["boolean", "date", "integer", "number", "string"];
const columnFormats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

function columnErrors(column: CustomResourceColumnDefinition, path: string): FieldError[] {
  const oneOf = (values: readonly string[]) => (value: string, at: string) => {
    const text = `must be one of ${values.join(",")}`;
    return values.includes(value) ? [] : [value === "" ? required(at, text) : invalid(at, value, text)];
  };
  return [
    ...validateRequiredFields(column, path, "name"),
    ...oneOf(columnTypes)(column.type, `${path}.type`),
    ...validateIfSet(column.format, `${path}.format`, oneOf(columnFormats)),
    ...validateRequired(column.jsonPath, `${path}.JSONPath`, jsonPathErrors),
  ];
}

const selectableFieldsMax = 8;

/** @param isCommon whether all versions share the same schema, and the same selectable fields */
function selectableErrors(
  version: Version,
  path: string,
  isCommon: { schema: boolean; fields: boolean },
): FieldError[] {
  const props: JSONSchemaProps | undefined = version.schema?.openAPIV3Schema;
  if (version.selectableFields === undefined) return [];
  // Kubernetes requires the schema and the selectable fields to be both shared or both per version.
  if (props === undefined || isCommon.fields !== isCommon.schema) {
    const schemaName = isCommon.fields ? "validations.schema is" : "`version.schema.openAPIV3Schema` is not";
    return [invalid(path, "", `may only be set when ${schemaName} included`)];
  }
  if (decodeNestedSchemas(props) !== undefined) return [];
  const schema = compileSchema(props, null);
  const seen = new Set<string>();
  const errors = validateEach(
    version.selectableFields,
    path,
    ({ jsonPath }, item) =>
      validateRequired(jsonPath, `${item}.jsonPath`, (_, at) => {
        const found = resolveFieldPath(jsonPath, schema, false);
        if ("problem" in found) return [invalid(at, jsonPath, `is an invalid path: ${found.problem}`)];
        const notScalar = "must point to a field of type string, boolean or integer. " +
          "Enum string fields and strings with formats are allowed.";
        return [
          ...each(/^metadata($|[.[])/.test(found.path) ? ["must not point to fields in metadata"] : [], at, jsonPath),
          ...each(/^(string|boolean|integer)$/.test(found.schema?.type ?? "") ? [] : [notScalar], at, jsonPath),
          ...seen.size === seen.add(found.path).size ? [duplicate(at, jsonPath)] : [],
        ];
      }),
  );
  return seen.size > selectableFieldsMax ? [...errors, tooMany(path, seen.size, selectableFieldsMax)] : errors;
}
