import type { Schema } from "./schema.ts";

/** A resolved path, formatted as in errors (`spec.labels[a.b]`), or the reason that it is invalid. */
export type FieldPath = { readonly path: string; readonly schema: Schema | null } | { readonly problem: string };

const escapes = new Map(Object.entries({ a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" }));

/** Resolves a rule's `fieldPath` or a selectable field, such as `.labels['a.b']`, against a schema. */
export function resolveFieldPath(text: string, root: Schema, allowBrackets: boolean): FieldPath {
  const tokens = (text.match(/'(?:\\'|[^'])*'?|[.[\]]|[^.[\]]+/g) ?? []).values();
  let schema: Schema | null = root;
  let path = "";
  for (const token of tokens) {
    if (token !== "." && token !== "[") return { problem: `expected [ or . but got: ${token}` };
    if (token === "[" && !allowBrackets) return { problem: "array notation is not allowed" };
    let name = tokens.next().value;
    if (name === undefined) return { problem: "unexpected end of JSON path" };
    if (token === "[") {
      const isQuoted = /^'(?:\\[abfnrtv'\\]|[^\\])*'$/.test(name);
      if (!isQuoted || tokens.next().value !== "]") return { problem: "expected a single quoted string in brackets" };
      name = name.slice(1, -1).replace(/\\(.)/g, (_, char: string) => escapes.get(char) ?? char);
    }
    const isMap: boolean = schema?.properties.size === 0;
    const inner: Schema | true | null | undefined = isMap ? schema?.additional : schema?.properties.get(name);
    if (inner === undefined || inner === null) return { problem: "does not refer to a valid field" };
    schema = inner === true ? null : inner;
    path = isMap ? `${path}[${name}]` : childPath(path, name);
  }
  return { path, schema };
}

export function childPath(path: string, name: string): string {
  return path === "" || name === "" ? path + name : `${path}.${name}`;
}

/** Returns the path, or `<nil>` as upstream prints for an error on the root object. */
export function pathOrNil(path: string): string {
  return path === "" ? "<nil>" : path;
}
