import { pathParts } from "../../base/paths.ts";
import { withFile } from "../files.ts";
import { Arena } from "./arena.ts";
import type { Prng } from "../../base/prng.ts";
import {
  type Disk,
  DiskError,
  type DiskErrorKind,
  type DiskFile,
  type DiskLock,
  type DiskSpace,
  type FileInfo,
  type OpenOptions,
  type ScratchFile,
} from "../mod.ts";
import { DirectoryNode, FileNode, type FileOperation, LinkNode, type Node } from "./disk_state.ts";
import type { ProcessLifetime } from "./life.ts";

/** Disk fault settings, which may be changed at any time. Rates are fractions of calls; times are virtual. */
export interface DiskFaults {
  readErrorRate: number;
  writeErrorRate: number;
  /** After a failed sync, the writes before it never become durable. */
  syncErrorRate: number;
  /** Share of syncs that take up to `syncSpikeMs`. */
  syncSpikeRate: number;
  syncSpikeMs: number;
  capacityBytes: number;
}

const readLatencyMs = 0.05;
const writeLatencyMs = 0.1;
const syncLatencyMs = 0.5;
/** The most symbolic links followed in one path, as on Linux. */
const maxLinks = 40;
/** A disk without a limit reports this size. */
const unlimitedBytes = 2 ** 40;
const unlimitedFiles = 2 ** 26;

function failure(kind: DiskErrorKind, message: string): DiskError {
  return new DiskError(kind, message);
}

/** One machine's disk: it survives crashes, the handles on it do not. */
export class SimDisk {
  readonly faults: DiskFaults = {
    readErrorRate: 0,
    writeErrorRate: 0,
    syncErrorRate: 0,
    syncSpikeRate: 0,
    syncSpikeMs: 0,
    capacityBytes: Infinity,
  };
  readonly #root = new DirectoryNode();
  readonly #arena = new Arena();
  readonly #random: Prng;
  readonly #locks = new WeakMap<FileNode, { readonly shared: boolean; readonly count: number }>();

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Loses or tears unsynced data. With `keep`, every write that reached the disk survives. */
  crash(keep = false): void {
    this.#root.crash(this.#random, keep ? "kept" : null);
  }

  flipBit(path: string, offset: number, bit = 0): void {
    this.#file(path).flipBit(offset, bit);
  }

  /** Returns a copy of a directory's files, including unsynced data, as a backup would. */
  copyFiles(directory: string): Map<string, Uint8Array> {
    const node = this.#find(directory);
    const entries = node?.kind === "directory" ? [...node.entries] : [];
    return new Map(
      entries.flatMap(([name, file]) =>
        file.kind === "file" ? [[name, file.current.slice(0, file.current.length)]] : []
      ),
    );
  }

  /** Durably replaces an existing directory's content with `files`, to simulate a restore or data loss. */
  replaceFiles(directory: string, files: ReadonlyMap<string, Uint8Array>): void {
    const node = this.#directory(directory);
    for (const name of [...node.entries.keys()]) node.unlink(name);
    for (const [name, bytes] of files) {
      const file = new FileNode();
      file.apply({ kind: "write", offset: 0, bytes });
      file.sync();
      node.link(name, file);
    }
    node.sync();
  }

  /** Returns the content that a reader would see now, without waiting. */
  peek(path: string): Uint8Array | null {
    const node = this.#find(path);
    return node?.kind === "file" ? node.current.slice(0, node.current.length) : null;
  }

