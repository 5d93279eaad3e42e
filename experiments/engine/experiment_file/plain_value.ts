import type { DocumentNode } from "../../../cluster/compat/config/portable.ts";

/** Returns a document as objects, arrays and texts. @param textOf gets each scalar with its path, without the indexes of lists */
export function plainValueOf(
  tree: DocumentNode,
  textOf: (text: string, path: string) => string = (text) => text,
  keys: readonly string[] = [],
): unknown {
  if (tree.kind === "scalar") return textOf(tree.text, keys.join("."));
  if (tree.kind === "listing") return tree.items.map((each) => plainValueOf(each, textOf, keys));
  return Object.fromEntries(
    [...tree.entries].map(([name, each]) => [name, plainValueOf(each, textOf, [...keys, name])]),
  );
}
