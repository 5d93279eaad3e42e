/** The file system that hostPath volumes of an isolated node name: a directory of the worker's, which goes with it. */
import { utf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { replaceFile, resolveLinks } from "../files.ts";

/** The kernel is the host's, as for kind's nodes. */
const kernelPaths = ["/proc", "/sys", "/dev", "/lib/modules", "/usr/lib/modules"];
const directories = ["", "/etc", "/home", "/mnt", "/opt", "/run", "/srv", "/tmp", "/var", "/var/lib"];

/** Creates the directories and files that manifests expect on any node. Idempotent. */
export async function createNodeRoot(disk: Disk, root: string, nodeName: string): Promise<void> {
  // The last that is written.
  if (await disk.inspect(`${root}/etc/hostname`) !== null) return;
  for (const path of directories) {
    // A link that a pod has put there would lead to the host's files.
    if (((await disk.inspect(root + path))?.kind ?? "directory") !== "directory") return;
    await disk.mkdir(root + path);
    await disk.setMode(root + path, path === "/tmp" ? 0o1777 : 0o755);
  }
  if (await disk.inspect(`${root}/var/run`) === null) await disk.link("../run", `${root}/var/run`);
  await replaceFile(disk, `${root}/etc/hostname`, utf8(`${nodeName}\n`), 0o644);
}

/** Where the node's `path` lies on the host. Symbolic links that pods have left are followed as the node would. */
export async function inNodeRoot(disk: Disk, root: string, path: string): Promise<string> {
  const inside = await resolveLinks(disk, path, { root, mayBeMissing: true });
  if (inside === null) throw new Error(`${path} has too many levels of symbolic links`);
  return kernelPaths.some((each) => `${inside}/`.startsWith(`${each}/`)) ? inside : root + inside.replace(/\/$/, "");
}
