import type { FileAttributes, FileTree, TreeEntry, TreeEntryKind, TreeFile } from "../archives.ts";
import { DiskError, type DiskErrorKind } from "../mod.ts";

interface File {
  readonly kind: TreeEntryKind;
  readonly inode: string;
  attributes: FileAttributes;
  bytes: Uint8Array;
  names: number;
  readonly target: string;
  readonly device: { readonly major: number; readonly minor: number };
  readonly extended: Map<string, Uint8Array>;
  readonly children: Map<string, File>;
}

function failure(kind: DiskErrorKind, doing: string, path: string): DiskError {
  return new DiskError(kind, `Cannot ${doing} ${path}`);
}

/** Creates an in-memory {@linkcode FileTree}, which can record owners and device nodes without root. */
export function createSimTree(options: { readonly privileged: boolean }, top?: File): FileTree {
  let inodes = 0;
  const make = (kind: TreeEntryKind, target = "", major = 0, minor = 0): File => ({
    kind,
    inode: String(++inodes),
    attributes: {
      mode: kind === "directory" ? 0o755 : 0o600,
      uid: 0,
      gid: 0,
      modified: { seconds: 0, nanoseconds: 0 },
    },
    bytes: new Uint8Array(0),
    names: 1,
    target,
    device: { major, minor },
    extended: new Map(),
    children: new Map(),
  });
  const root = top ?? make("directory");

  /** Looks up `path`. Throws if a parent is a symlink, which a real disk would follow and callers must avoid. */
  function find(path: string): File | null {
    let file: File | undefined = root;
    for (const part of path === "" ? [] : path.split("/")) {
      if (part === "" || part === "." || part === "..") throw new Error(`A path that is not allowed here: ${path}`);
      if (file.kind === "link") throw new Error(`A link is on the way: ${path}`);
      file = file.children.get(part);
      if (file === undefined) return null;
    }
    return file;
  }
  const existing = (doing: string, path: string) => find(path) ?? fail("notFound", doing, path);
  function fail(kind: DiskErrorKind, doing: string, path: string): never {
    throw failure(kind, doing, path);
  }
  function add(path: string, file: File): void {
    const slash = path.lastIndexOf("/");
    const parent = existing("make", path.slice(0, Math.max(0, slash)));
    if (parent.kind !== "directory") fail("io", "make", path);
    if (find(path) !== null) fail("alreadyExists", "make", path);
    parent.children.set(path.slice(slash + 1), file);
  }
  function contentOf(file: File): TreeFile {
    const grow = (size: number) => {
      const bytes = new Uint8Array(size);
      bytes.set(file.bytes.subarray(0, size));
      file.bytes = bytes;
    };
    return {
      write(offset, bytes) {
        if (offset + bytes.length > file.bytes.length) grow(offset + bytes.length);
        file.bytes.set(bytes, offset);
      },
      truncate: grow,
      close: () => {},
    };
  }

  return {
    privileged: options.privileged,
    keepsOwners: options.privileged,
    makeDirectory: (path) => add(path, make("directory")),
    makeFile(path) {
      const file = make("file");
      add(path, file);
      return contentOf(file);
    },
    makeLink: (path, target) => add(path, make("link", target)),
    makeName(path, old) {
      const file = existing("link", old);
      if (file.kind === "directory") fail("permission", "link", old);
      add(path, file);
      file.names++;
    },
    makeDevice(path, kind, major, minor) {
      const isWhiteout = kind === "character" && major === 0 && minor === 0;
      if (!options.privileged && kind !== "fifo" && !isWhiteout) fail("permission", "make device", path);
      add(path, make(kind, "", major, minor));
    },
    remove(path) {
      const file = find(path);
      if (file === null) return;
      const slash = path.lastIndexOf("/");
      find(path.slice(0, Math.max(0, slash)))?.children.delete(path.slice(slash + 1));
      file.names--;
    },
    setAttributes(path, kind, { mode, uid, gid, modified }) {
      const file = existing("describe", path);
      const owner = options.privileged ? { uid, gid } : { uid: file.attributes.uid, gid: file.attributes.gid };
      file.attributes = { mode: kind === "link" ? 0o777 : mode, ...owner, modified };
    },
    setExtended(path, name, value) {
      if (!options.privileged && !name.startsWith("user.")) fail("permission", `set ${name} of`, path);
      existing("describe", path).extended.set(name, value.slice());
    },
    stat(path): TreeEntry | null {
      const file = find(path);
      if (file === null) return null;
      const { kind, inode, attributes, names, device, bytes, target } = file;
      return {
        kind,
        inode,
        ...attributes,
        names,
        ...device,
        sizeBytes: kind === "link" ? target.length : bytes.length,
      };
    },
    openDirectory: (path) => createSimTree(options, existing("open", path)),
    list: (path) => [...existing("list", path).children.keys()].sort(),
    readLink: (path) => existing("read link", path).target,
    readExtended: (path) => new Map(existing("read", path).extended),
    read: (path, offset, length) => existing("read", path).bytes.slice(offset, offset + length),
    sync: () => {},
    close: () => {},
  };
}
