import { fromUtf8 } from "../base/bytes.ts";
import { pathParts } from "../base/paths.ts";
import { withFile, writeFile } from "../platform/files.ts";
import type { Disk } from "../platform/mod.ts";
import * as limits from "./limits.ts";

/**
 * Replaces a file atomically, without fsync. The kubelet's files only need to survive a kubelet restart: after a host
 * crash there are no containers left to recover.
 * @param mode defaults to owner-only access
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

/** Reads up to `maxBytes` from the end of a file. Returns nothing if it is missing or not a regular file. */
export async function readTail(disk: Disk, path: string, maxBytes: number): Promise<Uint8Array> {
  if ((await disk.inspect(path))?.kind !== "file") return new Uint8Array(0);
  return await withFile(disk, path, {}, async (file) => {
    const size = await file.size();
    const length = Math.min(size, maxBytes);
    return await file.readAt(size - length, length);
  });
}

export function readTextOrEmpty(disk: Disk, path: string): Promise<string> {
  return disk.readFile(path).then(fromUtf8, () => "");
}

/** Reads one chunk of a log file. A file that is not yet created, or was rotated or removed, reads as empty. */
export async function readLogChunk(disk: Disk, path: string, offset: number): Promise<Uint8Array> {
  try {
    return await withFile(disk, path, {}, (file) => file.readAt(offset, limits.logChunkBytes));
  } catch (error) {
    if (await disk.stat(path) === null) return new Uint8Array(0);
    throw error;
  }
}

/** Lists a directory, or returns an empty list if it is missing. */
export async function listIfPresent(disk: Disk, path: string): Promise<string[]> {
  return await disk.stat(path) === null ? [] : await disk.list(path);
}

/** Normalizes a container path so that it can be appended to a directory. Returns null if it could escape. */
export function normalizeContainerPath(path: string): string | null {
  const parts = pathParts(path);
  if (parts.includes("..") || path.includes("\0")) return null;
  return parts.map((part) => `/${part}`).join("");
}

/** The maximum number of symlinks that Linux follows in one path. */
const maxLinks = 40;

/**
 * Resolves symlinks, `.` and `..`. Returns null if the path does not exist or has a link loop.
 * @param options.locate maps a symlink-free path to its host path, for resolving under a root other than `/`
 * @param options.mayBeMissing keeps missing components as they are instead of failing
 */
export async function resolveLinks(
  disk: Disk,
  path: string,
  { locate = (path) => path, mayBeMissing = false }: {
    readonly locate?: (path: string) => string;
    readonly mayBeMissing?: boolean;
  } = {},
): Promise<string | null> {
  const remainingParts = path.split("/");
  const resolvedParts: string[] = [];
  let links = 0;
  for (let part = remainingParts.shift(); part !== undefined; part = remainingParts.shift()) {
    if (part === "" || part === ".") continue;
    if (part === "..") {
      resolvedParts.pop();
      continue;
    }
    const current = locate(`/${[...resolvedParts, part].join("/")}`);
    const info = await disk.inspect(current);
    if (info === null && !mayBeMissing) return null;
    if (info?.kind !== "link") {
      resolvedParts.push(part);
      continue;
    }
    if (++links > maxLinks) return null;
    const target = await disk.readLink(current);
    if (target.startsWith("/")) resolvedParts.length = 0;
    remainingParts.unshift(...target.split("/"));
  }
  return `/${resolvedParts.join("/")}`;
}
