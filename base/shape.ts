/** Checks of untyped values, such as a JSON file's or a JavaScript caller's, whose messages name the field. */
import { closestSpelling } from "./values/names.ts";

/**
 * Returns what is wrong with a value, or null.
 * @param path the value's name in messages, or "" for the root @param mode `strict` also refuses unknown fields
 */
export type Shape = (value: unknown, path: string, mode?: "strict") => string | null;

const shownLengthMax = 60;

/** @param expected completes the sentence "It must be ..." */
export function satisfying(expected: string, test: (value: unknown) => boolean): Shape {
  return (value, path) => {
    if (test(value)) return null;
    if (value === undefined) return `${path || "it"} is missing`;
    const shown = typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
    return `${path || "it"} must be ${expected}, not ${shown.slice(0, shownLengthMax)}`;
  };
}

export const text: Shape = satisfying("a string", (value) => typeof value === "string");
export const boolean: Shape = satisfying("true or false", (value) => typeof value === "boolean");
export const number: Shape = satisfying("a number", Number.isFinite);
export const count: Shape = satisfying("a whole number", (value) => Number.isSafeInteger(value) && Number(value) >= 0);
export const callback: Shape = satisfying("a function", (value) => typeof value === "function");

export function between(min: number, max: number): Shape {
  const isBetween = (value: unknown) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return satisfying(`a whole number from ${min} to ${max}`, isBetween);
}

export function oneOf(choices: readonly unknown[]): Shape {
  return satisfying(choices.map((each) => JSON.stringify(each)).join(" or "), (value) => choices.includes(value));
}

export function orNull(shape: Shape): Shape {
  return (value, path, mode) => value === null ? null : shape(value, path, mode);
}

const anyList = satisfying("a list", Array.isArray);
export const anyObject: Shape = satisfying(
  "an object",
  (value) => typeof value === "object" && value !== null && !Array.isArray(value),
);

function firstProblem<T>(items: Iterable<T>, check: (item: T) => string | null): string | null {
  for (const item of items) {
    const problem = check(item);
    if (problem !== null) return problem;
  }
  return null;
}

function fieldPath(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

export function list(item: Shape): Shape {
  return (value, path, mode) =>
    Array.isArray(value)
      ? firstProblem(value.entries(), ([i, each]) => item(each, `${path}[${i}]`, mode))
      : anyList(value, path);
}

export function map(item: Shape): Shape {
  return (value, path, mode) =>
    anyObject(value, path) ??
      firstProblem(Object.entries(Object(value)), ([name, each]) => item(each, fieldPath(path, name), mode));
}

type RequiredKeys<T> = { [Key in keyof T]-?: undefined extends T[Key] ? never : Key }[keyof T];
type Shapes<Key extends PropertyKey> = { readonly [Each in Key]: Shape };

/** The compiler demands a shape for every field of `T`, so that a new field cannot go unchecked. */
export function object<T = Record<string, unknown>>(
  required: Shapes<RequiredKeys<T>>,
  optional: Shapes<Exclude<keyof T, RequiredKeys<T>>>,
): Shape {
  const shapes = new Map(Object.entries<Shape>({ ...required, ...optional }));
  return (value, path, mode) => {
    const fields: Record<string, unknown> = Object(value);
    const names = Object.keys(fields).filter((name) => fields[name] !== undefined);
    return anyObject(value, path) ?? firstProblem(new Set([...names, ...Object.keys(required)]), (name) => {
      const shape = shapes.get(name);
      if (shape !== undefined) return shape(fields[name], fieldPath(path, name), mode);
      if (mode !== "strict") return null;
      const suggestion = closestSpelling(name, [...shapes.keys()]);
      return `${fieldPath(path, name)} is unknown${suggestion === null ? "" : `; did you mean ${suggestion}?`}`;
    });
  };
}

/** Checks an object by the shape that the value of its field `tag` selects. */
export function tagged(tag: string, shapes: Readonly<Record<string, Shape>>): Shape {
  return (value, path, mode) => {
    const { [tag]: name, ...fields } = Object(value);
    return anyObject(value, path) ?? oneOf(Object.keys(shapes))(name, fieldPath(path, tag)) ??
      shapes[name]?.(fields, path, mode) ?? null;
  };
}
