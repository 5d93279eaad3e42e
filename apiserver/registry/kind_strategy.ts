import { decodeValue } from "../../api/codec/mod.ts";
import { type FieldError, fieldErrorText } from "../../api/field_errors.ts";
import { convertBetween, type Kind } from "../../api/kinds/kind.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { validateByType } from "../../api/rules/by_type.ts";
import type { RuleContext } from "../../api/rules/types.ts";
import { dropZeros, hasZeros } from "../../api/zero_values.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { decodeRequest } from "../request_body.ts";
import type { ObjectCodec, Strategy } from "./strategy.ts";

/** By the schema of a type that is compiled in. */
function typedCodec({ group, version, kind, type }: ResourceInfo): ObjectCodec {
  const expect = { group, version, kind };
  return {
    decode: (body, contentType, fieldValidation) =>
      decodeRequest<KubeObject>(body, contentType, type, { fieldValidation, expect }),
    decodeValue: (value, fieldValidation) => decodeValue<KubeObject>(value, type, { fieldValidation, expect }),
  };
}

/** @param versions all kinds of the same resource, this one among them @param context of now */
export function kindStrategy(
  { info, rules, ...kind }: Kind,
  { cache, versions, context }: {
    readonly cache: ResourceCache;
    readonly versions: readonly Kind[];
    readonly context: () => RuleContext;
  },
): Strategy {
  const { prepareForApproval, validateApproval } = rules;
  /** What a laxer release has stored must still be able to change, and to lose its finalizers. */
  function newErrors(object: KubeObject, old: KubeObject): FieldError[] {
    const errors = rules.validateUpdate(object, old, context());
    if (errors.length === 0) return errors;
    const known = new Set(rules.validate(old, context()).map(fieldErrorText));
    const unchanged = new Set(rules.validateUpdate(old, old, context()).map(fieldErrorText)).intersection(known);
    return errors.filter((error) => !unchanged.has(fieldErrorText(error)));
  }
  /** The kind's own rules come first: they overlap with those by type. What `old` already had wrong is let through. */
  function orByType(own: FieldError[], object: KubeObject, part: "status" | "rest", old?: KubeObject): FieldError[] {
    if (own.length > 0) return own;
    const errors = validateByType(info.type, object, part);
    if (errors.length === 0 || old === undefined) return errors;
    const known = new Set(validateByType(info.type, old, part).map(fieldErrorText));
    return errors.filter((error) => !known.has(fieldErrorText(error)));
  }
  return {
    info,
    cache,
    codec: typedCodec(info),
    printer: kind.printer,
    createsOnUpdate: kind.createsOnUpdate,
    updatesUnconditionally: kind.updatesUnconditionally,
    returnsDeleted: kind.returnsDeleted,
    ...(kind.orphans === undefined ? {} : { orphans: kind.orphans }),
    ...(kind.deprecated === "" ? {} : { warning: kind.deprecated }),
    warnings: kind.warnings,
    ...(rules.views === undefined ? {} : { views: rules.views }),
    setDefaults: (object) => rules.setDefaults(object),
    prepareForCreate(object) {
      dropZeros(object, info.type);
      rules.prepareForCreate(object, context());
    },
    prepareForUpdate(object, old) {
      // What an earlier release stored with its zeros keeps them: losing them would be a change, and roll out.
      if (hasZeros(object, info.type) && !hasZeros(old, info.type)) dropZeros(object, info.type);
      rules.prepareForUpdate(object, old, context());
    },
    prepareForStatusUpdate: (object, old) => rules.prepareForStatusUpdate(object, old, context()),
    validateCreate: (object) => orByType(rules.validate(object, context()), object, "rest"),
    validateUpdate: (object, old) => orByType(newErrors(object, old), object, "rest", old),
    validateStatusUpdate: (object, old) =>
      orByType(rules.validateStatusUpdate(object, old, context()), object, "status", old),
    ...(prepareForApproval === undefined || validateApproval === undefined ? {} : {
      prepareForApproval: (object, old) => prepareForApproval(object, old, context()),
      validateApproval: (object, old) => validateApproval(object, old, context()),
    }),
    ...(versions.length < 2
      ? {}
      : { convertTo: (object, apiVersion) => Promise.resolve(convertBetween(versions, object, apiVersion)) }),
  };
}
