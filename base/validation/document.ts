/** A YAML or JSON tree in which every value carries its line and path, for error messages. */
export type DocumentNode = Scalar | Mapping | Sequence;

interface SourcePosition {
  readonly line: number;
  /** A path such as `nodes[0].labels`, or "" for the document root. */
  readonly path: string;
  /** Set in the tree of a typed value, which has no lines, and whose scalars are checked rather than parsed. */
  readonly typed?: { readonly value: unknown };
}

/** A scalar kept as source text. The consumer parses it, so `080` can be read as a port. */
export interface Scalar extends SourcePosition {
  readonly kind: "scalar";
  readonly text: string;
  /** Set for a quoted or block scalar, which is text to YAML even if it looks like a number. */
  readonly isQuoted?: true;
}
export interface Mapping extends SourcePosition {
  readonly kind: "mapping";
  readonly entries: ReadonlyMap<string, DocumentNode>;
}
export interface Sequence extends SourcePosition {
  readonly kind: "listing";
  readonly items: readonly DocumentNode[];
}

/** Returns a scalar at the position of `tree`, for a part of its text. */
export function scalarAt({ line, path }: DocumentNode, text: string): Scalar {
  return { kind: "scalar", text, line, path };
}

/** Returns a field of a mapping, or undefined if `tree` is no mapping or lacks the field. */
export function fieldOf(tree: DocumentNode, name: string): DocumentNode | undefined {
  return tree.kind === "mapping" ? tree.entries.get(name) : undefined;
}

export function fieldPath(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

/**
 * Returns the tree of a typed value, without the fields that are undefined. Its children are made when they are read,
 * because a program may pass an object with cycles, such as an AbortSignal.
 */
export function treeOfValue(value: unknown, path = ""): DocumentNode {
  const position = { line: 0, path, typed: { value } };
  if (typeof value !== "object" || value === null) return { ...position, kind: "scalar", text: String(value) };
  if (Array.isArray(value)) {
    return {
      ...position,
      kind: "listing",
      get items() {
        return Array.from(value, (item, i) => treeOfValue(item, `${path}[${i}]`));
      },
    };
  }
  return {
    ...position,
    kind: "mapping",
    get entries() {
      const fields = Object.entries(value).filter(([, field]) => field !== undefined);
      return new Map(fields.map(([name, field]) => [name, treeOfValue(field, fieldPath(path, name))]));
    },
  };
}
