import { shortLivedPool } from "../../base/byte_pool.ts";
import { errorMessage } from "../../base/errors.ts";
import { mountsBelow } from "../../base/mountinfo.ts";
import { KeyedMutex, Mutex } from "../async/mod.ts";
import {
  type Disk,
  DiskError,
  type DiskErrorKind,
  type DiskFile,
  type DiskLock,
  type DiskWatch,
  type FileInfo,
  type ScratchFile,
} from "../mod.ts";
import { watchByInotify } from "./inotify.ts";
import { FsyncLatencyTracker } from "./sync_times.ts";

/** Writes up to this size are synchronous: a thread pool round trip costs ten times the copy to the page cache. */
const directWriteBytes = 256 * 1024;
/** On a fast disk, an fsync of up to this many bytes runs on the main thread, at half the cost (docs/adr/0020). */
const directSyncBytes = 256 * 1024;
/**
 * Scratch files are flushed, one at a time, this long after a write. Otherwise the kernel writes back 30 s of data at
 * once, which stalls every fsync for up to 240 ms (docs/adr/0032). Under load most scratch data is discarded sooner and
 * is never flushed.
 */
const scratchFlushDelayMs = 8_000;
/** Closing an unlinked file frees its blocks, which takes up to 40 ms. Larger files are first truncated off-thread. */
const directFreeBytes = 1024 * 1024;
export const fileMode = 0o600;
const programMode = 0o700;
export const directoryMode = 0o700;

/** Loaded when first used: it would add 40 ms to the start of every process. */
const nodeFiles = () => import("node:fs/promises");

function kindOf(error: unknown): DiskErrorKind {
  if (error instanceof Deno.errors.NotFound) return "notFound";
  if (error instanceof Deno.errors.AlreadyExists) return "alreadyExists";
  if (error instanceof Deno.errors.PermissionDenied || error instanceof Deno.errors.NotCapable) return "permission";
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  // Errors from node:fs are identified by their code.
  if (code === "ENOENT") return "notFound";
  if (code === "EPERM" || code === "EACCES") return "permission";
  return code === "ENOSPC" || code === "EDQUOT" ? "noSpace" : "io";
}

function diskError(error: unknown, doing: string): DiskError {
  if (error instanceof DiskError) return error;
  const message = errorMessage(error);
  return new DiskError(kindOf(error), `Cannot ${doing}: ${message}`, { cause: error });
}

async function withDiskError<T>(doing: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw diskError(error, doing);
  }
}

function directoryOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash < 0 ? "." : slash === 0 ? "/" : path.slice(0, slash);
}

async function writeAll(file: Deno.FsFile, bytes: Uint8Array): Promise<void> {
  let at = 0;
  while (at < bytes.length) at += await file.write(at === 0 ? bytes : bytes.subarray(at));
}

/** An open file. Deno has no pwrite, so calls share the descriptor's offset and must be serialized. */
export class DenoFile implements DiskFile {
  readonly path: string;
  readonly #file: Deno.FsFile;
  readonly #mutex = new Mutex();
  #queued = 0;
  #closed = false;
  /** The descriptor's offset, or -1 if unknown. Tracking it saves a seek on each append. */
  #position = 0;
  #unsyncedBytes = 0;
  readonly #syncTimes = new FsyncLatencyTracker();

  constructor(path: string, file: Deno.FsFile) {
    this.path = path;
    this.#file = file;
  }

