import { parseIntegerBetween, trimSpaceAndQuotes, ValueError } from "../../../base/values/mod.ts";
import { parseChoice } from "../../options/mod.ts";
import type { DocumentNode } from "./document.ts";
import type { ConfigReader } from "./reading.ts";

/** Combinators for describing the schema of a configuration file declaratively. */

/** Parses a subtree. Returns undefined if it is invalid or empty. */
export type Reader<T> = (tree: DocumentNode, reading: ConfigReader) => T | undefined;
type Readers<T> = { readonly [Name in keyof T]: Reader<T[Name]> };

export function scalarReader<T>(read: (text: string) => T): Reader<T> {
  return (tree, reading) => reading.value(tree, read);
}

export function rangeReader(low: number, high: number): Reader<number> {
  return scalarReader((text) => parseIntegerBetween(text, low, high));
}

export function oneOf<T extends string>(...choices: T[]): Reader<T> {
  return scalarReader((text) => parseChoice(choices, text));
}

export function list<T>(item: Reader<T>): Reader<T[]> {
  return (tree, reading) => reading.items(tree).map((each) => item(each, reading)).filter((each) => each !== undefined);
}

export function objectReader<Required, Optional>(
  required: Readers<Required>,
  optional: Readers<Optional>,
): Reader<Required & Partial<Optional>> {
  return (tree, reading) => {
    const found = new Map<string, unknown>();
    const readers = Object.entries<Reader<unknown>>({ ...required, ...optional });
    const problems = reading.problems.length;
    reading.fields(
      tree,
      Object.fromEntries(
        readers.map(([name, read]) => [name, (each: DocumentNode) => found.set(name, read(each, reading))]),
      ),
    );
    if (reading.problems.length > problems) return undefined;
    const missing = Object.keys(required).filter((name) => found.get(name) === undefined);
    if (missing.length > 0) return void reading.refuse(tree, `needs ${missing.join(" and ")}`);
    // The cast is safe, because each value came from its field's reader.
    return Object.fromEntries([...found].filter(([, each]) => each !== undefined)) as Required & Partial<Optional>;
  };
}

/** Maps a reader's result. @param convert may throw ValueError to reject a combination of fields */
export function mapReader<T, U>(read: Reader<T>, convert: (found: T) => U): Reader<U> {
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

export const text = scalarReader(trimSpaceAndQuotes);
export const ignoredField: Reader<never> = () => undefined;
