/** Everything that a container's process sees, built by itself around itself. */
import { AT_FDCWD, MOVE_MOUNT, MS } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { hostDevices, mountDev, reopenNullInput, seesAllDevices } from "./devices.ts";
import type { HostInfo } from "./host.ts";
import {
  attachMount,
  type BindMount,
  cgroupBindMounts,
  openTree,
  sysBindMounts,
  volumeBindMount,
} from "./bind_mounts.ts";
import { deviceFlag, enterRoot, keepWritable, mountLayers } from "./root_mount.ts";
import {
  applyMaskedAndReadOnlyPaths,
  fillCgroupDirectory,
  fillDev,
  makeSystemDirectories,
  mountProc,
  mountSys,
} from "./system_files.ts";
import type { ContainerSpec } from "./types.ts";
import { becomeRoot } from "./user_namespace.ts";

/** A file of the machine, and the mount that it has been taken as. */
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

export function openBindMounts(steps: Steps, spec: ContainerSpec, host: HostInfo): DetachedMounts {
  const openAll = (files: readonly BindMount[]) => files.map((file) => ({ file, tree: openTree(steps, file) }));
  // What lies in another volume comes after that.
  const depth = ({ target }: { target: string }) => target.split("/").filter((part) => part !== "").length;
  const volumes = spec.mounts.map((mount) => volumeBindMount(mount, spec, host)).sort((a, b) => depth(a) - depth(b));
  const system = openAll(sysBindMounts(spec, host));
  return {
    system,
    devices: openAll(hostDevices(steps, spec, host)),
    cgroups: openAll(cgroupBindMounts(spec)),
    volumes: openAll(volumes),
  };
}

interface RootfsParts {
  readonly host: HostInfo;
  readonly detached: DetachedMounts;
  /** All layers as one mount, where only the machine's root can make it. */
  readonly layers: Call | null;
  /** The /dev/shm of the sandbox, as a detached mount. */
  readonly shm: Call;
  /** Called as soon as there are terminals. */
  readonly connectStreams: () => void;
}

export function prepareRootfs(steps: Steps, spec: ContainerSpec, surroundings: RootfsParts): void {
  const { host, detached, layers, shm, connectStreams } = surroundings;
  const attachAll = (files: readonly DetachedMount[]) =>
    files.forEach(({ file, tree }) => attachMount(steps, file, tree));
  const root = `${spec.directory}/merged`;
  steps.must("set mount propagation to rslave", "mount", 0, "/", 0, MS.REC | MS.SLAVE, 0);
  if (layers === null) mountLayers(steps, spec, host);
  else steps.must("mount the layers", "move_mount", layers, "", AT_FDCWD, root, MOVE_MOUNT.F_EMPTY_PATH);
  steps.must(`enter ${root}`, "chdir", root);
  const { detachOldRoot } = enterRoot(steps, host);
  if (spec.hasOwnUsers) becomeRoot(steps);
  makeSystemDirectories(steps);
  mountProc(steps, host.atime.proc);
  if (detached.system.length === 0) mountSys(steps, { writable: spec.privileged, atime: host.atime.sys });
  detachOldRoot();
  for (const path of spec.readOnlyRoot ? spec.writable ?? [] : []) keepWritable(steps, path);
  attachAll(detached.system);

  fillCgroupDirectory(steps, spec, () => attachAll(detached.cgroups));
  if (!seesAllDevices(spec, host)) mountDev(steps, spec, host);
  attachAll(detached.devices);
  fillDev(steps, { oneGroup: host.hasSingleId, shm });
  if (!spec.stdin) reopenNullInput(steps);
  connectStreams();
  // Before the volumes, whose files must have no say in what /dev/null or /proc/sys is (CVE-2025-31133).
  if (!spec.privileged && !spec.unmasked) applyMaskedAndReadOnlyPaths(steps);
  attachAll(detached.volumes);
  if (spec.readOnlyRoot) {
    const flags = MS.BIND | MS.REMOUNT | MS.RDONLY | deviceFlag(spec.privileged);
    steps.must("make the root read-only", "mount", 0, "/", 0, flags, 0);
  }
}
