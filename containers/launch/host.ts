import { fromUtf8 } from "../../base/bytes.ts";
import { mountPoint } from "../../base/mountinfo.ts";
import type { Disk } from "../../platform/mod.ts";
import { MS } from "../syscalls/constants.ts";

/** The facts about the host and the launcher's privileges that the system-call lists depend on. */
export interface HostInfo {
  /** Whether the host's root is an initramfs, which `pivot_root` cannot leave. */
  readonly rootIsRamfs: boolean;
  /** Whether the effective UID is 0. Otherwise nothing can be mounted before joining a sandbox's user namespace. */
  readonly isRoot: boolean;
  /** Whether the launcher is root in the initial user namespace, that is, not rootless. */
  readonly isHostRoot: boolean;
  /** Whether only one ID can be mapped: the launcher is rootless and has no subordinate IDs. */
  readonly hasSingleId: boolean;
  /** The MS_* access-time flags of the host's /proc and /sys. Mounts in a user namespace must use the same. */
  readonly atime: { readonly proc: number; readonly sys: number };
}

export async function readHostInfo(disk: Disk): Promise<HostInfo> {
  const [mounts, status, ids = ""] = await Promise.all(
    ["mountinfo", "status", "uid_map"].map(async (name) => fromUtf8(await disk.readFile(`/proc/self/${name}`))),
  );
  const isRoot = /^Uid:\s+\d+\s+0\s/m.test(status ?? "");
  return {
    rootIsRamfs: /^\S+ \S+ \S+ \/ \/ .* - (rootfs|ramfs) /m.test(mounts ?? ""),
    isRoot,
    isHostRoot: isRoot && /^\s*0\s+0\s+4294967295$/m.test(ids),
    hasSingleId: !isRoot || /^\s*0\s+\d+\s+1\s*$/.test(ids),
    atime: { proc: atimeFlags(mounts ?? "", "/proc"), sys: atimeFlags(mounts ?? "", "/sys") },
  };
}

function atimeFlags(mountinfo: string, path: string): number {
  const options = mountinfo.split("\n").findLast((line) => mountPoint(line) === path)?.split(" ")[5]?.split(",");
  if (options === undefined) return 0;
  const files = options.includes("noatime") ? MS.NOATIME : options.includes("relatime") ? 0 : MS.STRICTATIME;
  return files | (options.includes("nodiratime") ? MS.NODIRATIME : 0);
}
