/** Mounts and enters a container's rootfs (OCI `root`): an overlay of the image's layers and a writable layer. */
import { AT_FDCWD, MNT_DETACH, MS, O, OPEN_TREE_CLONE, RESOLVE } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { mountLayersStepLabel } from "./failures.ts";
import { makeDirectories, openHowStruct } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { mergedDirectoryOf, mountOverlay, openOverlayTree, type Overlay } from "./overlay.ts";
import type { ContainerSpec } from "./types.ts";
import type { IdMapping } from "./user_namespace.ts";

/** `upper/` is the overlay's writable layer, and `merged/` is the mount point of the rootfs. */
export function makeRootDirectories(
  steps: SyscallListBuilder,
  { directory }: ContainerSpec,
  idMapping: IdMapping,
): void {
  for (const name of ["upper", "work", "merged"]) {
    steps.must(`make ${directory}/${name}`, "mkdirat", AT_FDCWD, name, 0o755);
    steps.unless("EEXIST");
  }
  steps.may("fchownat", AT_FDCWD, "upper", idMapping.uid(0) ?? 0, idMapping.gid(0) ?? 0, 0);
}

function rootOf({ root, directory, privileged }: ContainerSpec): Omit<Overlay, "isRoot" | "isMapped"> {
  if (root.kind !== "layers") throw new TypeError("The launcher turns the host's programs into layers first");
  return {
    lower: root.lower,
    directory,
    isWritable: true,
    flags: nodevMountFlag(privileged),
    label: mountLayersStepLabel,
  };
}

export function mountLayers(steps: SyscallListBuilder, spec: ContainerSpec, { isHostRoot }: HostInfo): void {
  mountOverlay(steps, { ...rootOf(spec), isRoot: isHostRoot, isMapped: false });
}

/** ID-maps the rootfs for a sandbox's own user namespace. @return a detached mount, which the container attaches */
export function mountIdMappedLayers(steps: SyscallListBuilder, spec: ContainerSpec): Call {
  const overlay = { ...rootOf(spec), isRoot: true, isMapped: true };
  return openOverlayTree(steps, overlay, () => {
    return steps.must(
      mountLayersStepLabel,
      "open_tree",
      AT_FDCWD,
      mergedDirectoryOf(overlay),
      OPEN_TREE_CLONE | O.CLOEXEC,
    );
  });
}

/**
 * Bind-mounts a directory on itself, so that it stays writable when the root is remounted read-only. This must precede
 * the volumes, which it would hide. A path on another mount is skipped, or a second mount of /proc/sys/kernel would
 * stay writable.
 */
export function keepWritable(steps: SyscallListBuilder, path: string): void {
  makeDirectories(steps, path);
  const onRoot = steps.may("openat2", AT_FDCWD, path, ...openHowStruct(O.PATH, RESOLVE.NO_XDEV));
  steps.must(`keep ${path} writable`, "mount", path, path, 0, MS.BIND, 0);
  onRoot.next.failed = steps.may("close", onRoot);
}

/** Returns MS_NODEV unless privileged, as the default CAP_MKNOD could create a device node for the host's disk. */
export function nodevMountFlag(privileged: boolean): number {
  return privileged ? 0 : MS.NODEV;
}

/** After `pivot_root(".", ".")` the old root stays on top, out of reach of absolute paths, until `detachOldRoot`. */
export function pivotRoot(steps: SyscallListBuilder, host: HostInfo): { detachOldRoot: () => void } {
  if (host.rootIsRamfs) {
    // pivot_root does not work on an initramfs. The new root is moved over the old one, which no path then reaches.
    steps.must("move the root", "mount", ".", "/", 0, MS.MOVE, 0);
    steps.must("enter the root", "chroot", ".");
    return { detachOldRoot: () => {} };
  }
  steps.must("enter the root", "pivot_root", ".", ".");
  return {
    detachOldRoot() {
      steps.must("unmount the old root", "umount2", ".", MNT_DETACH);
      steps.must("enter the root", "chdir", "/");
    },
  };
}
