import { numberBetween, unwrapped, ValueError } from "../../../base/values/mod.ts";
import { choiceOf } from "../../options/mod.ts";
import type { Tree } from "./document.ts";
import type { Reading } from "./reading.ts";

/** Readers that are put together to describe a part of a file as data. */

/** Undefined: it was refused, or says nothing. */
export type Reader<T> = (tree: Tree, reading: Reading) => T | undefined;
type Readers<T> = { readonly [Name in keyof T]: Reader<T[Name]> };

export function value<T>(read: (text: string) => T): Reader<T> {
  return (tree, reading) => reading.value(tree, read);
}

export function between(low: number, high: number): Reader<number> {
  return value((text) => numberBetween(text, low, high));
}

export function oneOf<T extends string>(...choices: T[]): Reader<T> {
  return value((text) => choiceOf(choices, text));
}

export function list<T>(item: Reader<T>): Reader<T[]> {
  return (tree, reading) => reading.items(tree).map((each) => item(each, reading)).filter((each) => each !== undefined);
}

export function fields<Required, Optional>(
  required: Readers<Required>,
  optional: Readers<Optional>,
): Reader<Required & Partial<Optional>> {
  return (tree, reading) => {
    const found = new Map<string, unknown>();
    const readers = Object.entries<Reader<unknown>>({ ...required, ...optional });
    const problems = reading.problems.length;
    reading.fields(
      tree,
      Object.fromEntries(readers.map(([name, read]) => [name, (each: Tree) => found.set(name, read(each, reading))])),
    );
    if (reading.problems.length > problems) return undefined;
    const missing = Object.keys(required).filter((name) => found.get(name) === undefined);
    if (missing.length > 0) return void reading.refuse(tree, `needs ${missing.join(" and ")}`);
    // Each was made by the reader of its name.
    return Object.fromEntries([...found].filter(([, each]) => each !== undefined)) as Required & Partial<Optional>;
  };
}

/** @param convert throws ValueError for fields that do not go together */
export function then<T, U>(read: Reader<T>, convert: (found: T) => U): Reader<U> {
  return (tree, reading) => {
    const found = read(tree, reading);
    try {
      return found === undefined ? undefined : convert(found);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return void reading.refuse(tree, error.message);
    }
  };
}

export const text = value(unwrapped);
export const said: Reader<never> = () => undefined;