  mount(life: ProcessLifetime): Disk {
    const disk: Disk = {
      open: (path, options) => this.#afterLatency(life, "open", () => this.#open(life, path, options)),
      readFile: (path) => this.#afterLatency(life, "read file", () => this.#readFile(path)),
      async writeFileAtomic(path, bytes) {
        const temporary = `${path}.tmp`;
        await withFile(disk, temporary, { create: true, truncate: true }, async (file) => {
          await file.writeAt(0, bytes);
          await file.sync();
        });
        await disk.rename(temporary, path);
        await disk.syncDirectory(pathParts(path).slice(0, -1).join("/"));
      },
      rename: (from, to) => this.#afterLatency(life, "rename", () => this.#rename(from, to)),
      remove: (path, options) =>
        this.#afterLatency(life, "remove", () => this.#remove(path, options?.recursive ?? false)),
      mkdir: (path) => this.#afterLatency(life, "mkdir", () => this.#mkdir(path)),
      list: (path) => this.#afterLatency(life, "list", () => [...this.#directory(path).entries.keys()].sort()),
      directories: (path) =>
        this.#afterLatency(life, "list", () => {
          const entries = [...this.#directory(path).entries];
          return entries.filter(([, { kind }]) => kind === "directory").map(([name]) => name).sort();
        }),
      stat: (path) => this.#afterLatency(life, "stat", () => this.#stat(path)),
      inspect: (path) => this.#afterLatency(life, "inspect", () => this.#inspect(path)),
      setMode: (path, mode) =>
        this.#afterLatency(
          life,
          "set mode",
          () => void (this.#existing(this.#find(path), path).attributes.mode = mode),
        ),
      setOwner: (path, owner) =>
        this.#afterLatency(life, "set owner", () => {
          const place = this.#locate(path);
          Object.assign(this.#existing(place.in.entries.get(place.name), path).attributes, owner);
        }),
      pinned: (path, use) => this.#afterLatency(life, "pin", () => this.#requireNoLinks(path)).then(() => use(path)),
      link: (target, path) => this.#afterLatency(life, "link", () => this.#link(target, path)),
      readLink: (path) => this.#afterLatency(life, "read link", () => this.#readLink(path)),
      realPath: (path) => this.#afterLatency(life, "real path", () => this.#realPath(path)),
      space: (path) => this.#afterLatency(life, "space", () => this.#space(path)),
      syncDirectory: (path) =>
        this.#afterLatency(life, "sync directory", () => this.#directory(path).sync(), syncLatencyMs),
      tryLock: (path, { shared, create = true }) =>
        this.#afterLatency(life, "lock", () => this.#tryLock(life, path, shared, create)),
      openScratch: () => this.#openScratch(),
    };
    return disk;
  }

  #tryLock(life: ProcessLifetime, path: string, shared: boolean, create: boolean): DiskLock | null {
    const place = this.#locate(path);
    if (create && this.#find(path) === null) place.in.link(place.name, new FileNode());
    const node = this.#file(path);
    const holders = this.#locks.get(node) ?? { shared, count: 0 };
    if (holders.count > 0 && !(shared && holders.shared)) return null;
    this.#locks.set(node, { shared, count: holders.count + 1 });
    let held = true;
    const release = () => {
      const now = this.#locks.get(node);
      if (held && now !== undefined) this.#locks.set(node, { ...now, count: now.count - 1 });
      held = false;
      forget();
    };
    const forget = life.onEnd(release);
    return { isCurrent: () => this.#afterLatency(life, "stat", () => this.#find(path) === node), release };
  }

  /** Opens a scratch file. It is outside the directory tree and does not survive the process. */
  #openScratch(): ScratchFile {
    const parts: { readonly at: number; readonly bytes: Uint8Array }[] = [];
    let size = 0;
    return {
      append: (bytes) => {
        const { capacityBytes, writeErrorRate } = this.faults;
        if (writeErrorRate > 0 && this.#random.next() < writeErrorRate) throw failure("io", "scratch: injected");
        if (capacityBytes !== Infinity && size + bytes.length > capacityBytes - this.#usedBytes()) {
          throw failure("noSpace", "scratch: no space left on device");
        }
        parts.push({ at: size, bytes: bytes.slice() });
        size += bytes.length;
        return size - bytes.length;
      },
      read: (offset, length) => {
        const part = parts.findLast(({ at }) => at <= offset);
        if (part === undefined || offset + length > part.at + part.bytes.length) {
          throw failure("io", "scratch: nothing was written there in one piece");
        }
        return part.bytes.slice(offset - part.at, offset - part.at + length);
      },
      close: () => void (parts.length = 0),
    };
  }

  #afterLatency<T>(life: ProcessLifetime, label: string, work: () => T, latencyMs = readLatencyMs): Promise<T> {
    return new Promise((resolve, reject) => {
      life.schedule(latencyMs * (0.5 + this.#random.next()), label, () => {
        try {
          resolve(work());
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** Resolves `path`, following symbolic links even in the last component. */
  #find(path: string): Node | null {
    const parts = pathParts(path);
    const ancestors: Node[] = [this.#root];
    let links = 0;
    for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
      if (part === "..") {
        if (ancestors.length > 1) ancestors.pop();
        continue;
      }
      const node = ancestors.at(-1);
      const next = node?.kind === "directory" ? node.entries.get(part) : undefined;
      if (next === undefined) return null;
      if (next.kind !== "link") {
        ancestors.push(next);
        continue;
      }
      if (++links > maxLinks) throw failure("io", `Too many links: ${path}`);
      if (next.target.startsWith("/")) ancestors.length = 1;
      parts.unshift(...pathParts(next.target));
    }
    return ancestors.at(-1) ?? null;
  }

  #space(path: string): DiskSpace {
    this.#existing(this.#find(path), path);
    const { capacityBytes } = this.faults;
    const totalBytes = capacityBytes === Infinity ? unlimitedBytes : capacityBytes;
    const freeBytes = Math.max(0, totalBytes - this.#usedBytes());
    return { totalBytes, freeBytes, totalFiles: unlimitedFiles, freeFiles: unlimitedFiles };
  }

  #existing(node: Node | null | undefined, path: string): Node {
    if (node === null || node === undefined) throw failure("notFound", `No such file: ${path}`);
    return node;
  }

  #inspect(path: string): FileInfo | null {
    if (pathParts(path).length === 0) return { kind: "directory", size: 4096, ...this.#root.attributes };
    const parent = this.#find(pathParts(path).slice(0, -1).join("/"));
    const node = parent?.kind === "directory" ? parent.entries.get(pathParts(path).at(-1) ?? "") : undefined;
    if (node === undefined) return null;
    const size = node.kind === "file" ? node.current.length : node.kind === "link" ? node.target.length : 4096;
    return { kind: node.kind, size, ...node.attributes };
  }

  #requireNoLinks(path: string): void {
    this.#existing(this.#find(path), path);
    const parts = pathParts(path);
    if (parts.some((_, i) => this.#inspect(`/${parts.slice(0, i + 1).join("/")}`)?.kind === "link")) {
      throw failure("io", `Cannot open ${path}: a symbolic link is in the way`);
    }
  }

  #link(target: string, path: string): void {
    const place = this.#locate(path);
    if (place.in.entries.has(place.name)) throw failure("alreadyExists", `Exists: ${path}`);
    place.in.link(place.name, new LinkNode(target));
  }

  #readLink(path: string): string {
    const place = this.#locate(path);
    const node = this.#existing(place.in.entries.get(place.name), path);
    if (node.kind !== "link") throw failure("io", `Not a link: ${path}`);
    return node.target;
  }

  #realPath(path: string): string {
    this.#existing(this.#find(path), path);
    return pathParts(path).reduce((parent, part) => {
      if (part === "..") return parent.slice(0, parent.lastIndexOf("/"));
      if (this.#inspect(`${parent}/${part}`)?.kind !== "link") return `${parent}/${part}`;
      const target = this.#readLink(`${parent}/${part}`);
      return this.#realPath(target.startsWith("/") ? target : `${parent}/${target}`).replace(/^\/$/, "");
    }, "") || "/";
  }

  #directory(path: string): DirectoryNode {
    const node = this.#find(path);
    if (node === null) throw failure("notFound", `No such directory: ${path}`);
    if (node.kind !== "directory") throw failure("io", `Not a directory: ${path}`);
    return node;
  }

  #file(path: string): FileNode {
    const node = this.#find(path);
    if (node === null) throw failure("notFound", `No such file: ${path}`);
    if (node.kind !== "file") throw failure("io", `Is a directory: ${path}`);
    return node;
  }

  #locate(path: string): { in: DirectoryNode; name: string } {
    const parts = pathParts(path);
    const name = parts.pop();
    if (name === undefined) throw failure("io", `Not a file name: ${path}`);
    return { in: this.#directory(parts.join("/")), name };
  }

  #open(life: ProcessLifetime, path: string, options: OpenOptions): DiskFile {
    if (options.createNew && this.#inspect(path) !== null) throw failure("alreadyExists", `Exists: ${path}`);
    if (this.#find(path) === null && (options.create || options.createNew)) {
      const place = this.#locate(path);
      place.in.link(place.name, new FileNode());
    }
    const node = this.#file(path);
    if (options.truncate && node.current.length > 0) node.apply({ kind: "truncate", length: 0 });
    return new SimFile({
      path,
      node,
      life,
      faults: this.faults,
      random: this.#random,
      arena: this.#arena,
      usedBytes: () => this.#usedBytes(),
    });
  }

  #usedBytes(node: Node = this.#root): number {
    if (node.kind !== "directory") return node.kind === "file" ? node.current.length : 0;
    let sum = 0;
    for (const child of node.entries.values()) sum += this.#usedBytes(child);
    return sum;
  }

  #readFile(path: string): Uint8Array {
    if (this.#random.next() < this.faults.readErrorRate) throw failure("io", `Cannot read ${path}: injected`);
    const node = this.#file(path);
    return node.current.slice(0, node.current.length);
  }

  #rename(from: string, to: string): void {
    const source = this.#locate(from);
    const target = this.#locate(to);
    const node = source.in.entries.get(source.name);
    if (node === undefined) throw failure("notFound", `No such file: ${from}`);
    const replaced = target.in.entries.get(target.name);
    if (replaced?.kind === "directory" && (node.kind !== "directory" || replaced.entries.size > 0)) {
      throw failure("io", `Cannot rename over a directory: ${to}`);
    }
    DirectoryNode.rename(source, target, node);
  }

  #remove(path: string, recursive: boolean): void {
    // If the path is a symbolic link, the link itself is removed.
    if (this.#inspect(path) === null) return;
    const place = this.#locate(path);
    const node = place.in.entries.get(place.name);
    if (node?.kind === "directory" && node.entries.size > 0) {
      if (!recursive) throw failure("io", `Directory not empty: ${path}`);
      for (const name of [...node.entries.keys()]) this.#remove(`${path}/${name}`, true);
    }
    place.in.unlink(place.name);
  }

  #mkdir(path: string): void {
    const parts = pathParts(path);
    for (let length = 1; length <= parts.length; length++) {
      const here = parts.slice(0, length).join("/");
      const node = this.#find(here);
      if (node !== null && node.kind !== "directory") throw failure("alreadyExists", `Is a file: ${path}`);
      if (node !== null) continue;
      const place = this.#locate(here);
      place.in.link(place.name, new DirectoryNode());
    }
  }

  #stat(path: string): { size: number; isDirectory: boolean } | null {
    const node = this.#find(path);
    if (node === null) return null;
    return node.kind === "file" ? { size: node.current.length, isDirectory: false } : { size: 4096, isDirectory: true };
  }
}

