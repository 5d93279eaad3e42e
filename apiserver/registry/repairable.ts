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
  return {
    ...strategy,
    validateUpdate(object, old) {
      try {
        return strategy.validateUpdate(object, old);
      } catch (error) {
        if (!(error instanceof TypeError) || !isInvalid(old)) throw error;
        const defaulted = structuredClone(old);
        strategy.setDefaults(defaulted);
        const isSame = equalJson({ ...object, metadata: null }, { ...defaulted, metadata: null });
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
