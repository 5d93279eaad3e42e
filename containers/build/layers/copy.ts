import { pathParts } from "../../../base/paths.ts";
import type { FileTree } from "../../../platform/archives.ts";
import { decodeTarName, encodeTarName, entryWithDefaults } from "../../images/tar/writer.ts";
import { compilePattern, hasWildcard } from "../files/patterns.ts";
import { join, normalizedParts, resolveInRoot, type SourceFiles } from "../files/source.ts";
import { directoryItem, type LayerItem, layerItemOf, whiteoutPrefix } from "./item.ts";
import type { ModeChange } from "./mode.ts";

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface CopyPlan {
  /** The absolute destination, encoded with {@linkcode encodeTarName}. A trailing slash marks a directory. */
  readonly target: string;
  /** The files that the image has so far. */
  readonly below: SourceFiles;
  /** Null keeps the source's owner. */
  readonly owner: Owner | null;
  readonly mode: ModeChange | null;
  /** Whether to skip a file. It is tried on the path in the source's files, then on the path below the source. */
  readonly isExcluded: (path: string) => boolean;
}

/** A source to copy: an existing file or directory, or the text of a heredoc. */
export type CopySource = {
  readonly files: SourceFiles;
  readonly path: string;
  /** For `--parents`: the number of trailing path components to recreate under the target. */
  readonly kept?: number;
} | {
  readonly name: string;
  readonly text: Uint8Array;
};

export class CopyError extends Error {
  override readonly name = "CopyError";
}

/**
 * Returns the paths that a name or pattern matches, without resolving links. A leading `..` is ignored. A pattern may
 * match nothing.
 * @param deep `**` stands for any number of directories @throws {CopyError} for a plain name that is not there
 */
export function matchSourcePaths(files: SourceFiles, pattern: string, { deep = false } = {}): string[] {
  let found = [""];
  const parts = normalizedParts(pattern);
  const namesIn = (directory: string) => directoryNames(files, resolveInRoot(files, directory)?.path ?? directory);
  /** Links are not followed: they may form a cycle. */
  const below = (directory: string): string[] => {
    const at = resolveInRoot(files, directory)?.path ?? directory;
    const inner = directoryNames(files, at).filter((name) => files.stat(join(at, name))?.kind === "directory");
    return [directory, ...inner.flatMap((name) => below(join(directory, name)))];
  };
  for (const [index, part] of parts.entries()) {
    if (deep && part === "**") {
      // A trailing `**` needs no expansion, because directories are copied recursively.
      if (index < parts.length - 1) found = [...new Set(found.flatMap(below))];
      continue;
    }
    const matches = hasWildcard(part) ? compilePattern(part, { deep: false }) : null;
    if (hasWildcard(part) && matches === null) throw new CopyError(`${decodeTarName(pattern)}: a ] is missing`);
    found = found
      .flatMap((directory) =>
        (matches === null ? [part] : namesIn(directory).filter(matches)).map((name) => join(directory, name))
      )
      .filter((path) => (resolveInRoot(files, path)?.entry ?? null) !== null);
  }
  if (found.length === 0 && !parts.some(hasWildcard)) {
    throw new CopyError(`there is no ${decodeTarName(parts.join("/"))}`);
  }
  return found;
}

function directoryNames(files: SourceFiles, path: string): string[] {
  return files.stat(path)?.kind === "directory" ? files.list(path) : [];
}

/**
 * Yields the layer entries that copy `sources` to the target; for a directory, its contents are copied. Symlinks in the
 * target are followed, not replaced: `/bin/app` becomes `/usr/bin/app` if `/bin` links there.
 */
