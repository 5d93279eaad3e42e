import { closestSpelling, parseBoolean, trimSpaceAndQuotes, ValueError } from "../values/mod.ts";
import { type DocumentNode, fieldOf, fieldPath, type Scalar } from "./document.ts";

export type FieldHandler = (tree: DocumentNode) => void;
export type FieldHandlers = Readonly<Record<string, FieldHandler>>;

/** A no-op handler for a field that is allowed but is read elsewhere or unused. */
export const ignoreField: FieldHandler = () => {};

export interface ReaderOptions {
  /** Accepts fields that no handler knows, as in a file that a newer version wrote. By default they are refused. */
  readonly acceptsUnknown?: boolean;
}

const shownLengthMax = 60;

/** Walks a document and collects all its errors, along with notes about ignored fields. */
export class ConfigReader {
  readonly problems: string[] = [];
  readonly notes: string[] = [];
  readonly #saidOnce = new Set<string>();
  readonly acceptsUnknown: boolean;

  constructor({ acceptsUnknown = false }: ReaderOptions = {}) {
    this.acceptsUnknown = acceptsUnknown;
  }

  /** Reports a problem. A typed value has no line, so its path is the subject of the sentence that `why` completes. */
  refuse({ line, path, typed }: DocumentNode, why: string): void {
    this.problems.push(typed ? `${path || "it"} ${why}` : `line ${line}: ${path === "" ? "" : `${path}: `}${why}`);
  }

  /** Reports a typed value of the wrong type. @param expected completes the sentence "It must be ..." */
  refuseType(tree: DocumentNode, expected: string): void {
    const value = tree.typed?.value;
    if (value === undefined) return this.refuse(tree, "is missing");
    const shown = typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
    this.refuse(tree, `must be ${expected}, not ${shown.slice(0, shownLengthMax)}`);
  }

  /** Reports the required fields that a mapping lacks. */
  refuseMissing(tree: DocumentNode, names: readonly string[]): void {
    if (!tree.typed) return this.refuse(tree, `needs ${names.join(" and ")}`);
    for (const name of names) this.refuse({ ...tree, path: fieldPath(tree.path, name) }, "is missing");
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
    if (tree.typed && tree.kind !== "mapping") return this.refuseType(tree, "an object");
    if (tree.kind === "scalar" && tree.text === "") return;
    if (tree.kind !== "mapping") return this.refuse(tree, "must have fields, such as " + exampleOf(handlers));
    for (const [name, value] of tree.entries) {
      const handler = (Object.hasOwn(handlers, name) ? handlers[name] : undefined) ?? others;
      if (handler !== undefined) {
        handler(value);
        continue;
      }
      if (this.acceptsUnknown) continue;
      const suggestion = closestSpelling(name, Object.keys(handlers));
      const hint = suggestion === null ? "" : `; did you mean ${suggestion}?`;
      this.refuse(value, `${tree.typed ? "is unknown" : "there is no such field"}${hint}`);
    }
  }

  /** Returns the one field of a mapping that says what it is, such as `kill`, or reports that it has none or several. */
  kindOf<const Kind extends string>(tree: DocumentNode, kinds: readonly Kind[]): Kind | undefined {
    const found = kinds.filter((kind) => fieldOf(tree, kind) !== undefined);
    if (found.length === 1) return found[0];
    if (found.length > 1) return void this.refuse(tree, `has ${found.join(" and ")}: give each an item of its own`);
    return void this.refuse(tree, `needs one of these fields: ${kinds.join(", ")}`);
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

  /** Returns the items of a list. In a file, a single value counts as a list of one. */
  items(tree: DocumentNode): readonly DocumentNode[] {
    if (tree.kind === "listing") return tree.items;
    if (tree.typed) {
      this.refuseType(tree, "a list");
      return [];
    }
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
    const field = fieldOf(tree, name);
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
