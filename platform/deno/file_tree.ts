import { fromLatin1, toLatin1 } from "../../base/bytes.ts";
import type { FileAttributes, FileTree, TreeEntry, TreeEntryKind, TreeFile } from "../archives.ts";
import { DiskError, type DiskErrorKind } from "../mod.ts";
import { type Libc, openLibc, resultOf } from "./libc.ts";

/** Linux ABI constants. These have the same values on every architecture that Deno supports. */
const writeNew = 0o2000301; // O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC
const readOnly = 0o2000000; // O_RDONLY | O_CLOEXEC
const nonBlocking = 0o4000; // O_NONBLOCK: opening a FIFO would wait for its writer
const noFollow = 0x100; // AT_SYMLINK_NOFOLLOW
const removeDirectory = 0x200; // AT_REMOVEDIR
const basicStats = 0x7ff; // STATX_BASIC_STATS
// O_DIRECTORY and O_NOFOLLOW
const [onlyDirectory, noLink] = Deno.build.arch === "aarch64" ? [0o40000, 0o100000] : [0o200000, 0o400000];
const [mknodat, getdents] = Deno.build.arch === "aarch64" ? [33, 61] : [259, 217];

const kinds: Readonly<Record<number, TreeEntryKind>> = {
  0o010000: "fifo",
  0o020000: "character",
  0o040000: "directory",
  0o060000: "block",
  0o100000: "file",
  0o120000: "link",
  0o140000: "socket",
};
const deviceModes = { fifo: 0o010000, character: 0o020000, block: 0o060000 } as const;

const errors: Readonly<Record<number, readonly [kind: DiskErrorKind, text: string]>> = {
  1: ["permission", "operation not permitted"],
  2: ["notFound", "no such file or directory"],
  5: ["io", "input/output error"],
  13: ["permission", "permission denied"],
  17: ["alreadyExists", "file exists"],
  20: ["io", "not a directory"],
  21: ["io", "is a directory"],
  // EINVAL is returned for an ID that the user namespace does not map.
  22: ["permission", "invalid argument"],
  24: ["io", "too many open files"],
  28: ["noSpace", "no space left on device"],
  30: ["permission", "read-only file system"],
  31: ["io", "too many links"],
  36: ["io", "file name too long"],
  39: ["io", "directory not empty"],
  40: ["io", "too many levels of symbolic links"],
  95: ["permission", "operation not supported"],
  122: ["noSpace", "disk quota exceeded"],
};

/** Encodes a latin1 string as a NUL-terminated C string. */
function cString(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length + 1);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** Opens `directory` as a tree. Paths are resolved relative to its file descriptor. */
export function openFileTree(directory: string): FileTree {
  const library = openLibc();
  const libc = library.symbols;
  const base = toLatin1(new TextEncoder().encode(directory));
  const root = resultOf(libc, () => libc.openat(-100, cString(base), readOnly, 0));
  if (root < 0) {
    library.close();
    throw failure("open", base, -root);
  }
  return treeAt(libc, { root, base, shown: base }, () => library.close());
}

function failure(doing: string, path: string, errno: number): DiskError {
  const [kind, text] = errors[errno] ?? ["io", `error ${errno}`];
  return new DiskError(kind, `Cannot ${doing} ${new TextDecoder().decode(fromLatin1(path))}: ${text}`);
}

interface OpenDirectory {
  readonly root: number;
  /** The directory's path for the calls that take no descriptor. */
  readonly base: string;
  /** The directory's path in messages. */
  readonly shown: string;
}

