/**
 * Carries out FUSE requests on the backing directory. The kernel checks permissions, keeps locks and caches pages. It
 * also opens files by itself once OPEN and CREATE have been declined, and follows a write with O_SYNC or O_DSYNC, and
 * an msync, with a request to sync.
 */
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { prng } from "../../../base/prng.ts";
import { allocatedBytes, type ByteRange, roundUpToBlock } from "./extents.ts";
import { type Inode, InodeTable } from "./inodes.ts";
import { type FuseRequest, type FuseResponse, opcodes } from "./protocol.ts";
import {
  allocation,
  AT,
  callNumbers,
  type CString,
  cString,
  emptyPath,
  errnos,
  type FileStatus,
  fileTypes,
  O,
  pathOfDescriptor,
  SystemCallError,
  type SystemCalls,
} from "./system_calls.ts";
import { UndoLog } from "./undo_log.ts";

const changed = { mode: 1, uid: 2, gid: 4, size: 8, atime: 16, mtime: 32, atimeToNow: 128, mtimeToNow: 256 } as const;
const renameExchange = 2;
const unchangedId = 0xffff_ffff;
const setGroupId = 0o2000;
const setIds = 0o6000;

export interface FileSystemConfig {
  readonly backingDirectory: string;
  /** The path at which the undo log's file is created. It is unlinked at once. */
  readonly scratchFile: string;
  readonly isFull: () => boolean;
  readonly nowMs: () => number;
}

export interface FileLoss {
  readonly path: string;
  readonly bytes: number;
  /** The age of the file's oldest change that was not durable. */
  readonly ageMs: number;
}

export class CrashTestFileSystem {
  readonly #calls: SystemCalls;
  readonly #inodes: InodeTable;
  readonly #undoLog: UndoLog<Inode>;
  readonly #isFull: () => boolean;

  constructor({ backingDirectory, scratchFile, isFull, nowMs }: FileSystemConfig, calls: SystemCalls) {
    this.#calls = calls;
    this.#isFull = isFull;
    this.#inodes = new InodeTable(backingDirectory, calls);
    const scratch = calls.open(AT.FDCWD, cString(scratchFile), O.RDWR | O.CREAT | O.TRUNC);
    calls.check(calls.libc.unlinkat(AT.FDCWD, cString(scratchFile), 0));
    this.#undoLog = new UndoLog({ scratch, nowMs, descriptorOf: (inode) => this.#inodes.descriptorOf(inode) }, calls);
  }

  /** Handles any request but a sync. @returns the length of the response's body, or null if the request has no response */
  handle(request: FuseRequest, response: FuseResponse): number | null {
    this.#inodes.closeExcess();
    switch (request.opcode) {
      case opcodes.init:
        return response.init(request);
      case opcodes.interrupt:
        return null;
      case opcodes.forget:
        this.#forget(request.inodeId, request.number(0));
        return null;
      case opcodes.batchForget:
        for (let i = 0; i < request.u32(0); i++) this.#forget(request.number(8 + 16 * i), request.number(16 + 16 * i));
        return null;
      case opcodes.statFileSystem:
        return this.#statFileSystem(response);
      default:
        return this.#handleOn(this.#inodes.get(request.inodeId), request, response);
    }
  }

  /** Makes a file or a directory durable, against a simulated loss of power and against a real one. */
  async sync(inodeId: number, { isDataOnly }: { readonly isDataOnly: boolean }): Promise<void> {
    const { libc } = this.#calls;
    const inode = this.#inodes.get(inodeId);
    // Other requests are handled meanwhile, and one of them may close the table's descriptor.
    const descriptor = this.#calls.check(libc.dup(this.#inodes.descriptorOf(inode)));
    this.#undoLog.commit(inode);
    const result = await (isDataOnly ? libc.fdatasync(descriptor) : libc.fsync(descriptor));
    libc.close(descriptor);
    // The call ran on another thread, whose errno cannot be read here.
    if (result < 0) throw new SystemCallError(errnos.EIO);
  }