  #enqueue<T>(doing: string, work: () => Promise<T>): Promise<T> {
    if (this.#closed) return Promise.reject(new DiskError("io", `Cannot ${doing} ${this.path}: closed`));
    this.#queued++;
    return this.#mutex.run(() => withDiskError(`${doing} ${this.path}`, work)).finally(() => {
      this.#queued--;
      if (this.#closed && this.#queued === 0) this.#file.close();
    });
  }

  async #seek(offset: number): Promise<void> {
    if (offset !== this.#position) await this.#file.seek(offset, Deno.SeekMode.Start);
    this.#position = -1;
  }

  writeAt(offset: number, bytes: Uint8Array): Promise<void> {
    if (this.#queued === 0 && !this.#closed && bytes.length <= directWriteBytes) return this.#writeNow(offset, bytes);
    return this.#enqueue("write", async () => {
      await this.#seek(offset);
      await writeAll(this.#file, bytes);
      this.#position = offset + bytes.length;
      this.#unsyncedBytes += bytes.length;
    });
  }

  async #writeNow(offset: number, bytes: Uint8Array): Promise<void> {
    try {
      if (offset !== this.#position) this.#file.seekSync(offset, Deno.SeekMode.Start);
      this.#position = -1;
      for (let at = 0; at < bytes.length;) at += this.#file.writeSync(at === 0 ? bytes : bytes.subarray(at));
      this.#position = offset + bytes.length;
      this.#unsyncedBytes += bytes.length;
    } catch (error) {
      throw diskError(error, `write ${this.path}`);
    }
  }

  readAt(offset: number, length: number): Promise<Uint8Array> {
    return this.#enqueue("read", async () => {
      await this.#seek(offset);
      const bytes = new Uint8Array(length);
      let filled = 0;
      while (filled < length) {
        const count = await this.#file.read(bytes.subarray(filled));
        if (count === null) break;
        filled += count;
      }
      this.#position = offset + filled;
      return filled === length ? bytes : bytes.slice(0, filled);
    });
  }

  size(): Promise<number> {
    // The size is cached in the kernel, so a synchronous stat is twenty times cheaper than an asynchronous one.
    if (this.#queued === 0 && !this.#closed) return this.#sizeNow();
    return this.#enqueue("stat", async () => (await this.#file.stat()).size);
  }

  async #sizeNow(): Promise<number> {
    try {
      return this.#file.statSync().size;
    } catch (error) {
      throw diskError(error, `stat ${this.path}`);
    }
  }

  truncate(length: number): Promise<void> {
    return this.#enqueue("truncate", () => this.#file.truncate(length));
  }

  sync(): Promise<void> {
    const direct = this.#queued === 0 && !this.#closed && this.#syncTimes.isQuick &&
      this.#unsyncedBytes <= directSyncBytes;
    if (direct) return this.#syncNow();
    return this.#enqueue("sync", async () => {
      const startedAt = performance.now();
      this.#unsyncedBytes = 0;
      await this.#file.syncData();
      this.#syncTimes.add(performance.now() - startedAt);
    });
  }

  async #syncNow(): Promise<void> {
    try {
      const began = performance.now();
      this.#unsyncedBytes = 0;
      this.#file.syncDataSync();
      this.#syncTimes.add(performance.now() - began);
    } catch (error) {
      throw diskError(error, `sync ${this.path}`);
    }
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#queued === 0) this.#file.close();
  }
}

export function withMappedErrorsSync<T>(doing: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw diskError(error, doing);
  }
}

/** Flushes scratch files one at a time. Errors are ignored, because the data need not be durable. */
type WriteBack = (sync: () => Promise<void>) => void;

function createWriteBack(): WriteBack {
  const mutex = new Mutex();
  return (sync) => void mutex.run(sync).catch(() => {});
}

function openScratch(directory: string, writeBack: WriteBack): ScratchFile {
  const file = withMappedErrorsSync(`open a scratch file in ${directory}`, () => {
    const path = Deno.makeTempFileSync({ dir: directory, prefix: "scratch-", suffix: ".tmp" });
    const opened = Deno.openSync(path, { read: true, write: true });
    Deno.removeSync(path); // Once unlinked, the space is freed when the descriptor closes, even on a crash.
    return opened;
  });
  let size = 0;
  let closed = false;
  let flushTimer: ReturnType<typeof setTimeout> | null = null;
  function onFlushDue(): void {
    flushTimer = null;
    writeBack(async () => closed ? undefined : await file.syncData());
  }
  function written(): void {
    if (flushTimer !== null) return;
    flushTimer = setTimeout(onFlushDue, scratchFlushDelayMs);
    Deno.unrefTimer(flushTimer);
  }
  return {
    append(bytes) {
      return withMappedErrorsSync("write a scratch file", () => {
        file.seekSync(size, Deno.SeekMode.Start);
        for (let at = 0; at < bytes.length;) at += file.writeSync(at === 0 ? bytes : bytes.subarray(at));
        size += bytes.length;
        written();
        return size - bytes.length;
      });
    },
    read(offset, length) {
      return withMappedErrorsSync("read a scratch file", () => {
        file.seekSync(offset, Deno.SeekMode.Start);
        const bytes = shortLivedPool.take(length);
        for (let filled = 0; filled < length;) {
          const count = file.readSync(filled === 0 ? bytes : bytes.subarray(filled));
          if (count === null) throw new DiskError("io", `Cannot read a scratch file: it ends at ${offset + filled}`);
          filled += count;
        }
        return bytes;
      });
    },
    close() {
      closed = true;
      if (flushTimer !== null) clearTimeout(flushTimer);
      if (size <= directFreeBytes) file.close();
      else writeBack(() => file.truncate(0).finally(() => file.close()));
    },
  };
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await Deno.open(path);
  try {
    await directory.sync();
  } finally {
    directory.close();
  }
}

