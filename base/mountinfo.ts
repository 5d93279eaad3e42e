/** The mount point of a line of /proc/PID/mountinfo: field 5, in which spaces and the like are octal escapes. */
export function mountPoint(line: string): string {
  const [, , , , path = ""] = line.split(" ");
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

/** The mount points at or below `directory`, a path without symbolic links; the latest mount comes first. */
export function mountsBelow(mountinfo: string, directory: string): string[] {
  return mountinfo.split("\n").map(mountPoint).filter((path) => `${path}/`.startsWith(`${directory}/`)).reverse();
}
