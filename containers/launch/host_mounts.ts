/** Mounts in the host's mount namespace, which volumes need before any container exists. */
import { fromUtf8 } from "../../base/bytes.ts";
import { mountPoint, mountsBelow } from "../../base/mountinfo.ts";
import type { Disk } from "../../platform/mod.ts";
import { MNT_DETACH, MS } from "../syscalls/constants.ts";
import type { SyscallListRunner } from "./lists.ts";
import { beginSyscallList } from "./state.ts";

export interface HostMounter {
  /** Mounts a tmpfs on an existing directory. Without `sizeBytes`, the kernel's default size applies. */
  mountMemory(directory: string, options: { readonly sizeBytes?: number; readonly mode: number }): Promise<void>;
  /** Puts `directory` on a shared mount, so that containers' mounts below it reach the host. Idempotent. */
  share(directory: string): Promise<void>;
  /** Whether the mount that contains `path` takes part in propagation, as a shared or a slave mount. */
  isShared(path: string): Promise<boolean>;
  /** Lists the mount points at or below `directory`, deepest first. */
  below(directory: string): Promise<string[]>;
  /** Unmounts the paths lazily (MNT_DETACH) in the given order. A path that is not mounted is not an error. */
  unmount(...paths: readonly string[]): Promise<void>;
}

export function createHostMounter(lists: SyscallListRunner, disk: Disk): HostMounter {
  return {
    async mountMemory(directory, { sizeBytes, mode }) {
      const steps = beginSyscallList();
      const options = `mode=${mode.toString(8)}${sizeBytes === undefined ? "" : `,size=${sizeBytes}`}`;
      steps.must(`mount a tmpfs at ${directory}`, "mount", "tmpfs", directory, "tmpfs", MS.NOSUID | MS.NODEV, options);
      await lists.run(steps.finish());
    },
    async share(directory) {
      const lines = fromUtf8(await disk.readFile("/proc/self/mountinfo")).split("\n");
      if (/ shared:\d/.test(mountOf(lines, directory))) return;
      // A bind mount of the directory would hide the existing mounts, which then could not be removed.
      if (lines.some((line) => mountPoint(line).startsWith(`${directory}/`))) {
        throw new Error(`Cannot share ${directory} with a container while volumes are mounted in it`);
      }
      const steps = beginSyscallList();
      steps.must(`mount ${directory} on itself`, "mount", directory, directory, 0, MS.BIND, 0);
      steps.must(`share ${directory}`, "mount", 0, directory, 0, MS.SHARED, 0);
      await lists.run(steps.finish());
    },
    async isShared(path) {
      return / (shared|master):\d/.test(
        mountOf(fromUtf8(await disk.readFile("/proc/self/mountinfo")).split("\n"), path),
      );
    },
    async below(directory) {
      return mountsBelow(fromUtf8(await disk.readFile("/proc/self/mountinfo")), directory);
    },
    async unmount(...paths) {
      if (paths.length === 0) return;
      // One process unmounts all paths. On a busy host, one process per path would exceed the deadline of `down`.
      const steps = beginSyscallList();
      for (const path of paths) {
        steps.must(`unmount ${path}`, "umount2", path, MNT_DETACH);
        steps.unless("EINVAL", "ENOENT");
      }
      await lists.run(steps.finish());
    },
  };
}

function mountOf(lines: readonly string[], path: string): string {
  const enclosingMounts = lines.filter((line) =>
    line !== "" && `${path}/`.startsWith(mountPoint(line).replace(/\/?$/, "/"))
  );
  return enclosingMounts.sort((a, b) => mountPoint(a).length - mountPoint(b).length).at(-1) ?? "";
}
