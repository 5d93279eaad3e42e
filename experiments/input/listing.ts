/** Lists the files under a directory, in the form that an archive's files have too. */
import { join } from "node:path";
import { decodeTextFile, TextFileError } from "../../base/text_file.ts";
import { hostPlatform, readUserBytes, usageError } from "../../cluster/system/mod.ts";
import { DiskError } from "../../platform/mod.ts";
import { maxInputBytes, maxListedEntries } from "./limits.ts";

export interface ListedFile {
  /** The path within the directory or archive, with slashes. */
  readonly path: string;
  /** An archive returns no bytes for a file that neither its name nor its beginning shows to hold objects. */
  read(): Promise<Uint8Array>;
}

export interface FileListing {
  /** The path of the directory or archive. */
  readonly name: string;
  /** They are sorted by path. */
  readonly files: readonly ListedFile[];
  /** The paths of the subdirectories that could not be listed. */
  readonly unreadable: readonly string[];
  /** The paths of the symbolic links that are not followed, except those of logs. They are among the files too. */
  readonly links: readonly string[];
}

/** Returns whether kubectl reads a file of this name in a directory. */
export function isManifestName(path: string): boolean {
  return /\.(ya?ml|json)$/.test(path);
}

export function isLogName(path: string): boolean {
  return /\.(log|txt)$/.test(path);
}

export function byPath(a: Pick<ListedFile, "path">, b: Pick<ListedFile, "path">): number {
  return a.path < b.path ? -1 : a.path > b.path ? 1 : 0;
}

/** Like `kubectl -R`, this follows a link to a file but not to a directory. @throws CliError past the limit */
export async function listTree(directory: string): Promise<FileListing> {
  const { disk } = hostPlatform;
  const files: ListedFile[] = [];
  const unreadable: string[] = [];
  const links: string[] = [];
  const pending = [""];
  let entries = 0;
  for (const prefix of pending) {
    try {
      const names = await disk.list(join(directory, prefix));
      entries += names.length;
      if (entries > maxListedEntries) {
        throw usageError(`Cannot use ${directory}: it has more than ${maxListedEntries} files and directories`);
      }
      const subdirectories = new Set(await disk.directories(join(directory, prefix)));
      for (const name of names.filter((each) => each !== ".git")) {
        const path = prefix + name;
        if (subdirectories.has(name)) pending.push(`${path}/`);
        else files.push({ path, read: () => readUserBytes(join(directory, path), maxInputBytes) });
        const isOther = !subdirectories.has(name) && !isManifestName(name) && !isLogName(name);
        if (isOther && await isUnfollowedLink(join(directory, path))) links.push(path);
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      unreadable.push(prefix);
    }
  }
  return { name: directory, files: files.sort(byPath), unreadable, links: links.sort() };
}

/** An entry that is no directory itself is a link if it leads to one, or to nothing. */
async function isUnfollowedLink(path: string): Promise<boolean> {
  return (await hostPlatform.disk.stat(path).catch(() => null))?.isDirectory ?? true;
}

/** Returns the text of a file, or "" if it is no text. */
export function textOrNothing(bytes: Uint8Array): string {
  try {
    return decodeTextFile(bytes);
  } catch (error) {
    if (!(error instanceof TextFileError)) throw error;
    return "";
  }
}

/**
 * Returns whether a file is meant to hold objects, unlike a chart's values or another program's settings. It need not
 * be valid or in UTF-8, so that a damaged manifest is refused rather than skipped.
 */
export function mentionsObjects(bytes: Uint8Array): boolean {
  const text = textOrNothing(bytes) || new TextDecoder().decode(bytes);
  const hasKey = (key: string) => new RegExp(`\\b${key}["']?\\s*:`).test(text);
  return /^(apiVersion|kind)\s*:/m.test(text) || hasKey("apiVersion") && hasKey("kind") && !/^\w+:/m.test(text);
}
