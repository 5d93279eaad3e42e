/** The selectors of DeviceClasses, ResourceClaims and their templates are compiled before they are stored. */
import { compile } from "../../api/cel/compile.ts";
import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { libraryType } from "../../api/cel/signatures.ts";
import { any, bool, fullNameOf, mapOf, string, structType, type Type, typeAt } from "../../api/cel/types.ts";
import { type FieldError, forbidden, internalError, invalid } from "../../api/field_errors.ts";
import type { CELDeviceSelector } from "../../api/gen/types.ts";
import { byteLength } from "../../api/go_text.ts";
import { textBytesMax } from "../../api/rules/devices.ts";
import { TypeWalk } from "../../api/rules/type_walk.ts";
import { limits } from "../limits.ts";
import type { Strategy } from "../registry/strategy.ts";
import { withExpressionValidation } from "./expressions.ts";
import type { Features } from "../../api/versions/mod.ts";

/** Returns a CEL map type keyed by domain, then by name, with the size limits of a ResourceSlice. */
function byDomain(value: Type): Type {
  const byName = { ...mapOf({ ...string, sizeMax: 32 }, value), sizeMax: 32 };
  return { ...mapOf({ ...string, sizeMax: 63 }, byName), sizeMax: 32 };
}

const attribute: Type = { ...any, sizeMax: 64 };

const fields = {
  driver: { ...string, sizeMax: 63 },
  attributes: byDomain(attribute),
  capacity: byDomain(libraryType("Quantity")),
};
const exclusiveDevice = structType("kubernetes.DRADevice", fields);
const device = structType("kubernetes.DRADevice", { ...fields, allowMultipleAllocations: { ...bool, sizeMax: 1 } });

function sizeAt([variable, ...steps]: readonly string[]): number | undefined {
  if (variable !== "device") return undefined;
  const isAttribute = typeAt(device, steps.slice(0, -1))?.params[1] === attribute;
  const type = typeAt(device, steps) ?? (isAttribute ? attribute : undefined);
  return type && (type.sizeMax ?? 0);
}

function selectorErrors(expression: string, path: string, engine: ExpressionEngine): FieldError[] {
  // The kind's validation already reports an expression that is too long.
  if (byteLength(expression) > textBytesMax) return [];
  const variables = { device: engine.features.has("DRAConsumableCapacity") ? device : exclusiveDevice };
  const environment = { variables, extensions: ["cel.bind"], sizeAt };
  const { issues, constantProblem, type, cost } = compile(expression, environment, engine);
  if (issues !== undefined) return [invalid(path, expression, `compilation failed: ${issues}`)];
  if (type.name !== "bool" && type.name !== "any") {
    return [invalid(path, expression, `must evaluate to bool or the unknown type, not ${fullNameOf(type)}`)];
  }
  if (constantProblem !== undefined) return [internalError(path, `program instantiation failed: ${constantProblem}`)];
  return cost > limits.celCallBudget ? [forbidden(path, "too complex, exceeds cost limit")] : [];
}

const selectors = new TypeWalk(["io.k8s.api.resource.v1.CELDeviceSelector"]);

export function deviceSelectorStrategy(base: Strategy, features: Features): Strategy {
  return withExpressionValidation((object, engine) =>
    selectors.find(object, base.info.type).flatMap(({ path, value }) =>
      selectorErrors((value as CELDeviceSelector).expression, `${path}.expression`, engine)
    )
  )(base, features);
}
