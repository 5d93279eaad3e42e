/**
 * The /dev of a container. Its nodes are the container's own wherever it can have some, so that `chmod /dev/null` stays inside;
 * nodes that the container creates itself cannot be opened.
 */
import { AT_FDCWD, F, MOUNT_ATTR, MS, O, RESOLVE, S } from "../syscalls/constants.ts";
import type { Steps } from "../syscalls/steps.ts";
import { openHow } from "./files.ts";
import type { HostInfo } from "./host.ts";
import type { BindMount } from "./bind_mounts.ts";
import type { ContainerSpec } from "./types.ts";

/** Character devices that every program may expect: major and minor number. */
export const standardDevices = {
  full: [1, 7],
  null: [1, 3],
  random: [1, 8],
  tty: [5, 0],
  urandom: [1, 9],
  zero: [1, 5],
} as const;

/** A rootless container could open none of the others, and may not bind a directory without the mounts below it. */
export function seesAllDevices({ privileged }: ContainerSpec, { isHostRoot }: HostInfo): boolean {
  return privileged && isHostRoot;
}

/** The kernel refuses mknod in a user namespace. */
function canCreateNodes({ hasOwnUsers }: ContainerSpec, { isHostRoot }: HostInfo): boolean {
  return isHostRoot && !hasOwnUsers;
}

/** What is mounted from the host at or below /dev. */
export function hostDevices(steps: Steps, spec: ContainerSpec, host: HostInfo): BindMount[] {
  const common = { below: "left", propagation: "private", mapped: false } as const;
  const attributes = MOUNT_ATTR.NOSUID | MOUNT_ATTR.NOEXEC;
  if (seesAllDevices(spec, host)) {
    // An overlay: the container sees every device, and what it changes or creates does not reach the host's /dev.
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
  // A read-only mount keeps mode, owner and times from being changed; the device can still be written to.
  return Object.keys(standardDevices).map((name) => ({
    ...common,
    source: `/dev/${name}`,
    target: `/dev/${name}`,
    isFile: true,
    attributes: attributes | MOUNT_ATTR.RDONLY,
  }));
}

/** A tmpfs, with the standard devices if they can be created. */
export function mountDev(steps: Steps, spec: ContainerSpec, host: HostInfo): void {
  const flags = MS.NOSUID | MS.STRICTATIME;
  steps.must("mount /dev", "mount", "tmpfs", "/dev", "tmpfs", flags, "mode=755,size=65536k,nr_inodes=16384");
  for (const [name, [major, minor]] of canCreateNodes(spec, host) ? Object.entries(standardDevices) : []) {
    const path = `/dev/${name}`;
    steps.must(`make ${path}`, "mknodat", AT_FDCWD, path, S.IFCHR | 0o666, major << 8 | minor);
    // A bind mount keeps the flags that /dev has now.
    steps.must(`mount ${path}`, "mount", path, path, 0, MS.BIND, 0);
  }
  steps.must("make /dev nodev", "mount", 0, "/dev", 0, MS.BIND | MS.REMOUNT | MS.NODEV | flags, 0);
}

/**
 * A process without input inherits the host's /dev/null, which `chmod /dev/stdin` would change. Where a volume hides the
 * container's own, stdin stays closed.
 */
export function reopenNullInput(steps: Steps): void {
  steps.may("close", 0);
  steps.may("openat2", AT_FDCWD, "/dev/null", ...openHow(O.RDWR | O.NOCTTY, RESOLVE.NO_SYMLINKS));
  steps.may("fcntl", 0, F.SETFD, 0); // it stays open over the exec
}
