/** The messages of FUSE, version 7.31, as <linux/fuse.h> defines them. Both supported processors are little-endian. */
import type { CString, FileStatus } from "./system_calls.ts";

export const opcodes = {
  lookUp: 1,
  forget: 2,
  getAttributes: 3,
  setAttributes: 4,
  readLink: 5,
  symlink: 6,
  makeNode: 8,
  makeDirectory: 9,
  unlink: 10,
  removeDirectory: 11,
  rename: 12,
  link: 13,
  read: 15,
  write: 16,
  statFileSystem: 17,
  sync: 20,
  init: 26,
  openDirectory: 27,
  readDirectory: 28,
  releaseDirectory: 29,
  syncDirectory: 30,
  interrupt: 36,
  batchForget: 42,
  allocate: 43,
  renameWithFlags: 45,
  seek: 46,
  temporaryFile: 51,
} as const;

/** The largest read or write that the kernel sends in one request. */
export const transferBytesMax = 1024 * 1024;
export const requestHeaderBytes = 40;
export const responseHeaderBytes = 16;
/** The kernel trusts names and attributes for this long, since nearly every change passes through it. */
const cacheSeconds = 1n;

/** A request in a buffer that the next one overwrites. Offsets count from the end of the header. */
export class FuseRequest {
  readonly buffer = new Uint8Array(transferBytesMax + 4096);
  readonly #view = new DataView(this.buffer.buffer);

  get opcode(): number {
    return this.#view.getUint32(4, true);
  }

  get unique(): bigint {
    return this.#view.getBigUint64(8, true);
  }

  get inodeId(): number {
    return Number(this.#view.getBigUint64(16, true));
  }

  get uid(): number {
    return this.#view.getUint32(24, true);
  }

  get gid(): number {
    return this.#view.getUint32(28, true);
  }

  get threadId(): number {
    return this.#view.getUint32(32, true);
  }

  u32(offset: number): number {
    return this.#view.getUint32(requestHeaderBytes + offset, true);
  }

  i64(offset: number): bigint {
    return this.#view.getBigInt64(requestHeaderBytes + offset, true);
  }

  /** Reads a size, an offset or a count. */
  number(offset: number): number {
    return Number(this.i64(offset));
  }

  bytes(offset: number, length: number): Uint8Array<ArrayBuffer> {
    return this.buffer.subarray(requestHeaderBytes + offset, requestHeaderBytes + offset + length);
  }

  name(offset: number): CString {
    const start = requestHeaderBytes + offset;
    return this.buffer.subarray(start, this.buffer.indexOf(0, start) + 1);
  }
}

/** A response in a buffer that the next one overwrites. Each method writes a body, and returns its length. */
export class FuseResponse {
  readonly buffer = new Uint8Array(responseHeaderBytes + transferBytesMax);
  readonly body = this.buffer.subarray(responseHeaderBytes);
  readonly #header = new DataView(this.buffer.buffer);
  readonly #view = new DataView(this.buffer.buffer, responseHeaderBytes);

  /** @returns the length of the whole message */
  finish(unique: bigint, errno: number, bodyBytes: number): number {
    this.#header.setUint32(0, responseHeaderBytes + bodyBytes, true);
    this.#header.setInt32(4, -errno, true);
    this.#header.setBigUint64(8, unique, true);
    return responseHeaderBytes + bodyBytes;
  }

  zeros(length: number): number {
    this.body.fill(0, 0, length);
    return length;
  }

  /** Accepts large requests and ID-mapped mounts. Without the write-back cache, each write arrives before it returns. */
  init(request: FuseRequest): number {
    const asyncRead = 1 << 0;
    const bigWrites = 1 << 5;
    const maxPages = 1 << 22;
    const extended = 1 << 30;
    const allowsIdMaps = 1 << 8;
    const flags = request.u32(12) & (asyncRead | bigWrites | maxPages | extended);
    const length = this.zeros(64);
    this.#view.setUint32(0, 7, true);
    this.#view.setUint32(4, 31, true);
    this.#view.setUint32(8, request.u32(8), true);
    this.#view.setUint32(12, flags, true);
    this.#view.setUint32(20, transferBytesMax, true);
    this.#view.setUint16(28, transferBytesMax / 4096, true);
    if (flags & extended) this.#view.setUint32(32, request.u32(16) & allowsIdMaps, true);
    return length;
  }

