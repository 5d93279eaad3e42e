/** Helpers for raw apply configurations. Unlike decoded objects, these can contain and own `null`, `{}` and `[]`. */
import { formatGoValue } from "../go_text.ts";
import { isRecord, type Json, setOwnProperty } from "../json_value.ts";
import { formatPathElement } from "./field_set.ts";
import type { ApplyType } from "./types.ts";
import { childType, itemKey } from "./walk.ts";

/** Caps the length of the error message for large invalid inputs. */
const problemsMax = 100;

/** Lists the problems that keep `config` from being merged, in the words of upstream's structured-merge-diff. */
export function configProblems(config: unknown, type: ApplyType): string[] {
  const problems: string[] = [];
  check(config, type, "", (path, text) => void (problems.length < problemsMax && problems.push(`${path}: ${text}`)));
  return problems;
}

type Report = (path: string, text: string) => void;

function check(value: unknown, type: ApplyType, path: string, report: Report): void {
  if (value === null || value === undefined || type.kind === "untyped") return;
  if (type.kind === "scalar") {
    const problem = scalarProblem(value, type.of);
    if (problem !== null) report(path, problem);
  } else if (type.kind === "list") {
    if (Array.isArray(value)) checkList(value, type, path, report);
    else report(path, `expected list, got &{${formatGoValue(value)}}`);
  } else if (!isRecord(value)) report(path, `expected map, got &{${formatGoValue(value)}}`);
  else {
    for (const [name, inner] of Object.entries(value)) {
      const innerType = childType(type, name);
      if (innerType === undefined) return report(`${path}.${name}`, "field not declared in schema");
      check(inner, innerType, `${path}.${name}`, report);
    }
  }
}

function scalarProblem(value: unknown, expected: string | undefined): string | null {
  const actual = typeof value === "bigint" ? "number" : typeof value;
  if (expected === undefined || expected === actual) return null;
  if (expected === "any") return actual === "object" ? `expected any scalar, got &{${formatGoValue(value)}}` : null;
  if (expected === "boolean") return `expected boolean, got &{${formatGoValue(value)}}`;
  if (expected === "string") return `expected string, got &value.valueUnstructured{Value:${formatGoValue(value)}}`;
  const other = Array.isArray(value) ? "[]interface {}" : "map[string]interface {}";
  return `expected numeric (int or float), got ${actual === "string" ? actual : actual === "boolean" ? "bool" : other}`;
}

function checkList(list: readonly unknown[], type: ApplyType & { kind: "list" }, path: string, report: Report): void {
  const seen = new Set<string>();
  for (const [i, item] of list.entries()) {
    if (type.listType === "atomic") {
      check(item, type.of, `${path}[${i}]`, report);
      continue;
    }
    if (type.listType === "map" && !isRecord(item)) {
      const what = item === null ? "a null element" : "non-map elements";
      return report(path, `element ${i}: associative list with keys may not have ${what}`);
    }
    if (item === null) {
      return report(path, `element ${i}: associative list without keys has an element that's an explicit null`);
    }
    const key = formatPathElement(itemKey(type, item));
    if (seen.has(key)) report(path, `duplicate entries for key ${key}`);
    seen.add(key);
    check(item, type.of, path + key, report);
  }
}

/** Copies the nulls and empty collections that decoding dropped from `sent` back into `decoded`, in place. */
export function restoreEmptyValues(decoded: unknown, sent: unknown): void {
  if (Array.isArray(decoded) && Array.isArray(sent)) {
    for (const [i, item] of decoded.entries()) restoreEmptyValues(item, sent[i]);
  } else if (isRecord(decoded) && isRecord(sent)) {
    for (const [name, value] of Object.entries(sent)) {
      if (Object.hasOwn(decoded, name)) restoreEmptyValues(decoded[name], value);
      else if (typeof value === "object" && Object.keys(value ?? {}).length === 0) {
        setOwnProperty(decoded as Json, name, value);
      }
    }
  }
}
