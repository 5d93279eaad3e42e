/**
 * Every effect the product has, as interfaces. `platform/deno` is the real world, `platform/sim` the simulated one;
 * both pass `platform/contract.ts`. A shell's factory takes only the parts it uses; none is defaulted to the real one.
 */

import type { Network } from "./network.ts";
import type { Clock, Timers } from "./time.ts";

export * from "./network.ts";
export { type ClockStep, ClockSteps } from "./clock_steps.ts";
export type { Clock, Millis, Timer, Timers } from "./time.ts";
export { parseAddress } from "./address.ts";
export type { Archives, FileTree, TreeEntry, TreeFile } from "./archives.ts";
export { splice, type SpliceOptions } from "./splice.ts";
export type { TlsStreams } from "./tls_streams.ts";
export type { UserModules } from "./user_modules.ts";
export type { Ciphers } from "./ciphers.ts";
export type { CertificateRequest, Certificates, KeyPair, SignRequest } from "./x509.ts";
export { type ProcessId, runningProcessOf } from "./process_id.ts";

export interface Random {
  /** A float in [0, 1). */
  next(): number;
  /** An integer in [0, bound). */
  int(bound: number): number;
  bytes(length: number): Uint8Array<ArrayBuffer>;
  /** RFC 9562 version 4. */
  uuid(): string;
}

/** The closed set of disk failures. `cause` keeps the original. */
export type DiskErrorKind = "notFound" | "alreadyExists" | "noSpace" | "permission" | "io";

