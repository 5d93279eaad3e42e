import { type FieldError, fieldErrorText } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Strategy } from "./strategy.ts";

/**
 * Validation ratchet. An earlier release may have stored an object that today's rules refuse. It can still change in
 * its other fields and lose its finalizers: an update fails only for errors that leaving the object as it is would not
 * have too.
 */
export function ratcheted(strategy: Strategy): Strategy {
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
    const known = new Set(validate(old, old).map(fieldErrorText));
    return errors.filter((error) => !known.has(fieldErrorText(error)));
  };
}