function treeAt(libc: Libc, { root, base, shown }: OpenDirectory, onClose = () => {}): FileTree {
  /** Returns the result of a call, or one of the expected errnos, negated. @throws DiskError for another errno */
  function run(doing: string, path: string, call: () => number | bigint, expected: readonly number[] = []): number {
    const result = resultOf(libc, call);
    if (result < 0 && !expected.includes(-result)) throw failure(doing, `${shown}/${path}`, -result);
    return result;
  }

  const relative = (path: string) => cString(path === "" ? "." : path);
  const absolute = (path: string) => cString(`${base}/${path}`);
  const privileged = Deno.uid() === 0;
  const keepsOwners = privileged && mapsSeveralIds();
  const times = new Uint8Array(32);
  const timesView = new DataView(times.buffer);

  function setTimes(path: string, { modified }: FileAttributes): void {
    for (const at of [0, 16]) {
      timesView.setBigInt64(at, BigInt(modified.seconds), true);
      timesView.setBigInt64(at + 8, BigInt(modified.nanoseconds), true);
    }
    run("set the time of", path, () => libc.utimensat(root, relative(path), times, noFollow));
  }

  function setExtended(path: string, name: string, value: Uint8Array): void {
    const bytes = value as Uint8Array<ArrayBuffer>;
    run(`set ${name} of`, path, () => libc.lsetxattr(absolute(path), cString(name), bytes, BigInt(bytes.length), 0));
  }

  function remove(path: string): void {
    // Only EISDIR shows a directory. Linux returns EPERM for a protected link too, which must not be followed.
    const errno = -run("remove", path, () => libc.unlinkat(root, relative(path), 0), [2, 21]);
    if (errno === 0 || errno === 2) return;
    for (const name of list(path)) remove(`${path}/${name}`);
    run("remove", path, () => libc.unlinkat(root, relative(path), removeDirectory));
  }

  /** Lists a directory with getdents64, because Deno's API only supports UTF-8 names. */
  function list(path: string): string[] {
    const descriptor = run("open", path, () => libc.openat(root, relative(path), readOnly, 0));
    const names = [] as string[];
    const buffer = new Uint8Array(65_536);
    const view = new DataView(buffer.buffer);
    try {
      for (;;) {
        const length = run("list", path, () => libc.syscall(BigInt(getdents), descriptor, buffer, buffer.length, 0));
        if (length === 0) return names.filter((name) => name !== "." && name !== "..").sort();
        for (let at = 0; at < length; at += view.getUint16(at + 16, true)) {
          names.push(toLatin1(buffer.subarray(at + 19, buffer.indexOf(0, at + 19))));
        }
      }
    } finally {
      libc.close(descriptor);
    }
  }

  return {
    privileged,
    keepsOwners,
    makeDirectory(path) {
      run("make directory", path, () => libc.mkdirat(root, relative(path), 0o755));
    },
    makeFile(path) {
      const descriptor = run("make", path, () => libc.openat(root, relative(path), writeNew, 0o600));
      return treeFile(libc, descriptor, (doing, call) => run(doing, path, call));
    },
    makeLink(path, target) {
      run("make link", path, () => libc.symlinkat(cString(target), root, relative(path)));
    },
    makeName(path, existing) {
      run("link", path, () => libc.linkat(root, relative(existing), root, relative(path), 0));
    },
    makeDevice(path, kind, major, minor) {
      const device = (minor & 0xff) | ((major & 0xfff) << 8) | ((minor & ~0xff) << 12);
      const mode = deviceModes[kind] | 0o600;
      run("make device", path, () => libc.syscall(BigInt(mknodat), root, relative(path), mode, device >>> 0));
    },
    remove,
    setAttributes(path, kind, attributes) {
      const { uid, gid, mode } = attributes;
      // Change the owner first, because chown clears the setuid bit.
      const chown = () => libc.fchownat(root, relative(path), uid, gid, noFollow);
      // Ignore EPERM and EINVAL: in a user namespace, chown fails for unmapped IDs.
      if (privileged) run("change the owner of", path, chown, [1, 22]);
      if (kind !== "link") run("change the mode of", path, () => libc.fchmodat(root, relative(path), mode, 0));
      setTimes(path, attributes);
    },
    setExtended,
    stat(path) {
      const buffer = new Uint8Array(256);
      const result = run("stat", path, () => libc.statx(root, relative(path), noFollow, basicStats, buffer), [2]);
      return result < 0 ? null : entryOf(buffer);
    },
    openDirectory(path) {
      const opened = run("open", path, () => libc.openat(root, relative(path), readOnly | onlyDirectory | noLink, 0));
      return treeAt(libc, { root: opened, base: `/proc/self/fd/${opened}`, shown: `${shown}/${path}` });
    },
    list,
    readLink(path) {
      const buffer = new Uint8Array(4096);
      const length = run("read link", path, () => libc.readlinkat(root, relative(path), buffer, BigInt(buffer.length)));
      return toLatin1(buffer.subarray(0, length));
    },
    readExtended(path) {
      const found = new Map<string, Uint8Array>();
      const buffer = new Uint8Array(65_536);
      const length = Number(libc.llistxattr(absolute(path), buffer, BigInt(buffer.length)));
      const names = length <= 0 ? [] : toLatin1(buffer.subarray(0, length - 1)).split("\0");
      for (const name of names) {
        const size = Number(libc.lgetxattr(absolute(path), cString(name), buffer, BigInt(buffer.length)));
        if (size >= 0) found.set(name, buffer.slice(0, size));
      }
      return found;
    },
    read(path, offset, length) {
      const descriptor = run("open", path, () => libc.openat(root, relative(path), readOnly | noLink | nonBlocking, 0));
      try {
        const bytes = new Uint8Array(length);
        let filled = 0;
        while (filled < length) {
          const part = bytes.subarray(filled);
          const count = run(
            "read",
            path,
            () => libc.pread(descriptor, part, BigInt(part.length), BigInt(offset + filled)),
          );
          if (count === 0) break;
          filled += count;
        }
        return bytes.subarray(0, filled);
      } finally {
        libc.close(descriptor);
      }
    },
    sync() {
      // The kernel reports a lost write only once, so a failed syncfs must not be repeated.
      let result: number | undefined;
      run("sync", "", () => result ??= libc.syncfs(root));
    },
    close() {
      libc.close(root);
      onClose();
    },
  };
}

