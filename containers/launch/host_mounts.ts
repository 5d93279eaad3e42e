/** Mounts on the machine itself, which volumes need before any container is there. */
import { fromUtf8 } from "../../base/bytes.ts";
import { mountPoint, mountsBelow } from "../../base/mountinfo.ts";
import type { Disk } from "../../platform/mod.ts";
import { MNT_DETACH, MS } from "../syscalls/constants.ts";
import type { Lists } from "./lists.ts";
import { beginList } from "./state.ts";

export interface HostMounter {
  /** A file system in memory over an existing directory. `sizeBytes` absent: as much as the kernel gives. */
  mountMemory(directory: string, options: { readonly sizeBytes?: number; readonly mode: number }): Promise<void>;
  /** Lets mounts that containers make below `directory` reach the machine. Idempotent. */
  share(directory: string): Promise<void>;
  /** Whether mounts propagate from the mount that `path` lies on: it is shared, or the slave of one that is. */
  isShared(path: string): Promise<boolean>;
  /** Where something is mounted at or below `directory`, the deepest first. */
  below(directory: string): Promise<string[]>;
  /** Detaches each at once, in this order, though files may still be open. What is not mounted is not an error. */
  unmount(...paths: readonly string[]): Promise<void>;
}

export function createHostMounter(lists: Lists, disk: Disk): HostMounter {
  return {
    async mountMemory(directory, { sizeBytes, mode }) {
      const steps = beginList();
      const options = `mode=${mode.toString(8)}${sizeBytes === undefined ? "" : `,size=${sizeBytes}`}`;
      steps.must(`mount a tmpfs at ${directory}`, "mount", "tmpfs", directory, "tmpfs", MS.NOSUID | MS.NODEV, options);
      await lists.run(steps.finish());
    },
    async share(directory) {
      const lines = fromUtf8(await disk.readFile("/proc/self/mountinfo")).split("\n");
      if (/ shared:\d/.test(mountOf(lines, directory))) return;
      // What is mounted there already would stay hidden under the new mount, where nobody could remove it.
      if (lines.some((line) => mountPoint(line).startsWith(`${directory}/`))) {
        throw new Error(`Cannot share ${directory} with a container while volumes are mounted in it`);
      }
      const steps = beginList();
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
      // One process for all: on a busy machine, one for each would outlast the deadline of `down`.
      const steps = beginList();
      for (const path of paths) {
        steps.must(`unmount ${path}`, "umount2", path, MNT_DETACH);
        steps.unless("EINVAL", "ENOENT");
      }
      await lists.run(steps.finish());
    },
  };
}

/** The line of mountinfo for the mount that `path` lies on. */
function mountOf(lines: readonly string[], path: string): string {
  const around = lines.filter((line) => line !== "" && `${path}/`.startsWith(mountPoint(line).replace(/\/?$/, "/")));
  return around.sort((a, b) => mountPoint(a).length - mountPoint(b).length).at(-1) ?? "";
}