  entry(inodeId: number, status: FileStatus): number {
    const length = this.zeros(128);
    this.#view.setBigUint64(0, BigInt(inodeId), true);
    this.#view.setBigUint64(16, cacheSeconds, true);
    this.#view.setBigUint64(24, cacheSeconds, true);
    this.#putStatus(40, status);
    return length;
  }

  /** Adds an empty `struct fuse_open_out` to the entry, since this server has no file handles. */
  openedEntry(inodeId: number, status: FileStatus): number {
    const length = this.zeros(144);
    this.entry(inodeId, status);
    return length;
  }

  offset(offset: number): number {
    this.#view.setBigUint64(0, BigInt(offset), true);
    return 8;
  }

  attributes(status: FileStatus): number {
    const length = this.zeros(104);
    this.#view.setBigUint64(0, cacheSeconds, true);
    this.#putStatus(16, status);
    return length;
  }

  written(count: number): number {
    const length = this.zeros(8);
    this.#view.setUint32(0, count, true);
    return length;
  }

  /** @param statfs a `struct statfs` of a 64-bit system */
  fileSystem(statfs: DataView, { isFull }: { readonly isFull: boolean }): number {
    const length = this.zeros(80);
    // The counts are those of all, free and available blocks, and of all and free inodes.
    for (let i = 0; i < 5; i++) {
      const isHidden = isFull && (i === 1 || i === 2);
      this.#view.setBigUint64(8 * i, isHidden ? 0n : statfs.getBigUint64(16 + 8 * i, true), true);
    }
    this.#view.setUint32(40, statfs.getUint32(8, true), true);
    this.#view.setUint32(44, statfs.getUint32(64, true), true);
    this.#view.setUint32(48, statfs.getUint32(72, true), true);
    return length;
  }

  /** Converts as many records of getdents64 as fit. Each keeps its offset, from which the next request continues. */
  directoryEntries(records: Uint8Array, bytesMax: number): number {
    const view = new DataView(records.buffer, records.byteOffset);
    let length = 0;
    for (let at = 0; at < records.length; at += view.getUint16(at + 16, true)) {
      const name = records.subarray(at + 19, records.indexOf(0, at + 19));
      const end = length + 24 + Math.ceil(name.length / 8) * 8;
      if (end > bytesMax) break;
      this.body.fill(0, length, end);
      this.body.set(records.subarray(at, at + 16), length);
      this.#view.setUint32(length + 16, name.length, true);
      this.#view.setUint32(length + 20, view.getUint8(at + 18), true);
      this.body.set(name, length + 24);
      length = end;
    }
    return length;
  }

  /** Converts a `struct statx` to a `struct fuse_attr`. */
  #putStatus(at: number, { bytes, view, mode, links }: FileStatus): void {
    // The inode's number, its size and its blocks follow one another in both.
    this.body.set(bytes.subarray(32, 56), at);
    // The times are those of the last access, modification and change.
    [64, 112, 96].forEach((from, i) => {
      this.#view.setBigInt64(at + 24 + 8 * i, view.getBigInt64(from, true), true);
      this.#view.setUint32(at + 48 + 4 * i, view.getUint32(from + 8, true), true);
    });
    this.#view.setUint32(at + 60, mode, true);
    this.#view.setUint32(at + 64, links, true);
    this.body.set(bytes.subarray(20, 28), at + 68);
    const major = view.getUint32(128, true);
    const minor = view.getUint32(132, true);
    this.#view.setUint32(at + 76, (minor & 0xff) | major << 8 | (minor & ~0xff) << 12, true);
    this.#view.setUint32(at + 80, view.getUint32(4, true), true);
  }
}