interface OpenedFile {
  readonly path: string;
  readonly node: FileNode;
  readonly life: ProcessLifetime;
  readonly faults: DiskFaults;
  readonly random: Prng;
  readonly arena: Arena;
  readonly usedBytes: () => number;
}

/** An open file. Calls take effect one after the other, each when its latency has passed. */
class SimFile implements DiskFile {
  readonly path: string;
  readonly #node: FileNode;
  readonly #lifetime: ProcessLifetime;
  readonly #faults: DiskFaults;
  readonly #random: Prng;
  readonly #arena: Arena;
  readonly #usedBytes: () => number;
  #closed = false;

  constructor({ path, node, life, faults, random, arena, usedBytes }: OpenedFile) {
    this.path = path;
    this.#node = node;
    this.#lifetime = life;
    this.#faults = faults;
    this.#random = random;
    this.#arena = arena;
    this.#usedBytes = usedBytes;
  }

  writeAt(offset: number, bytes: Uint8Array): Promise<void> {
    const operation: FileOperation = { kind: "write", offset, bytes: this.#arena.copy(bytes) };
    return this.#queue("write", writeLatencyMs, () => this.#write(operation), operation);
  }

  readAt(offset: number, length: number): Promise<Uint8Array> {
    return this.#queue("read", readLatencyMs, () => {
      if (this.#random.next() < this.#faults.readErrorRate) throw failure("io", `Cannot read ${this.path}: injected`);
      return this.#node.current.slice(offset, offset + length);
    });
  }

