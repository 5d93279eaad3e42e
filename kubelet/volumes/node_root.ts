/**
 * The root directory that hostPath volumes refer to on an isolated node. It is removed with its worker.
 *
 * The node's mounts are not mounted in it: paths are translated, and only containers mount the host's files. So
 * whatever removes or copies the cluster's directory cannot reach them, even after a crash.
 */
import { utf8 } from "../../base/bytes.ts";
import { pathParts } from "../../base/paths.ts";
import { type Disk, DiskError } from "../../platform/mod.ts";
import { mountAt, mountsBelow, type NodeMount } from "../core/node_mounts.ts";
import { resolveLinks } from "../files.ts";
import { createWithoutSymlinks } from "./host_path.ts";

/** These paths map to the host's, because nodes share its kernel, as in kind. */
const kernelPaths = ["/proc", "/sys", "/dev", "/lib/modules", "/usr/lib/modules"];
const directories = ["", "/etc", "/home", "/mnt", "/opt", "/run", "/srv", "/tmp", "/var", "/var/lib"];

/** Creates the directories and files that manifests expect on any node. Idempotent. @param root has no symlinks */
export async function createNodeRoot(disk: Disk, root: string, nodeName: string): Promise<void> {
  // This file is written last, so it marks the root as complete.
  if (await disk.inspect(`${root}/etc/hostname`) !== null) return;
  for (const path of directories) {
    // Stop at a symlink, which a pod could have planted to reach the host's files.
    if (((await disk.inspect(root + path))?.kind ?? "directory") !== "directory") return;
    await createWithoutSymlinks(disk, root + path, "directory");
    await disk.pinned(root + path, (pin) => disk.setMode(pin, path === "/tmp" ? 0o1777 : 0o755));
  }
  if (await disk.inspect(`${root}/var/run`) === null) {
    await disk.pinned(`${root}/var`, (pin) => disk.link("../run", `${pin}/run`));
  }
  await disk.pinned(`${root}/etc`, (pin) => disk.writeFileAtomic(`${pin}/hostname`, utf8(`${nodeName}\n`)));
  await disk.pinned(`${root}/etc/hostname`, (pin) => disk.setMode(pin, 0o644));
}

export interface NodeRoot {
  readonly directory: string;
  readonly mounts: readonly NodeMount[];
  /** The mounts as configured, before symlinks were resolved. A pod can change what their paths resolve to. */
  readonly configured?: readonly NodeMount[];
}

/**
 * Creates the root and its mount points, and resolves the symlinks in their paths. Idempotent. The host's paths were
 * resolved when the node was made, so a link in one was planted since, and is never followed.
 */
export async function openNodeRoot(
  disk: Disk,
  root: string,
  { nodeName, mounts: wanted = [] }: { readonly nodeName: string; readonly mounts?: readonly NodeMount[] | undefined },
): Promise<NodeRoot> {
  await disk.mkdir(root);
  const directory = await resolveLinks(disk, root) ?? root;
  await createNodeRoot(disk, directory, nodeName);
  const mounts: NodeMount[] = [];
  for (const mount of wanted.toSorted((a, b) => a.nodePath.length - b.nodePath.length)) {
    const nodePath = (await resolveInNode(disk, { directory, mounts }, mount.nodePath)).inside ?? mount.nodePath;
    // A container that mounts a parent read-only could not create the mount point itself.
    if (mountAt(mounts, nodePath) === null && await disk.inspect(directory + nodePath) === null) {
      const isFile = (await disk.stat(mount.hostPath))?.isDirectory === false;
      await createMountPoint(disk, directory + nodePath, isFile);
    }
    mounts.push({ ...mount, nodePath });
  }
  return { directory, mounts, configured: wanted };
}

async function createMountPoint(disk: Disk, path: string, isFile: boolean): Promise<void> {
  try {
    await createWithoutSymlinks(disk, isFile ? path.slice(0, path.lastIndexOf("/")) : path, "directory");
    if (isFile) await createWithoutSymlinks(disk, path, "file");
  } catch (error) {
    // A pod put a file or symlink at the mount point. This only hides the mount from volumes of parent directories.
    if (!(error instanceof DiskError)) throw error;
  }
}

/** Resolves a path's symlinks within the node. `entersMount` is true even if a link has led out of the mount again. */
async function resolveInNode(
  disk: Disk,
  { directory, mounts, configured = [] }: NodeRoot,
  path: string,
): Promise<{ readonly inside: string | null; readonly entersMount: boolean }> {
  let entersMount = mountAt([...mounts, ...configured], path) !== null;
  function locate(path: string): string {
    const mount = mountAt(mounts, path);
    entersMount ||= mount !== null;
    return mount === null ? directory + path : mount.hostPath + mount.rest;
  }
  return { inside: await resolveLinks(disk, path, { locate, mayBeMissing: true }), entersMount };
}

export interface NodeFile {
  /** The file's path on the host. */
  readonly path: string;
  /** The node's mount that contains the file, if any. */
  readonly mount: NodeMount | null;
  readonly submounts: readonly NodeMount[];
  /** Whether the path leads into one of the node's mounts, though a link there may lead elsewhere in the node. */
  readonly entersMount: boolean;
  /** Whether `path` has no symlinks, so that any link found there later was planted. */
  readonly withoutLinks: boolean;
}

/** Maps a node path to its host path. Symlinks are resolved within the node, also those in its mounts. */
export async function resolveNodePath(disk: Disk, root: NodeRoot, path: string): Promise<NodeFile> {
  const { inside, entersMount } = await resolveInNode(disk, root, path);
  if (inside === null) throw new Error(`${path} has too many levels of symbolic links`);
  const mount = mountAt(root.mounts, inside);
  const submounts = mountsBelow(root.mounts, inside);
  const file = { mount, submounts, entersMount, withoutLinks: true };
  if (mount !== null) return { ...file, path: normalized(mount.hostPath + mount.rest) };
  // Use the host's kernel paths only if no symlink led there: a pod can plant one, and /proc exposes all host files.
  const isKernels = inside === normalized(path) && kernelPaths.some((each) => `${inside}/`.startsWith(`${each}/`));
  if (isKernels) return { ...file, path: inside, withoutLinks: false };
  return { ...file, path: root.directory + inside.replace(/\/$/, "") };
}

function normalized(path: string): string {
  return `/${pathParts(path).join("/")}`;
}
