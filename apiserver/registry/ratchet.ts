import { type FieldError, fieldErrorText } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Strategy } from "./strategy.ts";

/** An update fails only for new errors, so invalid objects of earlier releases can still be updated and finalized. */
export function withValidationRatcheting(strategy: Strategy): Strategy {
  const { views = {} } = strategy;
  return {
    ...strategy,
    validateUpdate: ratchet(strategy.validateUpdate),
    validateStatusUpdate: ratchet(strategy.validateStatusUpdate),
    views: Object.fromEntries(
      Object.entries(views).map(([name, view]) => [name, { ...view, validate: ratchet(view.validate) }]),
    ),
  };
}

function ratchet(validate: Strategy["validateUpdate"]): (object: KubeObject, old: KubeObject) => FieldError[] {
  return (object, old) => {
    const errors = validate(object, old);
    if (errors.length === 0) return [];
    const oldErrors = new Set(validate(old, old).map(fieldErrorText));
    return errors.filter((error) => !oldErrors.has(fieldErrorText(error)));
  };
}
