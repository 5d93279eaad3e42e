import { fromLatin1, fromUtf8 } from "../../base/bytes.ts";
import { pathParts } from "../../base/paths.ts";
import type { FileTree, TreeFile } from "../../platform/archives.ts";
import { tryIfPermitted } from "../../platform/files.ts";
import { maxSymlinks } from "./limits.ts";
import type { TarSink } from "./tar/reader.ts";
import { type TarEntry, TarError } from "./tar/types.ts";

/** This prefix marks a deleted file in an archive; overlayfs uses a device 0/0 or an attribute. */
const whiteoutPrefix = ".wh.";
const opaqueName = ".wh..wh..opq";
const metadataPrefix = ".wh..wh.";
const opaqueValue = new Uint8Array(["y".charCodeAt(0)]);

interface CreatedNode {
  kind: "directory" | "whiteout" | "other";
  /** The archive's entry for a symlink, or for a directory that has one. */
  entry: TarEntry | null;
  /** Whether it replaced an earlier entry, and so inherits no attributes from lower layers. */
  readonly isNew: boolean;
  readonly children: Map<string, CreatedNode>;
}

interface EntryLocation {
  readonly path: string;
  readonly name: string;
  readonly parent: CreatedNode;
  readonly parentPath: string;
}

/**
 * Extracts one layer into an empty directory for use as an overlayfs lower directory. It tracks what it has created and
 * is the only writer, so it resolves the layer's symlinks itself, and the kernel never follows one. Without root, the current user owns all files, and
 * devices and privileged attributes are skipped.
 */
export class LayerWriter implements TarSink {
  sizeBytes = 0;
  /** The directories that have contents but no entry in the archive, parents first. */
  readonly implied: string[] = [];
  readonly #tree: FileTree;
  readonly #root: CreatedNode = { kind: "directory", entry: null, isNew: false, children: new Map() };
  #current: { readonly path: string; readonly entry: TarEntry; readonly file: TreeFile | null; end: number } | null =
    null;

  constructor(tree: FileTree) {
    this.#tree = tree;
  }

  entry(entry: TarEntry): void {
    this.#current = null;
    const parts = partsOf(entry.path);
    const name = parts.pop();
    if (name === undefined) {
      if (entry.kind !== "directory") throw invalidLayerError("its root is not a directory");
      this.#root.entry = entry;
      return;
    }
    const place = this.#locate(this.#resolve(parts), name);
    if (name === opaqueName) return this.#makeOpaque(place.parentPath);
    if (name.startsWith(metadataPrefix)) return; // Obsolete AUFS metadata.
    if (name.startsWith(whiteoutPrefix)) return this.#addWhiteout(place, name.slice(whiteoutPrefix.length));
    if (entry.kind === "directory") this.#directoryAt(place).entry = entry;
    else this.#createEntry(place, entry);
  }

  data(offset: number, bytes: Uint8Array): void {
    const current = this.#current;
    if (current?.file == null) return;
    current.file.write(offset, bytes);
    this.sizeBytes += bytes.length;
    current.end = offset + bytes.length;
  }

  end(): void {
    const current = this.#current;
    this.#current = null;
    if (current === null) return;
    const { path, entry, file } = current;
    if (file !== null) {
      if (current.end < entry.sizeBytes) file.truncate(entry.sizeBytes); // The sparse file ends with a hole.
      file.close();
    }
    this.#applyAttributes(path, entry);
  }

  /** Applies directory attributes after the last entry, because writing into a directory changes its mtime. */
  finish(): void {
    const applyDirectoryAttributes = (path: string, { entry, children }: CreatedNode) => {
      for (const [name, child] of children) {
        if (child.kind === "directory") applyDirectoryAttributes(path === "" ? name : `${path}/${name}`, child);
      }
      if (entry !== null) this.#applyAttributes(path, entry);
    };
    const collectImplied = (path: string, { entry, isNew, children }: CreatedNode) => {
      if (entry === null && !isNew && path !== "") this.implied.push(path);
      for (const [name, child] of children) {
        if (child.kind === "directory") collectImplied(path === "" ? name : `${path}/${name}`, child);
      }
    };
    collectImplied("", this.#root);
    applyDirectoryAttributes("", this.#root);
  }

  /** Closes the open file after extraction has failed. */
  abandon(): void {
    this.#current?.file?.close();
    this.#current = null;
  }

  /** Resolves the layer's own symlinks in the path of a directory, as in a chroot. containerd does the same. */
  #resolve(parts: readonly string[]): string[] {
    const remaining = parts.toReversed();
    const found: { readonly name: string; readonly node: CreatedNode | undefined }[] = [];
    let links = 0;
    for (let name = remaining.pop(); name !== undefined; name = remaining.pop()) {
      const node = (found.length === 0 ? this.#root : found.at(-1)?.node)?.children.get(name);
      if (name === "..") found.pop();
      else if (node?.entry?.kind !== "link") found.push({ name, node });
      else {
        if (++links > maxSymlinks) throw invalidLayerError(`${quotePath(parts.join("/"))} has too many symbolic links`);
        if (node.entry.link.startsWith("/")) found.length = 0;
        remaining.push(...pathParts(node.entry.link).reverse());
      }
    }
    return found.map(({ name }) => name);
  }

  /** Returns an entry's location, creating any missing parent directories. */
  #locate(parents: readonly string[], name: string): EntryLocation {
    let parent = this.#root;
    let parentPath = "";
    for (const part of parents) {
      const path = parentPath === "" ? part : `${parentPath}/${part}`;
      parent = this.#directoryAt({ path, name: part, parent, parentPath });
      parentPath = path;
    }
    return { path: parentPath === "" ? name : `${parentPath}/${name}`, name, parent, parentPath };
  }

  #directoryAt({ path, name, parent }: EntryLocation): CreatedNode {
    const before = parent.children.get(name);
    if (before?.kind === "directory") return before;
    if (before !== undefined) this.#tree.remove(path);
    this.#tree.makeDirectory(path);
    const made: CreatedNode = { kind: "directory", entry: null, isNew: before !== undefined, children: new Map() };
    parent.children.set(name, made);
    if (before?.kind === "whiteout") this.#makeOpaque(path);
    return made;
  }

