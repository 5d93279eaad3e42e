/**
 * Prepares a container's mount namespace from inside its init process. The order is the rootfs and pivot_root, /proc
 * and /sys, detaching the old root, cgroups, /dev, masked and read-only paths, volumes, and last the read-only remount
 * of the root.
 */
import { AT_FDCWD, MOVE_MOUNT, MS } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import {
  attachMount,
  type BindMount,
  cgroupBindMounts,
  openTree,
  sysBindMounts,
  volumeBindMount,
} from "./bind_mounts.ts";
import { hostDeviceMounts, mountDev, reopenNullInput, seesAllDevices } from "./devices.ts";
import { makeDirectories } from "./files.ts";
import type { HostInfo } from "./host.ts";
import { keepWritable, mountLayers, nodevMountFlag, pivotRoot } from "./root_mount.ts";
import {
  applyMaskedAndReadOnlyPaths,
  makeSystemDirectories,
  mountProc,
  mountSys,
  populateCgroupDirectory,
  populateDev,
} from "./system_files.ts";
import type { ContainerSpec } from "./types.ts";
import { becomeRoot } from "./user_namespace.ts";

interface DetachedMount {
  readonly file: BindMount;
  readonly tree: Call;
}

export interface DetachedMounts {
  readonly system: readonly DetachedMount[];
  readonly devices: readonly DetachedMount[];
  readonly cgroups: readonly DetachedMount[];
  readonly volumes: readonly DetachedMount[];
}

export function openBindMounts(steps: SyscallListBuilder, spec: ContainerSpec, host: HostInfo): DetachedMounts {
  const openAll = (files: readonly BindMount[]) => files.map((file) => ({ file, tree: openTree(steps, file) }));
  // Volumes are sorted by depth, so that a nested one is attached after its parent.
  const depth = ({ target }: { target: string }) => target.split("/").filter((part) => part !== "").length;
  const volumes = spec.mounts.map((mount) => volumeBindMount(mount, spec, host)).sort((a, b) => depth(a) - depth(b));
  const system = openAll(sysBindMounts(spec, host));
  return {
    system,
    devices: openAll(hostDeviceMounts(steps, spec, host)),
    cgroups: openAll(cgroupBindMounts(spec)),
    volumes: openAll(volumes),
  };
}

interface RootfsMounts {
  readonly host: HostInfo;
  readonly detached: DetachedMounts;
  /** The rootfs as a detached mount if the shim had to create it for ID mapping, and otherwise null. */
  readonly layers: Call | null;
  readonly shm: Call;
  /** Connects stdio. It is called once /dev/pts is mounted. */
  readonly connectStreams: () => void;
}

export function prepareRootfs(steps: SyscallListBuilder, spec: ContainerSpec, parts: RootfsMounts): void {
  const { host, detached, layers, shm, connectStreams } = parts;
  const attachAll = (files: readonly DetachedMount[]) =>
    files.forEach(({ file, tree }) => attachMount(steps, file, tree));
  const root = `${spec.directory}/merged`;
  steps.must("set mount propagation to rslave", "mount", 0, "/", 0, MS.REC | MS.SLAVE, 0);
  if (layers === null) mountLayers(steps, spec, host);
  else steps.must("mount the layers", "move_mount", layers, "", AT_FDCWD, root, MOVE_MOUNT.F_EMPTY_PATH);
  steps.must(`enter ${root}`, "chdir", root);
  const { detachOldRoot } = pivotRoot(steps, host);
  if (spec.hasOwnUsers) becomeRoot(steps);
  makeSystemDirectories(steps);
  mountProc(steps, host.atime.proc);
  if (detached.system.length === 0) mountSys(steps, { writable: spec.privileged, atime: host.atime.sys });
  detachOldRoot();
  for (const path of spec.readOnlyRoot ? spec.writable ?? [] : []) keepWritable(steps, path);
  attachAll(detached.system);

  populateCgroupDirectory(steps, spec, () => attachAll(detached.cgroups));
  if (!seesAllDevices(spec, host)) mountDev(steps, spec, host);
  attachAll(detached.devices);
  populateDev(steps, { oneGroup: host.hasSingleId, shm });
  if (!spec.stdin) reopenNullInput(steps);
  connectStreams();
  // Masking precedes the volumes, so that they cannot replace /dev/null or /proc/sys first (CVE-2025-31133).
  if (!spec.privileged && !spec.unmasked) applyMaskedAndReadOnlyPaths(steps);
  attachAll(detached.volumes);
  if (spec.readOnlyRoot) {
    // A missing working directory cannot be created later.
    makeDirectories(steps, spec.cwd);
    const flags = MS.BIND | MS.REMOUNT | MS.RDONLY | nodevMountFlag(spec.privileged);
    steps.must("make the root read-only", "mount", 0, "/", 0, flags, 0);
  }
}
