import { percentDecoded } from "../percent_encoding.ts";
import { unwrapped } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** The home directory and the variables with which a path is expanded. */
export interface PathContext {
  /** Where `~` leads. */
  readonly home: string | undefined;
  readonly variable: (name: string) => string | undefined;
  /** Whether backslashes part folders here. */
  readonly isWindows: boolean;
}

/**
 * A path as a shell would have handed it over, for those that no shell saw: `~/x`, `$HOME/x`, `${TMP}/x`, `file:///x`.
 * Variables that are not set stay as they are: a file may be called so.
 */
export function filePath(text: string, { home, variable, isWindows }: PathContext): string {
  let path = unwrapped(text);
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

/** A file of Linux may have a backslash in its name, but hardly one after a drive or a dot. */
function refuseWindowsPath(path: string): void {
  const [, drive, rest] = /^([A-Za-z]):[\\/](.*)$/s.exec(path) ?? [];
  const slashed = (part: string) => part.replaceAll("\\", "/");
  if (drive !== undefined && rest !== undefined) {
    throw new ValueError(`A path of Windows: from Linux it is /mnt/${drive.toLowerCase()}/${slashed(rest)}.`);
  }
  if (/^(\.{1,2}|~)?\\/.test(path)) throw new ValueError(`A path of Windows: write ${slashed(path)}.`);
}
