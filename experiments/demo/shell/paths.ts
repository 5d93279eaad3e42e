/** Returns the name of a program in one of the system's directories, and any other text unchanged. */
export function withoutSystemDirectory(path: string): string {
  return path.replace(/^(\/usr(\/local)?)?\/s?bin\/(?=[^/]+$)/, "");
}
