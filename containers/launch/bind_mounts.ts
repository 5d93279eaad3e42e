/**
 * Bind mounts from the host into a container (OCI `mounts` of type `bind`). Each source is cloned as a detached mount
 * with open_tree while the host's root is still reachable, and attached with move_mount after the old root is gone. A
 * mount target, or a symbolic link in the image, therefore cannot resolve to a path on the host.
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
import { type Call, type WordArray, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { makeDirectories, mountAttrBytes, openFile, openHowStruct } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { mergedDirectoryOf, openOverlayTree, type Overlay } from "./overlay.ts";
import type { ContainerSpec, MountSpec } from "./types.ts";
import { idmapAttr } from "./user_namespace.ts";

export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly isFile: boolean;
  /** The MOUNT_ATTR_* flags to set. */
  readonly attributes: number;
  /**
   * How submounts of the source are treated: left out (`bind`), included (`rbind`), or included with `attributes`
   * applied recursively. NODEV, if set, always applies to included submounts.
   */
  readonly submounts: "excluded" | "included" | "includedWithAttributes";
  readonly propagation: "private" | "slave" | "shared";
  /** Whether this is an ID-mapped mount that uses the sandbox's user namespace. */
  readonly mapped: boolean;
  readonly withoutLinks?: boolean;
  /** A directory or overlay beneath which `source` is resolved. Symbolic links cannot lead out of it. */
  readonly within?: string | Overlay;
}

const propagations = { private: MS.PRIVATE, slave: MS.SLAVE, shared: MS.SHARED } as const;

const openWithoutLinks = openHowStruct(O.PATH, RESOLVE.NO_SYMLINKS);
const openHowBeneath = openHowStruct(O.PATH, RESOLVE.BENEATH);

/** Clones the source with its propagation and attributes. @return a detached mount for {@linkcode attachMount} */
export function openTree(steps: SyscallListBuilder, bind: BindMount): Call {
  const { source, attributes, submounts, propagation, mapped } = bind;
  const recursive = submounts === "excluded" ? 0 : AT_RECURSIVE;
  const label = labelOf(bind);
  const tree = treeOf(steps, bind, OPEN_TREE_CLONE | O.CLOEXEC | recursive);
  const setAttributes = (label: string, depth: number, attr: WordArray) =>
    steps.must(label, "mount_setattr", tree, "", AT_EMPTY_PATH | depth, attr, mountAttrBytes);
  setAttributes(label, recursive, wordArray(0, 0, propagations[propagation], 0));
  setAttributes(label, submounts === "includedWithAttributes" ? AT_RECURSIVE : 0, wordArray(attributes, 0, 0, 0));
  if (submounts === "included") setAttributes(label, AT_RECURSIVE, wordArray(attributes & MOUNT_ATTR.NODEV, 0, 0, 0));
  if (mapped) setAttributes(`create an ID-mapped mount of ${source}`, 0, idmapAttr);
  return tree;
}

function labelOf({ source, target, within }: BindMount): string {
  return `mount ${within === undefined ? source : `/${source} of an image`} on ${target}`;
}

function treeOf(steps: SyscallListBuilder, bind: BindMount, flags: number): Call {
  const { source, withoutLinks = false, within } = bind;
  const label = labelOf(bind);
  const treeAt = (pathFd: Call) => {
    const tree = steps.must(label, "open_tree", pathFd, "", flags | AT_EMPTY_PATH);
    steps.may("close", pathFd);
    return tree;
  };
  const treeBelow = (directory: string) => {
    const top = openFile(steps, directory, O.PATH);
    // The trailing `/.` requires a directory.
    const pathFd = steps.must(label, "openat2", top, `./${source}/.`, ...openHowBeneath);
    steps.may("close", top);
    return treeAt(pathFd);
  };
  if (typeof within === "string") return treeBelow(within);
  if (within !== undefined) return openOverlayTree(steps, within, () => treeBelow(mergedDirectoryOf(within)));
  if (!withoutLinks) return steps.must(label, "open_tree", AT_FDCWD, source, flags);
  return treeAt(steps.must(label, "openat2", AT_FDCWD, source, ...openWithoutLinks));
}

