import { nearest, truth, unwrapped, ValueError } from "../../../base/values/mod.ts";
import type { Scalar, Tree } from "./document.ts";

/** A handler reads one field of a mapping. */
export type Handler = (tree: Tree) => void;
export type Handlers = Readonly<Record<string, Handler>>;

/** The handler of a field that is allowed, and is read elsewhere or not at all. */
export const ignored: Handler = () => {};

/** Goes through a document and gathers what is wrong with it, all at once, and what has no meaning here. */
export class Reading {
  readonly problems: string[] = [];
  readonly notes: string[] = [];

  refuse({ line, path }: Tree, why: string): void {
    this.problems.push(`line ${line}: ${path === "" ? "" : `${path}: `}${why}`);
  }

  note({ line, path }: Tree, why: string): void {
    this.notes.push(`line ${line}: ${path}: ${why}`);
  }

  /** Hands each field to its handler. @param others for fields that have none; by default they are refused */
  fields(tree: Tree, handlers: Handlers, others?: Handler): void {
    if (tree.kind === "scalar" && tree.text === "") return;
    if (tree.kind !== "mapping") return this.refuse(tree, "must have fields, such as " + exampleOf(handlers));
    for (const [name, value] of tree.entries) {
      const handler = (Object.hasOwn(handlers, name) ? handlers[name] : undefined) ?? others;
      if (handler !== undefined) {
        handler(value);
        continue;
      }
      const near = nearest(name, Object.keys(handlers));
      this.refuse(value, `there is no such field${near === null ? "" : `; did you mean ${near}?`}`);
    }
  }

  /** A handler for what has no meaning here. */
  noted(why: string): Handler {
    return (tree) => {
      if (!isNothing(tree)) this.note(tree, why);
    };
  }

  /** A handler for what would make another cluster than the one that is asked for. */
  refused(why: string): Handler {
    return (tree) => {
      if (!isNothing(tree)) this.refuse(tree, why);
    };
  }

  /** A handler for a field that may say one thing. */
  only(wanted: RegExp, handler: Handler): Handler {
    return (tree) => {
      if (!isNothing(tree) && !wanted.test(this.text(tree))) handler(tree);
    };
  }

  /** Returns the items of a list. A single value counts as a list of one. */
  items(tree: Tree): readonly Tree[] {
    if (tree.kind === "listing") return tree.items;
    return tree.kind === "scalar" && tree.text === "" ? [] : [tree];
  }

  /** A value by its reader; undefined: it was refused, or nothing stands there. */
  value<T>(tree: Tree, read: (text: string) => T): T | undefined {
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

  text(tree: Tree): string {
    return this.value(tree, unwrapped) ?? "";
  }

  /** The text of a mapping's field; "" if there is none. */
  textOf(tree: Tree, name: string): string {
    const field = tree.kind === "mapping" ? tree.entries.get(name) : undefined;
    return field === undefined ? "" : this.text(field);
  }

  isTrue(tree: Tree): boolean {
    return this.value(tree, truth) ?? false;
  }

  /** Names and texts, as labels are. */
  texts(tree: Tree): Record<string, string> {
    if (tree.kind === "mapping") {
      return Object.fromEntries([...tree.entries].map(([name, each]) => [name, this.text(each)]));
    }
    if (tree.kind === "listing" || tree.text !== "") this.refuse(tree, "must be names with a value each");
    return {};
  }

  #scalar(tree: Tree): Scalar | undefined {
    if (tree.kind === "scalar") return tree;
    this.refuse(tree, "must be one value");
    return undefined;
  }
}

/** Absent in other words: empty, or switched off. */
function isNothing(tree: Tree): boolean {
  if (tree.kind === "scalar") return tree.text === "" || tree.text === "false";
  return tree.kind === "listing" ? tree.items.length === 0 : tree.entries.size === 0;
}

function exampleOf(handlers: Handlers): string {
  return Object.keys(handlers).slice(0, 3).join(", ");
}
