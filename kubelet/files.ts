import { fromUtf8 } from "../base/bytes.ts";
import { pathParts } from "../base/paths.ts";
import { withFile, writeFile } from "../platform/files.ts";
import type { Disk } from "../platform/mod.ts";
import * as limits from "./limits.ts";

/**
 * Replaces a file so that readers see the old or the new content. Not synced: what the kubelet writes down serves the
 * next kubelet on a machine that still runs; a machine that crashed has no containers left to find.
 * @param mode absent: for the kubelet alone
 */
export async function replaceFile(disk: Disk, path: string, bytes: Uint8Array, mode?: number): Promise<void> {
  const temporary = `${path}.new`;
  await writeFile(disk, temporary, bytes);
  if (mode !== undefined) await disk.setMode(temporary, mode);
  await disk.rename(temporary, path);
}

/** Returns null if the file is missing. */
export async function readIfPresent(disk: Disk, path: string): Promise<Uint8Array | null> {
  try {
    return await disk.readFile(path);
  } catch (error) {
    if (await disk.stat(path) === null) return null;
    throw error;
  }
}

/** The last bytes of a file, however long it is; none when it is missing, or no file. */
export async function readEnd(disk: Disk, path: string, maxBytes: number): Promise<Uint8Array> {
  if ((await disk.inspect(path))?.kind !== "file") return new Uint8Array(0);
  return await withFile(disk, path, {}, async (file) => {
    const size = await file.size();
    const length = Math.min(size, maxBytes);
    return await file.readAt(size - length, length);
  });
}

/** Returns a file's text, or "" if it cannot be read. */
export function readTextOrEmpty(disk: Disk, path: string): Promise<string> {
  return disk.readFile(path).then(fromUtf8, () => "");
}

/** Reads one chunk of a log. The file may not be written yet, or be rotated away or removed: then it reads as empty. */
export async function readLogChunk(disk: Disk, path: string, offset: number): Promise<Uint8Array> {
  try {
    return await withFile(disk, path, {}, (file) => file.readAt(offset, limits.logChunkBytes));
  } catch (error) {
    if (await disk.stat(path) === null) return new Uint8Array(0);
    throw error;
  }
}

/** Names in a directory; none when it is missing. */
export async function listIfPresent(disk: Disk, path: string): Promise<string[]> {
  return await disk.stat(path) === null ? [] : await disk.list(path);
}

/**
 * A path of a container made safe to append to a directory: `/etc/config`. Null when it would leave the directory.
 */
export function innerPath(path: string): string | null {
  const parts = pathParts(path);
  if (parts.includes("..") || path.includes("\0")) return null;
  return parts.map((part) => `/${part}`).join("");
}

/** As many as Linux follows on one way. */
const maxLinks = 40;

/**
 * The path without symbolic links, `.` and `..`; null when it leads nowhere.
 * @param options.root the directory that counts as `/`, for the path, its links and the result
 * @param options.mayBeMissing what does not exist is kept as it is named
 */
export async function resolveLinks(
  disk: Disk,
  path: string,
  { root = "", mayBeMissing = false }: { readonly root?: string; readonly mayBeMissing?: boolean } = {},
): Promise<string | null> {
  const left = path.split("/");
  const way: string[] = [];
  let links = 0;
  for (let part = left.shift(); part !== undefined; part = left.shift()) {
    if (part === "" || part === ".") continue;
    if (part === "..") {
      way.pop();
      continue;
    }
    const here = `${root}/${[...way, part].join("/")}`;
    const info = await disk.inspect(here);
    if (info === null && !mayBeMissing) return null;
    if (info?.kind !== "link") {
      way.push(part);
      continue;
    }
    if (++links > maxLinks) return null;
    const target = await disk.readLink(here);
    if (target.startsWith("/")) way.length = 0;
    left.unshift(...target.split("/"));
  }
  return `/${way.join("/")}`;
}
