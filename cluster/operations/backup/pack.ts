/** Reads the files of a cluster's directory that belong into a backup. */
import { createHash } from "node:crypto";
import { encodeEntry, paddingOf, plainEntry, textOfTar } from "../../../containers/mod.ts";
import { DiskError, type FileTree, type TreeEntry } from "../../../platform/mod.ts";
import { failedError } from "../../system/mod.ts";
import { chunkBytes } from "./archive.ts";
import { maxPathBytes, ownerOf } from "./format.ts";

export interface FoundFile {
  /** Open until the next file is asked for. */
  readonly parent: FileTree;
  readonly name: string;
  readonly path: string;
  readonly info: TreeEntry;
}

/** Parents come first. It descends by open directories, so a pod that swaps one for a link leads it nowhere else. */
export function* walk(parent: FileTree, isWanted: (path: string) => boolean, prefix = ""): Generator<FoundFile> {
  for (const name of parent.list("")) {
    const path = prefix + name;
    const info = isWanted(path) ? parent.stat(name) : null;
    if (info === null || info.kind === "socket") continue;
    if (path.length > maxPathBytes) {
      throw failedError(`A path below ${textOfTar(path.slice(0, 100))} is longer than ${maxPathBytes} bytes`);
    }
    yield { parent, name, path, info };
    if (info.kind !== "directory") continue;
    const directory = parent.openDirectory(name);
    try {
      yield* walk(directory, isWanted, `${path}/`);
    } finally {
      directory.close();
    }
  }
}

/** The first `info.sizeBytes` of a file, or fewer if it has shrunk. */
export function* contentOf({ parent, name, info }: FoundFile): Generator<Uint8Array> {
  for (let at = 0; at < info.sizeBytes; at += chunkBytes) {
    yield parent.read(name, at, Math.min(chunkBytes, info.sizeBytes - at));
  }
}

const isSaved = (path: string) => ownerOf(path) !== null;

/**
 * A digest of all saved files. Two passes with one digest have read the same files, so these are of the moment between
 * them. Content counts too, because a write through mmap changes no time. Null: a file went while it was read.
 */
export function fingerprint(tree: FileTree): string | null {
  return pack(tree, () => {});
}

/** Writes the tar entries. @returns the {@linkcode fingerprint} of what was written */
export function pack(tree: FileTree, output: (bytes: Uint8Array) => void): string | null {
  const firstNames = new Map<string, string>();
  const hash = createHash("sha256");
  return unlessChanged(() => {
    for (const found of walk(tree, isSaved)) {
      const { parent, name, path, info, info: { kind } } = found;
      if (kind === "socket") continue;
      // A directory's time also changes with entries that are not saved.
      hash.update(JSON.stringify([path, kind === "directory" ? info.inode : info]));
      const isOfPods = ownerOf(path) === "pods";
      if (!isOfPods && kind !== "file" && kind !== "directory") {
        throw failedError(`Cannot save ${textOfTar(path)} of the cluster's directory: it is a link or a special file`);
      }
      const hasHardLinks = isOfPods && kind !== "directory" && info.names > 1;
      const first = hasHardLinks ? firstNames.getOrInsert(info.inode, path) : path;
      if (first !== path) {
        output(encodeEntry(plainEntry({ path, kind: "name", link: first })));
        continue;
      }
      // As in a user namespace, so that root and any other user can restore it.
      const owner = tree.privileged ? {} : { uid: 0, gid: 0 };
      const link = kind === "link" ? parent.readLink(name) : "";
      output(encodeEntry({ ...info, ...owner, path, kind, link, extended: attributesOf(found) }));
      if (kind !== "file") continue;
      for (const chunk of contentOf(found)) {
        hash.update(chunk);
        output(chunk);
      }
      output(new Uint8Array(paddingOf(info.sizeBytes)));
    }
    return hash.digest("hex");
  });
}

/** SELinux labels are the host's. */
function attributesOf({ parent, name }: FoundFile): Map<string, Uint8Array> {
  return new Map([...parent.readExtended(name)].filter(([key]) => key !== "security.selinux"));
}

function unlessChanged<T>(work: () => T): T | null {
  try {
    return work();
  } catch (error) {
    if (error instanceof DiskError && error.kind === "notFound") return null;
    throw error;
  }
}
