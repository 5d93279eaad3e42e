/** Common ways to read and write one file on a {@linkcode Disk}. */

import { fromUtf8 } from "../base/bytes.ts";
import { type Disk, DiskError, type DiskFile } from "./mod.ts";

type Opener = Pick<Disk, "open">;
type OpenOptions = Parameters<Disk["open"]>[1];

/** Opens a file for `use`, and closes it afterwards. */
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

/** Returns a file's text, or null if there is no such file. */
export function textIfPresent(disk: Pick<Disk, "readFile">, path: string): Promise<string | null> {
  return disk.readFile(path).then(fromUtf8, (error) => {
    if (error instanceof DiskError && error.kind === "notFound") return null;
    throw error;
  });
}

/** Returns the names in a directory, or null if there is no directory at that path. */
export function namesIfDirectory(disk: Pick<Disk, "list" | "stat">, path: string): Promise<string[] | null> {
  return disk.list(path).catch(async (error) => {
    // `stat` also fails if a file is in the place of a parent directory.
    if (error.cause?.name === "NotADirectory") return null;
    if ((await disk.stat(path))?.isDirectory !== true) return null;
    throw error;
  });
}
