/** Splits a path into its components, without empty ones and `.`. */
export function pathParts(path: string): string[] {
  return path.split("/").filter((part) => part !== "" && part !== ".");
}

/** Returns a path without its last component. For a name in the root directory, that is "". */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

/** Returns the last component of a path. */
export function baseName(path: string): string {
  return pathParts(path).at(-1) ?? "";
}
