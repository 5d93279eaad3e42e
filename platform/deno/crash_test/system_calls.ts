/** The system calls of the crash-test file system, which Deno lacks or offers only for paths in UTF-8. */
import { getSystemErrorName } from "node:util";
import { utf8 } from "../../../base/bytes.ts";

const symbols = {
  openat: { parameters: ["i32", "buffer", "i32", "u32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  dup: { parameters: ["i32"], result: "i32" },
  flock: { parameters: ["i32", "i32"], result: "i32" },
  read: { parameters: ["i32", "buffer", "usize"], result: "i32" },
  write: { parameters: ["i32", "buffer", "usize"], result: "i32" },
  pread: { parameters: ["i32", "buffer", "usize", "i64"], result: "i32" },
  pwrite: { parameters: ["i32", "buffer", "usize", "i64"], result: "i32" },
  lseek: { parameters: ["i32", "i64", "i32"], result: "i64" },
  ioctl: { parameters: ["i32", "u64", "buffer"], result: "i32" },
  ftruncate: { parameters: ["i32", "i64"], result: "i32" },
  fallocate: { parameters: ["i32", "i32", "i64", "i64"], result: "i32" },
  fsync: { parameters: ["i32"], result: "i32", nonblocking: true },
  fdatasync: { parameters: ["i32"], result: "i32", nonblocking: true },
  statx: { parameters: ["i32", "buffer", "i32", "u32", "buffer"], result: "i32" },
  fstatfs: { parameters: ["i32", "buffer"], result: "i32" },
  mkdirat: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  symlinkat: { parameters: ["buffer", "i32", "buffer"], result: "i32" },
  readlinkat: { parameters: ["i32", "buffer", "buffer", "usize"], result: "i32" },
  linkat: { parameters: ["i32", "buffer", "i32", "buffer", "i32"], result: "i32" },
  unlinkat: { parameters: ["i32", "buffer", "i32"], result: "i32" },
  renameat2: { parameters: ["i32", "buffer", "i32", "buffer", "u32"], result: "i32" },
  fchownat: { parameters: ["i32", "buffer", "u32", "u32", "i32"], result: "i32" },
  chmod: { parameters: ["buffer", "u32"], result: "i32" },
  utimensat: { parameters: ["i32", "buffer", "buffer", "i32"], result: "i32" },
  mount: { parameters: ["buffer", "buffer", "buffer", "u64", "buffer"], result: "i32" },
  poll: { parameters: ["buffer", "u64", "i32"], result: "i32" },
  pollInBackground: { name: "poll", parameters: ["buffer", "u64", "i32"], result: "i32", nonblocking: true },
  /** Used for mknodat and getdents64, which old libc versions do not export. */
  syscall: { parameters: ["i64", "i32", "buffer", "u32", "u32"], result: "i32" },
  __errno_location: { parameters: [], result: "pointer" },
} as const;

const isArm = Deno.build.arch === "aarch64";

export const callNumbers = isArm ? { mknodat: 33, getdents64: 61 } : { mknodat: 259, getdents64: 217 };

export const O = {
  RDONLY: 0,
  RDWR: 2,
  CREAT: 0o100,
  TRUNC: 0o1000,
  NONBLOCK: 0o4000,
  NOFOLLOW: isArm ? 0o100000 : 0o400000,
  PATH: 0o10000000,
  TMPFILE: isArm ? 0o20040000 : 0o20200000,
} as const;

/** The modes of fallocate. */
export const allocation = { keepSize: 1, punchHole: 2, zeroRange: 16 } as const;

export const AT = { FDCWD: -100, SYMLINK_NOFOLLOW: 0x100, REMOVEDIR: 0x200, SYMLINK_FOLLOW: 0x400, EMPTY_PATH: 0x1000 };

export const errnos = {
  ENOENT: 2,
  EINTR: 4,
  EIO: 5,
  ENXIO: 6,
  EAGAIN: 11,
  ENODEV: 19,
  EINVAL: 22,
  ENOSPC: 28,
  ENOSYS: 38,
  EOPNOTSUPP: 95,
  ESTALE: 116,
} as const;

export const fileTypes = { mask: 0o170000, directory: 0o040000, regular: 0o100000, symlink: 0o120000 } as const;

export class SystemCallError extends Error {
  override readonly name = "SystemCallError";
  readonly errno: number;
  constructor(errno: number) {
    super(getSystemErrorName(-errno));
    this.errno = errno;
  }
}

/** A file name or path with its final NUL. It need not be UTF-8. */
export type CString = Uint8Array<ArrayBuffer>;

export function cString(text: string): CString {
  return new Uint8Array(utf8(`${text}\0`));
}

export const emptyPath = cString("");

/** Returns the path that leads to an open file itself, whatever has happened to its name. */
export function pathOfDescriptor(descriptor: number): CString {
  return cString(`/proc/self/fd/${descriptor}`);
}

/** A `struct statx`, whose layout is the same on every processor. */
export class FileStatus {
  readonly bytes = new Uint8Array(256);
  readonly view = new DataView(this.bytes.buffer);

  get links(): number {
    return this.view.getUint32(16, true);
  }

  get mode(): number {
    return this.view.getUint16(28, true);
  }

  get type(): number {
    return this.mode & fileTypes.mask;
  }

  get size(): number {
    return Number(this.view.getBigUint64(40, true));
  }

  /** The inode's number with its type and time of birth, because a file system uses a number again. */
  get identity(): string {
    const { view } = this;
    return `${view.getBigUint64(32, true)} ${this.type} ${view.getBigInt64(80, true)}.${view.getUint32(88, true)}`;
  }
}

/** The C library. It stays loaded until the process ends. */
export class SystemCalls {
  readonly libc = Deno.dlopen("libc.so.6", symbols).symbols;
  readonly #errno = new Deno.UnsafePointerView(this.libc.__errno_location() as Deno.PointerObject);

  /** The error of the last call that failed. It must be read at once. */
  get errno(): number {
    return this.#errno.getInt32();
  }

  /** @throws SystemCallError if the call that returned this result has failed */
  check(result: number): number {
    if (result < 0) throw new SystemCallError(this.errno);
    return result;
  }

  open(directory: number, name: CString, flags: number, mode = 0o600): number {
    return this.check(this.libc.openat(directory, name, flags, mode));
  }

  /** Describes an open file, or an entry of an open directory. No symbolic link is followed. */
  status(descriptor: number, name = emptyPath): FileStatus {
    const status = new FileStatus();
    const basicsAndBirth = 0xfff;
    this.check(this.libc.statx(descriptor, name, AT.EMPTY_PATH | AT.SYMLINK_NOFOLLOW, basicsAndBirth, status.bytes));
    return status;
  }

  /** @returns the number of bytes read, which is smaller than the buffer only at the end of the file */
  readAt(descriptor: number, into: Uint8Array<ArrayBuffer>, offset: number): number {
    let done = 0;
    while (done < into.length) {
      const count = this.check(
        this.libc.pread(descriptor, into.subarray(done), BigInt(into.length - done), BigInt(offset + done)),
      );
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  writeAt(descriptor: number, bytes: Uint8Array<ArrayBuffer>, offset: number): void {
    for (let done = 0; done < bytes.length;) {
      done += this.check(
        this.libc.pwrite(descriptor, bytes.subarray(done), BigInt(bytes.length - done), BigInt(offset + done)),
      );
    }
  }

  seek(descriptor: number, offset: number, whence: number): number {
    return this.check(Number(this.libc.lseek(descriptor, BigInt(offset), whence)));
  }

  allocate(descriptor: number, mode: number, start: number, length: number): void {
    this.check(this.libc.fallocate(descriptor, mode, BigInt(start), BigInt(length)));
  }

  truncate(descriptor: number, size: number): void {
    this.check(this.libc.ftruncate(descriptor, BigInt(size)));
  }
}
