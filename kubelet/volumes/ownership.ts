import { fromUtf8 } from "../../base/bytes.ts";
import type { Pod } from "../../api/gen/types.ts";
import type { Disk, FileInfo } from "../../platform/mod.ts";
import { resolveLinks } from "../files.ts";
import type { PathRestrictions } from "./types.ts";

const writable = 0o660;
const readable = 0o440;
const searchable = 0o110;
const setGroupId = 0o2000;

/** Applies the pod's `fsGroup` to a persistent volume, honouring `fsGroupChangePolicy`. */
export async function applyPodFsGroup(
  disk: Disk,
  path: string,
  pod: Readonly<Pod>,
  limits: PathRestrictions = {},
): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = pod.spec?.securityContext ?? {};
  if (fsGroup === undefined) return;
  const skip = fsGroupChangePolicy === "OnRootMismatch" && await isOfGroup(disk, path, fsGroup);
  if (!skip) await applyFsGroup(disk, path, fsGroup, { ...limits, readOnly: false });
}

/**
 * Recursively applies an `fsGroup`: sets the group, adds group read permission and, unless `readOnly`, write
 * permission, and sets the setgid bit on directories.
 */
export async function applyFsGroup(
  disk: Disk,
  path: string,
  gid: number,
  options: PathRestrictions & { readonly readOnly: boolean },
): Promise<void> {
  // Iterate with an explicit stack, because a user's tree can be deeper than the call stack allows.
  const pending = [options.withoutLinks ? path : await resolveLinks(disk, path) ?? path];
  for (let current = pending.pop(); current !== undefined; current = pending.pop()) {
    const info = await disk.inspect(current);
    if (info === null) continue; // The file was removed concurrently.
    // Pin the path, because a pod that uses the volume could swap any component for a symlink to a host file.
    const slash = current.lastIndexOf("/");
    if (info.gid !== gid) {
      await disk.pinned(
        current.slice(0, slash) || "/",
        (parent) => disk.setOwner(parent + current.slice(slash), { gid }),
      );
    }
    if (info.kind === "link") continue;
    const mode = info.mode | neededMode(info, options.readOnly);
    // Changing the group clears the setuid and setgid bits, so the mode is set afterwards.
    if (info.gid !== gid || mode !== info.mode) await disk.pinned(current, (file) => disk.setMode(file, mode));
    if (info.kind === "directory") { for (const name of await disk.list(current)) pending.push(`${current}/${name}`); }
  }
}

function neededMode(info: FileInfo, readOnly: boolean): number {
  const mode = readOnly ? readable : writable;
  return info.kind === "directory" ? mode | searchable | setGroupId : mode;
}

/** Returns whether the volume's root already has the group and mode, in which case `OnRootMismatch` skips it. */
async function isOfGroup(disk: Disk, path: string, gid: number): Promise<boolean> {
  const info = await disk.inspect(path);
  if (info === null || info.gid !== gid) return false;
  const needed = neededMode(info, false);
  return (info.mode & needed) === needed;
}

/** Returns a hint for a chown that failed because a rootless cluster lacks the ID, and "" for any other error. */
export async function unmappedIdHint(disk: Disk, message: string): Promise<string> {
  if (!/set the owner of .*(invalid argument|EINVAL)/i.test(message)) return "";
  const rangesIn = async (name: string) => {
    const lines = fromUtf8(await disk.readFile(`/proc/self/${name}`)).trim().split("\n");
    const ranges = lines.map((line) => line.trim().split(/\s+/).map(Number));
    return `0 to ${Math.max(...ranges.map(([first = 0, , count = 1]) => first + count - 1))}`;
  };
  return `. This rootless cluster has the user ids ${await rangesIn("uid_map")} and the group ids ` +
    `${await rangesIn("gid_map")}: choose runAsUser and fsGroup among them, or widen /etc/subuid and /etc/subgid`;
}
