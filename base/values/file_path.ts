import { percentDecoded } from "../percent_encoding.ts";
import { trimSpaceAndQuotes } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

export interface PathContext {
  /** The directory that `~` expands to. */
  readonly home: string | undefined;
  readonly variable: (name: string) => string | undefined;
  readonly isWindows: boolean;
}

/**
 * Expands a path that did not pass through a shell: `~/x`, `$HOME/x`, `${TMP}/x`, `file:///x`. Unset variables are left
 * as they are, because they may be part of a file name.
 */
export function expandFilePath(text: string, { home, variable, isWindows }: PathContext): string {
  let path = trimSpaceAndQuotes(text);
  if (path === "") throw new ValueError("Not a path: it is empty.");
  if (path.includes("\0")) throw new ValueError("Not a path: it has a zero byte.");
  if (/^file:\/\/\//i.test(path)) path = percentDecoded(path.slice(isWindows ? 8 : 7));
  path = path.replace(
    /\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g,
    (whole, braced, bare) => variable(braced ?? bare) ?? whole,
  );
  if (!isWindows) refuseWindowsPath(path);
  if (path === "~" || /^~[/\\]/.test(path)) {
    if (home === undefined || home === "") throw new ValueError("~ leads nowhere: HOME is not set.");
    path = home + path.slice(1);
  }
  return path;
}

/** Rejects Windows-style paths. A backslash is legal on Linux, but unlikely after a drive letter or a leading dot. */
function refuseWindowsPath(path: string): void {
  const [, drive, rest] = /^([A-Za-z]):[\\/](.*)$/s.exec(path) ?? [];
  const slashed = (part: string) => part.replaceAll("\\", "/");
  if (drive !== undefined && rest !== undefined) {
    throw new ValueError(`A path of Windows: from Linux it is /mnt/${drive.toLowerCase()}/${slashed(rest)}.`);
  }
  if (/^(\.{1,2}|~)?\\/.test(path)) throw new ValueError(`A path of Windows: write ${slashed(path)}.`);
}
