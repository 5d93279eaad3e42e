import { decodeTarName } from "../../images/tar/writer.ts";
import { CopyError } from "../errors.ts";
import { compilePattern, hasWildcard } from "./patterns.ts";
import { join, nameOf, normalizedParts, parentOf, resolveInRoot, type SourceFiles } from "./source.ts";

/**
 * Returns the paths that a name or pattern matches, without resolving links. A leading `..` is ignored. A pattern may
 * match nothing. As in BuildKit, links to directories are only followed before the first wildcard.
 * @param deep is for `--parents`: `**` stands for any number of directories, and a broken link matches too
 * @throws {CopyError} for a plain name that is not there
 */
export function matchSourcePaths(files: SourceFiles, pattern: string, { deep = false } = {}): string[] {
  const parts = normalizedParts(pattern);
  const resolved = (path: string) => resolveInRoot(files, path)?.path ?? path;
  const ownEntry = (path: string) => files.stat(join(resolved(parentOf(path)), nameOf(path)));
  const isDirectory = (path: string) => ownEntry(path)?.kind === "directory";
  const pathsIn = (directory: string) => {
    const at = resolved(directory);
    return files.stat(at)?.kind === "directory" ? files.list(at).map((name) => join(directory, name)) : [];
  };
  const withSubdirectories = (directory: string): string[] => [
    directory,
    ...pathsIn(directory).filter(isDirectory).flatMap(withSubdirectories),
  ];
  let found = [""];
  let isWild = false;
  for (const [index, part] of parts.entries()) {
    const isLast = index === parts.length - 1;
    isWild ||= hasWildcard(part);
    // A trailing `**` is like `*`, because directories are copied with their contents.
    if (deep && part === "**" && !isLast) {
      found = [...new Set(found.flatMap(withSubdirectories))];
      continue;
    }
    const matches = hasWildcard(part) ? compilePattern(part, { deep: false }) : undefined;
    if (matches === null) throw new CopyError(`${decodeTarName(pattern)}: a ] is missing`);
    found = found.flatMap((directory) =>
      matches === undefined ? [join(directory, part)] : pathsIn(directory).filter((path) => matches(nameOf(path)))
    ).filter((path) => {
      if (isLast) return (deep ? ownEntry(path) : resolveInRoot(files, path)?.entry ?? null) !== null;
      return isWild ? isDirectory(path) : resolveInRoot(files, path)?.entry?.kind === "directory";
    });
  }
  if (found.length === 0 && !parts.some(hasWildcard)) {
    throw new CopyError(`there is no ${decodeTarName(parts.join("/"))}`);
  }
  return found;
}
