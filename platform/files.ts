/** Common ways to read and write one file on a {@linkcode Disk}. */

import { fromUtf8, utf8 } from "../base/bytes.ts";
import { type Disk, DiskError, type DiskFile, type OpenOptions } from "./mod.ts";

type Opener = Pick<Disk, "open">;

export async function withFile<T>(
  disk: Opener,
  path: string,
  options: OpenOptions,
  use: (file: DiskFile) => Promise<T>,
): Promise<T> {
  const file = await disk.open(path, options);
  try {
    return await use(file);
  } finally {
    file.close();
  }
}

/** Writes `bytes` in place, with one write and no sync. By default the file is created or truncated. */
export function writeFile(
  disk: Opener,
  path: string,
  bytes: Uint8Array,
  options: OpenOptions = { create: true, truncate: true },
): Promise<void> {
  return withFile(disk, path, options, (file) => file.writeAt(0, bytes));
}

export function readText(disk: Pick<Disk, "readFile">, path: string): Promise<string> {
  return disk.readFile(path).then(fromUtf8);
}

export function writeText(disk: Pick<Disk, "writeFileAtomic">, path: string, text: string): Promise<void> {
  return disk.writeFileAtomic(path, utf8(text));
}

/** Removes a file, if there is one, so that a loss of power does not bring it back. */
export async function removeDurably(disk: Disk, path: string): Promise<void> {
  if (await disk.stat(path) === null) return;
  await disk.remove(path);
  await disk.syncDirectory(path.slice(0, Math.max(1, path.lastIndexOf("/"))));
}

/** Returns false if `work` is denied permission, as device nodes and some attributes need real root. */
export function tryIfPermitted(work: () => void): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (error instanceof DiskError && error.kind === "permission") return false;
    throw error;
  }
}
