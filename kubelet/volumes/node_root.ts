/** The root directory that hostPath volumes refer to on an isolated node. It is removed with its worker. */
import { utf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { replaceFile, resolveLinks } from "../files.ts";

/** These paths map to the host's, because nodes share its kernel, as in kind. */
const kernelPaths = ["/proc", "/sys", "/dev", "/lib/modules", "/usr/lib/modules"];
const directories = ["", "/etc", "/home", "/mnt", "/opt", "/run", "/srv", "/tmp", "/var", "/var/lib"];

/** Creates the directories and files that manifests expect on any node. Idempotent. */
export async function createNodeRoot(disk: Disk, root: string, nodeName: string): Promise<void> {
  // This file is written last, so it marks the root as complete.
  if (await disk.inspect(`${root}/etc/hostname`) !== null) return;
  for (const path of directories) {
    // Stop at a symlink, which a pod could have planted to reach the host's files.
    if (((await disk.inspect(root + path))?.kind ?? "directory") !== "directory") return;
    await disk.mkdir(root + path);
    await disk.setMode(root + path, path === "/tmp" ? 0o1777 : 0o755);
  }
  if (await disk.inspect(`${root}/var/run`) === null) await disk.link("../run", `${root}/var/run`);
  await replaceFile(disk, `${root}/etc/hostname`, utf8(`${nodeName}\n`), 0o644);
}

/** Maps a node path to its host path. Symlinks are resolved within the node's root. */
export async function inNodeRoot(disk: Disk, root: string, path: string): Promise<string> {
  const inside = await resolveLinks(disk, path, { root, mayBeMissing: true });
  if (inside === null) throw new Error(`${path} has too many levels of symbolic links`);
  return kernelPaths.some((each) => `${inside}/`.startsWith(`${each}/`)) ? inside : root + inside.replace(/\/$/, "");
}
