import { type Alias, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseAllDocuments } from "yaml";
import { cleanPastedYaml } from "../../../base/values/mod.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";

export class DocumentError extends Error {
  override readonly name = "DocumentError";
  constructor(line: number, reason: string, options?: ErrorOptions) {
    super(`line ${line}: ${reason}`, options);
  }
}

/** Limits alias expansion, which can blow a small file up into a huge tree. */
const nodesMax = 100_000;
const depthMax = 64;

const start = { line: 0, path: "" };

/**
 * Parses all non-empty YAML documents in the text.
 * @param at the position of the text, if it is embedded in another document
 * @throws {DocumentError}
 */
export function readDocuments(
  text: string,
  at: { readonly line: number; readonly path: string } = start,
): DocumentNode[] {
  const lines = new LineCounter();
  const documents = parseAllDocuments(cleanPastedYaml(text), { lineCounter: lines, prettyErrors: false });
  const trees: DocumentNode[] = [];
  for (const document of "empty" in documents ? [] : documents) {
    const fault = document.errors[0];
    if (fault !== undefined) throw new DocumentError(at.line + lines.linePos(fault.pos[0]).line, fault.message);
    if (document.contents === null || (isScalar(document.contents) && document.contents.value === null)) continue;
    const lineAt = (offset: number) => at.line + lines.linePos(offset).line;
    const reader = new TreeReader(lineAt, (alias) => alias.resolve(document) ?? null);
    trees.push(reader.read(document.contents, at.path, at.line + 1, 0));
  }
  return trees;
}

class TreeReader {
  readonly #lineAt: (offset: number) => number;
  readonly #resolve: (alias: Alias) => Node | null;
  #count = 0;

  constructor(lineAt: (offset: number) => number, resolve: (alias: Alias) => Node | null) {
    this.#lineAt = lineAt;
    this.#resolve = resolve;
  }

  read(node: unknown, path: string, parentLine: number, depth: number): DocumentNode {
    const line = this.#lineOf(node) ?? parentLine;
    if (++this.#count > nodesMax || depth > depthMax) {
      throw new DocumentError(line, "the document is too large or too deeply nested");
    }
    if (isAlias(node)) return this.read(this.#resolve(node), path, line, depth + 1);
    if (isSeq(node)) {
      const items = node.items.map((item, i) => this.read(item, `${path}[${i}]`, line, depth + 1));
      return { kind: "listing", line, path, items };
    }
    if (isMap(node)) {
      const entries = new Map<string, DocumentNode>();
      for (const { key, value } of node.items) {
        const name = textOf(key).trim();
        const at = this.#lineOf(key) ?? line;
        const tree = this.read(value, path === "" ? name : `${path}.${name}`, at, depth + 1);
        // Explicit keys override keys merged with `<<`, regardless of their order.
        if (name !== "<<") entries.set(name, tree.kind === "scalar" ? tree : { ...tree, line: at });
        else for (const [merged, inner] of entriesOf(tree)) if (!entries.has(merged)) entries.set(merged, inner);
      }
      return { kind: "mapping", line, path, entries };
    }
    const isQuoted = isScalar(node) && node.value !== null && node.type !== "PLAIN";
    return { kind: "scalar", line, path, text: textOf(node), ...isQuoted && { isQuoted } };
  }

  #lineOf(node: unknown): number | null {
    const start = isScalar(node) || isMap(node) || isSeq(node) || isAlias(node) ? node.range?.[0] : undefined;
    return start === undefined ? null : this.#lineAt(start);
  }
}

function entriesOf(tree: DocumentNode): (readonly [string, DocumentNode])[] {
  if (tree.kind === "mapping") return [...tree.entries];
  return tree.kind === "listing" ? tree.items.flatMap(entriesOf) : [];
}

/** Returns a plain scalar's source text, a quoted scalar's value, or "" for null. */
function textOf(node: unknown): string {
  if (!isScalar(node) || node.value === null) return "";
  return node.type === "PLAIN" && node.source !== undefined ? node.source : String(node.value);
}
