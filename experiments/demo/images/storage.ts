/** Trees of files in memory. The shell's own would not do, because nginx serves files without the shell being loaded. */
import type { ModelStorage } from "../../../kubelet/portable.ts";
import type { Clock } from "../../../platform/mod.ts";

export interface Inode {
  mode: number;
  uid: number;
  modifiedAtMs: number;
  /** A directory, a file, a symbolic link and a device each have one of these four. */
  readonly entries?: Map<string, Inode>;
  bytes?: Uint8Array;
  readonly target?: string;
  readonly write?: (bytes: Uint8Array) => void;
  /** A buffer that only this file appends to. It begins with `bytes`. */
  reserved?: Uint8Array | undefined;
  /** Whether the real image has more in this directory. */
  isPartial?: boolean;
}

export function newDirectory(modifiedAtMs: number, mode = 0o755): Inode {
  return { mode, uid: 0, modifiedAtMs, entries: new Map() };
}

/** Appends to a file. Its buffer doubles when it is full, so that a growing log is not copied for each line. */
export function append(file: Inode, more: Uint8Array): void {
  const { bytes = new Uint8Array() } = file;
  const length = bytes.length + more.length;
  if (file.reserved === undefined || file.reserved.length < length) {
    file.reserved = new Uint8Array(2 * length);
    file.reserved.set(bytes);
  }
  file.reserved.set(more, bytes.length);
  file.bytes = file.reserved.subarray(0, length);
}

/** Returns the names in a path, with `.` and `..` resolved. */
export function namesOf(path: string): string[] {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return names;
}

export function resolvePath(base: string, path: string): string {
  return `/${namesOf(path.startsWith("/") ? path : `${base}/${path}`).join("/")}`;
}

/** Returns the inode at a path. If it is missing, `fallback` is put there. The default is a directory like its parent. */
export function ensureInode(root: Inode, path: string, fallback?: Inode): Inode {
  return namesOf(path).reduce((parent, name, i, { length }) => {
    if (parent.entries === undefined) throw new Error(`${path}: not a directory`);
    const created = (i === length - 1 ? fallback : undefined) ?? newDirectory(parent.modifiedAtMs, parent.mode);
    return parent.entries.getOrInsert(name, created);
  }, root);
}

export class VolumeStorage implements ModelStorage {
  readonly root = newDirectory(0);
  readonly #clock: Pick<Clock, "now">;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  /** The files get new inodes, so a mount with a subPath keeps the old content, as in Kubernetes. */
  provide(...[path, mode, files]: Parameters<ModelStorage["provide"]>): void {
    const modifiedAtMs = this.#clock.now();
    const directory = ensureInode(this.root, path, newDirectory(modifiedAtMs, mode));
    if (files === undefined) return;
    directory.entries?.clear();
    for (const [name, file] of files) ensureInode(directory, name, { uid: 0, modifiedAtMs, ...file });
  }

  remove(path: string): void {
    ensureInode(this.root, `${path}/..`).entries?.delete(namesOf(path).at(-1) ?? "");
  }
}
