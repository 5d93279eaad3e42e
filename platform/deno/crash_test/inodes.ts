/**
 * The files of the backing directory that the kernel knows by number. Each is reached from its parent's descriptor
 * without following a link, so no name that a pod makes can lead this process out of the directory.
 */
import {
  AT,
  type CString,
  cString,
  errnos,
  type FileStatus,
  fileTypes,
  O,
  pathOfDescriptor,
  SystemCallError,
  type SystemCalls,
} from "./system_calls.ts";

/** The number of descriptors that stay open for files with a name. It is well below the usual limit of 1,024. */
const openFilesMax = 512;
const rootId = 1;

interface Link {
  readonly parent: Inode;
  readonly name: CString;
}

function keyOf(parent: Inode, name: CString): string {
  return `${parent.id}/${String.fromCharCode(...name)}`;
}

export interface Inode {
  readonly id: number;
  readonly identity: string;
  readonly type: number;
  /** The names that the kernel has used. A file without any keeps its descriptor, which is then the only way to it. */
  readonly links: Map<string, Link>;
  descriptor: number | null;
  /** The references that the kernel holds. */
  lookups: number;
}

export class InodeTable {
  readonly #calls: SystemCalls;
  readonly #byId = new Map<number, Inode>();
  readonly #byIdentity = new Map<string, Inode>();
  /** The inodes whose descriptors may be closed, oldest first. */
  readonly #closable = new Set<Inode>();
  #lastId = rootId - 1;

  constructor(directory: string, calls: SystemCalls) {
    this.#calls = calls;
    const descriptor = calls.open(AT.FDCWD, cString(`${directory}/.`), O.RDONLY);
    // A second server would have an undo log and a page cache of its own. The lock lasts as long as this process.
    const exclusiveAtOnce = 2 | 4;
    if (calls.libc.flock(descriptor, exclusiveAtOnce) < 0) throw new Error("another process serves this volume");
    this.#add(calls.status(descriptor)).descriptor = descriptor;
  }

  get(id: number): Inode {
    const inode = this.#byId.get(id);
    if (inode === undefined) throw new SystemCallError(errnos.ESTALE);
    return inode;
  }

  /** Finds an entry of a directory, and counts a reference of the kernel to it. */
  lookUp(parent: Inode, name: CString): { readonly inode: Inode; readonly status: FileStatus } {
    const status = this.#calls.status(this.descriptorOf(parent), name);
    const inode = this.#byIdentity.get(status.identity) ?? this.#add(status);
    this.addName(inode, parent, name);
    inode.lookups++;
    return { inode, status };
  }

  /** Takes over the descriptor of a new file without a name, and counts a reference of the kernel to it. */
  adopt(descriptor: number): Inode {
    const inode = this.#add(this.#calls.status(descriptor));
    inode.descriptor = descriptor;
    inode.lookups++;
    return inode;
  }

  addName(inode: Inode, parent: Inode, name: CString): void {
    inode.links.set(keyOf(parent, name), { parent, name: name.slice() });
    if (inode.descriptor !== null) this.#closable.add(inode);
  }

  /** @param inode the result of {@linkcode openEntry} in the same request */
  removeName(inode: Inode, parent: Inode, name: CString): void {
    inode.links.delete(keyOf(parent, name));
    if (inode.links.size === 0) this.#closable.delete(inode);
  }

  /** Returns one of the file's paths in the volume, for a message. */
  pathOf(inode: Inode): string {
    const [link] = inode.links.values();
    if (link === undefined) return "(a hard link of a removed file)";
    const name = new TextDecoder().decode(link.name.subarray(0, -1));
    return link.parent.id === rootId ? name : `${this.pathOf(link.parent)}/${name}`;
  }

  /** Opens the file whose name is about to be removed or changed, so that it can be reached afterwards. */
  openEntry(parent: Inode, name: CString): Inode | undefined {
    let status: FileStatus;
    try {
      status = this.#calls.status(this.descriptorOf(parent), name);
    } catch (error) {
      if (error instanceof SystemCallError && error.errno === errnos.ENOENT) return undefined;
      throw error;
    }
    const inode = this.#byIdentity.get(status.identity);
    if (inode === undefined) return undefined;
    this.addName(inode, parent, name);
    this.descriptorOf(inode);
    return inode;
  }

  /** Drops references of the kernel. */
  forget(id: number, count: number): Inode | undefined {
    const inode = this.#byId.get(id);
    if (inode !== undefined) inode.lookups -= count;
    return inode;
  }

  /** Whether neither the kernel nor a known name leads to the file. */
  isUnreferenced({ id, lookups, links }: Inode): boolean {
    return lookups <= 0 && links.size === 0 && id !== rootId;
  }

  remove(inode: Inode): void {
    this.#close(inode);
    this.#byId.delete(inode.id);
    this.#byIdentity.delete(inode.identity);
  }

  /** Returns a descriptor that is valid until {@linkcode closeExcess}. That of a regular file can read and write. */
  descriptorOf(inode: Inode): number {
    if (inode.descriptor !== null) return inode.descriptor;
    const [link] = inode.links.values();
    if (link === undefined) throw new SystemCallError(errnos.ESTALE);
    const calls = this.#calls;
    const { parent, name } = link;
    const handle = calls.open(this.descriptorOf(parent), name, O.PATH | O.NOFOLLOW);
    try {
      if (calls.status(handle).identity !== inode.identity) throw new SystemCallError(errnos.ESTALE);
      const flags = inode.type === fileTypes.regular ? O.RDWR : inode.type === fileTypes.directory ? O.RDONLY : null;
      inode.descriptor = flags === null
        ? calls.check(calls.libc.dup(handle))
        : calls.open(AT.FDCWD, pathOfDescriptor(handle), flags);
    } finally {
      calls.libc.close(handle);
    }
    this.#closable.add(inode);
    return inode.descriptor;
  }

  closeExcess(): void {
    while (this.#closable.size > openFilesMax) {
      const [oldest] = this.#closable;
      if (oldest !== undefined) this.#close(oldest);
    }
  }

  #close(inode: Inode): void {
    if (inode.descriptor !== null) this.#calls.libc.close(inode.descriptor);
    inode.descriptor = null;
    this.#closable.delete(inode);
  }

  #add({ identity, type }: FileStatus): Inode {
    const inode: Inode = { id: ++this.#lastId, identity, type, links: new Map(), descriptor: null, lookups: 0 };
    this.#byId.set(inode.id, inode);
    this.#byIdentity.set(identity, inode);
    return inode;
  }
}