export function* layerItemsForCopy(sources: readonly CopySource[], plan: CopyPlan): Generator<LayerItem> {
  const { below, owner, mode } = plan;
  const createdDirectories = new Set<string>();
  const newOwner = owner ?? { uid: 0, gid: 0 };

  /** Resolves a path through the image's symlinks. */
  const resolveInImage = (path: string): string => resolveInRoot(below, path)?.path ?? pathParts(path).join("/");
  const isDirectory = (path: string) => below.stat(path)?.kind === "directory";

  function* parentsOf(path: string): Generator<LayerItem> {
    const parts = path.split("/");
    for (let length = 1; length < parts.length; length++) yield* directoryAt(parts.slice(0, length).join("/"));
  }

  function* directoryAt(path: string): Generator<LayerItem> {
    if (path === "" || createdDirectories.has(path) || isDirectory(path)) return;
    createdDirectories.add(path);
    yield directoryItem(path, newOwner);
  }

  const withOwnerAndMode = (item: LayerItem): LayerItem => ({
    ...item,
    entry: {
      ...item.entry,
      ...(owner ?? {}),
      ...(mode === null || item.entry.kind === "link"
        ? {}
        : { mode: mode(item.entry.mode, item.entry.kind === "directory") }),
    },
  });

  function* fileAt(files: SourceFiles, from: string, to: string, relative: string): Generator<LayerItem> {
    const found = files.stat(from);
    if (found === null || plan.isExcluded(from) || plan.isExcluded(relative)) return;
    const name = to.slice(to.lastIndexOf("/") + 1);
    if (name.startsWith(whiteoutPrefix)) {
      throw new CopyError(
        `${decodeTarName(from)}: names that begin with ${whiteoutPrefix} are whiteouts in an image`,
      );
    }
    // A directory copied onto a symlink follows the link; any other file replaces the link.
    const place = found.kind === "directory"
      ? resolveInImage(to)
      : join(resolveInImage(to.slice(0, Math.max(0, to.lastIndexOf("/")))), name);
    if (found.kind === "directory") {
      const item = layerItemOf(files, from, found, place);
      if (item !== null && place !== "" && !createdDirectories.has(place)) {
        createdDirectories.add(place);
        yield withOwnerAndMode(item);
      }
      for (const child of files.list(from)) {
        yield* fileAt(files, join(from, child), join(place, child), join(relative, child));
      }
      return;
    }
    const item = layerItemOf(files, from, found, place);
    if (item !== null) yield withOwnerAndMode(item);
  }

  const target = resolveInImage(plan.target);
  const intoDirectory = plan.target.endsWith("/") || plan.target.endsWith("/.") || sources.length > 1 ||
    isDirectory(target);
  for (const source of sources) {
    if ("text" in source) {
      const path = intoDirectory ? join(target, encodeTarName(source.name)) : target;
      yield* parentsOf(path);
      const { text } = source;
      yield withOwnerAndMode({
        entry: entryWithDefaults({ path, kind: "file", sizeBytes: text.length }),
        read: (offset, length) => text.subarray(offset, offset + length),
      });
      continue;
    }
    const { files, path: named } = source;
    // A source that is itself a symbolic link is followed.
    const { path, entry } = resolveInRoot(files, named) ?? { path: named, entry: null };
    if (entry === null) throw new CopyError(`there is no ${decodeTarName(named)}`);
    const ownName = named.slice(named.lastIndexOf("/") + 1);
    if (source.kept !== undefined && source.kept > 0) {
      const relative = pathParts(named).slice(-source.kept).join("/");
      const directory = resolveInImage(join(target, relative.slice(0, -ownName.length)));
      yield* parentsOf(join(directory, ownName));
      yield* fileAt(files, path, join(directory, ownName), relative);
    } else if (entry.kind === "directory") {
      yield* parentsOf(join(target, "x"));
      for (const name of files.list(path)) yield* fileAt(files, join(path, name), join(target, name), name);
    } else {
      const to = intoDirectory ? join(target, ownName) : target;
      yield* parentsOf(to);
      yield* fileAt(files, path, to, ownName);
    }
  }
}

/** Returns a view of the build context in which root owns every file and there are no xattrs. */
export function rootOwnedView(files: FileTree): SourceFiles {
  return {
    stat(path) {
      const found = files.stat(path);
      return found === null ? null : { ...found, uid: 0, gid: 0 };
    },
    list: (path) => files.list(path),
    readLink: (path) => files.readLink(path),
    readExtended: () => new Map(),
    read: (path, offset, length) => files.read(path, offset, length),
  };
}
