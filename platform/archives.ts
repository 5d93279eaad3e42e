/** This module defines the effects that archives need: hashes, compression, and files with all their metadata. */

export interface Hash {
  update(bytes: Uint8Array): void;
  /** Ends it. */
  digest(): Uint8Array;
}

export type Compression = "none" | "gzip" | "zstd";

export interface Archives {
  sha256(): Hash;
  /** Any number of gzip members or zstd frames, one after the other. Fails when they are damaged or break off. */
  decompress(bytes: AsyncIterable<Uint8Array>, compression: Compression): AsyncIterable<Uint8Array>;
  compress(bytes: AsyncIterable<Uint8Array>, compression: Compression): AsyncIterable<Uint8Array>;
  /** @param directory absolute, is there */
  openTree(directory: string): FileTree;
}

export interface FileTime {
  readonly seconds: number;
  readonly nanoseconds: number;
}

export interface FileAttributes {
  /** Permissions with set-user-id, set-group-id and sticky: 0o7777 at most. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly modified: FileTime;
}

export type TreeKind = "file" | "directory" | "link" | "character" | "block" | "fifo" | "socket";

export interface TreeEntry extends FileAttributes {
  readonly kind: TreeKind;
  readonly sizeBytes: number;
  /** Names of one file share it. */
  readonly inode: string;
  readonly names: number;
  readonly major: number;
  readonly minor: number;
}

/** A new file. */
export interface TreeFile {
  write(offset: number, bytes: Uint8Array): void;
  /** The size, where its end was never written. */
  truncate(sizeBytes: number): void;
  close(): void;
}

/**
 * Files below one directory, written and read synchronously: for programs that do nothing else. A path is relative, its
 * parts are neither `.` nor `..`, "" is the directory itself; it holds a character for each byte, since names need not be
 * UTF-8. No link at a path's end is ever followed. Whoever calls sees to it that there is none on the way. All throw
 * {@linkcode DiskError}, of kind `permission` for what only a machine's root may do.
 */
export interface FileTree {
  /** Whether files can be given to others, and devices made: within limits, in a user namespace. */
  readonly privileged: boolean;
  makeDirectory(path: string): void;
  makeFile(path: string): TreeFile;
  makeLink(path: string, target: string): void;
  /** Another name of what is at `existing`. */
  makeName(path: string, existing: string): void;
  makeDevice(path: string, kind: "character" | "block" | "fifo", major: number, minor: number): void;
  /** With all that is below it; missing is not an error. */
  remove(path: string): void;
  /** The owner as far as the machine lets us; it takes extended attributes away. A link has no mode. */
  setAttributes(path: string, kind: TreeKind, attributes: FileAttributes): void;
  /** An attribute such as `security.capability`. */
  setExtended(path: string, name: string, value: Uint8Array): void;
  stat(path: string): TreeEntry | null;
  /** The directory at `path` as a tree. Where somebody else writes, descending by one name at a time follows no link. */
  openDirectory(path: string): FileTree;
  /** Sorted. */
  list(path: string): string[];
  readLink(path: string): string;
  readExtended(path: string): Map<string, Uint8Array>;
  /** Up to `length` bytes; fewer only at the end. */
  read(path: string, offset: number, length: number): Uint8Array;
  /** All that has been written to the disk it is on, by whomever, is durable. */
  sync(): void;
  close(): void;
}
