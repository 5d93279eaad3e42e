import { decodeValue } from "../../api/codec/mod.ts";
import { type FieldError, invalidWithoutValue } from "../../api/field_errors.ts";
import { convertToVersion, type Kind } from "../../api/kinds/kind.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { validateByType } from "../../api/rules/by_type.ts";
import type { RuleContext } from "../../api/rules/types.ts";
import { dropGatedFields } from "../../api/rules/gated_fields.ts";
import { fieldsOf } from "../../api/rules/generic.ts";
import { schemaOf, typeAt } from "../../api/schema.ts";
import { deprecationOf } from "../../api/versions/apis.ts";
import type { Features } from "../../api/versions/mod.ts";
import { normalizeZeros } from "../../api/zero_values.ts";
import { decodeRequest } from "../request_body.ts";
import type { ObjectCodec, Strategy } from "./strategy.ts";

function typedCodec({ group, version, kind, type }: ResourceInfo, at: Features): ObjectCodec {
  const expect = { group, version, kind };
  return {
    decode: (body, contentType, fieldValidation) =>
      decodeRequest<KubeObject>(body, contentType, type, { fieldValidation, expect, at }),
    decodeValue: (value, fieldValidation) => decodeValue<KubeObject>(value, type, { fieldValidation, expect, at }),
  };
}

/**
 * Builds a built-in kind's strategy, but for its cache, so that it can also check objects that are not stored.
 * @param versions all versions of the resource, including this one
 */
export function kindStrategy(
  { info, rules, ...kind }: Kind,
  { versions, context, features }: {
    readonly versions: readonly Kind[];
    readonly context: () => RuleContext;
    readonly features: Features;
  },
): Omit<Strategy, "cache"> {
  const { prepareForApproval, validateApproval } = rules;
  const statusType = schemaOf(info.type, features).fields.has("status") ? typeAt(info.type, "status")?.name : undefined;
  const writesStatus = kind.statusProtectedBy !== undefined && !features.has(kind.statusProtectedBy);
  /** Runs the kind's validation, and the overlapping type-based validation only if that passes. */
  function orByType(validate: () => FieldError[], object: KubeObject, part: "status" | "rest"): FieldError[] {
    try {
      const own = validate();
      return own.length > 0 ? own : validateByType(info.type, object, part);
    } catch (error) {
      // Rules spread error lists into call arguments, which overflows the stack at about 100,000 errors.
      if (error instanceof RangeError && /call stack/.test(error.message)) {
        return [invalidWithoutValue(part === "status" ? "status" : "spec", "has too many errors to list")];
      }
      throw error;
    }
  }
  function setDefaults(object: KubeObject): void {
    normalizeZeros(object, info.type);
    rules.setDefaults(object, features);
  }
  /** Fills in Go's zero values for the status, which the prepare step has reset. */
  function normalizeStatus(object: KubeObject): void {
    if (statusType !== undefined) normalizeZeros(fieldsOf(object)["status"] ??= {}, statusType);
  }
  return {
    info,
    codec: typedCodec(info, features),
    schemaVersion: features,
    writesStatus,
    printer: kind.printerOf?.(features) ?? kind.printer,
    createsOnUpdate: kind.createsOnUpdate,
    updatesUnconditionally: kind.updatesUnconditionally,
    returnsDeleted: kind.returnsDeleted,
    ...(kind.orphans === undefined ? {} : { orphans: kind.orphans }),
    deprecation: deprecationOf(features, info),
    ...(kind.unowned === undefined ? {} : { unowned: kind.unowned }),
    warnings: (next, old) => kind.warnings(next, old, features),
    statusWarnings: kind.statusWarnings,
    ...(rules.views === undefined ? {} : { views: rules.views(features) }),
    setDefaults,
    upgradeStored: setDefaults,
    prepareForCreate(object) {
      dropGatedFields(info.type, object, null, features);
      const { status } = fieldsOf(object);
      rules.prepareForCreate(object, context());
      if (writesStatus) fieldsOf(object)["status"] = status;
      normalizeStatus(object);
    },
    prepareForUpdate(object, old) {
      dropGatedFields(info.type, object, old, features);
      const { status } = fieldsOf(object);
      rules.prepareForUpdate(object, old, context());
      if (writesStatus) fieldsOf(object)["status"] = status;
    },
    prepareForStatusUpdate: (object, old) => rules.prepareForStatusUpdate(object, old, context()),
    dropGatedStatus: (object, old) => dropGatedFields(info.type, object, old, features),
    validateCreate: (object) => orByType(() => rules.validate(object, context()), object, "rest"),
    validateUpdate: (object, old) => orByType(() => rules.validateUpdate(object, old, context()), object, "rest"),
    validateStatusUpdate: (object, old) =>
      orByType(() => rules.validateStatusUpdate(object, old, context()), object, "status"),
    ...(prepareForApproval === undefined || validateApproval === undefined ? {} : {
      prepareForApproval: (object, old) => prepareForApproval(object, old, context()),
      validateApproval: (object, old) => validateApproval(object, old, context()),
    }),
    ...(versions.length < 2
      ? {}
      : { convertTo: (object, apiVersion) => Promise.resolve(convertToVersion(versions, object, apiVersion)) }),
  };
}
