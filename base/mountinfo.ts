/** Returns the mount point (field 5) of a line of /proc/PID/mountinfo, with octal escapes decoded. */
export function mountPoint(line: string): string {
  const [, , , , path = ""] = line.split(" ");
  return decodeOctal(path);
}

function decodeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

/** Returns the mount points at or below `directory`, newest first. `directory` must contain no symbolic links. */
export function mountsBelow(mountinfo: string, directory: string): string[] {
  return mountinfo.split("\n").map(mountPoint).filter((path) => `${path}/`.startsWith(`${directory}/`)).reverse();
}

/** Returns the upper directory of the overlay that is a process's root, or null if its root is no writable overlay. */
export function rootUpperDirectory(mountinfo: string): string | null {
  for (const line of mountinfo.split("\n")) {
    if (mountPoint(line) !== "/") continue;
    const [type, , options = ""] = line.slice(line.indexOf(" - ") + 3).split(" ");
    const escaped = type === "overlay" ? /(?:^|,)upperdir=([^,]+)/.exec(options)?.[1] : undefined;
    // The kernel adds its octal escapes to the backslashes with which the option was given.
    if (escaped !== undefined) return decodeOctal(escaped).replace(/\\([\\:,])/g, "$1");
  }
  return null;
}