  /** Makes each file durable whose first unsynced change has this age. Like Linux, it writes a file back as a whole. */
  writeBack(minAgeMs: number): void {
    for (const { file, ageMs } of this.#undoLog.dirtyFiles()) {
      if (ageMs < minAgeMs) break;
      this.#undoLog.commit(file);
      if (this.#inodes.isUnreferenced(file)) this.#inodes.remove(file);
    }
  }

  /** Takes back the writes that are not durable. @param survivalSeed chooses some that stay. With null, none does. */
  dropUnsyncedWrites(survivalSeed: number | null): FileLoss[] {
    const losses: FileLoss[] = [];
    for (const { file, ageMs } of this.#undoLog.dirtyFiles()) {
      this.#inodes.closeExcess();
      try {
        if (this.#isDeleted(file)) continue;
        const path = this.#inodes.pathOf(file);
        // Each file has its own generator, so that its fate does not depend on which other files are dirty.
        const survival = survivalSeed === null ? null : prng(crc32c(utf8(`${survivalSeed} ${path}`)));
        const bytes = this.#undoLog.rollBack(file, survival);
        if (bytes > 0) losses.push({ path, bytes, ageMs });
      } catch (error) {
        // A file that was removed or replaced in the backing directory itself has nothing to take back.
        const isGone = error instanceof SystemCallError &&
          (error.errno === errnos.ENOENT || error.errno === errnos.ESTALE);
        if (!isGone) throw error;
      }
    }
    return losses;
  }

  #handleOn(inode: Inode, request: FuseRequest, response: FuseResponse): number {
    const calls = this.#calls;
    const { libc } = calls;
    const descriptor = this.#inodes.descriptorOf(inode);
    switch (request.opcode) {
      case opcodes.lookUp:
        return this.#entry(inode, request.name(0), response);
      case opcodes.getAttributes:
        return response.attributes(calls.status(descriptor));
      case opcodes.setAttributes:
        this.#setAttributes(inode, request);
        return response.attributes(calls.status(descriptor));
      case opcodes.read:
        return calls.readAt(descriptor, response.body.subarray(0, request.u32(16)), request.number(8));
      case opcodes.write:
        return response.written(this.#write(inode, request.number(8), request.bytes(40, request.u32(16))));
      case opcodes.allocate:
        this.#allocate(inode, { start: request.number(8), length: request.number(16), mode: request.u32(24) });
        return 0;
      case opcodes.seek:
        return response.offset(calls.seek(descriptor, request.number(8), request.u32(16)));
      case opcodes.temporaryFile: {
        this.#requireSpace();
        const file = this.#inodes.adopt(calls.open(descriptor, cString("."), O.TMPFILE | O.RDWR, request.u32(4)));
        return response.openedEntry(file.id, this.#giveToCaller(file, inode, request));
      }
      case opcodes.readLink:
        return calls.check(libc.readlinkat(descriptor, emptyPath, response.body, 4096n));
      case opcodes.makeNode:
        this.#requireSpace();
        calls.check(
          libc.syscall(BigInt(callNumbers.mknodat), descriptor, request.name(16), request.u32(0), request.u32(4)),
        );
        return this.#newEntry(inode, request.name(16), request, response);
      case opcodes.makeDirectory:
        this.#requireSpace();
        calls.check(libc.mkdirat(descriptor, request.name(8), request.u32(0)));
        return this.#newEntry(inode, request.name(8), request, response);
      case opcodes.symlink:
        this.#requireSpace();
        calls.check(libc.symlinkat(request.name(request.name(0).length), descriptor, request.name(0)));
        return this.#newEntry(inode, request.name(0), request, response);
      case opcodes.link: {
        const source = pathOfDescriptor(this.#inodes.descriptorOf(this.#inodes.get(request.number(0))));
        calls.check(libc.linkat(AT.FDCWD, source, descriptor, request.name(8), AT.SYMLINK_FOLLOW));
        return this.#entry(inode, request.name(8), response);
      }
      case opcodes.unlink:
      case opcodes.removeDirectory: {
        const removed = this.#inodes.openEntry(inode, request.name(0));
        calls.check(libc.unlinkat(descriptor, request.name(0), request.opcode === opcodes.unlink ? 0 : AT.REMOVEDIR));
        if (removed !== undefined) this.#inodes.removeName(removed, inode, request.name(0));
        return 0;
      }
      case opcodes.rename:
      case opcodes.renameWithFlags:
        this.#rename(inode, request);
        return 0;
      case opcodes.openDirectory:
        return response.zeros(16);
      case opcodes.releaseDirectory:
        return 0;
      case opcodes.readDirectory:
        return this.#readDirectory(descriptor, request, response);
      default:
        throw new SystemCallError(errnos.ENOSYS);
    }
  }

  /** Each request gets a descriptor of its own, because ext4 may list nothing after a seek back from the end. */
  #readDirectory(directory: number, request: FuseRequest, response: FuseResponse): number {
    const calls = this.#calls;
    const { libc } = calls;
    const records = new Uint8Array(request.u32(16));
    const descriptor = calls.open(directory, cString("."), O.RDONLY);
    try {
      if (libc.lseek(descriptor, request.i64(8), 0) < 0n) throw new SystemCallError(calls.errno);
      const count = calls.check(libc.syscall(BigInt(callNumbers.getdents64), descriptor, records, records.length, 0));
      return response.directoryEntries(records.subarray(0, count), records.length);
    } finally {
      libc.close(descriptor);
    }
  }

  #forget(inodeId: number, count: number): void {
    const inode = this.#inodes.forget(inodeId, count);
    if (inode === undefined || !this.#inodes.isUnreferenced(inode)) return;
    // The file may have a hard link that the kernel has not used, whose data a loss of power must still take back.
    if (this.#undoLog.isDirty(inode) && !this.#isDeleted(inode)) return;
    this.#undoLog.commit(inode);
    this.#inodes.remove(inode);
  }

  #isDeleted(inode: Inode): boolean {
    return this.#calls.status(this.#inodes.descriptorOf(inode)).links === 0;
  }

  #statFileSystem(response: FuseResponse): number {
    const statfs = new Uint8Array(128);
    this.#calls.check(this.#calls.libc.fstatfs(this.#inodes.descriptorOf(this.#inodes.get(1)), statfs));
    return response.fileSystem(new DataView(statfs.buffer), { isFull: this.#isFull() });
  }

  #entry(parent: Inode, name: CString, response: FuseResponse): number {
    const { inode, status } = this.#inodes.lookUp(parent, name);
    return response.entry(inode.id, status);
  }

  #newEntry(parent: Inode, name: CString, request: FuseRequest, response: FuseResponse): number {
    const { inode } = this.#inodes.lookUp(parent, name);
    return response.entry(inode.id, this.#giveToCaller(inode, parent, request));
  }

  /** Gives a file that this process has just created to the user who asked for it. */
  #giveToCaller(inode: Inode, parent: Inode, { uid, gid }: FuseRequest): FileStatus {
    const calls = this.#calls;
    const descriptor = this.#inodes.descriptorOf(inode);
    const status = calls.status(descriptor);
    const inheritsGroup = (calls.status(this.#inodes.descriptorOf(parent)).mode & setGroupId) !== 0;
    calls.check(calls.libc.fchownat(descriptor, emptyPath, uid, inheritsGroup ? unchangedId : gid, AT.EMPTY_PATH));
    // A change of owner clears these bits of a file.
    if (status.mode & setIds) calls.check(calls.libc.chmod(pathOfDescriptor(descriptor), status.mode));
    return calls.status(descriptor);
  }

  #rename(parent: Inode, request: FuseRequest): void {
    const inodes = this.#inodes;
    const hasFlags = request.opcode === opcodes.renameWithFlags;
    const flags = hasFlags ? request.u32(8) : 0;
    const namesAt = hasFlags ? 16 : 8;
    const name = request.name(namesAt);
    const newParent = inodes.get(request.number(0));
    const newName = request.name(namesAt + name.length);
    const moved = inodes.openEntry(parent, name);
    const replaced = inodes.openEntry(newParent, newName);
    this.#calls.check(
      this.#calls.libc.renameat2(inodes.descriptorOf(parent), name, inodes.descriptorOf(newParent), newName, flags),
    );
    if (moved !== undefined) inodes.removeName(moved, parent, name);
    if (replaced !== undefined) inodes.removeName(replaced, newParent, newName);
    if (moved !== undefined) inodes.addName(moved, newParent, newName);
    if (replaced !== undefined && flags & renameExchange) inodes.addName(replaced, parent, name);
  }

  #write(inode: Inode, offset: number, bytes: Uint8Array<ArrayBuffer>): number {
    const range = { start: offset, end: offset + bytes.length };
    this.#requireSpaceFor(inode, range);
    this.#undoLog.beforeWrite(inode, range);
    this.#calls.writeAt(this.#inodes.descriptorOf(inode), bytes, offset);
    return bytes.length;
  }

  #allocate(inode: Inode, { start, length, mode }: Readonly<Record<"start" | "length" | "mode", number>>): void {
    const { keepSize, punchHole, zeroRange } = allocation;
    if (mode & ~(keepSize | punchHole | zeroRange)) throw new SystemCallError(errnos.EOPNOTSUPP);
    const range = { start, end: start + length };
    if (!(mode & punchHole)) this.#requireSpaceFor(inode, range);
    if (mode & (punchHole | zeroRange)) this.#undoLog.beforeDiscard(inode, range);
    else this.#undoLog.beforeWrite(inode, { start, end: start });
    this.#calls.allocate(this.#inodes.descriptorOf(inode), mode, start, length);
  }

