import { isRecord } from "../../api/json_value.ts";

type Step =
  | { readonly kind: "field"; readonly name: string }
  | { readonly kind: "index"; readonly index: number }
  | { readonly kind: "all" }
  | { readonly kind: "slice"; readonly from: number; readonly to: number }
  /** Recursive descent (`..`): the value and all its descendants. */
  | { readonly kind: "descend" }
  /** Selects items whose `path` satisfies `operator value`, or merely exists if there is no operator. */
  | { readonly kind: "filter"; readonly path: JsonPath; readonly operator: string; readonly value: unknown };

/** Far longer than any real path, but short enough to bound regular expression backtracking. */
const lengthMax = 1024;

export type JsonPath = readonly Step[];

export class JsonPathError extends Error {
  override readonly name = "JsonPathError";
}

/**
 * Parses the JSONPath subset used by printer columns, scale and selectable fields: `.spec.replicas`, `.a['b\.c']`,
 * `.list[0].x`, `.list[*].x`, `.conditions[?(@.type=="Ready")].status`. @throws JsonPathError
 */
export function parseJsonPath(text: string): JsonPath {
  if (text.length > lengthMax) throw new JsonPathError(`longer than ${lengthMax} characters`);
  const steps: Step[] = [];
  let at = text.startsWith("$") ? 1 : 0;
  while (at < text.length) {
    if (text[at] === ".") {
      const end = fieldEnd(text, at + 1);
      const name = text.slice(at + 1, end).replaceAll("\\", "");
      if (name === "*") steps.push({ kind: "all" });
      else if (name !== "") steps.push({ kind: "field", name });
      else if (text[end] === ".") steps.push({ kind: "descend" });
      at = end;
    } else if (text[at] === "[") {
      const end = bracketEnd(text, at);
      steps.push(bracket(text.slice(at + 1, end)));
      at = end + 1;
    } else {
      throw new JsonPathError(`unrecognized character in action: ${JSON.stringify(text[at])}`);
    }
  }
  if (steps.filter(({ kind }) => kind === "descend").length > 1) throw new JsonPathError("more than one descent");
  return steps;
}

/** Returns undefined for an unparsable path. Kubernetes stores any path that starts with a dot. */
export function tryJsonPath(text: string): JsonPath | undefined {
  try {
    return parseJsonPath(text);
  } catch (error) {
    if (error instanceof JsonPathError) return undefined;
    throw error;
  }
}

function fieldEnd(text: string, from: number): number {
  let at = from;
  while (at < text.length && text[at] !== "." && text[at] !== "[") at += text[at] === "\\" ? 2 : 1;
  return Math.min(at, text.length);
}

function bracketEnd(text: string, from: number): number {
  let quote = "";
  for (let at = from + 1; at < text.length; at++) {
    const char = text[at] as string;
    if (quote !== "") {
      if (char === "\\") at++;
      else if (char === quote) quote = "";
    } else if (char === "'" || char === '"') {
      quote = char;
    } else if (char === "]") {
      return at;
    }
  }
  throw new JsonPathError("unterminated array");
}

function bracket(inner: string): Step {
  if (inner === "*") return { kind: "all" };
  if (/^-?\d+$/.test(inner)) return { kind: "index", index: Number(inner) };
  const quoted = /^(['"])(.*)\1$/.exec(inner);
  if (quoted !== null) return { kind: "field", name: (quoted[2] as string).replaceAll("\\", "") };
  const [slice, from, to] = /^(-?\d+)?:(-?\d+)?$/.exec(inner) ?? [];
  if (slice !== undefined) return { kind: "slice", from: Number(from ?? 0), to: Number(to ?? Infinity) };
  const [filter, path = "", operator = "", given = ""] = /^\?\(\s*@([^=!<>]*)(?:([=!]=|[<>]=?)(.*))?\)$/.exec(inner) ??
    [];
  if (filter === undefined) throw new JsonPathError(`invalid array index ${inner}`);
  const literal = given.trim();
  const text = /^(['"])(.*)\1$/.exec(literal);
  const value = text === null ? plainLiteral(literal) : text[2];
  return { kind: "filter", path: parseJsonPath(path.trim()), operator, value };
}

function plainLiteral(literal: string): unknown {
  if (literal === "true" || literal === "false") return literal === "true";
  const number = Number(literal);
  return Number.isNaN(number) ? literal : number;
}

export function findAll(path: JsonPath, value: unknown): unknown[] {
  let found: unknown[] = [value];
  for (const step of path) found = found.flatMap((each) => applyStep(step, each));
  return found;
}

export function findFirst(path: JsonPath | undefined, value: unknown): unknown {
  return path && findAll(path, value)[0];
}

function applyStep(step: Step, value: unknown): unknown[] {
  switch (step.kind) {
    case "field":
      return isRecord(value) && Object.hasOwn(value, step.name) ? [value[step.name]] : [];
    case "index": {
      const item = Array.isArray(value) ? value.at(step.index) : undefined;
      return item === undefined ? [] : [item];
    }
    case "all":
      return Array.isArray(value) ? value : isRecord(value) ? Object.values(value) : [];
    case "slice":
      return Array.isArray(value) ? value.slice(step.from, step.to) : [];
    case "descend":
      return [value, ...applyStep({ kind: "all" }, value).flatMap((inner) => applyStep(step, inner))];
    case "filter":
      return Array.isArray(value)
        ? value.filter((item) => matchesFilter(findFirst(step.path, item), step.operator, step.value))
        : [];
  }
}

function matchesFilter(found: unknown, operator: string, wanted: unknown): boolean {
  if (found === undefined || operator === "") return found !== undefined;
  if (typeof found !== typeof wanted) return false;
  if (operator === "!=" || found === wanted) return operator === "!=" ? found !== wanted : operator.endsWith("=");
  const isLess = typeof found === "number" ? found < Number(wanted) : String(found) < String(wanted);
  return operator.startsWith(isLess ? "<" : ">");
}

/** Splits a scale subresource path into field names. */
export function scaleFieldNames(text: string): string[] {
  const steps = tryJsonPath(text);
  const names = steps?.flatMap((step) => step.kind === "field" ? [step.name] : []) ?? [];
  return names.length === steps?.length ? names : text.slice(1).split(".");
}
