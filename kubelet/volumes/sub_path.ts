import type { Disk } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";
import type { PathRestrictions } from "./types.ts";

/**
 * Resolves a volume's `subPath`, creating missing directories. Containers can create symlinks in volumes, so any that
 * escape are rejected. The result contains no symlinks, which lets the mount reject any that appear later.
 * @throws Error with a user-facing message
 */
export async function resolveSubPath(
  disk: Disk,
  volume: string,
  subPath: string,
  { isImmutable, withoutLinks }: PathRestrictions = {},
): Promise<string> {
  if (subPath.startsWith("/")) throw new Error(`error SubPath \`${subPath}\` must not be an absolute path`);
  if (subPath.split("/").includes("..")) {
    throw new Error(`unable to provision SubPath \`${subPath}\`: must not contain '..'`);
  }
  const root = await resolveLinks(disk, volume);
  if (root === null) throw new Error(`the volume's directory ${volume} is missing`);
  if (withoutLinks && root !== volume) throw new Error(`${volume} has been replaced by a symbolic link`);
  const mode = (await disk.inspect(root))?.mode ?? 0o755;
  let current = root;
  for (const part of subPath.split("/")) {
    if (part === "" || part === ".") continue;
    const next = `${current === "/" ? "" : current}/${part}`;
    if (await disk.inspect(next) === null) {
      if (isImmutable) throw new Error(`subPath ${subPath} does not exist, and the volume is a read-only file system`);
      // Pin both paths, because another container could swap either for a symlink between calls.
      await disk.pinned(current, (parent) => disk.mkdir(`${parent}/${part}`));
      await disk.pinned(next, (made) => disk.setMode(made, mode));
    }
    const resolved = await resolveLinks(disk, next);
    if (resolved === null) throw new Error(`subPath ${subPath} is a dangling symbolic link`);
    if (resolved !== root && !resolved.startsWith(`${root}/`)) {
      throw new Error(`subPath ${subPath} leads out of the volume through a symbolic link`);
    }
    current = resolved;
  }
  return current;
}
