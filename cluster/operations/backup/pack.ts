/** Reads the files of a cluster's directory that belong into a backup. */
import { createHash } from "node:crypto";
import { decodeTarName, encodeEntry, entryWithDefaults, paddingOf } from "../../../containers/mod.ts";
import { DiskError, type FileTree, type TreeEntry } from "../../../platform/mod.ts";
import { failedError } from "../../system/mod.ts";
import { chunkBytes } from "./archive.ts";
import { maxPathBytes, pathOwner } from "./format.ts";

export interface FoundFile {
  /** Valid only until the iterator advances. */
  readonly parent: FileTree;
  readonly name: string;
  readonly path: string;
  readonly info: TreeEntry;
}

/** Walks a tree, parents first. It uses open directory handles, so a pod cannot redirect it with a symlink swap. */
export function* walkTree(parent: FileTree, isWanted: (path: string) => boolean, prefix = ""): Generator<FoundFile> {
  for (const name of parent.list("")) {
    const path = prefix + name;
    const info = isWanted(path) ? parent.stat(name) : null;
    if (info === null || info.kind === "socket") continue;
    if (path.length > maxPathBytes) {
      throw failedError(`A path below ${decodeTarName(path.slice(0, 100))} is longer than ${maxPathBytes} bytes`);
    }
    yield { parent, name, path, info };
    if (info.kind !== "directory") continue;
    const directory = parent.openDirectory(name);
    try {
      yield* walkTree(directory, isWanted, `${path}/`);
    } finally {
      directory.close();
    }
  }
}

/** Yields the first `info.sizeBytes` bytes of a file, or fewer if it has shrunk. */
export function* readFileContent({ parent, name, info }: FoundFile): Generator<Uint8Array> {
  for (let at = 0; at < info.sizeBytes; at += chunkBytes) {
    yield parent.read(name, at, Math.min(chunkBytes, info.sizeBytes - at));
  }
}

/** A privileged pod can mount the host's files in a node's root, through a Bidirectional volume. */
const inNodeRoot = /^data\/kubelet-[^/]+\/root\/./s;

/**
 * Hashes all saved files. Equal digests from two passes mean that nothing changed in between. Content is included,
 * because mmap writes do not update mtime. Returns null if a file was deleted during the pass.
 */
export function fingerprintTree(tree: FileTree, mountPoints: readonly string[] = []): Promise<string | null> {
  return packTree(tree, () => {}, mountPoints);
}

/** Writes the tar entries. @param mountPoints relative to the tree @returns the {@linkcode fingerprintTree} of the entries */
export function packTree(
  tree: FileTree,
  output: (bytes: Uint8Array) => void | Promise<void>,
  mountPoints: readonly string[],
): Promise<string | null> {
  const foreign = new Set(mountPoints.filter((path) => inNodeRoot.test(path)));
  const isSaved = (path: string) => pathOwner(path) !== null && !(foreign.size > 0 && foreign.has(decodeTarName(path)));
  const firstNames = new Map<string, string>();
  const hash = createHash("sha256");
  return unlessChanged(async () => {
    for (const found of walkTree(tree, isSaved)) {
      const { parent, name, path, info, info: { kind } } = found;
      if (kind === "socket") continue;
      // Ignore a directory's mtime, which also changes for entries that are not saved.
      hash.update(JSON.stringify([path, kind === "directory" ? info.inode : info]));
      const isOfPods = pathOwner(path) === "pods";
      if (!isOfPods && kind !== "file" && kind !== "directory") {
        throw failedError(
          `Cannot save ${decodeTarName(path)} of the cluster's directory: it is a link or a special file`,
        );
      }
      const hasHardLinks = isOfPods && kind !== "directory" && info.names > 1;
      const first = hasHardLinks ? firstNames.getOrInsert(info.inode, path) : path;
      if (first !== path) {
        await output(encodeEntry(entryWithDefaults({ path, kind: "name", link: first })));
        continue;
      }
      // Record the owner as root, as a user namespace would show it, so that any user can restore the file.
      const owner = tree.privileged ? {} : { uid: 0, gid: 0 };
      const link = kind === "link" ? parent.readLink(name) : "";
      await output(encodeEntry({ ...info, ...owner, path, kind, link, extended: attributesOf(found) }));
      if (kind !== "file") continue;
      for (const chunk of readFileContent(found)) {
        hash.update(chunk);
        await output(chunk);
      }
      await output(new Uint8Array(paddingOf(info.sizeBytes)));
    }
    return hash.digest("hex");
  });
}

/** Returns the extended attributes, except SELinux labels, which are specific to the host. */
function attributesOf({ parent, name }: FoundFile): Map<string, Uint8Array> {
  return new Map([...parent.readExtended(name)].filter(([key]) => key !== "security.selinux"));
}

async function unlessChanged<T>(work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof DiskError && error.kind === "notFound") return null;
    throw error;
  }
}
