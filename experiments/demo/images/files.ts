/** The files of a container as one user sees them: its image, its mounts, and the rights to both. */
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { Clock } from "../../../platform/mod.ts";
import { inodeBytes, maxWrittenBytes } from "./limits.ts";
import { append, type Inode, namesOf, resolvePath } from "./storage.ts";

const errors = {
  EPERM: [1, "Operation not permitted"],
  ENOENT: [2, "No such file or directory"],
  EACCES: [13, "Permission denied"],
  EBUSY: [16, "Device or resource busy"],
  EEXIST: [17, "File exists"],
  ENOTDIR: [20, "Not a directory"],
  EISDIR: [21, "Is a directory"],
  EINVAL: [22, "Invalid argument"],
  ENOSPC: [28, "No space left on device"],
  EROFS: [30, "Read-only file system"],
  ENOTEMPTY: [39, "Directory not empty"],
  ELOOP: [40, "Too many levels of symbolic links"],
} as const;
const maxLinks = 40;
const rights = { read: 4, write: 2 } as const;

export class FileError extends Error {
  override readonly name = "FileError";
  readonly code: keyof typeof errors;
  readonly errno: number;
  /** The C library's words for the error. */
  readonly text: string;

  constructor(code: keyof typeof errors) {
    super(`${code}: ${errors[code][1]}`);
    this.code = code;
    [this.errno, this.text] = errors[code];
  }
}

/** Returns the result of `work`, or the FileError that it throws. */
export function orFileError<T>(work: () => T): T | FileError {
  try {
    return work();
  } catch (error) {
    if (error instanceof FileError) return error;
    throw error;
  }
}

export interface Mount {
  readonly inode: Inode;
  readonly isReadOnly: boolean;
  /** Whether the pod's fsGroup gives its processes access to the files of other users. */
  readonly isGroupOwned?: boolean;
}

export interface User {
  readonly uid: number;
  readonly groups: readonly number[];
}

/** The end of a walk along a path. */
export interface Location {
  /** The path without symbolic links. */
  readonly path: string;
  readonly inode: Inode | undefined;
  readonly mount: Mount;
  /** The last directory that exists, and the names that follow it. */
  readonly parent: Inode;
  readonly rest: readonly string[];
}

/** All paths are absolute, and all methods throw {@linkcode FileError}. */
export class ContainerFiles {
  readonly uid: number;
  readonly #root: Mount;
  readonly #mounts: Map<string, Mount>;
  readonly #clock: Pick<Clock, "now">;
  readonly #isInRootGroup: boolean;
  /** The bytes that this container has added, less those that it has removed. */
  #addedBytes = 0;

  constructor(root: Mount, mounts: Map<string, Mount>, { uid, groups }: User, clock: Pick<Clock, "now">) {
    this.#root = root;
    this.#mounts = mounts;
    this.uid = uid;
    this.#isInRootGroup = groups.includes(0);
    this.#clock = clock;
  }

