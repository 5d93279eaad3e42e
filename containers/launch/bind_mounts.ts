/**
 * What a container is shown of the machine: files, directories, devices. Each is taken while the machine's files are in
 * reach, as a mount that hangs nowhere, and hung up inside when they no longer are. So no path of a container, and no
 * symbolic link of its image, can ever lead out.
 */
import {
  AT_EMPTY_PATH,
  AT_FDCWD,
  AT_RECURSIVE,
  MOUNT_ATTR,
  MOVE_MOUNT,
  MS,
  O,
  OPEN_TREE_CLONE,
  RESOLVE,
} from "../syscalls/constants.ts";
import { type Call, type Words, words } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { bytesOfMountAttr, makeDirectories, openFile, openHow } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { mergedOf, openOverlayTree, type Overlay } from "./overlay.ts";
import type { ContainerSpec, MountSpec } from "./types.ts";
import { idmapAttr } from "./user_namespace.ts";

export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly isFile: boolean;
  /** MOUNT_ATTR */
  readonly attributes: number;
  /** Whether what is mounted below the source comes along, and gets the attributes, too. It always gets NODEV. */
  readonly below: "left" | "as it is" | "with attributes";
  readonly propagation: "private" | "slave" | "shared";
  /** Its owners are the container's users, not the machine's. */
  readonly mapped: boolean;
  readonly withoutLinks?: boolean;
  /** A directory, or several over each other, in which `source` is, wherever its links would lead on the machine. */
  readonly within?: string | Overlay;
}

const propagations = { private: MS.PRIVATE, slave: MS.SLAVE, shared: MS.SHARED } as const;

const openWithoutLinks = openHow(O.PATH, RESOLVE.NO_SYMLINKS);
const openBelow = openHow(O.PATH, RESOLVE.BENEATH);

/** @return the mount, for {@linkcode attachMount} */
export function openTree(steps: Steps, bind: BindMount): Call {
  const { source, attributes, below, propagation, mapped } = bind;
  const recursive = below === "left" ? 0 : AT_RECURSIVE;
  const label = labelOf(bind);
  const tree = treeOf(steps, bind, OPEN_TREE_CLONE | O.CLOEXEC | recursive);
  const change = (label: string, depth: number, attr: Words) =>
    steps.must(label, "mount_setattr", tree, "", AT_EMPTY_PATH | depth, attr, bytesOfMountAttr);
  change(label, recursive, words(0, 0, propagations[propagation], 0));
  change(label, below === "with attributes" ? AT_RECURSIVE : 0, words(attributes, 0, 0, 0));
  if (below === "as it is") change(label, AT_RECURSIVE, words(attributes & MOUNT_ATTR.NODEV, 0, 0, 0));
  if (mapped) change(`create an ID-mapped mount of ${source}`, 0, idmapAttr);
  return tree;
}

function labelOf({ source, target, within }: BindMount): string {
  return `mount ${within === undefined ? source : `/${source} of an image`} on ${target}`;
}

function treeOf(steps: Steps, bind: BindMount, flags: number): Call {
  const { source, withoutLinks = false, within } = bind;
  const label = labelOf(bind);
  const treeAt = (pathFd: Call) => {
    const tree = steps.must(label, "open_tree", pathFd, "", flags | AT_EMPTY_PATH);
    steps.may("close", pathFd);
    return tree;
  };
  const treeBelow = (directory: string) => {
    const top = openFile(steps, directory, O.PATH);
    const pathFd = steps.must(label, "openat2", top, `./${source}/.`, ...openBelow); // no file ends so
    steps.may("close", top);
    return treeAt(pathFd);
  };
  if (typeof within === "string") return treeBelow(within);
  if (within !== undefined) return openOverlayTree(steps, within, () => treeBelow(mergedOf(within)));
  if (!withoutLinks) return steps.must(label, "open_tree", AT_FDCWD, source, flags);
  return treeAt(steps.must(label, "openat2", AT_FDCWD, source, ...openWithoutLinks));
}

/** Makes the place where it is missing. */
export function attachMount(steps: Steps, bind: BindMount, tree: Call): void {
  const { target, isFile } = bind;
  makeDirectories(steps, isFile ? target.slice(0, target.lastIndexOf("/")) : target);
  if (isFile) makeFile(steps, target);
  const flags = MOVE_MOUNT.F_EMPTY_PATH | MOVE_MOUNT.T_SYMLINKS;
  steps.must(labelOf(bind), "move_mount", tree, "", AT_FDCWD, target, flags);
}

/** Through a symbolic link, as images have them in the place of /etc/resolv.conf. */
function makeFile(steps: Steps, path: string): void {
  const file = steps.may("openat2", AT_FDCWD, path, ...openHow(O.CREAT | O.NONBLOCK | O.NOCTTY, 0, 0o644));
  steps.may("close", file);
}

/** Who is not the machine's root mounts /sys for a network of its own alone, and is shown the machine's with that one's. */
export function sysBindMounts({ keepsNetwork = false }: ContainerSpec, { isHostRoot }: HostInfo): BindMount[] {
  if (!keepsNetwork || isHostRoot) return [];
  return [{
    source: "/sys",
    target: "/sys",
    isFile: false,
    attributes: MOUNT_ATTR.RDONLY | MOUNT_ATTR.NOSUID | MOUNT_ATTR.NODEV | MOUNT_ATTR.NOEXEC,
    below: "as it is",
    propagation: "private",
    mapped: false,
  }];
}

/** Without devices: making one is among the usual capabilities, and what it opens would be the machine's disk. */
export function volumeBindMount(mount: MountSpec, spec: ContainerSpec, { isHostRoot }: HostInfo): BindMount {
  const { source, target, isFile, readOnly, recursiveReadOnly, propagation, withoutLinks = false, layers } = mount;
  // A device can be written to through a read-only mount; the host's node cannot be changed.
  const attributes = (readOnly || mount.isDevice ? MOUNT_ATTR.RDONLY : 0) |
    (spec.privileged || mount.isDevice ? 0 : MOUNT_ATTR.NODEV);
  const below = isFile ? "left" : recursiveReadOnly ? "with attributes" : "as it is";
  const mapped = spec.hasOwnUsers && isHostRoot;
  const volume = { source, target, isFile, attributes, below, propagation, mapped, withoutLinks } as const;
  if (layers === undefined) return volume;
  const [only, ...others] = layers;
  if (only !== undefined && others.length === 0) return { ...volume, within: only };
  const label = `mount an overlay for ${target}`;
  const overlay = { lower: layers, directory: spec.directory, isWritable: false, flags: 0, label };
  return { ...volume, mapped: false, within: { ...overlay, isRoot: isHostRoot, isMapped: mapped } };
}

/**
 * The container's own cgroups, which programs read their limits from. Version 1 has a directory for each kind of limit:
 * /sys/fs/cgroup/memory.
 */
export function cgroupBindMounts(spec: ContainerSpec): BindMount[] {
  const root = "/sys/fs/cgroup";
  const restrictedFlags = MOUNT_ATTR.NOSUID | MOUNT_ATTR.NODEV | MOUNT_ATTR.NOEXEC;
  return spec.cgroups.map(({ directory, controllers }) => ({
    source: directory,
    target: spec.cgroupVersion === 2 ? root : `${root}/${controllers.join(",")}`,
    isFile: false,
    attributes: restrictedFlags | (spec.privileged ? 0 : MOUNT_ATTR.RDONLY),
    below: "left",
    propagation: "private",
    mapped: false,
  }));
}
