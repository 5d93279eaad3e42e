/** The variables of an AuthenticationConfiguration's expressions. @see apiserver pkg/authentication/cel */
import { compile } from "../../api/cel/compile.ts";
import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { any, bool, listOf, mapOf, sameType, string, structType } from "../../api/cel/types.ts";
import { fromJson, SchemaObject, StructValue, type Value } from "../../api/cel/values.ts";
import { asRecord, isRecord } from "../../api/json_value.ts";
import type { Features } from "../../api/versions/mod.ts";

const claims = mapOf(string, any);
const user = structType("kubernetes.UserInfo", {
  username: string,
  uid: string,
  groups: listOf(string),
  extra: mapOf(string, listOf(string)),
});

/** Returns why an expression does not compile. @param section the name of the field that holds its rule or mapping */
export function compilationProblem(expression: string, section: string, engine: ExpressionEngine): string | undefined {
  const variables = section === "userValidationRules" ? { user } : { claims };
  const { issues, type, constantProblem } = compile(expression, { variables }, engine);
  if (issues !== undefined) return `compilation failed: ${issues}`;
  if (section.endsWith("ValidationRules") && !sameType(type, bool)) return "must evaluate to bool";
  return constantProblem && `program instantiation failed: ${constantProblem}`;
}

/** Converts `claims` or `user`. As a struct, it has doubles for all numbers, and escaped names at every depth. */
export function variableValue(value: unknown, features: Features): Value {
  return features.has("jwtVariablesAreStructs") ? new StructValue(fieldsOf(value)) : fromJson(value);
}

function fieldsOf(value: unknown): [string, Value][] {
  return Object.entries(asRecord(value)).map(([name, field]) => [name, fieldValue(field)]);
}

function fieldValue(value: unknown): Value {
  if (Array.isArray(value)) return value.map(fieldValue);
  if (isRecord(value)) return new SchemaObject(fieldsOf(value));
  return typeof value === "number" ? value : fromJson(value);
}
