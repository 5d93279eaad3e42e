import type { Disk } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";

/**
 * Where `subPath` of a volume lies, made as a directory when it is missing. Containers can put links into their volumes:
 * none of them may lead out, and the answer has none on its way, so that whoever mounts it can refuse those that come later.
 * @throws Error in words for the user
 */
export async function resolveSubPath(disk: Disk, volume: string, subPath: string): Promise<string> {
  if (subPath.startsWith("/")) throw new Error(`error SubPath \`${subPath}\` must not be an absolute path`);
  if (subPath.split("/").includes("..")) {
    throw new Error(`unable to provision SubPath \`${subPath}\`: must not contain '..'`);
  }
  const root = await resolveLinks(disk, volume);
  if (root === null) throw new Error(`the volume's directory ${volume} is missing`);
  const mode = (await disk.inspect(root))?.mode ?? 0o755;
  let here = root;
  for (const part of subPath.split("/")) {
    if (part === "" || part === ".") continue;
    const next = `${here === "/" ? "" : here}/${part}`;
    if (await disk.inspect(next) === null) {
      // Another container may put a link in the place of either, between any two calls.
      await disk.pinned(here, (parent) => disk.mkdir(`${parent}/${part}`));
      await disk.pinned(next, (made) => disk.setMode(made, mode));
    }
    const resolved = await resolveLinks(disk, next);
    if (resolved === null) throw new Error(`subPath ${subPath} is a dangling symbolic link`);
    if (resolved !== root && !resolved.startsWith(`${root}/`)) {
      throw new Error(`subPath ${subPath} leads out of the volume through a symbolic link`);
    }
    here = resolved;
  }
  return here;
}