  asUser(uid: number): ContainerFiles {
    return new ContainerFiles(this.#root, this.#mounts, { uid, groups: [uid] }, this.#clock);
  }

  locate(path: string, followsLast = true, linksLeft = maxLinks): Location {
    if (linksLeft < 0) throw new FileError("ELOOP");
    const names = namesOf(path);
    let mount = this.#root;
    let parent = mount.inode;
    let inode = parent;
    let walked = "";
    for (const [i, name] of names.entries()) {
      parent = inode;
      if (parent.entries === undefined) throw new FileError("ENOTDIR");
      const mounted = this.#mounts.get(`${walked}/${name}`);
      const next = mounted?.inode ?? parent.entries.get(name);
      if (next === undefined) return { path: `/${names.join("/")}`, inode: next, mount, parent, rest: names.slice(i) };
      if (next.target !== undefined && (followsLast || i < names.length - 1)) {
        const followed = [resolvePath(walked, next.target), ...names.slice(i + 1)].join("/");
        return this.locate(followed, followsLast, linksLeft - 1);
      }
      mount = mounted ?? mount;
      inode = next;
      walked += `/${name}`;
    }
    return { path: walked || "/", inode, mount, parent, rest: names.slice(-1) };
  }

  /** Returns undefined for a path that leads nowhere, whatever the reason. */
  find(path: string): Inode | undefined {
    const location = orFileError(() => this.locate(path));
    return location instanceof FileError ? undefined : location.inode;
  }

  stat(path: string, followsLast = true): Inode {
    const { inode } = this.locate(path, followsLast);
    if (inode === undefined) throw new FileError("ENOENT");
    return inode;
  }

  read(path: string): Uint8Array {
    const inode = this.stat(path);
    if (inode.entries !== undefined) throw new FileError("EISDIR");
    this.#require("read", inode, this.locate(path).mount);
    return inode.bytes ?? new Uint8Array();
  }

  readText(path: string): string {
    return fromUtf8(this.read(path));
  }

  list(path: string): string[] {
    const inode = this.stat(path);
    if (inode.entries === undefined) throw new FileError("ENOTDIR");
    this.#require("read", inode, this.locate(path).mount);
    return [...inode.entries.keys()].sort();
  }

  write(path: string, content: string | Uint8Array, { appends = false } = {}): void {
    const bytes = typeof content === "string" ? utf8(content) : content;
    const location = this.locate(path);
    const inode = location.inode ?? this.create(location.path, { mode: 0o644, bytes: new Uint8Array() });
    if (inode.write !== undefined) return inode.write(bytes);
    if (inode.bytes === undefined) throw new FileError("EISDIR");
    this.#require("write", inode, location.mount);
    this.#reserve(bytes.length - (appends ? 0 : inode.bytes.length));
    if (appends) append(inode, bytes);
    else Object.assign(inode, { bytes, reserved: undefined });
    inode.modifiedAtMs = this.#clock.now();
  }

  create(path: string, content: Omit<Inode, "uid" | "modifiedAtMs">): Inode {
    const { inode, parent, mount, rest: [name = "", ...missing] } = this.locate(path, false);
    if (inode !== undefined) throw new FileError("EEXIST");
    if (missing.length > 0) throw new FileError("ENOENT");
    this.#require("write", parent, mount);
    this.#reserve(inodeBytes + (content.bytes?.length ?? 0));
    const created = { ...content, uid: this.uid, modifiedAtMs: this.#clock.now() };
    parent.entries?.set(name, created);
    return created;
  }

  /** Creates a directory and its parents, as far as they are missing. */
  makeDirectories(path: string): void {
    if (this.find(path)?.entries !== undefined) return;
    this.makeDirectories(resolvePath(path, ".."));
    this.create(path, { mode: 0o755, entries: new Map() });
  }

  remove(path: string): void {
    const { inode, parent, mount, rest: [name = ""] } = this.locate(path, false);
    if (inode === undefined) throw new FileError("ENOENT");
    if (inode === mount.inode) throw new FileError("EBUSY");
    this.#require("write", parent, mount);
    if (inode.entries?.size) throw new FileError("ENOTEMPTY");
    parent.entries?.delete(name);
    this.#addedBytes -= inodeBytes + (inode.bytes?.length ?? 0);
  }

  change(path: string, change: Pick<Inode, "mode"> | Pick<Inode, "modifiedAtMs">): void {
    const inode = this.stat(path);
    const { mount } = this.locate(path);
    if (mount.isReadOnly) throw new FileError("EROFS");
    if (this.uid !== 0 && this.uid !== inode.uid) {
      if ("mode" in change) throw new FileError("EPERM");
      this.#require("write", inode, mount);
    }
    Object.assign(inode, change);
  }

  #reserve(bytes: number): void {
    if (this.#addedBytes + bytes > maxWrittenBytes) throw new FileError("ENOSPC");
    this.#addedBytes += bytes;
  }

  #require(right: keyof typeof rights, { uid, mode }: Inode, mount: Mount): void {
    if (right === "write" && mount.isReadOnly) throw new FileError("EROFS");
    if (this.uid === 0 || mount.isGroupOwned && uid !== this.uid) return;
    // A file of root belongs to the group of root.
    const shift = uid === this.uid ? 6 : uid === 0 && this.#isInRootGroup ? 3 : 0;
    if (((mode >> shift) & rights[right]) === 0) throw new FileError("EACCES");
  }
}