  #setAttributes(inode: Inode, request: FuseRequest): void {
    const calls = this.#calls;
    const descriptor = this.#inodes.descriptorOf(inode);
    const fields = request.u32(0);
    if (fields & changed.size) {
      const size = request.number(16);
      if (size > calls.status(descriptor).size) this.#requireSpace();
      this.#undoLog.beforeTruncate(inode, size);
      calls.truncate(descriptor, size);
    }
    if (fields & (changed.uid | changed.gid)) {
      const uid = fields & changed.uid ? request.u32(76) : unchangedId;
      const gid = fields & changed.gid ? request.u32(80) : unchangedId;
      calls.check(calls.libc.fchownat(descriptor, emptyPath, uid, gid, AT.EMPTY_PATH));
    }
    if (fields & changed.mode) {
      if (inode.type === fileTypes.symlink) throw new SystemCallError(errnos.EOPNOTSUPP);
      calls.check(calls.libc.chmod(pathOfDescriptor(descriptor), request.u32(68)));
    }
    if (fields & (changed.atime | changed.mtime)) {
      const now = (1n << 30n) - 1n;
      const omit = (1n << 30n) - 2n;
      const nanoseconds = (set: number, setToNow: number, offset: number) =>
        fields & setToNow ? now : fields & set ? BigInt(request.u32(offset)) : omit;
      const times = BigInt64Array.of(
        request.i64(32),
        nanoseconds(changed.atime, changed.atimeToNow, 56),
        request.i64(40),
        nanoseconds(changed.mtime, changed.mtimeToNow, 60),
      );
      calls.check(calls.libc.utimensat(AT.FDCWD, pathOfDescriptor(descriptor), times, 0));
    }
  }

  #requireSpace(): void {
    if (this.#isFull()) throw new SystemCallError(errnos.ENOSPC);
  }

  #requireSpaceFor(inode: Inode, { start, end }: ByteRange): void {
    if (!this.#isFull()) return;
    const descriptor = this.#inodes.descriptorOf(inode);
    const { size } = this.#calls.status(descriptor);
    // The rest of a file's last block does not count as reserved, so that the fault hits the very next append.
    const needed = { start, end: end > size ? Math.max(end, roundUpToBlock(size) + 1) : end };
    if (allocatedBytes(descriptor, needed, this.#calls) < needed.end - start) this.#requireSpace();
  }
}
