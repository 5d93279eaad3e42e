/**
 * Interfaces for all of the product's side effects. `platform/deno` implements them for real and `platform/sim`
 * simulates them; both pass `platform/contract.ts`. Components take only the parts they use, and never default to the
 * real one.
 */

import type { Network } from "./network.ts";
import type { PauseReporter } from "./pauses.ts";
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

/** The kinds of disk failure. The original error is in {@linkcode DiskError}'s `cause`. */
export type DiskErrorKind = "notFound" | "alreadyExists" | "noSpace" | "permission" | "io";

export class DiskError extends Error {
  override readonly name = "DiskError";
  readonly kind: DiskErrorKind;
  constructor(kind: DiskErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** An open file. Data is durable only after `sync()`, and a directory entry only after `Disk.syncDirectory()`. */
export interface DiskFile {
  readonly path: string;
  /** Writes all bytes, growing the file. Calls run in order. Do not modify `bytes` until it resolves. */
  writeAt(offset: number, bytes: Uint8Array): Promise<void>;
  /** Up to `length` bytes from `offset`; fewer only at the end of the file. */
  readAt(offset: number, length: number): Promise<Uint8Array>;
  size(): Promise<number>;
  truncate(length: number): Promise<void>;
  /** fdatasync. After a failure the file's content is unknown: stop the component (fsyncgate). */
  sync(): Promise<void>;
  close(): void;
}

/** A spill file that ends with the process. It is synchronous, as most calls hit the page cache. @throws DiskError */
export interface ScratchFile {
  /** Appends `bytes` and returns their offset. */
  append(bytes: Uint8Array): number;
  read(offset: number, length: number): Uint8Array;
  close(): void;
}

export type FileKind = "file" | "directory" | "link" | "socket" | "pipe" | "characterDevice" | "blockDevice";

export interface FileInfo {
  readonly kind: FileKind;
  readonly size: number;
  /** Permission bits, with those for set-user-id, set-group-id and sticky: 0o2775. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** A file lock, held until it is released or the process exits or crashes. */
export interface DiskLock {
  /** False once the locked file has been removed, even if another one has taken its path. */
  isCurrent(): Promise<boolean>;
  release(): void;
}

export interface DiskWatch {
  close(): void;
}

export interface DiskSpace {
  readonly totalBytes: number;
  /** The space available to unprivileged users. */
  readonly freeBytes: number;
  readonly totalFiles: number;
  readonly freeFiles: number;
}

export interface OpenOptions {
  /** Creates a missing file with mode 0600. */
  readonly create?: boolean;
  /** Like `create`, but fails if the path exists, even as a symbolic link. */
  readonly createNew?: boolean;
  readonly truncate?: boolean;
  readonly readOnly?: boolean;
}

export interface Disk {
  open(path: string, options: OpenOptions): Promise<DiskFile>;
  readFile(path: string): Promise<Uint8Array>;
  /** Replaces the file durably: readers see the old or the new content. Mode 0600, or 0700 for a program. */
  writeFileAtomic(path: string, bytes: Uint8Array, options?: { isProgram?: boolean }): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Removes `path`. A missing path is not an error. */
  remove(path: string, options?: { recursive?: boolean }): Promise<void>;
  /** Creates a directory and its parents with mode 0700. An existing directory is not an error. */
  mkdir(path: string): Promise<void>;
  /** Names (not paths) in `path`, sorted by code unit. */
  list(path: string): Promise<string[]>;
  directories(path: string): Promise<string[]>;
  stat(path: string): Promise<{ size: number; isDirectory: boolean } | null>;
  /** Like `stat`, but does not follow a symbolic link (lstat). */
  inspect(path: string): Promise<FileInfo | null>;
  /** Sets permission bits exactly, whatever the umask. Links are followed. */
  setMode(path: string, mode: number): Promise<void>;
  /** Changes the owner without following links. An omitted ID is left unchanged. */
  setOwner(path: string, owner: { readonly uid?: number; readonly gid?: number }): Promise<void>;
  /**
   * Calls `use` with a path that keeps referring to this file, even if another process renames it or swaps in a
   * symlink.
   * @param path absolute and normalized
   * @throws {DiskError} if `path` contains a symbolic link
   */
  pinned<T>(path: string, use: (path: string) => Promise<T>): Promise<T>;
  /** Creates a symbolic link. The target need not exist. */
  link(target: string, path: string): Promise<void>;
  readLink(path: string): Promise<string>;
  /** Returns the absolute path of an existing file, with all symbolic links resolved. */
  realPath(path: string): Promise<string>;
  space(path: string): Promise<DiskSpace>;
  syncDirectory(path: string): Promise<void>;
  /**
   * Takes a shared or exclusive advisory lock on `path`, creating the file if needed. Returns null if a conflicting
   * lock is held, even by this process. With `create: false`, a missing file is a `notFound` error.
   */
  tryLock(path: string, options: { shared: boolean; create?: boolean }): Promise<DiskLock | null>;
  /** Opens an unlinked temporary file on the file system of `directory`. @throws DiskError */
  openScratch(directory: string): ScratchFile;
  /**
   * Calls `changed`, possibly spuriously, soon after a direct child of `directory` is created, written, renamed or
   * removed. If this method is absent, callers must poll. @throws DiskError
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
   * Whether the child gets its own process group (default true). If false, `kill` signals only the child, and the
   * parent may exit first. Spawning then takes 0.5 ms, whereas a group adds as much for every few megabytes of the
   * parent's memory.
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
  /** Signals the child's process group, or only the child if it has none. An exited child is not an error. */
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
  with(fields: LogFields): Log;
  /** Writes the counts of suppressed repeated lines: those that are due, or all of them at shutdown. */
  writeCounts?(which: "due" | "all"): void;
}

export interface Counter {
  add(by?: number, labels?: Readonly<Record<string, string>>): void;
  /** Binds the labels in advance, for hot paths. */
  with(labels: Readonly<Record<string, string>>): Pick<Counter, "add">;
}
export interface Gauge {
  set(value: number, labels?: Readonly<Record<string, string>>): void;
  with(labels: Readonly<Record<string, string>>): Pick<Gauge, "set">;
  /** Removes all series, including those returned by `with`. Use it when labels name short-lived objects. */
  clear(): void;
}
export interface Histogram {
  observe(value: number, labels?: Readonly<Record<string, string>>): void;
  with(labels: Readonly<Record<string, string>>): Pick<Histogram, "observe">;
}

/** The content type of {@linkcode Metrics.text}. */
export const metricsContentType = "text/plain; version=0.0.4; charset=utf-8";

/** A registry of Prometheus metrics. Registering a name again returns the same metric. */
export interface Metrics {
  counter(name: string, help: string): Counter;
  gauge(name: string, help: string): Gauge;
  /** Registers a counter that is set from a total maintained elsewhere. */
  counterView(name: string, help: string): Gauge;
  /** @param buckets upper bounds, ascending, without +Inf */
  histogram(name: string, help: string, buckets: readonly number[]): Histogram;
  /** Calls `collect` before every `text()`, for values that are computed only when scraped. */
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
  /** It is present only while a benchmark records the pauses of the process. */
  readonly reportPause?: PauseReporter;
}

export interface Component {
  /** Resolves when the component serves; rejects when it cannot start. */
  readonly ready: Promise<void>;
  /** Stops serving, releases everything it holds. Idempotent. */
  stop(): Promise<void>;
}
export { tcpAddress } from "./address.ts";
