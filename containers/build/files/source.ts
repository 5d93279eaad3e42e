import { pathParts } from "../../../base/paths.ts";
import type { FileTree } from "../../../platform/archives.ts";
import { maxSymlinks } from "../../images/limits.ts";
import { encodeTarName } from "../../images/tar/writer.ts";

/** Read-only access to a host directory or a container's files. Paths are in {@linkcode FileTree} form. */
export type SourceFiles = Pick<FileTree, "stat" | "list" | "readLink" | "readExtended" | "read">;

/** As much of a tree as it takes to resolve a path. */
export interface LinkedFiles<Entry> {
  stat(path: string): Entry | null;
  readLink(path: string): string;
}

export interface ResolvedPath<Entry> {
  /** The path with symlinks resolved. It may not exist. */
  readonly path: string;
  readonly entry: Entry | null;
}

export function join(directory: string, name: string): string {
  return directory === "" || name === "" ? directory + name : `${directory}/${name}`;
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Normalizes a path into components: `./a//b/../c/` gives `a`, `c`. `..` cannot escape the root. */
export function normalizedParts(path: string): string[] {
  const parts: string[] = [];
  for (const part of pathParts(path)) {
    if (part === "..") parts.pop();
    else parts.push(part);
  }
  return parts;
}

/** Resolves symlinks as in a chroot: neither links nor `..` can escape the root. Returns null on a link loop. */
export function resolveInRoot<Entry extends { readonly kind: string }>(
  files: LinkedFiles<Entry>,
  path: string,
): ResolvedPath<Entry> | null {
  const remainingParts = pathParts(path).reverse();
  const found: string[] = [];
  let entry = files.stat("");
  let links = 0;
  for (let name = remainingParts.pop(); name !== undefined; name = remainingParts.pop()) {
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
    if (++links > maxSymlinks) return null;
    const target = files.readLink(at);
    if (target.startsWith("/")) found.length = 0;
    remainingParts.push(...pathParts(target).reverse());
    entry = files.stat(found.join("/"));
  }
  return { path: found.join("/"), entry };
}

export function resolvedPathOf(files: SourceFiles, path: string): string {
  return resolveInRoot(files, encodeTarName(path))?.path ?? encodeTarName(path.slice(1));
}