  size(): Promise<number> {
    return this.#queue("size", readLatencyMs, () => this.#node.current.length);
  }

  truncate(length: number): Promise<void> {
    const operation: FileOperation = { kind: "truncate", length };
    return this.#queue("truncate", writeLatencyMs, () => this.#node.apply(operation), operation);
  }

  sync(): Promise<void> {
    const { syncSpikeRate, syncSpikeMs } = this.#faults;
    const spikeMs = syncSpikeRate > 0 && this.#random.next() < syncSpikeRate ? syncSpikeMs * this.#random.next() : 0;
    return this.#queue("sync", syncLatencyMs + spikeMs, () => {
      if (this.#random.next() >= this.#faults.syncErrorRate) return this.#node.sync();
      this.#node.syncFailed();
      throw failure("io", `Cannot sync ${this.path}: injected`);
    });
  }

  close(): void {
    this.#closed = true;
  }

  #write(operation: FileOperation & { kind: "write" }): void {
    if (this.#random.next() < this.#faults.writeErrorRate) {
      throw failure("io", `Cannot write ${this.path}: injected`);
    }
    const growth = Math.max(0, operation.offset + operation.bytes.length - this.#node.current.length);
    // Summing all file sizes is slow, so skip it when the capacity is unlimited.
    const freeBytes = this.#faults.capacityBytes === Infinity
      ? Infinity
      : this.#faults.capacityBytes - this.#usedBytes();
    // A full disk still accepts writes to preallocated space.
    if (growth === 0 || growth <= freeBytes) return this.#node.apply(operation);
    const bytesThatFit = Math.max(0, operation.bytes.length - (growth - Math.max(0, freeBytes)));
    this.#node.apply({ ...operation, bytes: operation.bytes.subarray(0, bytesThatFit) });
    throw failure("noSpace", `Cannot write ${this.path}: no space left on device`);
  }

  #queue<T>(label: string, latencyMs: number, work: () => T, operation?: FileOperation): Promise<T> {
    if (this.#closed) return Promise.reject(failure("io", `Cannot ${label} ${this.path}: closed`));
    const node = this.#node;
    const now = this.#lifetime.nowMs;
    node.busyUntilMs = Math.max(now, node.busyUntilMs) + latencyMs * (0.5 + this.#random.next());
    if (operation !== undefined) node.inFlight.push(operation);
    return new Promise((resolve, reject) => {
      this.#lifetime.schedule(node.busyUntilMs - now, label, () => {
        if (operation !== undefined) node.inFlight.shift();
        try {
          resolve(work());
        } catch (error) {
          reject(error);
        }
      });
    });
  }
}
