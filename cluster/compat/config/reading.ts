import { closestSpelling, parseBoolean, trimSpaceAndQuotes, ValueError } from "../../../base/values/mod.ts";
import type { DocumentNode, Scalar } from "./document.ts";

export type FieldHandler = (tree: DocumentNode) => void;
export type FieldHandlers = Readonly<Record<string, FieldHandler>>;

/** A no-op handler for a field that is allowed but is read elsewhere or unused. */
export const ignoreField: FieldHandler = () => {};

/** Walks a document and collects all its errors, along with notes about ignored fields. */
export class ConfigReader {
  readonly problems: string[] = [];
  readonly notes: string[] = [];
  readonly #saidOnce = new Set<string>();

  refuse({ line, path }: DocumentNode, why: string): void {
    this.problems.push(`line ${line}: ${path === "" ? "" : `${path}: `}${why}`);
  }

  note({ line, path }: DocumentNode, why: string): void {
    this.notes.push(`line ${line}: ${path}: ${why}`);
  }

  /** Adds a note, unless the same text was already noted for another field. */
  noteOnce(tree: DocumentNode, why: string): void {
    if (this.#saidOnce.has(why)) return;
    this.#saidOnce.add(why);
    this.note(tree, why);
  }

  /** Calls each field's handler. @param others handles unknown fields, which are errors by default */
  fields(tree: DocumentNode, handlers: FieldHandlers, others?: FieldHandler): void {
    if (tree.kind === "scalar" && tree.text === "") return;
    if (tree.kind !== "mapping") return this.refuse(tree, "must have fields, such as " + exampleOf(handlers));
    for (const [name, value] of tree.entries) {
      const handler = (Object.hasOwn(handlers, name) ? handlers[name] : undefined) ?? others;
      if (handler !== undefined) {
        handler(value);
        continue;
      }
      const suggestion = closestSpelling(name, Object.keys(handlers));
      this.refuse(value, `there is no such field${suggestion === null ? "" : `; did you mean ${suggestion}?`}`);
    }
  }

  /** Returns a handler that ignores a field with a note. */
  noted(why: string): FieldHandler {
    return (tree) => {
      if (!isEmptyOrFalse(tree)) this.note(tree, why);
    };
  }

  /** Returns a handler that rejects a field, because ignoring it would change the requested cluster. */
  refused(why: string): FieldHandler {
    return (tree) => {
      if (!isEmptyOrFalse(tree)) this.refuse(tree, why);
    };
  }

  /** Returns a handler that accepts values matching `wanted`, and passes any other value to `handler`. */
  only(wanted: RegExp, handler: FieldHandler): FieldHandler {
    return (tree) => {
      if (!isEmptyOrFalse(tree) && !wanted.test(this.text(tree))) handler(tree);
    };
  }

  /** Returns the items of a list. A single value counts as a list of one. */
  items(tree: DocumentNode): readonly DocumentNode[] {
    if (tree.kind === "listing") return tree.items;
    return tree.kind === "scalar" && tree.text === "" ? [] : [tree];
  }

  /** Parses a scalar with `read`. Returns undefined if it is invalid or empty. */
  value<T>(tree: DocumentNode, read: (text: string) => T): T | undefined {
    const scalar = this.#scalar(tree);
    if (scalar === undefined || scalar.text === "") return undefined;
    try {
      return read(scalar.text);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      this.refuse(tree, `"${scalar.text}": ${error.message}`);
      return undefined;
    }
  }

  text(tree: DocumentNode): string {
    return this.value(tree, trimSpaceAndQuotes) ?? "";
  }

  /** Returns the text of a mapping's field, or "" if the field is absent. */
  textOf(tree: DocumentNode, name: string): string {
    const field = tree.kind === "mapping" ? tree.entries.get(name) : undefined;
    return field === undefined ? "" : this.text(field);
  }

  isTrue(tree: DocumentNode): boolean {
    return this.value(tree, parseBoolean) ?? false;
  }

  /** Reads a string-to-string mapping, such as labels. */
  texts(tree: DocumentNode): Record<string, string> {
    if (tree.kind === "mapping") {
      return Object.fromEntries([...tree.entries].map(([name, each]) => [name, this.text(each)]));
    }
    if (tree.kind === "listing" || tree.text !== "") this.refuse(tree, "must be names with a value each");
    return {};
  }

  #scalar(tree: DocumentNode): Scalar | undefined {
    if (tree.kind === "scalar") return tree;
    this.refuse(tree, "must be one value");
    return undefined;
  }
}

/** Returns true for an empty or `false` value, which is treated as absent. */
export function isEmptyOrFalse(tree: DocumentNode): boolean {
  if (tree.kind === "scalar") return tree.text === "" || tree.text === "false";
  return tree.kind === "listing" ? tree.items.length === 0 : tree.entries.size === 0;
}

function exampleOf(handlers: FieldHandlers): string {
  return Object.keys(handlers).slice(0, 3).join(", ");
}