async function writeFileAtomic(path: string, bytes: Uint8Array, mode: number): Promise<void> {
  // Use a unique name, because another process may be writing the same path.
  const temporary = `${path}.${crypto.randomUUID().slice(0, 8)}.tmp`;
  try {
    {
      using file = await Deno.open(temporary, { write: true, createNew: true, mode });
      await writeAll(file, bytes);
      await file.syncData();
    }
    await Deno.rename(temporary, path);
  } catch (error) {
    await Deno.remove(temporary).catch(() => {});
    throw error;
  }
  await syncDirectory(directoryOf(path));
}

/** Removes a tree, including directories that deny access to their own owner, as some in images do. */
async function removeTree(path: string): Promise<void> {
  await requireNoMounts(path);
  try {
    await Deno.remove(path, { recursive: true });
  } catch (error) {
    if (!(error instanceof Deno.errors.PermissionDenied)) throw error;
    if ((await Deno.lstat(path)).isDirectory) await makeAccessible(path);
    await Deno.remove(path, { recursive: true });
  }
}

/** Throws if anything is mounted below `path`, because a recursive removal would delete the mounted volume's data. */
async function requireNoMounts(path: string): Promise<void> {
  if (Deno.build.os !== "linux" || !Deno.lstatSync(path).isDirectory) return;
  // The read fails if /proc is not mounted, and in add-ons, which may read only their own files.
  const mountinfo = await Deno.readTextFile("/proc/self/mountinfo").catch(() => "");
  const [mounted] = mountinfo === "" ? [] : mountsBelow(mountinfo, Deno.realPathSync(path));
  if (mounted !== undefined) throw new Error(`a file system is mounted at ${mounted}; unmount it first`);
}

async function makeAccessible(path: string): Promise<void> {
  await Deno.chmod(path, 0o700);
  for await (const entry of Deno.readDir(path)) if (entry.isDirectory) await makeAccessible(`${path}/${entry.name}`);
}

export function ignoreMissing(error: unknown): void {
  if (!(error instanceof Deno.errors.NotFound)) throw error;
}

async function list(path: string, isWanted = (_: Deno.DirEntry) => true): Promise<string[]> {
  const names: string[] = [];
  for await (const entry of Deno.readDir(path)) if (isWanted(entry)) names.push(entry.name);
  return names.sort();
}

async function stat(path: string): Promise<{ size: number; isDirectory: boolean } | null> {
  try {
    const info = await Deno.stat(path);
    return { size: info.size, isDirectory: info.isDirectory };
  } catch (error) {
    ignoreMissing(error);
    return null;
  }
}

function kindOfFile(info: Deno.FileInfo): FileInfo["kind"] {
  if (info.isDirectory) return "directory";
  if (info.isSymlink) return "link";
  if (info.isSocket) return "socket";
  if (info.isFifo) return "pipe";
  if (info.isCharDevice) return "characterDevice";
  return info.isBlockDevice ? "blockDevice" : "file";
}

export function toFileInfo(info: Deno.FileInfo): FileInfo {
  const { size, mode, uid, gid } = info;
  return { kind: kindOfFile(info), size, mode: (mode ?? 0) & 0o7777, uid: uid ?? 0, gid: gid ?? 0 };
}

async function inspect(path: string): Promise<FileInfo | null> {
  try {
    return toFileInfo(await Deno.lstat(path));
  } catch (error) {
    ignoreMissing(error);
    return null;
  }
}

const pathOnly = 0o12000000; // O_PATH | O_CLOEXEC

async function withPinnedPath<T>(path: string, use: (path: string) => Promise<T>): Promise<T> {
  if (Deno.build.os !== "linux") return await use(path); // Only Linux runs containers that could swap in a symlink.
  const file = await withDiskError(`open ${path}`, async () => (await nodeFiles()).open(path, pathOnly));
  const pin = `/proc/self/fd/${file.fd}`;
  try {
    if (Deno.readLinkSync(pin) !== path) {
      throw new DiskError("io", `Cannot open ${path}: a symbolic link is in the way`);
    }
    return await use(pin);
  } catch (error) {
    throw error instanceof DiskError ? new DiskError(error.kind, error.message.replaceAll(pin, () => path)) : error;
  } finally {
    await file.close();
  }
}

