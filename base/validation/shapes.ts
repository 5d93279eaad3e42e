/**
 * Describes what a document must look like. A shape checks both a file's text, which it parses, and a typed value, such
 * as a program's options or a JSON file that Sauropod wrote, in which `"3"` is no number.
 */
import {
  parseBoolean,
  parseChoice,
  parseIntegerBetween,
  parseWholeNumber,
  trimSpaceAndQuotes,
  ValueError,
} from "../values/mod.ts";
import { type DocumentNode, fieldOf, treeOfValue } from "./document.ts";
import { ConfigReader, type ReaderOptions } from "./reader.ts";

/** Reads a subtree, and reports its problems to `reader`. It returns undefined if the subtree is invalid or empty. */
export type Shape<T = unknown> = (tree: DocumentNode, reader: ConfigReader) => T | undefined;
type Shapes<T> = { readonly [Name in keyof T]: Shape<T[Name]> };

/** Returns the first thing that is wrong with a typed value, or null. */
export function problemOf(shape: Shape, value: unknown, options?: ReaderOptions): string | null {
  const reader = new ConfigReader(options);
  shape(treeOfValue(value), reader);
  return reader.problems[0] ?? null;
}

/** Reads a file's scalar. @param parse throws ValueError for a text that it refuses */
export function parsed<T>(parse: (text: string) => T): Shape<T> {
  return (tree, reader) => reader.value(tree, parse);
}

/** Checks a typed value. @param expected completes the sentence "It must be ..." */
export function satisfying<T>(expected: string, test: (value: unknown) => boolean): Shape<T> {
  // The cast is safe, because the value has passed the test.
  return (tree, reader) => test(tree.typed?.value) ? tree.typed?.value as T : void reader.refuseType(tree, expected);
}

function scalar<T>(expected: string, test: (value: unknown) => boolean, parse: (text: string) => T): Shape<T> {
  const ofValue = satisfying<T>(expected, test);
  return (tree, reader) => tree.typed ? ofValue(tree, reader) : reader.value(tree, parse);
}

export const text: Shape<string> = scalar("a string", (value) => typeof value === "string", trimSpaceAndQuotes);
export const boolean: Shape<boolean> = scalar("true or false", (value) => typeof value === "boolean", parseBoolean);
export const count: Shape<number> = scalar(
  "a whole number",
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
  parseWholeNumber,
);
export const number: Shape<number> = satisfying("a number", Number.isFinite);
export const callback: Shape = satisfying("a function", (value) => typeof value === "function");
export const ignored: Shape<never> = () => undefined;
export const anyObject: Shape = (tree, reader) => void reader.fields(tree, {}, () => {});

export function between(min: number, max: number): Shape<number> {
  return scalar(
    `a whole number from ${min} to ${max}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    (text) => parseIntegerBetween(text, min, max),
  );
}

export function oneOf<const T extends string>(choices: readonly T[]): Shape<T> {
  return scalar(
    choices.map((each) => JSON.stringify(each)).join(" or "),
    (value) => choices.some((each) => each === value),
    (text) => parseChoice(choices, text),
  );
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return (tree, reader) => tree.typed?.value === null ? null : shape(tree, reader);
}

export function list<T>(item: Shape<T>): Shape<T[]> {
  return (tree, reader) => reader.items(tree).map((each) => item(each, reader)).filter((each) => each !== undefined);
}

/** Reads a mapping whose names are free. */
export function map<T>(item: Shape<T>): Shape<Map<string, T>> {
  return (tree, reader) => {
    if (tree.kind !== "mapping") return void (tree.typed ? anyObject(tree, reader) : reader.texts(tree));
    const found = new Map<string, T>();
    for (const [name, each] of tree.entries) {
      const value = item(each, reader);
      if (value !== undefined) found.set(name, value);
    }
    return found;
  };
}

/** Reads a mapping. Its result has only the fields that were given. */
export function object<Required, Optional>(
  required: Shapes<Required>,
  optional: Shapes<Optional>,
): Shape<Required & Partial<Optional>> {
  const shapes = Object.entries<Shape>({ ...required, ...optional });
  return (tree, reader) => {
    const found = new Map<string, unknown>();
    const problems = reader.problems.length;
    const handlers = shapes.map((
      [name, shape],
    ) => [name, (each: DocumentNode) => found.set(name, shape(each, reader))]);
    reader.fields(tree, Object.fromEntries(handlers));
    if (reader.problems.length > problems) return undefined;
    // A file's field may be present and empty, whereas a typed value's shape has refused that.
    const missing = Object.keys(required).filter((name) =>
      tree.typed ? !found.has(name) : found.get(name) === undefined
    );
    if (missing.length > 0) return void reader.refuseMissing(tree, missing);
    // The cast is safe, because each value came from its field's shape.
    return Object.fromEntries([...found].filter(([, each]) => each !== undefined)) as Required & Partial<Optional>;
  };
}

type RequiredKeys<T> = { [Key in keyof T]-?: undefined extends T[Key] ? never : Key }[keyof T];

/** Is like {@linkcode object}, but the compiler demands a shape for every field of `T`, so that none goes unchecked. */
export function objectOf<T>(
  required: Readonly<Record<RequiredKeys<T>, Shape>>,
  optional: Readonly<Record<Exclude<keyof T, RequiredKeys<T>>, Shape>>,
): Shape {
  return object<Record<string, unknown>, Record<string, unknown>>(required, optional);
}

/** Checks a mapping by the shape that the value of its field `tag` selects. */
export function tagged(tag: string, shapes: Readonly<Record<string, Shape>>): Shape {
  return (tree, reader) => {
    if (tree.kind !== "mapping") return anyObject(tree, reader);
    const tagTree = fieldOf(tree, tag);
    if (tagTree === undefined) return void reader.refuseMissing(tree, [tag]);
    const name = oneOf(Object.keys(shapes))(tagTree, reader);
    const entries = new Map([...tree.entries].filter(([each]) => each !== tag));
    return name === undefined ? undefined : shapes[name]?.({ ...tree, entries }, reader);
  };
}

/** Converts a shape's result. @param convert may throw ValueError to reject a combination of fields */
export function converted<T, U>(shape: Shape<T>, convert: (found: T) => U): Shape<U> {
  return (tree, reader) => {
    const found = shape(tree, reader);
    try {
      return found === undefined ? undefined : convert(found);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return void reader.refuse(tree, error.message);
    }
  };
}
