/** This module defines the effects that archives need: hashes, compression, and files with all their metadata. */

export interface Hash {
  update(bytes: Uint8Array): void;
  /** Finalizes the hash. It cannot be updated afterwards. */
  digest(): Uint8Array;
}

export type Compression = "none" | "gzip" | "zstd";

export interface Archives {
  sha256(): Hash;
  /** Decompresses concatenated gzip members or zstd frames. Fails on corrupt or truncated input. */
  decompress(bytes: AsyncIterable<Uint8Array>, compression: Compression): AsyncIterable<Uint8Array>;
  compress(bytes: AsyncIterable<Uint8Array>, compression: Compression): AsyncIterable<Uint8Array>;
  /** @param directory the absolute path of an existing directory */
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

export type TreeEntryKind = "file" | "directory" | "link" | "character" | "block" | "fifo" | "socket";

export interface TreeEntry extends FileAttributes {
  readonly kind: TreeEntryKind;
  readonly sizeBytes: number;
  /** Identifies the file. Hard links to one file have the same value. */
  readonly inode: string;
  readonly names: number;
  readonly major: number;
  readonly minor: number;
}

export interface TreeFile {
  write(offset: number, bytes: Uint8Array): void;
  /** Sets the file's size, for a file that ends in a hole. */
  truncate(sizeBytes: number): void;
  close(): void;
}

/**
 * Synchronous access to the files below one directory, for programs that can afford to block. Paths are relative, have
 * no `.` or `..` components, and "" is the directory itself. They are latin1 strings, since names need not be UTF-8. A
 * symlink in the last component is never followed; the caller must ensure that no earlier component is one. Methods
 * throw {@linkcode DiskError}, of kind `permission` for operations that need root on the host.
 */
export interface FileTree {
  /** Whether the process can change file owners and create devices. A user namespace allows this only in part. */
  readonly privileged: boolean;
  /** Whether files get the owners that they are given. In a user namespace with one ID, root owns them all. */
  readonly keepsOwners: boolean;
  makeDirectory(path: string): void;
  makeFile(path: string): TreeFile;
  makeLink(path: string, target: string): void;
  /** Creates a hard link to `existing`. */
  makeName(path: string, existing: string): void;
  makeDevice(path: string, kind: "character" | "block" | "fifo", major: number, minor: number): void;
  /** Removes `path` recursively. A missing path is not an error. */
  remove(path: string): void;
  /** Sets mode (not on symlinks), time and, where permitted, owner. Changing the owner clears extended attributes. */
  setAttributes(path: string, kind: TreeEntryKind, attributes: FileAttributes): void;
  setExtended(path: string, name: string, value: Uint8Array): void;
  stat(path: string): TreeEntry | null;
  /** Descending one component at a time is safe against concurrently created symlinks. */
  openDirectory(path: string): FileTree;
  /** Returns the names in a directory, sorted. */
  list(path: string): string[];
  readLink(path: string): string;
  readExtended(path: string): Map<string, Uint8Array>;
  /** Reads `length` bytes, or fewer at the end of the file. */
  read(path: string, offset: number, length: number): Uint8Array;
  /** Flushes the whole file system that holds the tree, including writes by other processes. */
  sync(): void;
  close(): void;
}
