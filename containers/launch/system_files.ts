/** Mounts /proc, /sys and /dev (OCI "Default Filesystems"), and applies the masked and read-only paths. */
import { AT_FDCWD, MOVE_MOUNT, MS, O, RESOLVE } from "../syscalls/constants.ts";
import { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { mountProcStepLabel } from "./failures.ts";
import { openHowStruct } from "./files.ts";
import type { ContainerSpec } from "./types.ts";

const restrictedFlags = MS.NOSUID | MS.NODEV | MS.NOEXEC;

/** OCI `linux.maskedPaths`. This list and `readOnlyPaths` are containerd's defaults. */
export const maskedPaths: readonly string[] = [
  "/proc/acpi",
  "/proc/asound",
  "/proc/interrupts",
  "/proc/kcore",
  "/proc/keys",
  "/proc/latency_stats",
  "/proc/sched_debug",
  "/proc/scsi",
  "/proc/timer_list",
  "/proc/timer_stats",
  "/sys/devices/virtual/powercap",
  "/sys/firmware",
];
export const readOnlyPaths: readonly string[] = [
  "/proc/bus",
  "/proc/fs",
  "/proc/irq",
  "/proc/sys",
  "/proc/sysrq-trigger",
];

/** Symlinks are rejected, as in runc, because their targets could change before paths are masked (CVE-2023-27561). */
export function makeSystemDirectories(steps: SyscallListBuilder): void {
  for (const path of ["/proc", "/sys", "/dev"]) {
    steps.may("mkdirat", AT_FDCWD, path, 0o755);
    steps.may(
      "close",
      steps.must(`make ${path}`, "openat2", AT_FDCWD, path, ...openHowStruct(O.PATH, RESOLVE.NO_SYMLINKS)),
    );
  }
}

export function mountProc(steps: SyscallListBuilder, atime: number): void {
  steps.must(mountProcStepLabel, "mount", "proc", "/proc", "proc", restrictedFlags | atime, 0);
}

export function mountSys(steps: SyscallListBuilder, { writable, atime }: { writable: boolean; atime: number }): void {
  steps.must("mount /sys", "mount", "sysfs", "/sys", "sysfs", restrictedFlags | atime | (writable ? 0 : MS.RDONLY), 0);
}

/**
 * Sets up /sys/fs/cgroup, in which `fill` attaches the cgroups. Cgroup v1 gets a read-only tmpfs with one directory per
 * hierarchy and a link for each co-mounted controller, such as `cpu` for `cpu,cpuacct`.
 */
export function populateCgroupDirectory(steps: SyscallListBuilder, spec: ContainerSpec, fill: () => void): void {
  if (spec.cgroups.length === 0 || spec.cgroupVersion === 2) return fill();
  const directory = "/sys/fs/cgroup";
  steps.must(`mount ${directory}`, "mount", "tmpfs", directory, "tmpfs", restrictedFlags, "mode=755,size=64k");
  fill();
  for (const { controllers } of spec.cgroups) {
    for (const name of controllers.length > 1 ? controllers : []) {
      steps.must(`make ${directory}/${name}`, "symlinkat", controllers.join(","), AT_FDCWD, `${directory}/${name}`);
    }
  }
  steps.must(
    `remount ${directory} read-only`,
    "mount",
    0,
    directory,
    0,
    MS.REMOUNT | MS.RDONLY | restrictedFlags,
    "mode=755,size=64k",
  );
}

export function mountSharedMemory(steps: SyscallListBuilder, path: string): void {
  const options = "mode=1777,uid=0,gid=0,size=65536k,nr_inodes=65536";
  steps.must("mount /dev/shm", "mount", "shm", path, "tmpfs", restrictedFlags, options);
}

export function populateDev(steps: SyscallListBuilder, { oneGroup, shm }: { oneGroup: boolean; shm: Call }): void {
  for (const name of ["pts", "shm", "mqueue"]) steps.may("mkdirat", AT_FDCWD, `/dev/${name}`, 0o755);
  const ttyGroup = oneGroup ? "" : ",gid=5"; // the conventional GID of the group tty
  const devptsOptions = `newinstance,ptmxmode=0666,mode=0620${ttyGroup}`;
  steps.must("mount /dev/pts", "mount", "devpts", "/dev/pts", "devpts", MS.NOSUID | MS.NOEXEC, devptsOptions);
  const moveShm = steps.may("move_mount", shm, "", AT_FDCWD, "/dev/shm", MOVE_MOUNT.F_EMPTY_PATH);
  mountSharedMemory(steps, "/dev/shm"); // Only reached for a sandbox of an earlier release, which has no /dev/shm.
  moveShm.next.zero = steps.must("mount /dev/mqueue", "mount", "mqueue", "/dev/mqueue", "mqueue", restrictedFlags, 0);
  steps.unless("ENODEV"); // the kernel has no POSIX message queues
  for (const [name, target] of Object.entries(links)) {
    steps.must(`make /dev/${name}`, "symlinkat", target, AT_FDCWD, `/dev/${name}`);
    steps.unless("EEXIST");
  }
}

const links = {
  ptmx: "pts/ptmx",
  fd: "/proc/self/fd",
  stdin: "/proc/self/fd/0",
  stdout: "/proc/self/fd/1",
  stderr: "/proc/self/fd/2",
} as const;

export function applyMaskedAndReadOnlyPaths(steps: SyscallListBuilder): void {
  for (const path of maskedPaths) maskPath(steps, path);
  for (const path of readOnlyPaths) makePathReadOnly(steps, path);
}

/** Masks a file with /dev/null, or a directory with an empty read-only tmpfs. A path that does not exist is skipped. */
function maskPath(steps: SyscallListBuilder, path: string): void {
  const file = steps.must(`mask ${path}`, "mount", "/dev/null", path, 0, MS.BIND, 0);
  steps.unless("ENOTDIR", "ENOENT");
  steps.must(`mask ${path}`, "mount", "tmpfs", path, "tmpfs", MS.RDONLY, 0);
  steps.unless("ENOENT");
  file.next.zero = steps.add(new Call("getpid"));
}

function makePathReadOnly(steps: SyscallListBuilder, path: string): void {
  steps.must(`remount ${path} read-only`, "mount", path, path, 0, MS.BIND | MS.REC, 0);
  steps.unless("ENOENT");
  steps.must(`remount ${path} read-only`, "mount", 0, path, 0, MS.BIND | MS.REMOUNT | MS.RDONLY | restrictedFlags, 0);
  steps.unless("ENOENT");
}
