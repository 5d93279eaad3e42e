import { pathParts } from "../../../base/paths.ts";
import type { FileTree, TreeEntry } from "../../../platform/archives.ts";
import { tarText } from "../../images/tar/writer.ts";
import { maxLinks } from "../limits.ts";

/** Files to read: a directory of the machine, or what a container would see. Paths as {@linkcode FileTree} has them. */
export type SourceFiles = Pick<FileTree, "stat" | "list" | "readLink" | "readExtended" | "read">;

export interface Resolved {
  /** Where the links lead; nothing need be there. */
  readonly path: string;
  readonly entry: TreeEntry | null;
}

export function join(directory: string, name: string): string {
  return directory === "" || name === "" ? directory + name : `${directory}/${name}`;
}

/** `./a//b/../c/` is `a`, `c`; nothing leads out. */
export function cleaned(path: string): string[] {
  const parts: string[] = [];
  for (const part of pathParts(path)) {
    if (part === "..") parts.pop();
    else parts.push(part);
  }
  return parts;
}

/**
 * Where a path leads, its links followed as a program inside would follow them: none leads out, and `..` ends at the root.
 * Null: links that never end.
 */
export function resolve(files: SourceFiles, path: string): Resolved | null {
  const left = pathParts(path).reverse();
  const found: string[] = [];
  let [entry, links] = [files.stat(""), 0];
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    if (name === "..") {
      found.pop();
      entry = files.stat(found.join("/"));
      continue;
    }
    const at = [...found, name].join("/");
    entry = entry?.kind === "directory" ? files.stat(at) : null;
    if (entry?.kind !== "link") {
      found.push(name);
      continue;
    }
    if (++links > maxLinks) return null;
    const target = files.readLink(at);
    if (target.startsWith("/")) found.length = 0;
    left.push(...pathParts(target).reverse());
    entry = files.stat(found.join("/"));
  }
  return { path: found.join("/"), entry };
}

/** Where something that is mounted at a path of the container really lies: links on the way are followed. */
export function placeOf(files: SourceFiles, path: string): string {
  return resolve(files, tarText(path))?.path ?? tarText(path.slice(1));
}
