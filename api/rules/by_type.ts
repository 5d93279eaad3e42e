/** Selectors, tolerations and conditions are validated by their type, wherever a kind's schema has one. */
import { duplicate, type FieldError, invalid, notSupported, required, tooLong } from "../field_errors.ts";
import type {
  Affinity,
  Condition,
  LabelSelector,
  NodeSelector,
  Toleration,
  TopologySelectorTerm,
} from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { record } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import type { KubeObject } from "../meta.ts";
import { elementType, type FieldSchema, type FieldType, schemaOf } from "../schema.ts";
import { nonNegative, qualifiedAt, unset } from "./common.ts";
import { validateAffinity, validateNodeSelector, validateTolerations } from "./placement.ts";

const core = "io.k8s.api.core.v1";
const meta = "io.k8s.apimachinery.pkg.apis.meta.v1";

/** The codec has seen to it that each value is of its type. */
type Check = (value: unknown, path: string) => FieldError[];

const checks: ReadonlyMap<string, Check> = new Map<string, Check>([
  [`${meta}.LabelSelector`, (value, path) => validateLabelSelector(value as LabelSelector, path)],
  [`${core}.NodeSelector`, (value, path) => validateNodeSelector(value as NodeSelector, path)],
  [`${core}.Affinity`, (value, path) => validateAffinity(value as Affinity, path)],
  [`${core}.TopologySelectorTerm`, (value, path) => validateTopologyTerm(value as TopologySelectorTerm, path)],
]);

/** For a whole list of the type. */
const listChecks: ReadonlyMap<string, Check> = new Map<string, Check>([
  [`${core}.Toleration`, (value, path) => validateTolerations(value as Toleration[], path)],
  [`${meta}.Condition`, (value, path) => validateConditions(value as Condition[], path)],
]);

/** Kubernetes takes anything in these, so manifests and controllers that work there may depend on it. */
const unchecked: ReadonlySet<string> = new Set([
  "io.k8s.api.autoscaling.v2.MetricIdentifier",
  `${core}.ServiceStatus`,
  "io.k8s.api.networking.v1.ServiceCIDRStatus",
]);

/** @param part `status`, or all other fields */
export function validateByType(type: string, object: KubeObject, part: "status" | "rest"): FieldError[] {
  // A pod's own rules reach all of its selectors, and pods are the hot path.
  if (type === `${core}.Pod`) return [];
  const fields = fieldsToCheck(type).filter(({ name }) => (name === "status") === (part === "status"));
  return fields.flatMap(({ name, type }) => checkValue(type, record(object)[name], name));
}

function checkValue(type: FieldType, value: unknown, path: string): FieldError[] {
  if (value === undefined || value === null) return [];
  if (type.kind === "list" && Array.isArray(value)) {
    const check = type.of.kind === "ref" ? listChecks.get(type.of.type) : undefined;
    return check?.(value, path) ?? value.flatMap((item, i) => checkValue(type.of, item, `${path}[${i}]`));
  }
  if (type.kind !== "ref") return [];
  return checks.get(type.type)?.(value, path) ??
    fieldsToCheck(type.type).flatMap(({ name, type }) => checkValue(type, record(value)[name], `${path}.${name}`));
}

/** A memo of a pure function of the generated schemas. */
const relevant = new Map<string, readonly FieldSchema[]>();

/** The fields below which there is something to check. */
function fieldsToCheck(type: string): readonly FieldSchema[] {
  const known = relevant.get(type);
  if (known !== undefined || unchecked.has(type)) return known ?? [];
  relevant.set(type, []); // ends the recursion of JSONSchemaProps
  const fields = [...schemaOf(type).fields.values()].filter((field) => {
    const inner = elementType(field.type);
    return inner.kind === "ref" &&
      (checks.has(inner.type) || listChecks.has(inner.type) || fieldsToCheck(inner.type).length > 0);
  });
  relevant.set(type, fields);
  return fields;
}

function validateTopologyTerm({ matchLabelExpressions = [] }: TopologySelectorTerm, path: string): FieldError[] {
  const repeats = (seen: Set<string>, value: string) => seen.size === seen.add(value).size;
  const keys = new Set<string>();
  return matchLabelExpressions.flatMap(({ key = "", values = [] }, i) => {
    const at = `${path}.matchLabelExpressions[${i}]`;
    const seen = new Set<string>();
    return [
      ...values.length === 0 ? [required(`${at}.values`)] : [],
      ...values.flatMap((value, j) => repeats(seen, value) ? [duplicate(`${at}.values[${j}]`, value)] : []),
      ...qualifiedAt(key, `${at}.key`),
      ...repeats(keys, key) ? [duplicate(`${at}.key`, key)] : [],
    ];
  });
}

const conditionStatuses = ["False", "True", "Unknown"];
const reasonPattern = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/;
const reasonBytesMax = 1024;
const messageBytesMax = 32 * 1024;

function validateConditions(conditions: readonly Condition[], path: string): FieldError[] {
  const seen = new Set<string>();
  return conditions.flatMap((condition, i) => {
    const { type = "", status = "", reason = "", message = "" } = condition;
    const at = `${path}[${i}]`;
    const errors = [
      ...seen.has(type) ? [duplicate(`${at}.type`, type)] : [],
      ...qualifiedAt(type, `${at}.type`),
      ...conditionStatuses.includes(status) ? [] : [notSupported(`${at}.status`, status, conditionStatuses)],
      ...nonNegative(condition.observedGeneration, `${at}.observedGeneration`),
    ];
    seen.add(type);
    if (unset(condition.lastTransitionTime)) errors.push(required(`${at}.lastTransitionTime`, "must be set"));
    if (reason === "") errors.push(required(`${at}.reason`, "must be set"));
    else if (!reasonPattern.test(reason)) {
      const detail = "must start with a letter, end with a letter, a digit or '_', and hold only those, ',' and ':'";
      errors.push(invalid(`${at}.reason`, reason, detail));
    }
    if (byteLength(reason) > reasonBytesMax) errors.push(tooLong(`${at}.reason`, reasonBytesMax));
    if (byteLength(message) > messageBytesMax) errors.push(tooLong(`${at}.message`, messageBytesMax));
    return errors;
  });
}