/** The ID that tells chown to leave the owner or group unchanged. */
const unchangedId = 0xffff_ffff;

async function tryLock(path: string, shared: boolean, create: boolean): Promise<DiskLock | null> {
  const file = await Deno.open(path, { create, read: true, write: true, mode: fileMode });
  // Comparing inode numbers is safe, because this one cannot be reused while the file is open.
  const isCurrent = async () => (await Deno.stat(path).catch(() => null))?.ino === (await file.stat()).ino;
  try {
    if (await file.tryLock(!shared)) return { isCurrent, release: () => file.close() };
  } catch (error) {
    file.close();
    throw error;
  }
  file.close();
  return null;
}

function watch(directory: string, changed: () => void): DiskWatch {
  return (Deno.build.os === "linux" ? watchByInotify(directory, changed) : null) ?? watchByDeno(directory, changed);
}

function watchByDeno(directory: string, changed: () => void): DiskWatch {
  const watcher = withMappedErrorsSync(`watch ${directory}`, () => Deno.watchFs(directory, { recursive: false }));
  async function follow(): Promise<void> {
    // Ignore the events caused by reading a file.
    for await (const { kind } of watcher) if (kind !== "access") changed();
  }
  // The directory was most likely deleted. The caller's periodic polling detects that.
  follow().catch(() => {});
  return { close: () => watcher.close() };
}

/** Returns the real disk. `writeFileAtomic` writes `PATH.RANDOM.tmp` first, and is serialized per path. */
export function createDisk(): Disk {
  const atomicWrites = new KeyedMutex();
  const writeBack = createWriteBack();
  return {
    open(path, options) {
      return withDiskError(`open ${path}`, async () => {
        const { create = false, createNew = false, truncate = false, readOnly = false } = options;
        const flags = { read: true, write: !readOnly, create, createNew, truncate, mode: fileMode };
        return new DenoFile(path, await Deno.open(path, flags));
      });
    },
    readFile: (path) => withDiskError(`read ${path}`, () => Deno.readFile(path)),
    writeFileAtomic(path, bytes, options) {
      const mode = options?.isProgram ? programMode : fileMode;
      return atomicWrites.run(path, () => withDiskError(`write ${path}`, () => writeFileAtomic(path, bytes, mode)));
    },
    rename: (from, to) => withDiskError(`rename ${from} to ${to}`, () => Deno.rename(from, to)),
    remove: (path, options) =>
      withDiskError(
        `remove ${path}`,
        () => (options?.recursive === true ? removeTree(path) : Deno.remove(path)).catch(ignoreMissing),
      ),
    mkdir: (path) =>
      withDiskError(`make directory ${path}`, () => Deno.mkdir(path, { recursive: true, mode: directoryMode })),
    list: (path) => withDiskError(`list ${path}`, () => list(path)),
    directories: (path) => withDiskError(`list ${path}`, () => list(path, ({ isDirectory }) => isDirectory)),
    stat: (path) => withDiskError(`stat ${path}`, () => stat(path)),
    inspect: (path) => withDiskError(`inspect ${path}`, () => inspect(path)),
    setMode: (path, mode) => withDiskError(`set the mode of ${path}`, () => Deno.chmod(path, mode)),
    setOwner: (path, { uid = unchangedId, gid = unchangedId }) =>
      withDiskError(`set the owner of ${path}`, async () => (await nodeFiles()).lchown(path, uid, gid)),
    pinned: withPinnedPath,
    link: (target, path) => withDiskError(`link ${path} to ${target}`, () => Deno.symlink(target, path)),
    readLink: (path) => withDiskError(`read link ${path}`, () => Deno.readLink(path)),
    realPath: (path) => withDiskError(`resolve ${path}`, () => Deno.realPath(path)),
    space: (path) =>
      withDiskError(`ask for the space of ${path}`, async () => {
        const { bsize, blocks, bavail, files, ffree } = await (await nodeFiles()).statfs(path);
        return { totalBytes: blocks * bsize, freeBytes: bavail * bsize, totalFiles: files, freeFiles: ffree };
      }),
    syncDirectory: (path) => withDiskError(`sync directory ${path}`, () => syncDirectory(path)),
    tryLock: (path, { shared, create = true }) => withDiskError(`lock ${path}`, () => tryLock(path, shared, create)),
    openScratch: (directory) => openScratch(directory, writeBack),
    watch,
  };
}
