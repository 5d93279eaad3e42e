import type { Archives, FileTree } from "../../platform/archives.ts";

const lookupsPerTurn = 1_000;

/**
 * Copies the owner and mode of implied directories from the lower layers. A layer may contain `tmp/file` without an
 * entry for `tmp/`. Overlayfs takes a directory's attributes from the uppermost layer, so a world-writable `/tmp` would
 * otherwise become writable only by root.
 * @param lower the lower layers, uppermost first
 * @param pause yields to the event loop, which the kubelet's heartbeat shares
 */
export async function inheritDirectoryAttributes(
  archives: Archives,
  { layer, implied, lower }: {
    readonly layer: string;
    readonly implied: readonly string[];
    readonly lower: readonly string[];
  },
  pause: () => Promise<unknown>,
): Promise<void> {
  const trees: FileTree[] = [];
  try {
    const target = archives.openTree(layer);
    trees.push(target);
    const below = lower.map((directory) => {
      const tree = archives.openTree(directory);
      trees.push(tree);
      return tree;
    });
    // The deepest directories come first, because a change inside a directory updates its mtime.
    const perTurn = Math.ceil(lookupsPerTurn / (lower.length + 1));
    for (const [index, path] of implied.toReversed().entries()) {
      if (index % perTurn === perTurn - 1) await pause();
      const found = below.find((tree) => isDirectory(tree, path))?.stat(path);
      if (found != null) target.setAttributes(path, "directory", found);
    }
  } finally {
    for (const tree of trees) tree.close();
  }
}

/** Returns whether `path` and all its ancestors are real directories. A symlink could escape the layer. */
function isDirectory(tree: FileTree, path: string): boolean {
  for (let slash = path.indexOf("/"); slash >= 0; slash = path.indexOf("/", slash + 1)) {
    if (tree.stat(path.slice(0, slash))?.kind !== "directory") return false;
  }
  return tree.stat(path)?.kind === "directory";
}
