/**
 * Sets up a container's /dev (OCI "Default Devices"). Where mknod is permitted, the container gets its own device
 * nodes, so that `chmod /dev/null` does not affect the host. Nodes that the container creates itself cannot be opened.
 */
import { AT_FDCWD, F, MOUNT_ATTR, MS, O, RESOLVE, S } from "../syscalls/constants.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import type { BindMount } from "./bind_mounts.ts";
import { openHowStruct } from "./files.ts";
import type { HostInfo } from "./host.ts";
import type { ContainerSpec } from "./types.ts";

/** The character devices that every container gets, with their major and minor numbers. */
export const standardDevices = {
  full: [1, 7],
  null: [1, 3],
  random: [1, 8],
  tty: [5, 0],
  urandom: [1, 9],
  zero: [1, 5],
} as const;

/** A rootless container can neither open the host's devices nor bind-mount /dev without its submounts. */
export function seesAllDevices({ privileged }: ContainerSpec, { isHostRoot }: HostInfo): boolean {
  return privileged && isHostRoot;
}

/** Whether device nodes can be created. The kernel refuses mknod in a user namespace. */
function canCreateNodes({ hasOwnUsers }: ContainerSpec, { isHostRoot }: HostInfo): boolean {
  return isHostRoot && !hasOwnUsers;
}

export function hostDeviceMounts(steps: SyscallListBuilder, spec: ContainerSpec, host: HostInfo): BindMount[] {
  const common = { submounts: "excluded", propagation: "private", mapped: false } as const;
  const attributes = MOUNT_ATTR.NOSUID | MOUNT_ATTR.NOEXEC;
  if (seesAllDevices(spec, host)) {
    // With an overlay the container sees every device, but its changes do not reach the host's /dev.
    const directory = `${spec.directory}/dev`;
    for (const name of ["", "/upper", "/work", "/merged"]) {
      steps.must(`make ${directory}${name}`, "mkdirat", AT_FDCWD, directory + name, 0o755);
      steps.unless("EEXIST");
    }
    const overlay = { lower: ["/dev"], directory, isWritable: true, flags: 0, isRoot: true, isMapped: false };
    const within = { ...overlay, label: "mount an overlay of /dev" };
    return [{ ...common, source: "", target: "/dev", isFile: false, attributes, within }];
  }
  if (canCreateNodes(spec, host)) return [];
  // A read-only mount protects the node's mode, owner and times. The device itself remains writable.
  return Object.keys(standardDevices).map((name) => ({
    ...common,
    source: `/dev/${name}`,
    target: `/dev/${name}`,
    isFile: true,
    attributes: attributes | MOUNT_ATTR.RDONLY,
  }));
}

/** Mounts a tmpfs on /dev, creates the standard devices where that is permitted, and then remounts it `nodev`. */
export function mountDev(steps: SyscallListBuilder, spec: ContainerSpec, host: HostInfo): void {
  const flags = MS.NOSUID | MS.STRICTATIME;
  steps.must("mount /dev", "mount", "tmpfs", "/dev", "tmpfs", flags, "mode=755,size=65536k,nr_inodes=16384");
  for (const [name, [major, minor]] of canCreateNodes(spec, host) ? Object.entries(standardDevices) : []) {
    const path = `/dev/${name}`;
    steps.must(`make ${path}`, "mknodat", AT_FDCWD, path, S.IFCHR | 0o666, major << 8 | minor);
    // The bind mount keeps the current flags of /dev, so the node stays usable after the remount below.
    steps.must(`mount ${path}`, "mount", path, path, 0, MS.BIND, 0);
  }
  steps.must("make /dev nodev", "mount", 0, "/dev", 0, MS.BIND | MS.REMOUNT | MS.NODEV | flags, 0);
}

/**
 * Reopens stdin on the container's /dev/null. Otherwise a process without stdin would inherit the host's node, which
 * `chmod /dev/stdin` would change. If a volume hides the container's node, stdin stays closed.
 */
export function reopenNullInput(steps: SyscallListBuilder): void {
  steps.may("close", 0);
  steps.may("openat2", AT_FDCWD, "/dev/null", ...openHowStruct(O.RDWR | O.NOCTTY, RESOLVE.NO_SYMLINKS));
  steps.may("fcntl", 0, F.SETFD, 0); // clears close-on-exec
}
