/** Returns the mount point (field 5) of a line of /proc/PID/mountinfo, with octal escapes decoded. */
export function mountPoint(line: string): string {
  const [, , , , path = ""] = line.split(" ");
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

/** Returns the mount points at or below `directory`, newest first. `directory` must contain no symbolic links. */
export function mountsBelow(mountinfo: string, directory: string): string[] {
  return mountinfo.split("\n").map(mountPoint).filter((path) => `${path}/`.startsWith(`${directory}/`)).reverse();
}