  #createEntry({ path, name, parent }: EntryLocation, entry: TarEntry): void {
    const existing = entry.kind === "name" ? this.#hardLinkTarget(entry) : "";
    if (existing === path) return;
    if (parent.children.delete(name)) this.#tree.remove(path);
    let file: TreeFile | null = null;
    if (entry.kind === "file") file = this.#tree.makeFile(path);
    else if (entry.kind === "link") this.#tree.makeLink(path, entry.link);
    else if (entry.kind === "name") this.#tree.makeName(path, existing);
    else if (entry.kind !== "directory") {
      const { kind, major, minor } = entry;
      if (!tryIfPermitted(() => this.#tree.makeDevice(path, kind, major, minor))) return;
    }
    const link = entry.kind === "link" ? entry : null;
    parent.children.set(name, { kind: "other", entry: link, isNew: true, children: new Map() });
    // A hard link shares the attributes of its target.
    if (entry.kind !== "name") this.#current = { path, entry, file, end: 0 };
  }

  /** Returns a hard link's target, which must be a file of this layer. */
  #hardLinkTarget(entry: TarEntry): string {
    const named = partsOf(entry.link);
    const parts = [...this.#resolve(named.slice(0, -1)), ...named.slice(-1)];
    let made: CreatedNode | undefined = this.#root;
    for (const part of parts) made = made?.children.get(part);
    if (made?.kind !== "other") {
      throw invalidLayerError(
        `${quotePath(entry.path)} is a hard link to ${quotePath(entry.link)}, which is not a file in the layer`,
      );
    }
    return parts.join("/");
  }

  /** Applies a whiteout to the lower layers only. This layer's own file at the same path is kept. */
  #addWhiteout({ parent, parentPath }: EntryLocation, name: string): void {
    if (name === "" || name === "." || name === "..") throw invalidLayerError(`it hides ${JSON.stringify(name)}`);
    const path = parentPath === "" ? name : `${parentPath}/${name}`;
    const kind = parent.children.get(name)?.kind;
    if (kind === "directory") return this.#makeOpaque(path);
    if (kind !== undefined) return;
    this.#tree.makeDevice(path, "character", 0, 0);
    parent.children.set(name, { kind: "whiteout", entry: null, isNew: true, children: new Map() });
  }

  /** Sets both opaque xattrs: overlayfs reads `trusted` when mounted by root, and `user` in a user namespace. */
  #makeOpaque(path: string): void {
    this.#tree.setExtended(path, "user.overlay.opaque", opaqueValue);
    tryIfPermitted(() => this.#tree.setExtended(path, "trusted.overlay.opaque", opaqueValue));
  }

  #applyAttributes(path: string, entry: TarEntry): void {
    const kind = entry.kind === "name" ? "file" : entry.kind;
    // A user other than root must still be able to write into a directory, and to remove it.
    const mode = this.#tree.privileged || kind !== "directory" ? entry.mode : entry.mode | 0o700;
    this.#tree.setAttributes(path, kind, { ...entry, mode });
    for (const [name, value] of entry.extended) {
      // A layer may not set the attributes that overlayfs itself interprets.
      if (!/^(trusted|user)\.overlay\./.test(name)) tryIfPermitted(() => this.#tree.setExtended(path, name, value));
    }
  }
}

/** Splits a path: `./usr//bin/` gives `usr`, `bin`. @throws {TarError} if it contains `..` */
function partsOf(path: string): string[] {
  const parts = pathParts(path);
  if (parts.includes("..")) throw invalidLayerError(`${quotePath(path)} leads out of it`);
  return parts;
}

function quotePath(path: string): string {
  return JSON.stringify(fromUtf8(fromLatin1(path)));
}

function invalidLayerError(why: string): TarError {
  return new TarError(`The layer is refused: ${why}`);
}
