import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { validateMetaUpdate } from "../../api/rules/meta.ts";
import type { Strategy } from "./strategy.ts";

/**
 * The rules for updates take for granted that the stored object has its required fields. Where they throw for one that
 * does not, it may still change its metadata, and so lose its finalizers, or become a valid object.
 */
export function repairable(strategy: Strategy): Strategy {
  function isInvalid(object: KubeObject): boolean {
    try {
      return strategy.validateCreate(object).length > 0;
    } catch {
      return true;
    }
  }
  function withDefaults(object: KubeObject): KubeObject {
    const copy = structuredClone(object);
    strategy.setDefaults(copy);
    return copy;
  }
  return {
    ...strategy,
    validateUpdate(object, old) {
      try {
        const errors = strategy.validateUpdate(object, old);
        // A default that the stored object lacks is no change of an immutable field.
        return errors.length === 0 ? errors : strategy.validateUpdate(object, withDefaults(old));
      } catch (error) {
        if (!(error instanceof TypeError) || !isInvalid(old)) throw error;
        const isSame = equalJson({ ...object, metadata: null }, { ...withDefaults(old), metadata: null });
        return [...validateMetaUpdate(object.metadata, old.metadata), ...isSame ? [] : strategy.validateCreate(object)];
      }
    },
    warnings(object, old) {
      try {
        return strategy.warnings?.(object, old) ?? [];
      } catch (error) {
        if (!(error instanceof TypeError) || old === null || !isInvalid(old)) throw error;
        return [];
      }
    },
  };
}
