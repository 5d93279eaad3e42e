import { type FieldError, invalid } from "../../api/field_errors.ts";
import { asRecord, equalJson, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { flowSchemas } from "../../api/resources.ts";
import type { Strategy } from "../registry/strategy.ts";
import { defaultLevels, defaultSchemas } from "./defaults.ts";

/** Refuses changes to the specs of `exempt` and `catch-all`, except to the shares of the exempt level. */
export function mandatoryFlowStrategy(strategy: Strategy): Strategy {
  const defaults = strategy.info === flowSchemas ? defaultSchemas : defaultLevels;
  function check(object: KubeObject): FieldError[] {
    const mandatoryDefault = defaults.find(({ name, mandatory }) => mandatory && name === object.metadata?.name);
    const spec = getPath(object, "spec");
    if (mandatoryDefault === undefined || equalJson(comparable(spec), comparable(mandatoryDefault.spec))) return [];
    return [invalid("spec", spec, `spec of '${mandatoryDefault.name}' must equal the fixed value`)];
  }
  return {
    ...strategy,
    validateCreate: (object) => [...strategy.validateCreate(object), ...check(object)],
    validateUpdate: (object, old) => [...strategy.validateUpdate(object, old), ...check(object)],
  };
}

function comparable(spec: unknown): unknown {
  return { ...asRecord(spec), exempt: null };
}