/** Attaches a detached mount at its target, and creates the mount point if it is missing. */
export function attachMount(steps: SyscallListBuilder, bind: BindMount, tree: Call): void {
  const { target, isFile } = bind;
  makeDirectories(steps, isFile ? target.slice(0, target.lastIndexOf("/")) : target);
  if (isFile) makeFile(steps, target);
  const flags = MOVE_MOUNT.F_EMPTY_PATH | MOVE_MOUNT.T_SYMLINKS;
  steps.must(labelOf(bind), "move_mount", tree, "", AT_FDCWD, target, flags);
}

/** Creates a file as a mount point. It follows symbolic links, because in some images /etc/resolv.conf is one. */
function makeFile(steps: SyscallListBuilder, path: string): void {
  const file = steps.may("openat2", AT_FDCWD, path, ...openHowStruct(O.CREAT | O.NONBLOCK | O.NOCTTY, 0, 0o644));
  steps.may("close", file);
}

/**
 * Returns a read-only bind mount of the host's /sys for a rootless container on the host's network. The kernel lets a
 * user namespace mount a new sysfs only for a network namespace that it owns.
 */
export function sysBindMounts({ keepsNetwork = false }: ContainerSpec, { isHostRoot }: HostInfo): BindMount[] {
  if (!keepsNetwork || isHostRoot) return [];
  return [{
    source: "/sys",
    target: "/sys",
    isFile: false,
    attributes: MOUNT_ATTR.RDONLY | MOUNT_ATTR.NOSUID | MOUNT_ATTR.NODEV | MOUNT_ATTR.NOEXEC,
    submounts: "included",
    propagation: "private",
    mapped: false,
  }];
}

/**
 * Volumes are mounted `nodev`, except devices and in privileged containers. CAP_MKNOD is a default capability, so a
 * container could otherwise create a device node for the host's disk.
 */
export function volumeBindMount(mount: MountSpec, spec: ContainerSpec, { isHostRoot }: HostInfo): BindMount {
  const { source, target, isFile, readOnly, recursiveReadOnly, propagation, withoutLinks = false, layers } = mount;
  // A device remains writable through a read-only mount, but the host's node cannot be modified.
  const attributes = (readOnly || mount.isDevice ? MOUNT_ATTR.RDONLY : 0) |
    (spec.privileged || mount.isDevice ? 0 : MOUNT_ATTR.NODEV);
  const submounts = isFile ? "excluded" : recursiveReadOnly ? "includedWithAttributes" : "included";
  const mapped = spec.hasOwnUsers && isHostRoot;
  const volume = { source, target, isFile, attributes, submounts, propagation, mapped, withoutLinks } as const;
  if (layers === undefined) return volume;
  const [only, ...others] = layers;
  if (only !== undefined && others.length === 0) return { ...volume, within: only };
  const label = `mount an overlay for ${target}`;
  const overlay = { lower: layers, directory: spec.directory, isWritable: false, flags: 0, label };
  return { ...volume, mapped: false, within: { ...overlay, isRoot: isHostRoot, isMapped: mapped } };
}

/** Programs read their limits from these mounts. Cgroup v1 has one per hierarchy, such as /sys/fs/cgroup/memory. */
export function cgroupBindMounts(spec: ContainerSpec): BindMount[] {
  const root = "/sys/fs/cgroup";
  const restrictedFlags = MOUNT_ATTR.NOSUID | MOUNT_ATTR.NODEV | MOUNT_ATTR.NOEXEC;
  return spec.cgroups.map(({ directory, controllers }) => ({
    source: directory,
    target: spec.cgroupVersion === 2 ? root : `${root}/${controllers.join(",")}`,
    isFile: false,
    attributes: restrictedFlags | (spec.privileged ? 0 : MOUNT_ATTR.RDONLY),
    submounts: "excluded",
    propagation: "private",
    mapped: false,
  }));
}