/** Whether this process's user namespace has more than one UID. */
function mapsSeveralIds(): boolean {
  try {
    return !/^\s*\d+\s+\d+\s+1\s*$/.test(Deno.readTextFileSync("/proc/self/uid_map"));
  } catch {
    return true; // A kernel without user namespaces has no such file.
  }
}

function treeFile(
  libc: Libc,
  descriptor: number,
  run: (doing: string, call: () => number | bigint) => number,
): TreeFile {
  return {
    write(offset, bytes) {
      for (let at = 0; at < bytes.length;) {
        const part = (at === 0 ? bytes : bytes.subarray(at)) as Uint8Array<ArrayBuffer>;
        // A write that makes no progress counts as a failure, so that the loop ends.
        at += run("write", () => Number(libc.pwrite(descriptor, part, BigInt(part.length), BigInt(offset + at))) || -1);
      }
    },
    truncate(sizeBytes) {
      run("truncate", () => libc.ftruncate(descriptor, BigInt(sizeBytes)));
    },
    close: () => void libc.close(descriptor),
  };
}

function entryOf(buffer: Uint8Array<ArrayBuffer>): TreeEntry {
  const view = new DataView(buffer.buffer);
  const mode = view.getUint16(28, true);
  return {
    kind: kinds[mode & 0o170000] ?? "file",
    mode: mode & 0o7777,
    names: view.getUint32(16, true),
    uid: view.getUint32(20, true),
    gid: view.getUint32(24, true),
    // An inode's number is unique only on its device.
    inode: `${view.getBigUint64(136, true)}:${view.getBigUint64(32, true)}`,
    sizeBytes: Number(view.getBigUint64(40, true)),
    modified: { seconds: Number(view.getBigInt64(112, true)), nanoseconds: view.getUint32(120, true) },
    major: view.getUint32(128, true),
    minor: view.getUint32(132, true),
  };
}