export class DiskError extends Error {
  override readonly name = "DiskError";
  readonly kind: DiskErrorKind;
  constructor(kind: DiskErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** Nothing is durable before `sync()` returned; a created, renamed or removed name not before `Disk.syncDirectory()`. */
export interface DiskFile {
  readonly path: string;
  /**
   * Writes all of `bytes` at `offset`; the file grows as needed. Calls on one file are carried out in order. `bytes` are
   * the callee's until it resolves.
   */
  writeAt(offset: number, bytes: Uint8Array): Promise<void>;
  /** Up to `length` bytes from `offset`; fewer only at the end of the file. */
  readAt(offset: number, length: number): Promise<Uint8Array>;
  size(): Promise<number>;
  truncate(length: number): Promise<void>;
  /** fdatasync. After a failure the file's content is unknown: stop the component (fsyncgate). */
  sync(): Promise<void>;
  close(): void;
}

/**
 * Memory that lies on the disk: gone with the process, durable never. Synchronous, for it moves bytes between memory and
 * the page cache, mostly. @throws DiskError
 */
export interface Scratch {
  /** @return where `bytes` lie */
  append(bytes: Uint8Array): number;
  read(offset: number, length: number): Uint8Array;
  /** Gives the space back. */
  close(): void;
}

export type FileKind = "file" | "directory" | "link" | "socket" | "pipe" | "characterDevice" | "blockDevice";

/** The metadata of a file. */
export interface FileInfo {
  readonly kind: FileKind;
  readonly size: number;
  /** Permission bits, with those for set-user-id, set-group-id and sticky: 0o2775. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** Held until released, or until the process ends, however that comes about. */
export interface DiskLock {
  /** False once the locked file has been removed, even if another one has taken its path. */
  isCurrent(): Promise<boolean>;
  release(): void;
}

/** Somebody who is told of changes. */
export interface DiskWatch {
  close(): void;
}

/** The size and free space of the file system that a path lies on. */
export interface DiskSpace {
  readonly totalBytes: number;
  /** For programs without special rights. */
  readonly freeBytes: number;
  readonly totalFiles: number;
  readonly freeFiles: number;
}

export interface Disk {
  /** @param options.create make the file when it is missing (mode 0600) @param options.truncate empty it first */
  open(path: string, options: { create?: boolean; truncate?: boolean }): Promise<DiskFile>;
  readFile(path: string): Promise<Uint8Array>;
  /**
   * Write to a temporary name, sync, rename, sync the directory: readers see the old or the new content. Mode 0600, or
   * 0700 for a program.
   */
  writeFileAtomic(path: string, bytes: Uint8Array, options?: { isProgram?: boolean }): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Missing is not an error. */
  remove(path: string, options?: { recursive?: boolean }): Promise<void>;
  /** Recursive, mode 0700; existing is not an error. */
  mkdir(path: string): Promise<void>;
  /** Names (not paths) in `path`, sorted by code unit. */
  list(path: string): Promise<string[]>;
  /** Lists only the subdirectories. */
  directories(path: string): Promise<string[]>;
  stat(path: string): Promise<{ size: number; isDirectory: boolean } | null>;
  /** As `stat`, of the name itself: a symbolic link is not followed. */
  inspect(path: string): Promise<FileInfo | null>;
  /** Sets permission bits exactly, whatever the umask. Links are followed. */
  setMode(path: string, mode: number): Promise<void>;
  /** Links are not followed. An absent id stays. */
  setOwner(path: string, owner: { readonly uid?: number; readonly gid?: number }): Promise<void>;
  /**
   * For a tree that somebody else may change meanwhile: `use` gets a path that leads to this very file, whatever is renamed
   * or replaced by a link. @param path absolute and normalized @throws {DiskError} when it has a symbolic link in it
   */
  pinned<T>(path: string, use: (path: string) => Promise<T>): Promise<T>;
  /** Makes a symbolic link; what it names need not be there. */
  link(target: string, path: string): Promise<void>;
  /** Returns the target of a symbolic link. */
  readLink(path: string): Promise<string>;
  space(path: string): Promise<DiskSpace>;
  syncDirectory(path: string): Promise<void>;
  /**
   * An advisory lock on the file at `path`, which is made when it is missing; null: somebody else has it, be it another
   * caller of this process. Any number may share one.
   */
  tryLock(path: string, options: { shared: boolean }): Promise<DiskLock | null>;
  /** A file without a name on the disk that `directory` is on. @throws DiskError */
  openScratch(directory: string): Scratch;
  /**
   * Calls `changed` soon after something in a directory, not below it, was made, written, renamed or removed, and perhaps
   * more often. Absent: nobody tells, look from time to time. @throws DiskError
   */
  watch?(directory: string, changed: () => void): DiskWatch;
}

export interface SpawnOptions {
  readonly args: readonly string[];
  /** The whole environment of the child; nothing is inherited. */
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  readonly stdin: "piped" | "null";
  /**
   * False: the child stays in the group of its parent, `kill` reaches it alone, and the parent may end before it. To start
   * it takes half a millisecond, where a group costs as much again for every few megabytes of the parent: nothing of that
   * has to be copied. Absent: true.
   */
  readonly ownGroup?: boolean;
}

export interface ExitStatus {
  /** 128 + signal number when a signal ended it. */
  readonly code: number;
  readonly signal: string | null;
}

export interface ChildProcess {
  readonly pid: number;
  readonly stdin: WritableStream<Uint8Array> | null;
  readonly stdout: ReadableStream<Uint8Array>;
  readonly stderr: ReadableStream<Uint8Array>;
  readonly exited: Promise<ExitStatus>;
  /** Signals the child's whole process group, or the child if it has none; one that has gone is not an error. */
  kill(signal: "SIGTERM" | "SIGKILL" | "SIGINT" | "SIGSTOP" | "SIGCONT"): void;
}

export interface Processes {
  /** The child gets a process group of its own. Throws {@linkcode ProcessError} when the program cannot be started. */
  spawn(program: string, options: SpawnOptions): ChildProcess;
}

export class ProcessError extends Error {
  override readonly name = "ProcessError";
  readonly kind: "notFound" | "permission" | "other";
  constructor(kind: "notFound" | "permission" | "other", message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

export type LogFields = Readonly<Record<string, unknown>>;

export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** The same log with `fields` on every line. */
  with(fields: LogFields): Log;
  /** Writes the counts of lines that were left out as repeats: those that are due, or all before the process ends. */
  writeCounts?(which: "due" | "all"): void;
}

export interface Counter {
  add(by?: number, labels?: Readonly<Record<string, string>>): void;
  /** The one series of these labels, for what is counted often. */
  with(labels: Readonly<Record<string, string>>): Pick<Counter, "add">;
}
export interface Gauge {
  set(value: number, labels?: Readonly<Record<string, string>>): void;
  /** The one series of these labels, for what is set often. */
  with(labels: Readonly<Record<string, string>>): Pick<Gauge, "set">;
  /** Forgets all series: for labels that name things which come and go. Those handed out by `with` are gone too. */
  clear(): void;
}
export interface Histogram {
  observe(value: number, labels?: Readonly<Record<string, string>>): void;
  /** The one series of these labels, for what is observed often. */
  with(labels: Readonly<Record<string, string>>): Pick<Histogram, "observe">;
}

/** The content type of {@linkcode Metrics.text}. */
export const metricsContentType = "text/plain; version=0.0.4; charset=utf-8";

/** Prometheus metrics. Asking twice for one name gives the same metric. */
export interface Metrics {
  counter(name: string, help: string): Counter;
  gauge(name: string, help: string): Gauge;
  /** A counter whose count is kept elsewhere and shown here. */
  counterView(name: string, help: string): Gauge;
  /** @param buckets upper bounds, ascending, without +Inf */
  histogram(name: string, help: string, buckets: readonly number[]): Histogram;
  /** Calls `collect` before every `text()`: for what is read off something, and costs nothing until somebody asks. */
  onCollect(collect: () => void): void;
  /** Text exposition format 0.0.4; a metric that has no series yet is left out. */
  text(): string;
}

export interface Platform {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly disk: Disk;
  readonly network: Network;
  readonly processes: Processes;
  readonly log: Log;
  readonly metrics: Metrics;
}

/** A running component, as every component's factory returns it. */
export interface Component {
  /** Resolves when the component serves; rejects when it cannot start. */
  readonly ready: Promise<void>;
  /** Stops serving, releases everything it holds. Idempotent. */
  stop(): Promise<void>;
}
export { tcpAddress } from "./address.ts";
