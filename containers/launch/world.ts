/** Everything that a container's process sees, built by itself around itself. */
import { AT_FDCWD, MOVE_MOUNT, MS } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { hostDevices, mountDev, reopenNullInput, seesAllDevices } from "./devices.ts";
import type { MachineFacts } from "./machine.ts";
import { cgroupsOf, hangUp, type MachineFile, systemOf, take, volumeOf } from "./machine_files.ts";
import { deviceFlag, enterRoot, keepWritable, mountLayers } from "./root.ts";
import {
  fillCgroupDirectory,
  fillDev,
  hideAndProtect,
  makeSystemDirectories,
  mountProc,
  mountSys,
} from "./system_files.ts";
import type { ContainerSpec } from "./types.ts";
import { becomeRoot } from "./users.ts";

/** A file of the machine, and the mount that it has been taken as. */
interface Taken {
  readonly file: MachineFile;
  readonly tree: Call;
}

export interface TakenFiles {
  readonly system: readonly Taken[];
  readonly devices: readonly Taken[];
  readonly cgroups: readonly Taken[];
  readonly volumes: readonly Taken[];
}

export function takeForWorld(steps: Steps, spec: ContainerSpec, machine: MachineFacts): TakenFiles {
  const takeAll = (files: readonly MachineFile[]) => files.map((file) => ({ file, tree: take(steps, file) }));
  // What lies in another volume comes after that.
  const depth = ({ target }: { target: string }) => target.split("/").filter((part) => part !== "").length;
  const volumes = spec.mounts.map((mount) => volumeOf(mount, spec, machine)).sort((a, b) => depth(a) - depth(b));
  const system = takeAll(systemOf(spec, machine));
  return {
    system,
    devices: takeAll(hostDevices(steps, spec, machine)),
    cgroups: takeAll(cgroupsOf(spec)),
    volumes: takeAll(volumes),
  };
}

interface Surroundings {
  readonly machine: MachineFacts;
  readonly taken: TakenFiles;
  /** All layers as one mount, where only the machine's root can make it. */
  readonly layers: Call | null;
  /** The /dev/shm of the sandbox, as a detached mount. */
  readonly shm: Call;
  /** Called as soon as there are terminals. */
  readonly connectStreams: () => void;
}

export function buildWorld(steps: Steps, spec: ContainerSpec, surroundings: Surroundings): void {
  const { machine, taken, layers, shm, connectStreams } = surroundings;
  const hangUpAll = (files: readonly Taken[]) => files.forEach(({ file, tree }) => hangUp(steps, file, tree));
  const root = `${spec.directory}/merged`;
  steps.must("let no mount out", "mount", 0, "/", 0, MS.REC | MS.SLAVE, 0);
  if (layers === null) mountLayers(steps, spec, machine);
  else steps.must("mount the layers", "move_mount", layers, "", AT_FDCWD, root, MOVE_MOUNT.F_EMPTY_PATH);
  steps.must(`enter ${root}`, "chdir", root);
  const { leaveMachine } = enterRoot(steps, machine);
  if (spec.hasOwnUsers) becomeRoot(steps);
  makeSystemDirectories(steps);
  mountProc(steps, machine.atime.proc);
  if (taken.system.length === 0) mountSys(steps, { writable: spec.privileged, atime: machine.atime.sys });
  leaveMachine();
  for (const path of spec.readOnlyRoot ? spec.writable ?? [] : []) keepWritable(steps, path);
  hangUpAll(taken.system);

  fillCgroupDirectory(steps, spec, () => hangUpAll(taken.cgroups));
  if (!seesAllDevices(spec, machine)) mountDev(steps, spec, machine);
  hangUpAll(taken.devices);
  fillDev(steps, { oneGroup: machine.hasOneId, shm });
  if (!spec.stdin) reopenNullInput(steps);
  connectStreams();
  // Before the volumes, whose files must have no say in what /dev/null or /proc/sys is (CVE-2025-31133).
  if (!spec.privileged && !spec.unmasked) hideAndProtect(steps);
  hangUpAll(taken.volumes);
  if (spec.readOnlyRoot) {
    const flags = MS.BIND | MS.REMOUNT | MS.RDONLY | deviceFlag(spec.privileged);
    steps.must("make the root read-only", "mount", 0, "/", 0, flags, 0);
  }
}
