import type { Archives, FileTree } from "../../platform/archives.ts";

const lookupsPerTurn = 1_000;

/**
 * A layer may write into a directory that it does not describe: `tmp/file` without `tmp/`. Seen through overlayfs the
 * uppermost directory says whose it is and who may write there; so it gets what the layers below say of it, or a `/tmp`
 * for everybody would be root's alone.
 * @param lower the layers below, the uppermost first
 * @param pause yields to the event loop, which a kubelet's heartbeat shares
 */
export async function inheritDirectories(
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
    // The deepest first: a change within a directory is one of its time.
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

/** No link on the way counts as one: it would lead anywhere. */
function isDirectory(tree: FileTree, path: string): boolean {
  for (let slash = path.indexOf("/"); slash >= 0; slash = path.indexOf("/", slash + 1)) {
    if (tree.stat(path.slice(0, slash))?.kind !== "directory") return false;
  }
  return tree.stat(path)?.kind === "directory";
}
